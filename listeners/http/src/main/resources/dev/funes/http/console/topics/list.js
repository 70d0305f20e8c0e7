import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { figure, lagTone, rateColumns, remoteColumns } from "../ui/cells.js";
import { UNKNOWN, bytes, compact, count, duration, plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { pageHeader } from "../ui/layout.js";
import { groupHref, topicHref, topicLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty, notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { createTopic, noTopics } from "./create.js";

const GROUPS_SHOWN_MAX = 3;

/** @type {(rows: Api.TopicSummary[]) => import("../ui/table.js").Column<Api.TopicSummary>[]} */
const columnsOf = (rows) => [
  { title: "Topic", sort: "name", cell: (topic) => topicLink(topic.name) },
  {
    title: "Cleanup",
    optional: true,
    cell: ({ cleanupPolicy }) => html`<span class="muted">${cleanupPolicy || UNKNOWN}</span>`,
  },
  {
    title: "Partitions",
    sort: "partitionCount",
    numeric: true,
    optional: true,
    cell: (topic) => count(topic.partitionCount),
  },
  { title: "Records", sort: "recordCount", numeric: true, optional: true, cell: (topic) => figure(topic.recordCount) },
  { title: "Size", sort: "sizeBytes", numeric: true, optional: true, cell: (topic) => figure(topic.sizeBytes, bytes) },
  ...remoteColumns(rows),
  ...rateColumns.map((column) => ({ ...column, optional: true })),
  { title: "Lag by group", sort: "lagRecords", descending: true, cell: groupLags },
];

/** @type {import("../app/page.js").PageFunction} */
export default function topicList(page) {
  const list = new ListState(page);
  const hideStorage = () => page.query.get("hideStorage") === "true";
  /** @param {{target: HTMLInputElement}} event */
  const toggled = ({ target }) => page.setQuery({ hideStorage: target.checked || null, offset: null });
  /** @type {import("../app/poll.js").Poll<Api.TopicList>} */
  const topics = page.poll((signal) =>
    get("/topics", { search: list.search.trim(), hideStorage: hideStorage() || null, ...list.query }, signal),
  );

  /** @param {Api.TopicList} data */
  function content({ total, stale, topics: rows }) {
    if (total === 0 && hideStorage())
      return empty({ icon: "search", title: "No topic found", text: "The topics of queues and exchanges are hidden." });
    if (total === 0)
      return list.search ? empty({ icon: "search", title: `No topic matches “${list.search}”` }) : noTopics();
    return html`${stale ? notice("warning", "The metadata leader does not respond. This list is what the node last knew.") : nothing}
    ${table({ label: "Topics", columns: columnsOf(rows), rows, key: (topic) => topic.name, list })} ${list.pager(total)}`;
  }

  const create = html`<button type="button" class="button primary" @click=${createTopic}>
    ${icon("plus")}Create topic
  </button>`;
  return () =>
    html`${pageHeader({ title: "Topics", actions: create })}
      <div class="card">
        <div class="toolbar">
          ${list.searchBox("Search topics")}
          <label class="check"
            ><input type="checkbox" .checked=${hideStorage()} @change=${toggled} />Hide the storage of queues and
            exchanges</label
          >
          <span class="muted" role="status">${topics.data ? plural(topics.data.total, "topic") : nothing}</span>
        </div>
        ${show(topics, content)}
      </div>`;
}

/** @param {Api.TopicSummary} topic */
function groupLags({ name, groups }) {
  if (groups.length === 0) return html`<span class="muted">${UNKNOWN}</span>`;
  const hidden = groups.length - GROUPS_SHOWN_MAX;
  return html`<div class="chips">
    ${groups.slice(0, GROUPS_SHOWN_MAX).map(chip)}
    ${hidden > 0 ? html`<a class="muted" href="${topicHref(name)}/groups">${count(hidden)} more</a>` : nothing}
  </div>`;
}

/** @param {Api.TopicGroup} reader */
function chip({ group, state, lagRecords, lagMillis }) {
  const tone = lagTone(lagMillis);
  const lag = lagRecords === null ? "an unknown lag" : `a lag of ${plural(lagRecords, "record")}`;
  return html`<a class="chip ${tone ?? "neutral"}" href=${groupHref(group)} title="${group} is ${state}, with ${lag}">
    <span class="name">${group}</span> <b>${compact(lagRecords)}</b>
    ${tone ? html`<span class="optional">${duration(lagMillis)}</span>` : nothing}
  </a>`;
}
