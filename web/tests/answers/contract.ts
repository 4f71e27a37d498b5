// The types of the libraries take what the package gives.

import type { StreamChunk, StreamDurability } from "@tanstack/ai";
import type { ResumableStreamStore } from "assistant-stream/resumable";
import type { Publisher, Subscriber } from "resumable-stream/generic";

import { Answers } from "../../answers/index.js";

const answers = new Answers({ url: "http://127.0.0.1:7300" });

export const publisher: Publisher = answers.publisher;
export const subscriber: Subscriber = answers.subscriber;
export const store: ResumableStreamStore = answers.store;
export const durability: StreamDurability = answers.durability<StreamChunk>({ runId: "1" });
