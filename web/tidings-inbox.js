// <tidings-inbox>: a bell with its count, and behind it the list of the user's mailbox. docs/pages.md

import { Mailbox, Tidings } from "./tidings.js";
import { languageOf, textsIn } from "./tidings-inbox-texts.js";

/** @typedef {import("./tidings.js").Item} Item */

/** What an item is called. @param {Item} item */
const nameOf = ({ title, message, type, data }) => title || message || (typeof data === "string" && data) || type;

// System colours follow the page's `color-scheme`.
const style = new CSSStyleSheet();
style.replaceSync(`
  :host {
    --back: var(--tidings-background, Canvas);
    --text: var(--tidings-color, CanvasText);
    --accent: var(--tidings-accent, #4f7cff);
    --line: color-mix(in srgb, var(--text) 18%, var(--back));
    --faint: color-mix(in srgb, var(--text) 70%, var(--back));
    display: inline-block;
    position: relative;
    line-height: 1.4;
    text-align: start;
  }
  :host([hidden]), [hidden] { display: none !important; }
  * { box-sizing: border-box; margin: 0; padding: 0; }
  button { font: inherit; color: inherit; background: none; border: 0; border-radius: .4em; cursor: pointer; text-align: start; }
  :focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
  .unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }
  .bell { display: grid; position: relative; padding: .5em; }
  .bell:hover { background: color-mix(in srgb, currentColor 10%, transparent); }
  .bell svg { width: 1.5em; height: 1.5em; fill: currentColor; }
  .offline svg { opacity: .5; }
  .count {
    position: absolute; inset-block-start: 0; inset-inline-start: 50%; min-width: 1.6em; padding: 0 .4em;
    border-radius: 1em; background: var(--tidings-alert, #c62828); color: #fff; font-size: .75em; font-weight: 700; line-height: 1.6; text-align: center;
  }
  .panel {
    position: absolute; z-index: 1000; inset-block-start: calc(100% + .4em); inset-inline-end: 0;
    width: min(var(--tidings-width, 24rem), calc(100vw - 1rem)); max-height: min(36rem, 80vh); overflow: auto; overscroll-behavior: contain;
    scroll-padding-block-start: 4em; scrollbar-width: thin; scrollbar-color: var(--line) transparent;
    color: var(--text); background: var(--back); border: 1px solid var(--line); border-radius: var(--tidings-radius, .75rem);
    box-shadow: 0 .5rem 2rem #0003; font-size: .9375rem;
  }
  .head {
    position: sticky; inset-block-start: 0; display: flex; flex-wrap: wrap; align-items: center; gap: .25em; padding: .75em 1em;
    background: var(--back); border-block-end: 1px solid var(--line);
  }
  .head strong { flex: 1; font-size: 1.1em; }
  .small { padding: .35em .5em; font-size: .875em; color: var(--faint); }
  .small:hover, .small[aria-pressed=true] { color: var(--text); background: color-mix(in srgb, var(--text) 10%, transparent); }
  .notice, .empty { padding: .75em 1em; color: var(--faint); }
  .notice { border-block-end: 1px solid var(--line); }
  .empty { padding-block: 2em 3em; text-align: center; }
  ul { list-style: none; }
  li { padding: .75em 1em .4em; padding-inline-start: calc(1em - 3px); border-inline-start: 3px solid transparent; }
  li + li { border-block-start: 1px solid var(--line); }
  li.new { border-inline-start-color: var(--accent); }
  .title { width: 100%; overflow-wrap: anywhere; }
  .new .title { font-weight: 650; }
  .title, .message { text-align: -webkit-match-parent; text-align: match-parent; }
  .message {
    display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 6; overflow: hidden;
    overflow-wrap: anywhere; white-space: pre-line;
  }
  .open .message { display: block; }
  .details { display: flex; gap: .6em; align-items: center; margin-block: .3em .1em; font-size: .8125em; color: var(--faint); }
  .priority { padding: 0 .5em; border-radius: .4em; font-weight: 600; color: var(--text); background: color-mix(in srgb, #f59e0b 30%, var(--back)); }
  .critical .priority { background: color-mix(in srgb, #ef4444 30%, var(--back)); }
  .actions { display: flex; flex-wrap: wrap; margin-inline-start: -.4em; }
  .more { width: 100%; padding: .75em; border-block-start: 1px solid var(--line); border-radius: 0; text-align: center; font-weight: 600; }
`);

const BELL = "M12 2a6 6 0 0 0-6 6v4.6L4.3 16a1 1 0 0 0 .9 1.5h13.6a1 1 0 0 0 .9-1.5L18 12.6V8a6 6 0 0 0-6-6ZM9.5 19a2.5 2.5 0 0 0 5 0Z";

/**
 * An element that has its name as class and part. What is in it is text, never markup.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {string} name
 * @param {(Node | string)[]} content
 */
function make(tag, name, ...content) {
  const made = document.createElement(tag);
  made.className = name;
  made.setAttribute("part", name);
  made.append(...content);
  return made;
}

