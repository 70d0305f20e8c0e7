import { asApiError } from "../app/api.js";
import { mount, redraw } from "../app/redraw.js";
import { html, nothing, repeat } from "../lib.js";
import { sentence } from "./format.js";
import { icon } from "./icons.js";

/** @typedef {{text: string, tone: "ok" | "problem", action: {label: string, run: () => unknown} | undefined}} Toast */

const TOASTS_MAX = 3;
const VISIBLE_MILLIS = 5000;

/** @type {Toast[]} */
let toasts = [];

/**
 * Reports a result. A toast with an action or a problem stays until the user closes it or newer ones replace it.
 * @param {string} text
 * @param {{tone?: Toast["tone"], action?: Toast["action"]}} [options] a failure of the action becomes another toast
 * @returns {() => void} a function that closes the toast
 */
export function toast(text, { tone = "ok", action } = {}) {
  const added = { text, tone, action };
  toasts = [...toasts, added].slice(-TOASTS_MAX);
  if (!action && tone === "ok") setTimeout(() => dismiss(added), VISIBLE_MILLIS);
  redraw();
  return () => dismiss(added);
}

/** @param {unknown} error */
export function toastError(error) {
  toast(sentence(asApiError(error).message), { tone: "problem" });
}

/** @param {Toast} dismissed */
function dismiss(dismissed) {
  toasts = toasts.filter((other) => other !== dismissed);
  redraw();
}

/** @param {Toast} shown */
function view(shown) {
  const { text, tone, action } = shown;
  const run = () => {
    dismiss(shown);
    Promise.resolve().then(action?.run).catch(toastError);
  };
  return html`<div class="toast ${tone}">
    ${icon(tone)}
    <span>${text}</span>
    ${action ? html`<button type="button" class="button small" @click=${run}>${action.label}</button>` : nothing}
    <button type="button" class="button quiet small" aria-label="Dismiss" @click=${() => dismiss(shown)}>
      ${icon("close")}
    </button>
  </div>`;
}

mount(/** @type {HTMLElement} */ (document.getElementById("toasts")), () => repeat(toasts, (shown) => shown, view));
