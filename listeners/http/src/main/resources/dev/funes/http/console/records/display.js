// How records are shown: the chosen fields, keys as integers, and Avro's dates.
import { toInteger } from "./format/bytes.js";
import { fieldsOf } from "./format/fields.js";
import { bytesOf, keyOf, PREVIEW_BYTES, SHOWN_BYTES, storedKeyOf, valueOf } from "./record.js";
import { schemaDates } from "./schema-dates.js";

/** @import { Content } from "./record.js" */

export const FIELDS_MAX = 8;

/** @param {string} text names separated by commas */
export const fieldNames = (text) =>
  text
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);

export class Display {
  /** @type {WeakMap<Api.Record, {dates: unknown, value: Content, fields: (string | null)[], isPrefix: boolean}>} */
  #values = new WeakMap();

  constructor(query = new URLSearchParams()) {
    this.fields = fieldNames(query.get("fields") ?? "").slice(0, FIELDS_MAX);
    this.keys = ["signed", "unsigned"].find((each) => each === query.get("keys")) ?? "";
    this.dates = query.get("dates") !== "false";
    this.previewBytes = this.fields.length > 0 ? SHOWN_BYTES : PREVIEW_BYTES;
  }

  /**
   * Dates are numbers until their schema has loaded, which causes a redraw.
   * @param {Api.Record} record
   */
  of(record) {
    return { key: this.#key(record), ...this.#value(record) };
  }

  /**
   * Waits for the schemas of a record. Never rejects.
   * @param {Api.Record} record
   */
  async prepare({ schemaId, keySchemaId }) {
    await Promise.all([this.#schema(schemaId)?.loaded, this.#schema(keySchemaId)?.loaded]);
  }

  /** @param {number | undefined} id */
  #schema(id) {
    return this.dates && id !== undefined ? schemaDates(id) : undefined;
  }

  /** @param {Api.Record} record */
  #key(record) {
    const integer = this.keys && toInteger(bytesOf(storedKeyOf(record)), this.keys === "signed");
    if (integer) return integer;
    const { decodedKey = "", keySchemaId } = record;
    const isPrefix = Boolean(record.truncated) && /^[{[]/.test(decodedKey);
    return this.#schema(keySchemaId)?.dates?.apply(decodedKey, isPrefix) ?? keyOf(record);
  }

  /**
   * Scanning the values is too slow to repeat on every redraw.
   * @param {Api.Record} record
   */
  #value(record) {
    const dates = this.#schema(record.schemaId)?.dates;
    const cached = this.#values.get(record);
    if (cached && cached.dates === dates) return cached;
    const content = record.decoded ?? valueOf(record);
    const isPrefix = bytesOf(content).length < (record.decodedBytes ?? record.valueBytes ?? 0);
    const value = dates && record.decoded ? dates.apply(record.decoded, isPrefix) : content;
    const fields = fieldsOf(typeof value === "string" ? value : "", isPrefix, this.fields);
    const shown = { dates, value, fields, isPrefix };
    this.#values.set(record, shown);
    return shown;
  }
}
