// The dialogs that set and delete a policy.
import { asApiError } from "../app/api.js";
import { parseExact, stringifyExact } from "../app/exact-json.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { checkbox, codeInput, field, formText, openDialog, select } from "../ui/dialog.js";
import { dataLossCheck } from "../ui/impact.js";
import { toast } from "../ui/toast.js";
import { change, requireAbsent } from "./management.js";

/** @import { Page } from "../app/page.js" */

/** @typedef {{vhost: string, name: string, operator?: boolean}} PolicyId */
/** @typedef {PolicyId & {pattern: string, "apply-to": string, priority: number, definition: object}} Policy */

const TARGETS = Object.entries({
  queues: "Queues",
  classic_queues: "Classic queues",
  quorum_queues: "Quorum queues",
  streams: "Streams",
  exchanges: "Exchanges",
  all: "Queues and exchanges",
});

/** @param {PolicyId} policy */
export const policyPath = ({ vhost, name, operator }) =>
  path`/${operator ? "operator-policies" : "policies"}/${vhost}/${name}`;

/**
 * @param {Page} page
 * @param {Policy} [existing]
 */
export function editPolicy(page, existing) {
  const loss = dataLossCheck();
  /** @type {(form: FormData) => PolicyId} */
  const idOf = (form) =>
    existing ?? { vhost: formText(form, "vhost"), name: formText(form, "name"), operator: form.has("operator") };
  void openDialog({
    title: existing ? `Edit ${existing.name}` : "Create a policy",
    submit: "Save",
    body: () => [existing ? nothing : idFields(), settingFields(existing), loss.view()],
    canSubmit: (form) => idOf(form).name !== "" && idOf(form).vhost !== "",
    onSubmit: async (form) => {
      const { vhost, name, operator } = idOf(form);
      const target = policyPath(idOf(form));
      const policy = settingsOf(form);
      if (!existing) await requireAbsent(target, `the policy ${name}`);
      if (!(await loss.allows({ action: "set-policy", name, virtualHost: vhost, operator, policy }))) return false;
      await change("PUT", target, policy);
      toast(`Saved the policy ${name}.`);
      return page.refresh();
    },
  });
}

/**
 * @param {Page} page
 * @param {Policy} policy
 */
export function deletePolicy(page, policy) {
  const { vhost, name, operator } = policy;
  const loss = dataLossCheck();
  void openDialog({
    title: `Delete ${name}?`,
    submit: "Delete policy",
    danger: true,
    body: () => [html`<p>Its queues and exchanges get the next policy that matches them, if any.</p>`, loss.view()],
    onSubmit: async () => {
      if (!(await loss.allows({ action: "delete-policy", name, virtualHost: vhost, operator }))) return false;
      await change("DELETE", policyPath(policy));
      toast(`Deleted the policy ${name}.`);
      return page.refresh();
    },
  });
}

function idFields() {
  return [
    field("Name", codeInput("name")),
    field("Virtual host", codeInput("vhost", "/")),
    checkbox("operator", "Operator policy"),
  ];
}

/** @param {Policy} [policy] */
function settingFields(policy) {
  const definition = html`<textarea
    name="definition"
    class="mono"
    rows="4"
    spellcheck="false"
    required
    placeholder='{"max-length": 100000}'
    .defaultValue=${policy ? stringifyExact(policy.definition, 2) : ""}
  ></textarea>`;
  return [
    field("Pattern", codeInput("pattern", policy?.pattern), "A regular expression. An empty one matches every name."),
    field("Applies to", select("applyTo", TARGETS, policy?.["apply-to"])),
    field("Priority", html`<input name="priority" type="number" required value=${policy?.priority ?? 0} />`),
    field("Definition", definition, "JSON, with keys such as message-ttl, max-length and dead-letter-exchange."),
  ];
}

/** @param {FormData} form */
function settingsOf(form) {
  const settings = {
    pattern: form.get("pattern"),
    "apply-to": form.get("applyTo"),
    priority: Number(form.get("priority")),
  };
  try {
    return { ...settings, definition: parseExact(formText(form, "definition")) };
  } catch (error) {
    throw new Error(`the definition is not JSON: ${asApiError(error).message}`, { cause: error });
  }
}
