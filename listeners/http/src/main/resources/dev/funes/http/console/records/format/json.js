// Indents JSON token by token. Parsing and serializing would round large numbers, reorder integer keys and drop
// duplicate keys.
import { lineBreak } from "./token.js";

export const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*(?:"|\\?$)|[{}[\],:]|[^\s"{}[\],:]+/g;

/**
 * Returns the indented tokens of a JSON text, or null if it is not JSON.
 * @param {string} text
 * @param {boolean} [isPrefix] true if the text was truncated, in which case it only has to begin like JSON
 * @returns {import("./token.js").Token[] | null}
 */
export function formatJson(text, isPrefix = false) {
  if (!(isPrefix ? /^\s*(\{\s*"|\[\s*[-\d"[{tfn])/.test(text) : isJson(text))) {
    return null;
  }
  const words = text.match(TOKEN) ?? [];
  /** @type {import("./token.js").Token[]} */
  const tokens = [];
  let depth = 0;
  words.forEach((word, i) => {
    if (opens(word)) {
      depth++;
      tokens.push({ kind: "plain", text: closes(words[i + 1]) ? word : word + lineBreak(depth) });
    } else if (closes(word)) {
      depth--;
      tokens.push({ kind: "plain", text: opens(words[i - 1]) ? word : lineBreak(depth) + word });
    } else if (word === "," || word === ":") {
      tokens.push({ kind: "plain", text: word + (word === "," ? lineBreak(depth) : " ") });
    } else if (word.startsWith('"')) {
      tokens.push({ kind: words[i + 1] === ":" ? "name" : "string", text: word });
    } else {
      tokens.push({ kind: /^[-\d]/.test(word) ? "number" : "keyword", text: word });
    }
  });
  return tokens;
}

/** @param {string} text */
function isJson(text) {
  try {
    JSON.parse(text.replace(/^\uFEFF/, ""));
    return true;
  } catch {
    return false;
  }
}

/** @param {string | undefined} word */
const opens = (word) => word === "{" || word === "[";

/** @param {string | undefined} word */
const closes = (word) => word === "}" || word === "]";
