// What the pages of groups share.
import { path } from "../app/location.js";
import { html } from "../lib.js";
import { count, duration, rate, UNKNOWN } from "../ui/format.js";

/** @import { Tone } from "../ui/layout.js" */
/** @import { Column } from "../ui/table.js" */

/** @type {Record<Api.GroupState, [string, Tone]>} */
export const STATES = {
  stable: ["Stable", "ok"],
  empty: ["Empty", "neutral"],
  rebalancing: ["Rebalancing", "info"],
  resetting: ["Resetting", "info"],
  paused: ["Paused", "warning"],
};

/** @param {string} group */
export const groupPath = (group) => path`/groups/${group}`;

/** @param {{topic: string, partition: number}} owner */
export const partitionName = ({ topic, partition }) => `${topic}/${partition}`;

/** @param {number | null} offset */
export const offsetText = (offset) => offset ?? html`<span class="muted">none</span>`;

/** @param {number | null} lagMillis */
export const timeBehind = (lagMillis) => (lagMillis === 0 ? "0 s" : duration(lagMillis));

/**
 * The columns for the lag and the rate. A bar compares each lag with the largest in `rows`.
 * @template {{lagRecords: number | null, lagMillis: number | null, recordsPerSecond: number | null}} T
 * @param {T[]} rows
 * @returns {Column<T>[]}
 */
export function lagColumns(rows) {
  const largest = Math.max(1, ...rows.map((row) => row.lagRecords ?? 0));
  /** @param {T} row */
  const lag = ({ lagRecords }) =>
    lagRecords === null
      ? UNKNOWN
      : html`${count(lagRecords)}<svg class="lag-bar optional" aria-hidden="true"><rect width="${lagRecords && Math.max(3, (100 * lagRecords) / largest)}%" height="100%" /></svg>`;
  return [
    { title: "Lag", numeric: true, sort: "lagRecords", cell: lag },
    { title: "Time behind", numeric: true, sort: "lagMillis", cell: (row) => timeBehind(row.lagMillis) },
    { title: "Commit rate", numeric: true, optional: true, cell: (row) => rate(row.recordsPerSecond) },
  ];
}

/**
 * The options of a select element.
 * @param {[string, string][]} choices values and labels
 * @param {string} selected
 */
export function options(choices, selected) {
  return choices.map(([value, label]) => html`<option value=${value} .selected=${value === selected}>${label}</option>`);
}
