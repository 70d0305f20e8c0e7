// The last 15 minutes of a queue.
import { html } from "../lib.js";
import { timeChart } from "../ui/chart.js";
import { compact, duration, rate } from "../ui/format.js";

/** @typedef {import("../ui/chart.js").Chart["series"]} Series */

/** @type {Series} */
const BACKLOG = [
  { name: "readyRecords", label: "Ready", color: "amber" },
  { name: "leasedRecords", label: "Leased", color: "blue" },
  { name: "delayedRecords", label: "Delayed", color: "violet" },
];

/** @type {Series} */
const AGE = [{ name: "oldestAgeMillis", label: "Age", color: "amber" }];

/** @type {Series} */
const RATES = [
  { name: "incomingRecords", label: "In", color: "blue" },
  { name: "deliveredRecords", label: "Delivered", color: "violet" },
  { name: "ackedRecords", label: "Acked", color: "teal" },
];

/** @param {Api.Activity | undefined} activity */
export function queueCharts(activity) {
  return html`<div class="charts">
    ${timeChart({ activity, title: "Backlog", format: compact, scale: "count", series: BACKLOG })}
    ${timeChart({ activity, title: "Oldest record", format: duration, scale: "millis", series: AGE })}
    ${timeChart({ activity, title: "Rates", format: rate, series: RATES })}
  </div>`;
}
