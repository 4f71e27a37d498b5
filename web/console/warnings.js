// What is wrong, from what the broker tells. Each kind has its steps in guide.js.

import { bytes, count, duration, number, time } from "./words.js";
import { growth } from "./watch.js";

/**
 * @typedef {import("./watch.js").Sample} Sample
 * @typedef {keyof typeof import("./guide.js").GUIDE} Kind
 * @typedef {{kind: Kind, bad: boolean, what: string, advice: string}} Warning `bad`: users notice it, or soon will
 */

const CLOCK_MAX = 30_000; // ms between two clocks that are right
const CERTIFICATE_LEFT = 14 * 86_400; // s
const TOKEN_LEFT = 5 * 60_000; // ms
const LAG_MAX = 1000; // records

/** What has grown in the last minutes. @type {[kind: Kind, counter: string, bad: boolean, (n: string) => string, string][]} */
const GROWING = [
  [
    "connections",
    "connections_refused",
    true,
    (n) => `${n} connections were turned away`,
    "Allow more connections, or find out who opens so many.",
  ],
  [
    "slow",
    "slow_readers",
    false,
    (n) => `${n} streams were ended because nobody read them`,
    "See whose they were: the network or the client is too slow.",
  ],
  [
    "slow",
    "dropped_messages",
    false,
    (n) => `${n} events were left out for clients that are too slow`,
    "See who they are, and let them ask for less.",
  ],
  [
    "gaps",
    "resumes_incomplete",
    false,
    (n) => `${n} clients came back after their events were gone`,
    "Keep the events of these topics for longer.",
  ],
  [
    "keys",
    "key_fetches_failed",
    false,
    (n) => `An identity provider did not give its keys ${n} times`,
    "See whether it works: soon nobody new can sign in.",
  ],
  [
    "reload",
    "reloads_failed",
    false,
    () => "A new configuration was refused, and the old one is in effect",
    "Correct what the log names, and reload.",
  ],
];

/** @type {Record<string, [kind: Kind, what: string, advice: string]>} */
const NOT_READY = {
  draining: ["draining", "This node takes no new work, because it was drained or stops", "If that is over, let it take work again."],
  storage_full: ["disk", "The disk is full, and publishes are refused", "Make room, or keep less."],
  storage_failed: [
    "damage",
    "The store cannot be written, and the broker is about to stop",
    "Look at the disk, then start the broker again.",
  ],
  joining: ["member", "This member is still learning what it has missed", "Wait. If it lasts, look at its links."],
  catching_up: ["member", "This member does not have yet what the others have", "Wait. If it lasts, look at its links."],
};

/** @param {Record<string, any>} x figures of a member @param {string} on @returns {Generator<Warning>} */
function* ofNode(x, on) {
  const left = bytes(x.free_bytes);
  if (x.free_bytes < x.reserve_bytes)
    yield {
      kind: "disk",
      bad: true,
      what: `The disk${on} is full: ${left} are free, and publishes are refused`,
      advice: "Make room, or keep less.",
    };
  else if (x.free_bytes < 2 * x.reserve_bytes) {
    const end = `below ${bytes(x.reserve_bytes)} publishes are refused`;
    yield {
      kind: "disk",
      bad: false,
      what: `The disk${on} is nearly full: ${left} are free, and ${end}`,
      advice: "Make room, or keep less.",
    };
  }
  if (x.store_damaged)
    yield {
      kind: "damage",
      bad: true,
      what: `The disk${on} has changed what was written`,
      advice: "Replace it, and restore what is lost.",
    };
  if (x.clock_ahead)
    yield {
      kind: "clock",
      bad: false,
      what: `The clock${on} has jumped ahead, and nothing is deleted for its age`,
      advice: "Set the clock right.",
    };
  if (x.erasures_overdue)
    yield {
      kind: "erasures",
      bad: false,
      what: `Files${on} still hold what was to be erased by now`,
      advice: "See which members are not done.",
    };
  const rest = x.certificate_end && x.certificate_end - Date.now() / 1000;
  if (x.certificate_end && rest < CERTIFICATE_LEFT) {
    const what = rest > 0 ? `ends in ${duration(rest)}` : "has ended: clients refuse to connect";
    yield { kind: "certificate", bad: rest <= 0, what: `The certificate${on} ${what}`, advice: "Renew it, and reload." };
  }
}

