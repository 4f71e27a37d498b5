/** @typedef {import("./broker.js").BrokerOptions & {topics?: string, ttl?: string}} AnswerOptions */
export class Answers {
    /** @param {AnswerOptions} options */
    constructor({ topics, ttl, ...options }: AnswerOptions);
    /** For `createResumableStreamContext` of `resumable-stream/generic`. */
    publisher: {
        connect(): Promise<void>;
        publish(channel: string, message: string): Promise<unknown>;
        set(key: string, value: string, options?: {
            EX?: number;
        }): Promise<"OK">;
        get(key: string): Promise<string | null>;
        incr(key: string): Promise<number>;
    };
    /** For the same. */
    subscriber: {
        connect(): Promise<void>;
        subscribe(channel: string, callback: (message: string) => void): Promise<void>;
        unsubscribe(channel: string): Promise<void>;
    };
    /** For `createResumableStreamContext` of `assistant-stream/resumable`. */
    store: {
        acquireLease: (id: string, options?: {
            ttlMs?: number;
        }) => Promise<{
            role: "consumer";
            lease?: undefined;
        } | {
            role: "producer";
            lease: {
                token: string;
            };
        }>;
        acquire(id: string, options?: {
            ttlMs?: number;
        }): Promise<"consumer" | "producer">;
        append(id: string, chunk: Uint8Array, lease?: Lease): Promise<void>;
        finalize(id: string, status: "done" | "error", error?: string, lease?: Lease): Promise<boolean>;
        read(id: string, cursor: string, signal: AbortSignal): AsyncGenerator<{
            cursor: string;
            chunk: Uint8Array<ArrayBuffer>;
        }, void, unknown>;
        status(id: string): Promise<"streaming" | "done" | "error" | "missing">;
        delete(id: string): Promise<void>;
    };
    /**
     * The `durability.adapter` of TanStack AI for a request, or for a run that is known by its id.
     * @template {object} [Chunk=any]
     * @param {Request | import("./tanstack.js").Run} source
     */
    durability<Chunk extends object = any>(source: Request | import("./tanstack.js").Run): ReturnType<typeof createDurability<Chunk>>;
    /** Tells whoever writes this answer to stop. @param {string} id */
    stop(id: string): Promise<void>;
    /**
     * Calls `callback` when somebody stops this answer, also if that was before.
     * @param {string} id @param {() => void} callback
     * @returns {() => void} ends it: call this when the answer is complete
     */
    onStop(id: string, callback: () => void): () => void;
    #private;
}
export type AnswerOptions = import("./broker.js").BrokerOptions & {
    topics?: string;
    ttl?: string;
};
import { createDurability } from "./tanstack.js";
