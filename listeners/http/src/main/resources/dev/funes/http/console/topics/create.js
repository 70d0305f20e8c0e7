import { apiUrl, request } from "../app/api.js";
import { navigate, path } from "../app/location.js";
import { html } from "../lib.js";
import { command, curl } from "../ui/copy.js";
import { field, formText, openDialog } from "../ui/dialog.js";
import { empty } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { configField, configValue, parseConfigLines } from "./configs.js";

/** The configs that the form shows, with their defaults. A config that keeps its default is not sent. */
const INITIAL = { "retention.ms": "604800000", "retention.bytes": "-1" };

export function createTopic() {
  void openDialog({ title: "Create a topic", submit: "Create", body, onSubmit });
}

/** @param {FormData} form */
function body(form) {
  return html`${field(
      "Name",
      html`<input name="name" required maxlength="249" spellcheck="false" autocapitalize="off" />`,
      "Letters, digits, periods, hyphens and underscores.",
    )}
    ${field(
      "Partitions",
      html`<input name="partitions" type="number" required min="1" value="1" />`,
      "Records are ordered within a partition. You can add partitions later, but not remove them.",
    )}
    <div class="fields">${Object.entries(INITIAL).map(([name, value]) => configField(name, value, form))}</div>
    <details>
      <summary>More configs</summary>
      ${field(
        "One name=value per line",
        html`<textarea
          name="configs"
          class="mono"
          rows="3"
          spellcheck="false"
          placeholder="max.message.bytes=65536"
        ></textarea>`,
      )}
    </details>`;
}

/** @param {FormData} form */
async function onSubmit(form) {
  const name = formText(form, "name");
  const changed = Object.entries(INITIAL).flatMap(([config, initial]) => {
    const value = configValue(config, form);
    return value === initial ? [] : [[config, value]];
  });
  const configs = { ...Object.fromEntries(changed), ...parseConfigLines(formText(form, "configs")) };
  await request("POST", "/topics", { json: { name, partitionCount: Number(formText(form, "partitions")), configs } });
  toast(`Created the topic ${name}.`);
  navigate(path`/topics/${name}`);
}

export function noTopics() {
  return empty({
    icon: "topic",
    title: "No topics",
    text: html`<button type="button" class="link" @click=${createTopic}>Create one here</button>, or from a terminal:`,
    content: command(curl(apiUrl("/topics"), "-H", "Content-Type: application/json", "-d", '{"name": "orders"}')),
  });
}
