// The views of a page of records and of a live tail.
import { apiUrl } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { command, curl } from "../ui/copy.js";
import { count, plural, sentence } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { status } from "../ui/layout.js";
import { empty, failure, loading, notice } from "../ui/states.js";
import { recordsPath } from "./record.js";
import { filterOf } from "./search.js";

/** @import { ApiError } from "../app/api.js" */
/** @import { RecordPages, Selection } from "./pages.js" */
/** @import { RecordTable } from "./table.js" */
/** @import { Tail } from "./tail.js" */

/**
 * @typedef {object} Context
 * @property {string} topic
 * @property {Selection} selection
 * @property {RecordTable} table
 * @property {() => void} restart
 * @property {() => void} reinterpret reads the text as a filter, or the filter as text
 */

const AS_TEXT = "Search for it as text instead";

/**
 * @param {RecordPages} pages
 * @param {Context} context
 */
export function pagesView(pages, context) {
  const { records, error } = pages;
  const retry = error?.transient ? () => void pages.fill() : context.restart;
  return html`${error ? rejection(error, retry, context) : nothing}
  ${records.length > 0 ? context.table.view(records) : error ? nothing : noRecords(pages, context)} ${pager(pages)}`;
}

/**
 * @param {RecordPages} pages
 * @param {Selection} selection
 */
export function pagesStatus(pages, selection) {
  return html`<span role="status" class="muted">${pagesSummary(pages, selection)}</span> ${scanButton(pages)}`;
}

/**
 * @param {RecordPages} pages
 * @param {Selection} selection
 */
function pagesSummary(pages, selection) {
  const filter = filterOf(selection);
  const { records, scanned, newestFirst, loading, error } = pages;
  if (error && records.length === 0) return "";
  const hidden = pages.hidden === 0 ? "" : ` · an open transaction hides ${count(pages.hidden)} more`;
  if (!filter && records.length === 0) return loading ? "Reading…" : `No records${hidden}`;
  const shown = `${plural(records.length, filter ? "matching record" : "record")}, ${newestFirst ? "newest" : "oldest"} first`;
  return filter ? `${shown} · ${count(scanned)} scanned${loading ? "…" : ""}${hidden}` : shown + hidden;
}

/** @param {RecordPages} pages */
function scanButton(pages) {
  if (!pages.unfinished || pages.error || (pages.loading && pages.scanned === 0)) return nothing;
  const toggle = () => (pages.loading ? pages.stop() : void pages.fill());
  return html`<button type="button" class="button small" @click=${toggle}>
    ${pages.loading ? "Stop" : "Continue scanning"}
  </button>`;
}

/**
 * @param {RecordPages} pages
 * @param {Context} context
 */
function noRecords(pages, { topic, selection, reinterpret }) {
  if (pages.loading) return loading();
  if (pages.unfinished) {
    return empty({ icon: "search", title: "No match yet", text: "The scan has not reached the end of the records." });
  }
  if (pages.index !== 0) return empty({ icon: "topic", title: "No more records in this direction" });
  if (selection.search) {
    const content = linkButton("Run it as a filter instead", reinterpret);
    return empty({ icon: "search", title: "No key or value contains this text", content });
  }
  if (selection.filter) {
    const text = "A record also does not match if a field or header in the filter is missing.";
    return empty({
      icon: "filter",
      title: "No record matches the filter",
      text,
      content: linkButton(AS_TEXT, reinterpret),
    });
  }
  if (selection.partition || !["", "start"].includes(selection.from)) {
    return empty({ icon: "search", title: "No records here", text: "Try another position or other partitions." });
  }
  return empty({
    icon: "topic",
    title: "This topic has no records",
    text: "Produce one here, or from a shell:",
    content: command(curl(apiUrl(recordsPath(topic)), "--json", '{"hello": "world"}')),
  });
}

/** @param {RecordPages} pages */
function pager(pages) {
  if (!pages.canTurn(-1) && !pages.canTurn(1)) return nothing;
  if (pages.index === 0 && pages.records.length === 0 && (pages.loading || pages.error || pages.newestFirst))
    return nothing;
  /** @type {(step: 1 | -1, content: unknown) => unknown} */
  const button = (step, content) =>
    html`<button
      type="button"
      class="button small"
      aria-disabled=${!pages.canTurn(step)}
      @click=${() => turn(pages, step)}
    >
      ${content}
    </button>`;
  const [previous, next] = pages.newestFirst ? ["Newer", "Older"] : ["Older", "Newer"];
  const place = pages.index < 0 ? `${plural(-pages.index, "page")} before the position` : `Page ${pages.index + 1}`;
  return html`<nav class="pager record-pager" aria-label="Pages">
    <span class="muted">${place}</span>
    ${button(-1, [icon("left"), previous])} ${button(1, [next, icon("right")])}
  </nav>`;
}

/**
 * @param {RecordPages} pages
 * @param {1 | -1} step
 */
function turn(pages, step) {
  if (!pages.canTurn(step)) return;
  pages.turn(step);
  scrollTo(0, 0);
}

/**
 * @param {Tail} tail
 * @param {Context} context
 */
export function tailView({ records, error }, context) {
  const { selection, table, restart } = context;
  const text = filterOf(selection) ? "New records that match appear here." : "New records appear here.";
  const waiting = error ? nothing : empty({ icon: "clock", title: "Waiting for records", text });
  return html`${error ? rejection(error, restart, context) : nothing}
  ${records.length > 0 ? table.view(records) : waiting}`;
}

/** @param {Tail} tail */
export function tailStatus(tail) {
  const { error, paused } = tail;
  return html`<span role="status" class="record-tail-state">${tailState(tail)}</span>
    <button type="button" class="button small" ?hidden=${Boolean(error)} @click=${() => tail.pause(!paused)}>
      ${icon(paused ? "play" : "pause")} ${paused ? "Resume" : "Pause"}
    </button>
    <span class="muted">${tailSummary(tail)}</span>`;
}

/** @param {Tail} tail */
function tailState({ error, connected, paused }) {
  if (error) return status("Stopped", "problem");
  if (!connected) return status("Connecting", "warning");
  return paused ? status("Paused", "neutral") : status("Following", "ok");
}

/** @param {Tail} tail */
function tailSummary({ records, received, waiting, paused }) {
  if (paused) return `${plural(waiting, "new record")} since the pause`;
  const dropped = received - waiting > records.length;
  return `${count(received)} received${dropped ? `, showing the last ${records.length}` : ""}`;
}

/**
 * @param {ApiError} error
 * @param {() => void} retry
 * @param {Context} context
 */
function rejection(error, retry, { selection, reinterpret }) {
  const isInput = error.status === 400 || error.problem["field"] !== undefined;
  if (!isInput) return failure(error, retry);
  const subject = selection.search ? "cannot search for this text" : "the filter is invalid at line $1, column $2";
  const text = error.message.replace(/^filter (\d+):(\d+)/, subject);
  const isInvalidFilter = selection.filter && text !== error.message;
  return notice("problem", html`${sentence(text)} ${isInvalidFilter ? linkButton(AS_TEXT, reinterpret) : nothing}`);
}

/**
 * @param {string} label
 * @param {() => void} action
 */
function linkButton(label, action) {
  return html`<button type="button" class="link" @click=${action}>${label}</button>`;
}
