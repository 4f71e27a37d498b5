// A chat whose answers survive a reload of the page, and a kill of the broker. The model is made up.

import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import process from "node:process";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

import { Answers } from "../../web/answers/index.js"; // in your app: from "tidings/answers"

const answers = new Answers({ url: process.env.BROKER ?? "http://127.0.0.1:7300" });
const bytes = new TextEncoder();

async function* model(question, signal) {
  const words = `You asked: “${question}” I am a made-up model and know nothing about it. But you can watch me write.
Reload this page, open it in a second tab or on another device: the answer goes on where it is.

`.repeat(3);
  for (const word of words.match(/\s*\S+/g)) {
    if (signal.aborted) return;
    yield word;
    await sleep(40);
  }
}

/** Writes an answer to the end, whoever reads it. */
async function write(id, question) {
  const stop = new AbortController();
  const over = answers.onStop(id, () => stop.abort());
  try {
    await answers.store.append(id, bytes.encode(`${question}\n`));
    for await (const word of model(question, stop.signal)) await answers.store.append(id, bytes.encode(word));
    await answers.store.finalize(id, "done");
  } finally {
    over();
  }
}

/** Sends an answer from its beginning, and then as it is written. */
async function read(id, response) {
  if ((await answers.store.status(id)) === "missing") return response.writeHead(404).end();
  const gone = new AbortController();
  response.on("close", () => gone.abort());
  response.writeHead(200, { "Content-Type": "text/plain; charset=utf-8", "Cache-Control": "no-store" });
  for await (const { chunk } of answers.store.read(id, "", gone.signal)) response.write(chunk);
  response.end();
}

async function serve(request, response) {
  const [, id] = request.url.match(/^\/answers\/([\w:-]+)$/) ?? [];
  if (request.url === "/") {
    response.setHeader("Content-Type", "text/html; charset=utf-8");
    response.end(await readFile(new URL("page.html", import.meta.url)));
  } else if (id && request.method === "GET") {
    await read(id, response);
  } else if (id && request.method === "POST") {
    const question = await text(request);
    if ((await answers.store.acquire(id)) === "producer") write(id, question).catch(console.error);
    response.writeHead(202).end();
  } else if (id && request.method === "DELETE") {
    await answers.stop(id);
    response.writeHead(202).end();
  } else {
    response.writeHead(404).end();
  }
}

createServer((request, response) => {
  serve(request, response).catch((problem) => {
    console.error(problem);
    response.destroy();
  });
}).listen(Number(process.env.PORT ?? 8000), "127.0.0.1");
