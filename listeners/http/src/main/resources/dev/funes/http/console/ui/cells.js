// Values that several tables show in the same way.
import { html, nothing } from "../lib.js";
import { UNKNOWN, byteRate, bytes, count, duration, rate } from "./format.js";
import { status } from "./layout.js";

/** @import { Column } from "./table.js" */
/** @import { Tone } from "./layout.js" */

/** Lag is highlighted once the oldest unread record is this old, as in the explanation of a group. */
const LATE_MILLIS = 15_000;

/** @type {Record<Api.GroupState, Tone>} */
export const GROUP_TONES = {
  stable: "ok",
  empty: "neutral",
  rebalancing: "info",
  resetting: "info",
  paused: "warning",
};

/** @param {string} state */
export const stateLabel = (state) => state.charAt(0).toUpperCase() + state.slice(1);

/** @param {Api.GroupState} state */
export function groupState(state) {
  return status(stateLabel(state), GROUP_TONES[state] ?? "neutral");
}

/**
 * @param {number | null} lagMillis
 * @returns {Tone | undefined}
 */
export function lagTone(lagMillis) {
  return (lagMillis ?? 0) >= LATE_MILLIS ? "warning" : undefined;
}

/**
 * Dims a figure that is zero or unknown, so that the others stand out.
 * @param {number | null | undefined} value
 * @param {(value: number | null | undefined) => string} [format]
 * @param {Tone} [tone]
 */
export function figure(value, format = count, tone) {
  return html`<span class=${value ? (tone ? `toned ${tone}` : "") : "muted"}>${format(value)}</span>`;
}

/** @type {Column<{lagRecords: number | null, lagMillis: number | null}>[]} */
export const lagColumns = [
  {
    title: "Lag",
    numeric: true,
    sort: "lagRecords",
    cell: (row) => figure(row.lagRecords, count, lagTone(row.lagMillis)),
  },
  {
    title: "Behind by",
    numeric: true,
    sort: "lagMillis",
    cell: (row) => figure(row.lagMillis, (millis) => (millis ? duration(millis) : UNKNOWN), lagTone(row.lagMillis)),
  },
];

/** @type {Column<{rates: Api.Rates | null}>[]} */
export const rateColumns = [
  {
    title: "Produced",
    numeric: true,
    sort: "producedRecords",
    cell: ({ rates }) => traffic(rates?.producedRecords, rates?.producedBytes),
  },
  {
    title: "Fetched",
    numeric: true,
    optional: true,
    sort: "fetchedRecords",
    cell: ({ rates }) => traffic(rates?.fetchedRecords, rates?.fetchedBytes),
  },
];

/**
 * @param {number | undefined} records
 * @param {number | undefined} size
 */
function traffic(records, size) {
  return html`<span title=${size ? byteRate(size) : nothing}>${figure(records, rate)}</span>`;
}

/**
 * The column for what is only in the object store, if any row has something there.
 * @param {{remoteBytes: number | null}[]} rows
 * @returns {Column<{remoteBytes: number | null}>[]}
 */
export function remoteColumns(rows) {
  if (!rows.some((row) => row.remoteBytes)) return [];
  return [{ title: "Remote size", numeric: true, optional: true, cell: (row) => figure(row.remoteBytes, bytes) }];
}

/**
 * A bar for a share of a total. The figure beside it carries the information for screen readers.
 * @param {number} value
 * @param {number} total
 * @param {string} [color] a tone or a line color
 */
export function bar(value, total, color = "neutral") {
  const percent = total > 0 ? Math.min(100, (100 * value) / total) : 0;
  return html`<svg class="bar ${color}" aria-hidden="true"><rect width="${percent.toFixed(1)}%" height="100%" /></svg>`;
}
