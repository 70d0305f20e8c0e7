import { latest, pollActivity } from "../app/activity.js";
import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { bytes, compact, count, plural } from "../ui/format.js";
import { pageHeader, stats } from "../ui/layout.js";
import { notice, show } from "../ui/states.js";
import { bytesChart, errorsChart, lagChart, latencyChart, rateStats, recordsChart } from "../ui/traffic.js";
import { backupCard } from "./backup.js";
import { health } from "./health.js";
import { movesCard } from "./moves.js";
import { nodesCard } from "./nodes.js";
import { raftGroupList, raftGroupsCard } from "./raft-groups.js";
import { rankings } from "./rankings.js";

/** @type {import("../app/page.js").PageFunction} */
export default function overview(page) {
  const cluster = page.poll((signal) => get("/cluster", {}, signal));
  const activity = pollActivity(page);
  const ranked = rankings(page);
  const list = raftGroupList(page);
  const moves = movesCard(page);
  const backup = backupCard(page);

  /** @param {Api.Cluster} data */
  const everything = (data) =>
    html`${health(data)} ${totals(data, activity.data)}
      <div class="charts">${recordsChart(activity.data)} ${lagChart(activity.data)} ${latencyChart(activity.data)}</div>
      ${nodesCard(data)} ${moves()} ${backup()} ${ranked()} ${raftGroupsCard(data, data.raftGroups, list)}
      <div class="columns">${bytesChart(activity.data)} ${errorsChart(activity.data)}</div>`;

  const limited = () =>
    html`${notice("info", "Health and nodes need the DESCRIBE permission on the cluster. These are the topics, groups and queues that you may see.")}
    ${ranked()}`;

  return () =>
    html`${pageHeader({ title: "Overview", actions: cluster.data ? identity(cluster.data) : nothing })}
    ${cluster.error?.status === 403 ? limited() : show(cluster, everything)}`;
}

/** @param {Api.Cluster} cluster */
function identity({ clusterId, replicationFactor, featureLevel }) {
  return html`<span class="muted optional">
    Cluster ${clusterId} · replication factor ${replicationFactor} · feature level ${featureLevel}
  </span>`;
}

/**
 * @param {Api.Cluster} cluster
 * @param {Api.Activity | undefined} activity
 */
function totals(cluster, activity) {
  const nodes = cluster.nodes.filter((node) => node.duty !== "replaced");
  const down = nodes.filter((node) => !node.reachable).length;
  return stats([
    {
      label: "Nodes",
      value: `${nodes.length - down} of ${nodes.length}`,
      note: down > 0 ? `${down} unreachable` : "all reachable",
      tone: down > 0 ? "problem" : undefined,
    },
    { label: "Topics", value: count(cluster.topicCount), note: plural(cluster.partitionCount, "partition") },
    { label: "Stored", value: bytes(cluster.sizeBytes), note: "per replica" },
    ...rateStats(activity),
    {
      label: "Consumer lag",
      value: compact(latest(activity, "lagRecords")),
      note: cluster.groupCount === null ? "records" : `records in ${plural(cluster.groupCount, "group")}`,
    },
  ]);
}
