// Follows a Tidings broker from a page: docs/pages.md.
//
// All tabs of an origin share one stream. One tab holds it and tells the others what comes; when it is gone, another one
// takes over. Each subscription knows how far it has come and fetches what it has missed, so a change may be disorderly.

/**
 * @typedef {{id: string | null, topic: string, topics: string[], type: string, time: string, data: any, expires?: string,
 *   event_id?: string, encoding?: string, title?: string, message?: string, priority?: string}} TidingsEvent
 * @typedef {{reason: string, topics: string[], from: string | null, to: string}} Gap events that are missing
 * @typedef {{url?: string, token?: () => any, user?: string, credentials?: RequestCredentials}} Options
 * @typedef {{topics: string[], handler: (event: TidingsEvent) => void, refresh?: (gap?: Gap) => void, position?: string,
 *   seen: Set<string>, refused?: boolean}} Subscription
 * @typedef {{from: string, state: string, user: string, topics: string[], events: any[], after?: string,
 *   position?: string}} News what the stream has brought since `after`
 * @typedef {"unread" | "seen" | "read" | "archived"} State
 * @typedef {{id: string, type: string, title: string, message: string, priority: string, created: string, expires?: string,
 *   data: any, state: State}} Item
 */

const TICK = 5_000; // ms between two looks whether somebody holds the stream
const SILENCE = 35_000; // ms without a heartbeat, after which a stream is dead
const MEMBER_TIME = 300_000; // ms; hidden tabs are heard once a minute
const SEEN_MAX = 5_000; // events that a subscription remembers, so that none comes twice
const WAIT_MAX = 30_000; // ms between two tries
const TIMER_MAX = 2 ** 31 - 1;
const MINE = "$mailbox/me"; // the caller's items and what happens to them

const random = () => [...crypto.getRandomValues(new Uint32Array(4))].map((x) => x.toString(36)).join("");

/** @param {number} ms @param {AbortSignal} [signal] ends it early */
const sleep = (ms, signal) =>
  new Promise((done) => {
    const timer = setTimeout(done, ms);
    signal?.addEventListener("abort", () => done(clearTimeout(timer)));
  });

/** What a token says; nothing, if it is none. @param {string} token */
function claims(token) {
  try {
    return JSON.parse(atob(token.split(".")[1].replace(/-/g, "+").replace(/_/g, "/")));
  } catch {
    return {};
  }
}

/** Whether a topic fits a pattern: docs/http.md. @param {string} pattern @param {string} topic */
export function fits(pattern, topic) {
  if (!pattern.includes("*") || topic.startsWith("$")) return topic === pattern;
  const text = pattern.replace(/[$()+.?[\\\]^{|}]/g, "\\$&").replace(/\*\*$/, ".+").replace(/\*/g, "[^:/.]+");
  return pattern === "*" || new RegExp(`^${text}$`, "s").test(topic);
}

/** The connection of a page to a broker. The event `state` tells that `state` has changed. */
export class Tidings extends EventTarget {
  /** "connecting", "connected" or "disconnected" */
  state = "connecting";

  #id = random();
  #url;
  #options;
  #life = new AbortController();
  /** @type {Set<Subscription>} */
  #subscriptions = new Set();
  #user = ""; // as the broker calls who asks
  #work = Promise.resolve(); // news are dealt with one after the other

  // Who asks.
  #bearer = "";
  #renewAt = 0; // Unix time in ms
  /** @type {Promise<void> | undefined} */
  #renewing;
  #ahead = 0; // ms that this machine's clock is ahead of the broker's

  // The tabs that share the stream.
  #name = "";
  /** @type {AbortController | undefined} */
  #session;
  /** @type {BroadcastChannel | undefined} */
  #channel;
  /** @type {Map<string, {topics: string[], heard: number}>} */
  #members = new Map();
  #greeting = false;
  #silence = 0; // ticks since the holder was heard
  #ticks = 0;

  // If this tab holds the stream.
  /** @type {object | undefined} */
  #holder;
  /** @type {AbortController | undefined} */
  #queue;
  #turn = new AbortController(); // ends when the stream has to be opened anew
  #asked = "";
  #answer = () => {};