/** @param {string} name @param {() => void} act */
function button(name, act) {
  const made = make("button", name);
  made.type = "button";
  made.addEventListener("click", act);
  return made;
}

function bellPicture() {
  const picture = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  const path = document.createElementNS("http://www.w3.org/2000/svg", "path");
  picture.setAttribute("viewBox", "0 0 24 24");
  picture.setAttribute("aria-hidden", "true");
  path.setAttribute("d", BELL);
  picture.append(path);
  return picture;
}

/**
 * Attributes: `url` of the broker, if this script is from elsewhere; `user`, if nobody has to sign in there.
 * The event `tidings-open` tells which item was clicked.
 */
export class TidingsInbox extends HTMLElement {
  #root = this.attachShadow({ mode: "open" });
  #count = make("span", "count");
  #bell = button("bell", () => this.toggle());
  #heading = make("strong", "heading");
  #readAll = button("small", () => this.#change("read"));
  /** @type {HTMLButtonElement} */
  #archived = button("small", () => this.#list(this.#archived.ariaPressed !== "true"));
  #notice = make("p", "notice");
  #rows = make("ul", "list");
  #empty = make("p", "empty");
  #more = button("more", () => this.#mailbox?.loadMore());
  #panel = make("section", "panel", make("div", "head", this.#heading, this.#readAll, this.#archived), this.#notice, this.#rows, this.#empty, this.#more);
  #said = make("p", "unseen");

  /** @type {Map<string, HTMLLIElement>} */
  #byId = new Map();
  /** @type {Mailbox | undefined} */
  #mailbox;
  #newest = "";
  #language = "en";
  #texts = textsIn("en");
  #life = new AbortController();

  constructor() {
    super();
    const given = /** @type {any} */ (this).tidings;
    /** @type {Tidings | undefined} what the page gives, or one of its own */
    this.tidings = given;
    this.#root.adoptedStyleSheets = [style];
    this.#bell.append(bellPicture(), this.#count);
    this.#bell.setAttribute("aria-controls", "panel");
    this.#count.ariaHidden = "true";
    this.#panel.id = "panel";
    this.#rows.setAttribute("role", "list"); // which Safari forgets where there are no bullets
    this.#notice.setAttribute("role", "status");
    this.#said.setAttribute("role", "status");
    this.#root.append(this.#bell, this.#panel, this.#said);
    this.#root.addEventListener("keydown", (event) => this.#press(/** @type {KeyboardEvent} */ (event)));
  }

  connectedCallback() {
    this.#life = new AbortController();
    const { signal } = this.#life;
    this.#language = languageOf(this);
    this.#texts = textsIn(this.#language);
    this.#heading.textContent = this.#panel.ariaLabel = this.#bell.ariaLabel = this.#texts.title;
    this.#count.hidden = this.#readAll.hidden = true;
    this.#readAll.textContent = this.#texts.readAll;
    this.#archived.textContent = this.#texts.archived;
    this.#empty.textContent = this.#texts.empty;
    this.#more.textContent = this.#texts.more;
    if (!this.tidings) {
      const [url, user] = [this.getAttribute("url") ?? undefined, this.getAttribute("user") ?? undefined];
      const own = (this.tidings = new Tidings({ url, user }));
      signal.addEventListener("abort", () => {
        own.close();
        this.tidings = undefined;
      });
    }
    this.tidings.addEventListener("state", () => this.#showState(), { signal });
    document.addEventListener("pointerdown", (event) => event.composedPath().includes(this) || this.toggle(false), { signal });
    this.toggle(false);
    this.#showState();
    this.#list(false);
  }

  disconnectedCallback() {
    this.#mailbox?.close();
    this.#life.abort();
  }

  /** Opens or closes the list. */
  toggle(open = this.#panel.hidden) {
    this.#panel.hidden = !open;
    this.#bell.ariaExpanded = String(open);
    if (!open) return;
    this.#mailbox?.load(); // items also leave without a word, such as those that were read long ago
    this.#panel.style.translate = "";
    const { left, right } = this.#panel.getBoundingClientRect();
    const end = document.documentElement.clientWidth - 8;
    this.#panel.style.translate = `${left < 8 ? 8 - left : Math.min(0, end - right)}px`;
  }

  /** Shows the mailbox, or its archive. @param {boolean} archived */
  #list(archived) {
    this.#mailbox?.close();
    this.#archived.ariaPressed = String(archived);
    this.#mailbox = new Mailbox(/** @type {Tidings} */ (this.tidings), archived ? ["archived"] : ["unread", "seen", "read"]);
    this.#mailbox.addEventListener("change", () => this.#show());
    this.#rows.replaceChildren();
    this.#byId.clear();
    this.#empty.hidden = this.#more.hidden = true; // until it is known
  }

