import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";
import { WAIT_MILLIS } from "./wait.js";

/** Starts the Chromium on PATH, without its background traffic. */
export function launchBrowser() {
  const executablePath = ["chromium", "chromium-browser", "google-chrome"]
    .flatMap((name) => (process.env.PATH ?? "").split(delimiter).map((directory) => join(directory, name)))
    .find(existsSync);
  if (!executablePath) {
    throw new Error("chromium is not on PATH");
  }
  const args = [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ];
  return chromium.launch({ executablePath, args, timeout: 3 * WAIT_MILLIS });
}

/**
 * Opens a page in a new context. `faults` collects uncaught errors, violations of the Content-Security-Policy,
 * native dialogs such as alert(), and requests to an origin other than the page's.
 */
export async function openPage(browser, options) {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 800 },
    locale: "en-US",
    timezoneId: "UTC",
    reducedMotion: "reduce",
    permissions: ["clipboard-read", "clipboard-write"],
    ...options,
  });
  context.setDefaultTimeout(WAIT_MILLIS);
  const faults = [];
  await context.exposeFunction("reportViolation", (text) => faults.push(`CSP violation: ${text}`));
  await context.addInitScript(() =>
    document.addEventListener("securitypolicyviolation", (event) =>
      window.reportViolation(`${event.violatedDirective} at ${event.sourceFile}:${event.lineNumber}`),
    ),
  );
  const page = await context.newPage();
  page.on("pageerror", (error) => faults.push(`page error: ${error.stack}`));
  page.on("dialog", (dialog) => {
    faults.push(`native dialog: ${dialog.message()}`);
    dialog.dismiss();
  });
  let origin;
  page.on("request", (request) => {
    const url = new URL(request.url());
    if (request.isNavigationRequest() && /^127\.0\.0\.1$|\.localhost$/.test(url.hostname)) {
      origin = url.origin;
    } else if (url.protocol !== "data:" && url.origin !== origin) {
      faults.push(`request to another origin: ${url}`);
    }
  });
  return { page, faults };
}
