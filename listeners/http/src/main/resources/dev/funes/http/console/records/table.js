// The list of records. A row expands to the whole record.
import { redraw } from "../app/redraw.js";
import { html, nothing, repeat } from "../lib.js";
import { bytes, dateTime, UNKNOWN } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { inline, visible } from "./content.js";
import { RecordDetail } from "./detail.js";
import { idOf, valueOf } from "./record.js";

export class RecordTable {
  /** @type {Map<string, RecordDetail | undefined>} */
  #expanded = new Map();
  #actions;
  #display;

  /**
   * @param {import("./display.js").Display} display
   * @param {{produceAgain: (record: Api.Record) => unknown, onExpand: () => void}} actions
   */
  constructor(display, actions) {
    this.#display = display;
    this.#actions = actions;
  }

  /** @param {string} id of a record that may still be loading */
  expand(id) {
    this.#expanded.set(id, undefined);
  }

  /** @param {string} id */
  #toggle(id) {
    if (!this.#expanded.delete(id)) {
      this.expand(id);
      this.#actions.onExpand();
    }
    redraw();
  }

  /** @param {Api.Record} record */
  #detailOf(record) {
    const id = idOf(record);
    if (this.#expanded.has(id) && !this.#expanded.get(id)) {
      this.#expanded.set(id, new RecordDetail(record, this.#actions.produceAgain, this.#display));
    }
    return this.#expanded.get(id);
  }

  /** @param {Api.Record[]} records */
  view(records) {
    return html`<table class="table records" aria-label="Records" @keydown=${moveFocus}>
      <thead>
        <tr>
          <th scope="col" class="record-time">Timestamp</th>
          <th scope="col" class="record-partition numeric">Partition</th>
          <th scope="col" class="record-offset numeric">Offset</th>
          <th scope="col" class="record-key">Key</th>
          ${this.#display.fields.map((name) => html`<th scope="col" class="record-field" title=${name}>${visible(name)}</th>`)}
          <th scope="col">Value</th>
          <th scope="col" class="record-bytes numeric">Size</th>
        </tr>
      </thead>
      <tbody>
        ${repeat(records, idOf, (record) => this.#row(record))}
      </tbody>
    </table>`;
  }

  /** @param {Api.Record} record */
  #row(record) {
    const { partition, offset, timestamp } = record;
    const detail = this.#detailOf(record);
    const value = valueOf(record);
    const shown = this.#display.of(record);
    /** @param {MouseEvent} event */
    const clicked = ({ target }) => {
      const selectsText = !getSelection()?.isCollapsed && !(target instanceof Element && target.closest("button"));
      if (!selectsText) this.#toggle(idOf(record));
    };
    return html`<tr class="record-row ${detail ? "expanded" : ""}" @click=${clicked}>
        <td class="record-time">
          <button
            type="button"
            class="record-toggle"
            aria-expanded=${Boolean(detail)}
            aria-label="Partition ${partition}, offset ${offset}"
          >
            ${icon(detail ? "down" : "right")}
          </button>
          ${timestamp === -1 ? UNKNOWN : dateTime(timestamp, true)}
        </td>
        <td class="record-partition numeric">${partition}</td>
        <td class="record-offset numeric">${offset}</td>
        <td class="record-key mono">${inline(shown.key, "null")}</td>
        ${shown.fields.map((text, i) => html`<td class="record-field mono" data-name=${this.#display.fields[i]}>${inline(text, shown.isPrefix ? "not loaded" : "missing", 64)}</td>`)}
        <td class="record-preview mono">${inline(shown.value, "tombstone")}</td>
        <td class="record-bytes numeric muted">${value === null ? UNKNOWN : bytes(record.valueBytes)}</td>
      </tr>
      ${
        detail
          ? html`<tr class="record-expansion">
              <td colspan=${6 + shown.fields.length}>${detail.view()}</td>
            </tr>`
          : nothing
      }`;
  }
}

/**
 * Moves between rows with the arrow keys.
 * @param {KeyboardEvent & {target: HTMLElement, currentTarget: HTMLElement}} event
 */
function moveFocus(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step || !event.target.matches(".record-toggle")) return;
  const toggles = /** @type {HTMLElement[]} */ ([...event.currentTarget.querySelectorAll(".record-toggle")]);
  toggles[toggles.indexOf(event.target) + step]?.focus();
  event.preventDefault();
}
