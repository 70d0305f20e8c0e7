import { html, nothing } from "../lib.js";
import { bar, figure, rateColumns } from "../ui/cells.js";
import { UNKNOWN, bytes, duration, plural } from "../ui/format.js";
import { card, status } from "../ui/layout.js";
import { nodeLink } from "../ui/links.js";
import { table } from "../ui/table.js";

/** @param {Api.Cluster} cluster */
export function nodesCard({ nodes, partitionCount }) {
  return card(
    { title: "Nodes" },
    table({
      label: "Nodes",
      rows: nodes,
      key: (node) => node.id,
      columns: [
        {
          title: "Node",
          cell: (node) =>
            html`${nodeLink(node.id)}
              <span class="aside optional">${node.address}${node.zone ? ` · ${node.zone}` : nothing}</span>`,
        },
        { title: "State", cell: (node) => status(...nodeState(node)) },
        {
          title: "Partitions led",
          numeric: true,
          optional: true,
          cell: (node) => html`${figure(node.ledPartitions)}${bar(node.ledPartitions, partitionCount)}`,
        },
        ...rateColumns,
        { title: "Connections", numeric: true, optional: true, cell: (node) => figure(node.connections) },
        { title: "Disk free", numeric: true, cell: (node) => figure(node.diskFreeBytes, bytes, diskTone(node)) },
        {
          title: "Heap",
          numeric: true,
          optional: true,
          cell: (node) =>
            html`${figure(node.heapUsedBytes, bytes)}${bar(node.heapUsedBytes ?? 0, node.heapMaxBytes ?? 0)}`,
        },
        { title: "Uptime", numeric: true, optional: true, cell: (node) => figure(node.uptimeMillis, duration) },
        {
          title: "Version",
          numeric: true,
          optional: true,
          cell: (node) => html`<span class="muted">${node.version ?? UNKNOWN}</span>`,
        },
      ],
    }),
  );
}

/**
 * @param {Api.Node} node
 * @returns {[string, import("../ui/layout.js").Tone]}
 */
export function nodeState({ duty, reachable, warnings }) {
  if (duty === "replaced") return ["Replaced", "neutral"];
  if (!reachable) return ["Unreachable", "problem"];
  if (duty === "drained") return ["Drained", "info"];
  return warnings.length > 0 ? [plural(warnings.length, "warning"), "warning"] : ["Up", "ok"];
}

/**
 * @param {Api.Node} node
 * @returns {"problem" | undefined}
 */
export function diskTone({ diskFreeBytes, diskReserveBytes }) {
  return diskFreeBytes !== null && diskFreeBytes < (diskReserveBytes ?? 0) ? "problem" : undefined;
}
