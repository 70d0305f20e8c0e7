// Draws the canvas of a chart with uPlot.
import { HISTORY_MILLIS } from "../app/activity.js";
import { uPlot } from "../lib.js";
import { clock } from "./format.js";

/** @import { Chart } from "./chart.js" */

/** A node samples every 2 s. A longer pause than this is drawn as a gap. */
const GAP_MILLIS = 10_000;
/** The axis of a node that has just started grows from this span to 15 minutes. */
const SPAN_MIN_MILLIS = 60_000;
const FONT_PIXELS = 11;

const DECIMAL = Array.from({ length: 15 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
const STEPS = {
  count: DECIMAL,
  bytes: Array.from({ length: 50 }, (_, power) => 2 ** power),
  millis: [
    ...DECIMAL.filter((step) => step <= 10_000),
    ...[0.5, 1, 2, 5, 10, 30, 60, 120, 360, 720].map((minutes) => minutes * 60_000),
    ...DECIMAL.map((days) => days * 86_400_000),
  ],
};

export class Plot {
  #element;
  #chart;
  /** @type {InstanceType<typeof uPlot> | undefined} */
  #plot;
  #drawn = "";

  /**
   * @param {HTMLElement} element
   * @param {Chart} chart
   * @param {(millis: number | undefined) => void} onPoint
   */
  constructor(element, chart, onPoint) {
    this.#element = element;
    this.#chart = chart;
    // The observer also fires when the element enters and leaves the document.
    const observer = new ResizeObserver(() => {
      const size = { width: element.clientWidth, height: element.clientHeight };
      if (!element.isConnected) {
        observer.disconnect();
        this.#plot?.destroy();
      } else if (this.#plot) {
        this.#plot.setSize(size);
      } else {
        this.#plot = this.#create(size, onPoint);
      }
    });
    observer.observe(element);
  }

  /** @param {Chart} chart */
  update(chart) {
    this.#chart = chart;
    const state = JSON.stringify([
      chart.activity?.timeMillis.at(-1),
      chart.markers,
      this.#plot && this.#color("muted"),
    ]);
    if (state !== this.#drawn) this.#plot?.setData(this.#data());
    this.#drawn = state;
  }

  /** @returns {[number[], ...(number | null)[][]]} */
  #data() {
    const { activity, series } = this.#chart;
    const rows = (activity?.timeMillis ?? []).flatMap((time, index, times) => {
      const gap = time - (times[index - 1] ?? time) > GAP_MILLIS;
      return gap
        ? [
            { time: time - 1, index: -1 },
            { time, index },
          ]
        : [{ time, index }];
    });
    const values = series.map(({ name }) => rows.map(({ index }) => activity?.series[name]?.[index] ?? null));
    return [rows.map(({ time }) => time), ...values];
  }

  /**
   * Resolves a token, because a canvas does not understand var() and light-dark().
   * @param {string} token
   */
  #color(token, alpha = 1) {
    this.#element.style.color = `var(--${token})`;
    return getComputedStyle(this.#element).color.replace(/^rgb\((.*)\)$/, `rgba($1, ${alpha})`);
  }

  /**
   * @param {{width: number, height: number}} size
   * @param {(millis: number | undefined) => void} onPoint
   */
  #create(size, onPoint) {
    const { series, format, scale = "count" } = this.#chart;
    const font = `${FONT_PIXELS}px ${getComputedStyle(this.#element).fontFamily}`;
    const axis = { font, stroke: () => this.#color("muted"), ticks: { show: false }, gap: 6 };
    return new uPlot(
      {
        ...size,
        ms: 1,
        padding: [8, 24, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false, y: false }, points: { show: false }, sync: { key: "time" } },
        scales: {
          x: { range: () => this.#timeRange() },
          y: { range: (_plot, _min, max) => [0, Math.max(2, (max ?? 0) * 1.1)] },
        },
        axes: [
          {
            ...axis,
            size: 24,
            space: 64,
            grid: { show: false },
            incrs: [15, 30, 60, 120, 180, 300, 600].map((seconds) => seconds * 1000),
            values: (_plot, times, _axis, _space, step) =>
              times.map((time) => clock(time).slice(0, step < 60_000 ? 8 : 5)),
          },
          {
            ...axis,
            size: (_plot, labels) => 20 + 6 * Math.max(4, ...(labels ?? []).map((label) => label.length)),
            space: 26,
            incrs: STEPS[scale],
            grid: { width: 1, stroke: () => this.#color("line") },
            values: (_plot, values) => values.map((value) => (value === 0 ? "0" : format(value))),
          },
        ],
        series: [
          {},
          ...series.map(({ color }) => ({
            width: 1.5,
            stroke: () => this.#color(color),
            fill: () => this.#color(color, 0.08),
            points: { show: false },
          })),
        ],
        hooks: {
          setCursor: [({ cursor, data }) => onPoint(cursor.idx == null ? undefined : data[0][cursor.idx])],
          draw: [(plot) => this.#drawMarkers(plot)],
        },
      },
      this.#data(),
      this.#element,
    );
  }

  /** @returns {[number, number]} */
  #timeRange() {
    const times = this.#chart.activity?.timeMillis ?? [];
    const end = times.at(-1) ?? Date.now();
    return [end - Math.min(HISTORY_MILLIS, Math.max(SPAN_MIN_MILLIS, end - (times[0] ?? end))), end];
  }

  /** @param {InstanceType<typeof uPlot>} plot */
  #drawMarkers(plot) {
    const { ctx, bbox } = plot;
    const pixel = devicePixelRatio;
    ctx.save();
    ctx.fillStyle = this.#color("muted");
    ctx.textAlign = "right";
    ctx.textBaseline = "top";
    let labeledUpTo = bbox.left;
    for (const { timeMillis, label } of (this.#chart.markers ?? []).toSorted((a, b) => a.timeMillis - b.timeMillis)) {
      const x = Math.round(plot.valToPos(timeMillis, "x", true));
      if (x < bbox.left || x > bbox.left + bbox.width) continue;
      ctx.fillRect(x, bbox.top, pixel, bbox.height);
      if (x - ctx.measureText(label).width - 8 * pixel > labeledUpTo) ctx.fillText(label, x - 4 * pixel, bbox.top);
      labeledUpTo = x;
    }
    ctx.restore();
  }
}
