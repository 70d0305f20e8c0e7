// Indents XML without an XML parser, so that entities are not expanded and nothing is loaded.
import { lineBreak } from "./token.js";

/** @typedef {import("./token.js").Token} Token */
/** @typedef {{type: "open" | "close" | "empty" | "text" | "other", text: string, name: string, hasText?: boolean}} Part */

const PART =
  /<!--.*?-->|<!\[CDATA\[.*?\]\]>|<\?.*?\?>|<!DOCTYPE[^>[]*(?:\[.*?\]\s*)?>|<\/?([\p{L}_:][^\s<>/"']*)(?:[\s/](?:[^<>"']|"[^"]*"|'[^']*')*)?>|[^<]+/gsuy;

/**
 * Returns the indented tokens of an XML text, or null if it is not XML. The content of an element that contains
 * text stays as it is, because its white space may matter.
 * @param {string} text
 * @param {boolean} [isPrefix] true if the text was truncated, in which case elements may be left open
 * @returns {Token[] | null}
 */
export function formatXml(text, isPrefix = false) {
  const source = text.trim();
  const parts = source.startsWith("<") ? [...source.matchAll(PART)].map(toPart) : [];
  const rest = source.slice(parts.reduce((length, part) => length + part.text.length, 0));
  const unclosed = markText(parts);
  if (unclosed === null || !parts.some((part) => part.name) || (!isPrefix && (unclosed > 0 || rest !== ""))) {
    return null;
  }
  /** @type {Token[]} */
  const tokens = [];
  let depth = 0;
  let verbatimDepth = Infinity;
  for (const part of parts) {
    const isVerbatim = depth >= verbatimDepth;
    if (part.type === "text" && !isVerbatim) {
      continue;
    }
    if (part.type === "close" && --depth < verbatimDepth) {
      verbatimDepth = Infinity;
    }
    if (!isVerbatim && tokens.length > 0) {
      tokens.push({ kind: "plain", text: lineBreak(depth) });
    }
    highlight(part, tokens);
    if (part.type === "open") {
      depth++;
      verbatimDepth = part.hasText ? Math.min(verbatimDepth, depth) : verbatimDepth;
    }
  }
  return rest === "" ? tokens : [...tokens, { kind: "plain", text: rest }];
}

/**
 * @param {RegExpMatchArray} match
 * @returns {Part}
 */
function toPart([text, name = ""]) {
  if (name) {
    return { type: text.startsWith("</") ? "close" : text.endsWith("/>") ? "empty" : "open", text, name };
  }
  return { type: !text.startsWith("<") || text.startsWith("<![CDATA[") ? "text" : "other", text, name };
}

/**
 * Marks the elements that contain text or have no child. Returns the number of elements left open, or null if an end
 * tag does not match or there is text outside the elements.
 * @param {Part[]} parts
 */
function markText(parts) {
  /** @type {Part[]} */
  const open = [];
  for (const [i, part] of parts.entries()) {
    const parent = open.at(-1);
    if (part.type === "open") {
      open.push(part);
    } else if (part.type === "close") {
      if (parent?.name !== part.name) {
        return null;
      }
      parent.hasText ||= parts[parts[i - 1].type === "text" ? i - 2 : i - 1] === parent;
      open.pop();
    } else if (part.type === "text" && part.text.trim() !== "") {
      if (!parent) {
        return null;
      }
      parent.hasText = true;
    }
  }
  return open.length;
}

/**
 * @param {Part} part
 * @param {Token[]} tokens receives the part's tokens
 */
function highlight({ type, text, name }, tokens) {
  if (!name) {
    tokens.push({ kind: type === "text" ? "plain" : "comment", text });
    return;
  }
  for (const [i, piece] of text.split(/("[^"]*"|'[^']*')/).entries()) {
    tokens.push({ kind: i % 2 === 0 ? "name" : "string", text: piece });
  }
}
