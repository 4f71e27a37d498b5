import assert from "node:assert/strict";
import { test } from "node:test";

// What pages have, as far as modules look at it when they are read.
globalThis.sessionStorage = { getItem: () => null };

const { judge } = await import("../console/warnings.js");
const { growth, rates } = await import("../console/watch.js");
const { notReady, refusals, refusedPublishes, reserve } = await import("../console/metrics.js");
const { asCommand } = await import("../console/publish.js");

const GIB = 2 ** 30;
const WELL = { free_bytes: 50 * GIB, reserve_bytes: 5 * GIB, clock_ahead: 0, store_damaged: 0, erasures_overdue: 0, certificate_end: 0 };
const COUNTERS = [
  "refused",
  "refused_requests",
  "connections_refused",
  "slow_readers",
  "dropped_messages",
  "resumes_incomplete",
  "key_fetches_failed",
  "reloads_failed",
];
for (const x of COUNTERS) WELL[x] = 7; // from before anybody looked

const sample = (figures = {}, more = {}) => ({
  at: Date.now(),
  nodes: { "": { ...WELL, ...figures } },
  states: {},
  ready: "",
  ahead: 0,
  ...more,
});
const member = (name, more) => ({ name, self: false, linked: true, since: "2026-12-20T20:00:00Z", lag: 0, ...more });
const cluster = (members = [], more = {}) => ({
  cluster: { quorum: true, members: [{ name: "a", self: true }, ...members], alarms: [], ...more },
});
const kinds = (...samples) => judge(samples).map((x) => x.kind);
const soon = (days) => Math.round(Date.now() / 1000 + days * 86_400);

test("nothing is wrong", () => {
  assert.deepEqual(judge([]), []);
  assert.deepEqual(kinds(sample()), []);
  assert.deepEqual(kinds(sample(), sample()), []);
  assert.deepEqual(kinds(sample({ certificate_end: soon(60) }, cluster([member("b")]))), []);
});

test("each fault has its kind, and is bad if users notice it", () => {
  const cases = [
    ["disk", false, sample({ free_bytes: 9 * GIB })],
    ["disk", true, sample({ free_bytes: 4 * GIB })],
    ["disk", true, sample({ free_bytes: 4 * GIB }, { ready: "storage_full" })],
    ["disk", true, sample({}, { ready: "storage_full" })],
    ["damage", true, sample({ store_damaged: 1 })],
    ["damage", true, sample({}, { ready: "storage_failed" })],
    ["clock", false, sample({ clock_ahead: 1 })],
    ["clock", false, sample({}, { ahead: -3_600_000 })],
    ["erasures", false, sample({ erasures_overdue: 2 })],
    ["certificate", false, sample({ certificate_end: soon(3) })],
    ["certificate", true, sample({ certificate_end: soon(-1) })],
    ["draining", true, sample({}, { ready: "draining" })],
    ["alarm", true, sample({}, { ready: "forked" })],
    ["member", false, sample({}, cluster([member("b", { linked: false })]))],
    ["member", false, sample({}, cluster([member("b", { silent: true })]))],
    ["member", false, sample({}, cluster([member("b", { lag: 5000 })]))],
    ["member", true, sample({}, cluster([], { quorum: false }))],
    ["alarm", true, sample({}, cluster([], { alarms: [{ kind: "late_tail", detail: "b" }] }))],
  ];
  for (const [kind, bad, now] of cases)
    assert.deepEqual(
      judge([sample(), now]).map((x) => [x.kind, x.bad]),
      [[kind, bad]],
    );
});

test("what grows is told, what was counted before is not", () => {
  for (const name of COUNTERS) {
    assert.equal(kinds(sample({ [name]: 8 })).length, 0, name);
    assert.equal(kinds(sample(), sample({ [name]: 8 }), sample({ [name]: 8 })).length, 1, name);
    assert.equal(kinds(sample(), sample({ [name]: 0 })).length, 0, `${name}, after a restart`);
  }
});

test("no answer is all that is told, and the worst comes first", () => {
  const both = sample({ clock_ahead: 1, free_bytes: 0 });
  assert.deepEqual(
    judge([both], { lost: Date.now() }).map((x) => x.kind),
    ["lost"],
  );
  assert.deepEqual(kinds(both), ["disk", "clock"]);
  assert.deepEqual(
    judge([sample()], { tokenEnd: Date.now() + 60_000 }).map((x) => x.kind),
    ["token"],
  );
  assert.deepEqual(judge([sample()], { tokenEnd: Date.now() + 3_600_000 }), []);
});

test("a member that lacks newer figures is not judged by them", () => {
  const old = { at: 0, nodes: { a: { free_bytes: 5, connected_clients: 0 } }, states: {}, ready: "", ahead: 0 };
  assert.deepEqual(kinds(old, old), []);
});

test("rates leave restarts and members that are away out", () => {
  const at = (ms, nodes) => ({ at: ms, nodes });
  const samples = [
    at(0, { a: { n: 5 }, b: { n: 1 } }),
    at(2000, { a: { n: 9 } }),
    at(4000, { a: { n: 2 }, b: { n: 3 } }),
    at(6000, { a: { n: 4 }, b: { n: 5 } }),
  ];
  assert.deepEqual(rates(samples, "n"), [2, 0, 2]);
  assert.equal(growth(samples, "a", "n"), 6);
});

test("reads metrics", () => {
  const line = (method, route, status, n) => `tidings_http_requests_total{method="${method}",route="${route}",status="${status}"} ${n}\n`;
  const text =
    line("POST", "/topics/{topic}", "403", 5) +
    line("POST", "/events", "201", 9) +
    line("GET", "/events", "401", 3) +
    line("POST", "/import", "400", 1);
  assert.equal(refusals(text).length, 3);
  assert.equal(refusedPublishes(text), 5);
  assert.equal(reserve("# TYPE tidings_store_reserve_bytes gauge\ntidings_store_reserve_bytes 67108864\n"), 67108864);
  assert.equal(notReady("tidings_ready 1\n"), "");
  assert.equal(notReady('# x\ntidings_ready{reason="draining"} 0\n'), "draining");
});

test("the command for the terminal says the same as the form", () => {
  const broker = { header: "", address: (path) => `http://h:1/p${path}` };
  const line = (topic, type, data, header = "") => asCommand({ ...broker, header }, { topic, type, data });
  assert.equal(line("order:17", "", "hello"), "curl --data-raw hello http://h:1/p/topics/order:17");
  assert.equal(line("a b", "x&y", "it's"), "curl --data-raw 'it'\\''s' 'http://h:1/p/topics/a%20b?type=x%26y'");
  assert.equal(
    line("t", "", '{"a":1}', "X-API-Key: $K"),
    `curl -H "X-API-Key: $K" -H 'Content-Type: application/json' --data-raw '{"a":1}' http://h:1/p/topics/t`,
  );
  assert.match(line("t", "", "@/etc/passwd"), /--data-raw @/);
});
