// Makes requests over HTTP/2: ask_over_http2.mjs URL AUTHORITY < REQUESTS, a line [method, path, body] each; prints a status each.
import { readFileSync } from "node:fs";
import http2 from "node:http2";

const [url, authority] = process.argv.slice(2);
const connection = http2.connect(url, { ca: readFileSync(authority) });

for (const line of readFileSync(0, "utf8").trim().split("\n")) {
  const [method, path, body] = JSON.parse(line);
  const status = await new Promise((resolve, reject) => {
    const stream = connection.request({ ":method": method, ":path": path, accept: "application/json" });
    let found;
    stream.on("response", (head) => (found = head[":status"]));
    stream.on("error", reject);
    stream.on("close", () => resolve(found));
    stream.resume();
    stream.end(body ?? undefined);
  });
  console.log(status);
}
connection.close();
