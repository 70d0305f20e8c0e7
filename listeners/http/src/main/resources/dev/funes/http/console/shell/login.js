// Shown instead of any page until the user logs in. The address stays, so a link survives the login.
import { asApiError } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { logIn, session } from "../app/session.js";
import { startSingleSignOn } from "../app/sso.js";
import { html, nothing, ref } from "../lib.js";
import { field, formText } from "../ui/dialog.js";
import { sentence } from "../ui/format.js";
import { notice } from "../ui/states.js";
import { themeButton } from "./theme.js";

let withToken = false;
let busy = false;

export function login() {
  document.title = "Log in · Funes";
  const { error } = session;
  const hasSingleSignOn = session.info?.singleSignOn;
  return html`<main class="login">
    <form class="card" @submit=${submit}>
      <div class="row spread">
        <span class="brand"><img src="/console/icon.svg" alt="" width="22" height="22" />Funes</span>${themeButton()}
      </div>
      <h1>Log in</h1>
      ${session.expired && !error ? notice("info", "Your session has ended. Log in again to continue.") : nothing}
      ${hasSingleSignOn ? singleSignOnButton() : nothing} ${withToken ? tokenField() : passwordFields()}
      ${error ? notice("problem", sentence(error)) : nothing}
      <button class="button ${hasSingleSignOn ? "" : "primary"}" aria-disabled=${busy}>Log in</button>
      ${
        session.info?.tokensAccepted
          ? html`<button type="button" class="button quiet" @click=${switchMethod}>
              Use a ${withToken ? "password" : "token"} instead
            </button>`
          : nothing
      }
    </form>
    <p class="muted">Node ${session.info?.nodeId} at ${location.host}</p>
  </main>`;
}

function singleSignOnButton() {
  return html`<button
    type="button"
    class="button primary"
    aria-disabled=${busy}
    @click=${() => attempt(startSingleSignOn)}
  >
    Log in with single sign-on
  </button>`;
}

function passwordFields() {
  return [
    field(
      "User",
      html`<input
        name="user"
        required
        autocomplete="username"
        autocapitalize="off"
        spellcheck="false"
        ${ref(focus)}
      />`,
    ),
    field("Password", html`<input name="password" type="password" required autocomplete="current-password" />`),
  ];
}

function tokenField() {
  return field("Token", html`<input name="token" type="password" required autocomplete="off" ${ref(focus)} />`);
}

/** @param {Element | undefined} input */
function focus(input) {
  if (input instanceof HTMLElement) queueMicrotask(() => input.focus());
}

function switchMethod() {
  withToken = !withToken;
  session.error = "";
  redraw();
}

/** @param {SubmitEvent} event */
function submit(event) {
  event.preventDefault();
  const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
  return attempt(async () => {
    await logIn(
      withToken
        ? { token: formText(form, "token") }
        : { user: formText(form, "user"), password: String(form.get("password")) },
    );
    if (session.state === "login")
      throw new Error("The browser did not keep the session cookie. Allow cookies for this address.");
  });
}

/** @param {() => Promise<void>} step */
async function attempt(step) {
  if (busy) return;
  busy = true;
  session.error = "";
  redraw();
  try {
    await step();
  } catch (thrown) {
    session.error = asApiError(thrown).message;
  }
  busy = false;
  redraw();
}
