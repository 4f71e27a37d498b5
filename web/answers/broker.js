// Speaks with a broker from a server: docs/http.md. It uses nothing but `fetch`, so it runs wherever that is.

/**
 * @typedef {{topic: string, type?: string, data: string, id?: string, key?: string, ttl?: string}} NewEvent
 * @typedef {{id: string, type?: string, data: string, event_id?: string}} StoredEvent
 * @typedef {{topic: string, text: string, done: (stored: {id: string}) => void, failed: (problem: any) => void}} Waiting
 * @typedef {{url: string, authorization?: string | (() => string | Promise<string>), timeout?: number}} BrokerOptions
 */

const BATCH_EVENTS = 1_000;
const BATCH_LENGTH = 250_000; // characters; each has at most three bytes, and a request a megabyte
const PAUSE = 2; // ms, if many write: fewer requests leave less to the garbage collector, which everybody waits for
const REQUEST_TIME = 20_000; // ms
const SILENCE = 35_000; // ms without a heartbeat, after which a stream is dead
const WAIT_MIN = 50; // ms between two tries
const WAIT_MAX = 1_000;

/** @param {number} ms @param {AbortSignal} [signal] ends it early */
const sleep = (ms, signal) =>
  new Promise((done) => {
    const timer = setTimeout(end, ms);
    function end() {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      done(undefined);
    }
    signal?.addEventListener("abort", end);
    if (signal?.aborted) end();
  });

/** What the broker says against a request. @param {Response} answer */
async function refusal(answer) {
  const { detail, code } = await answer.json().catch(() => ({}));
  return Object.assign(new Error(detail ?? `the broker answered ${answer.status}`), { status: answer.status, code });
}

/** Whether the same may succeed later. @param {any} problem */
const passes = ({ status }) => !status || status >= 500 || status === 429;

export class Broker {
  #url;
  #authorization;
  #timeout;
  /** @type {Waiting[]} */
  #queue = [];
  #sending = false;

  /** @param {BrokerOptions} options */
  constructor({ url, authorization, timeout = 60_000 }) {
    this.#url = url.replace(/\/$/, "");
    this.#authorization = authorization;
    this.#timeout = timeout;
  }

