// Compares two texts line by line.

/** @typedef {{kind: "same" | "removed" | "added", text: string}} Line */

// The search takes time and memory for each pair of lines. Beyond this, the changed part is shown as replaced.
const PAIRS_MAX = 4_000_000;

/**
 * Returns the lines of both texts in order. A comma at the end of a line is not a difference, because JSON gains one
 * when an element is added after it.
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Line[]}
 */
export function diff(before, after) {
  const [a, b] = [keys(before), keys(after)];
  let start = 0;
  let [endA, endB] = [a.length, b.length];
  while (start < endA && start < endB && a[start] === b[start]) start++;
  while (endA > start && endB > start && a[endA - 1] === b[endB - 1]) [endA, endB] = [endA - 1, endB - 1];
  const common = commonLengths(a.slice(start, endA), b.slice(start, endB));

  /** @type {Line[]} */
  const lines = after.slice(0, start).map((text) => ({ kind: "same", text }));
  for (let i = start, j = start; i < endA || j < b.length;) {
    if (i < endA && j < endB && a[i] === b[j]) {
      lines.push({ kind: "same", text: after[j++] });
      i++;
    } else if (i < endA && (j === endB || common(i - start + 1, j - start) >= common(i - start, j - start + 1))) {
      lines.push({ kind: "removed", text: before[i++] });
    } else {
      lines.push({ kind: j < endB ? "added" : "same", text: after[j++] });
    }
  }
  return lines;
}

/** @param {string[]} lines */
const keys = (lines) => lines.map((line) => line.trimEnd().replace(/,$/, ""));

/**
 * Returns a function for the length of the longest common subsequence from a position in each list.
 * @param {string[]} a
 * @param {string[]} b
 * @returns {(i: number, j: number) => number}
 */
function commonLengths(a, b) {
  if (a.length * b.length > PAIRS_MAX) return () => 0;
  const width = b.length + 1;
  const lengths = new Uint16Array((a.length + 1) * width);
  const at = (/** @type {number} */ i, /** @type {number} */ j) => lengths[i * width + j];
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      lengths[i * width + j] = a[i] === b[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  return at;
}
