// The busiest topics and the groups with the most lag.
import { get } from "../app/api.js";
import { html } from "../lib.js";
import { noTopics } from "../topics/create.js";
import { figure, groupState, lagColumns, rateColumns } from "../ui/cells.js";
import { bytes } from "../ui/format.js";
import { card } from "../ui/layout.js";
import { groupLink, topicLink } from "../ui/links.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";

const TOP = { order: "desc", limit: 5 };

/** @type {import("../app/page.js").PageFunction} */
export function rankings(page) {
  const topics = page.poll((signal) => get("/topics", { sort: "producedRecords", ...TOP }, signal));
  const groups = page.poll((signal) => get("/groups", { sort: "lagRecords", ...TOP }, signal));
  const allTopics = html`<a href="#/topics?sort=producedRecords&order=desc">All topics</a>`;
  const allGroups = html`<a href="#/groups?sort=lagRecords&order=desc">All groups</a>`;
  return () =>
    html`<div class="columns">
      ${card({ title: "Busiest topics", actions: allTopics }, show(topics, busiest))}
      ${card({ title: "Groups with the most lag", actions: allGroups }, show(groups, mostLagging))}
    </div>`;
}

/** @param {Api.TopicList} list */
function busiest({ topics }) {
  if (topics.length === 0) return noTopics();
  return table({
    label: "Busiest topics",
    rows: topics,
    key: (topic) => topic.name,
    columns: [
      { title: "Topic", cell: (topic) => topicLink(topic.name) },
      ...rateColumns,
      { title: "Size", numeric: true, cell: (topic) => figure(topic.sizeBytes, bytes) },
    ],
  });
}

/** @param {Api.GroupList} list */
function mostLagging({ groups }) {
  if (groups.length === 0) {
    return empty({
      icon: "group",
      title: "No consumer groups",
      text: "A group appears when a consumer joins it or commits an offset.",
    });
  }
  return table({
    label: "Groups with the most lag",
    rows: groups,
    key: (group) => group.name,
    columns: [
      { title: "Group", cell: (group) => groupLink(group.name) },
      { title: "State", optional: true, cell: (group) => groupState(group.state) },
      ...lagColumns,
    ],
  });
}
