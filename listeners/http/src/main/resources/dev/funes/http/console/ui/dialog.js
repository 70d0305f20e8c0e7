import { asApiError } from "../app/api.js";
import { mount, redraw } from "../app/redraw.js";
import { html, nothing } from "../lib.js";
import { sentence } from "./format.js";
import { icon } from "./icons.js";
import { notice } from "./states.js";
import { toastError } from "./toast.js";

/**
 * @typedef {object} Dialog
 * @property {string} title
 * @property {(form: FormData) => unknown} body rendered again after every input, with the current values
 * @property {string | (() => string)} [submit] the label of the main button; without it, the dialog only closes
 * @property {(form: FormData) => unknown} [onSubmit] may be async; an error is shown in the dialog, and false keeps it open
 * @property {(form: FormData) => boolean} [canSubmit]
 * @property {() => void} [onClose] called at once, even while a submission is in flight
 * @property {boolean} [danger]
 * @property {boolean} [wide]
 */

/**
 * Opens a modal form. The element with `autofocus`, or else the first field, gets the focus.
 * @param {Dialog} options
 * @returns {Promise<boolean>} whether it was submitted, once it has closed and no submission is in flight
 */
export function openDialog({ title, body, submit, onSubmit, canSubmit, onClose, danger, wide }) {
  const dialog = document.createElement("dialog");
  dialog.className = wide ? "dialog wide" : "dialog";
  dialog.setAttribute("aria-label", title);
  let busy = false;
  let error = "";
  let succeeded = false;
  let submission = Promise.resolve();
  const values = () => new FormData(dialog.querySelector("form") ?? undefined);
  const allowed = () => !busy && (canSubmit?.(values()) ?? true);
  const close = () => dialog.close();

  /** @param {Event} event */
  function submitted(event) {
    event.preventDefault();
    if (allowed()) submission = send();
  }

  async function send() {
    busy = true;
    error = "";
    redraw();
    try {
      succeeded = (await onSubmit?.(values())) !== false;
      if (succeeded) close();
    } catch (thrown) {
      error = sentence(asApiError(thrown).message);
      // Closing the dialog does not cancel the request, so its failure still has to be shown.
      if (!dialog.open) toastError(thrown);
    }
    busy = false;
    redraw();
  }

  const view = () =>
    html`<form autocomplete="off" @submit=${submitted} @input=${redraw}>
      <h2>${title}</h2>
      <div class="dialog-body">${body(values())}</div>
      ${error ? notice("problem", error) : nothing}
      <footer>
        <button type="button" class="button" @click=${close}>${submit ? "Cancel" : "Close"}</button>
        ${
          submit
            ? html`<button
                class="button ${danger ? "danger" : "primary"}"
                aria-disabled=${!allowed()}
                aria-busy=${busy}
              >
                ${typeof submit === "string" ? submit : submit()}
              </button>`
            : nothing
        }
      </footer>
      <button type="button" class="button quiet dialog-close" aria-label="Close dialog" @click=${close}>
        ${icon("close")}
      </button>
    </form>`;

  // The first rendering has no form to read the initial values from.
  redraw();
  return showModal(dialog, view)
    .then(onClose)
    .then(() => submission)
    .then(() => succeeded);
}

/**
 * Shows a view in a dialog until it closes or the user goes to another page.
 * @param {HTMLDialogElement} dialog
 * @param {() => unknown} view
 * @returns {Promise<void>}
 */
export async function showModal(dialog, view) {
  const close = () => dialog.close();
  document.body.append(dialog);
  const unmount = mount(dialog, view);
  window.addEventListener("hashchange", close);
  dialog.showModal();
  await new Promise((resolve) => dialog.addEventListener("close", resolve));
  window.removeEventListener("hashchange", close);
  unmount();
  dialog.remove();
}

/**
 * Asks before a destructive action. With `typed`, the user has to type that name.
 * @param {{title: string, text: unknown, submit: string, typed?: string, details?: () => unknown, action: () => Promise<unknown>}} options
 */
export function confirmAction({ title, text, submit, typed, details, action }) {
  const input = html`<input name="confirmation" spellcheck="false" autocapitalize="off" />`;
  return openDialog({
    title,
    submit,
    danger: true,
    body: () =>
      html`<p>${text}</p>
        ${details?.() ?? nothing}
        ${typed === undefined ? nothing : field(html`Type <code>${typed}</code> to confirm`, input)}`,
    canSubmit: (form) => typed === undefined || formText(form, "confirmation") === typed.trim(),
    onSubmit: action,
  });
}

/**
 * A labeled form control.
 * @param {unknown} label
 * @param {unknown} control
 * @param {unknown} [hint]
 */
export function field(label, control, hint) {
  return html`<div class="field">
    <label><span class="field-label">${label}</span>${control}</label>
    ${hint ? html`<p class="field-hint">${hint}</p>` : nothing}
  </div>`;
}

/**
 * @param {string} name
 * @param {[string, string][]} choices values and labels
 * @param {string} [selected]
 */
export function select(name, choices, selected = choices[0][0]) {
  return html`<select name=${name}>
    ${options(choices, selected)}
  </select>`;
}

/**
 * @param {string} name
 * @param {string} label
 */
export function checkbox(name, label, checked = false) {
  return html`<label class="check"><input type="checkbox" name=${name} ?checked=${checked} />${label}</label>`;
}

/**
 * A text field for a name or an expression.
 * @param {string} name
 */
export function codeInput(name, value = "") {
  return html`<input name=${name} class="mono" spellcheck="false" autocapitalize="off" value=${value} />`;
}

/**
 * The options of a select element.
 * @param {[string, string][]} choices values and labels
 * @param {string} selected
 */
export function options(choices, selected) {
  return choices.map(
    ([value, label]) => html`<option value=${value} .selected=${value === selected}>${label}</option>`,
  );
}

/**
 * Returns the value of a text field without surrounding white space.
 * @param {FormData} form
 * @param {string} name
 */
export function formText(form, name) {
  const value = form.get(name);
  return typeof value === "string" ? value.trim() : "";
}
