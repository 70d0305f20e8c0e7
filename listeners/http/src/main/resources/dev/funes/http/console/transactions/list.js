// The list of transactional ids, with the incomplete transactions first.
import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { figure, lagTone, stateLabel } from "../ui/cells.js";
import { command } from "../ui/copy.js";
import { options } from "../ui/dialog.js";
import { dateTime, duration, plural } from "../ui/format.js";
import { pageHeader, status } from "../ui/layout.js";
import { ListState } from "../ui/list.js";
import { empty, notice, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { abortButton, loadParticipants, participantsCell } from "./participants.js";

/** @import { Page } from "../app/page.js" */
/** @import { Row } from "./participants.js" */

/** @type {Record<Api.TransactionState, import("../ui/layout.js").Tone>} */
const TONES = {
  open: "info",
  committing: "info",
  aborting: "warning",
  committed: "ok",
  aborted: "neutral",
  empty: "neutral",
};

/** @type {Record<string, string>} */
const REASONS = {
  producer: "by its producer",
  timeout: "at its timeout",
  operator: "by an operator",
  fenced: "by a new producer",
};

/** @type {import("../app/page.js").PageFunction} */
export default function transactionList(page) {
  // Each incomplete transaction on the page costs a request for its participants.
  const list = new ListState(page, { limit: 25 });
  const state = () => page.query.get("state") ?? "";
  const transactions = page.poll(async (signal) => {
    const query = { prefix: list.search, state: state(), offset: list.offset, limit: list.limit };
    /** @type {Api.TransactionList} */
    const listed = await get("/transactions", query, signal);
    return { ...listed, rows: await Promise.all(listed.transactions.map((each) => loadParticipants(each, signal))) };
  });
  /** @type {[string, string][]} */
  const states = Object.keys(TONES).map((name) => [name, stateLabel(name)]);
  const setState = (/** @type {{target: HTMLSelectElement}} */ { target }) =>
    page.setQuery({ state: target.value, offset: null });

  /** @param {Api.TransactionList & {rows: Row[]}} data */
  const content = ({ total, truncated, rows }) =>
    html`${truncated ? notice("info", "More ids match than the list can hold. Enter the start of an id to find the others.") : nothing}
    ${total > 0 ? transactionTable(page, rows) : noTransactions(Boolean(list.search || state()))} ${list.pager(total)}`;

  return () =>
    html`${pageHeader({ title: "Transactions" })}
      <section class="card">
        <div class="toolbar">
          ${list.searchBox("Id starts with")}
          <select aria-label="State" @change=${setState}>
            ${options([["", "All states"], ...states], state())}
          </select>
          <span class="muted"
            >${transactions.data ? plural(transactions.data.total, "transactional id") : nothing}</span
          >
        </div>
        ${show(transactions, content)}
      </section>`;
}

/**
 * @param {Page} page
 * @param {Row[]} rows
 */
function transactionTable(page, rows) {
  return table({
    label: "Transactions",
    rows,
    key: (row) => row.transactionalId,
    columns: [
      {
        title: "Transactional id",
        cell: ({ transactionalId: id }) => html`<span class="name" title=${id}>${id}</span>`,
      },
      { title: "State", cell: stateCell },
      { title: "Began", optional: true, cell: (row) => figure(row.startMillis, dateTime) },
      { title: "Open for", numeric: true, cell: (row) => figure(row.openMillis, duration, lagTone(row.openMillis)) },
      { title: "Timeout", numeric: true, optional: true, cell: (row) => duration(row.timeoutMillis) },
      { title: "Participants", optional: true, cell: participantsCell },
      { title: "Action", numeric: true, cell: (row) => (row.state === "open" ? abortButton(page, row) : nothing) },
    ],
  });
}

/** @param {Row} row */
function stateCell({ state, abortReason }) {
  return html`${status(stateLabel(state), TONES[state])}
    <span class="muted optional">${REASONS[abortReason ?? ""]}</span>`;
}

/** @param {boolean} isFiltered */
function noTransactions(isFiltered) {
  if (isFiltered) return empty({ icon: "search", title: "No id matches", text: "Try another prefix or state." });
  return empty({
    icon: "transaction",
    title: "No transactions",
    text: "An id appears when a transactional producer opens:",
    content: command("funes produce TOPIC --transaction"),
  });
}
