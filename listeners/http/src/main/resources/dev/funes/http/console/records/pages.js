// Pages of records in both directions from a position.
import { asApiError, get } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { PREVIEW_BYTES, recordsPath } from "./record.js";
import { filterOf } from "./search.js";

/** @import { ApiError } from "../app/api.js" */
/** @import { Query } from "../app/location.js" */

/**
 * @typedef {{partition: string, from: string, filter: string, search: string, decode?: "auto" | undefined, truncate?: number}} Selection
 * An empty `from` selects the newest records. At most one of `filter` and `search` is set.
 */

const PAGE_RECORDS = 50;
const RETRY_MILLIS = 2000;

// A filter that matches little could scan the whole topic, so the user has to ask for more than this.
const REQUESTS_PER_STEP = 3;

/** The records that one cursor has returned. */
class Scan {
  /** @type {Api.Record[]} */
  records = [];
  scanned = 0;
  hidden = 0;
  more = true;
  /** @type {Query} */
  #position;

  /** @param {Query} range */
  constructor(range) {
    this.#position = range;
  }

  /**
   * @param {string} topic
   * @param {Query} query
   * @param {AbortSignal} signal
   */
  async read(topic, query, signal) {
    /** @type {Api.RecordPage} */
    const page = await get(recordsPath(topic), { ...this.#position, ...query }, signal);
    signal.throwIfAborted();
    this.records.push(...page.records);
    this.scanned += page.scanned;
    this.hidden = page.hidden ?? 0;
    this.more = page.more;
    this.#position = { cursor: page.cursor };
  }
}

export class RecordPages {
  /** 0 is the page at the position. Negative pages hold the records before it. */
  index = 0;
  loading = false;
  /** @type {ApiError | undefined} */
  error;

  #topic;
  #query;
  #closed;
  #ahead;
  #behind;
  #attempt = new AbortController();

  /**
   * @param {string} topic
   * @param {Selection} selection
   * @param {AbortSignal} closed
   */
  constructor(topic, { partition, from, filter, search, decode, truncate = PREVIEW_BYTES }, closed) {
    this.#topic = topic;
    this.#query = { filter: filterOf({ filter, search }), decode, truncate, partial: true };
    this.#closed = closed;
    this.newestFirst = from === "";
    this.#ahead = new Scan({ partition, from, order: this.newestFirst ? "newest" : "oldest" });
    this.#behind = new Scan({ partition, until: from, order: "newest" });
    this.#behind.more = !["", "start", "0"].includes(from);
    void this.fill();
  }

  get records() {
    const records = this.#scanOf(this.index).records.slice(firstOf(this.index), firstOf(this.index) + PAGE_RECORDS);
    return this.index < 0 ? records.reverse() : records;
  }

  /** How many records the node has examined in the direction of this page. */
  get scanned() {
    return this.#scanOf(this.index).scanned;
  }

  /** How many offsets lie in or behind open transactions. */
  get hidden() {
    return this.#ahead.hidden;
  }

  /** Whether this page is not full, and records remain to be scanned. */
  get unfinished() {
    return this.#scanOf(this.index).more && this.records.length < PAGE_RECORDS;
  }

  /** @param {1 | -1} step */
  canTurn(step) {
    const target = this.index + step;
    const { records, more } = this.#scanOf(target);
    return target === 0 || records.length > firstOf(target) || (more && records.length === firstOf(target));
  }

  /** @param {1 | -1} step */
  turn(step) {
    if (!this.canTurn(step)) return;
    this.index += step;
    void this.fill();
  }

  /** Reads until this page is full, the range ends, or the requests of one step are used up. */
  async fill() {
    this.stop();
    const signal = AbortSignal.any([(this.#attempt = new AbortController()).signal, this.#closed]);
    this.loading = true;
    this.error = undefined;
    try {
      for (let i = 0; i < REQUESTS_PER_STEP && this.unfinished; i++) {
        const query = { ...this.#query, limit: PAGE_RECORDS - this.records.length };
        await this.#scanOf(this.index).read(this.#topic, query, signal);
        redraw();
      }
    } catch (error) {
      if (signal.aborted) return;
      this.error = asApiError(error);
    }
    this.loading = false;
    if (this.error?.transient) setTimeout(() => signal.aborted || this.fill(), RETRY_MILLIS);
    redraw();
  }

  stop() {
    this.#attempt.abort();
    this.loading = false;
    redraw();
  }

  /** @param {number} index */
  #scanOf(index) {
    return index < 0 ? this.#behind : this.#ahead;
  }
}

/**
 * The position of a page's first record in its scan.
 * @param {number} index
 */
function firstOf(index) {
  return (index < 0 ? -index - 1 : index) * PAGE_RECORDS;
}
