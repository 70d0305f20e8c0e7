import { get, request } from "../app/api.js";
import { href, path } from "../app/location.js";
import { html } from "../lib.js";
import { bar, figure, remoteColumns } from "../ui/cells.js";
import { field, formText, openDialog } from "../ui/dialog.js";
import { bytes, count, offset, plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { card, status } from "../ui/layout.js";
import { nodeLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";

/** @import { Page } from "../app/page.js" */

/** @type {import("../app/page.js").PageFunction} */
export function partitionsTab(page) {
  const list = new ListState(page, { sort: "partition" });
  /** @type {import("../app/poll.js").Poll<Api.PartitionList>} */
  const partitions = page.poll((signal) => get(path`/topics/${page.name}/partitions`, list.query, signal));

  /** @param {Api.PartitionList} data */
  function content({ total, partitions: rows }) {
    const largest = Math.max(...rows.map((row) => row.sizeBytes ?? 0));
    const add = html`<button type="button" class="button small" @click=${() => addPartitions(page, total)}>
      ${icon("plus")}Add partitions
    </button>`;
    return card(
      { title: "Partitions", note: "Select one to read its records", actions: add },
      html`${table({
        label: "Partitions",
        rows,
        key: (row) => row.partition,
        list,
        columns: [
          {
            title: "Partition",
            sort: "partition",
            cell: ({ partition }) =>
              html`<a class="name" href=${href(path`/topics/${page.name}/records`, { partition })}
                >Partition ${partition}</a
              >`,
          },
          {
            title: "Leader",
            sort: "leader",
            cell: ({ leader }) => (leader === null ? status("No leader", "problem") : nodeLink(leader)),
          },
          { title: "Replicas", optional: true, cell: (row) => row.replicas.join(", ") },
          { title: "Raft group", numeric: true, optional: true, cell: (row) => row.raftGroup },
          { title: "Start offset", numeric: true, optional: true, cell: (row) => figure(row.startOffset, offset) },
          { title: "End offset", numeric: true, optional: true, cell: (row) => figure(row.endOffset, offset) },
          { title: "Records", sort: "recordCount", numeric: true, cell: (row) => figure(row.recordCount) },
          {
            title: "Size",
            sort: "sizeBytes",
            numeric: true,
            cell: (row) => html`${figure(row.sizeBytes, bytes)}${bar(row.sizeBytes ?? 0, largest, "blue")}`,
          },
          ...remoteColumns(rows),
        ],
      })}
      ${list.pager(total)}`,
    );
  }

  return () => show(partitions, content);
}

/**
 * @param {Page} page
 * @param {number} current
 */
function addPartitions(page, current) {
  const input = html`<input name="total" type="number" required min=${current + 1} value=${current + 1} />`;
  void openDialog({
    title: `Add partitions to ${page.name}`,
    submit: "Add",
    body: () =>
      html`${field("New total", input, `The topic has ${plural(current, "partition")}.`)}
      ${notice("warning", "Most keys will map to another partition, so their old and new records are not ordered. Partitions cannot be removed.")}`,
    onSubmit: async (form) => {
      const partitionCount = Number(formText(form, "total"));
      await request("PATCH", path`/topics/${page.name}`, { json: { partitionCount } });
      await page.refresh();
      toast(`The topic now has ${count(partitionCount)} partitions.`);
    },
  });
}
