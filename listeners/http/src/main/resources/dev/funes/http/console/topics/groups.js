// The consumer groups that read a topic.
import { html } from "../lib.js";
import { figure, groupState, lagColumns } from "../ui/cells.js";
import { command } from "../ui/copy.js";
import { rate } from "../ui/format.js";
import { card } from "../ui/layout.js";
import { groupLink } from "../ui/links.js";
import { empty } from "../ui/states.js";
import { table } from "../ui/table.js";

/**
 * @param {Api.Topic} topic
 * @param {import("../ui/list.js").ListState} list
 */
export function groupsCard({ name, groups }, list) {
  if (groups.length === 0) {
    // After "--", a name that starts with a hyphen is not read as an option.
    const example = command(`funes consume --group readers ${name.startsWith("-") ? "-- " : ""}${name}`);
    return card(
      { title: "Consumer groups" },
      empty({
        icon: "group",
        title: "No group reads this topic",
        text: "To start a consumer in a group:",
        content: example,
      }),
    );
  }
  return card(
    { title: "Consumer groups", note: "Their lag on this topic" },
    html`${table({
      label: "Consumer groups",
      rows: groups.slice(list.offset, list.offset + list.limit),
      key: (row) => row.group,
      columns: [
        { title: "Group", cell: (row) => groupLink(row.group) },
        { title: "State", optional: true, cell: (row) => groupState(row.state) },
        { title: "Members", numeric: true, optional: true, cell: (row) => figure(row.memberCount) },
        { title: "Commit rate", numeric: true, optional: true, cell: (row) => figure(row.recordsPerSecond, rate) },
        ...lagColumns,
      ],
    })}
    ${list.pager(groups.length)}`,
  );
}
