// Shows keys, values and header values, always as text.
import { html } from "../lib.js";
import { hexDump, toHex } from "./format/bytes.js";
import { splitInvisible } from "./format/invisible.js";
import { formatJson } from "./format/json.js";
import { formatXml } from "./format/xml.js";
import { bytesOf } from "./record.js";

/** @import { Token } from "./format/token.js" */
/** @import { Content } from "./record.js" */

/** @typedef {"JSON" | "XML" | "Text" | "Hex"} Format */

// Each colored token and each marked character is an element, and too many would freeze the page.
const ELEMENTS_MAX = 8000;

/**
 * A content on one line.
 * @param {Content} content
 * @param {string} nullWord
 * @param {number} [lengthMax]
 */
export function inline(content, nullWord, lengthMax = 240) {
  if (content === null || content.length === 0) {
    return html`<span class="record-absent">${content === null ? nullWord : "empty"}</span>`;
  }
  const ellipsis = content.length > lengthMax ? "…" : "";
  if (typeof content === "string") return [visible(content.slice(0, lengthMax)), ellipsis];
  return html`<span class="record-tag">hex</span> ${toHex(content.subarray(0, lengthMax))}${ellipsis}`;
}

/**
 * Returns the formats in which a content can be shown, the most readable first.
 * @param {string | Uint8Array} content
 * @param {boolean} isPrefix
 * @returns {Format[]}
 */
export function formatsOf(content, isPrefix) {
  if (typeof content !== "string") return ["Hex", "Text"];
  if (formatJson(content, isPrefix)) return ["JSON", "Text", "Hex"];
  if (formatXml(content, isPrefix)) return ["XML", "Text", "Hex"];
  // Binary encodings of small numbers are often valid UTF-8.
  return content.includes("\0") ? ["Hex", "Text"] : ["Text", "Hex"];
}

/**
 * @param {string | Uint8Array} content
 * @param {Format} format
 * @param {boolean} isPrefix
 */
export function formatted(content, format, isPrefix) {
  if (format === "Hex") return colored(hexDump(bytesOf(content), innerWidth < 720 ? 8 : 16));
  const text = typeof content === "string" ? content : new TextDecoder().decode(content);
  const tokens = format === "Text" ? null : (format === "JSON" ? formatJson : formatXml)(text, isPrefix);
  return tokens ? colored(tokens) : visible(text);
}

/** @param {Token[]} tokens */
function colored(tokens) {
  const first = tokens
    .slice(0, ELEMENTS_MAX)
    .map(({ kind, text }) =>
      kind === "plain" ? visible(text) : html`<span class="token-${kind}">${visible(text)}</span>`,
    );
  const rest = tokens.slice(ELEMENTS_MAX).map((token) => token.text);
  return [first, visible(rest.join(""))];
}

/**
 * A text in which invisible characters are replaced by their names.
 * @param {string} text
 */
export function visible(text) {
  const pieces = splitInvisible(text);
  if (pieces.length === 1) return text;
  if (pieces.length > ELEMENTS_MAX) return pieces.map((piece, i) => (i % 2 === 0 ? piece : `⟨${piece}⟩`)).join("");
  return pieces.map((piece, i) => (i % 2 === 0 ? piece : html`<span class="record-invisible">${piece}</span>`));
}
