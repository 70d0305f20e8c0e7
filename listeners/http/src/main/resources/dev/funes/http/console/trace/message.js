// One traced message: its record and its copies, each with the groups and queues that read it.
import { href } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { recordState, stateDetails } from "../queues/state.js";
import { inline, visible } from "../records/content.js";
import { keyOf, recordsPath, valueOf } from "../records/record.js";
import { bytes, count, dateTime, sentence } from "../ui/format.js";
import { badge, facts, status } from "../ui/layout.js";
import { groupLink, queueLink, topicLink } from "../ui/links.js";
import { notice } from "../ui/states.js";
import { table } from "../ui/table.js";

/** @typedef {{kind: string, name: string, link: unknown, state: unknown, deliveries: number | null, details: unknown}} Reader */

/** @type {import("../ui/table.js").Column<Reader>[]} */
const COLUMNS = [
  { title: "Reader", cell: ({ kind, link }) => html`<span class="muted">${kind}</span> ${link}` },
  { title: "State", cell: (row) => row.state },
  { title: "Deliveries", numeric: true, optional: true, cell: (row) => count(row.deliveries) },
  { title: "Details", cell: (row) => row.details },
];

const VISIBILITY = {
  committed: nothing,
  pending: badge("Held back by an open transaction", "warning"),
  aborted: badge("Aborted", "problem"),
};

/** @param {Api.MessageTrace} trace */
export function messageCard({ record, copies, notes }) {
  return html`<article class="card trace" aria-label="Message ${record.partition}:${record.offset}">
    ${step("Written to", record, content(record))}
    ${copies.map((copy) => step(copy.deadLetterOf ? "Forwarded to" : "Copied to", copy, []))}
    ${notes.map((note) => notice("info", visible(sentence(note))))}
  </article>`;
}

/**
 * @param {string} verb
 * @param {Api.TracedRecord} record
 * @param {[string, unknown][]} shown
 */
function step(verb, record, shown) {
  const { topic, partition, offset, timestamp, visibility, matchedBy } = record;
  const all = [...shown, ...origin(record)].filter(([, value]) => value);
  return html`<section aria-label="${verb} ${topic}">
    <header class="card-header">
      <h2>${verb} ${topicLink(topic)}</h2>
      <span class="muted"
        >partition ${partition}, offset ${offset}${timestamp === -1 ? "" : ` · ${dateTime(timestamp, true)}`}</span
      >
      <div class="row">
        ${VISIBILITY[visibility]} ${matchedBy === "content" ? badge("Matched by content") : nothing}
        <a
          href=${href(recordsPath(topic), { partition, from: offset, expand: true })}
          ?hidden=${visibility !== "committed"}
          >Show record</a
        >
      </div>
    </header>
    ${all.length > 0 ? facts(all) : nothing} ${readers(record)}
  </section>`;
}

/**
 * @param {Api.TracedRecord} record
 * @returns {[string, unknown][]}
 */
function content(record) {
  const value = record.decoded ?? valueOf(record);
  const isBinary = value instanceof Uint8Array || value?.includes("\0");
  const text = (/** @type {unknown} */ shown) => html`<span class="record-text">${shown}</span>`;
  return [
    ["Key", text(inline(keyOf(record), "null"))],
    ["Value", isBinary ? `${bytes(record.valueBytes)}, binary` : text(inline(value, "tombstone"))],
    ["Message id", record.messageId && text(visible(record.messageId))],
  ];
}

/**
 * @param {Api.TracedRecord} record
 * @returns {[string, unknown][]}
 */
function origin({ exchange, routingKey, deadLetterOf }) {
  return [
    ["Dead letter of", visible(deadLetterOf ?? "")],
    ["Exchange", visible(exchange ?? "")],
    ["Routing key", visible(routingKey ?? "")],
  ];
}

/** @param {Api.TracedRecord} record */
function readers({ groups, queues }) {
  const rows = [...queues.map(queueReader), ...groups.map(groupReader)];
  if (rows.length === 0)
    return html`<p class="muted">No group or queue that you may see reads this topic directly.</p>`;
  return table({ label: "Readers", columns: COLUMNS, rows, key: ({ kind, name }) => kind + name });
}

/** @type {(queue: Api.QueueRecordState) => Reader} */
const queueReader = (queue) => ({
  kind: "Queue",
  name: queue.name,
  link: queueLink(queue.name),
  state: recordState(queue),
  deliveries: queue.deliveryCount,
  details: stateDetails(queue),
});

/** @type {(group: Api.TracedGroup) => Reader} */
const groupReader = ({ name, passed, committedOffset }) => ({
  kind: "Group",
  name,
  link: groupLink(name),
  state: passed ? status("Passed", "ok") : status("Not passed", "neutral"),
  deliveries: null,
  details: committedOffset === null ? "No committed offset in this partition." : `Committed offset ${committedOffset}.`,
});
