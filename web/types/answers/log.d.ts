/**
 * What a value looks like in events: JSON as text, so that nothing in it matters on the way, in pieces that fit.
 * @param {unknown} value
 */
export function split(value: unknown): string[];
/** Puts pieces together again. Returns a function that takes events and gives back the value with its last piece. */
export function joiner(): ({ type, data }: StoredEvent) => {
    value: any;
} | undefined;
export function random(): string;
export function escape(id: string): string;
export function isTaken(problem: any): boolean;
export class Log {
    /** @param {Broker} broker @param {string} topic @param {string} ttl */
    constructor(broker: Broker, topic: string, ttl: string);
    broker: Broker;
    topic: string;
    ttl: string;
    /** @param {string[]} types */
    last(...types: string[]): Promise<StoredEvent | undefined>;
    /**
     * The first event of a type, for which it waits a little.
     * @param {string} type @param {string} wait
     * @returns {Promise<StoredEvent | undefined>}
     */
    first(type: string, wait: string): Promise<StoredEvent | undefined>;
    /** The number of what this writer wrote last. */
    get written(): number;
    /** Goes on writing after this event. @param {StoredEvent | undefined} last */
    continueAfter(last: StoredEvent | undefined): void;
    /**
     * Writes a value after what this writer wrote before.
     * @param {string} type
     * @param {unknown} value
     * @returns {Promise<string>} the position after it
     */
    write(type: string, value: unknown): Promise<string>;
    /**
     * Writes what follows from the last event, unless another writer is faster: then it is asked again.
     * @param {(last: StoredEvent | undefined) => any} decide returns a short event, or nothing if none is to be written
     * @returns {Promise<boolean>} whether it has written
     */
    change(decide: (last: StoredEvent | undefined) => any): Promise<boolean>;
    #private;
}
import type { StoredEvent } from "./broker.js";
import type { Broker } from "./broker.js";
