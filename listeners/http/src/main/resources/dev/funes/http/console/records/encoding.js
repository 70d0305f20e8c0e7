// How the produce dialog treats a topic with a schema.
import { get } from "../app/api.js";
import { path } from "../app/location.js";
import { redraw } from "../app/redraw.js";
import { html, nothing } from "../lib.js";
import { field } from "../ui/dialog.js";
import { visible } from "./content.js";

/** @import { Part } from "./draft.js" */

export class Encoding {
  /** @type {Api.SchemaType | undefined} Unknown if the user may not describe the subject. */
  type;
  #subject = "";
  #message = "";

  /** @param {string} topic */
  constructor(topic) {
    // The node validates the value in any case, so the dialog can do without the schema.
    this.loaded = this.#load(topic).then(redraw, redraw);
  }

  /** @param {string} topic */
  async #load(topic) {
    /** @type {Api.Topic} */
    const { schema } = await get(path`/topics/${topic}`);
    if (!schema) return;
    this.#subject = schema.subject;
    this.type = (await get(path`/subjects/${schema.subject}`)).type;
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
  async query(value) {
    await this.loaded;
    return this.#appliesTo(value) ? { encode: true, message: this.#message.trim() } : {};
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
      placeholder="The first in the schema"
      spellcheck="false"
      .defaultValue=${this.#message}
      @input=${setMessage}
    />`;
    return html`<p class="muted">The value is encoded with the latest version of ${subject}.</p>
      ${this.type === "protobuf" ? field("Message type", message) : nothing}`;
  }
}
