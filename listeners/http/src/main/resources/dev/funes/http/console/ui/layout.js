// The parts that structure a page.
import { html, nothing } from "../lib.js";
import { count } from "./format.js";

/** @import { Page } from "../app/page.js" */

/**
 * The heading of a page. It also sets the title of the browser tab.
 * @param {{title: string, parent?: {label: string, href: string}, badges?: unknown, actions?: unknown}} header
 */
export function pageHeader({ title, parent, badges, actions }) {
  const documentTitle = `${title} · Funes`;
  if (document.title !== documentTitle) document.title = documentTitle;
  return html`<header class="page-header">
    <div class="page-title">
      ${parent ? html`<a class="parent" href=${parent.href}>${parent.label}</a>` : nothing}
      <h1>${title}</h1>
      ${badges}
    </div>
    <div class="row">${actions}</div>
  </header>`;
}

/**
 * Links to the tabs of a page. Page.tabContent() renders the current one.
 * @param {Page} page
 * @param {string} base the href of the first tab
 * @param {{path: string, label: string, count?: number | undefined}[]} items
 */
export function tabs(page, base, items) {
  return html`<nav class="tabs" aria-label="Sections">
    ${items.map(
      (tab) =>
        html`<a
          href=${tab.path ? `${base}/${tab.path}` : base}
          aria-current=${tab.path === page.tab ? "page" : nothing}
        >
          ${tab.label}${tab.count === undefined ? nothing : html` <span class="tab-count">${count(tab.count)}</span>`}
        </a>`,
    )}
  </nav>`;
}

/**
 * A titled box. Tables reach its edges; wrap other content in `<div class="padded">`.
 * @param {{title: string, note?: unknown, actions?: unknown}} header
 * @param {unknown} content
 */
export function card({ title, note, actions }, content) {
  return html`<section class="card" aria-label=${title}>
    <header class="card-header">
      <h2>${title}</h2>
      <span class="muted">${note}</span>
      <div class="row">${actions}</div>
    </header>
    ${content}
  </section>`;
}

/**
 * A row of headline figures.
 * @param {{label: string, value: unknown, note?: unknown, tone?: Tone | undefined}[]} items
 */
export function stats(items) {
  return html`<dl class="stats">
    ${items.map(
      ({ label, value, note, tone }) =>
        html`<div class="stat">
          <dt>${label}</dt>
          <dd class="stat-value ${tone ?? ""}">${value}</dd>
          <dd class="stat-note">${note}</dd>
        </div>`,
    )}
  </dl>`;
}

/**
 * A list of names and values.
 * @param {[string, unknown][]} items
 */
export function facts(items) {
  return html`<dl class="facts">
    ${items.map(
      ([name, value]) =>
        html`<dt>${name}</dt>
          <dd>${value}</dd>`,
    )}
  </dl>`;
}

/** @typedef {"neutral" | "info" | "ok" | "warning" | "problem"} Tone */

/**
 * @param {unknown} text
 * @param {Tone} [tone]
 */
export function badge(text, tone = "neutral") {
  return html`<span class="badge ${tone}">${text}</span>`;
}

/**
 * A colored dot with a word. It is quieter than a badge, for a column of a table.
 * @param {unknown} text
 * @param {Tone} tone
 */
export function status(text, tone) {
  return html`<span class="status ${tone}">${text}</span>`;
}
