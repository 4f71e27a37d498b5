import assert from "node:assert/strict";
import { afterEach, beforeEach, test } from "node:test";
import { webcrypto } from "node:crypto";

import { Tidings, fits } from "../tidings.js";
import { FakeBroker } from "./fake-broker.js";

globalThis.crypto ??= webcrypto;

let broker;
let tabs;
let session = 0;

beforeEach(() => {
  broker = new FakeBroker();
  globalThis.fetch = broker.fetch;
  tabs = [];
  session += 1; // tabs of one test share a stream with no other's
});

afterEach(() => tabs.forEach((x) => x.close()));

/** A tab: to the other ones a `Tidings` is one. */
function open(options) {
  const tab = new Tidings({ url: `http://broker-${session}.test/`, ...options });
  tabs.push(tab);
  return tab;
}

async function eventually(condition, what, seconds = 10) {
  for (const end = Date.now() + seconds * 1000; ; ) {
    if (await condition()) return;
    assert.ok(Date.now() < end, `not in time: ${what}`);
    await new Promise((done) => setTimeout(done, 5));
  }
}

/** What a tab gets from topics. */
function follow(tab, ...topics) {
  const got = [];
  got.begun = 0;
  got.end = tab.subscribe(topics, (event) => got.push(event.data), () => (got.begun += 1));
  return got;
}

test("topics fit patterns as the broker has it", () => {
  const yes = [["a", "a"], ["order:*", "order:17"], ["*:paid", "x:paid"], ["iot/**", "iot/a/b"], ["*", "a:b"], ["**", "a/b"], ["$a", "$a"],
    ["a.b+c", "a.b+c"], ["a(b):*", "a(b):c"]];
  const no = [["a", "b"], ["order:*", "order:17:paid"], ["order:*", "order:"], ["iot/**", "iot"], ["*", "$a"], ["**", "$a/b"], ["a.*", "axb"]];
  for (const [pattern, topic] of yes) assert.ok(fits(pattern, topic), `${pattern} ${topic}`);
  for (const [pattern, topic] of no) assert.ok(!fits(pattern, topic), `${pattern} ${topic}`);
});

test("tabs share one stream, and each event comes once to each", async () => {
  const got = [1, 2, 3, 4].map(() => follow(open(), "a"));
  await eventually(() => got.every((x) => x.begun), "all have begun");
  await eventually(() => broker.streams.size === 1, "one stream");
  await tabs[2].publish("a", "one");
  await tabs[0].publish(["a", "b"], "two");
  await eventually(() => got.every((x) => x.length === 2), "both came");
  for (const x of got) assert.deepEqual([...x], ["one", "two"]);
});

test("nothing is lost or doubled while tabs close and connections break", async () => {
  let n = 0;
  const publish = setInterval(() => broker.append({ topics: [n % 2 ? "a" : "b"], type: "message", data: n++ }), 2);
  const all = [];
  const add = (...topics) => {
    const tab = open();
    all.push({ got: follow(tab, ...topics), topics, tab });
  };
  try {
    [["a"], ["a", "b"], ["b"]].forEach((x) => add(...x));
    await eventually(() => all.every((x) => x.got.length > 3), "events come");
    for (let round = 0; round < 12; round += 1) {
      const left = all.filter((x) => !x.closed);
      if (round % 3 === 2) {
        broker.break();
      } else {
        left[0].tab.close(); // the one that holds the stream, mostly
        left[0].closed = true;
        add("a", "b");
      }
      const goal = n + 20;
      await eventually(() => all.every((x) => x.closed || x.got.at(-1) >= goal), `events after round ${round}`);
    }
  } finally {
    clearInterval(publish);
  }
  await eventually(() => all.every((x) => x.closed || x.got.at(-1) >= n - 2), "the last ones");
  for (const { got, topics } of all) {
    const expected = broker.log.filter((x) => x.topics.some((y) => topics.includes(y))).map((x) => x.data);
    const from = expected.indexOf(got[0]);
    assert.deepEqual([...got], expected.slice(from, from + got.length));
  }
});

