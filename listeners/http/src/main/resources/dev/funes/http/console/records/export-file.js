// Reads the selected records into the lines of a file.
import { get } from "../app/api.js";
import { parseExact, stringifyExact } from "../app/exact-json.js";
import { redraw } from "../app/redraw.js";
import { bytes, plural } from "../ui/format.js";
import { toHex } from "./format/bytes.js";
import { csvLine } from "./format/csv.js";
import { bytesOf, recordsPath } from "./record.js";
import { filterOf } from "./search.js";

export const RECORDS_MAX = 100_000;
export const BYTES_MAX = 64 * 1024 * 1024;
export const SECONDS_MAX = 60;
const PAGE_RECORDS = 2000;

// Without it, Excel does not read a file as UTF-8.
const BYTE_ORDER_MARK = "\uFEFF";

export class ExportFile {
  /** @type {string[]} */
  lines = [];
  records = 0;
  scanned = 0;
  #bytes = 0;
  #isCsv;
  #display;

  /**
   * @param {string} format "csv" or "jsonl"
   * @param {import("./display.js").Display} display applies only to CSV
   */
  constructor(format, display) {
    this.#isCsv = format === "csv";
    this.#display = display;
    const columns = ["timestamp", "partition", "offset", "key", ...display.fields, "value", "headers"];
    if (this.#isCsv) this.lines.push(BYTE_ORDER_MARK + csvLine(columns));
  }

  /**
   * @param {string} topic
   * @param {import("./pages.js").Selection} selection
   * @param {number} recordsMax
   * @param {AbortSignal} signal
   * @returns {Promise<string | undefined>} the limit that stopped it before the end of the selection
   */
  async read(topic, selection, recordsMax, signal) {
    const { partition, from, decode } = selection;
    const deadline = performance.now() + SECONDS_MAX * 1000;
    /** @type {import("../app/location.js").Query} */
    let position = { partition, from, until: "end", order: from === "" ? "newest" : "oldest" };
    while (this.records < recordsMax) {
      if (performance.now() > deadline) return `${SECONDS_MAX} s`;
      const limit = Math.min(PAGE_RECORDS, recordsMax - this.records);
      /** @type {Api.RecordPage} */
      const page = await get(recordsPath(topic), { ...position, filter: filterOf(selection), decode, limit }, signal, {
        parse: parseExact,
      });
      for (const record of page.records) {
        if (!(await this.#add(record))) return bytes(BYTES_MAX);
      }
      if (!page.more) return undefined;
      position = { cursor: page.cursor };
      this.scanned += Number(page.scanned);
      redraw();
    }
    return plural(recordsMax, "record");
  }

  /** @param {Api.Record} record */
  async #add(record) {
    const line = this.#isCsv ? await this.#row(record) : `${stringifyExact(record)}\n`;
    this.#bytes += bytesOf(line).length;
    if (this.#bytes > BYTES_MAX) return false;
    this.lines.push(line);
    this.records++;
    return true;
  }

  /** @param {Api.Record} record */
  async #row(record) {
    await this.#display.prepare(record);
    const { key, fields, value } = this.#display.of(record);
    const { timestamp, partition, offset, headers } = record;
    const time = timestamp === -1 ? null : (new Date(Number(timestamp)).toJSON() ?? timestamp);
    return csvLine([time, partition, offset, cell(key), ...fields, cell(value), JSON.stringify(headers)]);
  }
}

/** @param {import("./record.js").Content} content */
const cell = (content) => (content instanceof Uint8Array ? `0x${toHex(content).replaceAll(" ", "")}` : content);
