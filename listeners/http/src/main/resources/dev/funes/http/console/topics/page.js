import { get, request } from "../app/api.js";
import { navigate, path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { mirrorNotice } from "../mirrors/notice.js";
import { queuesTab } from "../queues/list.js";
import { lookupTab } from "../records/lookup.js";
import records from "../records/page.js";
import { schemaTab } from "../schemas/topic.js";
import { traceTab } from "../trace/page.js";
import { confirmAction } from "../ui/dialog.js";
import { impactOf } from "../ui/impact.js";
import { bytes, plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { pageHeader, tabs } from "../ui/layout.js";
import { topicHref } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { failure, notice, show } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { compactedBadge } from "./configs.js";
import { groupsCard } from "./groups.js";
import { partitionsTab } from "./partitions.js";
import { settings } from "./settings.js";
import { summary } from "./summary.js";
import { trimButton } from "./trim.js";

/** @import { PageFunction } from "../app/page.js" */

/** @type {PageFunction} */
export default function topicPage(page) {
  /** @type {import("../app/poll.js").Poll<Api.Topic>} */
  const topic = page.poll((signal) => get(path`/topics/${page.name}`, {}, signal));

  /** @type {import("../app/poll.js").Poll<Api.Explanation>} */
  const explained = page.poll((signal) => get(path`/topics/${page.name}/explanation`, {}, signal), 5000);

  /** @type {import("../app/poll.js").Poll<Api.QueueList>} */
  const queues = page.poll((signal) => get("/queues", { topic: page.name, limit: 1 }, signal), 5000);

  const readOnly = mirrorNotice(page);

  /** @type {PageFunction} */
  const summaryTab = (tab) => {
    const view = summary(tab, explained);
    return () => show(topic, view);
  };
  /** @type {PageFunction} */
  const groupsTab = (tab) => {
    const list = new ListState(tab);
    return () => show(topic, (data) => groupsCard(data, list));
  };
  /** @type {PageFunction} */
  const topicSchemaTab = (tab) => schemaTab(tab, topic);
  /** @type {PageFunction} */
  const settingsTab = (tab) => () => show(topic, (data) => settings(tab, data));

  return () => {
    const { data, error } = topic;
    const header = pageHeader({
      title: page.name,
      parent: { label: "Topics", href: "#/topics" },
      badges: compactedBadge(data?.cleanupPolicy),
      actions: data ? [trimButton(page, data), deleteButton(page, data, queues.data?.total ?? 0)] : nothing,
    });
    const items = [
      { path: "", label: "Overview", start: summaryTab },
      { path: "records", label: "Records", start: records },
      { path: "lookup", label: "Lookup", start: lookupTab },
      { path: "trace", label: "Trace", start: traceTab },
      { path: "partitions", label: "Partitions", count: data?.partitionCount, start: partitionsTab },
      { path: "groups", label: "Groups", count: data?.groups.length, start: groupsTab },
      { path: "queues", label: "Queues", count: queues.data?.total, start: queuesTab },
      { path: "schema", label: "Schema", start: topicSchemaTab },
      { path: "settings", label: "Settings", start: settingsTab },
    ];
    const content =
      error && !error.transient
        ? failure(error)
        : html`${readOnly()} ${heldBack(explained.data)} ${tabs(page, topicHref(page.name), items)}
          ${page.tabContent(items)}`;
    return html`${header} ${content}`;
  };
}

/** @param {Api.Explanation | undefined} explained */
function heldBack(explained) {
  const held =
    explained?.findings.filter(({ code }) => code === "open-transaction" || code === "transaction-ending") ?? [];
  if (held.length === 0) return nothing;
  return notice(
    held.some(({ severity }) => severity !== "ok") ? "warning" : "info",
    html`${held.length === 1 ? "An open transaction holds" : "Open transactions hold"} back the readers of this topic.
      <a href="#/transactions">Show transactions</a>`,
  );
}

/**
 * @param {import("../app/page.js").Page} page
 * @param {Api.Topic} topic
 * @param {number} queueCount
 */
function deleteButton(page, { name, id, recordCount, sizeBytes, remoteBytes, groups }, queueCount) {
  const size = bytes(sizeBytes === null ? null : sizeBytes + (remoteBytes ?? 0));
  const records = recordCount === null ? "its records" : `its ${plural(recordCount, "record")} (${size})`;
  const readers = groups.length > 0 ? ` The topic is read by ${plural(groups.length, "group")}.` : "";
  const queues = queueCount > 0 ? ` It also deletes its ${plural(queueCount, "queue")}.` : "";
  const confirm = () =>
    confirmAction({
      title: `Delete ${name}?`,
      text: `This deletes the topic, ${records} and all committed offsets for it, and cannot be undone.${queues}${readers}`,
      submit: "Delete topic",
      details: impactOf({ action: "delete-topic", name }),
      typed: name,
      action: async () => {
        // The id protects a topic that was re-created under the same name while the dialog was open.
        await request("DELETE", path`/topics/${name}`, { query: { id } });
        toast(`Deleted the topic ${name}.`);
        if (!page.signal.aborted) navigate("/topics");
      },
    });
  return html`<button type="button" class="button destructive" @click=${confirm}>${icon("trash")}Delete topic</button>`;
}
