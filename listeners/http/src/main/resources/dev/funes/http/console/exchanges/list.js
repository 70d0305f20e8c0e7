import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { figure } from "../ui/cells.js";
import { plural } from "../ui/format.js";
import { topicLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { routingHeader } from "../vhosts/header.js";
import { exchangeLink, flags } from "./common.js";
import { createButton } from "./declare.js";

/** @type {import("../ui/table.js").Column<Api.ExchangeSummary>[]} */
const COLUMNS = [
  { title: "Exchange", sort: "name", cell: ({ vhost, name }) => exchangeLink(vhost, name) },
  { title: "Virtual host", sort: "vhost", optional: true, cell: ({ vhost }) => visible(vhost) },
  { title: "Type", sort: "type", cell: ({ type }) => type },
  { title: "Options", optional: true, cell: (row) => html`<span class="muted">${flags(row)}</span>` },
  { title: "Topic", optional: true, cell: ({ topic }) => topicLink(topic) },
  { title: "Bindings", sort: "bindingCount", numeric: true, cell: (row) => figure(row.bindingCount) },
];

/** @type {import("../app/page.js").PageFunction} */
export default function exchangeList(page) {
  const list = new ListState(page);
  /** @type {import("../app/poll.js").Poll<Api.ExchangeList>} */
  const exchanges = page.poll((signal) => get("/exchanges", { search: list.search.trim(), ...list.query }, signal));

  /** @param {Api.ExchangeList} data */
  function content({ total, exchanges: rows }) {
    if (total > 0)
      return html`${table({ label: "Exchanges", columns: COLUMNS, rows, key: (row) => row.topic, list })}
      ${list.pager(total)}`;
    if (list.search) return empty({ icon: "search", title: `No exchange matches “${list.search}”` });
    return empty({
      icon: "exchange",
      title: "No exchanges",
      text: "Create one here, or declare it with an AMQP client.",
    });
  }

  return () =>
    html`${routingHeader("Exchanges", createButton())}
      <div class="card">
        <div class="toolbar">
          ${list.searchBox("Search exchanges")}
          <span class="muted" role="status"
            >${exchanges.data ? plural(exchanges.data.total, "exchange") : nothing}</span
          >
        </div>
        ${show(exchanges, content)}
      </div>`;
}
