// The real broker, to be killed.

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

const PROGRAM = process.env.BROKER ?? new URL("../../../build/release/tidings", import.meta.url).pathname;

const freePort = () =>
  new Promise((done) => {
    const probe = createServer().listen(0, "127.0.0.1", () => {
      const { port } = probe.address();
      probe.close(() => done(port));
    });
  });

export class BrokerProcess {
  #folder = mkdtempSync(join(tmpdir(), "tidings-answers-"));
  #process;

  /** @param {string[]} prefix a command that becomes the broker */
  constructor(prefix = []) {
    this.prefix = prefix;
  }

  async start() {
    this.port ??= await freePort();
    this.url = `http://127.0.0.1:${this.port}`;
    const options = ["topics.level=written", "storage.reserve=64MiB"].flatMap((x) => ["--set", x]);
    const where = ["--listen", `127.0.0.1:${this.port}`, "--data-dir", join(this.#folder, "data")];
    const [program, ...words] = [...this.prefix, PROGRAM, "serve", ...where, ...options];
    this.#process = spawn(program, words, { stdio: "ignore" });
    this.#process.on("error", (problem) => console.error(PROGRAM, problem.message));
    for (const end = Date.now() + 20_000; Date.now() < end; ) {
      if ((await fetch(`${this.url}/readyz`).catch(() => null))?.ok) return this;
      await new Promise((done) => setTimeout(done, 10));
    }
    throw new Error("the broker is not ready");
  }

  /** kill -9 */
  async kill() {
    const gone = new Promise((done) => this.#process.once("exit", done));
    this.#process.kill("SIGKILL");
    await gone;
  }

  async close() {
    await this.kill();
    rmSync(this.#folder, { recursive: true });
  }
}
