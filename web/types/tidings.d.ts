/** Whether a topic fits a pattern: docs/http.md. @param {string} pattern @param {string} topic */
export function fits(pattern: string, topic: string): boolean;
/** The connection of a page to a broker. The event `state` tells that `state` has changed. */
export class Tidings extends EventTarget {
    /** @param {Options} [options] */
    constructor(options?: Options);
    /** "connecting", "connected" or "disconnected" */
    state: string;
    /** The broker's time, in ms. */
    now(): number;
    /**
     * Calls `handler` with each event of these topics and patterns from now on.
     * @param {string | string[]} topics
     * @param {(event: TidingsEvent) => void} handler
     * @param {(gap?: Gap) => void} [refresh] called at the beginning and after each gap: load what you show
     * @returns {() => void} ends it
     */
    subscribe(topics: string | string[], handler: (event: TidingsEvent) => void, refresh?: (gap?: Gap) => void): () => void;
    /**
     * Publishes an event once, however often it has to be sent. Rejects with what the broker says against it.
     * @param {string | string[]} topics
     * @param {any} data
     * @param {{type?: string, ttl?: string, ack?: string, id?: string, key?: string}} [more]
     */
    publish(topics: string | string[], data: any, more?: {
        type?: string;
        ttl?: string;
        ack?: string;
        id?: string;
        key?: string;
    }): Promise<any>;
    /** The signed-in user's mailbox. @param {State[]} [states] of the items that it lists */
    mailbox(states?: State[]): Mailbox;
    /**
     * Tells who listens to a topic, now and whenever that changes.
     * @param {string} topic
     * @param {(users: Map<string, any>) => void} show gets their names, and what is shown of them
     * @returns {() => void} ends it
     */
    presence(topic: string, show: (users: Map<string, any>) => void): () => void;
    /**
     * Asks the broker for JSON, and again for half a minute while it is away.
     * @param {string} path
     * @param {any} [body] of a POST, which must not mind being repeated
     */
    ask(path: string, body?: any): Promise<any>;
    /** Ends all subscriptions. */
    close(): void;
    #private;
}
/** A user's mailbox as it is, whichever tab or device changes it. The event `change` tells that it did. */
export class Mailbox extends EventTarget {
    /** @param {Tidings} tidings @param {State[]} [states] */
    constructor(tidings: Tidings, states?: State[]);
    /** @type {Item[]} the newest first */
    items: Item[];
    /** @type {Record<string, number>} of all items, also those that are not listed */
    counts: Record<string, number>;
    /** Whether there are more items than listed. */
    more: boolean;
    /** Lists more items. */
    loadMore(): Promise<void>;
    /** Changes items, or all. @param {"seen" | "read" | "archive" | "dismiss" | "clear"} action @param {string[]} [ids] */
    change(action: "seen" | "read" | "archive" | "dismiss" | "clear", ids?: string[]): Promise<any>;
    close(): void;
    /** Reads the list anew. */
    load(): Promise<void>;
    #private;
}
export type TidingsEvent = {
    id: string | null;
    topic: string;
    topics: string[];
    type: string;
    time: string;
    data: any;
    expires?: string;
    event_id?: string;
    encoding?: string;
    title?: string;
    message?: string;
    priority?: string;
};
/**
 * events that are missing
 */
export type Gap = {
    reason: string;
    topics: string[];
    from: string | null;
    to: string;
};
export type Options = {
    url?: string;
    token?: () => any;
    user?: string;
    credentials?: RequestCredentials;
};
export type Subscription = {
    topics: string[];
    handler: (event: TidingsEvent) => void;
    refresh?: (gap?: Gap) => void;
    position?: string;
    seen: Set<string>;
    refused?: boolean;
};
/**
 * what the stream has brought since `after`
 */
export type News = {
    from: string;
    state: string;
    user: string;
    topics: string[];
    events: any[];
    after?: string;
    position?: string;
};
export type State = "unread" | "seen" | "read" | "archived";
export type Item = {
    id: string;
    type: string;
    title: string;
    message: string;
    priority: string;
    created: string;
    expires?: string;
    data: any;
    state: State;
};
