// Text that the user can copy.
import { session } from "../app/session.js";
import { html } from "../lib.js";
import { icon } from "./icons.js";
import { toast } from "./toast.js";

/**
 * @param {string} label such as "Copy the value"
 * @param {() => string} text
 */
export function copyButton(label, text) {
  return html`<button
    type="button"
    class="button quiet small"
    aria-label=${label}
    title=${label}
    @click=${() => copy(text())}
  >
    ${icon("copy")}
  </button>`;
}

/** @param {string} text */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // Browsers offer navigator.clipboard only over HTTPS and on localhost.
    const write = (/** @type {ClipboardEvent} */ event) => {
      event.clipboardData?.setData("text/plain", text);
      event.preventDefault();
    };
    document.addEventListener("copy", write);
    const copied = document.execCommand("copy");
    document.removeEventListener("copy", write);
    if (!copied) return void toast("The browser does not allow copying.", { tone: "problem" });
  }
  toast("Copied.");
}

/**
 * A shell command with a button that copies it.
 * @param {string} text
 */
export function command(text) {
  return html`<div class="command"><code>${text}</code>${copyButton("Copy the command", () => text)}</div>`;
}

/**
 * Quotes a word for a POSIX shell.
 * @param {string} word
 */
export function shellQuote(word) {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * Returns a curl command for this node.
 * @param {string} url from apiUrl()
 * @param {string[]} options
 */
export function curl(url, ...options) {
  const principal = session.info?.securityEnabled && session.info.principal;
  return ["curl", ...(principal ? ["-u", principal] : []), location.origin + url, ...options].map(shellQuote).join(" ");
}
