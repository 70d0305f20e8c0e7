// Finds values in a JSON text without parsing them, so numbers keep their digits and the text may be truncated.
import { TOKEN } from "./json.js";

/** @typedef {(string | number)[]} Path Member names and array indexes. */

/**
 * Visits each complete value, inner ones first. The path is valid only during the visit. The text is not validated.
 * @param {string} text
 * @param {boolean} isPrefix
 * @param {(path: Path, start: number, end: number) => void} visit
 */
export function visitValues(text, isPrefix, visit) {
  /** @type {Path} */
  const path = [];
  const starts = [];
  let previous = "";
  for (const { 0: word, index } of text.matchAll(TOKEN)) {
    const end = index + word.length;
    const step = path.at(-1);
    if (word === "{" || word === "[") {
      starts.push(index);
      path.push(word === "[" ? 0 : "");
    } else if (word === "}" || word === "]") {
      path.pop();
      visit(path, starts.pop() ?? index, end);
    } else if (word === "," || word === ":") {
      if (typeof step === "number") path[path.length - 1] = step + 1;
    } else if (typeof step === "string" && previous !== ":") {
      path[path.length - 1] = unquoted(word);
    } else if (!isPrefix || end < text.length) {
      visit(path, index, end);
    }
    previous = word;
  }
}

/**
 * Returns the text of each field, or null if it is missing. A string has no quotes.
 * @param {string} text
 * @param {boolean} isPrefix
 * @param {string[]} names such as "customer.name", "items[0].sku" or "json.total"
 */
export function fieldsOf(text, isPrefix, names) {
  /** @type {(string | null)[]} */
  const found = names.map(() => null);
  if (names.length === 0 || !/^\s*[{[]/.test(text)) return found;
  const wanted = names.map((name) => name.replace(/\[(\d+)\]/g, ".$1").replace(/^(json)?\./, ""));
  const depthMax = Math.max(...wanted.map((name) => name.split(".").length));
  visitValues(text, isPrefix, (path, start, end) => {
    if (path.length > depthMax) return;
    const name = path.join(".");
    wanted.forEach((each, i) => {
      if (each === name) found[i] = unquoted(text.slice(start, end));
    });
  });
  return found;
}

/**
 * @param {string} json
 * @returns {string}
 */
function unquoted(json) {
  try {
    return json.startsWith('"') ? JSON.parse(json) : json;
  } catch {
    return json;
  }
}
