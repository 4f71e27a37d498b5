/** The language around an element, as `Intl` takes it. @param {Element} element */
export function languageOf(element: Element): string;
/**
 * @typedef {{title: string, unread: string, readAll: string, read: string, archive: string, archived: string,
 *   dismiss: string, more: string, empty: string, high: string, critical: string, offline: string, failed: string}} Texts
 */
/** @type {Record<string, Texts>} */
export const texts: Record<string, Texts>;
export function textsIn(language: string): Texts;
export type Texts = {
    title: string;
    unread: string;
    readAll: string;
    read: string;
    archive: string;
    archived: string;
    dismiss: string;
    more: string;
    empty: string;
    high: string;
    critical: string;
    offline: string;
    failed: string;
};
