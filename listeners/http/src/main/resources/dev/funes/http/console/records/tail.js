// Follows a topic. It reads the event stream with fetch(), because EventSource hides the reason for a rejection.
import { ApiError, apiUrl, get } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { idOf, PREVIEW_BYTES, recordsPath } from "./record.js";
import { filterOf } from "./search.js";

/** @import { Selection } from "./pages.js" */

const RECORDS_MAX = 100;
const EARLIER_RECORDS = 10;
const SHOW_MILLIS = 200;
const RECONNECT_MILLIS = 1000;

export class Tail {
  /** @type {Api.Record[]} The records to show, the last to arrive first. */
  records = [];
  received = 0;
  /** How many records have arrived since the list was last updated. */
  waiting = 0;
  connected = false;
  paused = false;
  /** @type {ApiError | undefined} Why the stream has ended for good. */
  error;

  #topic;
  #query;
  #closed;
  #cursor = "";
  /** @type {string[]} The JSON of the latest waiting records. In a fast stream, most are dropped without parsing. */
  #arrived = [];

  /**
   * @param {string} topic
   * @param {Selection} selection
   * @param {AbortSignal} closed
   */
  constructor(topic, { partition, filter, search, decode, truncate = PREVIEW_BYTES }, closed) {
    this.#topic = topic;
    this.#query = { partition, filter: filterOf({ filter, search }), decode, truncate };
    this.#closed = closed;
    const timer = setInterval(() => this.waiting > 0 && this.#show(), SHOW_MILLIS);
    closed.addEventListener("abort", () => clearInterval(timer));
    void this.#follow();
  }

  /** @param {boolean} paused true keeps the list as it is, while the stream continues */
  pause(paused) {
    this.paused = paused;
    this.#show();
  }

  #show() {
    if (!this.paused) {
      this.#setRecords([...this.#arrived.reverse().map((json) => JSON.parse(json)), ...this.records]);
      this.#arrived = [];
      this.waiting = 0;
    }
    redraw();
  }

  /** @param {Api.Record[]} records may repeat after a reconnection */
  #setRecords(records) {
    this.records = [...new Map(records.map((record) => [idOf(record), record])).values()].slice(0, RECORDS_MAX);
  }

  async #follow() {
    while (!this.#closed.aborted && !this.error) {
      try {
        await this.#read();
      } catch (error) {
        if (error instanceof ApiError && !error.transient) this.error = error;
      }
      this.connected = false;
      redraw();
      await new Promise((resolve) => setTimeout(resolve, RECONNECT_MILLIS));
    }
  }

  async #read() {
    const headers = new Headers({ "X-Requested-With": "funes-console" });
    if (this.#cursor) headers.set("Last-Event-ID", this.#cursor);
    const url = apiUrl(`${recordsPath(this.#topic)}/tail`, this.#query);
    const response = await fetch(url, { headers, signal: this.#closed });
    if (!response.ok || !response.body) throw new ApiError(response.status, await response.json());
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const events = (rest + chunk.value).split("\n\n");
      rest = events.pop() ?? "";
      for (const event of events) this.#receive(event);
      this.#arrived = this.#arrived.slice(-RECORDS_MAX);
    }
  }

  /** @param {string} text the lines of one event */
  #receive(text) {
    const lines = text.split("\n");
    const [event, id, data = ""] = ["event:", "id:", "data:"].map((name) =>
      lines
        .find((line) => line.startsWith(name))
        ?.slice(name.length)
        .trimStart(),
    );
    if (event === "problem") {
      const problem = JSON.parse(data);
      throw new ApiError(problem.status, problem);
    }
    if (event === "record") {
      this.#arrived.push(data);
      this.received++;
      this.waiting++;
    }
    if (event && !this.connected) {
      if (!this.#cursor) void this.#addEarlier();
      this.connected = true;
      redraw();
    }
    this.#cursor = id ?? this.#cursor;
  }

  /** Adds a few earlier records for context. It runs after the stream has started, so that there is no gap. */
  async #addEarlier() {
    const query = { ...this.#query, order: "newest", limit: EARLIER_RECORDS };
    try {
      /** @type {Api.RecordPage} */
      const { records } = await get(recordsPath(this.#topic), query, this.#closed);
      this.#setRecords([...this.records, ...records]);
      redraw();
    } catch (error) {
      // The stream reports any failure that lasts.
      const isUseful = error instanceof ApiError && error.transient && this.received < EARLIER_RECORDS;
      if (isUseful) setTimeout(() => this.#addEarlier(), RECONNECT_MILLIS);
    }
  }
}
