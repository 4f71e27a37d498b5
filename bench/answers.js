// How long an append to an answer takes (docs/answers.md), when a server writes 50 answers with 100 appends a second each:
//
//   node bench/answers.js [answers] [seconds]
//
// It starts a broker at level `written` on core 0. A time counts from when the append was due. This process may use all
// cores, as servers do: its garbage collector has threads of its own.

import { Answers } from "../web/answers/index.js";
import { write } from "../web/tests/answers/model.js";
import { BrokerProcess } from "../web/tests/answers/process.js";

const [count, seconds] = [Number(process.argv[2] ?? 50), Number(process.argv[3] ?? 20)];
const EVERY = 10; // ms

const broker = await new BrokerProcess(["taskset", "-c", "0"]).start();
const { store } = new Answers({ url: broker.url });
const bytes = new TextEncoder();
const words = write(1, 1000).map((x) => bytes.encode(x));

const ids = Array.from({ length: count }, (_, i) => `answer-${i}`);
await Promise.all(ids.map((id) => store.acquire(id)));
const all = (seconds * 1000 * count) / EVERY;
const times = new Float64Array(all); // what grows here would cost the garbage collector time that is counted
let [begun, stored] = [0, 0];
const begin = performance.now();
while (stored < all) {
  const now = performance.now() - begin;
  for (; begun < all && (begun * EVERY) / count <= now; ++begun) {
    const due = begin + (begun * EVERY) / count;
    store.append(ids[begun % count], words[begun % words.length]).then(() => (times[stored++] = performance.now() - due));
  }
  await new Promise((done) => setTimeout(done, 1));
}
await broker.close();

times.sort();
const at = (part) => Number(times[Math.floor(part * (times.length - 1))].toFixed(2));
console.log(JSON.stringify({ answers: count, appends: stored, p50_ms: at(0.5), p99_ms: at(0.99), max_ms: at(1) }));
