// Which requests are refused, by route and status, from the node's metrics.

import { html, link, show, table } from "./dom.js";
import { refusals } from "./metrics.js";
import { number, time } from "./words.js";

/** @type {Record<string, string>} */
const MEANING = {
  400: "malformed",
  401: "not signed in, or no longer",
  403: "not permitted",
  404: "nothing there",
  405: "wrong method",
  409: "key used before, or a change under way",
  413: "too large",
  415: "wrong media type",
  422: "does not fit its schema",
  429: "too many",
  503: "no room, or not ready",
  507: "disk full",
};

/** @type {import("./main.js").View} */
export function refused({ broker }) {
  const notice = html("p", { class: "notice", role: "status" }, "Loading …");
  const place = html("div", {});
  const load = async () => {
    try {
      const answer = await broker.get("/metrics", { wait: 10_000 });
      const rows = refusals(await answer.text()).sort((x, y) => y.n - x.n);
      show(notice, rows.length ? `Since the start of this node, as of ${time(Date.now())}` : "None since the start of this node.");
      show(
        place,
        rows.length > 0 &&
          table(
            "Refused requests",
            ["Request", "Status", "Times#"],
            rows.map((x) => [`${x.method} ${x.route}`, `${x.status}${MEANING[x.status] ? `: ${MEANING[x.status]}` : ""}`, number(x.n)]),
          ),
      );
    } catch (problem) {
      show(notice, /** @type {Error} */ (problem).message);
    }
  };
  load();
  const again = html("button", { type: "button", onclick: load }, "Look again");
  return {
    title: "Refused requests",
    content: [notice, place, html("p", {}, again), html("p", {}, link("help", { kind: "refused" }, "What to do"))],
  };
}
