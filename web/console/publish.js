// A form that publishes, and the same as a command.

import { command, field, html, link, show } from "./dom.js";

/** For a shell, as one word. @param {string} text */
export const quote = (text) => (/^[\w./:=@%+-]+$/.test(text) ? text : `'${text.replace(/'/g, "'\\''")}'`);

/** @param {string} text */
function isJson(text) {
  try {
    return typeof JSON.parse(text) === "object";
  } catch {
    return false;
  }
}

/**
 * @param {import("./broker.js").Broker} broker
 * @param {{topic: string, type: string, data: string}} what
 */
export function asCommand(broker, { topic, type, data }) {
  const words = ["curl"];
  if (broker.header) words.push("-H", `"${broker.header}"`);
  if (isJson(data)) words.push("-H", quote("Content-Type: application/json"));
  // A name with an empty part would not survive proxies in a path.
  const path = encodeURIComponent(topic).replace(/%(3A|2F|40)/g, (x) => decodeURIComponent(x));
  words.push("--data-raw", quote(data), quote(broker.address(`/topics/${path}`) + (type && `?type=${encodeURIComponent(type)}`)));
  return words.join(" ");
}

/** @type {import("./main.js").View} */
export function publish({ broker }, { topic = "" }) {
  const notice = html("p", { class: "notice", role: "status" });
  const line = command("");
  const values = () => {
    const data = new FormData(form);
    const value = (/** @type {string} */ name) => String(data.get(name) ?? "");
    return { topic: value("topic").trim(), type: value("type").trim(), data: value("data") };
  };
  const update = () => line.set(asCommand(broker, { ...values(), topic: values().topic || "TOPIC" }));
  const submit = async (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const { topic, type, data } = values();
    const body = { topic, data: isJson(data) ? JSON.parse(data) : data, ...(type && { type }) };
    button.disabled = true;
    try {
      const answer = await broker.ask("/events", {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify(body),
      });
      const n = answer.subscribers;
      show(
        notice,
        `Published; ${n === 1 ? "1 stream gets" : `${n} streams get`} it. `,
        link("topic", { name: topic }, "See it in its topic"),
      );
    } catch (problem) {
      show(notice, /** @type {Error} */ (problem).message);
    }
    button.disabled = false;
  };
  const button = html("button", { class: "main" }, "Publish");
  const form = html(
    "form",
    { class: "long", onsubmit: submit, oninput: update },
    field("Topic", html("input", { name: "topic", value: topic, required: true, autocomplete: "off", spellcheck: "false" })),
    field("Type", html("input", { name: "type", autocomplete: "off", spellcheck: "false" }), "May be empty."),
    field(
      "Data",
      html("textarea", { name: "data", rows: 5, spellcheck: "false" }),
      "JSON objects and lists are sent as such, everything else as text.",
    ),
    button,
  );
  update();
  return { title: "Publish", content: [form, notice, html("h2", {}, "The same from a terminal"), line.element] };
}
