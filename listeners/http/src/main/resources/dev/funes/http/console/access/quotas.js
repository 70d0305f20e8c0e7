// The quotas of principals.
import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { command } from "../ui/copy.js";
import { byteRate, count } from "../ui/format.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { accessHeader } from "./header.js";

/** @type {import("../ui/table.js").Column<Api.Quota>[]} */
const COLUMNS = [
  {
    title: "Principal",
    cell: ({ principal }) =>
      principal === "*"
        ? html`*<span class="aside">default</span>`
        : html`<span class="name" title=${principal}>${visible(principal)}</span>`,
  },
  { title: "Produce", numeric: true, cell: (row) => limit(row.produceBytesPerSecond, byteRate) },
  { title: "Fetch", numeric: true, cell: (row) => limit(row.fetchBytesPerSecond, byteRate) },
  { title: "Connections", numeric: true, cell: (row) => limit(row.connections, count) },
];

/** @type {(value: number | null, format: (value: number) => string) => unknown} */
const limit = (value, format) => (value === null ? html`<span class="muted">not set</span>` : format(value));

/** @type {import("../app/page.js").PageFunction} */
export default function quotaList(page) {
  const list = new ListState(page);
  /** @type {import("../app/poll.js").Poll<Api.QuotaList>} */
  const listed = page.poll((signal) =>
    get("/quotas", { search: list.search, offset: list.offset, limit: list.limit }, signal),
  );

  /** @param {Api.QuotaList} data */
  function content({ total, quotas: rows }) {
    if (total > 0)
      return [table({ label: "Quotas", columns: COLUMNS, rows, key: (row) => row.principal }), list.pager(total)];
    if (list.search) return empty({ icon: "search", title: "No quota matches" });
    return empty({
      icon: "user",
      title: "No quotas",
      text: "Set one from a shell:",
      content: command("funes quota set alice --produce 10MiB"),
    });
  }

  return () =>
    html`${accessHeader("Quotas", nothing)}
      <section class="card">
        <div class="toolbar">
          ${list.searchBox("Search principals")}
          <span class="muted">Quotas apply per node.</span>
        </div>
        ${show(listed, content)}
      </section>`;
}
