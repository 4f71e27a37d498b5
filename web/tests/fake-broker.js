// A broker in memory for tests: a log with streams and pages, and the mailbox of one user.

const STATES = ["unread", "seen", "read", "archived"];
const RANK = [...STATES, "dismissed"];
const AFTER = { seen: "seen", read: "read", archive: "archived", dismiss: "dismissed", clear: "dismissed" };

export class FakeBroker {
  log = [];
  items = []; // the oldest first
  streams = new Set();
  opened = 0;
  down = false;
  forbidden = new Set(); // topics
  token = null; // that is good; null: any
  delay = () => 0; // ms before an answer

  /** Takes the place of the global fetch. */
  fetch = async (url, { headers, signal, method = "GET", body } = {}) => {
    await new Promise((done) => setTimeout(done, this.delay()));
    if (this.down) throw new TypeError("the broker is away");
    signal?.throwIfAborted();
    const { pathname, searchParams } = new URL(url);
    if (this.token && headers.get("Authorization") !== `Bearer ${this.token}`) return this.refuse(401);
    if (pathname.startsWith("/users/me/mailbox")) {
      const answer = method === "GET" ? this.list(searchParams) : this.change(pathname.split("/")[4], JSON.parse(body));
      // What is answered is of this moment, whenever it arrives.
      const text = JSON.stringify(answer);
      await new Promise((done) => setTimeout(done, this.delay()));
      return new Response(text);
    }
    if (method === "POST") return this.publish(JSON.parse(body));
    if (pathname === "/presence") return this.listeners(searchParams);
    const topics = searchParams.get("topics").split(",");
    if (topics.some((x) => this.forbidden.has(x))) return this.refuse(403);
    return headers.get("Accept") === "application/json" ? this.page(topics, searchParams) : this.stream(topics, searchParams, signal);
  };

  refuse(status) {
    return new Response(JSON.stringify({ detail: `refused with ${status}`, code: "refused" }), { status });
  }

  // -- events

  publish({ topics, data, key }) {
    if (!this.log.some((x) => x.key === key)) this.append({ topics, type: "message", data, key });
    return new Response("{}", { status: 201 });
  }

  append(event) {
    const made = { id: `c1.${this.log.length + 1}`, topic: event.topics[0], time: new Date().toISOString(), ...event };
    this.log.push(made);
    for (const stream of this.streams) stream.send(made);
    return made;
  }

  wants(topics, event) {
    const own = topics.includes("$mailbox/me") ? ["$mailbox/ann", "user:ann", "everyone"] : [];
    return event.topics.some((x) => topics.includes(x) || own.includes(x));
  }

  place(id) {
    return id === "now" || !id ? this.log.length : Number(id.slice(3));
  }

  page(topics, query) {
    const from = this.place(query.get("since"));
    const found = this.log.slice(from).filter((x) => this.wants(topics, x));
    const more = found.length > 10;
    const events = found.slice(0, 10);
    const next = more ? events.at(-1).id : `c1.${this.log.length}`;
    return new Response(JSON.stringify({ events, next, more, gap: null }));
  }

  stream(topics, query, signal) {
    const from = this.place(query.get("last_event_id"));
    const encoder = new TextEncoder();
    const ready = { topics: topics.map((x) => (x === "$mailbox/me" ? "$mailbox/ann" : x)) };
    const stream = {};
    this.opened += 1;
    const body = new ReadableStream({
      start: (to) => {
        const write = (text) => to.enqueue(encoder.encode(text));
        stream.send = (x) => this.wants(topics, x) && write(`${x.id ? `id: ${x.id}\n` : ""}event: ${x.type}\ndata: ${JSON.stringify(x)}\n\n`);
        stream.end = (problem) => {
          this.streams.delete(stream);
          if (problem) to.error(problem);
          else to.close();
        };
        write(`retry: 20\n\nid: c1.${from}\n\nevent: tidings.ready\ndata: ${JSON.stringify(ready)}\n\n`);
        this.log.slice(from).forEach(stream.send);
        this.streams.add(stream);
      },
      cancel: () => this.streams.delete(stream),
    });
    signal.addEventListener("abort", () => this.streams.has(stream) && stream.end(signal.reason));
    return new Response(body);
  }

  /** All connections break. */
  break() {
    for (const stream of [...this.streams]) stream.end(new TypeError("the connection broke"));
  }

  // -- who listens, two to a page

  present = new Map();

  state() {
    return JSON.stringify([...this.present].sort());
  }

  come(user, data) {
    this.changePresence(() => this.present.set(user, data), { joined: [{ user, data }], left: [] });
  }

  go(user) {
    this.changePresence(() => this.present.delete(user), { joined: [], left: [user] });
  }

  changePresence(act, what) {
    const before = this.state();
    act();
    if (before === this.state()) return;
    const data = { ...what, before, state: this.state() };
    const event = { id: null, topic: "$presence/room", topics: ["$presence/room"], type: "tidings.presence", data };
    for (const stream of this.streams) stream.send(event);
  }

  async listeners(query) {
    const behind = [...this.present].sort().filter(([user]) => user > query.get("after"));
    const users = behind.slice(0, 2).map(([user, data]) => ({ user, data }));
    const text = JSON.stringify({ users, more: behind.length > 2, state: this.state() });
    await new Promise((done) => setTimeout(done, this.delay()));
    return new Response(text);
  }

  // -- the mailbox

  send(title) {
    const made = this.append({ topics: ["user:ann"], type: "message", title, message: "", priority: "NORMAL", data: "" });
    this.items.push({ id: made.id, type: made.type, title, message: "", priority: "NORMAL", created: made.time, data: null, state: "unread" });
    return made.id;
  }

  counts() {
    const of = (state) => this.items.filter((x) => x.state === state).length;
    return { ...Object.fromEntries(STATES.map((x) => [x, of(x)])), total: this.items.length };
  }

  list(query) {
    const states = query.get("state").split(",");
    const fitting = this.items.filter((x) => states.includes(x.state)).reverse();
    const begin = fitting.findIndex((x) => x.id === query.get("cursor")) + 1;
    const items = fitting.slice(begin, begin + 50);
    return { items, counts: this.counts(), next: fitting.length > begin + 50 ? items.at(-1).id : null };
  }

  change(action, { ids }) {
    const state = AFTER[action];
    const raised = this.items.filter((x) => (!ids || ids.includes(x.id)) && RANK.indexOf(x.state) < RANK.indexOf(state));
    const items = raised.map((x) => ({ id: x.id, was: x.state }));
    this.items = this.items
      .map((x) => (raised.includes(x) ? { ...x, state } : x))
      .filter((x) => x.state !== "dismissed");
    if (items.length) this.append({ topics: ["$mailbox/ann"], type: "tidings.mailbox", data: { state, items } });
    return { changed: items.map((x) => x.id), counts: this.counts() };
  }
}
