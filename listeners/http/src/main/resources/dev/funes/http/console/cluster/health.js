import { connection } from "../app/api.js";
import { findingsPanel } from "../ui/explanation.js";
import { plural } from "../ui/format.js";

const LINES_MAX = 6;

/**
 * Says in words whether the cluster is healthy, and why not.
 * @param {Api.Cluster} cluster
 */
export function health({ healthy, problems, warnings, movesLeft, raftGroups }) {
  if (connection.lost) {
    const summary = "The health of the cluster is unknown while this node does not respond";
    return findingsPanel({ severity: "warning", summary, findings: [] }, "Health");
  }
  const lines = [...problems, ...warnings];
  if (lines.length > LINES_MAX + 1) {
    lines.splice(LINES_MAX, Infinity, `${lines.length - LINES_MAX} more; 'funes cluster status' lists them all`);
  }
  // Without a leader, the replicas of a Raft group are unknown, and it counts as a move.
  if (movesLeft > 0 && raftGroups.every((group) => group.leader !== null))
    lines.push(`Raft groups are moving between nodes: ${plural(movesLeft, "move")} left`);
  const severity = !healthy ? "problem" : warnings.length > 0 ? "warning" : "ok";
  const summary = {
    ok: "The cluster is healthy",
    warning: `The cluster is healthy, with ${plural(warnings.length, "warning")}`,
    problem: "The cluster is not healthy",
  }[severity];
  /** @type {Api.Finding[]} */
  const findings = lines.map((text) => ({ severity, code: "", text, advice: null, figures: [] }));
  return findingsPanel({ severity, summary, findings }, "Health");
}
