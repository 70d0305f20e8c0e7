// Draws the timeline: pins for resets and bookmarks, the group's position as a line, and a tick for each commit.
import { nothing, svg } from "../../lib.js";
import { compact, dateTime } from "../../ui/format.js";
import { icon } from "../../ui/icons.js";
import { timeTicks, valueTicks } from "./model.js";
import { KINDS, titleOf } from "./words.js";

/** @import { Point } from "./model.js" */

export const HEIGHT = 262;
const LEFT = 56;
const RIGHT = 20;
const LANES_Y = [42, 16];
const TOP = 68;
const BOTTOM = 214;
const AXIS = 236;
const PIN_RADIUS = 10;
const LABEL_LENGTH_MAX = 22;
const CHARACTER_WIDTH = 6.8;

/** The points of a time range, at a width in pixels. */
export class Drawing {
  #from;
  #until;
  #width;
  #low;
  #high;
  #start;

  /**
   * @param {Point[]} points oldest first
   * @param {{from: number, until: number}} range
   * @param {number} width
   */
  constructor(points, { from, until }, width) {
    this.#from = from;
    this.#until = until;
    this.#width = width;
    this.points = points.filter(({ timeMillis }) => timeMillis >= from && timeMillis <= until);
    this.#start = points.findLast(({ timeMillis }) => timeMillis < from)?.position ?? null;
    const positions = [this.#start, ...this.points.map((point) => point.position)].filter((value) => value !== null);
    this.#high = positions.length > 0 ? Math.max(...positions) : 0;
    this.#low = Math.min(this.#high - 1, ...positions);
    this.content = [this.#axes(), this.#line(), this.#commits(), this.#pins()];
  }

  /** @param {number} timeMillis */
  x(timeMillis) {
    return Math.round(LEFT + ((timeMillis - this.#from) / (this.#until - this.#from)) * (this.#width - LEFT - RIGHT));
  }

  /** @param {number} x */
  timeAt(x) {
    const fraction = Math.min(1, Math.max(0, (x - LEFT) / (this.#width - LEFT - RIGHT)));
    return Math.round(this.#from + fraction * (this.#until - this.#from));
  }

  /**
   * The point closest to a pixel. Among the pins, commits do not count.
   * @param {number} x
   * @param {number} y
   */
  nearest(x, y) {
    const pins = y < TOP - PIN_RADIUS ? this.points.filter(({ kind }) => kind !== "commit") : [];
    const time = this.timeAt(x);
    const distance = (/** @type {Point} */ point) => Math.abs(point.timeMillis - time);
    const candidates = pins.length > 0 ? pins : this.points;
    return candidates.reduce((best, point) => (distance(point) <= distance(best) ? point : best), candidates[0]);
  }

  /**
   * A vertical line through a point.
   * @param {Point | undefined} point
   * @param {string} style
   */
  cursor(point, style) {
    if (!point || point.timeMillis < this.#from || point.timeMillis > this.#until) return nothing;
    const x = this.x(point.timeMillis);
    const dot = point.position === null ? nothing : svg`<circle cx=${x} cy=${this.#y(point.position)} r="4.5" />`;
    return svg`<g class="timeline-cursor ${style}"><path d="M${x} ${TOP - 14}V${AXIS}" />${dot}</g>`;
  }

  /**
   * @param {number} x1
   * @param {number} x2
   */
  band(x1, x2) {
    return svg`<rect class="timeline-band" x=${Math.min(x1, x2)} y="0" width=${Math.abs(x2 - x1)} height=${AXIS} />`;
  }

  /** @param {number} position */
  #y(position) {
    return Math.round(BOTTOM - ((position - this.#low) / (this.#high - this.#low)) * (BOTTOM - TOP));
  }

  #axes() {
    const end = this.#width - RIGHT;
    const values = valueTicks(this.#low, this.#high).map((value) => {
      const label = value === 0 ? "current" : `${value < 0 ? "−" : "+"}${compact(Math.abs(value))}`;
      return svg`<path class="timeline-grid" d="M${LEFT} ${this.#y(value)}H${end}" />
        <text x=${LEFT - 8} y=${this.#y(value) + 4} text-anchor="end">${label}</text>`;
    });
    const { step, times } = timeTicks(this.#from, this.#until, Math.max(2, (end - LEFT) / 90));
    const ticks = times.map((time) => {
      const text = dateTime(time);
      const label =
        step >= 86_400_000 || text.endsWith("00:00:00") ? text.slice(5, 10) : text.slice(11, step < 60_000 ? 19 : 16);
      const x = this.x(time);
      return svg`<path class="timeline-axis" d="M${x} ${AXIS}v4" />
        <text x=${Math.min(x, this.#width - 28)} y=${AXIS + 17} text-anchor="middle">${label}</text>`;
    });
    return svg`${values}${ticks}<path class="timeline-axis" d="M${LEFT} ${AXIS}H${end}" />`;
  }

  #line() {
    const steps = this.points.flatMap(({ timeMillis, position }) =>
      position === null ? [] : [[this.x(timeMillis), this.#y(position)]],
    );
    if (this.#start !== null) steps.unshift([LEFT, this.#y(this.#start)]);
    if (steps.length === 0) return nothing;
    const [[x, y]] = steps;
    const line = `M${x} ${y}${dropRepeats(steps.map(([x, y]) => `H${x}V${y}`)).join("")}H${this.#width - RIGHT}`;
    return svg`<path class="timeline-area" d="${line}V${AXIS}H${x}z" /><path class="timeline-line" d=${line} />`;
  }

  #commits() {
    const ticks = this.points
      .filter(({ kind }) => kind === "commit")
      .map((point) => `M${this.x(point.timeMillis) + 0.5} ${AXIS}v-8`);
    return svg`<path class="timeline-commits" d=${dropRepeats(ticks).join("")} />`;
  }

  /** Pins alternate between two lanes where they are close, and get a label where it fits. */
  #pins() {
    const nextX = LANES_Y.map(() => Infinity);
    const pins = this.points
      .filter(({ kind }) => kind !== "commit")
      .reverse()
      .map((point) => {
        const x = this.x(point.timeMillis);
        const title = titleOf(point);
        const label = title.length > LABEL_LENGTH_MAX ? `${title.slice(0, LABEL_LENGTH_MAX - 1)}…` : title;
        const labelWidth = label.length * CHARACTER_WIDTH + PIN_RADIUS + 6;
        const fitting = nextX.findIndex((next) => x + Math.min(labelWidth, this.#width - x) + PIN_RADIUS < next);
        const lane = fitting >= 0 ? fitting : nextX.indexOf(Math.max(...nextX));
        const isLeft = x + labelWidth > this.#width;
        nextX[lane] = fitting >= 0 && isLeft ? x - labelWidth + PIN_RADIUS : x;
        return { point, x, y: LANES_Y[lane], label: fitting >= 0 ? label : "", isLeft };
      })
      .reverse();
    const stems = pins.map(
      ({ point, x, y }) => svg`<path class="timeline-stem ${KINDS[point.kind].color}" d="M${x} ${y}V${AXIS}" />`,
    );
    const heads = pins.map(
      ({ point, x, y, label, isLeft }) =>
        svg`<g class="timeline-pin ${KINDS[point.kind].color}" transform="translate(${x} ${y})">
          <circle r=${PIN_RADIUS} />
          <svg x="-6" y="-6" width="12" height="12">${icon(KINDS[point.kind].icon)}</svg>
          <text x=${(isLeft ? -1 : 1) * (PIN_RADIUS + 5)} y="4" text-anchor=${isLeft ? "end" : "start"}>${label}</text>
        </g>`,
    );
    return [stems, heads];
  }
}

/**
 * Thousands of commits fall on the same pixels.
 * @param {string[]} commands
 */
function dropRepeats(commands) {
  return commands.filter((command, i) => command !== commands[i - 1]);
}
