// The Offset history tab of a group. The query parameter "at" selects a point; without it, the newest is selected.
import { get } from "../../app/api.js";
import { Poll } from "../../app/poll.js";
import { redraw } from "../../app/redraw.js";
import { html, nothing } from "../../lib.js";
import { icon } from "../../ui/icons.js";
import { card } from "../../ui/layout.js";
import { empty, show } from "../../ui/states.js";
import { toastError } from "../../ui/toast.js";
import { groupPath } from "../common.js";
import { openResetDialog } from "../reset/dialog.js";
import { undo } from "../reset/undo.js";
import { createBookmark, deleteBookmark } from "./bookmarks.js";
import { loadOffsets, offsetsTable, pointFacts } from "./detail.js";
import { EntryList } from "./entries.js";
import { loadEntries, toPoints } from "./model.js";
import { Timeline } from "./timeline.js";
import { KINDS, titleOf } from "./words.js";

/** @import { Page } from "../../app/page.js" */
/** @import { Offsets } from "./detail.js" */
/** @import { Point } from "./model.js" */

const ADDRESS_PAUSE_MILLIS = 300;

/**
 * @param {Page} page
 * @param {() => Api.Group} current
 */
export function historyTab(page, current) {
  const history = pollHistory(page);
  let at = page.query.get("at");
  let addressTimer = 0;
  page.onQuery(() => {
    clearTimeout(addressTimer);
    at = page.query.get("at");
  });
  const timeline = new Timeline(select, page.signal);
  const list = new EntryList(select);
  /** @type {Point | undefined} The point whose offsets are loaded or loading. */
  let shown;
  /** @type {Offsets | undefined} They never change, so the poll only repeats a load that failed. */
  let loaded;
  const offsets = new Poll(
    async (signal) => (loaded ??= shown && (await loadOffsets(page.name, shown, signal))),
    2000,
    page.signal,
  );
  let undoing = false;

  /** @param {Point} point */
  function select(point) {
    at = point.key;
    redraw();
    // A change of the address reloads the page's data, which a held key must not do for every point.
    clearTimeout(addressTimer);
    addressTimer = window.setTimeout(() => page.setQuery({ at }), ADDRESS_PAUSE_MILLIS);
  }

  async function addBookmark() {
    const name = await createBookmark(page.name);
    if (name) page.setQuery({ at: `bookmark:${name}` });
  }

  /** @param {number} id */
  async function undoEntry(id) {
    // The button moves on to the previous reset, which a double click must not undo as well.
    if (undoing) return;
    undoing = true;
    await undo(page, id).then(() => page.setQuery({ at: null }), toastError);
    undoing = false;
  }

  /** @param {Point | undefined} undoable */
  function actions(undoable) {
    const undoButton =
      undoable && undoable.kind !== "bookmark"
        ? html`<button
            type="button"
            class="button small"
            title="Restores the offsets from before this entry, and overwrites later commits"
            @click=${(/** @type {MouseEvent} */ event) => event.detail < 2 && undoEntry(undoable.entry.id)}
          >
            ${icon("undo")} Undo ${titleOf(undoable).toLowerCase()}
          </button>`
        : nothing;
    return html`<button type="button" class="button small" @click=${addBookmark}>
        ${icon("bookmark")} Add a bookmark
      </button>
      ${undoButton}`;
  }

  /** @param {Point} point */
  function detail(point) {
    if (point.key !== shown?.key || point.timeMillis !== shown.timeMillis) {
      shown = point;
      loaded = offsets.data = offsets.error = undefined;
      void offsets.refresh();
    }
    const isBookmark = point.kind === "bookmark";
    const reset = () =>
      openResetDialog(
        page,
        current(),
        isBookmark ? { to: "bookmark", value: point.bookmark.name } : { to: "history", value: point.key },
      );
    const remove = async () =>
      isBookmark && (await deleteBookmark(page.name, point.bookmark.name)) && page.setQuery({ at: null });
    const rows = show(offsets, (data) => data && offsetsTable(point, data));
    return html`<section class="card history-detail" aria-label="Selected point">
      <header class="card-header">
        <span class="toned ${KINDS[point.kind].color}">${icon(KINDS[point.kind].icon)}</span>
        <h2>${titleOf(point)}</h2>
        <div class="row">
          ${isBookmark ? html`<button type="button" class="button small destructive" @click=${remove}>Delete bookmark</button>` : nothing}
          <button type="button" class="button small" @click=${reset}>Reset to this point</button>
        </div>
      </header>
      <div class="padded stack">${pointFacts(point)} ${rows}</div>
    </section>`;
  }

  /** @param {{points: Point[], undoableId: number | null}} data */
  function content({ points, undoableId }) {
    const chosen = points.find(({ key }) => key === at);
    const selected = chosen ?? points.at(-1);
    if (!selected) {
      const text = "Commits, resets and bookmarks appear here.";
      return card(
        { title: "Timeline", actions: actions(undefined) },
        empty({ icon: "clock", title: "No history", text }),
      );
    }
    return html`${timeline.view(points, selected, actions(points.find(({ key }) => key === String(undoableId))))}
      <div class="history-columns">${list.view(points, selected, !chosen)} ${detail(selected)}</div>`;
  }

  return () => show(history, content);
}

/** @param {Page} page */
function pollHistory(page) {
  const base = groupPath(page.name);
  /** @type {Api.HistoryEntry[]} */
  let known = [];
  return page.poll(async (signal) => {
    const [{ entries, undoableId }, { bookmarks }] = await Promise.all([
      loadEntries((query) => get(`${base}/history`, { ...query, changesLimit: 0 }, signal), known),
      get(`${base}/bookmarks`, {}, signal),
    ]);
    known = entries;
    return { points: toPoints(entries, bookmarks), undoableId };
  });
}
