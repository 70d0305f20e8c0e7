import { get } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { inline, visible } from "../records/content.js";
import { count } from "../ui/format.js";
import { badge, card, facts, pageHeader } from "../ui/layout.js";
import { queueHref, topicLink } from "../ui/links.js";
import { ListState } from "../ui/list.js";
import { empty, failure, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { bindingArguments, exchangeLink, flags } from "./common.js";

const KINDS = {
  queue: "Queue",
  "exclusive-queue": "Exclusive queue",
  exchange: "Exchange",
  url: "URL",
};

/** @type {import("../app/page.js").PageFunction} */
export default function exchangePage(page) {
  const list = new ListState(page);
  /** @type {import("../app/poll.js").Poll<Api.Exchange>} */
  const exchange = page.poll((signal) =>
    get(path`/exchanges/${page.name}`, { vhost: page.query.get("vhost") }, signal),
  );
  return () => {
    const { data, error } = exchange;
    return html`${pageHeader({ title: page.name, parent: { label: "Exchanges", href: "#/exchanges" }, badges: data ? badge(data.type) : nothing })}
    ${error && !error.transient ? failure(error) : show(exchange, (found) => html`${declaration(found)} ${bindings(found, list)}`)}`;
  };
}

/** @param {Api.Exchange} exchange */
function declaration(exchange) {
  const { vhost, topic, alternateExchange } = exchange;
  return card(
    { title: "Declaration" },
    html`<div class="padded">
      ${facts([
        ["Virtual host", visible(vhost)],
        ["Topic", topicLink(topic)],
        ["Options", flags(exchange)],
        ["Alternate exchange", alternateExchange ? exchangeLink(vhost, alternateExchange) : "none"],
      ])}
    </div>`,
  );
}

/**
 * @param {Api.Exchange} exchange
 * @param {ListState} list
 */
function bindings({ vhost, type, bindingCount, bindings: all }, list) {
  if (all.length === 0) return card({ title: "Bindings" }, empty({ icon: "exchange", title: "No bindings" }));
  return card(
    {
      title: "Bindings",
      note: bindingCount > all.length ? `The first ${count(all.length)} of ${count(bindingCount)}` : nothing,
    },
    html`${table({
      label: "Bindings",
      rows: all.slice(list.offset, list.offset + list.limit),
      key: (row) => JSON.stringify(row),
      columns: [
        { title: "Destination", cell: (row) => destination(vhost, row) },
        { title: "Kind", optional: true, cell: (row) => KINDS[row.destinationType] },
        {
          title: type === "headers" ? "Headers" : "Routing key",
          cell: (row) =>
            html`<span class="mono"
              >${inline(type === "headers" ? bindingArguments(row) : row.routingKey, "", 1024)}</span
            >`,
        },
      ],
    })}
    ${list.pager(all.length)}`,
  );
}

/**
 * @param {string} vhost
 * @param {Api.Binding} binding
 */
function destination(vhost, { destinationType, destination: name, resource }) {
  if (destinationType === "exchange") return exchangeLink(vhost, name);
  return destinationType === "queue"
    ? html`<a class="name" href=${queueHref(resource)} title=${name}>${visible(name)}</a>`
    : html`<span class="name" title=${name}>${visible(name)}</span>`;
}
