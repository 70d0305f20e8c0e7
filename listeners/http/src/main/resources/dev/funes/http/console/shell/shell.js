// The frame around every page.
import { connection } from "../app/api.js";
import { currentLocation, href } from "../app/location.js";
import { logOut, session } from "../app/session.js";
import { html, nothing } from "../lib.js";
import { navigation } from "../routes.js";
import { clock } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { status } from "../ui/layout.js";
import { notice } from "../ui/states.js";
import { toastError } from "../ui/toast.js";
import { jumpButton } from "./jump.js";
import { themeButton } from "./theme.js";

/** @param {unknown} content */
export function shell(content) {
  const section = currentLocation().segments[0] ?? "";
  return html`<a class="skip-link" href="#main" @click=${skipToContent}>Skip to content</a>
    <header class="top-bar">
      <a class="brand" href="#/"><img src="/console/icon.svg" alt="" width="22" height="22" />Funes</a>
      <nav aria-label="Main">
        ${navigation.map(
          (item) =>
            html`<a href=${href(item.path)} aria-current=${item.sections.includes(section) ? "page" : nothing}>
              ${item.label}
            </a>`,
        )}
      </nav>
      <div class="top-tools">${connectedNode()} ${jumpButton()} ${account()} ${themeButton()}</div>
    </header>
    <div class="connection-lost">${connection.lost ? lostNotice() : nothing}</div>
    <main id="main" tabindex="-1" class=${connection.lost ? "stale" : ""}>${content}</main>`;
}

/** @param {Event} event */
function skipToContent(event) {
  event.preventDefault();
  document.querySelector("main")?.focus();
}

function connectedNode() {
  if (!session.info) return nothing;
  return html`<span class="optional muted" title="The node that serves this console">
    ${status(`${connection.lost ? "Disconnected from" : "Connected to"} node ${session.info.nodeId}`, connection.lost ? "problem" : "ok")}
  </span>`;
}

function lostNotice() {
  const since = connection.lastResponseMillis
    ? `The figures are stale, from ${clock(connection.lastResponseMillis)}.`
    : "";
  return notice("warning", html`<b>Cannot reach this node.</b> ${since} The console keeps trying.`);
}

function account() {
  if (!session.info?.securityEnabled) return nothing;
  return html`<span class="principal optional">${icon("user")}<span class="name">${session.info.principal}</span></span>
    <button
      type="button"
      class="button quiet"
      aria-label="Log out"
      title="Log out"
      @click=${() => logOut().catch(toastError)}
    >
      ${icon("logout")}
    </button>`;
}
