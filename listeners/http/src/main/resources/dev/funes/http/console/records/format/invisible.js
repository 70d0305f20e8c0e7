// Control characters, bidirectional controls and zero-width characters can hide or reorder the text around them.
// The joiners U+200C and U+200D are left alone, because emoji and several scripts need them.
const INVISIBLE = /((?![\t\n\u200C\u200D])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}])/u;

/**
 * Splits a text so that the odd elements are the names of its invisible characters, such as "U+202E".
 * Tabs and line feeds are kept.
 * @param {string} text
 */
export function splitInvisible(text) {
  return text.split(INVISIBLE).map((piece, i) => (i % 2 === 0 ? piece : nameOf(piece)));
}

/** @param {string} character */
function nameOf(character) {
  const code = character.codePointAt(0) ?? 0;
  return character === "\r" ? "CR" : `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
}
