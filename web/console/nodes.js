// Each node with its disk, and how the members of a cluster are linked.

import { html, link, show, table } from "./dom.js";
import { bytes, duration, number, time } from "./words.js";

/** @param {any} x a member of `GET /cluster` */
function linkOf(x) {
  if (x.self) return "the node that you ask";
  if (!x.linked) return `not linked since ${time(x.since)}${x.trouble ? `: ${x.trouble}` : ""}`;
  return `${x.silent ? "silent, " : ""}linked since ${time(x.since)}, ${x.lag ? `lacks ${number(x.lag)} events` : "has everything"}`;
}

/** @param {string} name @param {any} x its figures, if it answers @param {any} [member] */
function card(name, x, member) {
  /** @type {[string, import("./dom.js").Content][]} */
  const facts = member
    ? [
        ["Address", member.address],
        ["Link", linkOf(member)],
      ]
    : [];
  if (x) {
    const total = x.free_bytes + x.store_bytes;
    const meter = html("meter", {
      "aria-label": "Free disk",
      min: 0,
      max: total,
      low: 2 * x.reserve_bytes,
      high: 2 * x.reserve_bytes,
      optimum: total,
      value: x.free_bytes,
    });
    facts.push(
      [
        "Disk",
        [
          `${bytes(x.free_bytes)} free, the store takes ${bytes(x.store_bytes)}`,
          html("br"),
          meter,
          member?.self !== false && html("small", {}, `Below ${bytes(x.reserve_bytes)} publishes are refused.`),
        ],
      ],
      ["Up for", duration(x.uptime_seconds)],
      ["Version", x.version],
      ["Streams", number(x.connected_clients)],
      ["Clock", x.clock_ahead ? "has jumped ahead" : "steady"],
      x.certificate_end ? ["Certificate ends", time(x.certificate_end * 1000)] : ["TLS", "none: plain HTTP, or a proxy has it"],
    );
  }
  const list = html(
    "dl",
    {},
    facts.map(([term, what]) => [html("dt", {}, term), html("dd", {}, what)]),
  );
  return html("li", {}, html("h2", {}, name || "This node"), list);
}

/** @type {import("./main.js").View} */
export function nodes({ watch }) {
  const list = html("ul", { class: "cards" });
  const alarms = html("div", {});
  let told = "";
  const update = () => {
    const { latest } = watch;
    if (!latest) return;
    const { cluster, nodes } = latest;
    const text = JSON.stringify([
      cluster?.members,
      cluster?.alarms,
      Object.values(nodes).map((x) => [x.free_bytes >> 20, x.connected_clients]),
    ]);
    if (text === told) return;
    told = text;
    show(list, cluster ? cluster.members.map((/** @type {any} */ x) => card(x.name, nodes[x.name], x)) : card("", nodes[""]));
    const rows = cluster?.alarms.map((/** @type {any} */ x) => [x.kind, x.detail, time(x.time), number(x.count)]) ?? [];
    show(
      alarms,
      rows.length > 0 && [
        html("h2", {}, "Alarms"),
        table("Alarms", ["Alarm", "What", "Last", "Times#"], rows),
        html("p", {}, link("help", { kind: "alarm" }, "What to do")),
      ],
    );
  };
  watch.addEventListener("change", update);
  update();
  return { title: "Nodes", content: [alarms, list], close: () => watch.removeEventListener("change", update) };
}
