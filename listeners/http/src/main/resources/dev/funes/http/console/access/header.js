import { session } from "../app/session.js";
import { html, nothing } from "../lib.js";
import { pageHeader } from "../ui/layout.js";
import { notice } from "../ui/states.js";

/**
 * The heading that the pages of users, roles, rules and quotas share.
 * @param {"Users" | "Roles" | "Rules" | "Quotas"} current
 * @param {unknown} actions
 */
export function accessHeader(current, actions) {
  const links = ["Users", "Roles", "Rules", "Quotas"].map(
    (name) => html`<a href="#/${name.toLowerCase()}" aria-current=${name === current ? "page" : nothing}>${name}</a>`,
  );
  return html`${pageHeader({ title: "Access", actions })}
    <nav class="tabs" aria-label="Sections">${links}</nav>
    ${session.info?.securityEnabled === false ? notice("warning", "Security is off, so every client has full access. You can prepare rules, but passwords need TLS.") : nothing}`;
}
