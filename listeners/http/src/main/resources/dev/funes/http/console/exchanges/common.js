import { href, path } from "../app/location.js";
import { html } from "../lib.js";
import { visible } from "../records/content.js";

/**
 * @param {string} vhost
 * @param {string} name
 */
export function exchangeLink(vhost, name) {
  const target = href(path`/exchanges/${name}`, { vhost: vhost === "/" ? null : vhost });
  return html`<a class="name" href=${target} title=${name}>${visible(name)}</a>`;
}

/** @param {Api.ExchangeSummary} exchange */
export function flags({ durable, autoDelete, internal }) {
  return [durable ? "durable" : "transient", autoDelete && "auto-delete", internal && "internal"]
    .filter(Boolean)
    .join(", ");
}

/** @param {Api.Binding | Api.QueueBinding} binding */
export function bindingArguments({ arguments: values, presentHeaders }) {
  return [...Object.entries(values).map(([name, value]) => `${name}=${value}`), ...presentHeaders].join(", ");
}
