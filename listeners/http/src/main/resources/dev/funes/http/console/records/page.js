// The Records tab of a topic. The address holds the selection: partition, from, search or filter, decode and live.
// It also holds the display: fields, keys and dates.
import { href } from "../app/location.js";
import { redraw } from "../app/redraw.js";
import { html } from "../lib.js";
import { icon } from "../ui/icons.js";
import { toast } from "../ui/toast.js";
import { chooseDisplay } from "./display-dialog.js";
import { Display } from "./display.js";
import { openExportDialog } from "./export.js";
import { RecordPages } from "./pages.js";
import { openProduceDialog } from "./produce.js";
import { recordsPath } from "./record.js";
import { pagesStatus, pagesView, tailStatus, tailView } from "./results.js";
import { filterOf } from "./search.js";
import { RecordTable } from "./table.js";
import { Tail } from "./tail.js";
import { Toolbar } from "./toolbar.js";

/** @type {import("../app/page.js").PageFunction} */
export default function recordsTab(page) {
  const topic = page.name;
  const toolbar = new Toolbar(selectionOf(page.query), (selection) => page.setQuery({ ...selection, expand: null }));
  let current = start();
  page.onQuery(() => {
    restart();
    toolbar.update(current.selection);
  });

  function start() {
    const selection = selectionOf(page.query);
    const controller = new AbortController();
    const closed = AbortSignal.any([controller.signal, page.signal]);
    const display = new Display(page.query);
    const source = new (page.query.has("live") ? Tail : RecordPages)(
      topic,
      { ...selection, truncate: display.previewBytes },
      closed,
    );
    const table = new RecordTable(display, {
      produceAgain: produce,
      onExpand: () => source instanceof Tail && source.pause(true),
    });
    if (page.query.has("expand")) table.expand(`${selection.partition}/${selection.from}`);
    return { selection, controller, source, table, display };
  }

  function restart() {
    current.controller.abort();
    current = start();
    redraw();
  }

  /** @param {Api.Record} [original] */
  async function produce(original) {
    // The user may have left while the original was loading.
    if (page.signal.aborted) return;
    const produced = await openProduceDialog(topic, original);
    if (!produced) return;
    const { partition, offset } = produced;
    const run = () => (location.hash = href(recordsPath(topic), { partition, from: offset, expand: true }));
    const { source, selection } = current;
    const showsNewest = source instanceof Tail ? !source.paused : source.newestFirst;
    const appears = !page.signal.aborted && showsNewest && !filterOf(selection) && !selection.partition;
    toast(`Produced to partition ${partition} at offset ${offset}.`, appears ? {} : { action: { label: "Show", run } });
    if (appears && source instanceof RecordPages) restart();
  }

  return () => {
    const { selection, source, table, display } = current;
    const live = source instanceof Tail;
    const reinterpret = () => page.setQuery({ filter: selection.search, search: selection.filter });
    const context = { topic, selection, table, restart, reinterpret };
    const actions = html` <button type="button" class="button" ?hidden=${live} @click=${restart}>
        ${icon("refresh")} Refresh
      </button>
      <button type="button" class="button" @click=${() => chooseDisplay(page, display)}>Display</button>
      <button type="button" class="button" ?hidden=${live} @click=${() => openExportDialog(topic, selection, display)}>
        ${icon("download")} Export
      </button>
      <button
        type="button"
        class="button"
        title="Show values as JSON, using their schemas"
        aria-pressed=${Boolean(selection.decode)}
        @click=${() => page.setQuery({ decode: selection.decode ? false : null })}
      >
        ${icon("schema")} Decode
      </button>
      <button
        type="button"
        class="button"
        aria-pressed=${live}
        @click=${() => page.setQuery({ ...toolbar.typed(), live: live ? null : true, from: null, expand: null })}
      >
        ${icon("overview")} Live tail
      </button>
      <button type="button" class="button primary" @click=${() => produce()}>${icon("send")} Produce</button>`;
    return html`<section class="card record-browser" aria-label="Record browser">
      ${toolbar.view({ live, invalidField: source.error?.problem["field"] })}
      <div class="record-status">
        ${live ? tailStatus(source) : pagesStatus(source, selection)}
        <div class="row">${actions}</div>
      </div>
      ${live ? tailView(source, context) : pagesView(source, context)}
    </section>`;
  };
}

/**
 * @param {URLSearchParams} query
 * @returns {import("./pages.js").Selection}
 */
function selectionOf(query) {
  const [partition, from, filter, search] = ["partition", "from", "filter", "search"].map(
    (name) => query.get(name) ?? "",
  );
  return {
    partition,
    from,
    filter,
    search: filter ? "" : search,
    decode: query.get("decode") === "false" ? undefined : "auto",
  };
}
