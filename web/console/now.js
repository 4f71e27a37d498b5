// The first screen: whether all is well, and if not, what to do.

import { chart } from "./chart.js";
import { html, link, show } from "./dom.js";
import { judge } from "./warnings.js";
import { KEPT, rates } from "./watch.js";
import { bytes, count, duration } from "./words.js";

/** @param {import("./warnings.js").Warning} x */
const item = ({ kind, bad, what, advice }) =>
  html(
    "li",
    { class: bad ? "bad" : "odd", "data-kind": kind },
    html("p", {}, html("b", {}, bad ? "Problem: " : "Warning: "), `${what}.`),
    html("p", {}, advice, " ", link("help", { kind }, "What to do", html("span", { class: "unseen" }, `: ${what}`))),
  );

/** @type {import("./main.js").View} */
export function now({ watch, broker }) {
  const state = html("p", { class: "state", role: "status" }, "Looking …");
  const warnings = html("ul", { class: "warnings" });
  const facts = html("span");
  const charts = {
    published: chart("Published", "a second"),
    delivered: chart("Delivered", "a second"),
    streams: chart("Streams", "open"),
    gaps: chart("Gaps", "a second"),
  };
  let told = "";

  const update = () => {
    const found = judge(watch.samples, { lost: watch.lost, tokenEnd: broker.tokenEnd });
    const bad = found.filter((x) => x.bad).length;
    const [look, word] = bad
      ? ["bad", `${count(bad, "problem")} to solve now`]
      : found.length
        ? ["odd", "It works, but look at this"]
        : watch.latest
          ? ["good", "All is well"]
          : ["", "Looking …"];
    // A screen reader says it again only if it has changed.
    if (word !== state.textContent) show(state, word);
    state.className = `state ${look}`;
    const text = JSON.stringify(found);
    if (text !== told) {
      const focused = document.activeElement?.closest("[data-kind]")?.getAttribute("data-kind");
      show(warnings, found.map(item));
      if (focused) /** @type {HTMLElement | null} */ (warnings.querySelector(`[data-kind=${focused}] a`))?.focus();
    }
    told = text;
    const { samples, latest } = watch;
    if (!latest || watch.lost) return;
    const nodes = Object.values(latest.nodes);
    const sum = (/** @type {any} */ x) => Object.values(x.nodes).reduce((/** @type {number} */ n, y) => n + y.connected_clients, 0);
    for (const name of /** @type {const} */ (["published", "delivered", "gaps"])) charts[name].draw(rates(samples, name), KEPT - 1);
    charts.streams.draw(samples.map(sum), KEPT);
    const [first] = nodes;
    const where = nodes.length > 1 ? count(nodes.length, "node") : `Version ${first.version}, up for ${duration(first.uptime_seconds)}`;
    const free = nodes.reduce((x, y) => Math.min(x, y.free_bytes), Infinity);
    show(facts, `${where} · ${bytes(free)} of disk free · `);
  };
  watch.addEventListener("change", update);
  update();
  return {
    title: "Now",
    content: [
      state,
      warnings,
      html(
        "ul",
        { class: "charts" },
        Object.values(charts).map((x) => x.element),
      ),
      html("p", { class: "facts" }, facts, link("nodes", {}, "more")),
    ],
    close: () => watch.removeEventListener("change", update),
  };
}