  /** @param {Options} [options] */
  constructor(options = {}) {
    super();
    this.#options = options;
    this.#url = (options.url ?? new URL(".", import.meta.url).href).replace(/\/$/, "");
    const [enter, leave] = [() => this.#enter(), () => this.#leave()];
    const look = () => document.hidden || (this.#tick(), this.#wake(false), this.#retry());
    const acts = { pageshow: enter, resume: enter, pagehide: leave, freeze: leave, visibilitychange: look, online: () => this.#wake(true) };
    for (const [name, act] of Object.entries(acts))
      globalThis.addEventListener?.(name, act, { capture: true, signal: this.#life.signal });
    this.#enter();
  }

  /** The broker's time, in ms. */
  now() {
    return Date.now() - this.#ahead;
  }

  /**
   * Calls `handler` with each event of these topics and patterns from now on.
   * @param {string | string[]} topics
   * @param {(event: TidingsEvent) => void} handler
   * @param {(gap?: Gap) => void} [refresh] called at the beginning and after each gap: load what you show
   * @returns {() => void} ends it
   */
  subscribe(topics, handler, refresh) {
    /** @type {Subscription} */
    const one = { topics: [topics].flat(), handler, refresh, seen: new Set() };
    this.#subscriptions.add(one);
    this.#greet();
    return () => {
      this.#subscriptions.delete(one);
      this.#greet();
    };
  }

  /**
   * Publishes an event once, however often it has to be sent. Rejects with what the broker says against it.
   * @param {string | string[]} topics
   * @param {any} data
   * @param {{type?: string, ttl?: string, ack?: string, id?: string, key?: string}} [more]
   */
  publish(topics, data, more) {
    return this.ask("/events", { topics: [topics].flat(), data, key: random(), ...more });
  }

  /** The signed-in user's mailbox. @param {State[]} [states] of the items that it lists */
  mailbox(states) {
    return new Mailbox(this, states);
  }

  /**
   * Tells who listens to a topic, now and whenever that changes.
   * @param {string} topic
   * @param {(users: Map<string, any>) => void} show gets their names, and what is shown of them
   * @returns {() => void} ends it
   */
  presence(topic, show) {
    const life = new AbortController();
    const { signal } = life;
    let [users, state] = [new Map(), ""];
    /** @type {any[] | undefined} changes that come while the list is read */
    let held;
    const take = (/** @type {any} */ { joined, left, before, state: after }) => {
      if (before !== state) return after === state;
      for (const x of joined) users.set(x.user, x.data);
      for (const x of left) users.delete(x);
      state = after;
      return true;
    };
    const load = async () => {
      if (held) return;
      held = [];
      const found = new Map();
      let [first, after, good] = ["", "", true];
      try {
        for (let more = true; more; ) {
          const page = await this.ask(`/presence?${new URLSearchParams({ topic, after, limit: "1000" })}`);
          for (const x of page.users) found.set((after = x.user), x.data);
          first ||= page.state;
          more = page.more;
        }
        [users, state] = [found, first];
        good = held.map(take).at(-1) ?? true;
      } catch {
        // The broker is away, or does not permit it: a new connection tries again.
      }
      held = undefined;
      if (signal.aborted) return;
      if (state) show(users);
      if (!good) sleep(TICK, signal).then(load);
    };
    const hear = (/** @type {any} */ { data }) => (held ? held.push(data) : take(data) ? show(users) : load());
    const end = this.subscribe(`$presence/${topic}`, hear, load);
    this.addEventListener("state", () => this.state === "connected" && load(), { signal });
    return () => {
      life.abort();
      end();
    };
  }

  /**
   * Asks the broker for JSON, and again for half a minute while it is away.
   * @param {string} path
   * @param {any} [body] of a POST, which must not mind being repeated
   */
  async ask(path, body) {
    const headers = { Accept: "application/json", ...(body && { "Content-Type": "application/json" }) };
    for (let wait = 500; ; wait *= 2) {
      try {
        const init = { headers, ...(body && { method: "POST", body: JSON.stringify(body) }) };
        const answer = await this.#fetch(path, { ...init, signal: AbortSignal.timeout(20_000) });
        const value = await answer.json();
        if (answer.ok) return value;
        throw Object.assign(new Error(value.detail), { status: answer.status, code: value.code });
      } catch (problem) {
        const { status } = /** @type {any} */ (problem);
        if (wait > WAIT_MAX || this.#life.signal.aborted || (status < 500 && status !== 429)) throw problem;
      }
      await sleep(wait, this.#life.signal);
    }
  }

  /** Ends all subscriptions. */
  close() {
    this.#leave();
    this.#life.abort();
    this.#subscriptions.clear();
  }

  // -- who asks

  /** Asks the page for a token if there is none, or little is left of its time. */
  async #signIn() {
    if (Date.now() < this.#renewAt) return;
    const renew = async () => {
      this.#bearer = (await this.#options.token?.()) || "";
      const { exp } = claims(this.#bearer);
      this.#renewAt = exp ? Date.now() + Math.max(10_000, 0.8 * (exp * 1000 - this.now())) : Infinity;
    };
    await (this.#renewing ??= renew().finally(() => (this.#renewing = undefined)));
  }

  /** @param {string} path @param {RequestInit} init @returns {Promise<Response>} */
  async #fetch(path, init, again = !!this.#options.token) {
    await this.#signIn();
    const { user, credentials = user || this.#bearer ? "omit" : "include" } = this.#options;
    const headers = new Headers(init.headers);
    const bearer = this.#bearer;
    if (bearer) headers.set("Authorization", `Bearer ${bearer}`);
    if (user) headers.set("X-User-Id", user);
    const answer = await fetch(this.#url + path, { cache: "no-store", credentials, ...init, headers });
    this.#ahead = Date.now() - (Date.parse(answer.headers.get("Date") ?? "") || this.now());
    if (answer.status !== 401 || !again) return answer;
    if (bearer === this.#bearer) this.#renewAt = 0; // else it was renewed meanwhile
    return this.#fetch(path, init, false);
  }

  // -- the tabs that share a stream

  async #enter() {
    if (this.#session) return;
    const { signal } = (this.#session = new AbortController());
    while (!signal.aborted && !(await this.#signIn().then(() => true, () => false))) await sleep(TICK, signal);
    if (signal.aborted) return;
    // Tabs of different users share nothing.
    const { sub, tidings } = claims(this.#bearer);
    this.#name = `tidings ${JSON.stringify([this.#url, this.#options.user, sub, tidings])}`;
    const timer = setInterval(() => this.#tick(), TICK);
    signal.addEventListener("abort", () => clearInterval(timer));
    this.#silence = 0;
    if (globalThis.BroadcastChannel) {
      this.#channel = new BroadcastChannel(this.#name);
      this.#channel.onmessage = ({ data }) => this.#hear(data);
    }
    this.#greet();
    if (!this.#channel) this.#hold({});
    else if (globalThis.navigator?.locks) this.#stand();
    else this.#standIn();
  }

  #leave() {
    this.#post({ bye: this.#id });
    this.#session?.abort();
    this.#queue?.abort();
    this.#letGo();
    this.#channel?.close();
    this.#session = this.#channel = undefined;
    this.#members.clear();
  }

  /** @param {object} message */
  #post(message) {
    this.#channel?.postMessage(message);
  }

  /** Tells the others what this tab wants; the holder answers. */
  #greet() {
    if (this.#greeting) return; // several subscriptions are one message
    this.#greeting = true;
    queueMicrotask(() => {
      this.#greeting = false;
      const topics = [...this.#subscriptions].flatMap((x) => (x.refused ? [] : x.topics));
      const hello = { hello: this.#id, topics };
      this.#post(hello);
      this.#hear(hello);
    });
  }

  /** @param {any} message */
  #hear(message) {
    const { hello, bye, check, wake, topics, from } = message;
    if (hello) this.#members.set(hello, { topics, heard: Date.now() });
    if (bye) this.#members.delete(bye);
    if (check) this.#check();
    if (wake && this.#holder) this.#wake(false);
    if (from) {
      // Without locks two may begin at once: one of them stays.
      if (!globalThis.navigator?.locks && from > this.#id) this.#letGo();
      this.#take(message);
    } else if (bye && !globalThis.navigator?.locks) {
      this.#standIn();
    }
    if (!this.#holder || !(hello || bye)) return;
    if (this.#wanted().join() === this.#asked) this.#answer();
    else this.#turn.abort();
  }

  /** What all tabs want. */
  #wanted() {
    for (const [id, { heard }] of this.#members) if (Date.now() - heard > MEMBER_TIME) this.#members.delete(id);
    return [...new Set([...this.#members.values()].flatMap((x) => x.topics))].sort();
  }

  #tick() {
    this.#silence += 1;
    this.#ticks += 1;
    // The holder sleeps, or died where nobody tells. Hidden tabs have slow clocks.
    if (!this.#holder && this.#silence > (globalThis.document?.hidden ? 12 : 2)) {
      this.#silence = 0;
      if (globalThis.navigator?.locks) this.#stand(true);
      else this.#hold({});
    }
    if (this.#ticks % 12 === 0) this.#retry();
    this.#greet();
  }

  /** Somebody may have signed in meanwhile. */
  #retry() {
    if ([...this.#subscriptions].some((x) => x.refused)) this.#check();
  }

  /** There is news from the network or the page. @param {boolean} anew whether an open stream is of no use any more */
  #wake(anew) {
    if (this.#holder && (anew || this.state !== "connected")) this.#turn.abort();
    else if (!this.#holder && !anew) this.#post({ wake: true });
  }

  /** Waits to hold the stream. The browser lets one tab at a time, and the next one as soon as that is gone. */
  async #stand(steal = false) {
    this.#queue?.abort();
    const queue = (this.#queue = new AbortController());
    // A page that is put to sleep goes no further than this: it would keep the lock.
    const over = new Promise((done) => queue.signal.addEventListener("abort", done));
    while (!queue.signal.aborted) {
      const [me, how] = [{}, steal ? { steal } : { signal: queue.signal }];
      await navigator.locks
        .request(this.#name, how, () => Promise.race([this.#hold(me), over]))
        .catch((problem) => (problem.name === "AbortError" ? undefined : this.#hold(me))); // a page without storage is alone
      if (this.#holder === me) this.#letGo(); // another tab took it
      steal = false;
    }
  }

  /** The same where there are no locks: who hears of nobody begins. */
  async #standIn() {
    const { signal } = this.#session ?? this.#life;
    this.#silence = 1;
    this.#greet();
    await sleep(200 + 300 * Math.random(), signal);
    if (this.#silence && !this.#holder && !signal.aborted) this.#hold({});
  }

  #letGo() {
    this.#holder = undefined;
    this.#turn.abort();
  }

  // -- the stream

  /** Reads the stream for all tabs until another one does. @param {object} me */
  async #hold(me) {
    this.#holder = me;
    /** @type {string | undefined} */
    let at;
    /** @type {string[]} */
    let topics = [];
    let [state, user, wait] = [this.state, "", 1000];
    /** @param {any[]} events @param {string} [position] */
    const tell = (events, position = at) => {
      const news = { from: this.#id, state, user, topics, events, after: at, position };
      at = position;
      this.#post(news);
      this.#take(news);
    };
    this.#answer = () => tell([]);
    while (this.#holder === me) {
      const turn = (this.#turn = new AbortController());
      const wanted = this.#wanted();
      // New topics begin now. What the others have missed until then they fetch.
      if (wanted.some((x) => !topics.includes(x))) at = undefined;
      topics = wanted;
      this.#asked = wanted.join();
      if (!topics.length) {
        await sleep(TIMER_MAX, turn.signal);
        continue;
      }
      const dead = () => turn.abort("dead");
      let [alarm, status] = [setTimeout(dead, SILENCE), 0];
      /** @type {ReturnType<typeof setTimeout> | undefined} */
      let renewal;
      try {
        const how = { envelope: "true", heartbeat: "15s", heartbeat_shape: "comment", last_event_id: at ?? "" };
        const query = new URLSearchParams({ topics: this.#asked, ...how });
        const answer = await this.#fetch(`/events?${query}`, { signal: turn.signal, headers: { Accept: "text/event-stream" } });
        status = answer.status;
        wait = 1000 * Number(answer.headers.get("Retry-After")) || wait;
        const reader = answer.ok && answer.body?.getReader();
        renewal = setTimeout(() => turn.abort(), Math.min(this.#renewAt - Date.now(), TIMER_MAX));
        const decoder = new TextDecoder();
        for (let rest = ""; reader; ) {
          const { done, value } = await reader.read();
          if (done) break;
          clearTimeout(alarm);
          alarm = setTimeout(dead, SILENCE);
          const blocks = (rest + decoder.decode(value, { stream: true })).split("\n\n");
          rest = blocks.pop() ?? "";
          const events = [];
          let position = at;
          for (const block of blocks) {
            // The broker writes each field as `name: value`, and JSON on one line.
            const { id, event, data, retry } = Object.fromEntries(
              block.split("\n").map((line) => [line.slice(0, line.indexOf(":")), line.slice(line.indexOf(":") + 2)]));
            if (id) {
              at ??= id; // where it begins
              position = id;
            }
            if (retry) wait = Number(retry);
            const content = data && JSON.parse(data);
            if (event === "tidings.ready") {
              state = "connected";
              user = content.topics.find((/** @type {string} */ x) => x.startsWith("$mailbox/"))?.slice(9) ?? "";
            } else if (event === "tidings.closing") {
              if (content.reason === "replaced") wait = MEMBER_TIME; // or two browsers take turns
            } else if (content?.topics) {
              events.push(content);
            }
          }
          if (blocks.length) tell(events, position);
        }
      } catch {
        // It broke, or was ended here.
      }
      clearTimeout(alarm);
      clearTimeout(renewal);
      if (turn.signal.aborted && turn.signal.reason !== "dead") continue;
      state = "disconnected";
      tell([]);
      if ([400, 401, 403].includes(status)) {
        this.#members.clear(); // each says again what it wants, without what is refused
        this.#post({ check: true });
        this.#check();
      }
      this.#turn = new AbortController();
      await sleep(wait, this.#turn.signal);
      wait = Math.min(2 * wait, WAIT_MAX);
    }
  }

  /** One topic that may not be read must not cost all tabs the stream. */
  async #check() {
    const ask = async (/** @type {Subscription} */ one) => {
      const query = new URLSearchParams({ topics: one.topics.join(), since: "now", limit: "1" });
      const { status, message } = await this.ask(`/events?${query}`).then(() => ({}), (x) => x);
      if (status < 500 && !one.refused) console.error(`Tidings: no events of ${one.topics}: ${message}`);
      one.refused = status < 500;
    };
    await Promise.all([...this.#subscriptions].map(ask));
    this.#greet();
  }

  /** @param {News} news */
  #take(news) {
    this.#silence = 0;
    if (news.state !== this.state) {
      this.state = news.state;
      this.dispatchEvent(new Event("state"));
    }
    const { after, position, topics, events, user } = news;
    const bring = async (/** @type {Subscription} */ one) => {
      if (one.refused) return;
      if (!one.topics.every((x) => topics.includes(x))) return this.#greet(); // it goes on later, from where it is
      if (!one.position) this.#call(one, one.refresh);
      else if (one.position !== after) await this.#catchUp(one);
      one.position = position;
      for (const event of events) this.#deliver(one, event);
    };
    this.#work = this.#work.then(async () => {
      this.#user = user;
      if (position) await Promise.all([...this.#subscriptions].map(bring)).catch(console.error);
    });
  }

  /** Fetches what came since a subscription was there last. @param {Subscription} one */
  async #catchUp(one) {
    try {
      for (let more = true; more; ) {
        const query = new URLSearchParams({ topics: one.topics.join(), since: one.position ?? "" });
        const page = await this.ask(`/events?${query}`);
        for (const event of [page.gap, ...page.events]) if (event) this.#deliver(one, event);
        one.position = page.next;
        more = page.more;
      }
    } catch {
      this.#call(one, one.refresh, { reason: "unreachable", topics: one.topics, from: one.position ?? null, to: "" });
    }
  }

  /** @param {Subscription} one @param {any} event or a gap */
  #deliver(one, event) {
    // Of the user's own topics, the items alone are in the mailbox.
    const own = event.priority || event.reason ? [`user:${this.#user}`, "everyone"] : [];
    const wants = (/** @type {string} */ topic) =>
      one.topics.some((x) => (x === MINE ? topic === `$mailbox/${this.#user}` || own.includes(topic) : fits(x, topic)));
    if (event.topics.length && !event.topics.some(wants)) return;
    const name = event.reason ? `gap ${event.to}` : event.id;
    if (one.seen.has(name)) return;
    if (name) one.seen.add(name);
    if (one.seen.size > SEEN_MAX) one.seen.delete(one.seen.values().next().value ?? "");
    this.#call(one, event.reason ? one.refresh : one.handler, event);
  }

  /** What fails in a handler is the page's, and stops nothing here. @param {Subscription} one @param {any} call @param {any} [what] */
  #call(one, call, what) {
    queueMicrotask(() => this.#subscriptions.has(one) && call?.(what));
  }
}

const ORDER = ["unread", "seen", "read", "archived", "dismissed"];

/** A user's mailbox as it is, whichever tab or device changes it. The event `change` tells that it did. */
export class Mailbox extends EventTarget {
  /** @type {Item[]} the newest first */
  items = [];
  /** @type {Record<string, number>} of all items, also those that are not listed */
  counts = { unread: 0, seen: 0, read: 0, archived: 0, total: 0 };
  /** Whether there are more items than listed. */
  more = false;

  #tidings;
  /** @type {string[]} */
  #states;
  #size = 50;
  #end;
  #stale = false;
  /** @type {any[] | undefined} what comes while the list is read */
  #held;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #check;

  /** @param {Tidings} tidings @param {State[]} [states] */
  constructor(tidings, states = ["unread", "seen", "read", "archived"]) {
    super();
    this.#tidings = tidings;
    this.#states = states;
    this.#end = tidings.subscribe(MINE, (event) => this.#hear(event), () => this.load());
  }

  /** Lists more items. */
  loadMore() {
    this.#size = this.items.length + 50;
    return this.load();
  }

  /** Changes items, or all. @param {"seen" | "read" | "archive" | "dismiss" | "clear"} action @param {string[]} [ids] */
  change(action, ids) {
    return this.#tidings.ask(`/users/me/mailbox/${action}`, ids ? { ids } : {});
  }

  close() {
    this.#end();
    clearTimeout(this.#timer);
    clearTimeout(this.#check);
    this.#size = 0;
  }

  /** Reads the list anew. */
  async load() {
    this.#stale = true;
    if (this.#held) return;
    while (this.#stale && this.#size) {
      this.#stale = false;
      this.#held = [];
      const good = await this.#read().then(() => true, () => false);
      if (good) continue;
      this.#stale = true;
      await sleep(TICK);
    }
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const event of held) this.#apply(event);
    if (this.#size) this.#show();
  }

  async #read() {
    /** @type {Item[]} */
    const items = [];
    let [counts, next] = [this.counts, ""];
    do {
      const page = await this.#tidings.ask(`/users/me/mailbox?${new URLSearchParams({ state: this.#states.join(), cursor: next })}`);
      if (!next) counts = page.counts;
      items.push(...page.items);
      next = page.next;
    } while (next && items.length < this.#size);
    this.items = items;
    this.counts = counts;
    this.more = !!next;
  }

  /** Whether a list was read before or after a change, nobody can tell: what is shown at once is confirmed soon. */
  #confirm() {
    this.#check ??= setTimeout(() => {
      this.#check = undefined;
      this.load();
    }, 100);
  }

  /** @param {any} event */
  #hear(event) {
    if (this.#held) return this.#held.push(event);
    this.#apply(event);
    this.#show();
  }

  /** @param {any} event */
  #apply({ id, type, title, message, priority, time, expires, data }) {
    if (type === "tidings.mailbox") for (const x of data.items) this.#raise(x.id, x.was, data.state);
    if (type === "tidings.mailbox" || !this.#states.includes("unread")) return this.#confirm();
    // The list may have been faster.
    if (this.items.some((x) => x.id === id) || (this.more && time < (this.items.at(-1)?.created ?? ""))) return;
    this.counts = { ...this.counts, unread: this.counts.unread + 1, total: this.counts.total + 1 };
    const item = { id, type, title, message, priority, created: time, expires, data: data === "" ? null : data, state: /** @type {State} */ ("unread") };
    this.more ||= this.items.length >= this.#size;
    this.items = [item, ...this.items].slice(0, this.#size);
  }

  /** @param {string} id @param {string} was @param {string} state */
  #raise(id, was, state) {
    const item = this.items.find((x) => x.id === id);
    const before = item?.state ?? was;
    if (ORDER.indexOf(state) <= ORDER.indexOf(before)) return;
    const { counts } = this;
    const gone = state === "dismissed";
    this.counts = { ...counts, [before]: counts[before] - 1, ...(gone ? { total: counts.total - 1 } : { [state]: counts[state] + 1 }) };
    const listed = this.#states.includes(state); // one that comes into the list is there when it is confirmed
    this.items = this.items.flatMap((x) => (x !== item ? x : listed ? { ...x, state: /** @type {State} */ (state) } : []));
    if (this.more && !this.items.length) this.#confirm();
  }

  /** Tells of the change, and waits for the next item that expires. */
  #show() {
    const now = this.#tidings.now();
    const left = (/** @type {Item} */ x) => (x.expires ? Date.parse(x.expires) - now : Infinity);
    for (const x of this.items) if (left(x) <= 0) this.#raise(x.id, x.state, "dismissed");
    clearTimeout(this.#timer);
    const next = Math.min(...this.items.map(left));
    if (next < TIMER_MAX) this.#timer = setTimeout(() => this.#show(), next);
    this.dispatchEvent(new Event("change"));
  }
}
