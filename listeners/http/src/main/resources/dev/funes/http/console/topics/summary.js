// The first tab of a topic.
import { pollActivity } from "../app/activity.js";
import { apiUrl } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { lagTone } from "../ui/cells.js";
import { command, curl } from "../ui/copy.js";
import { explanation } from "../ui/explanation.js";
import { UNKNOWN, bytes, compact, count } from "../ui/format.js";
import { stats } from "../ui/layout.js";
import { topicHref } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty } from "../ui/states.js";
import { bytesChart, lagChart, rateStats, recordsChart } from "../ui/traffic.js";
import { configText } from "./configs.js";
import { groupsCard } from "./groups.js";

/**
 * @param {import("../app/page.js").Page} page
 * @param {import("../app/poll.js").Poll<Api.Explanation>} explained
 * @returns {(topic: Api.Topic) => unknown}
 */
export function summary(page, explained) {
  const activity = pollActivity(page, { topic: page.name });
  const list = new ListState(page, { limit: 10 });
  return (topic) =>
    html`${explanation(explained)} ${totals(topic, activity.data)}
      ${topic.recordCount === 0 ? noRecords(topic) : nothing}
      <div class="charts">${recordsChart(activity.data)} ${bytesChart(activity.data)} ${lagChart(activity.data)}</div>
      ${groupsCard(topic, list)}`;
}

/**
 * @param {Api.Topic} topic
 * @param {Api.Activity | undefined} activity
 */
function totals(topic, activity) {
  const leaderless = topic.leaderlessPartitionCount;
  const [slowest] = topic.groups;
  return stats([
    {
      label: "Partitions",
      value: count(topic.partitionCount),
      note: leaderless > 0 ? `${count(leaderless)} without a leader` : "all with a leader",
      tone: leaderless > 0 ? "problem" : undefined,
    },
    { label: "Records", value: compact(topic.recordCount), note: retention(topic) },
    stored(topic),
    ...rateStats(activity),
    {
      label: "Largest lag",
      value: slowest ? compact(slowest.lagRecords) : UNKNOWN,
      note: slowest?.group ?? "no groups",
      tone: lagTone(slowest?.lagMillis ?? null),
    },
  ]);
}

/** @param {Api.Topic} topic */
function stored({ sizeBytes, remoteBytes }) {
  if (sizeBytes === null || !remoteBytes) return { label: "Stored", value: bytes(sizeBytes), note: "per replica" };
  const note = html`${bytes(sizeBytes)} per replica<br />${bytes(remoteBytes)} remote`;
  return { label: "Stored", value: bytes(sizeBytes + remoteBytes), note };
}

/** @param {Api.Topic} topic */
function retention({ configs }) {
  const value = (/** @type {string} */ name) => configs.find((config) => config.name === name)?.value ?? "-1";
  if (configs.length === 0) return "";
  const limits = ["retention.ms", "retention.bytes"]
    .filter((name) => value(name) !== "-1")
    .map((name) => configText(name, value(name)));
  const policy = value("cleanup.policy");
  if (limits.length > 0 && policy.includes("delete")) return `retention: ${limits.join(", ")}`;
  return policy.includes("compact") ? "latest of each key is kept" : "kept forever";
}

/** @param {Api.Topic} topic */
function noRecords({ name, cleanupPolicy }) {
  // A compacted topic rejects records without a key.
  const url = apiUrl(path`/topics/${name}/records`, cleanupPolicy?.includes("compact") ? { key: "greeting" } : {});
  return html`<div class="card">
    ${empty({
      title: "This topic has no records",
      text: html`Produce one in the <a href="${topicHref(name)}/records">Records tab</a>, or from a terminal:`,
      content: command(curl(url, "-H", "Content-Type: text/plain", "-d", "hello")),
    })}
  </div>`;
}
