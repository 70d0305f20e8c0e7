// The list of the points of a history, newest first. It shows the page that holds the selected point.
import { redraw } from "../../app/redraw.js";
import { html, nothing, repeat } from "../../lib.js";
import { count, dateTime } from "../../ui/format.js";
import { icon } from "../../ui/icons.js";
import { badge, card } from "../../ui/layout.js";
import { empty } from "../../ui/states.js";
import { KINDS, summaryOf, titleOf } from "./words.js";

/** @import { Point } from "./model.js" */

const PAGE_POINTS = 10;

export class EntryList {
  #showsCommits = true;
  /** @type {string | undefined} The first point of the page. It keeps the page still while commits arrive. */
  #firstKey;
  /** @type {string | undefined} */
  #revealedKey;
  #select;

  /** @param {(point: Point) => void} select */
  constructor(select) {
    this.#select = select;
  }

  /**
   * @param {Point[]} points oldest first
   * @param {Point} selected
   * @param {boolean} follows true while the newest point is selected by default
   */
  view(points, selected, follows) {
    const all = points.filter(({ kind }) => this.#showsCommits || kind !== "commit").reverse();
    let first = Math.max(
      0,
      all.findIndex(({ key }) => key === this.#firstKey),
    );
    const revealedKey = follows ? undefined : selected.key;
    if (revealedKey !== this.#revealedKey) {
      const index = Math.max(0, all.indexOf(selected));
      if (index < first || index >= first + PAGE_POINTS) first = index - (index % PAGE_POINTS);
      this.#firstKey = follows ? undefined : all[first]?.key;
      this.#revealedKey = revealedKey;
    }
    const toggle = () => {
      this.#showsCommits = !this.#showsCommits;
      this.#firstKey = undefined;
      redraw();
    };
    const actions = html`<label class="check"
      ><input type="checkbox" .checked=${this.#showsCommits} @change=${toggle} /> Show commits</label
    >`;
    if (all.length === 0) return card({ title: "Entries", actions }, empty({ title: "No resets or bookmarks" }));
    const rows = repeat(
      all.slice(first, first + PAGE_POINTS),
      (point) => point.key,
      (point) => this.#row(point, point === selected),
    );
    return card(
      { title: "Entries", actions },
      html`<ol class="history-entries">
          ${rows}
        </ol>
        ${this.#pager(all, first)}`,
    );
  }

  /**
   * @param {Point} point
   * @param {boolean} isSelected
   */
  #row(point, isSelected) {
    const { color, icon: name } = KINDS[point.kind];
    const isUndone = point.kind !== "bookmark" && point.entry.undoneById !== null;
    return html`<li>
      <button type="button" aria-current=${isSelected} @click=${() => this.#select(point)}>
        <span class="toned ${color}">${icon(name)}</span>
        <b>${titleOf(point)} ${isUndone ? badge("Undone") : nothing}</b>
        <span class="muted optional">${summaryOf(point)}</span>
        <time class="muted">${dateTime(point.timeMillis)}</time>
      </button>
    </li>`;
  }

  /**
   * @param {Point[]} all
   * @param {number} first
   */
  #pager(all, first) {
    if (first === 0 && all.length <= PAGE_POINTS) return nothing;
    /** @type {(label: string, target: number) => unknown} */
    const button = (label, target) => {
      const turn = () => {
        this.#firstKey = target === 0 ? undefined : all[target].key;
        redraw();
      };
      return html`<button type="button" class="button small" aria-disabled=${target === first} @click=${turn}>
        ${label}
      </button>`;
    };
    const end = Math.min(first + PAGE_POINTS, all.length);
    return html`<nav class="pager" aria-label="Pages">
      <span class="muted">${count(first + 1)}–${count(end)} of ${count(all.length)}</span>
      ${button("Newest", 0)} ${button("Newer", Math.max(0, first - PAGE_POINTS))}
      ${button("Older", end < all.length ? end : first)}
    </nav>`;
  }
}
