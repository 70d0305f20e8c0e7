import { html, nothing } from "../lib.js";
import { figure } from "../ui/cells.js";
import { bytes, count } from "../ui/format.js";
import { card, status } from "../ui/layout.js";
import { nodeLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { table } from "../ui/table.js";

/** @param {import("../app/page.js").Page} page */
export function raftGroupList(page) {
  return new ListState(page, { limit: 16 });
}

/**
 * Lists Raft groups by id, those without a leader first.
 * @param {Api.Cluster} cluster
 * @param {Api.RaftGroup[]} groups
 * @param {ListState} list
 */
export function raftGroupsCard({ nodes }, groups, list) {
  const unreachable = new Set(nodes.filter((node) => !node.reachable).map((node) => node.id));
  const sorted = groups.toSorted((a, b) => Number(b.leader === null) - Number(a.leader === null) || a.id - b.id);
  return card(
    { title: "Raft groups", note: "Each replicates a share of the partitions" },
    html`${table({
      label: "Raft groups",
      rows: sorted.slice(list.offset, list.offset + list.limit),
      key: (group) => group.id,
      columns: [
        {
          title: "Group",
          cell: ({ id }) => html`${id} ${id === 0 ? html`<span class="aside optional">metadata</span>` : nothing}`,
        },
        { title: "Leader", cell: leader },
        { title: "Followers", cell: (group) => followers(group, unreachable) },
        { title: "Partitions", numeric: true, optional: true, cell: (group) => figure(group.partitionCount) },
        { title: "Term", numeric: true, optional: true, cell: (group) => count(group.term) },
      ],
    })}
    ${list.pager(groups.length)}`,
  );
}

/** @param {Api.RaftGroup} group */
function leader({ leader: id, preferredLeader }) {
  if (id === null) return status("No leader", "problem");
  const displaced = preferredLeader !== null && preferredLeader !== id;
  return html`${nodeLink(id)}
  ${displaced ? html`<span class="aside optional">prefers node ${preferredLeader}</span>` : nothing}`;
}

/**
 * @param {Api.RaftGroup} group
 * @param {Set<number>} unreachable
 */
function followers({ leader: leaderId, replicas, listeners, change }, unreachable) {
  // There may be a hundred listeners, so those without a problem share one line.
  const healthy = replicas.filter(
    (replica) => listeners.includes(replica.nodeId) && progress(replica, unreachable.has(replica.nodeId))[1] === "ok",
  );
  const summary = `${count(healthy.length)} non-voting ${healthy.length === 1 ? "listener" : "listeners"}`;
  const items = replicas
    .filter((replica) => replica.nodeId !== leaderId && !healthy.includes(replica))
    .sort((a, b) => a.nodeId - b.nodeId)
    .map((replica) => {
      const [text, tone] = progress(replica, unreachable.has(replica.nodeId));
      return html`<li>
        ${status(html`Node ${replica.nodeId}: <span class=${tone === "ok" ? "muted" : ""}>${text}</span>`, tone)}
      </li>`;
    });
  return html`<ul class="followers">
    ${items} ${healthy.length > 0 ? html`<li>${status(summary, "ok")}</li>` : nothing}
    ${change ? html`<li>${status(change, "info")}</li>` : nothing}
  </ul>`;
}

/**
 * @param {Api.RaftReplica} replica
 * @param {boolean} unreachable
 * @returns {[string, import("../ui/layout.js").Tone]}
 */
function progress({ lagEntries, stall, copying }, unreachable) {
  if (unreachable) return ["unreachable", "problem"];
  if (copying) return [`has copied ${bytes(copying.doneBytes)} of ${bytes(copying.totalBytes)}`, "info"];
  if (stall) return [`stalled: ${stall}`, "warning"];
  if (lagEntries === null) return ["lag unknown", "neutral"];
  return [
    lagEntries === 0 ? "caught up" : `${count(lagEntries)} ${lagEntries === 1 ? "entry" : "entries"} behind`,
    "ok",
  ];
}
