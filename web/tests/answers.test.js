// Answers that survive a reload (docs/answers.md), with the unmodified libraries and the real broker.
//
// ANSWERS=1000 node --test web/tests/answers.test.js      the long form, for each library
// ANSWERS=1 SEED=17 node …                                one of them again

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { Answers } from "../answers/index.js";
import { libraries } from "./answers/libraries.js";
import { randomness, write } from "./answers/model.js";
import { BrokerProcess } from "./answers/process.js";

const COUNT = Number(process.env.ANSWERS ?? 12);
const SEED = Number(process.env.SEED ?? 1); // of the first answer
const AT_ONCE = 50;

const broker = new BrokerProcess();
before(() => broker.start());
after(() => broker.close());

const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

/** Another server of the app, so nothing is shared but the broker. */
const server = (library) => libraries[library](new Answers({ url: broker.url }));

/** What a page shows when it has read `pieces` of a stream, or all of it. */
async function show(stream, pieces = Infinity) {
  const reader = stream.getReader();
  let text = "";
  for (; pieces > 0; pieces -= 1) {
    const { done, value } = await reader.read();
    if (done) return text;
    text += value;
  }
  await reader.cancel(); // the page is gone
  return text;
}

/** What a page does that was told that there is nobody: libraries say so when the broker is away for a second. */
async function patiently(open) {
  for (;;) {
    try {
      return await open();
    } catch (problem) {
      if (!/Timeout waiting for ack|Unknown or expired run/.test(problem.message)) throw problem;
    }
  }
}

/** One answer, read by pages that come and go. Returns what they saw wrong. */
async function check(library, servers, seed) {
  const random = randomness(seed);
  const anyServer = () => servers[Math.floor(servers.length * random())];
  const id = `user-${seed % 7}:${library.replace(" ", "-")}-${seed}`;
  const words = write(seed, 20 + Math.floor(100 * random()));
  const whole = words.join("");
  let written = false;
  async function* model() {
    for (const word of words) {
      if (random() < 0.5) await sleep(random() * 20);
      yield word;
    }
    written = true;
  }

  /** A page that is reloaded a few times, each time by any server. Returns what it shows in the end. */
  async function page(stream, reloads) {
    for (let state = { text: "" }; ; ) {
      const text = await patiently(async () => {
        const source = stream ?? (await anyServer().read(id, state));
        stream = undefined;
        const kept = state.offset ? state.text : "";
        return source && kept + (await show(source, reloads > 0 ? 1 + Math.floor(40 * random()) : Infinity));
      });
      if (text === null || text === undefined) return written ? whole : "the app's database does not have it yet";
      if (reloads-- <= 0 || !whole.startsWith(text)) return text;
      if (random() < 0.5) state = { text: "" }; // without what it had
    }
  }

  const first = await anyServer().write(id, model);
  const pages = [page(first, Math.floor(3 * random())), ...Array.from({ length: Math.floor(3 * random()) }, () => page(undefined, 1))];
  return (await Promise.all(pages)).filter((text) => text !== whole);
}

for (const library of Object.keys(libraries)) {
  test(`${library}: ${COUNT} answers with reloads, tabs, other devices and kills are exact`, async () => {
    let [next, over] = [SEED, false];
    const wrong = [];
    const servers = [1, 2, 3].map(() => server(library));
    const work = async () => {
      while (next < SEED + COUNT) {
        const seed = next++;
        const found = await check(library, servers, seed);
        if (found.length) wrong.push({ seed, found });
      }
    };
    const kill = async () => {
      for (let wait = 500; await sleep(wait), !over; wait = 5_000) {
        await broker.kill();
        await broker.start();
      }
    };
    const killer = kill();
    await Promise.all(Array.from({ length: AT_ONCE }, work)).finally(() => (over = true));
    await killer;
    assert.deepEqual(wrong, []);
  });

  test(`${library}: a reload does not stop an answer, and a stop reaches who writes it`, async () => {
    const id = `stop:${library.replace(" ", "-")}`;
    let text = "";
    async function* endless(signal) {
      for (let i = 0; !signal.aborted; ++i) {
        text += ` word${i}`;
        yield ` word${i}`;
        await sleep(2);
      }
    }
    const first = await show(await server(library).write(id, endless), 5);
    assert.ok(first && text.startsWith(first));
    const before = text.length;
    const again = show(await server(library).read(id));
    while (text.length < before + 100) await sleep(5);
    const written = text.length;
    await new Answers({ url: broker.url }).stop(id);
    const shown = await again;
    assert.ok(text.startsWith(shown) && shown.length >= written, `${shown.length} of ${written}`);
    await sleep(10);
    assert.ok(text.length < written + 1000, "the model goes on");
  });
}

for (const library of ["resumable-stream", "assistant-ui"]) {
  test(`${library}: of many servers that begin the same answer one runs the model`, async () => {
    let runs = 0;
    async function* model() {
      runs += 1;
      for (const word of write(1, 50)) {
        yield word;
        await sleep(2);
      }
    }
    const streams = await Promise.all(Array.from({ length: 10 }, () => patiently(() => server(library).write(`one:${library}`, model))));
    const shown = await Promise.all(streams.filter(Boolean).map((x) => show(x)));
    assert.deepEqual(new Set(shown), new Set([write(1, 50).join("")]));
    assert.equal(runs, 1);
  });
}

test("a piece may be longer than an event of the broker, and bytes need not be text", async () => {
  const { store } = new Answers({ url: broker.url });
  const pieces = [new TextEncoder().encode("x👍".repeat(200_000)), Uint8Array.of(0xff, 0, 0xef, 0xbb, 0xbf), Uint8Array.of(0xef, 0xbb, 0xbf, 0x20)];
  await store.acquire("long");
  for (const piece of pieces) await store.append("long", piece);
  await store.finalize("long", "done");
  const got = [];
  for await (const { chunk, cursor } of store.read("long", "", new AbortController().signal)) got.push({ chunk, cursor });
  assert.deepEqual(got.map((x) => x.chunk), pieces);
  const rest = [];
  for await (const { chunk } of store.read("long", got[0].cursor, new AbortController().signal)) rest.push(chunk);
  assert.deepEqual(rest, pieces.slice(1));
});

test("who has lost an answer to another writer cannot go on with it", async () => {
  const [one, other] = [new Answers({ url: broker.url }).store, new Answers({ url: broker.url }).store];
  const text = new TextEncoder().encode(" text");
  await assert.rejects(one.append("lost", text), /Stream not found/);
  assert.equal(await one.status("lost"), "missing");
  const { lease } = await one.acquireLease("lost");
  assert.deepEqual(await other.acquireLease("lost"), { role: "consumer" });
  await one.append("lost", text, lease);
  await other.delete("lost");
  assert.equal(await one.status("lost"), "missing");
  const { lease: next } = await other.acquireLease("lost");
  await assert.rejects(one.append("lost", text, lease), { code: "missing" });
  assert.equal(await one.finalize("lost", "done", undefined, lease), false);
  await other.append("lost", text, next);
  assert.equal(await other.finalize("lost", "error", "the model is gone", next), true);
  assert.equal(await other.finalize("lost", "done", undefined, next), false);
  await assert.rejects(other.append("lost", text, next), { code: "finalized" });
  assert.equal(await one.status("lost"), "error");
  const reader = one.read("lost", "", new AbortController().signal);
  assert.deepEqual((await reader.next()).value.chunk, text);
  await assert.rejects(reader.next(), /the model is gone/);
});
