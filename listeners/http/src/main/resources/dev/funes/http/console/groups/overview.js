// The first tab of a group: why it lags, its lag over time, its topics and its members.
import { pollActivity } from "../app/activity.js";
import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { lagTone } from "../ui/cells.js";
import { timeChart } from "../ui/chart.js";
import { explanation } from "../ui/explanation.js";
import { ago, compact, count, dateTime, duration, plural, rate, UNKNOWN } from "../ui/format.js";
import { badge, card, stats, status } from "../ui/layout.js";
import { nodeLink, topicLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty } from "../ui/states.js";
import { table } from "../ui/table.js";
import { groupPath, progressColumns } from "./common.js";

/** @import { Activity } from "../app/activity.js" */
/** @import { Page } from "../app/page.js" */
/** @import { Poll } from "../app/poll.js" */

const TOPICS_MAX = 100;

/**
 * @param {Page} page
 * @param {() => Api.Group} current
 */
export function overviewTab(page, current) {
  const base = groupPath(page.name);
  const explained = page.poll((signal) => get(`${base}/explanation`, {}, signal), 5000);
  const activity = pollActivity(page, { group: page.name });
  /** @type {Poll<Api.History>} */
  const resets = page.poll(
    (signal) => get(`${base}/history`, { resetsOnly: true, limit: 20, changesLimit: 0 }, signal),
    5000,
  );
  const memberList = new ListState(page);
  return () => {
    const group = current();
    return html`${explanation(explained)} ${figures(group)} ${charts(activity.data, resets.data?.entries ?? [])}
    ${topics(group.topics)} ${members(group, memberList)}`;
  };
}

/** @param {Api.Group} group */
function figures(group) {
  return stats([
    { label: "Lag", value: count(group.lagRecords), note: "unread records" },
    {
      label: "Behind by",
      value: group.lagMillis ? duration(group.lagMillis) : UNKNOWN,
      tone: lagTone(group.lagMillis),
      note: "oldest unread record",
    },
    { label: "Commit rate", value: rate(group.recordsPerSecond), note: "records, last minute" },
    { label: "Members", value: count(group.members.length), note: html`coordinator: ${nodeLink(group.coordinator)}` },
  ]);
}

/**
 * @param {Activity | undefined} activity
 * @param {Api.HistoryEntry[]} resets
 */
function charts(activity, resets) {
  const markers = resets.map(({ timeMillis, cause }) => ({ timeMillis, label: cause }));
  const shared = { activity, markers };
  return html`<div class="charts">
    ${timeChart({ ...shared, title: "Lag", format: compact, scale: "count", series: [{ name: "lagRecords", label: "Records", color: "amber" }] })}
    ${timeChart({ ...shared, title: "Behind by", format: duration, scale: "millis", series: [{ name: "lagMillis", label: "Age", color: "amber" }] })}
    ${timeChart({ ...shared, title: "Commit rate", format: rate, series: [{ name: "committedRecords", label: "Records", color: "teal" }] })}
  </div>`;
}

/** @param {Api.GroupTopic[]} all */
function topics(all) {
  if (all.length === 0) return nothing;
  const isCut = all.length > TOPICS_MAX;
  const rows = isCut ? all.toSorted((a, b) => (b.lagRecords ?? 0) - (a.lagRecords ?? 0)).slice(0, TOPICS_MAX) : all;
  /** @param {Api.GroupTopic} row */
  const name = ({ topic, outOfRangeCount }) =>
    html`${topicLink(topic)}
    ${outOfRangeCount > 0 ? badge(`${plural(outOfRangeCount, "partition")} out of range`, "problem") : nothing}`;
  return card(
    { title: "Topics", note: isCut ? `The ${TOPICS_MAX} of ${count(all.length)} with the largest lag` : "" },
    table({
      label: "Topics",
      rows,
      key: (row) => row.topic,
      columns: [
        { title: "Topic", cell: name },
        { title: "Partitions", numeric: true, optional: true, cell: (row) => count(row.partitionCount) },
        ...progressColumns(rows),
      ],
    }),
  );
}

/**
 * @param {Api.Group} group
 * @param {ListState} list
 */
function members({ members: all, assignor, generation, kind }, list) {
  if (all.length === 0) {
    return card({ title: "Members" }, empty({ title: "No members", text: "No consumer is reading as this group." }));
  }
  const note = [
    kind === "classic" && "Kafka's classic protocol",
    assignor && `${assignor} assignor`,
    `generation ${generation}`,
  ];
  const text = (/** @type {string | null} */ value) =>
    value ? html`<span class="name" title=${value}>${value}</span>` : UNKNOWN;
  const rows = table({
    label: "Members",
    rows: all.slice(list.offset, list.offset + list.limit),
    key: (member) => member.memberId,
    columns: [
      { title: "Member", cell: (member) => text(member.memberId) },
      { title: "Client", optional: true, cell: (member) => text(member.instanceId ?? member.clientId) },
      { title: "Host", optional: true, cell: (member) => member.host ?? UNKNOWN },
      {
        title: "Connection",
        optional: true,
        cell: (member) => (member.connected ? status("Connected", "ok") : status("Disconnected", "warning")),
      },
      {
        title: "Joined",
        optional: true,
        cell: (member) => html`<span title=${dateTime(member.joinedMillis)}>${ago(member.joinedMillis)}</span>`,
      },
      { title: "Partitions", numeric: true, cell: (member) => count(member.partitionCount) },
      { title: "Lag", numeric: true, cell: (member) => count(member.lagRecords) },
    ],
  });
  return card({ title: "Members", note: note.filter(Boolean).join(" · ") }, html`${rows} ${list.pager(all.length)}`);
}
