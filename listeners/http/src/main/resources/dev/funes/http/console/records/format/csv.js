// CSV that a spreadsheet can open safely.

const NUMBER = /^-?\d+(\.\d+)?([eE][-+]?\d+)?$/;
const FORMULA = /^(?:[\t\r\n]|[\s\p{Cc}\p{Cf}]*[-=+@－＝＋＠])/u;
const LONG_INTEGER = /^-?\d{16,}$/;

/** @param {(string | number | null)[]} cells */
export function csvLine(cells) {
  return `${cells.map((cell) => (cell === null ? "" : quoted(String(cell)))).join(",")}\r\n`;
}

/**
 * An apostrophe keeps a spreadsheet from running a formula, and from rounding an integer to 15 digits.
 * @param {string} text
 */
function quoted(text) {
  const isUnsafe = (NUMBER.test(text) ? LONG_INTEGER : FORMULA).test(text);
  return `"${isUnsafe ? "'" : ""}${text.replaceAll('"', '""')}"`;
}
