// The charts and headline figures that the cluster, a node and a topic have in common.
import { latest } from "../app/activity.js";
import { timeChart } from "./chart.js";
import { byteRate, compact, duration, rate } from "./format.js";

/** @typedef {Api.Activity | undefined} Activity */

/**
 * Reads the same samples as the charts, so that both show the same figures.
 * @param {Activity} activity
 */
export function rateStats(activity) {
  return ["produced", "fetched"].map((verb) => ({
    label: `Records ${verb}`,
    value: rate(latest(activity, `${verb}Records`)),
    note: byteRate(latest(activity, `${verb}Bytes`)),
  }));
}

/** @param {Activity} activity */
export function recordsChart(activity) {
  return timeChart({ title: "Records", activity, format: rate, series: producedAndFetched("Records") });
}

/** @param {Activity} activity */
export function bytesChart(activity) {
  return timeChart({ title: "Bytes", activity, format: byteRate, scale: "bytes", series: producedAndFetched("Bytes") });
}

/**
 * @param {"Records" | "Bytes"} unit
 * @returns {import("./chart.js").Chart["series"]}
 */
function producedAndFetched(unit) {
  return [
    { name: `produced${unit}`, label: "Produced", color: "blue" },
    { name: `fetched${unit}`, label: "Fetched", color: "teal" },
  ];
}

/** @param {Activity} activity */
export function lagChart(activity) {
  return timeChart({
    title: "Consumer lag",
    activity,
    format: compact,
    series: [{ name: "lagRecords", label: "Records", color: "amber" }],
  });
}

/** @param {Activity} activity */
export function latencyChart(activity) {
  return timeChart({
    title: "Produce latency",
    activity,
    format: duration,
    scale: "millis",
    series: [{ name: "produceP99Millis", label: "p99", color: "violet" }],
  });
}

/** @param {Activity} activity */
export function errorsChart(activity) {
  return timeChart({
    title: "Errors",
    activity,
    format: rate,
    series: [{ name: "errors", label: "Failed requests", color: "red" }],
  });
}
