// The dialog that produces one record.
import { request } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { html, nothing, repeat } from "../lib.js";
import { field, openDialog } from "../ui/dialog.js";
import { icon } from "../ui/icons.js";
import { toast, toastError } from "../ui/toast.js";
import { copyHeaders, partOf, toBatch, valuePartOf } from "./draft.js";
import { Encoding } from "./encoding.js";
import { recordsPath, storedKeyOf, valueOf } from "./record.js";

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
  const { hash } = location;
  const encoding = await Encoding.of(topic).catch(toastError);
  if (!encoding || location.hash !== hash || document.querySelector("dialog")) return undefined;
  encoding.hasOriginal = original !== undefined;
  const stored = original ? valuePartOf(valueOf(original)) : { format: "json", text: "" };
  // Only what the topic can encode again is edited in its decoded form.
  const decoded = encoding.type && encoding.type !== "xsd" ? original?.decoded : undefined;
  const storedKey = partOf(original ? storedKeyOf(original) : null);
  const decodedKey = storedKey.text === null ? null : original?.decodedKey;
  /** @type {Draft} */
  const draft = {
    key: encoding.keySubject && decodedKey !== undefined ? { format: "encoded", text: decodedKey } : storedKey,
    value: decoded === undefined ? stored : { format: "json", text: decoded },
    headers: original ? copyHeaders(original) : [],
    partition: "",
  };
  /** @type {Api.Produced | undefined} */
  let produced;
  await openDialog({
    title: `Produce to ${topic}`,
    submit: "Produce",
    wide: true,
    body: () => [
      keyFields(draft, encoding),
      encoding.keyView(draft.key),
      valueFields(draft.value),
      encoding.view(draft.value),
      headerFields(draft.headers),
    ],
    onSubmit: async () => {
      // An unedited copy keeps its bytes, and with them its schema version and message type.
      const isCopy = draft.value.format === "json" && draft.value.text === decoded;
      const isKeyCopy = draft.key.format === "encoded" && draft.key.text === decodedKey;
      const key = isKeyCopy ? storedKey : draft.key;
      produced = await request("POST", recordsPath(topic), {
        json: await toBatch({ ...draft, key, value: isCopy ? stored : draft.value }, original),
        query: { ...(isCopy ? {} : encoding.query(draft.value)), encodeKey: key.format === "encoded" || undefined },
        contentType: "application/vnd.funes.records+json",
      }).catch((error) => {
        const message = error.message
          .replace(/^records\[0\] (.*?: )in the key: /, "the key $1")
          .replace(/^records\[0\] /, "the value ");
        throw new Error(message, { cause: error });
      });
    },
  });
  const record = produced?.records[0];
  if (!record?.duplicate) return record;
  toast(`Not stored: the record is a duplicate of offset ${record.offset} in partition ${record.partition}.`, {
    tone: "problem",
  });
  return undefined;
}

/**
 * @param {Draft} draft
 * @param {Encoding} encoding
 */
function keyFields(draft, { keySubject }) {
  const { key } = draft;
  const setKey = (/** @type {InputEvent} */ { target }) => (key.text = target.value || null);
  const setPartition = (/** @type {InputEvent} */ { target }) => (draft.partition = target.value);
  return html`<div class="produce-key">
    ${field("Key", html`<input class="mono" placeholder=${key.text === null ? "No key" : "Empty"} spellcheck="false" .defaultValue=${key.text ?? ""} @input=${setKey} />`)}
    ${formatSelect("Key format", key, keySubject ? { encoded: "Schema", ...PART_FORMATS } : PART_FORMATS)}
    ${field("Partition", html`<input inputmode="numeric" placeholder="Automatic" @input=${setPartition} />`)}
  </div>`;
}

/** @param {Part} value */
export function valueFields(value, formats = Object.keys(VALUE_FORMATS)) {
  /** @param {string} format */
  const choose = (format) => {
    value.format = format;
    redraw();
  };
  const choices = Object.entries(VALUE_FORMATS)
    .filter(([format]) => formats.includes(format))
    .map(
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
 * @param {Record<string, string>} formats
 */
function formatSelect(label, part, formats = PART_FORMATS) {
  return html`<select
    aria-label=${label}
    @input=${(/** @type {InputEvent} */ { target }) => (part.format = target.value)}
  >
    ${Object.entries(formats).map(([format, name]) => html`<option value=${format} ?selected=${format === part.format}>${name}</option>`)}
  </select>`;
}
