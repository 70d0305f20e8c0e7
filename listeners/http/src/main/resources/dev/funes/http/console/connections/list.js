// The client connections of all nodes. The address holds `search`, `protocol` and `node`.
import { get, request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { confirmAction, options } from "../ui/dialog.js";
import { UNKNOWN, count, dateTime, plural } from "../ui/format.js";
import { pageHeader } from "../ui/layout.js";
import { nodeLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty, notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";

/** @import { Page } from "../app/page.js" */

/** The most that one request returns. */
const SHOWN_MAX = 1000;

/** @type {Record<string, string>} */
const PROTOCOLS = {
  kafka: "Kafka",
  amqp: "AMQP",
  mqtt: "MQTT",
  stomp: "STOMP",
  aws: "SQS, SNS",
  http: "HTTP",
  grpc: "gRPC",
};

/** @type {import("../app/page.js").PageFunction} */
export default function connectionList(page) {
  const list = new ListState(page);
  /** @type {import("../app/poll.js").Poll<Api.ConnectionList>} */
  const listed = page.poll((signal) => {
    const filters = { search: list.search, protocol: page.query.get("protocol"), node: page.query.get("node") };
    return get("/connections", { ...filters, limit: Math.min(SHOWN_MAX, list.offset + list.limit) }, signal);
  });
  /** @type {import("../app/poll.js").Poll<Api.Cluster>} */
  const cluster = page.poll((signal) => get("/cluster", {}, signal), 0);
  /** @returns {[string, string][]} */
  const nodes = () => (cluster.data?.nodes ?? []).map(({ id }) => [String(id), `Node ${id}`]);

  /** @param {Api.ConnectionList} data */
  const content = ({ total, missingNodes, connections }) =>
    html`${missingNodes.map((id) => notice("warning", `Node ${id} is not listed: it did not respond.`))}
    ${total > SHOWN_MAX ? notice("info", `These are the first ${count(SHOWN_MAX)}. Search to find the others.`) : nothing}
    ${total > 0 ? connectionTable(page, connections.slice(list.offset, list.offset + list.limit)) : empty({ icon: "search", title: "No connection matches" })}
    ${list.pager(Math.min(total, SHOWN_MAX))}`;

  return () =>
    html`${pageHeader({ title: "Connections" })}
      <section class="card">
        <div class="toolbar">
          ${list.searchBox("Name, user, address or software")} ${filter(page, "Protocol", Object.entries(PROTOCOLS))}
          ${filter(page, "Node", nodes())}
          <span class="muted">${listed.data ? plural(listed.data.total, "connection") : nothing}</span>
        </div>
        ${show(listed, content)}
      </section>`;
}

/**
 * @param {Page} page
 * @param {string} label in lower case, the name of the query parameter
 * @param {[string, string][]} choices
 */
function filter(page, label, choices) {
  const name = label.toLowerCase();
  /** @param {{target: HTMLSelectElement}} event */
  const chosen = ({ target }) => page.setQuery({ [name]: target.value, offset: null });
  return html`<select aria-label=${label} @change=${chosen}>
    ${options([["", `All ${name}s`], ...choices], page.query.get(name) ?? "")}
  </select>`;
}

/**
 * @param {Page} page
 * @param {Api.Connection[]} rows
 */
function connectionTable(page, rows) {
  return table({
    label: "Connections",
    rows,
    key: (row) => row.id,
    columns: [
      { title: "Address", cell: (row) => html`<span title="Connection ${row.id}">${row.address}</span>` },
      { title: "Name", cell: (row) => clientText(row.name) },
      { title: "User", optional: true, cell: (row) => clientText(row.user) },
      {
        title: "Protocol",
        optional: true,
        cell: (row) => [
          PROTOCOLS[row.protocol] ?? row.protocol,
          row.tls ? html`<span class="aside">TLS</span>` : nothing,
        ],
      },
      { title: "Software", optional: true, cell: (row) => clientText(row.software) },
      { title: "Node", optional: true, cell: (row) => nodeLink(row.node) },
      { title: "Connected", optional: true, cell: (row) => dateTime(row.connectedMillis) },
      {
        title: "Action",
        numeric: true,
        cell: (row) =>
          html`<button type="button" class="button small destructive" @click=${() => close(page, row)}>Close</button>`,
      },
    ],
  });
}

/** @param {string | null} text */
function clientText(text) {
  return text
    ? html`<span class="name short" title=${text}>${visible(text)}</span>`
    : html`<span class="muted">${UNKNOWN}</span>`;
}

/**
 * @param {Page} page
 * @param {Api.Connection} connection
 */
function close(page, { id, address, name, user }) {
  void confirmAction({
    title: "Close the connection",
    text: html`This disconnects <strong>${visible(name ?? user)}</strong> at ${address}. Most clients connect again; to
      keep one out, change its password or access rules.`,
    submit: "Close connection",
    action: async () => {
      await request("DELETE", path`/connections/${id}`);
      toast(`Closed the connection from ${address}.`);
      await page.refresh();
    },
  });
}
