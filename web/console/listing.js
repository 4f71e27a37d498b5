// A list that the broker gives out page by page, with a form for what to list.

import { html, put, show } from "./dom.js";
import { time } from "./words.js";

/**
 * @template T
 * @param {Record<string, string>} parameters of the address, which the form shows and changes
 * @param {Element[]} fields with names
 * @param {(after: string) => Promise<{rows: T[], next: string | null, total?: string}>} read
 * @param {(rows: T[]) => Node} draw
 * @param {string} empty what to say if there is nothing
 */
export function listing(parameters, fields, read, draw, empty) {
  const notice = html("p", { class: "notice", role: "status" }, "Loading …");
  const pages = html("div", {});
  const more = html("button", { type: "button", hidden: true, onclick: () => load(next) }, "Show more");
  /** @type {string | null} */
  let next = "";

  /** @param {string | null} after */
  const load = async (after) => {
    more.disabled = true;
    try {
      const page = await read(after ?? "");
      if (!after) show(pages);
      next = page.next;
      if (page.rows.length) put(pages, draw(page.rows));
      show(notice, page.rows.length || after ? `${page.total ? `${page.total}, as of` : "As of"} ${time(Date.now())}` : empty);
    } catch (problem) {
      show(notice, /** @type {Error} */ (problem).message);
    }
    more.disabled = false;
    more.hidden = !next;
  };

  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const asked = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value).trim()]));
    // In the address, so that it can be bookmarked and the way back leads here.
    const hash = `${location.hash.split("?")[0]}?${new URLSearchParams(Object.entries(asked).filter(([, x]) => x))}`;
    if (hash.replace(/\?$/, "") === location.hash) load("");
    else location.hash = hash.replace(/\?$/, "");
  };
  const form = html("form", { class: "filter", onsubmit: submit }, fields, html("button", {}, "Show"));
  for (const [name, value] of Object.entries(parameters)) {
    const input = form.elements.namedItem(name);
    if (input instanceof HTMLInputElement || input instanceof HTMLSelectElement) input.value = value;
  }
  load("");
  return [form, notice, pages, more];
}
