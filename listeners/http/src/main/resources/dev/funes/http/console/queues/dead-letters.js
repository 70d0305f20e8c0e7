// The dead letters of a queue.
import { get, request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { inline, visible } from "../records/content.js";
import { RecordDetail } from "../records/detail.js";
import { openProduceDialog } from "../records/produce.js";
import { PREVIEW_BYTES, keyOf, valueOf } from "../records/record.js";
import { confirmAction, openDialog } from "../ui/dialog.js";
import { count, dateTime, plural } from "../ui/format.js";
import { card, facts } from "../ui/layout.js";
import { empty, notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast, toastError } from "../ui/toast.js";

/** @import { Page } from "../app/page.js" */

const PAGE_RECORDS = 50;
const REASONS = {
  rejected: "Rejected",
  "delivery-limit": "Delivery limit",
  expired: "Expired",
  "length-limit": "Length limit",
};

/** @param {Api.DeadLetter} letter */
const positionOf = ({ partition, offset }) => `${partition}:${offset}`;

/**
 * @param {Page} page
 * @returns {(queue: Api.Queue) => unknown}
 */
export function deadLetters(page) {
  const from = () => page.query.get("from");
  /** @type {import("../app/poll.js").Poll<Api.DeadLetterPage>} */
  const letters = page.poll(
    (signal) =>
      get(
        path`/queues/${page.name}/dead-letters`,
        { from: from(), limit: PAGE_RECORDS, truncate: PREVIEW_BYTES },
        signal,
      ),
    5000,
  );

  /** @param {string | null} next */
  const pager = (next) =>
    html`<nav class="pager" aria-label="Pages">
      <span></span>
      <button type="button" class="button small" aria-disabled=${!from()} @click=${() => page.setQuery({ from: null })}>
        First
      </button>
      <button
        type="button"
        class="button small"
        aria-disabled=${!next}
        @click=${() => next && page.setQuery({ from: next })}
      >
        Next
      </button>
    </nav>`;

  return (queue) =>
    card(
      { title: "Dead letters", actions: queue.dead > 0 ? bulkActions(page, queue.dead) : nothing },
      show(
        letters,
        ({ records, next }) =>
          html`${records.length > 0 ? letterTable(page, records) : noLetters(queue, Boolean(from()))}
          ${next || from() ? pager(next) : nothing}`,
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
        : html`This queue sends them to <code>${visible(policy)}</code>.`;
  return empty({ icon: "ok", title: isLaterPage ? "No more dead letters" : "No dead letters", text });
}

/**
 * @param {Page} page
 * @param {Api.DeadLetter[]} rows
 */
function letterTable(page, rows) {
  const line = (/** @type {unknown} */ content) => html`<span class="dead-letter-text mono">${content}</span>`;
  return table({
    label: "Dead letters",
    rows,
    key: positionOf,
    columns: [
      {
        title: "Record",
        cell: (row) =>
          html`<button type="button" class="link" aria-label="Show ${positionOf(row)}" @click=${() => showLetter(row)}>
            ${positionOf(row)}
          </button>`,
      },
      { title: "Since", optional: true, cell: ({ queue }) => dateTime(queue.deadMillis) },
      { title: "Reason", cell: ({ queue }) => REASONS[queue.reason] },
      {
        title: "Detail",
        optional: true,
        cell: ({ queue }) => html`<span class="dead-letter-text">${visible(queue.detail)}</span>`,
      },
      {
        title: "Key",
        optional: true,
        cell: (row) => line(inline(keyOf(row), row.queue.removed ? "removed" : "null", 24)),
      },
      {
        title: "Value",
        optional: true,
        cell: (row) => line(inline(valueOf(row), row.queue.removed ? "removed" : "tombstone")),
      },
      { title: "Actions", numeric: true, cell: (row) => letterActions(page, positionOf(row)) },
    ],
  });
}

/** @param {Api.DeadLetter} letter */
function showLetter(letter) {
  const { reason, detail, deliveryCount, deadMillis, removed } = letter.queue;
  const record = removed ? null : new RecordDetail(letter, (whole) => openProduceDialog(letter.topic, whole));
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
