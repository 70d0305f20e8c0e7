// The dialogs that add, remove and test access rules.
import { get, request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing, repeat } from "../lib.js";
import { visible } from "../records/content.js";
import { confirmAction, field, formText, openDialog, options } from "../ui/dialog.js";
import { plural } from "../ui/format.js";
import { notice } from "../ui/states.js";
import { toast } from "../ui/toast.js";

/** @import { Page } from "../app/page.js" */

/**
 * Each type of resource, with the operations that apply to it.
 * @type {Record<string, {label: string, operations: Api.AccessOperation[]}>}
 */
export const RESOURCES = {
  topic: {
    label: "Topic",
    operations: [
      "read",
      "write",
      "create",
      "delete",
      "alter",
      "describe",
      "describe-configs",
      "alter-configs",
      "unprotect",
    ],
  },
  group: {
    label: "Group or queue",
    operations: ["read", "delete", "describe", "describe-configs", "alter-configs", "unprotect"],
  },
  "transactional-id": { label: "Transactional id", operations: ["write", "describe"] },
  subject: { label: "Subject", operations: ["write", "delete", "describe", "alter-configs"] },
  "mqtt-topic": { label: "MQTT topic", operations: ["read", "write"] },
  cluster: {
    label: "Cluster",
    operations: ["create", "alter", "describe", "describe-configs", "alter-configs", "idempotent-write"],
  },
};

/**
 * @param {Page} page
 * @param {string} [role] gets the rules, instead of a principal
 */
export function addRules(page, role) {
  const checkbox = (/** @type {string} */ operation) =>
    html`<label class="check"><input type="checkbox" name="operation" value=${operation} />${operation}</label>`;
  void openDialog({
    title: "Add rules",
    submit: "Add",
    body: (form) =>
      html`<div class="fields">
          ${role ? nothing : principalField(page, "A name, or * for every user.")}
          ${field("Effect", select(form, "effect", Object.entries({ allow: "Allow", deny: "Deny" })), "Deny overrides allow.")}
        </div>
        ${resourceFields(form, typeOf(form) === "mqtt-topic" ? "A filter, such as sensors/%u/#." : "A name, or * for all.")}
        ${["cluster", "mqtt-topic"].includes(typeOf(form)) ? nothing : html`<label class="check"><input type="checkbox" name="pattern" value="prefix" />Match as a prefix</label>`}
        <fieldset>
          <legend class="field-label">Operations</legend>
          <div class="row">${repeat([...RESOURCES[typeOf(form)].operations, "all"], String, checkbox)}</div>
        </fieldset>
        ${hostField()}`,
    onSubmit: async (form) => {
      const rules = form.getAll("operation").map((operation) => ({ ...filled(form), operation }));
      if (rules.length === 0) throw new Error("select at least one operation");
      const changed = role
        ? (await request("PATCH", path`/roles/${role}`, { json: { add: { rules } } })).added
        : await request("POST", "/access-rules", { json: { rules } });
      const added = changed.rules.length;
      toast(added > 0 ? `Added ${plural(added, "rule")}.` : "These rules already exist.");
      await page.refresh();
    },
  });
}

/**
 * @param {Page} page
 * @param {Api.AccessRule | Api.RoleRule} rule
 * @param {string} [role] the role that has the rule
 */
export function removeRule(page, rule, role) {
  void confirmAction({
    title: "Remove the rule",
    text: html`This removes ${ruleText(rule, role)}. The change also applies to open connections.`,
    submit: "Remove rule",
    action: async () => {
      if (role) await request("PATCH", path`/roles/${role}`, { json: { remove: { rules: [rule] } } });
      else await request("POST", "/access-rules/remove", { json: { rules: [rule] } });
      toast("Removed the rule.");
      await page.refresh();
    },
  });
}

/** @param {Page} page */
export function testAccess(page) {
  /** @type {{input: string, decision: Api.AccessDecision} | undefined} */
  let tested;
  void openDialog({
    title: "Test access",
    submit: "Test",
    body: (form) => [
      principalField(page),
      field(
        "Token groups",
        html`<textarea name="tokenGroup" rows="2" spellcheck="false" autocapitalize="off"></textarea>`,
        "One on each line, with the issuer's prefix. Optional.",
      ),
      resourceFields(form),
      field(
        "Operation",
        select(
          form,
          "operation",
          RESOURCES[typeOf(form)].operations.map((name) => [name, name]),
        ),
      ),
      typeOf(form) === "mqtt-topic" ? field("Client id", textInput("clientId", false)) : nothing,
      hostField(),
      tested?.input === JSON.stringify(filled(form)) ? decisionNotice(tested.decision) : nothing,
    ],
    onSubmit: async (form) => {
      const tokenGroup = formText(form, "tokenGroup")
        .split("\n")
        .map((line) => line.trim());
      const decision = await get("/access-rules/test", { ...filled(form), tokenGroup });
      tested = { input: JSON.stringify(filled(form)), decision };
      return false;
    },
  });
}

/** @param {Api.AccessDecision} decision */
function decisionNotice({ allowed, rule, role, superUser, enforced }) {
  const withoutRule = superUser ? "as a super-user" : "because no rule allows it";
  return notice(
    allowed ? "ok" : "warning",
    html`${allowed ? "Allowed" : "Denied"} ${rule ? html`by ${ruleText(rule, role)}` : withoutRule}.
    ${enforced ? nothing : "This node also accepts plaintext clients, to which no rule applies."}`,
  );
}

/**
 * @param {Api.RoleRule & {principal?: string}} rule
 * @param {string | null} [role]
 */
function ruleText({ principal, effect, operation, resourceType, resourceName, pattern, host }, role) {
  const name = resourceType === "cluster" ? "" : ` ${pattern === "prefix" ? "prefix " : ""}${resourceName}`;
  const text = `${effect} ${role ? `role ${role}` : principal} ${operation} on ${resourceType}${name}${host === "*" ? "" : ` from ${host}`}`;
  return html`<strong>${visible(text)}</strong>`;
}

/** @param {FormData} form */
const typeOf = (form) => formText(form, "resourceType") || "topic";

/**
 * The fields that are not empty. They have the names of the API.
 * @param {FormData} form
 */
const filled = (form) =>
  Object.fromEntries([...form.keys()].map((name) => [name, formText(form, name)]).filter(([, value]) => value));

/**
 * @param {Page} page
 * @param {string} [hint]
 */
const principalField = (page, hint) =>
  field("Principal", textInput("principal", true, page.query.get("principal") ?? ""), hint);

const hostField = () => field("Host", textInput("host", false), "The client's IP address. Optional.");

/**
 * @param {FormData} form
 * @param {string} [hint]
 */
function resourceFields(form, hint) {
  /** @type {[string, string][]} */
  const types = Object.entries(RESOURCES).map(([type, { label }]) => [type, label]);
  return html`<div class="fields">
    ${field("Resource", select(form, "resourceType", types))}
    ${typeOf(form) === "cluster" ? nothing : field("Name", textInput("resourceName", true), hint)}
  </div>`;
}

/**
 * @param {string} name
 * @param {boolean} required
 */
function textInput(name, required, value = "") {
  return html`<input name=${name} value=${value} ?required=${required} spellcheck="false" autocapitalize="off" />`;
}

/**
 * @param {FormData} form
 * @param {string} name
 * @param {[string, string][]} choices
 */
function select(form, name, choices) {
  return html`<select name=${name}>
    ${options(choices, formText(form, name))}
  </select>`;
}
