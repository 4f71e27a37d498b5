export class Broker {
    /** @param {BrokerOptions} options */
    constructor({ url, authorization, timeout }: BrokerOptions);
    /**
     * Stores an event once, after those that were given before. What comes while a request is under way shares the next one.
     * @param {NewEvent} event with an `id` or a `key`, by which the broker knows a repeat
     * @returns {Promise<{id: string}>}
     */
    publish(event: NewEvent): Promise<{
        id: string;
    }>;
    /**
     * Asks for JSON, again and again while the broker is away.
     * @param {string} path
     * @param {string} [body] of a POST, which must not mind being repeated
     */
    ask(path: string, body?: string): Promise<any>;
    /**
     * The newest event of a topic, of certain types if any are named.
     * @param {string} topic @param {string[]} types
     * @returns {Promise<StoredEvent | undefined>}
     */
    last(topic: string, ...types: string[]): Promise<StoredEvent | undefined>;
    /**
     * Yields the events of a topic, those that are there and those to come. A gap among them has the type `tidings.gap`.
     * @param {string} topic
     * @param {string} [after] an event's id; without it all of the topic
     * @param {AbortSignal} [signal] ends it
     * @param {() => void} [opened] called when the broker has begun to answer
     * @returns {AsyncGenerator<StoredEvent>}
     */
    follow(topic: string, after?: string, signal?: AbortSignal, opened?: () => void): AsyncGenerator<StoredEvent>;
    #private;
}
export type NewEvent = {
    topic: string;
    type?: string;
    data: string;
    id?: string;
    key?: string;
    ttl?: string;
};
export type StoredEvent = {
    id: string;
    type?: string;
    data: string;
    event_id?: string;
};
export type Waiting = {
    topic: string;
    text: string;
    done: (stored: {
        id: string;
    }) => void;
    failed: (problem: any) => void;
};
export type BrokerOptions = {
    url: string;
    authorization?: string | (() => string | Promise<string>);
    timeout?: number;
};
