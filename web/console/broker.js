// Asks the broker that this page is from, as who has signed in.

const KEPT = "tidings-console"; // for this tab only, until it is closed

const base = new URL("../", import.meta.url); // a proxy may have it under a path of its own

/** What the broker has against a request. `status` is 0 if it did not answer. */
export class Refusal extends Error {
  /** @param {number} status @param {string} detail */
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }
}

/** What a token says; nothing, if it is an API key. @param {string} secret @returns {{sub?: string, exp?: number} | undefined} */
function claims(secret) {
  try {
    return JSON.parse(atob(secret.split(".")[1].replace(/-/g, "+").replace(/_/g, "/")));
  } catch {
    return undefined;
  }
}

export class Broker {
  #secret = sessionStorage.getItem(KEPT) ?? "";

  /** Whether a token or key was given, rather than a cookie or nothing. */
  get hasSecret() {
    return !!this.#secret;
  }

  /** When the token ends, in ms; undefined: it is none. */
  get tokenEnd() {
    const end = claims(this.#secret)?.exp;
    return end && end * 1000;
  }

  /** @param {string} secret a token or an API key; empty: forgets it */
  signIn(secret) {
    this.#secret = secret.trim();
    if (this.#secret) sessionStorage.setItem(KEPT, this.#secret);
    else sessionStorage.removeItem(KEPT);
  }

  /** The header that says who asks, as a command for the terminal has it. */
  get header() {
    if (!this.#secret) return "";
    return claims(this.#secret) ? "Authorization: Bearer $TIDINGS_TOKEN" : "X-API-Key: $TIDINGS_KEY";
  }

  /** @param {string} path */
  address(path) {
    return new URL(path.slice(1), base).href;
  }

  /** @param {string} path @param {RequestInit & {wait?: number}} [how] `wait`: ms until it counts as no answer */
  async fetch(path, { wait, ...how } = {}) {
    const headers = new Headers(how.headers);
    if (this.#secret) headers.set("Authorization", `${claims(this.#secret) ? "Bearer" : "ApiKey"} ${this.#secret}`);
    if (wait) how.signal = AbortSignal.timeout(wait);
    // A cookie beside a token could be somebody else's.
    const credentials = this.#secret ? "omit" : "same-origin";
    try {
      return await fetch(this.address(path), { cache: "no-store", credentials, ...how, headers });
    } catch (problem) {
      if (how.signal?.aborted && !wait) throw problem;
      throw new Refusal(0, "The broker does not answer.");
    }
  }

  /**
   * Asks for JSON.
   * @param {string} path @param {RequestInit & {wait?: number}} [how]
   * @returns {Promise<any>}
   */
  async ask(path, how = {}) {
    const answer = await this.fetch(path, { wait: 20_000, ...how, headers: { Accept: "application/json", ...how.headers } });
    if (answer.status === 204) return null;
    const value = await answer.json().catch(() => undefined);
    if (value === undefined) throw new Refusal(answer.status, `The answer was ${answer.status}, and not the broker's own.`);
    if (!answer.ok && value.code) throw new Refusal(answer.status, value.detail);
    return value; // also that of a node that is not ready, which is no problem document
  }

  /** The answer, if it is a good one. @param {string} path @param {RequestInit & {wait?: number}} how */
  async get(path, how) {
    const answer = await this.fetch(path, how);
    if (answer.ok) return answer;
    const { detail = `The answer was ${answer.status}.` } = await answer.json().catch(() => ({}));
    throw new Refusal(answer.status, detail);
  }

  /**
   * Follows a stream of JSON lines until it ends.
   * @param {string} path @param {AbortSignal} signal @param {(lines: any[]) => Promise<void> | void} take is waited for, so that
   *   the broker does not send more than is read
   */
  async follow(path, signal, take) {
    const answer = await this.get(path, { signal, headers: { Accept: "application/x-ndjson" } });
    const reader = answer.body?.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ""; reader; ) {
      const { done, value } = await reader.read();
      if (done) return;
      const lines = (rest + value).split("\n");
      rest = lines.pop() ?? "";
      await take(lines.filter(Boolean).map((x) => JSON.parse(x)));
    }
  }
}
