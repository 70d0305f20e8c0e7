// The Partitions tab of a group: the owner, the committed offset and the lag of each partition.
import { get } from "../app/api.js";
import { href, path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { options } from "../ui/dialog.js";
import { ago, dateTime, UNKNOWN } from "../ui/format.js";
import { badge, card } from "../ui/layout.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { groupPath, progressColumns, offsetText, partitionName } from "./common.js";

/** @import { Page } from "../app/page.js" */
/** @import { Poll } from "../app/poll.js" */

/**
 * @param {Page} page
 * @param {() => Api.Group} current
 */
export function partitionsTab(page, current) {
  const list = new ListState(page, { sort: "partition" });
  const topic = () => page.query.get("topic") ?? "";
  /** @type {Poll<Api.GroupPartitionList>} */
  const partitions = page.poll((signal) =>
    get(`${groupPath(page.name)}/partitions`, { ...list.query, topic: topic() }, signal),
  );
  const setTopic = (/** @type {{target: HTMLSelectElement}} */ { target }) =>
    page.setQuery({ topic: target.value, offset: null });

  /** @param {Api.GroupPartitionList} data */
  const content = ({ total, partitions: rows }) =>
    total === 0
      ? empty({
          icon: "topic",
          title: "No partitions",
          text: "The group has no subscription and no committed offset here.",
        })
      : html`${partitionTable(rows, list)} ${list.pager(total)}`;

  return () => {
    /** @type {[string, string][]} */
    const topics = current().topics.map((row) => [row.topic, row.topic]);
    const actions = html`<select aria-label="Topic" @change=${setTopic}>
      ${options([["", "All topics"], ...topics], topic())}
    </select>`;
    return card(
      { title: "Partitions", note: "A committed offset links to the next record to read.", actions },
      show(partitions, content),
    );
  };
}

/**
 * @param {Api.GroupPartition[]} rows
 * @param {ListState} list
 */
function partitionTable(rows, list) {
  return table({
    label: "Partitions",
    rows,
    list,
    key: partitionName,
    columns: [
      { title: "Partition", sort: "partition", cell: (row) => html`<span class="name">${partitionName(row)}</span>` },
      { title: "Owner", optional: true, cell: owner },
      {
        title: "Last commit",
        optional: true,
        cell: (row) => html`<span title=${dateTime(row.commitTimeMillis)}>${ago(row.commitTimeMillis)}</span>`,
      },
      { title: "Committed", numeric: true, cell: committed },
      { title: "End", numeric: true, optional: true, cell: (row) => row.endOffset ?? UNKNOWN },
      ...progressColumns(rows),
    ],
  });
}

/** @param {Api.GroupPartition} row */
function owner({ memberId, revoking }) {
  if (memberId === null) return html`<span class="muted">Unassigned</span>`;
  return html`<span class="name" title=${memberId}>${memberId}</span>
    ${revoking ? badge("Revoking", "info") : nothing}`;
}

/** @param {Api.GroupPartition} row */
function committed({ topic, partition, committedOffset, outOfRange }) {
  if (committedOffset === null) return offsetText(null);
  const target = href(path`/topics/${topic}/records`, { partition, from: committedOffset });
  return html`${outOfRange ? badge("Out of range", "problem") : nothing} <a href=${target}>${committedOffset}</a>`;
}
