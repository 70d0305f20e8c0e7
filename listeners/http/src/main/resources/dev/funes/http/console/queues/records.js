// What the lists of waiting records and dead letters share.
import { html, nothing } from "../lib.js";
import { inline } from "../records/content.js";
import { RecordDetail } from "../records/detail.js";
import { openProduceDialog } from "../records/produce.js";
import { PREVIEW_BYTES, keyOf, valueOf } from "../records/record.js";

/** @import { Page } from "../app/page.js" */
/** @import { Column } from "../ui/table.js" */

export const PAGE_QUERY = { limit: 50, truncate: PREVIEW_BYTES, decode: "auto" };

/** @param {Api.Record} record */
export const positionOf = ({ partition, offset }) => `${partition}:${offset}`;

/** @param {Api.Record} record */
export const detailOf = (record) => new RecordDetail(record, (whole) => openProduceDialog(record.topic, whole));

/**
 * @template {Api.Record} T
 * @param {(record: T) => void} show
 * @returns {Column<T>}
 */
export function positionColumn(show) {
  return {
    title: "Record",
    cell: (row) =>
      html`<button type="button" class="link" aria-label="Show ${positionOf(row)}" @click=${() => show(row)}>
        ${positionOf(row)}
      </button>`,
  };
}

/** @param {unknown} content */
const line = (content) => html`<span class="queue-record-text mono">${content}</span>`;

/** @param {Api.DeadLetter | Api.PeekedRecord} record */
const isRemoved = ({ queue }) => "removed" in queue && queue.removed;

/** @type {Column<Api.DeadLetter | Api.PeekedRecord>[]} */
export const contentColumns = [
  { title: "Key", optional: true, cell: (row) => line(inline(keyOf(row), isRemoved(row) ? "removed" : "null", 24)) },
  {
    title: "Value",
    optional: true,
    cell: (row) => line(inline(row.decoded ?? valueOf(row), isRemoved(row) ? "removed" : "tombstone")),
  },
];

/**
 * @param {Page} page
 * @param {string | null} next
 */
export function positionPager(page, next) {
  if (!next && !page.query.get("from")) return nothing;
  return html`<nav class="pager" aria-label="Pages">
    <span></span>
    <button
      type="button"
      class="button small"
      aria-disabled=${!page.query.get("from")}
      @click=${() => page.setQuery({ from: null })}
    >
      First
    </button>
    <button
      type="button"
      class="button small"
      aria-disabled=${!next}
      @click=${() => next && page.setQuery({ from: next })}
    >
      Next
    </button>
  </nav>`;
}
