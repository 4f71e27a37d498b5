// Topics with their size, and the newest events of one.

import { field, html, link, put, show, table } from "./dom.js";
import { eventItem } from "./events.js";
import { listing } from "./listing.js";
import { bytes, count, number } from "./words.js";

/** @type {import("./main.js").View} */
export function topics({ broker }, parameters) {
  const read = async (/** @type {string} */ after) => {
    const query = new URLSearchParams({ prefix: parameters.prefix ?? "", after, limit: "50" });
    const page = await broker.ask(`/topics?${query}`);
    return { rows: page.topics, next: page.next };
  };
  const draw = (/** @type {any[]} */ rows) =>
    table(
      "Topics",
      ["Topic", "Events#", "Size#"],
      rows.map((x) => [link("topic", { name: x.topic }, x.topic), number(x.events) + (x.truncated ? "+" : ""), bytes(x.bytes)]),
    );
  const input = html("input", { name: "prefix", autocomplete: "off", spellcheck: "false" });
  const empty = parameters.prefix ? "No topic begins so." : "No topic holds an event yet. Publish one, and it appears here.";
  return { title: "Topics", content: listing(parameters, [field("Begins with", input)], read, draw, empty) };
}

/** @type {import("./main.js").View} */
export function topic({ broker }, { name = "" }) {
  const notice = html("p", { class: "notice", role: "status" }, "Loading …");
  const events = html("ol", { class: "events" });
  const more = html("button", { type: "button", hidden: true, onclick: () => load(next) }, "Show older ones");
  let next = "";
  const load = async (/** @type {string} */ until) => {
    try {
      const query = new URLSearchParams({ topic: name, reverse: "true", limit: "20", ...(until && { until }) });
      const page = await broker.ask(`/events?${query}`);
      next = page.next;
      more.hidden = !page.more;
      put(events, page.events.map(eventItem));
      show(notice, events.childElementCount ? `The newest ${count(events.childElementCount, "event")}` : "It holds no event.");
    } catch (problem) {
      show(notice, /** @type {Error} */ (problem).message);
    }
  };
  load("");
  const links = html(
    "p",
    { class: "links" },
    link("live", { topics: name }, "Watch it live"),
    link("publish", { topic: name }, "Publish to it"),
    link("connections", { topic: name }, "Who listens"),
  );
  return { title: name, content: [links, notice, events, more] };
}
