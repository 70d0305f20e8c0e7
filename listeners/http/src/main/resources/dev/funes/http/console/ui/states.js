// What a page shows instead of data.
import { html, nothing } from "../lib.js";
import { clock, sentence } from "./format.js";
import { icon } from "./icons.js";

/** @import { ApiError } from "../app/api.js" */
/** @import { Poll } from "../app/poll.js" */
/** @import { IconName } from "./icons.js" */

/**
 * Renders the data of a poll, or else its loading or error state.
 * @template T
 * @param {Poll<T>} poll
 * @param {(data: T) => unknown} view
 */
export function show(poll, view) {
  const { data, error } = poll;
  if (data === undefined) return error ? failure(error, () => void poll.refresh()) : loading();
  // The shell reports an unreachable node once for the whole page.
  const stale =
    error && error.status !== 0 && `Not updated since ${clock(poll.loadedMillis)}. ${sentence(error.message)}`;
  return html`${stale ? notice("warning", stale) : nothing}${view(data)}`;
}

export function loading() {
  return html`<div class="loading" role="status">Loading…</div>`;
}

/** @param {{icon?: IconName, title: string, text?: unknown, content?: unknown}} state */
export function empty({ icon: name, title, text, content }) {
  return html`<div class="empty">
    ${name ? icon(name) : nothing}
    <p class="empty-title">${title}</p>
    ${text ? html`<p class="muted">${text}</p>` : nothing} ${content}
  </div>`;
}

/**
 * @param {ApiError} error
 * @param {() => void} [retry]
 */
export function failure(error, retry) {
  const text = sentence(error.message);
  if (error.status === 403) return empty({ icon: "lock", title: "No permission", text });
  if (error.status === 404) return empty({ icon: "search", title: "Not found", text });
  const content = retry && html`<button type="button" class="button" @click=${retry}>Retry</button>`;
  return empty({
    icon: "problem",
    title: error.transient ? "Not available now" : "The request was rejected",
    text,
    content,
  });
}

export function notFound() {
  return empty({ icon: "search", title: "No such page", content: html`<a href="#/">Go to the overview</a>` });
}

/**
 * A message across the width of its container.
 * @param {"ok" | "info" | "warning" | "problem"} tone
 * @param {unknown} content
 */
export function notice(tone, content) {
  return html`<div class="notice ${tone}" role=${tone === "problem" ? "alert" : "status"}>
    ${icon(tone)}
    <div>${content}</div>
  </div>`;
}
