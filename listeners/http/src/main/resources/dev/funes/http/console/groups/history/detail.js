// The selected point of a history: who made it, and the offsets that it changed or saved.
import { get } from "../../app/api.js";
import { html, nothing } from "../../lib.js";
import { ago, count, dateTime, UNKNOWN } from "../../ui/format.js";
import { facts } from "../../ui/layout.js";
import { table } from "../../ui/table.js";
import { groupPath, offsetText, partitionName } from "../common.js";

/** @import { Column } from "../../ui/table.js" */
/** @import { Point } from "./model.js" */

/** @typedef {{total: number, rows: Api.OffsetChange[]}} Offsets */

const ROWS_MAX = 100;

/**
 * @param {string} group
 * @param {Point} point
 * @param {AbortSignal} signal
 * @returns {Promise<Offsets>}
 */
export async function loadOffsets(group, point, signal) {
  if (point.kind === "bookmark") {
    /** @type {Api.OffsetList} */
    const { total, offsets } = await get(
      `${groupPath(group)}/offsets`,
      { bookmark: point.bookmark.name, limit: ROWS_MAX },
      signal,
    );
    return { total, rows: offsets.map((row) => ({ ...row, fromOffset: null, toOffset: row.offset })) };
  }
  const { id, changeCount } = point.entry;
  /** @type {Api.History} */
  const { entries } = await get(
    `${groupPath(group)}/history`,
    { before: id + 1, limit: 1, changesLimit: ROWS_MAX },
    signal,
  );
  if (entries[0]?.id !== id) throw new Error("this entry has expired from the history");
  return { total: changeCount, rows: entries[0].changes };
}

/** @param {Point} point */
export function pointFacts(point) {
  /** @type {[string, unknown][]} */
  const items = [
    ["Time", html`${dateTime(point.timeMillis, true)} <span class="aside">${ago(point.timeMillis)}</span>`],
  ];
  if (point.kind !== "bookmark") {
    const { memberId, undoneId, undoneById } = point.entry;
    if (memberId !== null) items.push(["Member", memberId]);
    if (undoneId !== null) items.push(["Reverts", `Entry #${undoneId}`]);
    if (undoneById !== null) items.push(["Undone by", `Entry #${undoneById}`]);
  }
  return facts(items);
}

/**
 * @param {Point} point
 * @param {Offsets} offsets
 */
export function offsetsTable(point, { total, rows }) {
  /** @type {Column<Api.OffsetChange>[]} */
  const [partition, from, to, moved] = [
    { title: "Partition", cell: (row) => html`<span class="name">${partitionName(row)}</span>` },
    { title: "From", numeric: true, cell: (row) => offsetText(row.fromOffset) },
    { title: point.kind === "bookmark" ? "Offset" : "To", numeric: true, cell: (row) => offsetText(row.toOffset) },
    { title: "Change", numeric: true, cell: change },
  ];
  const columns = point.kind === "bookmark" ? [partition, to] : [partition, from, to, moved];
  return html`<div class="boxed-table" tabindex="0">
      ${table({ label: "Offsets", rows, key: partitionName, columns })}
    </div>
    ${total > rows.length ? html`<p class="muted">Showing ${rows.length} of ${count(total)} partitions.</p>` : nothing}`;
}

/** @param {Api.OffsetChange} row */
function change({ fromOffset, toOffset }) {
  if (fromOffset === null || toOffset === null || fromOffset === toOffset) return UNKNOWN;
  return `${toOffset < fromOffset ? "−" : "+"}${count(Math.abs(toOffset - fromOffset))}`;
}
