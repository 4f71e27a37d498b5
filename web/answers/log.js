// The log of one topic that one writer at a time goes on with.
//
// Its events are numbered: the number is the event's id. Of two writers that go on from the same place the broker refuses
// one, and a repeat after a lost answer it recognises. So each piece is there once, whatever fails between the two.

/** @import { Broker, StoredEvent } from "./broker.js" */

const PIECE = 60_000; // characters: the broker limits the data of an event

export const random = () => [...crypto.getRandomValues(new Uint32Array(4))].map((x) => x.toString(36)).join("");

/** An id as a part of a topic, which must not become a pattern or a list. @param {string} id */
export const escape = (id) => encodeURIComponent(id).replace(/%3A/g, ":").replace(/\*/g, "%2A");

/** @param {any} problem */
export const isTaken = (problem) => problem?.code === "idempotency_conflict";

/**
 * What a value looks like in events: JSON as text, so that nothing in it matters on the way, in pieces that fit.
 * @param {unknown} value
 */
export function split(value) {
  const text = JSON.stringify(value);
  const pieces = [];
  for (let from = 0, to; from < text.length; from = to) {
    to = from + PIECE;
    if (/[\ud800-\udbff]/.test(text[to - 1] ?? "")) to += 1; // not between the halves of a character
    pieces.push(text.slice(from, to));
  }
  return pieces;
}

/** Puts pieces together again. Returns a function that takes events and gives back the value with its last piece. */
export function joiner() {
  let text = "";
  /** @param {StoredEvent} event @returns {{value: any} | undefined} */
  return ({ type, data }) => {
    text += data;
    if (type === "part") return undefined;
    const value = JSON.parse(text);
    text = "";
    return { value };
  };
}

export class Log {
  #next = 0; // the number that the writer's next event gets

  /** @param {Broker} broker @param {string} topic @param {string} ttl */
  constructor(broker, topic, ttl) {
    this.broker = broker;
    this.topic = topic;
    this.ttl = ttl;
  }

  /** @param {string[]} types */
  last(...types) {
    return this.broker.last(this.topic, ...types);
  }

  /**
   * The first event of a type, for which it waits a little.
   * @param {string} type @param {string} wait
   * @returns {Promise<StoredEvent | undefined>}
   */
  async first(type, wait) {
    return (await this.broker.ask(`/events?${new URLSearchParams({ topic: this.topic, type, wait, limit: "1" })}`)).events[0];
  }

  /** The number of what this writer wrote last. */
  get written() {
    return this.#next - 1;
  }

  /** Goes on writing after this event. @param {StoredEvent | undefined} last */
  continueAfter(last) {
    this.#next = Number(last?.event_id ?? 0) + 1;
  }

  /**
   * Writes a value after what this writer wrote before.
   * @param {string} type
   * @param {unknown} value
   * @returns {Promise<string>} the position after it
   */
  async write(type, value) {
    const pieces = split(value);
    const stored = await Promise.all(pieces.map((data, i) => this.#publish(i + 1 < pieces.length ? "part" : type, data, this.#next++)));
    return stored[stored.length - 1].id;
  }

  /**
   * Writes what follows from the last event, unless another writer is faster: then it is asked again.
   * @param {(last: StoredEvent | undefined) => any} decide returns a short event, or nothing if none is to be written
   * @returns {Promise<boolean>} whether it has written
   */
  async change(decide) {
    for (let free = 1; ; free *= 2) {
      const last = await this.last();
      const event = await decide(last);
      if (!event) return false;
      // Numbers are remembered for longer than events that lived briefly.
      const number = last ? Number(last.event_id) + 1 : free;
      try {
        await this.#publish(event.type, JSON.stringify(event.value), number, event.ttl);
        this.#next = number + 1;
        return true;
      } catch (problem) {
        if (!isTaken(problem)) throw problem;
      }
    }
  }

  /** @param {string} type @param {string} data @param {number} number */
  #publish(type, data, number, ttl = this.ttl) {
    return this.broker.publish({ topic: this.topic, type, data, id: String(number), ttl });
  }
}
