import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { bar, stateLabel } from "../ui/cells.js";
import { bytes, count, sentence } from "../ui/format.js";
import { card, status } from "../ui/layout.js";
import { topicLink } from "../ui/links.js";
import { show } from "../ui/states.js";
import { table } from "../ui/table.js";

const SHOWN_MAX = 10;

/** @type {Record<Api.PartitionMove["phase"], import("../ui/layout.js").Tone>} */
const TONES = { waiting: "neutral", copying: "info", switched: "ok", cancelled: "neutral" };

/** @type {import("../ui/table.js").Column<Api.PartitionMove>[]} */
const COLUMNS = [
  {
    title: "Topic",
    cell: ({ topic }) => (topic === null ? html`<span class="muted">Hidden</span>` : topicLink(topic)),
  },
  { title: "Partition", numeric: true, cell: (move) => move.partition },
  { title: "Raft group", optional: true, cell: (move) => `${move.fromRaftGroup} to ${move.toRaftGroup}` },
  { title: "Phase", cell: ({ phase, problem }) => status(stateLabel(phase), problem ? "warning" : TONES[phase]) },
  { title: "Progress", numeric: true, cell: progress },
  {
    title: "Problem",
    cell: ({ problem }) => (problem ? html`<div class="wrap">${visible(sentence(problem))}</div>` : nothing),
  },
];

/**
 * The card that shows the first unfinished partition moves. It is absent while there are none.
 * @type {import("../app/page.js").PageFunction}
 */
export function movesCard(page) {
  const list = page.poll((signal) => get("/partition-moves", { limit: SHOWN_MAX }, signal));
  /** @param {Api.PartitionMoveList} data */
  const content = ({ moves }) =>
    table({ label: "Partition moves", rows: moves, key: (move) => moves.indexOf(move), columns: COLUMNS });
  return () => {
    const total = list.data?.total ?? 0;
    if (total === 0) return nothing;
    const note = `${total > SHOWN_MAX ? `The first ${SHOWN_MAX} of ` : ""}${count(total)} unfinished`;
    return card({ title: "Partition moves", note }, show(list, content));
  };
}

/** @param {Api.PartitionMove} move */
function progress({ copiedBytes, totalBytes }) {
  if (totalBytes === null) return bytes(null);
  return html`${bytes(copiedBytes)} of ${bytes(totalBytes)}${bar(copiedBytes, totalBytes, "info")}`;
}