/** @param {Sample} now @returns {Generator<Warning>} */
function* ofCluster({ cluster, states }) {
  if (!cluster.quorum)
    yield {
      kind: "member",
      bad: true,
      what: "Too few members are linked, and publishes that need a majority are refused",
      advice: "Bring the missing ones back.",
    };
  for (const x of cluster.members) {
    if (x.self) continue;
    const advice = "See whether it runs, and whether the network lets it through.";
    if (!x.linked) yield { kind: "member", bad: false, what: `Member ${x.name} is gone since ${time(x.since)}`, advice };
    else if (x.silent || states[x.name] === "timeout")
      yield { kind: "member", bad: false, what: `Member ${x.name} does not answer`, advice };
    else if (x.lag > LAG_MAX)
      yield {
        kind: "member",
        bad: false,
        what: `Member ${x.name} lacks ${count(x.lag, "event")}`,
        advice: "Wait. If it grows, its disk or the network is too slow.",
      };
  }
  for (const x of cluster.alarms)
    yield { kind: "alarm", bad: true, what: `Alarm ${x.kind}: ${x.detail}`, advice: "Two nodes may disagree: read what it means." };
}

/**
 * The worst first.
 * @param {Sample[]} samples of the last minutes, the newest last
 * @param {{lost?: number, tokenEnd?: number}} more since when there is no answer, and when the caller's token ends, in ms
 * @returns {Warning[]}
 */
export function judge(samples, { lost, tokenEnd } = {}) {
  if (lost)
    return [
      {
        kind: "lost",
        bad: true,
        what: `The broker does not answer since ${time(lost)}`,
        advice: "See whether it runs, and what its log says.",
      },
    ];
  const now = samples.at(-1);
  if (!now) return [];
  /** @type {Warning[]} */
  const found = [];
  const names = Object.keys(now.nodes);
  for (const name of names) {
    const on = name && ` of ${name}`;
    found.push(...ofNode(now.nodes[name], on));
    // One counts what the store refused, also within uploads, the other what was answered.
    const refused = Math.max(growth(samples, name, "refused"), growth(samples, name, "refused_requests"));
    if (refused)
      found.push({
        kind: "refused",
        bad: true,
        what: `Publishes were refused${name && ` at ${name}`}: ${number(refused)}`,
        advice: "See which ones, and tell who sends them.",
      });
    for (const [kind, counter, bad, what, advice] of GROWING) {
      const n = growth(samples, name, counter);
      if (n) found.push({ kind, bad, what: what(number(n)) + (name && ` at ${name}`), advice });
    }
  }
  const [kind, what, advice] = NOT_READY[now.ready] ?? ["alarm", `This node takes no work: ${now.ready}`, "Read what it means."];
  if (now.ready && !found.some((x) => x.kind === kind && x.bad)) found.push({ kind, bad: true, what, advice });
  if (now.cluster) found.push(...ofCluster(now));
  if (Math.abs(now.ahead) > CLOCK_MAX) {
    const way = now.ahead > 0 ? "ahead of" : "behind";
    const by = duration(Math.abs(now.ahead) / 1000);
    found.push({
      kind: "clock",
      bad: false,
      what: `The broker's clock is ${by} ${way} that of this computer`,
      advice: "Find out which one is wrong, and set it right.",
    });
  }
  if (tokenEnd && tokenEnd - Date.now() < TOKEN_LEFT)
    found.push({ kind: "token", bad: false, what: `Your token ends at ${time(tokenEnd)}`, advice: "Get a new one before you need it." });
  return found.sort((x, y) => Number(y.bad) - Number(x.bad));
}
