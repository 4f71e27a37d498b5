/** @param {Broker} broker @param {string} name of the topics @param {string} ttl */
export function createStore(broker: Broker, name: string, ttl: string): {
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
    /** @param {string} id @param {{ttlMs?: number}} [options] */
    acquire(id: string, options?: {
        ttlMs?: number;
    }): Promise<"consumer" | "producer">;
    /** @param {string} id @param {Uint8Array} chunk @param {Lease} [lease] */
    append(id: string, chunk: Uint8Array, lease?: Lease): Promise<void>;
    /** @param {string} id @param {"done" | "error"} status @param {string} [error] @param {Lease} [lease] */
    finalize(id: string, status: "done" | "error", error?: string, lease?: Lease): Promise<boolean>;
    /** @param {string} id @param {string} cursor @param {AbortSignal} signal */
    read(id: string, cursor: string, signal: AbortSignal): AsyncGenerator<{
        cursor: string;
        chunk: Uint8Array<ArrayBuffer>;
    }, void, unknown>;
    /** @param {string} id @returns {Promise<"streaming" | "done" | "error" | "missing">} */
    status(id: string): Promise<"streaming" | "done" | "error" | "missing">;
    /** @param {string} id */
    delete(id: string): Promise<void>;
};
export type Lease = {
    readonly token: string;
};
export type Writer = {
    log: Log;
    token: string;
};
import type { Broker } from "./broker.js";
import { Log } from "./log.js";
