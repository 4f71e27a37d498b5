// How an event looks.

import { html } from "./dom.js";
import { time } from "./words.js";

const SHOWN = 2000; // characters of its data
const LINE = 100; // characters of JSON that need no more than one line

/** @param {any} x an envelope, or an event of a page */
export function eventItem({ topics, type, time: when, data, encoding, title }) {
  const line = typeof data === "string" ? data : JSON.stringify(data);
  const text = typeof data === "string" || line.length < LINE ? line : JSON.stringify(data, null, 2);
  const cut = text.length > SHOWN ? `${text.slice(0, SHOWN)} …` : text;
  return html(
    "li",
    {},
    html(
      "p",
      {},
      html("time", { datetime: when }, time(when)),
      " ",
      html("b", {}, topics.join(", ")),
      type && type !== "message" && html("span", { class: "type" }, type),
      encoding && ` ${encoding}`,
    ),
    title && html("p", {}, title),
    html("pre", {}, cut),
  );
}