  /** @param {"read" | "archive" | "dismiss"} action @param {string} [id] */
  async #change(action, id) {
    this.#showState();
    await this.#mailbox?.change(action, id ? [id] : undefined).catch(() => {
      this.#notice.textContent = this.#texts.failed;
      this.#notice.hidden = false;
    });
  }

  /** @param {KeyboardEvent} event */
  #press(event) {
    if (event.key === "Escape" && !this.#panel.hidden) {
      this.toggle(false);
      this.#bell.focus();
    }
    const row = this.#root.activeElement?.closest("li");
    const next = event.key === "ArrowDown" ? row?.nextElementSibling : event.key === "ArrowUp" ? row?.previousElementSibling : null;
    if (!next) return;
    next.querySelector("button")?.focus();
    event.preventDefault();
  }

  #showState() {
    const offline = this.tidings?.state === "disconnected";
    this.#bell.classList.toggle("offline", offline);
    this.#bell.part.toggle("offline", offline);
    this.#notice.hidden = !offline;
    this.#notice.textContent = offline ? this.#texts.offline : "";
  }

  #show() {
    const { items, counts, more } = /** @type {Mailbox} */ (this.#mailbox);
    const unread = counts.unread + counts.seen;
    const number = new Intl.NumberFormat(this.#language);
    this.#count.hidden = !unread;
    this.#count.textContent = unread > 99 ? `${number.format(99)}+` : number.format(unread);
    this.#bell.ariaLabel = this.#texts.title + (unread ? `, ${this.#count.textContent} ${this.#texts.unread}` : "");
    this.#readAll.hidden = !unread;
    this.#empty.hidden = items.length > 0;
    this.#more.hidden = !more;

    const focused = this.#root.activeElement?.closest("li");
    const place = focused ? [...this.#rows.children].indexOf(focused) : -1;
    const ids = new Set(items.map((x) => x.id));
    for (const [id, row] of this.#byId) {
      if (ids.has(id)) continue;
      row.remove();
      this.#byId.delete(id);
    }
    items.forEach((item, i) => {
      const row = this.#byId.get(item.id) ?? this.#makeRow(item);
      const isNew = item.state === "unread" || item.state === "seen";
      row.classList.toggle("new", isNew);
      row.part.toggle("new", isNew);
      /** @type {HTMLElement} */ (row.querySelector("time")).textContent = this.#when(item.created);
      for (const one of row.querySelectorAll(".until-read")) /** @type {HTMLElement} */ (one).hidden = !isNew;
      if (this.#rows.children[i] !== row) this.#rows.insertBefore(row, this.#rows.children[i] ?? null);
    });
    // The button that was pressed may be gone: the keyboard goes on beside it.
    const active = /** @type {HTMLElement | null} */ (this.#root.activeElement);
    if (focused && (!active || active.hidden)) {
      const near = this.#rows.children[Math.min(place, items.length - 1)];
      (near?.querySelector("button") ?? this.#bell).focus();
    }

    const [first] = items;
    if (this.#newest && first?.state === "unread" && first.created > this.#newest) this.#said.textContent = `${this.#texts.title}: ${nameOf(first)}`;
    if (first && first.created > this.#newest) this.#newest = first.created;
  }

  /** @param {Item} item */
  #makeRow(item) {
    const { id, title, message, priority, created } = item;
    const name = nameOf(item);
    const open = button("title", () => this.#open(id));
    open.dir = "auto";
    open.append(name);
    const act = (/** @type {"read" | "archive" | "dismiss"} */ what) => {
      const made = button("small", () => this.#change(what, id));
      made.textContent = this.#texts[what];
      made.ariaLabel = `${this.#texts[what]}: ${name}`;
      return made;
    };
    const time = make("time", "time");
    time.dateTime = created;
    const state = make("span", "unseen until-read", this.#texts.unread);
    const details = make("p", "details", state, time);
    const level = priority === "HIGH" ? this.#texts.high : priority === "CRITICAL" ? this.#texts.critical : "";
    if (level) details.prepend(make("span", "priority", level));
    const row = make("li", `item ${priority.toLowerCase()}`, open);
    if (title && message) {
      const text = make("p", "message", message);
      text.dir = "auto";
      row.append(text);
    }
    const read = act("read");
    read.classList.add("until-read");
    const archive = this.#archived.ariaPressed === "true" ? [] : [act("archive")];
    row.append(details, make("div", "actions", read, ...archive, act("dismiss")));
    this.#byId.set(id, row);
    return row;
  }

  /** The day too, if it is not today. @param {string} time */
  #when(time) {
    const date = new Date(time);
    const day = date.toDateString() === new Date().toDateString() ? undefined : "medium";
    return new Intl.DateTimeFormat(this.#language, { dateStyle: day, timeStyle: "short" }).format(date);
  }

  /** @param {string} id */
  #open(id) {
    this.#byId.get(id)?.classList.toggle("open"); // a long text is whole then
    const detail = this.#mailbox?.items.find((x) => x.id === id);
    if (detail?.state === "unread" || detail?.state === "seen") this.#change("read", id);
    this.dispatchEvent(new CustomEvent("tidings-open", { detail, bubbles: true, composed: true }));
  }
}

customElements.define("tidings-inbox", TidingsInbox);
