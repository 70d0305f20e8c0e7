// A chart of the last 15 minutes. Its legend shows the newest values, or those under the pointer.
import { redraw } from "../app/redraw.js";
import { html, ref } from "../lib.js";
import { clock } from "./format.js";
import { Plot } from "./plot.js";

/** @import { Activity } from "../app/activity.js" */

/**
 * @typedef {object} Chart
 * @property {string} title
 * @property {Activity | undefined} activity
 * @property {{name: string, label: string, color: "blue" | "teal" | "amber" | "red" | "violet"}[]} series the same on every redraw
 * @property {(value: number | null | undefined) => string} format
 * @property {"bytes" | "millis" | "count"} [scale] chooses round values for the axis
 * @property {{timeMillis: number, label: string}[]} [markers] drawn as vertical lines
 */

const SPARKLINE_POINTS_MAX = 40;

/** @type {WeakMap<Element, Plot>} */
const plots = new WeakMap();
/** @type {number | undefined} The time under the pointer, in whichever chart. */
let pointedMillis;

/** @param {Chart} chart */
export function timeChart(chart) {
  const { title, activity, series, format } = chart;
  const pointed = pointedMillis === undefined ? -1 : (activity?.timeMillis.indexOf(pointedMillis) ?? -1);
  const legend = series.map(
    ({ name, label, color }) =>
      html`<li>
        <span class="swatch ${color}"></span>${label} <b>${format(activity?.series[name]?.at(pointed))}</b>
      </li>`,
  );
  return html`<figure class="card chart" aria-label=${title}>
    <figcaption>
      <h2>${title}</h2>
      <span class="muted">${pointed < 0 ? "" : clock(pointedMillis)}</span>
      <ul class="legend">
        ${legend}
      </ul>
    </figcaption>
    <div
      class="plot"
      aria-hidden="true"
      ${ref((element) => element && draw(/** @type {HTMLElement} */ (element), chart))}
    ></div>
  </figure>`;
}

/**
 * @param {HTMLElement} element
 * @param {Chart} chart
 */
function draw(element, chart) {
  const plot = plots.get(element) ?? new Plot(element, chart, point);
  plots.set(element, plot);
  plot.update(chart);
}

/** @param {number | undefined} millis */
function point(millis) {
  if (millis === pointedMillis) return;
  pointedMillis = millis;
  redraw();
}

/**
 * A small line without axes, for a table cell or a headline figure.
 * @param {(number | null)[]} samples
 */
export function sparkline(samples, color = "blue") {
  const width = Math.ceil(samples.length / SPARKLINE_POINTS_MAX);
  const values = Array.from({ length: width && Math.ceil(samples.length / width) }, (_, i) => {
    const known = samples.slice(i * width, (i + 1) * width).filter((value) => value !== null);
    return known.length > 0 ? known.reduce((sum, value) => sum + value) / known.length : null;
  });
  const top = Math.max(...values.map((value) => value ?? 0)) || 1;
  const steps = values.map((value, i) => {
    if (value === null) return "";
    const x = (100 * i) / Math.max(1, values.length - 1);
    return `${values[i - 1] == null ? "M" : "L"}${x.toFixed(1)} ${(19 - (18 * value) / top).toFixed(1)}`;
  });
  return html`<svg class="sparkline ${color}" viewBox="0 0 100 20" preserveAspectRatio="none" aria-hidden="true">
    <path d=${steps.join("")} />
  </svg>`;
}
