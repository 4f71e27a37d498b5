// An identity provider where everybody can sign in: provider.js PORT KEYS. Each line of input makes it sign with a new
// key; those from before stay in its set. KEYS is the file that they outlive the process in.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createInterface } from "node:readline";
import Provider from "oidc-provider";

const [port, path] = process.argv.slice(2);
const resource = "https://events.example.com";
let keys = existsSync(path) ? JSON.parse(readFileSync(path)) : [];
let answer;

function start() {
  const provider = new Provider(`http://127.0.0.1:${port}`, {
    jwks: { keys },
    cookies: { keys: ["a secret of the tests"] },
    clients: [
      {
        client_id: "page",
        redirect_uris: [`http://127.0.0.1:${port}/signed-in`],
        token_endpoint_auth_method: "none",
      },
      {
        client_id: "program",
        client_secret: "a secret of the program",
        redirect_uris: [],
        response_types: [],
        grant_types: ["client_credentials"],
        token_endpoint_auth_method: "client_secret_post",
      },
    ],
    features: {
      clientCredentials: { enabled: true },
      resourceIndicators: {
        enabled: true,
        getResourceServerInfo: () => ({
          scope: "news:read news:write",
          audience: resource,
          accessTokenFormat: "jwt",
          accessTokenTTL: 3600,
          jwt: { sign: { alg: "RS256" } },
        }),
      },
    },
  });
  answer = provider.callback();
  console.log(`signs with ${keys[0].kid}`);
}

function rotate() {
  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });
  keys = [{ ...key, kid: randomUUID(), use: "sig", alg: "RS256" }, ...keys];
  writeFileSync(path, JSON.stringify(keys));
  start();
}

if (keys.length === 0) rotate();
else start();
createInterface({ input: process.stdin }).on("line", rotate);
createServer((request, response) => answer(request, response)).listen(Number(port), "127.0.0.1");
