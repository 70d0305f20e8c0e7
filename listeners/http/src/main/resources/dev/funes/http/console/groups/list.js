// The list of consumer groups.
import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { figure, GROUP_TONES, groupState, stateLabel } from "../ui/cells.js";
import { command } from "../ui/copy.js";
import { options } from "../ui/dialog.js";
import { count, plural } from "../ui/format.js";
import { pageHeader } from "../ui/layout.js";
import { groupLink, topicLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty, notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { progressColumns } from "./common.js";

/** @import { Poll } from "../app/poll.js" */

const TOPICS_SHOWN = 2;

/** @type {import("../app/page.js").PageFunction} */
export default function groupList(page) {
  const list = new ListState(page);
  const state = () => page.query.get("state") ?? "";
  /** @type {Poll<Api.GroupList>} */
  const groups = page.poll((signal) => get("/groups", { ...list.query, search: list.search, state: state() }, signal));
  /** @type {[string, string][]} */
  const states = Object.keys(GROUP_TONES).map((name) => [name, stateLabel(name)]);
  const setState = (/** @type {{target: HTMLSelectElement}} */ { target }) =>
    page.setQuery({ state: target.value, offset: null });

  /** @param {Api.GroupList} data */
  const content = (data) =>
    html`${data.stale ? notice("warning", "A coordinator did not respond. The list may be incomplete or out of date.") : nothing}
    ${data.total > 0 ? groupTable(data.groups, list) : noGroups(Boolean(list.search || state()))}
    ${list.pager(data.total)}`;

  return () =>
    html`${pageHeader({ title: "Groups" })}
      <section class="card">
        <div class="toolbar">
          ${list.searchBox("Search groups")}
          <select aria-label="State" @change=${setState}>
            ${options([["", "All states"], ...states], state())}
          </select>
          <span class="muted">${groups.data ? plural(groups.data.total, "group") : nothing}</span>
        </div>
        ${show(groups, content)}
      </section>`;
}

/**
 * @param {Api.GroupSummary[]} rows
 * @param {ListState} list
 */
function groupTable(rows, list) {
  return table({
    label: "Groups",
    rows,
    list,
    key: (group) => group.name,
    columns: [
      { title: "Group", sort: "name", cell: (group) => groupLink(group.name) },
      { title: "State", sort: "state", cell: (group) => groupState(group.state) },
      { title: "Topics", optional: true, cell: (group) => topics(group.topics) },
      {
        title: "Members",
        sort: "memberCount",
        numeric: true,
        optional: true,
        cell: (group) => figure(group.memberCount),
      },
      ...progressColumns(rows),
    ],
  });
}

/** @param {string[]} names */
function topics(names) {
  const more =
    names.length > TOPICS_SHOWN ? html`<span class="muted">+${count(names.length - TOPICS_SHOWN)}</span>` : nothing;
  return html`<span class="group-topics">${names.slice(0, TOPICS_SHOWN).map(topicLink)}${more}</span>`;
}

/** @param {boolean} isFiltered */
function noGroups(isFiltered) {
  if (isFiltered) return empty({ icon: "search", title: "No group matches", text: "Try another name or state." });
  return empty({
    icon: "group",
    title: "No consumer groups",
    text: "A group appears when a consumer joins it or commits an offset:",
    content: command("funes consume TOPIC --group NAME"),
  });
}
