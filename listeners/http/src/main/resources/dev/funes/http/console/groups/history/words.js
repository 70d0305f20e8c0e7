// The names, colors and descriptions of the points of a history.
import { plural } from "../../ui/format.js";

/** @import { IconName } from "../../ui/icons.js" */
/** @import { Point } from "./model.js" */

/** @type {Record<Point["kind"], {label: string, color: string, icon: IconName}>} */
export const KINDS = {
  commit: { label: "Commit", color: "teal", icon: "check" },
  reset: { label: "Reset", color: "amber", icon: "clock" },
  import: { label: "Import", color: "amber", icon: "download" },
  copy: { label: "Copy", color: "amber", icon: "copy" },
  delete: { label: "Deletion", color: "red", icon: "trash" },
  undo: { label: "Undo", color: "violet", icon: "undo" },
  bookmark: { label: "Bookmark", color: "blue", icon: "bookmark" },
};

/** @param {Point} point */
export function titleOf(point) {
  return point.kind === "bookmark" ? point.bookmark.name : `${KINDS[point.kind].label} #${point.entry.id}`;
}

/** @param {Point} point */
export function summaryOf(point) {
  if (point.kind === "bookmark") return `Bookmark of ${plural(point.bookmark.partitionCount, "partition")}`;
  const { forwardRecords, backwardRecords, changeCount } = point.entry;
  const moves = [
    backwardRecords > 0 && `${plural(backwardRecords, "record")} back`,
    forwardRecords > 0 && `${plural(forwardRecords, "record")} forward`,
  ];
  return `${moves.filter(Boolean).join(", ") || "Offsets changed"} in ${plural(changeCount, "partition")}`;
}
