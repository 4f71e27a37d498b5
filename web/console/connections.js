// Who is connected, or was.

import { field, html, link, show, table } from "./dom.js";
import { listing } from "./listing.js";
import { bytes, count, number, time } from "./words.js";

/** @type {import("./main.js").View} */
export function connections({ broker }, parameters) {
  const ended = parameters.state === "ended";
  const read = async (/** @type {string} */ after) => {
    const { topic = "", of = "", state = "" } = parameters;
    const wanted = Object.entries({ topic, of, state, after, limit: "50" }).filter(([, x]) => x);
    const page = await broker.ask(`/connections?${new URLSearchParams(wanted)}`);
    const next = page.more ? (page.connections.at(-1)?.id ?? null) : null;
    return { rows: page.connections, next, total: count(page.total, "stream") };
  };
  const end = async (/** @type {any} */ x, /** @type {HTMLButtonElement} */ button) => {
    button.disabled = true;
    try {
      await broker.ask(`/connections/${x.id}`, { method: "DELETE" });
      show(button, "Ended");
    } catch (problem) {
      show(button, /** @type {any} */ (problem).status === 404 ? "Gone" : "Failed");
      button.title = /** @type {Error} */ (problem).message;
    }
  };
  const draw = (/** @type {any[]} */ rows) =>
    table(
      ended ? "Streams that ended" : "Open streams",
      ["Who", "Topics", "Since", ended ? "Ended" : "State", "Events#", "Sent#", ...(ended ? [] : ["Action"])],
      rows.map((x) => {
        const who = x.user ? [link("mailbox", { user: x.user }, x.user), html("br"), html("small", {}, x.address)] : x.address;
        const state = ended ? [time(x.ended), html("br"), html("small", {}, x.reason.replaceAll("_", " "))] : x.state;
        const button = html(
          "button",
          { type: "button", class: "small", "aria-label": `End the stream of ${x.user ?? x.address}`, onclick: () => end(x, button) },
          "End",
        );
        const left = x.dropped ? [html("br"), html("small", {}, `${number(x.dropped)} left out`)] : "";
        return [
          who,
          x.topics.join(", ") + (x.truncated ? ", …" : ""),
          time(x.since),
          state,
          [number(x.events), left],
          bytes(x.bytes),
          ...(ended ? [] : [button]),
        ];
      }),
    );
  const fields = [
    field("Gets the topic", html("input", { name: "topic", autocomplete: "off", spellcheck: "false" })),
    field("User", html("input", { name: "of", autocomplete: "off", spellcheck: "false" })),
    field("State", html("select", { name: "state" }, html("option", { value: "" }, "Open"), html("option", { value: "ended" }, "Ended"))),
  ];
  return { title: "Connections", content: listing(parameters, fields, read, draw, "There is no such stream.") };
}
