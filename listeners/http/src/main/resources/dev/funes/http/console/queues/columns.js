// The figures that queues and their partitions share.
import { figure } from "../ui/cells.js";
import { UNKNOWN, count, duration } from "../ui/format.js";

/** @param {number | null | undefined} millis 0 if no record waits */
export const age = (millis) => (millis ? duration(millis) : UNKNOWN);

/** @type {import("../ui/table.js").Column<Api.QueueSummary | Api.QueuePartition>[]} */
export const figureColumns = [
  { title: "Ready", sort: "ready", numeric: true, cell: (row) => figure(row.ready) },
  { title: "Leased", sort: "leased", numeric: true, optional: true, cell: (row) => figure(row.leased) },
  { title: "Delayed", sort: "delayed", numeric: true, optional: true, cell: (row) => figure(row.delayed) },
  { title: "Dead", sort: "dead", numeric: true, cell: (row) => figure(row.dead, count, "warning") },
  {
    title: "Oldest",
    sort: "oldestAgeMillis",
    numeric: true,
    optional: true,
    cell: (row) => figure(row.oldestAgeMillis, age),
  },
];
