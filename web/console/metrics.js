// What only the metrics of a node say.

const REQUESTS = /^tidings_http_requests_total\{method="([^"]*)",route="([^"]*)",status="([45][^"]*)"\} (\S+)/gm;
const PUBLISHING = /^\/(topics|events|users)\b|send/;

/** Requests that were refused since the start of the node. @param {string} metrics */
export const refusals = (metrics) =>
  [...metrics.matchAll(REQUESTS)].map(([, method, route, status, n]) => ({ method, route, status, n: Number(n) }));

/** How many of them were to publish. @param {string} metrics */
export const refusedPublishes = (metrics) =>
  refusals(metrics).reduce((sum, x) => sum + (x.method === "POST" && PUBLISHING.test(x.route) ? x.n : 0), 0);

/** Why the node is not ready; empty: it is. @param {string} metrics */
export const notReady = (metrics) => /^tidings_ready\{reason="(\w+)"\} 0/m.exec(metrics)?.[1] ?? "";

/** Free bytes of the disk below which publishes are refused. @param {string} metrics */
export const reserve = (metrics) => Number(/^tidings_store_reserve_bytes (\S+)/m.exec(metrics)?.[1] ?? 0);
