"""What the tables of the manual say. The documents of the API take it from there, so both say the same."""

import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parent.parent


def plain(text):
    """Without links, which lead to places in the manual."""
    text = re.sub(r",? see (below|\[[^\]]*\]\([^)]*\))", "", text)
    return re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", text).strip()


def sentence(text):
    """`an id, or a time` as a sentence of its own."""
    return text[:1].upper() + text[1:] + ("" if text.endswith((".", "!")) else ".") if text else ""


def table(page, heading, number=0, names=1):
    """A table below a heading: for each name in its first columns what the others say.

    `number`: which table of the section, `names`: how many columns hold names.
    """
    place = f"docs/{page}, {heading}"
    lines = (ROOT / "docs" / page).read_text(encoding="utf-8").splitlines()
    if heading not in lines:
        raise SystemExit(f"{place}: there is no such heading")
    tables, before = [], ""
    for line in lines[lines.index(heading) + 1 :]:
        if line.startswith("#"):
            break
        if line.startswith("|"):
            if not before.startswith("|"):
                tables.append([])
            tables[-1].append([plain(x) for x in line.strip("|").split("|")])
        before = line
    if number >= len(tables):
        raise SystemExit(f"{place}: there is no table {number}")
    found = {}
    for cells in tables[number][2:]:
        for cell in cells[:names]:
            found.update((name, cells[names:]) for name in re.findall(r"`([\w-]+)(?:=[^`]*)?`", cell))
    return found


def meanings(*place, **options):
    """The same with the last column alone."""
    return {name: cells[-1] for name, cells in table(*place, **options).items()}
