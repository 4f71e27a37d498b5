// Looks at the broker again and again, as long as somebody looks at the page, and remembers the last minutes.

import { notReady, refusedPublishes, reserve } from "./metrics.js";

/**
 * @typedef {Record<string, number> & {version: any}} Figures those of `GET /stats`; `refused_requests` are publishes that
 *   were refused at the node that is asked, for any reason
 * @typedef {{at: number, nodes: Record<string, Figures>, states: Record<string, string>, ready: string, cluster?: any,
 *   ahead: number}} Sample `at`: ms; `nodes`: by member, `""` is a node that is alone; `ready`: why it is not; `ahead`: ms that
 *   the broker's clock is ahead of this machine's
 */

const EVERY = 2000; // ms
const PATIENCE = 2500; // ms without an answer
export const KEPT = 150; // samples: five minutes

/** The event `change` comes with each look, `refused` if the caller may not look (any more). */
export class Watch extends EventTarget {
  /** @type {Sample[]} the newest last */
  samples = [];
  /** Since when the broker does not answer, in ms; 0: it does. */
  lost = 0;

  #broker;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #running = false;
  #looking = false;

  /** @param {import("./broker.js").Broker} broker */
  constructor(broker) {
    super();
    this.#broker = broker;
    document.addEventListener("visibilitychange", () => document.hidden || this.#look());
  }

  get latest() {
    return this.samples.at(-1);
  }

  start() {
    this.#running = true;
    return this.#look();
  }

  stop() {
    this.#running = false;
    clearTimeout(this.#timer);
    this.samples = [];
    this.lost = 0;
  }

  async #look() {
    clearTimeout(this.#timer);
    if (this.#looking || !this.#running || document.hidden) return;
    this.#looking = true;
    const begun = Date.now();
    try {
      const sample = await this.#read();
      if (!this.#running) return;
      this.samples = [...this.samples, sample].slice(-KEPT);
      this.lost = 0;
    } catch (problem) {
      if (!this.#running) return;
      const { status } = /** @type {import("./broker.js").Refusal} */ (problem);
      if (status === 401 || status === 403) return this.dispatchEvent(new CustomEvent("refused", { detail: problem }));
      this.lost ||= begun;
    } finally {
      this.#looking = false;
      this.#timer = setTimeout(() => this.#look(), Math.max(0, begun + EVERY - Date.now()));
    }
    this.dispatchEvent(new Event("change"));
  }

  /** @returns {Promise<Sample>} */
  async #read() {
    const ask = (/** @type {string} */ path) => this.#broker.ask(path, { wait: PATIENCE });
    const isMember = !!this.latest?.cluster;
    const [stats, metrics, known] = await Promise.all([ask("/stats"), this.#metrics(), isMember && ask("/cluster")]);
    const cluster = known || (stats.members && (await ask("/cluster"))) || undefined;
    const nodes = stats.parts ?? { "": stats };
    // Only the node itself tells its reserve. Members are usually alike.
    for (const x of Object.values(nodes)) x.reserve_bytes = reserve(metrics.text);
    const self = nodes[cluster?.name ?? ""];
    if (self) self.refused_requests = refusedPublishes(metrics.text);
    return { at: Date.now(), nodes, states: stats.members ?? {}, ready: notReady(metrics.text), cluster, ahead: metrics.ahead };
  }

  async #metrics() {
    const answer = await this.#broker.get("/metrics", { wait: PATIENCE });
    const told = Date.parse(answer.headers.get("Date") ?? "");
    return { text: await answer.text(), ahead: told ? told - Date.now() : 0 };
  }
}

/**
 * How much a counter has grown on a member in the samples, restarts left out.
 * @param {Sample[]} samples @param {string} member @param {string} name
 */
export function growth(samples, member, name) {
  let sum = 0;
  for (let i = 1; i < samples.length; ++i) {
    const [was, is] = [samples[i - 1].nodes[member]?.[name], samples[i].nodes[member]?.[name]];
    if (is > was) sum += is - was;
  }
  return sum;
}

/** The same of all members for each second between two samples. @param {Sample[]} samples @param {string} name */
export function rates(samples, name) {
  return samples.slice(1).map((x, i) => {
    const grown = Object.keys(x.nodes).reduce((sum, member) => sum + growth([samples[i], x], member, name), 0);
    return (grown * 1000) / Math.max(1, x.at - samples[i].at);
  });
}
