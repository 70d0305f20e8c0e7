import { findingsPanel } from "../ui/explanation.js";
import { plural } from "../ui/format.js";

const LINES_MAX = 6;

/**
 * Says in words whether the cluster is healthy, and why not.
 * @param {Api.Cluster} cluster
 */
export function health({ healthy, problems, warnings, movesLeft }) {
  const lines = [...problems, ...warnings];
  if (lines.length > LINES_MAX + 1) {
    lines.splice(LINES_MAX, Infinity, `${lines.length - LINES_MAX} more; 'funes cluster status' lists them all`);
  }
  if (movesLeft > 0) lines.push(`Raft groups are moving between nodes: ${plural(movesLeft, "move")} left`);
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
