// Conversions between bytes, base64 and hexadecimal digits.

/** @param {string} base64 */
export function fromBase64(base64) {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

/** @param {Uint8Array} bytes */
export function toBase64(bytes) {
  let binary = "";
  for (let i = 0; i < bytes.length; i += 8192) {
    binary += String.fromCharCode(...bytes.subarray(i, i + 8192));
  }
  return btoa(binary);
}

/**
 * Two digits per byte, separated by spaces.
 * @param {Uint8Array} bytes
 */
export function toHex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}

/**
 * Reads pairs of hexadecimal digits. White space and a leading 0x are ignored.
 * @param {string} text
 * @param {string} field names the input in an error
 */
export function fromHex(text, field) {
  const digits = text.replace(/(^|\s)0x/gi, "").replace(/\s+/g, "");
  const invalid = digits.match(/[^0-9a-f]/iu);
  if (invalid) {
    throw new Error(`${field} contains "${invalid[0]}", which is not a hexadecimal digit`);
  }
  if (digits.length % 2 !== 0) {
    throw new Error(`${field} has an odd number of hexadecimal digits`);
  }
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/**
 * Lines with a position, the bytes in hexadecimal, and their printable ASCII characters.
 * @param {Uint8Array} bytes
 * @param {number} [bytesPerLine]
 * @returns {import("./token.js").Token[]}
 */
export function hexDump(bytes, bytesPerLine = 16) {
  /** @type {import("./token.js").Token[]} */
  const tokens = [];
  for (let start = 0; start < bytes.length; start += bytesPerLine) {
    const line = bytes.subarray(start, start + bytesPerLine);
    const ascii = String.fromCharCode(...line.map((byte) => (byte >= 0x20 && byte < 0x7f ? byte : 0x2e)));
    tokens.push(
      { kind: "comment", text: (start > 0 ? "\n" : "") + start.toString(16).padStart(6, "0") },
      { kind: "plain", text: `  ${toHex(line).padEnd(3 * bytesPerLine)} ` },
      { kind: "string", text: ascii },
    );
  }
  return tokens;
}

/**
 * Reads a big-endian integer of 1, 2, 4 or 8 bytes. Returns null for any other length.
 * @param {Uint8Array} bytes
 * @param {boolean} signed
 */
export function toInteger(bytes, signed) {
  if (![1, 2, 4, 8].includes(bytes.length)) return null;
  const value = bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  return String(signed ? BigInt.asIntN(8 * bytes.length, value) : value);
}
