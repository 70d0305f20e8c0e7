// The exchanges that feed a queue.
import { get } from "../app/api.js";
import { path } from "../app/location.js";
import { bindingArguments, exchangeLink } from "../exchanges/common.js";
import { html } from "../lib.js";
import { inline } from "../records/content.js";
import { UNKNOWN } from "../ui/format.js";
import { card } from "../ui/layout.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";

/** @param {string} text */
const code = (text) => html`<span class="mono">${inline(text, "", 1024)}</span>`;

/** @type {import("../ui/table.js").Column<Api.QueueBinding>[]} */
const COLUMNS = [
  { title: "Exchange", cell: (row) => exchangeLink(row.vhost, row.exchange) },
  { title: "Routing key", cell: (row) => code(row.routingKey) },
  { title: "Arguments", cell: (row) => code(bindingArguments(row) || UNKNOWN) },
];

/** @type {import("../app/page.js").PageFunction} */
export function bindingsTab(page) {
  const list = new ListState(page);
  /** @type {import("../app/poll.js").Poll<Api.QueueBindingList>} */
  const bindings = page.poll(
    (signal) => get(path`/queues/${page.name}/bindings`, { offset: list.offset, limit: list.limit }, signal),
    5000,
  );

  /** @param {Api.QueueBindingList} data */
  function content({ total, bindings: rows }) {
    if (total === 0) {
      const text = "Records reach this queue through its topic, or through AMQP's default exchange.";
      return empty({ icon: "exchange", title: "No bindings", text });
    }
    return [table({ label: "Bindings", columns: COLUMNS, rows, key: (row) => JSON.stringify(row) }), list.pager(total)];
  }

  return () => card({ title: "Bindings" }, show(bindings, content));
}
