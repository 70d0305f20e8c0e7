// The members and rules of one role.
import { get, request } from "../app/api.js";
import { navigate, path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { codeInput, confirmAction, field, formText, openDialog, options } from "../ui/dialog.js";
import { plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { card, pageHeader } from "../ui/layout.js";
import { empty, failure, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";
import { RULE_COLUMNS, name, removeColumn } from "./rule-columns.js";
import { addRules, removeRule } from "./rule-dialogs.js";

/** @import { Page } from "../app/page.js" */

/** @typedef {{kind: keyof typeof KINDS, name: string}} Member */

/** The keys are the API's names for the lists of members. */
const KINDS = { users: "User", tokenGroups: "Token group" };

/** @type {import("../app/page.js").PageFunction} */
export default function rolePage(page) {
  /** @type {import("../app/poll.js").Poll<Api.Role>} */
  const role = page.poll((signal) => get(path`/roles/${page.name}`, {}, signal));
  const remove = html`<button type="button" class="button destructive" @click=${() => deleteRole(page)}>
    Delete role
  </button>`;
  return () => {
    const { data, error } = role;
    return html`${pageHeader({ title: page.name, parent: { label: "Roles", href: "#/roles" }, actions: data ? remove : nothing })}
    ${error && !error.transient ? failure(error) : show(role, (found) => html`${members(page, found)} ${rules(page, found)}`)}`;
  };
}

/**
 * @param {string} label
 * @param {() => void} action
 */
const addButton = (label, action) =>
  html`<button type="button" class="button small" @click=${action}>${icon("plus")}${label}</button>`;

/**
 * @param {Page} page
 * @param {Api.Role} role
 */
function members(page, role) {
  const kinds = /** @type {Member["kind"][]} */ (Object.keys(KINDS));
  const rows = kinds.flatMap((kind) => role[kind].map((member) => ({ kind, name: member })));
  return card(
    { title: "Members", note: plural(rows.length, "member"), actions: addButton("Add member", () => addMember(page)) },
    rows.length === 0
      ? empty({ icon: "user", title: "No members" })
      : table({
          label: "Members",
          rows,
          key: (member) => `${member.kind} ${member.name}`,
          columns: [
            { title: "Name", cell: (member) => name(member.name) },
            { title: "Kind", cell: (member) => KINDS[member.kind] },
            removeColumn((member) => removeMember(page, member)),
          ],
        }),
  );
}

/**
 * @param {Page} page
 * @param {Api.Role} role
 */
function rules(page, role) {
  return card(
    {
      title: "Rules",
      note: plural(role.rules.length, "rule"),
      actions: addButton("Add rules", () => addRules(page, role.name)),
    },
    role.rules.length === 0
      ? empty({ icon: "lock", title: "No rules" })
      : table({
          label: "Rules",
          rows: role.rules,
          key: (rule) => JSON.stringify(rule),
          columns: [...RULE_COLUMNS, removeColumn((rule) => removeRule(page, rule, role.name))],
        }),
  );
}

/** @param {Page} page */
function addMember(page) {
  void openDialog({
    title: "Add a member",
    submit: "Add",
    body: (form) => [
      field(
        "Kind",
        html`<select name="kind">
          ${options(Object.entries(KINDS), formText(form, "kind") || "users")}
        </select>`,
      ),
      field("Name", codeInput("name"), "A name from a token starts with its issuer's prefix, as in staff:ops."),
    ],
    onSubmit: async (form) => {
      const kind = formText(form, "kind");
      const add = { [kind]: [formText(form, "name")] };
      const { added } = await request("PATCH", path`/roles/${page.name}`, { json: { add } });
      toast(added[kind].length > 0 ? "Added the member." : "The role already has this member.");
      await page.refresh();
    },
  });
}

/**
 * @param {Page} page
 * @param {Member} member
 */
function removeMember(page, member) {
  void confirmAction({
    title: "Remove the member",
    text: html`The role's rules no longer apply to <strong>${visible(member.name)}</strong>, also on open connections.`,
    submit: "Remove member",
    action: async () => {
      await request("PATCH", path`/roles/${page.name}`, { json: { remove: { [member.kind]: [member.name] } } });
      toast("Removed the member.");
      await page.refresh();
    },
  });
}

/** @param {Page} page */
function deleteRole(page) {
  void confirmAction({
    title: "Delete the role",
    text: "Its rules, including those that deny, no longer apply to its members, also on open connections.",
    typed: page.name,
    submit: "Delete role",
    action: async () => {
      await request("DELETE", path`/roles/${page.name}`);
      toast(`Deleted the role ${page.name}.`);
      navigate("/roles");
    },
  });
}
