/** @import { Broker } from "./broker.js" */
/** @param {Broker} broker @param {string} name of the topics @param {string} ttl */
export function createPublisher(broker: Broker, name: string, ttl: string): {
    connect(): Promise<void>;
    /** @param {string} channel @param {string} message @returns {Promise<unknown>} */
    publish(channel: string, message: string): Promise<unknown>;
    /** @param {string} key @param {string} value @param {{EX?: number}} [options] @returns {Promise<"OK">} */
    set(key: string, value: string, options?: {
        EX?: number;
    }): Promise<"OK">;
    /** @param {string} key @returns {Promise<string | null>} */
    get(key: string): Promise<string | null>;
    /** @param {string} key @returns {Promise<number>} */
    incr(key: string): Promise<number>;
};
/** @param {Broker} broker @param {string} name of the topics */
export function createSubscriber(broker: Broker, name: string): {
    connect(): Promise<void>;
    /**
     * Also brings what was published before, so nobody has to be first.
     * @param {string} channel @param {(message: string) => void} callback @returns {Promise<void>} when it has begun
     */
    subscribe(channel: string, callback: (message: string) => void): Promise<void>;
    /** @param {string} channel */
    unsubscribe(channel: string): Promise<void>;
};
import type { Broker } from "./broker.js";
