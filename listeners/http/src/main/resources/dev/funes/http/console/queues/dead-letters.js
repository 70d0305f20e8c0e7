// The dead letters of a queue.
import { get, request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { confirmAction, openDialog } from "../ui/dialog.js";
import { count, dateTime, plural } from "../ui/format.js";
import { card, facts } from "../ui/layout.js";
import { empty, notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast, toastError } from "../ui/toast.js";
import { PAGE_QUERY, contentColumns, detailOf, positionColumn, positionOf, positionPager } from "./records.js";
import { REASONS } from "./state.js";

/** @import { Page } from "../app/page.js" */

/**
 * @param {Page} page
 * @returns {(queue: Api.Queue) => unknown}
 */
export function deadLetters(page) {
  const from = () => page.query.get("from");
  /** @type {import("../app/poll.js").Poll<Api.DeadLetterPage>} */
  const letters = page.poll(
    (signal) => get(path`/queues/${page.name}/dead-letters`, { from: from(), ...PAGE_QUERY }, signal),
    5000,
  );

  return (queue) =>
    card(
      { title: "Dead letters", actions: queue.dead > 0 ? bulkActions(page, queue.dead) : nothing },
      show(
        letters,
        ({ records, next }) =>
          html`${records.length > 0 ? letterTable(page, records) : noLetters(queue, Boolean(from()))}
          ${positionPager(page, next)}`,
      ),
    );
}

/**
 * @param {Api.Queue} queue
 * @param {boolean} isLaterPage
 */
function noLetters({ deadLetters: policy }, isLaterPage) {
  const text =
    policy === "keep"
      ? "A record appears here when it is rejected, expires or exceeds a limit of the queue."
      : policy === "discard"
        ? "This queue discards them."
        : html`This queue sends them to <code>${visible(policy)}</code>. To get them back, open the Waiting tab of the
            queue that received them.`;
  return empty({ icon: "ok", title: isLaterPage ? "No more dead letters" : "No dead letters", text });
}

/**
 * @param {Page} page
 * @param {Api.DeadLetter[]} rows
 */
function letterTable(page, rows) {
  return table({
    label: "Dead letters",
    rows,
    key: positionOf,
    columns: [
      positionColumn(showLetter),
      { title: "Since", optional: true, cell: ({ queue }) => dateTime(queue.deadMillis) },
      { title: "Reason", cell: ({ queue }) => REASONS[queue.reason] },
      {
        title: "Detail",
        optional: true,
        cell: ({ queue }) => html`<span class="queue-record-text">${visible(queue.detail)}</span>`,
      },
      ...contentColumns,
      { title: "Actions", numeric: true, cell: (row) => letterActions(page, positionOf(row)) },
    ],
  });
}

/** @param {Api.DeadLetter} letter */
function showLetter(letter) {
  const { reason, detail, deliveryCount, deadMillis, removed } = letter.queue;
  const record = removed ? null : detailOf(letter);
  void openDialog({
    title: `Dead letter ${positionOf(letter)}`,
    wide: true,
    body: () =>
      html`${facts([
        ["Reason", [REASONS[reason], detail && ": ", visible(detail)]],
        ["Deliveries", count(deliveryCount)],
        ["Since", dateTime(deadMillis)],
      ])}
      ${record ? record.view() : notice("info", "The topic no longer has this record.")}`,
  });
}

/**
 * @param {Page} page
 * @param {string} position
 */
function letterActions(page, position) {
  const again = () => redrive(page, { positions: [position] }).catch(toastError);
  const discard = () =>
    confirmAction({
      title: `Discard ${position}?`,
      text: "The queue forgets this dead letter, and does not deliver it again.",
      submit: "Discard",
      action: () => redrive(page, { positions: [position], discard: true }),
    });
  return html`<span class="dead-letter-actions">
    <button type="button" class="button small" aria-label="Redrive ${position}" @click=${again}>Redrive</button>
    <button type="button" class="button small destructive" aria-label="Discard ${position}" @click=${discard}>
      Discard
    </button>
  </span>`;
}

/**
 * @param {Page} page
 * @param {number} dead
 */
function bulkActions(page, dead) {
  const all = `every dead letter, currently ${count(dead)}`;
  const again = () =>
    openDialog({
      title: "Redrive all dead letters?",
      body: () => html`<p>This delivers ${all}, again with a new delivery count.</p>`,
      submit: "Redrive all",
      onSubmit: () => redrive(page, {}),
    });
  const discard = () =>
    confirmAction({
      title: "Discard all dead letters?",
      text: `The queue forgets ${all}, and does not deliver them again.`,
      submit: "Discard all",
      typed: page.name,
      action: () => redrive(page, { discard: true }),
    });
  return html`<button type="button" class="button small" @click=${again}>Redrive all</button>
    <button type="button" class="button small destructive" @click=${discard}>Discard all</button>`;
}

/**
 * @param {Page} page
 * @param {Api.Redrive} json
 */
async function redrive(page, json) {
  /** @type {Api.Redriven} */
  const { redriven, discarded, more } = await request("POST", path`/queues/${page.name}/redrive`, { json });
  const done = `${json.discard ? "Discarded" : "Redrove"} ${plural(redriven ?? discarded ?? 0, "dead letter")}.`;
  toast(more ? `${done} The request ran out of time; repeat it for the others.` : done);
  await page.refresh();
}
