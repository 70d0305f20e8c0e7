import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { command } from "../ui/copy.js";
import { ago, bytes, dateTime, sentence } from "../ui/format.js";
import { card, facts } from "../ui/layout.js";
import { notice, show } from "../ui/states.js";

const POLL_MILLIS = 10_000;

/**
 * The card that shows the last backup.
 * @type {import("../app/page.js").PageFunction}
 */
export function backupCard(page) {
  const overview = page.poll((signal) => get("/backups/last", {}, signal), POLL_MILLIS);
  /** @param {Api.BackupOverview} data */
  const content = (data) => html`<div class="padded stack">${attemptNotice(data.attempt)} ${stored(data)}</div>`;
  return () => card({ title: "Last backup" }, show(overview, content));
}

/** @param {Api.BackupOverview} overview */
function stored({ configured, last, storeProblem }) {
  if (!configured) return html`<p class="muted">Backups need an <code>object-store</code> in the configuration.</p>`;
  if (storeProblem) return notice("warning", `The last backup is unknown. ${sentence(storeProblem)}`);
  if (!last)
    return html`<p class="muted">The object store has no backup of this cluster.</p>
      ${command("funes backup create")}`;
  return facts([
    ["Taken", `${dateTime(last.timeMillis)} (${ago(last.timeMillis)})`],
    ["Size", `${bytes(last.sizeBytes)}, of which ${bytes(last.uploadedBytes)} was new`],
    ["Id", html`<code>${last.id}</code>`],
  ]);
}

/** @param {Api.BackupAttempt} attempt */
function attemptNotice(attempt) {
  if (!attempt) return nothing;
  return attempt.state === "running"
    ? notice("info", `Backup ${attempt.id} is running: ${bytes(attempt.doneBytes)} of ${bytes(attempt.totalBytes)}.`)
    : notice("problem", `Backup ${attempt.id} failed. Search the nodes' logs for this id to find the reason.`);
}
