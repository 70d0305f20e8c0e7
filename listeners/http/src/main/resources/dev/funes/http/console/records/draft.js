// The record that the produce dialog edits, and its conversion to a request.
import { fromHex, toBase64, toHex } from "./format/bytes.js";
import { formatJson } from "./format/json.js";
import { formatXml } from "./format/xml.js";
import { valueOf } from "./record.js";

/** @import { Content } from "./record.js" */

/**
 * A key, a value or a header value. `text` changes only when the user edits it, so a copied record keeps its nulls
 * and the carriage returns that a text field would drop.
 * @typedef {{format: string, text: string | null, file?: File | undefined}} Part
 */

/** @typedef {{key: Part, value: Part, headers: {name: string, value: Part}[], partition: string}} Draft */

// Base64 makes a file a third larger, and a request has at most 4 MiB.
const FILE_BYTES_MAX = 3_000_000;

/**
 * @param {Content} content
 * @returns {Part}
 */
export function partOf(content) {
  return content instanceof Uint8Array ? { format: "hex", text: toHex(content) } : { format: "text", text: content };
}

/**
 * @param {Content} content
 * @returns {Part}
 */
export function valuePartOf(content) {
  if (content === null) return { format: "tombstone", text: null };
  if (typeof content !== "string") return partOf(content);
  return { format: formatJson(content) ? "json" : formatXml(content) ? "xml" : "text", text: content };
}

/**
 * The headers for a new copy of a record. With the original's deduplication id or expiry, a queue would drop it.
 * @param {Api.Record} record
 * @returns {Draft["headers"]}
 */
export function copyHeaders({ headers, timestamp }) {
  return headers
    .filter(({ name }) => name !== "funes-dedup-id")
    .map((header) => {
      const expires = header.name === "funes-expires-at" && timestamp >= 0 && /^\d{1,15}$/.test(header.value ?? "");
      const value = expires ? String(Number(header.value) + Date.now() - timestamp) : valueOf(header);
      return { name: header.name, value: partOf(value) };
    });
}

/**
 * Checks a draft, and throws an error that names the field at fault.
 * @param {Draft} draft
 * @param {Api.Record} [original] its version, message type and union branches are kept
 * @returns {Promise<Api.RecordBatch>}
 */
export async function toBatch({ key, value, headers, partition }, original) {
  if (!/^\d*$/.test(partition.trim())) throw new Error("the partition must be a number, such as 0");
  const named = headers.filter((header) => header.name !== "" || header.value.text);
  if (named.some((header) => header.name === "")) throw new Error("a header has a value but no name");
  const record = {
    ...encode("key", key, "the key"),
    ...(await encodeValue(value)),
    ...(original?.keyOrigin && { keyOrigin: original.keyOrigin }),
    ...(original?.valueOrigin && { valueOrigin: original.valueOrigin }),
    headers: named.map(({ name, value }) => ({ name, ...encode("value", value, `the header ${name}`) })),
    ...(partition.trim() === "" ? {} : { partition: Number(partition) }),
  };
  return { records: [record] };
}

/**
 * @param {Part} part
 * @returns {Promise<{value?: string | null, value_base64?: string}>}
 */
export async function encodeValue({ format, text, file }) {
  if (format === "tombstone") return { value: null };
  if (format === "file") {
    if (!file) throw new Error("choose a file for the value");
    if (file.size > FILE_BYTES_MAX) throw new Error("the file has more than 3,000,000 bytes, the limit of this dialog");
    return { value_base64: toBase64(new Uint8Array(await file.arrayBuffer())) };
  }
  if (format === "json") checkJson(text ?? "");
  if (format === "xml" && !formatXml(text ?? "")) {
    throw new Error("the value is not XML: it needs a root element, and every tag must be closed");
  }
  return encode("value", { format, text: text ?? "" }, "the value");
}

/** @param {string} text */
function checkJson(text) {
  try {
    JSON.parse(text.replace(/^\uFEFF/, ""));
  } catch (error) {
    throw new Error(`the value is not JSON: ${/** @type {Error} */ (error).message}`, { cause: error });
  }
}

/**
 * @param {"key" | "value"} field
 * @param {Part} part
 * @param {string} description
 */
function encode(field, { format, text }, description) {
  return format === "hex" && text !== null
    ? { [`${field}_base64`]: toBase64(fromHex(text, description)) }
    : { [field]: text };
}
