import { asApiError, request } from "../app/api.js";
import { stringifyExact } from "../app/exact-json.js";
import { redraw } from "../app/redraw.js";
import { html, nothing, ref } from "../lib.js";
import { sentence } from "./format.js";
import { notice } from "./states.js";

/** @type {Api.Impact} */
const NO_IMPACT = { incomplete: false, losses: [], consumers: [], references: [], notes: [] };

/**
 * Starts to load what a deletion affects, and returns its view. A failure does not block the deletion.
 * @param {Api.ProposedChange | Promise<Api.ProposedChange[]>} change
 */
export function impactOf(change) {
  /** @type {unknown} */
  let view = html`<p class="muted">Checking what this affects…</p>`;
  void Promise.resolve(change)
    .then(assess)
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
            <label class="check" ${ref(reveal)}
              ><input type="checkbox" .checked=${accepted} @input=${toggle} />Allow data loss</label
            >`
        : nothing,
    /** @param {Api.ProposedChange | Api.ProposedChange[]} change */
    async allows(change) {
      const key = stringifyExact(change);
      if (accepted && shown?.key === key) return true;
      const impact = await assess(change).catch(unknownIfDenied);
      accepted = false;
      shown = impact.incomplete || impact.losses.length > 0 ? { key, impact } : undefined;
      return !shown;
    },
  };
}

/**
 * @param {Api.ProposedChange | Api.ProposedChange[]} change
 * @returns {Promise<Api.Impact>}
 */
async function assess(change) {
  const changes = [change].flat();
  if (changes.length === 0) return NO_IMPACT;
  return request("POST", "/impact", { json: { changes }, readOnly: true });
}

/**
 * In a long form, the warning would appear below the visible part.
 * @param {Element | undefined} element
 */
function reveal(element) {
  queueMicrotask(() => element?.scrollIntoView({ block: "nearest" }));
}

/**
 * A tag such as policymaker allows changes that its user may not assess.
 * @param {unknown} error
 */
function unknownIfDenied(error) {
  const { status, message } = asApiError(error);
  if (status !== 403) throw error;
  return { ...NO_IMPACT, incomplete: true, notes: [`cannot tell what this affects: ${message}`] };
}

/** @param {Api.Impact} impact */
function summary({ losses, consumers, references, notes }) {
  const lines = [...losses.flatMap((loss) => [loss, ...loss.unread]), ...consumers, ...references]
    .map((each) => each.description)
    .concat(notes)
    .map((line) => html`<p>${sentence(line)}</p>`);
  return lines.length > 0 ? notice("warning", lines) : html`<p class="muted">No records would be deleted.</p>`;
}
