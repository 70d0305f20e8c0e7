import { request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { openDialog } from "../ui/dialog.js";
import { dataLossCheck } from "../ui/impact.js";
import { card } from "../ui/layout.js";
import { empty, notice } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";
import { CONFIGS, configField, configLabel, configText, configValue } from "./configs.js";

/** @import { Page } from "../app/page.js" */

const ORDER = Object.keys(CONFIGS);

/**
 * @param {Page} page
 * @param {Api.Topic} topic
 */
export function settings(page, { configs, cleanupPolicy }) {
  if (configs.length === 0) {
    const text = "The configs need the DESCRIBE_CONFIGS permission on this topic.";
    return card({ title: "Configs" }, empty({ icon: "lock", title: "No permission", text }));
  }
  const rank = (/** @type {Api.TopicConfig} */ { name }) => (ORDER.includes(name) ? ORDER.indexOf(name) : ORDER.length);
  return card(
    { title: "Configs" },
    table({
      label: "Configs",
      // The Schema tab has the others.
      rows: configs.filter(({ name }) => !name.startsWith("schema.")).toSorted((a, b) => rank(a) - rank(b)),
      key: (config) => config.name,
      columns: [
        {
          title: "Config",
          cell: ({ name }) =>
            html`<div class="wrap">${configLabel(name)}</div>
              <code class="muted optional">${name}</code>`,
        },
        { title: "Value", cell: (config) => value(config, cleanupPolicy ?? "") },
        {
          title: "Description",
          optional: true,
          cell: (config) => html`<div class="wrap muted">${description(config)}</div>`,
        },
        { title: "Change", numeric: true, cell: (config) => editButton(page, config) },
      ],
    }),
  );
}

/**
 * @param {Api.TopicConfig} config
 * @param {string} cleanupPolicy
 */
function value({ name, value, defaultValue, explicit }, cleanupPolicy) {
  if (name.startsWith("retention.") && !cleanupPolicy.includes("delete")) {
    return html`<div class="wrap muted">${configText(name, value)}</div>
      <div class="muted wrap field-hint">not in effect with this cleanup policy</div>`;
  }
  return html`<div class="wrap">${explicit ? html`<b>${configText(name, value)}</b>` : configText(name, value)}</div>
    <div class="muted wrap field-hint">
      ${explicit && defaultValue !== null ? `default: ${configText(name, defaultValue)}` : explicit ? "" : "default"}
    </div>`;
}

/**
 * @param {Page} page
 * @param {Api.TopicConfig} config
 */
function editButton(page, config) {
  return html`<button
    type="button"
    class="button small"
    aria-label="Edit ${configLabel(config.name)}"
    @click=${() => edit(page, config)}
  >
    Edit
  </button>`;
}

/**
 * @param {Page} page
 * @param {Api.TopicConfig} config
 */
function edit(page, config) {
  const { name, defaultValue } = config;
  const chosen = (/** @type {FormData} */ form) => (form.has("default") ? null : configValue(name, form));
  const dataLoss = dataLossCheck();
  void openDialog({
    title: `Change a config of ${page.name}`,
    submit: "Save",
    body: (form) =>
      html`<fieldset ?disabled=${form.has("default")}>${configField(name, config.value, form)}</fieldset>
        <p class="muted">${description(config)}</p>
        ${
          config.explicit
            ? html`<label class="check"
                ><input type="checkbox" name="default" />Use the default: ${configText(name, defaultValue)}</label
              >`
            : nothing
        }
        ${
          deletesMore(config, chosen(form) ?? defaultValue)
            ? notice("warning", "Records beyond the retention will be deleted. This cannot be undone.")
            : nothing
        }
        ${
          startsCompaction(config, chosen(form))
            ? notice(
                "warning",
                "Only the latest record of each key will be kept, and records without a key will be rejected. Removed records cannot be restored.",
              )
            : nothing
        }
        ${dataLoss.view()}`,
    onSubmit: async (form) => {
      const configs = { [name]: chosen(form) };
      if (!(await dataLoss.allows({ action: "alter-topic", name: page.name, configs }))) return false;
      await request("PATCH", path`/topics/${page.name}`, { json: { configs }, query: { allowDataLoss: true } });
      await page.refresh();
      toast(`${configLabel(name)} is now ${configText(name, chosen(form) ?? defaultValue)}.`);
      return true;
    },
  });
}

/**
 * @param {Api.TopicConfig} config
 * @param {string | null} next
 */
function deletesMore({ name, value }, next) {
  if (!value || !next) return false;
  if (name === "cleanup.policy") return next.includes("delete") && !value.includes("delete");
  const limit = (/** @type {string} */ text) => (Number(text) < 0 ? Infinity : Number(text));
  return name.startsWith("retention.") && limit(next) < limit(value);
}

/**
 * @param {Api.TopicConfig} config
 * @param {string | null} next
 */
function startsCompaction({ name, value }, next) {
  return name === "cleanup.policy" && next?.includes("compact") && !value?.includes("compact");
}

/**
 * The form offers "forever" or "unlimited" in place of -1.
 * @param {Api.TopicConfig} config
 */
function description(config) {
  return config.description.replace(", or -1 for no limit", "");
}
