// Publishes an event with the generated client: publish.js URL API-KEY
import { client } from "./client/client.gen";
import { publishEvents } from "./client/sdk.gen";

const [, , baseUrl, key] = process.argv;
client.setConfig({ baseUrl, headers: { "X-API-Key": key } });
const { data, error } = await publishEvents({ body: { topic: "orders", type: "paid", data: { total: 12 } } });
if (error) throw new Error(JSON.stringify(error));
console.log(JSON.stringify(data));
