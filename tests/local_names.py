"""Checks that a source means the same when it is compiled together with the others of its folder, or of its unit.

Usage: local_names.py [UNIT]...      the files that cmake/layers.cmake writes

Together they share one unnamed namespace. A function in it then competes with every function of its name, and a call in
another file may reach it without a word from the compiler. So no two files may have functions of such a name.
"""

import collections
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
FOLDERS = ("core", "logging", "identity", "storage", "cluster", "actors", "http", "client", "server", "bench/load",
           "tests/simulator")
# clang-format begins a line with whatever stands directly in a namespace.
FUNCTION = re.compile(r"^(?![\s/#}]|using |static_assert|template )(?:[^=(\n]*[ &*])?(?!operator)(\w+)\(", re.MULTILINE)
LOCAL = re.compile(r"^namespace \{$.*?^\} // namespace$|^static [^\n]*", re.MULTILINE | re.DOTALL)


def rivals(sources, headers):
    """Of texts by path: the names that are local to a source and stand in another file, too, with both paths."""
    homes = collections.defaultdict(set)
    for path, text in (sources | headers).items():
        for name in FUNCTION.findall(text):
            homes[name].add(path)
    return sorted({(name, path, other) for path, text in sources.items()
                   for name in FUNCTION.findall("\n".join(LOCAL.findall(text))) for other in homes[name] - {path}})


def read(folder, pattern):
    return {str(x.relative_to(ROOT)): x.read_text() for x in (ROOT / folder).rglob(pattern)}


def included(text, found):
    """Adds the texts by path of all files of the project that a text includes, directly or not."""
    for name in re.findall(r'^#include "(.*)"', text, re.MULTILINE):
        for path in (name, f"include/{name}", f"core/{name}"):
            if path not in found and (ROOT / path).exists():
                found[path] = (ROOT / path).read_text()
                included(found[path], found)
    return found


def main():
    local = "namespace {\n\nfailure refuse(const char* why) {\n  return other(why);\n}\n\n} // namespace\n"
    assert rivals({"a": local}, {"b": "failure refuse(std::string why);\nint other();\n"}) == [("refuse", "a", "b")]
    found = [x for folder in FOLDERS for x in rivals(read(folder, "*.cpp"), read(folder, "*.hpp") | read("include", "*.hpp"))]
    for unit in sys.argv[1:]:
        files = included(pathlib.Path(unit).read_text(), {})
        found += rivals({path: text for path, text in files.items() if path.endswith(".cpp")}, files)
    for name, path, other in found:
        print(f"{path}: {name} is a function of {other}, too")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main())
