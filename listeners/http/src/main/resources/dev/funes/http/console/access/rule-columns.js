// The columns that the tables of rules and of a role share.
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { status } from "../ui/layout.js";
import { RESOURCES } from "./rule-dialogs.js";

/** @type {import("../ui/table.js").Column<Api.RoleRule>[]} */
export const RULE_COLUMNS = [
  {
    title: "Effect",
    cell: (rule) => (rule.effect === "allow" ? status("Allow", "ok") : status("Deny", "problem")),
  },
  { title: "Operation", cell: (rule) => rule.operation },
  { title: "Resource", cell: (rule) => RESOURCES[rule.resourceType].label },
  {
    title: "Name",
    cell: (rule) => [
      name(rule.resourceName),
      rule.pattern === "prefix" ? html`<span class="aside">prefix</span>` : nothing,
    ],
  },
  { title: "Host", cell: (rule) => name(rule.host) },
];

/**
 * @template T
 * @param {(row: T) => void} remove
 * @returns {import("../ui/table.js").Column<T>}
 */
export function removeColumn(remove) {
  return {
    title: "Action",
    numeric: true,
    cell: (row) =>
      html`<button type="button" class="button small destructive" @click=${() => remove(row)}>Remove</button>`,
  };
}

export function name(text = "*") {
  return text === "*"
    ? html`<span class="muted">any</span>`
    : html`<span class="name" title=${text}>${visible(text)}</span>`;
}
