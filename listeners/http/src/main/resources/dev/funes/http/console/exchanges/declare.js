// Creates and deletes exchanges.
import { navigate, path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { checkbox, codeInput, confirmAction, field, formText, openDialog, select } from "../ui/dialog.js";
import { plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { impactOf } from "../ui/impact.js";
import { toast } from "../ui/toast.js";
import { change, requireAbsent } from "../vhosts/management.js";

const TYPES = Object.entries({
  direct: "Direct",
  fanout: "Fanout",
  topic: "Topic",
  headers: "Headers",
  "x-consistent-hash": "Consistent hash",
});

export function createButton() {
  const open = () =>
    openDialog({
      title: "Create an exchange",
      submit: "Create",
      body: () => [
        field("Name", codeInput("name")),
        field("Virtual host", codeInput("vhost", "/")),
        field("Type", select("type", TYPES)),
        field("Alternate exchange", codeInput("alternate"), "Optional. It gets the messages that no binding matches."),
        checkbox("durable", "Durable", true),
        checkbox("autoDelete", "Auto-delete: deleted with its last binding"),
        checkbox("internal", "Internal: only other exchanges publish to it"),
        checkbox("delayed", "Delayed: holds messages that have the header x-delay"),
      ],
      canSubmit: (form) => formText(form, "name") !== "" && formText(form, "vhost") !== "",
      onSubmit: create,
    });
  return html`<button type="button" class="button primary" @click=${open}>${icon("plus")}Create exchange</button>`;
}

/** @param {FormData} form */
async function create(form) {
  const { hash } = location;
  const [name, vhost, type, alternate] = ["name", "vhost", "type", "alternate"].map((each) => formText(form, each));
  const target = path`/exchanges/${vhost}/${name}`;
  await requireAbsent(target, `the exchange ${name}`);
  await change("PUT", target, {
    type: form.has("delayed") ? "x-delayed-message" : type,
    durable: form.has("durable"),
    auto_delete: form.has("autoDelete"),
    internal: form.has("internal"),
    arguments: {
      "alternate-exchange": alternate || undefined,
      "x-delayed-type": form.has("delayed") ? type : undefined,
    },
  });
  toast(`Created the exchange ${name}.`);
  if (location.hash === hash) navigate(path`/exchanges/${name}`, { vhost: vhost === "/" ? null : vhost });
}

/**
 * @param {import("../app/page.js").Page} page
 * @param {Api.Exchange} exchange
 */
export function deleteButton(page, { vhost, name, bindingCount }) {
  if (name.startsWith("amq.")) return nothing;
  const confirm = () =>
    confirmAction({
      title: `Delete ${name}?`,
      text: `This deletes the exchange and its ${plural(bindingCount, "binding")}, and cannot be undone.`,
      submit: "Delete exchange",
      details: impactOf({ action: "delete-exchange", name, virtualHost: vhost }),
      typed: name,
      action: async () => {
        await change("DELETE", path`/exchanges/${vhost}/${name}`);
        toast(`Deleted the exchange ${name}.`);
        if (!page.signal.aborted) navigate("/exchanges");
      },
    });
  return html`<button type="button" class="button destructive" @click=${confirm}>
    ${icon("trash")}Delete exchange
  </button>`;
}
