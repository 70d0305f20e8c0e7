import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { figure, stateLabel } from "../ui/cells.js";
import { ago, count, plural } from "../ui/format.js";
import { pageHeader, status } from "../ui/layout.js";
import { topicLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty, notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";

/** @type {Record<Api.Mirror["state"], import("../ui/layout.js").Tone>} */
const TONES = { copying: "ok", stopped: "problem", inactive: "warning", fenced: "info" };

/** @type {import("../ui/table.js").Column<Api.Mirror>[]} */
const COLUMNS = [
  { title: "Topic", sort: "topic", cell: ({ topic }) => topicLink(topic) },
  {
    title: "Source",
    optional: true,
    cell: ({ source }) => html`<span class="name" title=${source}>${visible(source)}</span>`,
  },
  { title: "State", sort: "state", cell: ({ state }) => status(stateLabel(state), TONES[state]) },
  { title: "Lag", sort: "lag", numeric: true, cell: ({ lag }) => figure(lag) },
  {
    title: "Stopped partitions",
    sort: "stoppedPartitions",
    numeric: true,
    optional: true,
    cell: (row) => figure(row.stoppedPartitions, count, "problem"),
  },
  { title: "Reported", numeric: true, optional: true, cell: (row) => ago(row.reportedMillis) },
];

/** @type {import("../app/page.js").PageFunction} */
export default function mirrorList(page) {
  const list = new ListState(page, { sort: "state", descending: true }); // Stopped mirrors come first.
  /** @type {import("../app/poll.js").Poll<Api.MirrorList>} */
  const mirrors = page.poll((signal) => get("/mirrors", { search: list.search.trim(), ...list.query }, signal));

  /** @param {Api.MirrorList} data */
  function content({ total, mirrors: rows }) {
    if (total > 0)
      return [table({ label: "Mirrors", columns: COLUMNS, rows, key: (row) => row.topic, list }), list.pager(total)];
    if (list.search) return empty({ icon: "search", title: `No mirror matches “${list.search}”` });
    const text = html`<code>funes mirror run</code> copies topics from Kafka or Funes, with the same offsets.`;
    return empty({ icon: "copy", title: "No mirrors", text });
  }

  return () =>
    html`${pageHeader({ title: "Mirrors" })}
      <div class="card">
        <div class="toolbar">
          ${list.searchBox("Search mirrors")}
          <span class="muted" role="status">${mirrors.data ? plural(mirrors.data.total, "mirror") : nothing}</span>
        </div>
        ${show(mirrors, content)}
      </div>
      ${mirrors.data?.mirrors.map(causes)}`;
}

/** @param {Api.Mirror} mirror */
function causes({ topic, errors }) {
  if (errors.length === 0) return nothing;
  return notice(
    "problem",
    errors.map((error) => html`<p><strong>${topic}</strong>, ${visible(error)}</p>`),
  );
}
