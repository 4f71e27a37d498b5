// Makes elements. What is a text stays one, whatever it holds.

/** @typedef {Node | string | number | null | undefined | false | any[]} Content an array holds more of it */

/**
 * @param {Element} element
 * @param {Record<string, any>} attributes `on…` are functions; null, undefined and false leave one out
 * @param {Content[]} content
 */
function fill(element, attributes, content) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else if (value !== undefined && value !== null && value !== false) element.setAttribute(name, value === true ? "" : value);
  }
  put(element, ...content);
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} name @param {Record<string, any>} [attributes] @param {Content[]} content
 * @returns {HTMLElementTagNameMap[K]}
 */
export function html(name, attributes = {}, ...content) {
  const element = document.createElement(name);
  fill(element, attributes, content);
  return element;
}

/** @param {string} name @param {Record<string, any>} [attributes] @param {Content[]} content */
export function svg(name, attributes = {}, ...content) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", name);
  fill(element, attributes, content);
  return element;
}

/** Appends. @param {Element} element @param {Content[]} content */
export function put(element, ...content) {
  for (const x of /** @type {any[]} */ (content.flat(9))) if (x !== null && x !== undefined && x !== false) element.append(x);
}

/** Puts other content in place of the old. @param {Element} element @param {Content[]} content */
export function show(element, ...content) {
  element.replaceChildren();
  put(element, ...content);
}

/**
 * A table that scrolls by itself where it is too wide.
 * @param {string} name what it lists, for screen readers
 * @param {string[]} columns those that end with `#` hold numbers
 * @param {Content[][]} rows
 */
export function table(name, columns, rows) {
  const number = columns.map((x) => x.endsWith("#") && "number");
  return html(
    "div",
    { class: "wide", tabindex: 0, role: "region", "aria-label": name },
    html(
      "table",
      {},
      html(
        "thead",
        {},
        html(
          "tr",
          {},
          columns.map((x, i) => html("th", { scope: "col", class: number[i] }, x.replace("#", ""))),
        ),
      ),
      html(
        "tbody",
        {},
        rows.map((row) =>
          html(
            "tr",
            {},
            row.map((x, i) => html("td", { class: number[i], "data-column": columns[i].replace("#", "") }, html("div", {}, x))),
          ),
        ),
      ),
    ),
  );
}

/** A field with its label. @param {string} label @param {Element} input @param {string} [hint] */
export function field(label, input, hint) {
  return html("label", { class: "field" }, html("span", {}, label), input, hint && html("small", {}, hint));
}

/** A link to a view. @param {string} view @param {Record<string, string>} parameters @param {Content[]} content */
export function link(view, parameters, ...content) {
  return html("a", { href: address(view, parameters) }, ...content);
}

/** @param {string} view @param {Record<string, string>} [parameters] */
export function address(view, parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, x]) => x)).toString();
  return `#${view}${query && `?${query}`}`;
}

/** Text to copy, with a button for it. @param {string} text */
export function command(text) {
  const code = html("code", {}, text);
  const copy = async () => {
    const done = await navigator.clipboard?.writeText(code.textContent ?? "").then(
      () => true,
      () => false,
    );
    if (!done) getSelection()?.selectAllChildren(code); // over plain HTTP there is no clipboard
    button.textContent = done ? "Copied" : "Selected";
    setTimeout(() => (button.textContent = "Copy"), 2000);
  };
  const button = html("button", { type: "button", class: "small", onclick: copy, "aria-live": "polite" }, "Copy");
  const element = html("div", { class: "command" }, html("pre", {}, code), button);
  return { element, set: (/** @type {string} */ x) => (code.textContent = x) };
}
