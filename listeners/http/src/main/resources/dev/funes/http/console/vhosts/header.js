import { html, nothing } from "../lib.js";
import { pageHeader } from "../ui/layout.js";

const PAGES = { Exchanges: "exchanges", Policies: "policies", "Virtual hosts": "vhosts", Definitions: "definitions" };

/**
 * The heading that the pages of exchanges, policies, virtual hosts and definitions share.
 * @param {keyof typeof PAGES} title
 * @param {unknown} [actions]
 */
export function routingHeader(title, actions) {
  const links = Object.entries(PAGES).map(
    ([name, section]) => html`<a href="#/${section}" aria-current=${name === title ? "page" : nothing}>${name}</a>`,
  );
  return html`${pageHeader({ title, actions })}
    <nav class="tabs" aria-label="Sections">${links}</nav>`;
}
