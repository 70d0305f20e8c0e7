// The dialogs that publish to an exchange and change its bindings.
import { request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { encodeValue } from "../records/draft.js";
import { valueFields } from "../records/produce.js";
import { codeInput, confirmAction, field, formText, openDialog, options } from "../ui/dialog.js";
import { toast } from "../ui/toast.js";

/** @import { Page } from "../app/page.js" */

/** @type {Record<string, string>} */
const CONTENT_TYPES = { json: "application/json", xml: "application/xml", text: "text/plain" };

const headersInput = html`<textarea name="headers" class="mono" rows="3" spellcheck="false"></textarea>`;

/**
 * @param {{vhost: string, name: string}} exchange
 * @param {string} [queue] a fixed routing key, for the default exchange
 */
export function publish({ vhost, name }, queue) {
  /** @type {import("../records/draft.js").Part} */
  const body = { format: "text", text: "" };
  void openDialog({
    title: `Publish to ${queue ?? name}`,
    submit: "Publish",
    wide: true,
    body: () => [
      queue === undefined ? field("Routing key", codeInput("routingKey")) : nothing,
      valueFields(body, ["json", "xml", "text", "hex", "file"]),
      field("Headers", headersInput, "One name=value on each line."),
      field("Message id", codeInput("messageId")),
    ],
    onSubmit: async (form) => {
      const { value, value_base64 } = await encodeValue(body);
      const json = {
        routing_key: queue ?? form.get("routingKey"),
        payload: value_base64 ?? value,
        payload_encoding: value_base64 === undefined ? "string" : "base64",
        properties: {
          delivery_mode: 2,
          content_type: CONTENT_TYPES[body.format],
          message_id: formText(form, "messageId") || undefined,
          headers: headersOf(form),
        },
      };
      const { routed } = await request("POST", path`/exchanges/${vhost}/${name}/publish`, { json, api: "management" });
      if (!routed)
        throw new Error("the message was published, but no queue received it; check the routing key and the bindings");
      toast("Published and routed the message.");
    },
  });
}

/**
 * @param {Page} page
 * @param {Api.Exchange} exchange
 */
export function bind(page, { vhost, name, type }) {
  const kinds = html`<select name="kind">
    ${options(
      [
        ["queue", "Queue"],
        ["exchange", "Exchange"],
      ],
      "queue",
    )}
  </select>`;
  const selector =
    type === "headers"
      ? field("Headers", headersInput, "One name=value on each line. With x-match=any, one matching header is enough.")
      : field(type === "consistent-hash" ? "Weight" : "Routing key", codeInput("routingKey"));
  void openDialog({
    title: `Bind to ${name}`,
    submit: "Bind",
    body: () => [
      field("Destination", codeInput("destination"), "The name that clients use in this virtual host."),
      field("Kind", kinds),
      type === "fanout" ? nothing : selector,
    ],
    canSubmit: (form) => formText(form, "destination") !== "",
    onSubmit: async (form) => {
      const json = {
        destinationType: formText(form, "kind"),
        destination: formText(form, "destination"),
        routingKey: form.get("routingKey") ?? "",
        arguments: headersOf(form),
      };
      const { changed } = await request("POST", path`/exchanges/${name}/bind`, { query: { vhost }, json });
      await page.refresh();
      toast(changed ? "Added the binding." : "The binding already exists.");
    },
  });
}

/**
 * @param {Page} page
 * @param {Api.Exchange} exchange
 * @param {Api.Binding} binding
 */
export function unbind(page, { vhost, name, autoDelete, bindingCount }, binding) {
  const deletion =
    autoDelete && bindingCount === 1
      ? "It is the last one, so the exchange and the records of its topic are deleted too."
      : nothing;
  void confirmAction({
    title: "Remove the binding",
    submit: "Unbind",
    text: html`<code>${visible(binding.destination)}</code> gets no more messages through this binding. ${deletion}`,
    action: async () => {
      const json = { ...binding, resource: undefined };
      const { changed } = await request("POST", path`/exchanges/${name}/unbind`, { query: { vhost }, json });
      await page.refresh();
      if (!changed) throw new Error("nothing was removed: the binding no longer exists, or is an SNS subscription");
      toast("Removed the binding.");
    },
  });
}

/** @param {FormData} form */
function headersOf(form) {
  const headers = new Map();
  for (const line of formText(form, "headers")
    .split("\n")
    .filter((each) => each.trim())) {
    const equals = line.indexOf("=");
    const name = line.slice(0, Math.max(0, equals)).trim();
    if (!name) throw new Error(`a header must be name=value, was "${line}"`);
    if (headers.has(name)) throw new Error(`the header ${name} is given twice`);
    headers.set(name, line.slice(equals + 1).trim());
  }
  return Object.fromEntries(headers);
}
