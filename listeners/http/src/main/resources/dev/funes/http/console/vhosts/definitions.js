// Exports and imports definitions in RabbitMQ's format.
import { get } from "../app/api.js";
import { html } from "../lib.js";
import { formText, openDialog } from "../ui/dialog.js";
import { download } from "../ui/download.js";
import { icon } from "../ui/icons.js";
import { card } from "../ui/layout.js";
import { routingHeader } from "./header.js";
import { definitionsPath, hostField, openImportDialog } from "./import.js";

/** @type {import("../app/page.js").PageFunction} */
export default function definitions() {
  const actions = html`<button type="button" class="button" @click=${openExportDialog}>
      ${icon("download")}Export
    </button>
    <button type="button" class="button primary" @click=${openImportDialog}>Import</button>`;
  const text = html`<div class="padded stack">
    <p>
      A definitions file has the virtual hosts, exchanges, AMQP queues, bindings and policies that you may see, as
      RabbitMQ's JSON. It has no messages, so it is not a backup.
    </p>
    <p>For topics, native queues and schemas, use <code>funes export</code> and <code>funes apply</code>.</p>
  </div>`;
  return () => [routingHeader("Definitions", actions), card({ title: "Definitions files" }, text)];
}

function openExportDialog() {
  void openDialog({
    title: "Export definitions",
    submit: "Export",
    body: () =>
      hostField(
        "Leave it empty for all. An administrator then also gets users and permissions, so keep the file private.",
      ),
    onSubmit: async (form) => {
      const target = definitionsPath(formText(form, "vhost"));
      download("definitions.json", [await get(target, {}, undefined, { api: "management", parse: String })]);
    },
  });
}
