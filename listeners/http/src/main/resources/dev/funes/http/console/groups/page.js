// The page of one consumer group: its header, its actions and its tabs.
import { get, request } from "../app/api.js";
import { navigate } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { GROUP_TONES, stateLabel } from "../ui/cells.js";
import { confirmAction } from "../ui/dialog.js";
import { impactOf } from "../ui/impact.js";
import { icon } from "../ui/icons.js";
import { badge, pageHeader, tabs } from "../ui/layout.js";
import { groupHref } from "../ui/links.js";
import { show } from "../ui/states.js";
import { toast, toastError } from "../ui/toast.js";
import { groupPath } from "./common.js";
import { historyTab } from "./history/tab.js";
import { overviewTab } from "./overview.js";
import { partitionsTab } from "./partitions.js";
import { openResetDialog } from "./reset/dialog.js";

/** @import { Page } from "../app/page.js" */
/** @import { Poll } from "../app/poll.js" */

/** @type {import("../app/page.js").PageFunction} */
export default function groupPage(page) {
  /** @type {Poll<Api.Group>} */
  const group = page.poll((signal) => get(groupPath(page.name), {}, signal));

  /** @param {Api.Group} data */
  function content(data) {
    const partitionCount = data.topics.reduce((sum, topic) => sum + topic.partitionCount, 0);
    // A tab outlives this call, so it reads the poll each time.
    const current = () => group.data ?? data;
    /** @type {{path: string, label: string, count?: number, start: import("../app/page.js").PageFunction}[]} */
    const items = [
      { path: "", label: "Overview", start: (tab) => overviewTab(tab, current) },
      { path: "partitions", label: "Partitions", count: partitionCount, start: (tab) => partitionsTab(tab, current) },
      { path: "history", label: "Offset history", start: (tab) => historyTab(tab, current) },
    ];
    return html`${tabs(page, groupHref(page.name), items)} ${page.tabContent(items)}`;
  }

  return () =>
    html`${pageHeader({
      title: page.name,
      parent: { label: "Groups", href: "#/groups" },
      badges: group.data && badge(stateLabel(group.data.state), GROUP_TONES[group.data.state]),
      actions: group.data && actions(page, group.data),
    })}
    ${show(group, content)}`;
}

/**
 * @param {Page} page
 * @param {Api.Group} group
 */
function actions(page, group) {
  const pause = html`<button
    type="button"
    class="button"
    @click=${() => setPaused(page, !group.paused).catch(toastError)}
  >
    ${icon(group.paused ? "play" : "pause")} ${group.paused ? "Resume" : "Pause"}
  </button>`;
  return html`<button type="button" class="button primary" @click=${() => openResetDialog(page, group)}>
      ${icon("clock")} Reset offsets
    </button>
    ${group.kind === "classic" ? nothing : pause}
    <button type="button" class="button destructive" @click=${() => deleteGroup(page, group)}>
      ${icon("trash")} Delete group
    </button>`;
}

/**
 * @param {Page} page
 * @param {boolean} paused
 */
async function setPaused(page, paused) {
  await request("POST", `${groupPath(page.name)}/${paused ? "pause" : "resume"}`);
  toast(paused ? "Delivery is paused. The members keep their partitions." : "Delivery has resumed.");
  await page.refresh();
}

/**
 * @param {Page} page
 * @param {Api.Group} group
 */
async function deleteGroup(page, { name, members }) {
  const stopFirst = members.length > 0 ? " Its members must be stopped first." : "";
  const deleted = await confirmAction({
    title: "Delete the group",
    text: `This deletes the group's offsets, history and bookmarks, and cannot be undone.${stopFirst}`,
    submit: "Delete group",
    details: impactOf({ action: "delete-group", name }),
    typed: name,
    action: () => request("DELETE", groupPath(name)),
  });
  if (!deleted) return;
  toast(`Deleted the group ${name}.`);
  if (!page.signal.aborted) navigate("/groups");
}
