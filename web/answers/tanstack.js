// TanStack AI's `StreamDurability` (package `@tanstack/ai`).
//
// The log of a run is `open`, its chunks and `done`. A run whose server died may be continued by another one.

import { Log, escape, isTaken, joiner } from "./log.js";

/**
 * @import { Broker, StoredEvent } from "./broker.js"
 * @typedef {{runId: string, offset?: string | null}} Run
 */

const JOIN_TIME = "200ms"; // that a reader who came first waits for a run to begin

/** What a request names, as the library's own backends read it. @param {Request} request @returns {Run} */
function runOf(request) {
  const query = new URL(request.url).searchParams;
  const offset = request.headers.get("Last-Event-ID") || query.get("offset");
  const named = offset?.includes("@") ? decodeURIComponent(offset.slice(0, offset.indexOf("@"))) : undefined;
  return { runId: named ?? (request.headers.get("X-Run-Id") || query.get("runId") || crypto.randomUUID()), offset };
}

/**
 * @template {object} Chunk
 * @param {Broker} broker
 * @param {string} name of the topics
 * @param {string} ttl
 * @param {Request | Run} source
 */
export function createDurability(broker, name, ttl, source) {
  const { runId, offset: resumed = null } = source instanceof Request ? runOf(source) : source;
  if (!runId) throw new Error("Invalid runId: it is empty");
  const log = new Log(broker, `${name}:${escape(runId)}`, ttl);
  const prefix = `${encodeURIComponent(runId)}@`;
  /** @type {Promise<void> | undefined} */
  let begun;
  let lost = false; // to another writer

  /** A run that has ended may begin anew; one that has not is continued. */
  async function begin() {
    const last = await log.last();
    log.continueAfter(last);
    if (!last || last.type === "done") await log.write("open", crypto.randomUUID());
  }

  /**
   * The chunks after an event.
   * @param {StoredEvent["id"]} after @param {AbortSignal} [signal]
   * @returns {AsyncGenerator<{offset: string, chunk: Chunk}>}
   */
  async function* chunks(after, signal) {
    const join = joiner();
    for await (const event of broker.follow(log.topic, after, signal)) {
      if (event.type === "done" || event.type === "open") return;
      if (event.type === "tidings.gap") throw new Error(`A part of this run has expired: ${runId}`);
      const whole = join(event);
      if (whole) yield { offset: prefix + event.id, chunk: whole.value };
    }
  }

  return {
    /** For the app to check whose run it is: requests name it in three places. */
    runId,

    resumeFrom: () => resumed,

    /** @param {Chunk[]} batch */
    async append(batch) {
      if (lost) throw new Error(`Another server goes on with this run: ${runId}`);
      try {
        await (begun ??= begin());
        const positions = await Promise.all(batch.map((chunk) => log.write("chunk", chunk)));
        return positions.map((x) => prefix + x);
      } catch (problem) {
        lost = isTaken(problem);
        throw problem;
      }
    },

    /** @param {string} offset @param {AbortSignal} [signal] */
    async *read(offset, signal) {
      const last = await log.last();
      if (offset === "now" && last) {
        if (last.type !== "done") yield* chunks(last.id, signal);
      } else if (offset === "now" || offset === "-1") {
        const first = last ? await log.last("open") : await log.first("open", JOIN_TIME);
        if (!first) throw new Error(`Unknown or expired run: ${runId}`);
        yield* chunks(first.id, signal);
      } else {
        if (!last || !offset.startsWith(prefix)) throw new Error(`Unknown or expired run: ${runId}`);
        yield* chunks(offset.slice(prefix.length), signal);
      }
    },

    async snapshot() {
      /** @type {{offset: string, chunk: Chunk}[]} */
      const stored = [];
      const last = await log.last("chunk");
      const first = last && (await log.last("open"));
      if (!first || Number(first.event_id) > Number(last.event_id)) return stored;
      for await (const entry of chunks(first.id)) {
        stored.push(entry);
        if (entry.offset === prefix + last.id) break;
      }
      return stored;
    },

    async close() {
      await begun;
      if (!lost) await log.change((last) => (last?.type === "done" ? undefined : { type: "done", value: null }));
    },
  };
}
