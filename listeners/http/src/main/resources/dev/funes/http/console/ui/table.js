import { html, nothing, repeat } from "../lib.js";
import { icon } from "./icons.js";

/** @import { ListState } from "./list.js" */

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: T) => unknown} cell
 * @property {boolean} [numeric] aligns right, and sorts in descending order first
 * @property {boolean} [descending] sorts in descending order first
 * @property {boolean} [optional] hidden in a narrow window
 * @property {string} [sort] the sort key, if the table has a list state
 */

/**
 * @template T
 * @param {object} table
 * @param {string} table.label for screen readers
 * @param {Column<T>[]} table.columns
 * @param {T[]} table.rows
 * @param {(row: T) => unknown} table.key identifies a row across refreshes
 * @param {ListState} [table.list]
 */
export function table({ label, columns, rows, key, list }) {
  return html`<div class="table-scroll">
    <table class="table" aria-label=${label}>
      <thead>
        <tr>
          ${columns.map((column) => heading(column, list))}
        </tr>
      </thead>
      <tbody>
        ${repeat(
          rows,
          key,
          (row) =>
            html`<tr>
              ${columns.map((column) => html`<td class=${classes(column)}>${column.cell(row)}</td>`)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

/** @param {Column<never>} column */
function classes({ numeric, optional }) {
  return [numeric && "numeric", optional && "optional"].filter(Boolean).join(" ");
}

/**
 * @param {Column<never>} column
 * @param {ListState | undefined} list
 */
function heading(column, list) {
  const { sort, title, numeric = false } = column;
  if (!list || !sort) return html`<th scope="col" class=${classes(column)}>${title}</th>`;
  const current = list.sort === sort;
  const descending = current ? list.descending : (column.descending ?? numeric);
  const order = descending ? "descending" : "ascending";
  return html`<th scope="col" class=${classes(column)} aria-sort=${current ? order : nothing}>
    <button type="button" class="sort" @click=${() => list.sortBy(sort, current ? !descending : descending)}>
      ${title}${icon(descending ? "down" : "up")}
    </button>
  </th>`;
}
