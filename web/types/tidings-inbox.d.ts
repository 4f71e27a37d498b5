/**
 * Attributes: `url` of the broker, if this script is from elsewhere; `user`, if nobody has to sign in there.
 * The event `tidings-open` tells which item was clicked.
 */
export class TidingsInbox extends HTMLElement {
    /** @type {Tidings | undefined} what the page gives, or one of its own */
    tidings: Tidings | undefined;
    connectedCallback(): void;
    disconnectedCallback(): void;
    /** Opens or closes the list. */
    toggle(open?: boolean): void;
    #private;
}
export type Item = import("./tidings.js").Item;
import { Tidings } from "./tidings.js";
