// Answers of a language model that survive a reload: docs/answers.md.

import { createStore } from "./assistant-ui.js";
import { Broker } from "./broker.js";
import { escape, random } from "./log.js";
import { createPublisher, createSubscriber } from "./resumable-stream.js";
import { createDurability } from "./tanstack.js";

/** @typedef {import("./broker.js").BrokerOptions & {topics?: string, ttl?: string}} AnswerOptions */

export class Answers {
  #broker;
  /** @type {string} */
  #name;
  /** @type {string} */
  #ttl;

  /** @param {AnswerOptions} options */
  constructor({ topics = "answer", ttl = "1d", ...options }) {
    this.#broker = new Broker(options);
    this.#name = topics;
    this.#ttl = ttl;
    /** For `createResumableStreamContext` of `resumable-stream/generic`. */
    this.publisher = createPublisher(this.#broker, topics, ttl);
    /** For the same. */
    this.subscriber = createSubscriber(this.#broker, topics);
    /** For `createResumableStreamContext` of `assistant-stream/resumable`. */
    this.store = createStore(this.#broker, topics, ttl);
  }

  /**
   * The `durability.adapter` of TanStack AI for a request, or for a run that is known by its id.
   * @template {object} [Chunk=any]
   * @param {Request | import("./tanstack.js").Run} source
   */
  durability(source) {
    return /** @type {ReturnType<typeof createDurability<Chunk>>} */ (createDurability(this.#broker, this.#name, this.#ttl, source));
  }

  /** Tells whoever writes this answer to stop. @param {string} id */
  async stop(id) {
    await this.#broker.publish({ topic: this.#stops(id), data: "stop", key: random(), ttl: this.#ttl });
  }

  /**
   * Calls `callback` when somebody stops this answer, also if that was before.
   * @param {string} id @param {() => void} callback
   * @returns {() => void} ends it: call this when the answer is complete
   */
  onStop(id, callback) {
    const life = new AbortController();
    const wait = async () => {
      for await (const { type } of this.#broker.follow(this.#stops(id), undefined, life.signal)) {
        if (type === "tidings.gap") continue;
        callback();
        break;
      }
    };
    wait().catch((problem) => console.error(`tidings: the answer ${id} cannot be stopped`, problem));
    return () => life.abort();
  }

  /** @param {string} id */
  #stops(id) {
    return `${this.#name}:${escape(id)}/stop`;
  }
}
