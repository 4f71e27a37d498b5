// What a user has been sent, and what became of it.

import { field, html } from "./dom.js";
import { listing } from "./listing.js";
import { time } from "./words.js";

/** @type {import("./main.js").View} */
export function mailbox({ broker }, parameters) {
  const { user = "", state = "" } = parameters;
  const read = async (/** @type {string} */ cursor) => {
    if (!user) return { rows: [], next: null };
    const wanted = Object.entries({ state, cursor }).filter(([, x]) => x);
    const page = await broker.ask(`/users/${encodeURIComponent(user)}/mailbox?${new URLSearchParams(wanted)}`);
    const { total, unread } = page.counts;
    return { rows: page.items, next: page.next, total: `${total} in the mailbox, ${unread} unread` };
  };
  const draw = (/** @type {any[]} */ rows) =>
    html(
      "ol",
      { class: "events" },
      rows.map((x) =>
        html(
          "li",
          {},
          html(
            "p",
            {},
            html("time", { datetime: x.created }, time(x.created)),
            " ",
            html("b", {}, x.title || (typeof x.data === "string" && x.data) || x.type),
            html("span", { class: "type" }, x.state),
            x.priority !== "NORMAL" && html("span", { class: "type" }, x.priority.toLowerCase()),
          ),
          x.message && html("p", { class: "text" }, x.message),
        ),
      ),
    );
  const states = ["unread", "seen", "read", "archived"].map((x) => html("option", { value: x }, x));
  const fields = [
    field("User", html("input", { name: "user", required: true, autocomplete: "off", spellcheck: "false" })),
    field("State", html("select", { name: "state" }, html("option", { value: "" }, "any"), states)),
  ];
  const empty = user ? "There is nothing in it." : "Whose mailbox? Enter the user's id.";
  return { title: "Mailbox", content: listing(parameters, fields, read, draw, empty) };
}
