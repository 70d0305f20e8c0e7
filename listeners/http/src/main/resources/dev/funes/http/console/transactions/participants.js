// The participants of a transaction, and the abort that discards what it wrote to them.
import { get, request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { confirmAction } from "../ui/dialog.js";
import { UNKNOWN, count, plural } from "../ui/format.js";
import { groupHref, topicHref } from "../ui/links.js";
import { toast } from "../ui/toast.js";

/** @typedef {Api.Transaction & Pick<Api.TransactionDetails, "topics" | "groups">} Row */

const SHOWN_MAX = 4;

/**
 * A failed request leaves the participants empty, so that it does not hide the list.
 * @param {Api.Transaction} listed
 * @param {AbortSignal} signal
 * @returns {Promise<Row>}
 */
export async function loadParticipants(listed, signal) {
  /** @type {Api.TransactionDetails | null} */
  const details =
    listed.openMillis === null
      ? null
      : await get(path`/transactions/${listed.transactionalId}`, {}, signal).catch(() => null);
  return { ...(details?.transaction ?? listed), topics: details?.topics ?? [], groups: details?.groups ?? [] };
}

/** @param {Row} row */
export function participantsCell({ topics, groups }) {
  const chips = [
    ...topics.map(({ topic, partitions }) => chip(topicHref(topic), topic, plural(partitions.length, "partition"))),
    ...groups.map((group) => chip(groupHref(group), group, "offsets")),
  ];
  if (chips.length === 0) return html`<span class="muted">${UNKNOWN}</span>`;
  const hidden = chips.length - SHOWN_MAX;
  return html`<div class="chips">
    ${chips.slice(0, SHOWN_MAX)} ${hidden > 0 ? html`<span class="muted">${count(hidden)} more</span>` : nothing}
  </div>`;
}

/**
 * @param {string} href
 * @param {string} name
 * @param {string} note
 */
function chip(href, name, note) {
  return html`<a class="chip neutral" href=${href} title=${name}><span class="name">${name}</span> <b>${note}</b></a>`;
}

/**
 * @param {import("../app/page.js").Page} page
 * @param {Row} row
 */
export function abortButton(page, { transactionalId: id, number }) {
  const confirm = () =>
    confirmAction({
      title: "Abort the transaction?",
      text: html`This discards the records and offsets that <code>${id}</code> has written in its open transaction, and
        cannot be undone. Its producer gets an error, and may repeat the work.`,
      submit: "Abort transaction",
      action: async () => {
        // The number protects a transaction that began while the dialog was open.
        await request("POST", path`/transactions/${id}/abort`, { query: { number } });
        toast(`Aborted the transaction of ${id}.`);
        await page.refresh();
      },
    });
  return html`<button type="button" class="button small destructive" aria-label="Abort ${id}" @click=${confirm}>
    Abort
  </button>`;
}
