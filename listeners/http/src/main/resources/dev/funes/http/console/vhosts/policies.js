// The policies and operator policies of all virtual hosts. A cluster has at most 1,000, so the browser pages them.
import { session } from "../app/session.js";
import { html, nothing } from "../lib.js";
import { inline, visible } from "../records/content.js";
import { icon } from "../ui/icons.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { routingHeader } from "./header.js";
import { read } from "./management.js";
import { deletePolicy, editPolicy, policyPath } from "./policy-dialogs.js";

/** @import { Policy } from "./policy-dialogs.js" */

/** @param {string} text */
const name = (text) => html`<span class="name" title=${text}>${visible(text)}</span>`;

/** @param {string} text */
const code = (text) => html`<div class="mono" title=${text}>${inline(text, "", 48)}</div>`;

/** @type {import("../app/page.js").PageFunction} */
export default function policyList(page) {
  const list = new ListState(page);
  const policies = page.poll(load, 5000);

  /** @type {import("../ui/table.js").Column<Policy>[]} */
  const columns = [
    {
      title: "Policy",
      cell: (row) => [name(row.name), row.operator ? html`<span class="aside">operator</span>` : nothing],
    },
    { title: "Virtual host", cell: (row) => name(row.vhost) },
    { title: "Pattern", cell: (row) => code(row.pattern) },
    { title: "Applies to", optional: true, cell: (row) => row["apply-to"] },
    {
      title: "Definition",
      optional: true,
      cell: (row) => Object.entries(row.definition).map(([key, value]) => code(`${key}=${value}`)),
    },
    { title: "Priority", numeric: true, optional: true, cell: (row) => row.priority },
    {
      title: "Actions",
      numeric: true,
      cell: (row) =>
        html`<button type="button" class="button small" @click=${() => editPolicy(page, row)}>Edit</button>
          <button type="button" class="button small destructive" @click=${() => deletePolicy(page, row)}>
            Delete
          </button>`,
    },
  ];

  /** @param {Policy[]} all */
  function content(all) {
    if (all.length === 0) return noPolicies();
    const search = list.search.trim().toLowerCase();
    const found = all.filter((row) => [row.name, row.vhost].some((text) => text.toLowerCase().includes(search)));
    if (found.length === 0) return empty({ icon: "search", title: "No policy matches" });
    const rows = found.slice(list.offset, list.offset + list.limit);
    return [table({ label: "Policies", columns, rows, key: policyPath }), list.pager(found.length)];
  }

  const create = html`<button type="button" class="button primary" @click=${() => editPolicy(page)}>
    ${icon("plus")}Create policy
  </button>`;
  return () =>
    html`${routingHeader("Policies", create)}
      <section class="card">
        <div class="toolbar">${list.searchBox("Search policies and virtual hosts")}</div>
        ${show(policies, content)}
      </section>`;
}

/** @param {AbortSignal} signal */
async function load(signal) {
  /** @type {Policy[][]} */
  const [plain, operator] = await Promise.all([read("/policies", {}, signal), read("/operator-policies", {}, signal)]);
  return [...plain, ...operator.map((each) => ({ ...each, operator: true }))];
}

/** The API gives a user without the permission an empty list. */
function noPolicies() {
  return session.info?.securityEnabled
    ? empty({
        icon: "lock",
        title: "No policies that you may see",
        text: "Listing them needs DESCRIBE_CONFIGS on the cluster, or a tag and a permission in their virtual host.",
      })
    : empty({
        icon: "queue",
        title: "No policies",
        text: "A policy gives settings to the queues and exchanges whose names match a pattern.",
      });
}
