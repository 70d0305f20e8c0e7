// The timeline as a control: it selects a point by pointer or keyboard, and zooms into a dragged range.
import { redraw } from "../../app/redraw.js";
import { html, nothing, ref } from "../../lib.js";
import { dateTime } from "../../ui/format.js";
import { card } from "../../ui/layout.js";
import { Drawing, HEIGHT } from "./drawing.js";
import { summaryOf, titleOf } from "./words.js";

/** @import { Point } from "./model.js" */

const MINUTE = 60_000;
/** @type {[string, number][]} */
const SPANS = [
  ["15 min", 15 * MINUTE],
  ["1 h", 60 * MINUTE],
  ["24 h", 1440 * MINUTE],
  ["All", Infinity],
];
const SPAN_MILLIS_MIN = 1000;
const DRAG_PIXELS_MIN = 8;

export class Timeline {
  /** @type {Point[]} */
  #points = [];
  /** @type {Point | undefined} */
  #selected;
  /** @type {Point | undefined} */
  #pointed;
  /** @type {number | {from: number, until: number}} A span that ends now, or a fixed range. */
  #range = Infinity;
  /** @type {{start: number, end: number} | undefined} */
  #drag;
  /** @type {Drawing | undefined} Kept until the points, the range or the width change. */
  #drawing;
  #width = 0;
  #select;
  #resizes = new ResizeObserver(([{ contentRect }]) => {
    this.#width = contentRect.width;
    this.#setRange(this.#range);
  });

  /**
   * @param {(point: Point) => void} select
   * @param {AbortSignal} closed
   */
  constructor(select, closed) {
    this.#select = select;
    closed.addEventListener("abort", () => this.#resizes.disconnect());
  }

  /**
   * @param {Point[]} points oldest first; at least one
   * @param {Point} selected
   * @param {unknown} actions
   */
  view(points, selected, actions) {
    if (points !== this.#points && !this.#drag) this.#drawing = undefined;
    this.#points = points;
    this.#selected = selected;
    const drawing = this.#width > 0 ? (this.#drawing ??= new Drawing(points, this.#times(), this.#width)) : undefined;
    const spans = SPANS.map(
      ([label, span]) =>
        html`<button
          type="button"
          class="button small"
          aria-pressed=${span === this.#range}
          @click=${() => this.#setRange(span)}
        >
          ${label}
        </button>`,
    );
    return card(
      {
        title: "Timeline",
        note: "Records behind or ahead of the current offsets",
        actions: html`<div class="segments" role="group" aria-label="Time range">${spans}</div>
          ${actions}`,
      },
      html`<div
          class="timeline"
          role="slider"
          tabindex="0"
          aria-label="Point in the history"
          aria-describedby="timeline-help"
          aria-valuemin="1"
          aria-valuemax=${points.length}
          aria-valuenow=${points.indexOf(selected) + 1}
          aria-valuetext=${describe(selected)}
          @keydown=${this.#keyPressed}
          @pointerdown=${this.#pressed}
          @pointermove=${this.#moved}
          @pointerup=${this.#released}
          @pointerleave=${this.#left}
          ${ref(this.#attached)}
        >
          <svg width="100%" height=${HEIGHT} aria-hidden="true">
            ${this.#drag ? drawing?.band(this.#drag.start, this.#drag.end) : nothing} ${drawing?.content}
            ${drawing?.cursor(this.#pointed, "pointed")} ${drawing?.cursor(selected, "selected")}
          </svg>
        </div>
        <div class="timeline-footer">
          <span>${describe(this.#pointed ?? selected)}</span>
          <span id="timeline-help" class="muted optional"
            >Drag to zoom · <kbd>←</kbd> <kbd>→</kbd> step · with <kbd>Shift</kbd> skip commits · <kbd>+</kbd>
            <kbd>−</kbd> zoom</span
          >
        </div>`,
    );
  }

  #times() {
    if (typeof this.#range !== "number") return this.#range;
    const newest = this.#points.at(-1)?.timeMillis ?? 0;
    const now = Math.max(Date.now(), newest);
    if (this.#range !== Infinity) return { from: now - this.#range, until: now };
    // The axis of an idle group ends soon after its newest point, or its history would shrink to a few pixels.
    const span = Math.max(10 * SPAN_MILLIS_MIN, newest - this.#points[0].timeMillis);
    return { from: newest - 1.02 * span, until: Math.min(now, newest + 0.1 * span) };
  }

  /** @param {number | {from: number, until: number}} range */
  #setRange(range) {
    this.#range = range;
    this.#drawing = undefined;
    redraw();
  }

  /**
   * @param {number} center
   * @param {number} span
   */
  #zoom(center, span) {
    const half = Math.max(span, SPAN_MILLIS_MIN) / 2;
    const coversAll =
      center - half < this.#points[0].timeMillis && center + half > (this.#points.at(-1)?.timeMillis ?? 0);
    this.#setRange(coversAll ? Infinity : { from: center - half, until: center + half });
  }

  #attached = (/** @type {Element | undefined} */ element) =>
    element ? this.#resizes.observe(element) : this.#resizes.disconnect();

  #keyPressed = (/** @type {KeyboardEvent} */ event) => {
    if (!this.#selected || event.altKey || event.ctrlKey || event.metaKey) return;
    const { from, until } = this.#times();
    const factor = { "+": 0.5, "=": 0.5, "-": 2 }[event.key];
    const target = pointAfterKey(event, this.#points, this.#selected);
    if (!factor && !target) return;
    event.preventDefault();
    this.#pointed = undefined;
    if (factor) this.#zoom(this.#selected.timeMillis, factor * (until - from));
    if (!target) return;
    this.#select(target);
    if (target.timeMillis < from || target.timeMillis > until) this.#zoom(target.timeMillis, until - from);
  };

  #pressed = (/** @type {PointerEvent} */ event) => {
    if (event.button === 0) this.#drag = { start: event.offsetX, end: event.offsetX };
  };

  #moved = (/** @type {PointerEvent} */ { offsetX, offsetY }) => {
    const pointed = this.#drawing?.nearest(offsetX, offsetY);
    if (this.#drag) this.#drag.end = offsetX;
    if (this.#drag || pointed !== this.#pointed) redraw();
    this.#pointed = pointed;
  };

  #released = (/** @type {PointerEvent} */ { offsetX, offsetY }) => {
    const [drag, drawing] = [this.#drag, this.#drawing];
    this.#left();
    if (!drag || !drawing) return;
    if (Math.abs(offsetX - drag.start) >= DRAG_PIXELS_MIN) {
      const [start, end] = [drawing.timeAt(drag.start), drawing.timeAt(offsetX)];
      this.#zoom((start + end) / 2, Math.abs(end - start));
      return;
    }
    const point = drawing.nearest(offsetX, offsetY);
    if (point) this.#select(point);
  };

  #left = () => {
    this.#drag = this.#pointed = undefined;
    redraw();
  };
}

/** @param {Point} point */
function describe(point) {
  return `${titleOf(point)} · ${dateTime(point.timeMillis)} · ${summaryOf(point)}`;
}

/**
 * Returns the point that a key selects, or undefined if the key does not move the selection.
 * @param {KeyboardEvent} event
 * @param {Point[]} points
 * @param {Point} selected
 */
function pointAfterKey({ key, shiftKey }, points, selected) {
  if (key === "Home" || key === "End") return points.at(key === "Home" ? 0 : -1);
  const step = { ArrowLeft: -1, ArrowDown: -1, PageDown: -1, ArrowRight: 1, ArrowUp: 1, PageUp: 1 }[key];
  if (!step) return undefined;
  const index = points.indexOf(selected);
  const candidates = step < 0 ? points.slice(0, index).reverse() : points.slice(index + 1);
  const skipsCommits = shiftKey || key.startsWith("Page");
  return candidates.find(({ kind }) => !skipsCommits || kind !== "commit") ?? selected;
}
