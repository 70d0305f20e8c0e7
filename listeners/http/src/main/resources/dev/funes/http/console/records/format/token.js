/**
 * A piece of formatted text. The kind selects its color.
 * @typedef {{kind: "plain" | "name" | "string" | "number" | "keyword" | "comment", text: string}} Token
 */

// Without a limit, the output for deeply nested input would grow quadratically.
const INDENT_DEPTH_MAX = 32;

/**
 * A line break, and the indentation of the next line.
 * @param {number} depth
 */
export function lineBreak(depth) {
  return "\n" + "  ".repeat(Math.max(0, Math.min(depth, INDENT_DEPTH_MAX)));
}
