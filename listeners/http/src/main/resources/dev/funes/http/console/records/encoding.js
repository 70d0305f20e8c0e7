// How the produce dialog treats a topic with a schema, or with the subjects TOPIC-key and TOPIC-value.
import { get } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { field } from "../ui/dialog.js";
import { visible } from "./content.js";

/** @import { Part } from "./draft.js" */

export class Encoding {
  /** @type {Api.SchemaType | undefined} Unknown if the user may not describe the subject. */
  type;
  keySubject = "";
  hasOriginal = false;
  #subject = "";
  #message = "";

  /**
   * Fails if the topic cannot be described, because it might accept a value that is not encoded.
   * @param {string} topic
   */
  static async of(topic) {
    /** @type {Api.Topic} */
    const { schema, keySubject, valueSubject } = await get(path`/topics/${topic}`);
    const encoding = new Encoding();
    const subject = schema?.subject ?? valueSubject ?? "";
    encoding.#subject = subject;
    encoding.keySubject = keySubject ?? "";
    if (subject) encoding.type = (await get(path`/subjects/${subject}`).catch(() => ({}))).type;
    return encoding;
  }

  /** @param {Part} value */
  #appliesTo({ format, file }) {
    const isDocument = format === "file" ? /\.(json|xml)$/i.test(file?.name ?? "") : ["json", "xml"].includes(format);
    return this.#subject !== "" && isDocument;
  }

  /**
   * The parameters of the request that produces this value.
   * @param {Part} value
   */
  query(value) {
    return this.#appliesTo(value) ? { encode: true, message: this.#message.trim() } : {};
  }

  #version() {
    return this.hasOriginal ? "the original's version if it fits, or else the latest one" : "the latest version";
  }

  /** @param {Part} key */
  keyView({ format }) {
    if (!this.keySubject) return nothing;
    const subject = html`<code>${visible(this.keySubject)}</code>`;
    return format === "encoded"
      ? html`<p class="muted">
          The key is encoded with ${this.#version()} of ${subject}. Type JSON, or a string without quotes.
        </p>`
      : html`<p class="muted">The key is written unchanged, not encoded with ${subject}.</p>`;
  }

  /** @param {Part} value */
  view(value) {
    if (!this.#subject || value.format === "tombstone") return nothing;
    const subject = html`<code>${visible(this.#subject)}</code>`;
    if (!this.#appliesTo(value)) {
      return html`<p class="muted">Only JSON and XML are encoded. Other values must already match ${subject}.</p>`;
    }
    const setMessage = (/** @type {{target: HTMLInputElement}} */ { target }) => (this.#message = target.value);
    const message = html`<input
      class="mono"
      placeholder=${this.hasOriginal ? "That of the original" : "The first in the schema"}
      spellcheck="false"
      .defaultValue=${this.#message}
      @input=${setMessage}
    />`;
    return html`<p class="muted">The value is encoded with ${this.#version()} of ${subject}.</p>
      ${this.type === "protobuf" ? field("Message type", message) : nothing}`;
  }
}
