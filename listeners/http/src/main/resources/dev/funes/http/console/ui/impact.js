import { asApiError, request } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { html, nothing } from "../lib.js";
import { sentence } from "./format.js";
import { notice } from "./states.js";

/**
 * Starts to load what a deletion affects, and returns its view. A failure does not block the deletion.
 * @param {Api.ProposedChange} change
 */
export function impactOf(change) {
  /** @type {unknown} */
  let view = html`<p class="muted">Checking what this affects…</p>`;
  void assess(change)
    .then(summary, (error) => notice("warning", `Cannot tell what this affects: ${asApiError(error).message}.`))
    .then((loaded) => {
      view = loaded;
      redraw();
    });
  return () => view;
}

/** For a form whose change can delete records. The user has to accept the loss for exactly that change. */
export function dataLossCheck() {
  /** @type {{key: string, impact: Api.Impact} | undefined} */
  let shown;
  let accepted = false;
  const toggle = (/** @type {Event} */ event) => (accepted = /** @type {HTMLInputElement} */ (event.target).checked);
  return {
    view: () =>
      shown
        ? html`${summary(shown.impact)}
            <label class="check"><input type="checkbox" .checked=${accepted} @input=${toggle} />Allow data loss</label>`
        : nothing,
    /** @param {Api.ProposedChange} change */
    async allows(change) {
      const key = JSON.stringify(change);
      if (accepted && shown?.key === key) return true;
      const impact = await assess(change);
      accepted = false;
      shown = impact.incomplete || impact.losses.length > 0 ? { key, impact } : undefined;
      return !shown;
    },
  };
}

/**
 * @param {Api.ProposedChange} change
 * @returns {Promise<Api.Impact>}
 */
function assess(change) {
  return request("POST", "/impact", { json: { changes: [change] }, readOnly: true });
}

/** @param {Api.Impact} impact */
function summary({ losses, consumers, references, notes }) {
  const lines = [...losses.flatMap((loss) => [loss, ...loss.unread]), ...consumers, ...references]
    .map((each) => each.description)
    .concat(notes)
    .map((line) => html`<p>${sentence(line)}</p>`);
  return lines.length > 0 ? notice("warning", lines) : html`<p class="muted">No records would be deleted.</p>`;
}
