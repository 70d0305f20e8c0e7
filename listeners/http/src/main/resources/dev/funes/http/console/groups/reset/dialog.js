// The dialog that resets offsets. It applies only a request whose dry run it is showing.
import { asApiError, get, request } from "../../app/api.js";
import { redraw } from "../../app/redraw.js";
import { html, keyed, nothing } from "../../lib.js";
import { field, formText, openDialog, options } from "../../ui/dialog.js";
import { dateTime, plural, sentence } from "../../ui/format.js";
import { notice } from "../../ui/states.js";
import { groupPath } from "../common.js";
import { changes, DryRun, effect } from "./dry-run.js";
import { resetRequest } from "./request.js";
import { offerUndo } from "./undo.js";

/** @import { Page } from "../../app/page.js" */

/** @type {[Api.Reset["to"], string][]} */
const TARGETS = [
  ["time", "A time"],
  ["start", "The oldest record"],
  ["end", "The end"],
  ["offset", "An offset"],
  ["shift", "A shift by N records"],
  ["bookmark", "A bookmark"],
  ["history", "A history entry"],
];

/**
 * @param {Page} page
 * @param {Api.Group} group
 * @param {{to: Api.Reset["to"], value: string}} [preset]
 */
export async function openResetDialog(page, group, preset = { to: "time", value: "" }) {
  const base = groupPath(group.name);
  /** @type {[string, string][]} */
  const topics = group.topics.map(({ topic }) => [topic, topic]);
  /** @type {Api.Bookmark[]} */
  let bookmarks = [];
  /** @type {DryRun | undefined} */
  let dryRun;
  const hourAgo = dateTime(Date.now() - 3_600_000).replace(" ", "T");
  const bookmarksLoaded = get(`${base}/bookmarks`).then(
    (list) => (bookmarks = list.bookmarks),
    () => [], // The other targets still work, and their dry run reports the failure.
  );
  if (preset.to === "bookmark") await bookmarksLoaded;
  if (page.signal.aborted) return;
  void bookmarksLoaded.then(redraw);

  /** @param {FormData} form */
  function body(form) {
    const to = formText(form, "to") || preset.to;
    const initial = (to === preset.to && preset.value) || (to === "time" ? hourAgo : "");
    const partitions = html`<input
      name="partitions"
      placeholder="All, or such as 0,4-7"
      ?disabled=${formText(form, "topic") === ""}
    />`;
    return html`<div class="fields">
        ${field(
          "Reset to",
          html`<select name="to">
            ${options(TARGETS, preset.to)}
          </select>`,
        )}
        ${keyed(to, valueField(to, initial, bookmarks))}
        ${field(
          "Topic",
          html`<select name="topic">
            ${options([["", "All topics"], ...topics], "")}
          </select>`,
        )}
        ${field("Partitions", partitions)}
      </div>
      <section class="dry-run" aria-label="Dry run">
        <h3>Dry run</h3>
        ${preview(form, to)}
      </section>
      <p class="muted">${membersNote(group)} A reset can be undone.</p>`;
  }

  let renderedTarget = "";
  /**
   * @param {FormData} form
   * @param {string} to
   */
  function preview(form, to) {
    // The form was read before the field of a new target was rendered.
    if (renderedTarget !== to) {
      renderedTarget = to;
      setDryRun(undefined);
      redraw();
      return nothing;
    }
    try {
      const reset = resetRequest((name) => formText(form, name));
      if (JSON.stringify(reset) !== JSON.stringify(dryRun?.reset)) setDryRun(new DryRun(group.name, reset));
      return dryRun?.view();
    } catch (error) {
      setDryRun(undefined);
      return notice("info", sentence(asApiError(error).message));
    }
  }

  /** @param {DryRun | undefined} next */
  function setDryRun(next) {
    dryRun?.cancel();
    dryRun = next;
  }

  async function apply() {
    /** @type {Api.ResetResult} */
    const result = await request("POST", `${base}/reset`, { json: dryRun?.reset }).catch((error) => {
      // The reset may have been applied. A second attempt needs a new dry run, or it could shift twice unnoticed.
      setDryRun(undefined);
      throw error;
    });
    const partitions = plural(result.partitions.filter(changes).length, "partition");
    if (result.historyId !== null)
      offerUndo(page, result.historyId, `Reset ${partitions} of ${group.name}. ${effect(result)}`);
    void page.refresh();
  }

  const canSubmit = () => dryRun?.result?.partitions.some(changes) ?? false;
  await openDialog({
    title: `Reset the offsets of ${group.name}`,
    wide: true,
    submit: "Reset offsets",
    body,
    canSubmit,
    onSubmit: apply,
  });
  setDryRun(undefined);
}

/**
 * @param {string} to
 * @param {string} initial
 * @param {Api.Bookmark[]} bookmarks
 */
function valueField(to, initial, bookmarks) {
  /** @type {(label: string, placeholder: string) => unknown} */
  const text = (label, placeholder) =>
    field(label, html`<input name="value" placeholder=${placeholder} value=${initial} />`);
  switch (to) {
    case "time":
      return field("Local time", html`<input name="value" type="datetime-local" step="1" value=${initial} />`);
    case "offset":
      return text("Offset", "120");
    case "shift":
      return text("Records", "-100");
    case "history":
      return text("Just after entry", "17");
    case "bookmark":
      return field(
        "Bookmark",
        html`<select name="value">
          ${bookmarks.map(({ name }) => html`<option ?selected=${name === initial}>${name}</option>`)}
        </select>`,
      );
    default:
      return nothing;
  }
}

/** @param {Api.Group} group */
function membersNote({ members, kind }) {
  if (members.length === 0) return "";
  return kind === "classic"
    ? "The members of a classic Kafka group must be stopped first."
    : "Running members continue from the new offsets. Their commits until then can change the figures above.";
}
