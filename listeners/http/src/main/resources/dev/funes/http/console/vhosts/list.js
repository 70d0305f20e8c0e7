// The virtual hosts.
import { html, nothing } from "../lib.js";
import { inline, visible } from "../records/content.js";
import { count } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { routingHeader } from "./header.js";
import { deleteHost, editHost } from "./host-dialogs.js";
import { read } from "./management.js";

/** @import { Host } from "./host-dialogs.js" */

/** @type {import("../app/page.js").PageFunction} */
export default function hostList(page) {
  const list = new ListState(page);
  const hosts = page.poll((signal) => load(list, signal), 5000);

  /** @type {import("../ui/table.js").Column<Host>[]} */
  const columns = [
    {
      title: "Virtual host",
      cell: (row) => [
        html`<span class="name" title=${row.name}>${visible(row.name)}</span>`,
        row.protected_from_deletion ? html`<span class="aside">protected</span>` : nothing,
      ],
    },
    { title: "Description", optional: true, cell: (row) => inline(row.description || null, "", 60) },
    { title: "Tags", optional: true, cell: (row) => inline(row.tags.join(", ") || null, "", 40) },
    { title: "Default queue type", optional: true, cell: (row) => row.default_queue_type },
    { title: "Messages", numeric: true, cell: (row) => count(row.messages) },
    {
      title: "Actions",
      numeric: true,
      cell: (row) =>
        html`<button type="button" class="button small" @click=${() => editHost(page, row)}>Edit</button>
          <button
            type="button"
            class="button small destructive"
            ?disabled=${row.name === "/" || row.protected_from_deletion}
            @click=${() => deleteHost(page, row)}
          >
            Delete
          </button>`,
    },
  ];

  /** @param {{filtered_count: number, items: Host[]}} data */
  function content({ filtered_count: total, items: rows }) {
    if (total > 0) return [table({ label: "Virtual hosts", columns, rows, key: (row) => row.name }), list.pager(total)];
    if (list.search) return empty({ icon: "search", title: "No virtual host matches" });
    return empty({ icon: "lock", title: "No virtual hosts that you may see" });
  }

  const create = html`<button type="button" class="button primary" @click=${() => editHost(page)}>
    ${icon("plus")}Create virtual host
  </button>`;
  return () =>
    html`${routingHeader("Virtual hosts", create)}
      <section class="card">
        <div class="toolbar">${list.searchBox("Search virtual hosts")}</div>
        ${show(hosts, content)}
      </section>`;
}

/**
 * @param {ListState} list
 * @param {AbortSignal} signal
 */
async function load({ search, offset, limit }, signal) {
  const query = { name: search.trim(), page_size: limit, disable_stats: true };
  const first = await read("/vhosts", { ...query, page: 1 }, signal);
  // The API rejects a page after the last, which a deletion can leave in the address.
  const page = Math.min(first.page_count, Math.floor(offset / limit) + 1);
  return page > 1 ? read("/vhosts", { ...query, page }, signal) : first;
}
