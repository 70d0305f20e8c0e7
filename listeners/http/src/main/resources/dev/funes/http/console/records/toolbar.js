// The form that selects records: position, partitions and a text or a filter.
import { redraw } from "../app/redraw.js";
import { html, keyed, nothing, ref } from "../lib.js";
import { formText } from "../ui/dialog.js";
import { dateTime } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { interpret } from "./search.js";

/** @import { Selection } from "./pages.js" */

const EXAMPLES = [
  ['value.contains("Timeout")', "Case-sensitive text in the value"],
  ['key == "alice"', "One key"],
  ['json.total > 100 && json.to == "DE"', "Fields of a JSON value"],
  ["json.items.exists(i, i.count > 1)", "An element of an array"],
  ['headers.source == "web"', "A header"],
  ['value.matches("(?i)error|exception")', "A regular expression"],
  ["value == null", "Tombstones"],
  ["size(value_bytes) > 100000", "Large values"],
];

const POSITIONS = { newest: "Newest", start: "Oldest", offset: "From offset", time: "From time" };

export class Toolbar {
  #selection;
  #apply;
  #position;
  #showsExamples = false;
  /** @type {HTMLFormElement | undefined} */
  #form;

  /**
   * @param {Selection} selection
   * @param {(selection: Selection) => void} apply
   */
  constructor(selection, apply) {
    this.#selection = selection;
    this.#apply = apply;
    this.#position = positionOf(selection.from);
  }

  /** @param {Selection} selection from the address, which a link may have changed */
  update(selection) {
    this.#selection = selection;
    this.#position = positionOf(selection.from);
    // After the redraw, which gives the fields their new defaults.
    redraw();
    queueMicrotask(() => this.#form?.reset());
  }

  /** @param {{live: boolean, invalidField: unknown}} state */
  view({ live, invalidField }) {
    const { partition, filter, search } = this.#selection;
    const options = Object.entries(POSITIONS).map(
      ([value, label]) => html`<option value=${value} ?selected=${value === this.#position}>${label}</option>`,
    );
    return html`<form
      class="record-form"
      autocomplete="off"
      aria-label="Select records"
      @submit=${this.#submitted}
      ${ref(this.#attached)}
    >
      <div class="toolbar">
        <select name="position" aria-label="Position" ?disabled=${live} @change=${this.#positionChanged}>
          ${options}
        </select>
        ${keyed(this.#position, this.#positionInput())}
        <input
          name="partition"
          class="record-partitions"
          aria-label="Partitions"
          placeholder="All partitions"
          title="Partitions, such as 0,4-7"
          aria-invalid=${invalidField === "partition"}
          value=${partition}
        />
        <label class="search record-filter">
          ${icon(filter ? "filter" : "search")}
          <input
            name="filter"
            class="mono"
            aria-label="Text or filter"
            placeholder="Text, or a filter such as json.total > 100"
            spellcheck="false"
            autocapitalize="off"
            aria-invalid=${invalidField === "filter"}
            value=${filter || search}
          />
        </label>
        <button class="button">Search</button>
        <button type="button" class="button quiet" aria-expanded=${this.#showsExamples} @click=${this.#toggleExamples}>
          Examples ${icon(this.#showsExamples ? "up" : "down")}
        </button>
      </div>
      ${this.#showsExamples ? this.#examples() : nothing}
    </form>`;
  }

  /**
   * What the fields contain, even if the user has not submitted it.
   * @returns {Selection}
   */
  typed() {
    const form = new FormData(this.#form);
    const time = `@${Date.parse(formText(form, "time"))}`;
    const from = { start: "start", offset: formText(form, "offset"), time }[this.#position] ?? "";
    const partition = formText(form, "partition").replace(/\s*([,-])\s*/g, "$1");
    const text = formText(form, "filter");
    const { filter, search } = this.#selection;
    return { from, partition, ...(text === (filter || search) ? { filter, search } : interpret(text)) };
  }

  #attached = (/** @type {Element | undefined} */ element) =>
    (this.#form = /** @type {HTMLFormElement | undefined} */ (element));

  #positionInput() {
    const { from } = this.#selection;
    if (this.#position === "offset") {
      const offset = positionOf(from) === "offset" ? from : "";
      return html`<input
        name="offset"
        class="record-seek"
        aria-label="Offset"
        placeholder="Offset"
        required
        pattern="\\s*-?\\d+\\s*"
        title="An offset, or -100 for the last 100 records of each partition"
        value=${offset}
      />`;
    }
    if (this.#position !== "time") return nothing;
    const millis = /^@\d+$/.test(from) ? Number(from.slice(1)) : Date.now() - 15 * 60_000;
    return html`<input
      name="time"
      type="datetime-local"
      step="1"
      aria-label="Time"
      required
      value=${dateTime(millis).replace(" ", "T")}
    />`;
  }

  #examples() {
    /** @param {string} expression */
    const use = (expression) => (/** @type {{currentTarget: HTMLButtonElement}} */ event) => {
      const input = /** @type {HTMLInputElement} */ (event.currentTarget.form?.elements.namedItem("filter"));
      input.value = expression;
      input.focus();
      this.#toggleExamples();
    };
    return html`<div class="record-examples">
      <p class="muted">
        Plain text is found in keys and values, ignoring case. A filter is a CEL expression over <code>key</code>,
        <code>value</code>, <code>json</code>, <code>headers</code>, <code>timestamp</code>, <code>partition</code> and
        <code>offset</code>. It runs on the server.
      </p>
      ${EXAMPLES.map(
        ([expression, purpose]) =>
          html`<button type="button" @click=${use(expression)}>
            <span class="muted">${purpose}</span><code>${expression}</code>
          </button>`,
      )}
    </div>`;
  }

  #toggleExamples = () => {
    this.#showsExamples = !this.#showsExamples;
    redraw();
  };

  /** @param {{target: HTMLSelectElement}} event */
  #positionChanged = ({ target }) => {
    this.#position = target.value;
    if (target.value === "newest" || target.value === "start") this.#apply(this.typed());
    redraw();
  };

  /** @param {SubmitEvent} event */
  #submitted = (event) => {
    event.preventDefault();
    this.#apply(this.typed());
  };
}

/** @param {string} from */
function positionOf(from) {
  if (from === "" || from === "start") return from || "newest";
  return from.startsWith("@") ? "time" : "offset";
}
