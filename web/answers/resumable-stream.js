// What `resumable-stream/generic` asks of a Redis: channels, and keys with a value. Both are topics.

import { Log, escape, joiner, random, split } from "./log.js";

/** @import { Broker } from "./broker.js" */

/** @param {Broker} broker @param {string} name of the topics @param {string} ttl */
export function createPublisher(broker, name, ttl) {
  /** The log of a key: its last event has the value. @param {string} key */
  const log = (key) => new Log(broker, `${name}:${escape(key)}`, ttl);
  /** @param {{data: string} | undefined} last */
  const valueOf = (last) => (last ? JSON.parse(last.data).value : null);

  return {
    async connect() {},

    /** @param {string} channel @param {string} message @returns {Promise<unknown>} */
    publish(channel, message) {
      const topic = `${name}:${escape(channel)}`;
      const pieces = split(message);
      return Promise.all(
        pieces.map((data, i) => broker.publish({ topic, data, ttl, key: random(), type: i + 1 < pieces.length ? "part" : "message" })),
      );
    },

    /** @param {string} key @param {string} value @param {{EX?: number}} [options] @returns {Promise<"OK">} */
    async set(key, value, options) {
      await log(key).change(() => ({ type: "value", value: { value, by: random() }, ttl: options?.EX ? `${options.EX}s` : ttl }));
      return "OK";
    },

    /** @param {string} key @returns {Promise<string | null>} */
    async get(key) {
      return valueOf(await log(key).last());
    },

    /** @param {string} key @returns {Promise<number>} */
    async incr(key) {
      let count = 0;
      await log(key).change((last) => {
        count = Number(valueOf(last) ?? 0) + 1;
        // The library looks for these words.
        if (!Number.isSafeInteger(count)) throw new Error("ERR value is not an integer or out of range");
        // Two that count at once must not look like one that repeats itself.
        return { type: "value", value: { value: String(count), by: random() } };
      });
      return count;
    },
  };
}

/** @param {Broker} broker @param {string} name of the topics */
export function createSubscriber(broker, name) {
  /** @type {Map<string, AbortController>} */
  const channels = new Map();

  return {
    async connect() {},

    /**
     * Also brings what was published before, so nobody has to be first.
     * @param {string} channel @param {(message: string) => void} callback @returns {Promise<void>} when it has begun
     */
    subscribe(channel, callback) {
      channels.get(channel)?.abort();
      const life = new AbortController();
      channels.set(channel, life);
      return new Promise((opened, failed) => {
        const read = async () => {
          const join = joiner();
          for await (const event of broker.follow(`${name}:${escape(channel)}`, undefined, life.signal, opened)) {
            const whole = event.type === "tidings.gap" ? undefined : join(event);
            if (whole) callback(whole.value);
          }
          opened();
        };
        read().catch((problem) => {
          console.error(`tidings: the channel ${channel} ended`, problem);
          failed(problem);
        });
      });
    },

    /** @param {string} channel */
    async unsubscribe(channel) {
      channels.get(channel)?.abort();
      channels.delete(channel);
    },
  };
}
