// The dialog that produces one record.
import { request } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { html, nothing, repeat } from "../lib.js";
import { field, openDialog } from "../ui/dialog.js";
import { icon } from "../ui/icons.js";
import { partOf, toBatch, valuePartOf } from "./draft.js";
import { Encoding } from "./encoding.js";
import { keyOf, recordsPath, valueOf } from "./record.js";

/** @import { Draft, Part } from "./draft.js" */

/** @typedef {{target: HTMLInputElement}} InputEvent */

const PART_FORMATS = { text: "Text", hex: "Hex" };
const VALUE_FORMATS = { json: "JSON", xml: "XML", ...PART_FORMATS, file: "File", tombstone: "Tombstone" };

/** @type {Record<string, string>} */
const PLACEHOLDERS = { json: '{"id": 1}', xml: '<order id="1"/>', text: "", hex: "ca fe 00 01" };

/**
 * @param {string} topic
 * @param {Api.Record} [original] a complete record to start from
 * @returns {Promise<{partition: number, offset: number} | undefined>} the new record, unless the user cancels
 */
export async function openProduceDialog(topic, original) {
  const encoding = new Encoding(topic);
  const stored = original ? valuePartOf(valueOf(original)) : { format: "json", text: "" };
  const decoded = await editableJson(original, encoding);
  /** @type {Draft} */
  const draft = {
    key: partOf(original ? keyOf(original) : null),
    value: decoded === undefined ? stored : { format: "json", text: decoded },
    headers: (original?.headers ?? []).map((header) => ({ name: header.name, value: partOf(valueOf(header)) })),
    partition: "",
  };
  /** @type {Api.Produced | undefined} */
  let produced;
  await openDialog({
    title: `Produce to ${topic}`,
    submit: "Produce",
    wide: true,
    body: () => [keyFields(draft), valueFields(draft.value), encoding.view(draft.value), headerFields(draft.headers)],
    onSubmit: async () => {
      // An unedited copy keeps its bytes, and with them its schema version and message type.
      const isCopy = draft.value.format === "json" && draft.value.text === decoded;
      produced = await request("POST", recordsPath(topic), {
        json: await toBatch(isCopy ? { ...draft, value: stored } : draft),
        query: isCopy ? {} : await encoding.query(draft.value),
        contentType: "application/vnd.funes.records+json",
      }).catch((error) => {
        throw new Error(error.message.replace(/^records\[0\] /, "the value "), { cause: error });
      });
    },
  });
  return produced?.records[0];
}

/**
 * Returns the decoded value of a record if the topic can encode it again.
 * @param {Api.Record | undefined} record
 * @param {Encoding} encoding
 */
async function editableJson(record, encoding) {
  if (record?.decoded === undefined) return undefined;
  await encoding.loaded;
  return encoding.type && encoding.type !== "xsd" ? record.decoded : undefined;
}

/** @param {Draft} draft */
function keyFields(draft) {
  const { key } = draft;
  const setKey = (/** @type {InputEvent} */ { target }) => (key.text = target.value || null);
  const setPartition = (/** @type {InputEvent} */ { target }) => (draft.partition = target.value);
  return html`<div class="produce-key">
    ${field("Key", html`<input class="mono" placeholder=${key.text === null ? "No key" : "Empty"} spellcheck="false" .defaultValue=${key.text ?? ""} @input=${setKey} />`)}
    ${formatSelect("Key format", key)}
    ${field("Partition", html`<input inputmode="numeric" placeholder="Automatic" @input=${setPartition} />`)}
  </div>`;
}

/** @param {Part} value */
function valueFields(value) {
  /** @param {string} format */
  const choose = (format) => {
    value.format = format;
    redraw();
  };
  const choices = Object.entries(VALUE_FORMATS).map(
    ([format, label]) =>
      html`<button
        type="button"
        class="button small"
        aria-pressed=${format === value.format}
        @click=${() => choose(format)}
      >
        ${label}
      </button>`,
  );
  const setText = (/** @type {InputEvent} */ { target }) => (value.text = target.value);
  const setFile = (/** @type {InputEvent} */ { target }) => (value.file = target.files?.[0]);
  return html`<div class="field">
    <div class="row spread">
      <span class="field-label">Value</span>
      <div class="segments" role="group" aria-label="Value format">${choices}</div>
    </div>
    <textarea
      class="mono"
      rows="11"
      aria-label="Value"
      spellcheck="false"
      autofocus
      ?hidden=${!(value.format in PLACEHOLDERS)}
      placeholder=${PLACEHOLDERS[value.format] ?? ""}
      .defaultValue=${value.text ?? ""}
      @input=${setText}
    ></textarea>
    <input type="file" class="produce-file" aria-label="File" ?hidden=${value.format !== "file"} @input=${setFile} />
    ${value.format === "tombstone" ? html`<p class="produce-file muted">The record has no value. It marks its key as deleted.</p>` : nothing}
  </div>`;
}

/** @param {Draft["headers"]} headers */
function headerFields(headers) {
  const add = () => {
    headers.push({ name: "", value: partOf("") });
    redraw();
    queueMicrotask(() =>
      /** @type {HTMLElement} */ (document.querySelector(".produce-header:last-of-type input")).focus(),
    );
  };
  /** @param {Draft["headers"][number]} header */
  const row = (header) => {
    const setName = (/** @type {InputEvent} */ { target }) => (header.name = target.value);
    const setValue = (/** @type {InputEvent} */ { target }) => (header.value.text = target.value);
    const remove = () => {
      headers.splice(headers.indexOf(header), 1);
      /** @type {HTMLElement} */ (document.querySelector(".produce-add")).focus();
      redraw();
    };
    return html`<div class="produce-header">
      <input
        class="mono"
        aria-label="Header name"
        placeholder="Name"
        spellcheck="false"
        .defaultValue=${header.name}
        @input=${setName}
      />
      <input
        class="mono"
        aria-label="Header value"
        placeholder=${header.value.text === null ? "null" : "Value"}
        spellcheck="false"
        .defaultValue=${header.value.text ?? ""}
        @input=${setValue}
      />
      ${formatSelect("Header format", header.value)}
      <button type="button" class="button quiet" aria-label="Remove the header" @click=${remove}>
        ${icon("close")}
      </button>
    </div>`;
  };
  return html`<div class="field">
    <span class="field-label">Headers</span>
    ${repeat(headers, (header) => header, row)}
    <button type="button" class="button small produce-add" @click=${add}>${icon("plus")} Add a header</button>
  </div>`;
}

/**
 * @param {string} label
 * @param {Part} part
 */
function formatSelect(label, part) {
  return html`<select
    aria-label=${label}
    @input=${(/** @type {InputEvent} */ { target }) => (part.format = target.value)}
  >
    ${Object.entries(PART_FORMATS).map(([format, name]) => html`<option value=${format} ?selected=${format === part.format}>${name}</option>`)}
  </select>`;
}
