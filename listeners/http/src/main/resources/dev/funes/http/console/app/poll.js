import { asApiError } from "./api.js";
import { redraw } from "./redraw.js";

/** @import { ApiError } from "./api.js" */

/**
 * Data that is loaded repeatedly while the browser tab is visible. A transient failure keeps the last data.
 * @template T
 */
export class Poll {
  /** @type {T | undefined} */
  data;
  /** @type {ApiError | undefined} The failure of the latest attempt. */
  error;
  loadedMillis = 0;

  #load;
  #everyMillis;
  #stopped;
  #attempt = new AbortController();
  #timer = 0;
  #due = false;

  /**
   * @param {(signal: AbortSignal) => Promise<T>} load
   * @param {number} everyMillis the pause between attempts; 0 loads only on refresh()
   * @param {AbortSignal} stopped
   */
  constructor(load, everyMillis, stopped) {
    this.#load = load;
    this.#everyMillis = everyMillis;
    this.#stopped = stopped;
    stopped.addEventListener("abort", () => this.#cancel());
    document.addEventListener("visibilitychange", () => this.#due && this.#refreshIfVisible(), { signal: stopped });
    queueMicrotask(() => void this.refresh());
  }

  /** Loads now, and discards the attempt in flight. Never rejects. */
  async refresh() {
    this.#cancel();
    if (this.#stopped.aborted) return;
    const { signal } = (this.#attempt = new AbortController());
    try {
      const data = await this.#load(signal);
      if (signal.aborted) return;
      this.data = data;
      this.error = undefined;
      this.loadedMillis = Date.now();
    } catch (error) {
      if (signal.aborted) return;
      this.error = asApiError(error);
      if (!this.error.transient) this.data = undefined;
    }
    // The node logs each denied request, so a denied poll is not repeated.
    if (this.#everyMillis > 0 && this.error?.status !== 403) {
      this.#timer = window.setTimeout(() => this.#refreshIfVisible(), this.#everyMillis);
    }
    redraw();
  }

  #refreshIfVisible() {
    this.#due = true;
    if (!document.hidden) void this.refresh();
  }

  #cancel() {
    this.#due = false;
    this.#attempt.abort();
    clearTimeout(this.#timer);
  }
}
