// The state of one record in a queue, in words.
import { visible } from "../records/content.js";
import { stateLabel } from "../ui/cells.js";
import { dateTime, sentence } from "../ui/format.js";
import { status } from "../ui/layout.js";

/** @type {Record<string, string>} Why a record is a dead letter. */
export const REASONS = {
  rejected: "Rejected",
  "delivery-limit": "Delivery limit",
  expired: "Expired",
  "length-limit": "Length limit",
};

/** @type {Record<Api.QueueRecordState["state"], import("../ui/layout.js").Tone>} */
const TONES = {
  waiting: "neutral",
  delayed: "info",
  leased: "info",
  done: "ok",
  dead: "problem",
  forwarded: "warning",
  expired: "warning",
  skipped: "neutral",
  unknown: "neutral",
};

/** @param {Api.QueueRecordState} queue */
export function recordState({ state, untilMillis }) {
  const label = state === "dead" ? "Dead letter" : stateLabel(state);
  return status(untilMillis === null ? label : `${label} until ${dateTime(untilMillis)}`, TONES[state]);
}

/** @param {Api.QueueRecordState} queue */
export function stateDetails({ holder, reason, detail, deadMillis, explanation }) {
  const since = deadMillis ? ` at ${dateTime(deadMillis)}` : "";
  const death = reason && `${REASONS[reason] ?? reason}${since}${detail ? `: ${detail}` : ""}`;
  const parts = [holder && `held by ${holder}`, death, explanation];
  return visible(parts.flatMap((part) => (part ? [sentence(part)] : [])).join(" "));
}
