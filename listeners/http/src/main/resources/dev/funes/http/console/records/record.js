// The parts of a record, and the requests for a single record.
import { apiUrl, get } from "../app/api.js";
import { path } from "../app/location.js";
import { fromBase64 } from "./format/bytes.js";

/** @typedef {string | Uint8Array | null} Content A key, a value or a header value. It is bytes if it is not UTF-8. */

/** A list shows one line of each record, so it asks for no more than this. */
export const PREVIEW_BYTES = 1024;

/** How much of a value an expanded record shows, and a list searches for its chosen fields. */
export const SHOWN_BYTES = 64 * 1024;

/** @param {string} topic */
export const recordsPath = (topic) => path`/topics/${topic}/records`;

/** @param {Api.Record} record */
export const idOf = (record) => `${record.partition}/${record.offset}`;

/**
 * A key that starts with a zero byte is binary, such as a number, even if it is valid UTF-8.
 * @param {Api.Record | Api.TracedRecord} record
 * @returns {Content}
 */
export function storedKeyOf({ key = null, key_base64 }) {
  if (key_base64) return fromBase64(key_base64);
  return key?.startsWith("\0") ? bytesOf(key) : key;
}

/**
 * @param {Api.Record | Api.TracedRecord} record
 * @returns {Content}
 */
export const keyOf = (record) => record.decodedKey ?? storedKeyOf(record);

/**
 * @param {Api.Record | Api.TracedRecord | Api.RecordHeader} owner
 * @returns {Content}
 */
export const valueOf = (owner) => (owner.value_base64 ? fromBase64(owner.value_base64) : (owner.value ?? null));

/**
 * The parameter `decode` of the request that returned a record.
 * @param {Api.Record} record
 */
const decodeOf = (record) =>
  ["decoded", "decodedKey", "decodeProblem"].some((field) => field in record) ? "auto" : undefined;

/** @param {Content} content */
export const bytesOf = (content) => (content instanceof Uint8Array ? content : new TextEncoder().encode(content ?? ""));

/** @param {Api.Record} record */
export const downloadUrl = ({ topic, partition, offset }) =>
  apiUrl(path`/topics/${topic}/partitions/${partition}/records/${offset}/value`);

/**
 * Returns a record with up to `truncate` bytes of each part, or with all of them.
 * @param {Api.Record} record
 * @param {number} [truncate]
 * @returns {Promise<Api.Record>}
 */
export async function loadRecord(record, truncate) {
  if (!record.truncated) return record;
  const { topic, partition, offset } = record;
  const query = { partition, from: offset, until: offset + 1, truncate, decode: decodeOf(record) };
  /** @type {Api.RecordPage} */
  const { records } = await get(recordsPath(topic), query);
  if (records[0]?.offset !== offset) throw new Error(`the record at offset ${offset} has been deleted`);
  return records[0];
}
