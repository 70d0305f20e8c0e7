// What the pages of groups share.
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { bar, figure, lagColumns, lagTone } from "../ui/cells.js";
import { rate } from "../ui/format.js";

/** @import { Column } from "../ui/table.js" */

/** @param {string} group */
export const groupPath = (group) => path`/groups/${group}`;

/** @param {{topic: string, partition: number}} owner */
export const partitionName = ({ topic, partition }) => `${topic}/${partition}`;

/** @param {number | null} offset */
export const offsetText = (offset) => offset ?? html`<span class="muted">none</span>`;

/**
 * The columns for the lag and the rate. A bar compares each lag with the largest in `rows`.
 * @template {{lagRecords: number | null, lagMillis: number | null, recordsPerSecond: number | null}} T
 * @param {T[]} rows
 * @returns {Column<T>[]}
 */
export function progressColumns(rows) {
  const largest = Math.max(0, ...rows.map((row) => row.lagRecords ?? 0));
  const [lag, behind] = lagColumns;
  return [
    {
      ...lag,
      cell: (row) =>
        html`${lag.cell(row)} ${rows.length > 1 ? bar(row.lagRecords ?? 0, largest, lagTone(row.lagMillis)) : nothing}`,
    },
    behind,
    { title: "Commit rate", numeric: true, optional: true, cell: (row) => figure(row.recordsPerSecond, rate) },
  ];
}
