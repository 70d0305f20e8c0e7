import { apiUrl, request } from "../app/api.js";
import { navigate, path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { command, curl } from "../ui/copy.js";
import { field, formText, openDialog } from "../ui/dialog.js";
import { empty } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { LONG_MAX, configField, configValue, parseConfigLines } from "./configs.js";

const POLICY = "cleanup.policy";
const DEFAULT_POLICY = "delete";

/** The configs that the form shows for each cleanup policy, with their defaults. A default is not sent. */
const INITIAL = {
  delete: { "retention.ms": "604800000", "retention.bytes": "-1" },
  compact: { "max.compaction.lag.ms": LONG_MAX, "delete.retention.ms": "86400000" },
};

/** @param {FormData} form */
const policy = (form) => formText(form, POLICY) || DEFAULT_POLICY;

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
    ${configField(POLICY, DEFAULT_POLICY, form)}
    ${Object.entries(INITIAL).map(([kind, configs]) =>
      policy(form).includes(kind)
        ? html`<div class="fields">
            ${Object.entries(configs).map(([name, value]) => configField(name, value, form))}
          </div>`
        : nothing,
    )}
    ${policy(form).includes("compact") ? html`<p class="field-hint">Compaction keeps the latest record of each key. Records without a key are rejected.</p>` : nothing}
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
  const shown = Object.entries(INITIAL).flatMap(([kind, configs]) =>
    policy(form).includes(kind) ? Object.entries(configs) : [],
  );
  const changed = Object.entries({ [POLICY]: DEFAULT_POLICY, ...Object.fromEntries(shown) }).flatMap(
    ([config, initial]) => {
      const value = configValue(config, form);
      return value === initial ? [] : [[config, value]];
    },
  );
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
