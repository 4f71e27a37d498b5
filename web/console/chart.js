// A line of the last minutes, drawn when there is something new.

import { html, show, svg } from "./dom.js";
import { number } from "./words.js";

const [WIDTH, HEIGHT] = [240, 48];

/** @param {string} title @param {string} unit `a second` */
export function chart(title, unit) {
  const value = html("strong", {}, "–");
  const line = svg("polyline", { class: "line" });
  const area = svg("polygon", { class: "area" });
  const highest = html("small", {});
  const picture = svg("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", "aria-hidden": "true" }, area, line);
  const element = html(
    "li",
    { class: "chart" },
    html("h2", {}, title),
    html("p", {}, value, html("span", {}, ` ${unit}`)),
    picture,
    highest,
  );
  /** @param {number[]} values the newest last @param {number} size how many fit */
  const draw = (values, size) => {
    const top = Math.max(...values, 0);
    const x = (/** @type {number} */ i) => (WIDTH * (i + size - values.length)) / Math.max(1, size - 1);
    const points = values.map((y, i) => `${x(i).toFixed(1)},${(HEIGHT - 2 - ((HEIGHT - 6) * y) / (top || 1)).toFixed(1)}`);
    line.setAttribute("points", points.join(" "));
    area.setAttribute("points", points.length ? `${x(0).toFixed(1)},${HEIGHT} ${points.join(" ")} ${WIDTH},${HEIGHT}` : "");
    show(value, values.length ? number(values.at(-1) ?? 0) : "–");
    show(highest, values.length ? `at most ${number(top)} in 5 min` : "measuring …");
  };
  return { element, draw };
}
