/**
 * @template {object} Chunk
 * @param {Broker} broker
 * @param {string} name of the topics
 * @param {string} ttl
 * @param {Request | Run} source
 */
export function createDurability<Chunk extends object>(broker: Broker, name: string, ttl: string, source: Request | Run): {
    /** For the app to check whose run it is: requests name it in three places. */
    runId: string;
    resumeFrom: () => string | null;
    /** @param {Chunk[]} batch */
    append(batch: Chunk[]): Promise<string[]>;
    /** @param {string} offset @param {AbortSignal} [signal] */
    read(offset: string, signal?: AbortSignal): AsyncGenerator<{
        offset: string;
        chunk: Chunk;
    }, void, any>;
    snapshot(): Promise<{
        offset: string;
        chunk: Chunk;
    }[]>;
    close(): Promise<void>;
};
export type Run = {
    runId: string;
    offset?: string | null;
};
import type { Broker } from "./broker.js";