test("a topic that is refused costs the others nothing", async (context) => {
  const said = context.mock.method(console, "error", () => {});
  broker.forbidden.add("secret");
  const good = follow(open(), "a");
  await eventually(() => good.begun, "begun");
  const bad = follow(open(), "secret");
  await eventually(() => said.mock.callCount() === 1, "it is told");
  broker.append({ topics: ["a"], type: "message", data: 1 });
  await eventually(() => good.length === 1, "an event");
  assert.equal(bad.begun, 0);
});

test("a new token is asked for when the old one is refused, and events go on", async () => {
  broker.token = "first";
  const tokens = ["first", "second"];
  const got = follow(open({ token: async () => tokens.shift() }), "a");
  await eventually(() => got.begun, "begun");
  broker.token = "second";
  broker.break();
  broker.append({ topics: ["a"], type: "message", data: 1 });
  await eventually(() => got.length === 1, "the event");
  assert.deepEqual(tokens, []);
});

test("a token is renewed before it ends", async () => {
  const made = (seconds) => `x.${btoa(JSON.stringify({ sub: "ann", exp: Date.now() / 1000 + seconds }))}.x`;
  let asked = 0;
  const got = follow(open({ token: () => made(asked++ ? 3600 : 5) }), "a"); // but not more often than every ten seconds
  await eventually(() => got.begun, "begun");
  assert.equal(asked, 1);
  await eventually(() => broker.opened === 2, "a second stream", 20);
  broker.append({ topics: ["a"], type: "message", data: 1 });
  await eventually(() => got.length === 1, "the event");
  assert.equal(asked, 2);
});

test("a publish is repeated until it is answered, and stored once", async () => {
  const tab = open();
  broker.down = true;
  const done = tab.publish("a", 1);
  setTimeout(() => (broker.down = false), 100);
  await done;
  assert.equal(broker.log.length, 1);
});

test("who listens is right after anything", async () => {
  let random = Date.now() % 2 ** 31;
  const dice = (n) => (random = (random * 48271 + 11) % 2147483647) % n;
  broker.delay = () => dice(4);
  broker.come("ann", "Ann");
  const shown = [];
  [0, 1].forEach((i) => open().presence("room", (users) => (shown[i] = new Map(users))));
  for (let step = 0; step < 300; step += 1) {
    const user = `u${dice(9)}`;
    if (dice(2)) broker.come(user, dice(3));
    else broker.go(user);
    if (dice(40) === 0) broker.break();
    if (dice(3) === 0) await new Promise((done) => setTimeout(done, dice(5)));
    if (step % 100 !== 99) continue;
    const picture = (x) => JSON.stringify([...(x ?? [])].sort());
    await eventually(() => shown.length === 2 && shown.every((x) => picture(x) === broker.state()), `step ${step}`);
  }
});

test("mailboxes in several tabs are right after anything", async () => {
  const seed = Number(process.env.TIDINGS_SEED ?? Date.now() % 2 ** 31);
  let state = seed;
  const dice = (n) => (state = (state * 48271 + 11) % 2147483647) % n;
  broker.delay = () => dice(4);
  const boxes = [0, 1, 2].map(() => open().mailbox(["unread", "seen", "read"]));
  const picture = (items) => items.map((x) => [x.id, x.state]);
  const agree = (box) => {
    const listed = broker.items.filter((x) => x.state !== "archived").reverse();
    assert.deepEqual(box.counts, broker.counts());
    assert.deepEqual(picture(box.items), picture(listed).slice(0, box.items.length));
    assert.equal(box.more, listed.length > box.items.length);
  };
  for (let step = 0; step < 600; step += 1) {
    const box = boxes[dice(3)];
    const ids = broker.items.slice(-8).map((x) => x.id).filter(() => dice(3) === 0);
    const what = dice(20);
    if (what < 10) broker.send(`item ${step}`);
    else if (what < 17) broker.change(["seen", "read", "archive", "dismiss"][dice(4)], { ids });
    else if (what === 17) box.change("read", ids);
    else if (what === 18) box.loadMore();
    else broker.break();
    if (dice(3) === 0) await new Promise((done) => setTimeout(done, dice(5)));
    if (step % 100 !== 99) continue;
    let last;
    const same = () => {
      try {
        boxes.forEach(agree);
        return true;
      } catch (problem) {
        last = problem;
        return false;
      }
    };
    await eventually(same).catch(() => assert.fail(`seed ${seed}, step ${step}: ${last.message}`));
  }
  boxes.forEach((x) => x.close());
});