  /**
   * Stores an event once, after those that were given before. What comes while a request is under way shares the next one.
   * @param {NewEvent} event with an `id` or a `key`, by which the broker knows a repeat
   * @returns {Promise<{id: string}>}
   */
  publish(event) {
    return new Promise((done, failed) => {
      this.#queue.push({ topic: event.topic, text: JSON.stringify(event), done, failed });
      if (!this.#sending) this.#send();
    });
  }

  async #send() {
    this.#sending = true;
    await null; // what comes in this moment goes along
    while (this.#queue.length) {
      let [count, length] = [0, 0];
      while (count < Math.min(this.#queue.length, BATCH_EVENTS) && (!count || length + this.#queue[count].text.length < BATCH_LENGTH))
        length += this.#queue[count++].text.length;
      await this.#store(this.#queue.splice(0, count));
      if (count > 1) await sleep(PAUSE);
    }
    this.#sending = false;
  }

  /** @param {Waiting[]} batch */
  async #store(batch) {
    try {
      const { results } = await this.ask("/events", `[${batch.map((x) => x.text).join()}]`);
      batch.forEach((x, i) => x.done(results[i]));
    } catch (problem) {
      // One answer must not suffer from what is wrong with another.
      const topics = new Set(batch.map((x) => x.topic));
      if (topics.size > 1 && /** @type {any} */ (problem).status) {
        await Promise.all([...topics].map((topic) => this.#store(batch.filter((x) => x.topic === topic))));
        return;
      }
      // What was given later must not come without what was given before.
      const later = this.#queue.filter((x) => topics.has(x.topic));
      this.#queue = this.#queue.filter((x) => !topics.has(x.topic));
      [...batch, ...later].forEach((x) => x.failed(problem));
    }
  }

  /**
   * Asks for JSON, again and again while the broker is away.
   * @param {string} path
   * @param {string} [body] of a POST, which must not mind being repeated
   */
  async ask(path, body) {
    const [end, type] = [Date.now() + this.#timeout, "application/json"];
    const headers = { Accept: type, ...(body && { "Content-Type": type }) };
    for (let wait = WAIT_MIN; ; wait = Math.min(2 * wait, WAIT_MAX)) {
      const late = new AbortController(); // `AbortSignal.timeout` would keep all that belongs to the request until its time is over
      const alarm = setTimeout(() => late.abort(), REQUEST_TIME);
      try {
        const answer = await this.#fetch(path, { headers, method: body ? "POST" : "GET", body, signal: late.signal });
        if (answer.ok) return await answer.json();
        throw await refusal(answer);
      } catch (problem) {
        if (!passes(/** @type {any} */ (problem)) || Date.now() + wait > end) throw problem;
      } finally {
        clearTimeout(alarm);
      }
      await sleep(wait);
    }
  }

  /**
   * The newest event of a topic, of certain types if any are named.
   * @param {string} topic @param {string[]} types
   * @returns {Promise<StoredEvent | undefined>}
   */
  async last(topic, ...types) {
    const query = new URLSearchParams([["topic", topic], ["reverse", "true"], ["limit", "1"], ...types.map((x) => ["type", x])]);
    for (;;) {
      const { events, next, more } = await this.ask(`/events?${query}`);
      if (events.length || !more) return events[0];
      query.set("until", next); // a page ends early if it has to skip much
    }
  }

  /**
   * Yields the events of a topic, those that are there and those to come. A gap among them has the type `tidings.gap`.
   * @param {string} topic
   * @param {string} [after] an event's id; without it all of the topic
   * @param {AbortSignal} [signal] ends it
   * @param {() => void} [opened] called when the broker has begun to answer
   * @returns {AsyncGenerator<StoredEvent>}
   */
  async *follow(topic, after, signal, opened) {
    let [wait, lost] = [WAIT_MIN, Date.now()];
    while (!signal?.aborted) {
      const turn = new AbortController();
      const stop = () => turn.abort();
      signal?.addEventListener("abort", stop);
      try {
        const query = new URLSearchParams({ topic, heartbeat: "15s", ...(after ? { last_event_id: after } : { since: "earliest" }) });
        const headers = { Accept: "application/x-ndjson" };
        for await (const line of this.#lines(`/events?${query}`, { headers, signal: turn.signal }, stop)) {
          const { event: control, ...event } = JSON.parse(line);
          if (control === "tidings.ready") {
            [wait, lost] = [WAIT_MIN, 0];
            opened?.();
          }
          if (!control || control === "tidings.gap") {
            after = event.id;
            yield control ? { ...event, type: control } : event;
          }
        }
      } catch (problem) {
        if (signal?.aborted) return;
        if (!passes(/** @type {any} */ (problem)) || (lost && Date.now() - lost > this.#timeout)) throw problem;
      } finally {
        signal?.removeEventListener("abort", stop);
        stop();
      }
      lost ||= Date.now();
      await sleep(wait * (0.5 + Math.random()), signal);
      wait = Math.min(2 * wait, WAIT_MAX);
    }
  }

  /** The lines of an answer as they come. @param {string} path @param {RequestInit} init @param {() => void} stop for a dead one */
  async *#lines(path, init, stop) {
    /** @template T @param {Promise<T>} step */
    const timed = (step) => {
      const alarm = setTimeout(stop, SILENCE);
      return step.finally(() => clearTimeout(alarm));
    };
    const answer = await timed(this.#fetch(path, init));
    if (!answer.ok || !answer.body) throw await refusal(answer);
    const [reader, decoder] = [answer.body.getReader(), new TextDecoder()];
    for (let rest = ""; ; ) {
      const { done, value } = await timed(reader.read());
      if (done) return;
      const lines = (rest + decoder.decode(value, { stream: true })).split("\n");
      rest = lines.pop() ?? "";
      yield* lines.filter(Boolean);
    }
  }

  /** @param {string} path @param {RequestInit} init */
  async #fetch(path, init) {
    const headers = new Headers(init.headers);
    const authorization = typeof this.#authorization === "function" ? await this.#authorization() : this.#authorization;
    if (authorization) headers.set("Authorization", authorization);
    return fetch(this.#url + path, { ...init, headers });
  }
}
