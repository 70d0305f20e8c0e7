// Formats figures for people. Every function shows an unknown value as a dash.

/** @typedef {number | null | undefined} Figure */

export const UNKNOWN = "–";

const INTEGER = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const THREE_DIGITS = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const COMPACT = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });
const ONE_DECIMAL = new Intl.NumberFormat("en-US", { maximumFractionDigits: 1 });
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/** @param {Figure} value 1234567 becomes "1,234,567" */
export function count(value) {
  return value == null ? UNKNOWN : INTEGER.format(value);
}

/** @param {Figure} value without separators, so that it can be copied into a command */
export function offset(value) {
  return String(value ?? UNKNOWN);
}

/** @param {Figure} value 1234567 becomes "1.23M", and 0.25 becomes "0.3" */
export function compact(value) {
  if (value == null) return UNKNOWN;
  if (value > 0 && value < 0.05) return "<0.1";
  if (Math.abs(value) < 10) return ONE_DECIMAL.format(value);
  return Math.abs(value) < 10_000 ? INTEGER.format(value) : COMPACT.format(value);
}

/** @param {Figure} value 12.3 becomes "12/s" */
export function rate(value) {
  return value == null ? UNKNOWN : `${compact(value)}/s`;
}

/** @param {Figure} value 1536 becomes "1.5 KiB" */
export function bytes(value) {
  if (value == null) return UNKNOWN;
  let unit = 0;
  while (Math.abs(value) >= 1024 ** (unit + 1) && unit < BYTE_UNITS.length - 1) unit++;
  const scaled = value / 1024 ** unit;
  return `${(unit === 0 || scaled >= 100 ? INTEGER : THREE_DIGITS).format(scaled)} ${BYTE_UNITS[unit]}`;
}

/** @param {Figure} value */
export function byteRate(value) {
  return value == null ? UNKNOWN : `${bytes(value)}/s`;
}

/** @param {Figure} millis 90000 becomes "1 min 30 s" */
export function duration(millis) {
  if (millis == null) return UNKNOWN;
  if (millis < 999.5) return `${(millis < 10 ? ONE_DECIMAL : INTEGER).format(millis)} ms`;
  if (millis < 9950) return `${ONE_DECIMAL.format(millis / 1000)} s`;
  const seconds = Math.round(millis / 1000);
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return twoUnits(seconds, 60, "min", "s");
  if (seconds < 86_400) return twoUnits(Math.floor(seconds / 60), 60, "h", "min");
  return twoUnits(Math.floor(seconds / 3600), 24, "d", "h");
}

/**
 * @param {number} value in the small unit
 * @param {number} ratio
 * @param {string} large
 * @param {string} small
 */
function twoUnits(value, ratio, large, small) {
  const whole = `${INTEGER.format(Math.floor(value / ratio))} ${large}`;
  return value % ratio === 0 ? whole : `${whole} ${value % ratio} ${small}`;
}

/** @param {number} value */
const pad = (value, digits = 2) => String(value).padStart(digits, "0");

/** @param {Figure} millis since the epoch; becomes "14:05:09" in the browser's time zone */
export function clock(millis) {
  if (millis == null) return UNKNOWN;
  const date = new Date(millis);
  return `${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}`;
}

/** @param {Figure} millis since the epoch; becomes "2026-03-01 14:05:09" in the browser's time zone */
export function dateTime(millis, withMillis = false) {
  if (millis == null) return UNKNOWN;
  const date = new Date(millis);
  if (Number.isNaN(date.getTime())) return String(millis);
  const fraction = withMillis ? `.${pad(date.getMilliseconds(), 3)}` : "";
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${clock(millis)}${fraction}`;
}

/** @param {Figure} millis since the epoch; becomes "5 min ago" */
export function ago(millis) {
  if (millis == null) return UNKNOWN;
  const age = Date.now() - millis;
  return age < 10_000 ? "just now" : `${duration(age).split(" ", 2).join(" ")} ago`;
}

/**
 * @param {number} value
 * @param {string} noun with a regular plural; 2 and "topic" become "2 topics"
 */
export function plural(value, noun) {
  return `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/** @param {string} message from the node, which starts in lower case and has no final period */
export function sentence(message) {
  // A message may start with the name of a field, such as retention.ms, which keeps its spelling.
  const text = message.replace(/^[a-z](?=[a-z]*[ ,:])/, (letter) => letter.toUpperCase());
  return /[.?!]$/.test(text) ? text : `${text}.`;
}
