import { keyed } from "../lib.js";
import { notFound } from "../ui/states.js";
import { currentLocation, href } from "./location.js";
import { Poll } from "./poll.js";
import { redraw } from "./redraw.js";

/** @import { Query } from "./location.js" */
/** @import { View } from "./redraw.js" */

/** @typedef {(page: Page) => View} PageFunction Starts a page or a tab, and returns its view. */

/** What a page or a tab needs from the console. It lives until the user leaves that page or tab. */
export class Page {
  #controller = new AbortController();
  /** @type {(() => void)[]} */
  #queryListeners = [];
  /** @type {Poll<unknown>[]} */
  #polls = [];
  /** @type {{name: string, page: Page, view: View} | undefined} */
  #tab;
  #parent;

  /**
   * @param {string} name the ":name" segment of the route, or ""
   * @param {Page} [parent] the page that contains this tab
   */
  constructor(name, parent) {
    this.name = name;
    this.#parent = parent;
    /** Aborted when the user leaves. */
    this.signal = this.#controller.signal;
  }

  /** The query of the current address. */
  get query() {
    return currentLocation().query;
  }

  /** The path segment after the name; "" for the first tab. */
  get tab() {
    return currentLocation().segments[2] ?? "";
  }

  /**
   * Changes query parameters without adding to the browser's history. A null or empty value removes one.
   * @param {Query} changes
   */
  setQuery(changes) {
    if (this.signal.aborted) return;
    const { path, query } = currentLocation();
    history.replaceState(null, "", href(path, { ...Object.fromEntries(query), ...changes }));
    this.queryChanged();
  }

  /** @param {() => void} listener called when the query changes, by setQuery() or by a link */
  onQuery(listener) {
    this.#queryListeners.push(listener);
  }

  /**
   * Loads data now, periodically, and when the query changes.
   * @template T
   * @param {(signal: AbortSignal) => Promise<T>} load
   * @param {number} [everyMillis] 0 turns the periodic loading off
   * @returns {Poll<T>}
   */
  poll(load, everyMillis = 2000) {
    const poll = new Poll(load, everyMillis, this.signal);
    this.#polls.push(poll);
    this.onQuery(() => void poll.refresh());
    return poll;
  }

  /**
   * Reloads every poll of the page and of its tab, for example after a change.
   * @returns {Promise<unknown>}
   */
  refresh() {
    if (this.#parent) return this.#parent.refresh();
    const polls = [...this.#polls, ...(this.#tab ? this.#tab.page.#polls : [])];
    return Promise.all(polls.map((poll) => poll.refresh()));
  }

  /**
   * Renders the current tab, and starts it with a Page of its own when the user switches to it.
   * @param {{path: string, start: PageFunction}[]} tabs
   */
  tabContent(tabs) {
    if (this.#tab?.name !== this.tab) {
      this.#tab?.page.close();
      const page = new Page(this.name, this);
      this.#tab = { name: this.tab, page, view: tabs.find((tab) => tab.path === this.tab)?.start(page) ?? notFound };
    }
    return keyed(this.#tab, this.#tab.view());
  }

  queryChanged() {
    for (const listener of this.#queryListeners) listener();
    if (this.#tab?.name === this.tab) this.#tab.page.queryChanged();
    redraw();
  }

  close() {
    this.#tab?.page.close();
    this.#controller.abort();
  }
}
