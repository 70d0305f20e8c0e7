// An expanded record: its value, key and headers, and what the user can do with it.
import { asApiError } from "../app/api.js";
import { href, path } from "../app/location.js";
import { redraw } from "../app/redraw.js";
import { html, nothing } from "../lib.js";
import { copyButton } from "../ui/copy.js";
import { bytes, dateTime, sentence } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { facts } from "../ui/layout.js";
import { notice } from "../ui/states.js";
import { toastError } from "../ui/toast.js";
import { formatsOf, formatted, inline, visible } from "./content.js";
import { Display } from "./display.js";
import { toHex } from "./format/bytes.js";
import { bytesOf, downloadUrl, keyOf, loadRecord, recordsPath, SHOWN_BYTES, valueOf } from "./record.js";

/** @import { Format } from "./content.js" */
/** @import { Content } from "./record.js" */

const HEADERS_MAX = 200;

export class RecordDetail {
  #record;
  #produceAgain;
  #display;
  #error = "";
  /** @type {Format | undefined} */
  #format;
  /** @type {unknown} Formatting a large value is too slow to repeat on every redraw. */
  #view;

  /**
   * @param {Api.Record} record possibly truncated
   * @param {(record: Api.Record) => unknown} produceAgain
   */
  constructor(record, produceAgain, display = new Display()) {
    this.#display = display;
    this.#record = record;
    this.#produceAgain = produceAgain;
    loadRecord(record, SHOWN_BYTES)
      .then((loaded) => (this.#record = loaded))
      .catch((error) => (this.#error = sentence(asApiError(error).message)))
      .finally(() => this.#show(this.#format));
    void display.prepare(record).then(() => this.#show(this.#format));
  }

  view() {
    return (this.#view ??= html`<div class="record-detail">
      <section aria-label="Value">
        ${decoded(this.#record, this.#display.of(this.#record).value)} ${this.#value()}
      </section>
      <div class="stack">${this.#facts()} ${headers(this.#record.headers)} ${this.#actions()}</div>
    </div>`);
  }

  /** @param {Format | undefined} format */
  #show(format) {
    this.#format = format;
    this.#view = undefined;
    redraw();
  }

  #value() {
    const record = this.#record;
    const value = valueOf(record);
    if (value === null) {
      return html`<h3>Tombstone</h3>
        <p class="muted">This record has no value. It marks its key as deleted.</p>`;
    }
    const shownBytes = bytesOf(value).length;
    const isPrefix = shownBytes < (record.valueBytes ?? 0);
    const formats = formatsOf(value, isPrefix);
    const current = this.#format ?? formats[0];
    const choice = (/** @type {Format} */ format) =>
      html`<button
        type="button"
        class="button small"
        aria-pressed=${format === current}
        @click=${() => this.#show(format)}
      >
        ${format}
      </button>`;
    const fileName = `${record.topic}-${record.partition}-${record.offset}`;
    const truncation = `Showing the first ${bytes(shownBytes)} of ${bytes(record.valueBytes)}. Download the value to see all of it.`;
    return html`<div class="row">
        <h3>Value</h3>
        <span class="muted record-size">${bytes(record.valueBytes)}</span>
        <div class="segments" role="group" aria-label="Format">${formats.map(choice)}</div>
        ${isPrefix ? nothing : copyButton("Copy the value", () => asText(value))}
        <a
          class="button quiet small"
          href=${downloadUrl(record)}
          download=${fileName}
          aria-label="Download the value"
          title="Download the value"
          >${icon("download")}</a
        >
      </div>
      <pre class="record-value" tabindex="0">${formatted(value, current, isPrefix)}</pre>
      ${this.#error ? notice("problem", this.#error) : nothing}
      ${isPrefix ? html`<p class="muted">${truncation}</p>` : nothing}`;
  }

  #facts() {
    const { partition, offset, timestamp, keyBytes = 0, keySchemaId } = this.#record;
    const { key } = this.#display.of(this.#record);
    const isComplete = keySchemaId ? !this.#record.truncated : bytesOf(keyOf(this.#record)).length >= keyBytes;
    const schema = keySchemaId ? html`<span class="muted">(schema id ${keySchemaId})</span>` : nothing;
    const copy = key?.length && isComplete ? copyButton("Copy the key", () => asText(key)) : nothing;
    return facts([
      ["Key", html`<span class="record-text">${inline(key, "null", 4096)}</span> ${schema} ${copy}`],
      ["Position", `Partition ${partition}, offset ${offset}`],
      ["Timestamp", timestamp === -1 ? "None" : dateTime(timestamp, true)],
    ]);
  }

  #actions() {
    const { topic, partition, offset } = this.#record;
    const again = () => loadRecord(this.#record).then(this.#produceAgain, toastError);
    return html`<div class="row">
      <button type="button" class="button small" @click=${again}>${icon("send")} Produce again</button>
      <a
        class="button small"
        href=${href(path`/topics/${topic}/trace`, { by: "position", text: `${partition}:${offset}` })}
        >${icon("exchange")} Trace</a
      >
      <a class="button small" href=${href(recordsPath(topic), { partition, from: offset, expand: true })}
        >Read from here</a
      >
    </div>`;
  }
}

/**
 * @param {Api.Record} record
 * @param {Content} shown the decoded value with its dates
 */
function decoded({ value, decoded: json, decodedBytes = 0, schemaId, decodeProblem }, shown) {
  if (decodeProblem) return notice("warning", ["The value cannot be decoded: ", visible(decodeProblem)]);
  if (json === undefined || json === value) return nothing;
  const shownBytes = bytesOf(json).length;
  const isPrefix = shownBytes < decodedBytes;
  return html`<div class="row">
      <h3>Decoded</h3>
      <span class="muted record-size">with schema id ${schemaId}</span>
      ${isPrefix ? nothing : copyButton("Copy the decoded value", () => json)}
    </div>
    <pre class="record-value" tabindex="0">${formatted(shown ?? json, "JSON", isPrefix)}</pre>
    ${isPrefix ? html`<p class="muted">Showing the first ${bytes(shownBytes)} of ${bytes(decodedBytes)}.</p>` : nothing}`;
}

/** @param {Api.RecordHeader[]} all */
function headers(all) {
  if (all.length === 0) return html`<p class="muted">No headers</p>`;
  const row = (/** @type {Api.RecordHeader} */ header) =>
    html`<dt class="record-text">${visible(header.name)}</dt>
      <dd class="record-text">${inline(valueOf(header), "null", 4096)}</dd>`;
  return html`<section aria-label="Headers">
    <h3>Headers</h3>
    <dl class="facts record-headers">${all.slice(0, HEADERS_MAX).map(row)}</dl>
    ${all.length > HEADERS_MAX ? html`<p class="muted">Showing ${HEADERS_MAX} of ${all.length} headers.</p>` : nothing}
  </section>`;
}

/** @param {NonNullable<Content>} content */
function asText(content) {
  return typeof content === "string" ? content : toHex(content);
}
