// JSON in which an integer beyond 2^53 is a BigInt, so that it keeps its digits.

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

// Random, so that no string in the data is taken for an integer.
const MARK = `integer-${crypto.getRandomValues(new Uint32Array(4)).join("-")}:`;
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, "g");

/**
 * @param {string} text
 * @returns {any}
 */
export function parseExact(text) {
  const rounded = JSON.parse(text);
  if (!/[:,[]\s*-?\d{16}/.test(text)) return rounded;
  const marked = text.replace(STRING_OR_NUMBER, (word) =>
    /^-?\d+$/.test(word) && !Number.isSafeInteger(Number(word)) ? `"${MARK}${word}"` : word,
  );
  return JSON.parse(marked, (_, value) =>
    typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value,
  );
}

/**
 * @param {unknown} json
 * @param {number} [indent]
 */
export function stringifyExact(json, indent) {
  const marked = JSON.stringify(json, (_, value) => (typeof value === "bigint" ? MARK + value : value), indent);
  return marked.replace(MARKED, "$1");
}
