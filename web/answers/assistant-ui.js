// assistant-ui's `ResumableStreamStore` (package `assistant-stream`, `assistant-stream/resumable`).
//
// The log of an answer is `open`, its chunks, and `done` or `error`; `gone` if it was deleted, after which it may begin anew.

import { Log, escape, isTaken, joiner } from "./log.js";

/**
 * @import { Broker } from "./broker.js"
 * @typedef {{readonly token: string}} Lease
 * @typedef {{log: Log, token: string}} Writer
 */

const STATES = ["open", "done", "error", "gone"];

/** As the library's own stores say it. @param {string} code @param {string} message */
const problem = (code, message) => Object.assign(new Error(message), { name: "ResumableStreamError", code });

/** Bytes as text where they are text. @param {Uint8Array} bytes */
function pack(bytes) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return [...bytes];
  }
}

/** @param {string | number[]} value */
const unpack = (value) => (typeof value === "string" ? new TextEncoder().encode(value) : Uint8Array.from(value));

/** @param {Broker} broker @param {string} name of the topics @param {string} ttl */
export function createStore(broker, name, ttl) {
  /** @type {Map<string, Writer>} what is written here */
  const writers = new Map();

  /** @param {string} id @param {number} [ttlMs] */
  function open(id, ttlMs) {
    if (!/^[\w.:-]{1,256}$/.test(id)) throw problem("invalid-id", `Invalid streamId: ${id}`);
    return new Log(broker, `${name}:${escape(id)}`, ttlMs ? `${Math.ceil(ttlMs)}ms` : ttl);
  }

  /** Who writes: found in the log if the answer began elsewhere. @param {string} id @param {Lease} [lease] */
  async function writerOf(id, lease) {
    let writer = writers.get(id);
    if (!writer) {
      const log = open(id);
      log.continueAfter(await log.last());
      const state = await log.last(...STATES);
      if (!state || state.type === "gone") throw new Error(`Stream not found: ${id}`);
      if (state.type !== "open") throw problem("finalized", `Stream already finalized: ${id}`);
      writer = { log, token: String(state.event_id) };
      writers.set(id, writer);
    }
    if (lease && lease.token !== writer.token) throw problem("missing", `Stream superseded by a new acquisition: ${id}`);
    return writer;
  }

  /** @param {string} id @param {{ttlMs?: number}} [options] */
  async function acquireLease(id, options) {
    const log = open(id, options?.ttlMs);
    const by = crypto.randomUUID();
    const first = await log.change((last) => (!last || last.type === "gone" ? { type: "open", value: by } : undefined));
    if (!first) return { role: /** @type {const} */ ("consumer") };
    const token = String(log.written);
    writers.set(id, { log, token });
    return { role: /** @type {const} */ ("producer"), lease: { token } };
  }

  return {
    acquireLease,

    /** @param {string} id @param {{ttlMs?: number}} [options] */
    async acquire(id, options) {
      return (await acquireLease(id, options)).role;
    },

    /** @param {string} id @param {Uint8Array} chunk @param {Lease} [lease] */
    async append(id, chunk, lease) {
      const value = pack(chunk); // before the caller can change it
      const { log } = await writerOf(id, lease);
      try {
        await log.write("chunk", value);
      } catch (refused) {
        writers.delete(id);
        if (!isTaken(refused)) throw refused;
        const state = await log.last(...STATES);
        const ended = state?.type === "done" || state?.type === "error";
        throw problem(ended ? "finalized" : "missing", `Stream ${ended ? "already finalized" : "taken over by another writer"}: ${id}`);
      }
    },

    /** @param {string} id @param {"done" | "error"} status @param {string} [error] @param {Lease} [lease] */
    async finalize(id, status, error = "Stream errored", lease) {
      const log = writers.get(id)?.log ?? open(id);
      const ended = await log.change(async () => {
        const state = await log.last(...STATES);
        if (!state) throw new Error(`Stream not found: ${id}`);
        const mine = state.type === "open" && (!lease || lease.token === state.event_id);
        return mine && { type: status, value: status === "error" ? error : null };
      });
      if (ended || !lease || writers.get(id)?.token === lease.token) writers.delete(id);
      return ended;
    },

    /** @param {string} id @param {string} cursor @param {AbortSignal} signal */
    async *read(id, cursor, signal) {
      const log = open(id);
      const begin = await log.last("open");
      if (!begin) throw new Error(`Stream not found: ${id}`);
      const join = joiner();
      for await (const event of broker.follow(log.topic, cursor || begin.id, signal)) {
        if (event.type === "done" || event.type === "gone" || event.type === "open") return;
        if (event.type === "tidings.gap") throw new Error(`Stream expired: ${id}`);
        const whole = join(event);
        if (event.type === "error") throw new Error(whole?.value);
        if (whole) yield { cursor: event.id, chunk: unpack(whole.value) };
      }
    },

    /** @param {string} id @returns {Promise<"streaming" | "done" | "error" | "missing">} */
    async status(id) {
      const type = (await open(id).last(...STATES))?.type;
      if (type === "open") return "streaming";
      return type === "done" || type === "error" ? type : "missing";
    },

    /** @param {string} id */
    async delete(id) {
      await open(id).change((last) => last && last.type !== "gone" && { type: "gone", value: null });
      writers.delete(id);
    },
  };
}
