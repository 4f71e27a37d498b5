// What is published right now. What comes faster than it can be read is left out, at the broker already.

import { field, html, show } from "./dom.js";
import { eventItem } from "./events.js";
import { count } from "./words.js";

const SHOWN = 100; // events
const PAUSE = 250; // ms between two looks at the stream

const sleep = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));

/** @type {import("./main.js").View} */
export function live({ broker }, { topics = "" }) {
  const notice = html("p", { class: "notice", role: "status" });
  const events = html("ol", { class: "events" });
  const input = html("input", {
    name: "topics",
    value: topics,
    placeholder: "everything",
    "aria-describedby": "hint",
    autocomplete: "off",
    spellcheck: "false",
  });
  const button = html("button", {}, "Watch");
  /** @type {AbortController | undefined} */
  let stream;
  let seen = 0;

  const take = async (/** @type {any[]} */ lines) => {
    const news = lines.filter((x) => !x.event);
    seen += news.length;
    events.prepend(...news.slice(-SHOWN).reverse().map(eventItem));
    while (events.childElementCount > SHOWN) events.lastElementChild?.remove();
    if (seen) show(notice, `${count(seen, "event")} seen, the newest first. What comes too fast is left out.`);
    await sleep(PAUSE);
  };
  const stop = (/** @type {string} */ why) => {
    stream?.abort();
    stream = undefined;
    show(button, "Watch");
    show(notice, why);
  };
  const start = async () => {
    const mine = (stream = new AbortController());
    seen = 0;
    show(events);
    show(button, "Stop");
    const wanted = input.value
      .split(",")
      .map((x) => x.trim())
      .filter(Boolean);
    show(notice, `Waiting for events of ${wanted.join(", ") || "all topics"} …`);
    const query = new URLSearchParams({ overflow: "drop_oldest", ...(wanted.length && { topics: wanted.join() }) });
    try {
      for (; stream === mine; await sleep(1000)) await broker.follow(`/events?${query}`, mine.signal, take);
    } catch (problem) {
      if (stream === mine) stop(/** @type {Error} */ (problem).message);
    }
  };
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    if (stream) stop("Stopped.");
    else start();
  };
  const hint = "Separated by commas. A * stands for one part of a name, ** at the end for all that follow: order:*, iot:**";
  const form = html("form", { class: "filter", onsubmit: submit }, field("Topics and patterns", input), button);
  if (topics) start();
  return { title: "Live", content: [form, html("small", { id: "hint" }, hint), notice, events], close: () => stop("") };
}
