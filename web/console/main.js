// The console: signs in, and shows one view at a time, which the address names behind its `#`.

import { Broker } from "./broker.js";
import { connections } from "./connections.js";
import { address, command, field, html, show } from "./dom.js";
import { GUIDE, help } from "./guide.js";
import { live } from "./live.js";
import { mailbox } from "./mailbox.js";
import { nodes } from "./nodes.js";
import { now } from "./now.js";
import { publish } from "./publish.js";
import { refused } from "./refused.js";
import { topic, topics } from "./topics.js";
import { judge } from "./warnings.js";
import { Watch } from "./watch.js";
import { time } from "./words.js";

/**
 * @typedef {{broker: Broker, watch: Watch}} Context
 * @typedef {{title: string, content: import("./dom.js").Content, close?: () => void}} Shown
 * @typedef {(context: Context, parameters: Record<string, string>) => Shown} View
 */

/** @type {Record<string, View>} */
const VIEWS = { now, topics, topic, live, publish, connections, mailbox, nodes, refused, help };
const MENU = {
  now: "Now",
  topics: "Topics",
  live: "Live",
  publish: "Publish",
  connections: "Connections",
  mailbox: "Mailbox",
  nodes: "Nodes",
};

const broker = new Broker();
const watch = new Watch(broker);
/** @type {Shown | undefined} */
let shown;

const main = html("main", { id: "main", tabindex: -1 });

/** Says in every view, and in the browser's tab, how much there is to look at. */
function tell() {
  const n = judge(watch.samples, { lost: watch.lost, tokenEnd: broker.tokenEnd }).length;
  document.title = `${n ? `(${n}) ` : ""}${shown?.title} – Tidings`;
  const first = document.querySelector("nav a");
  if (first) first.textContent = n ? `${MENU.now} (${n})` : MENU.now;
}

/** @param {Shown} what */
function open(what) {
  shown?.close?.();
  shown = what;
  show(main, html("h1", { tabindex: -1 }, what.title), what.content);
  tell();
}

function navigate() {
  const [name, query] = location.hash.slice(1).split("?");
  const known = Object.hasOwn(VIEWS, name) ? name : "now";
  open(VIEWS[known]({ broker, watch }, Object.fromEntries(new URLSearchParams(query))));
  for (const x of document.querySelectorAll("nav a")) {
    if (x.getAttribute("href") === address(known)) x.setAttribute("aria-current", "page");
    else x.removeAttribute("aria-current");
  }
}

const change = () => {
  navigate();
  main.querySelector("h1")?.focus(); // a screen reader says where it is
  scrollTo(0, 0);
};

function enter() {
  const links = Object.entries(MENU).map(([name, text]) => html("li", {}, html("a", { href: address(name) }, text)));
  const out = html("button", { type: "button", class: "small", onclick: () => leave("") }, "Sign out");
  const skip = html(
    "a",
    { href: "#main", class: "skip", onclick: (/** @type {Event} */ x) => (x.preventDefault(), main.focus()) },
    "To the content",
  );
  const brand = html("a", { href: address("now"), class: "brand" }, "Tidings");
  show(
    document.body,
    skip,
    html("header", {}, brand, html("nav", { "aria-label": "Views" }, html("ul", {}, links)), broker.hasSecret && out),
    main,
  );
  addEventListener("hashchange", change);
  navigate();
}

/** Nothing is shown but the way in. @param {string} why */
function leave(why) {
  const end = broker.tokenEnd;
  const had = broker.hasSecret;
  watch.stop();
  broker.signIn("");
  removeEventListener("hashchange", change);
  const input = html("input", { name: "secret", type: "password", required: true, autocomplete: "off", spellcheck: "false" });
  const submit = async (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    broker.signIn(input.value);
    await begin();
  };
  const hint = "Of an administrator. It is kept for this tab only.";
  const form = html(
    "form",
    { class: "long", onsubmit: submit },
    field("Token or API key", input, hint),
    html("button", { class: "main" }, "Sign in"),
  );
  const reason = had && end && end < Date.now() ? `Your token ended at ${time(end)}.` : why;
  const how = html(
    "details",
    {},
    html("summary", {}, "How to get a token"),
    html("p", {}, "Make one where the private key is:"),
    command(GUIDE.token.steps[0].run ?? "").element,
  );
  show(document.body, main);
  open({
    title: "Sign in",
    content: [
      html("p", { class: "notice" }, `To the console of ${location.host}`),
      reason && html("p", { class: "state odd", role: "alert" }, reason),
      form,
      how,
    ],
  });
  input.focus();
}

async function begin() {
  await watch.start();
  if (watch.latest || watch.lost) enter();
}

watch.addEventListener("change", tell);
watch.addEventListener("refused", (event) => {
  const { status, message } = /** @type {CustomEvent} */ (event).detail;
  leave(broker.hasSecret || status === 403 ? `You cannot go on: ${message}` : "");
});
begin();
