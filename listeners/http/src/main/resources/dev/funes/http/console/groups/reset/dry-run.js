// The dry run of the reset dialog, and its table.
import { asApiError, request } from "../../app/api.js";
import { redraw } from "../../app/redraw.js";
import { html, nothing } from "../../lib.js";
import { count, plural, sentence, UNKNOWN } from "../../ui/format.js";
import { badge } from "../../ui/layout.js";
import { loading, notice } from "../../ui/states.js";
import { table } from "../../ui/table.js";
import { groupPath, offsetText, partitionName } from "../common.js";

/** @import { ApiError } from "../../app/api.js" */

const TYPING_PAUSE_MILLIS = 200;
const RETRY_MILLIS = 2000;
const ROWS_MAX = 100;

/** The outcome of one reset, without applying it. */
export class DryRun {
  /** @type {Api.ResetResult | undefined} */
  result;
  /** @type {ApiError | undefined} */
  #error;
  #group;
  #cancelled = false;
  /** @type {unknown} Sorting 20,000 partitions is too slow to repeat on every redraw. */
  #table;

  /**
   * @param {string} group
   * @param {Api.Reset} reset
   */
  constructor(group, reset) {
    this.#group = group;
    this.reset = reset;
    setTimeout(() => this.#run(), TYPING_PAUSE_MILLIS);
  }

  cancel() {
    this.#cancelled = true;
  }

  view() {
    if (this.result) return (this.#table ??= resultView(this.result));
    if (!this.#error) return loading();
    // The message for a lost POST warns of a possible change, which a dry run does not make.
    return notice("problem", this.#error.status === 0 ? "The node does not respond." : sentence(this.#error.message));
  }

  async #run() {
    if (this.#cancelled) return;
    try {
      this.result = await request("POST", `${groupPath(this.#group)}/reset`, { json: { ...this.reset, dryRun: true } });
    } catch (error) {
      this.#error = asApiError(error);
      if (this.#error.transient) setTimeout(() => this.#run(), RETRY_MILLIS);
    }
    redraw();
  }
}

/** @param {Api.ResetPartition} row */
export const changes = (row) => row.fromOffset !== row.toOffset;

/**
 * Says what a reset means for the consumers.
 * @param {Api.ResetResult} result
 */
export function effect({ readAgainRecords, skippedRecords }) {
  const again = readAgainRecords > 0 ? [`${plural(readAgainRecords, "record")} will be read again.`] : [];
  const skipped = skippedRecords > 0 ? [`${plural(skippedRecords, "record")} will be skipped.`] : [];
  return [...again, ...skipped].join(" ");
}

/** @param {Api.ResetResult} result */
function resultView(result) {
  const all = result.partitions;
  const changed = all.filter(changes).length;
  const moved = (/** @type {Api.ResetPartition} */ row) =>
    row.readAgainRecords + row.skippedRecords + Number(changes(row));
  const rows = all.length > ROWS_MAX ? all.toSorted((a, b) => moved(b) - moved(a)).slice(0, ROWS_MAX) : all;
  const scope =
    changed === 0
      ? "No offset would change."
      : `The offset changes in ${count(changed)} of ${plural(all.length, "partition")}.`;
  return html`${notice(result.skippedRecords > 0 ? "warning" : "info", html`<b>${effect(result)}</b> ${scope}`)}
  ${all.length > 0 ? html`<div class="boxed-table" tabindex="0">${partitionTable(rows)}</div>` : nothing}
  ${all.length > ROWS_MAX ? html`<p class="muted">Showing the ${ROWS_MAX} partitions that move the most.</p>` : nothing}`;
}

/** @param {Api.ResetPartition[]} rows */
function partitionTable(rows) {
  /** @type {(records: number, tone: string) => unknown} */
  const amount = (records, tone) => (records > 0 ? html`<b class="toned ${tone}">${count(records)}</b>` : UNKNOWN);
  /** @param {Api.ResetPartition} row */
  const to = ({ requestedOffset, toOffset, endOffset }) =>
    html`${requestedOffset === null ? nothing : badge(requestedOffset > endOffset ? "clamped to end" : "clamped to start")}
    ${offsetText(toOffset)}`;
  return table({
    label: "Dry run",
    rows,
    key: partitionName,
    columns: [
      { title: "Partition", cell: (row) => html`<span class="name">${partitionName(row)}</span>` },
      { title: "From", numeric: true, cell: (row) => offsetText(row.fromOffset) },
      { title: "To", numeric: true, cell: to },
      { title: "Read again", numeric: true, cell: (row) => amount(row.readAgainRecords, "info") },
      { title: "Skipped", numeric: true, cell: (row) => amount(row.skippedRecords, "warning") },
    ],
  });
}
