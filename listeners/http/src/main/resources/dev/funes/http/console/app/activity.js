import { get } from "./api.js";

/** @import { Page } from "./page.js" */

/** @typedef {Api.Activity} Activity */

export const HISTORY_MILLIS = 15 * 60_000;

/**
 * Polls the last 15 minutes of the cluster, or of one topic, group, queue or node. It asks only for new samples.
 * @param {Page} page
 * @param {{topic?: string, group?: string, queue?: string, node?: string}} [subject]
 */
export function pollActivity(page, subject = {}) {
  /** @type {Activity} */
  let history = { timeMillis: [], series: {} };
  return page.poll(async (signal) => {
    const added = await get("/activity", { ...subject, after: history.timeMillis.at(-1) }, signal);
    signal.throwIfAborted();
    history = append(history, added);
    return history;
  });
}

/**
 * @param {Activity} history
 * @param {Activity} added
 * @returns {Activity}
 */
function append(history, added) {
  const newest = added.timeMillis.at(-1);
  if (newest === undefined) return history;
  const timeMillis = [...history.timeMillis, ...added.timeMillis];
  const first = timeMillis.findIndex((time) => time >= newest - HISTORY_MILLIS);
  const series = Object.entries(added.series).map(([name, values]) => {
    const earlier = history.series[name] ?? history.timeMillis.map(() => null);
    return [name, [...earlier, ...values].slice(first)];
  });
  return { timeMillis: timeMillis.slice(first), series: Object.fromEntries(series) };
}

/**
 * Returns the newest value of a series.
 * @param {Activity | undefined} activity
 * @param {string} name
 */
export function latest(activity, name) {
  return activity?.series[name]?.at(-1) ?? null;
}
