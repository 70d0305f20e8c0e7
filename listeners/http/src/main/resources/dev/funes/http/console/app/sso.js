// Single sign-on: the way to the identity provider, and back to the page that the user asked for.
import { request } from "./api.js";

const CALLBACK_PATH = "/sso/callback";
const RETURN_KEY = "funes.sso.return";

/** Leaves the console for the provider's login page. */
export async function startSingleSignOn() {
  const { authorizationUrl } = await request("POST", "/sso/start", { json: { consoleUrl: location.origin } });
  try {
    sessionStorage.setItem(RETURN_KEY, location.hash);
  } catch {
    // Without storage, the user returns to the overview.
  }
  location.assign(authorizationUrl);
}

/** Does nothing unless the provider has just sent the browser back. Rejects if the login has failed. */
export async function finishSingleSignOn() {
  if (location.pathname !== CALLBACK_PATH) return;
  const callbackUrl = location.href;
  // A reload must not send the code again, and the history must not keep it.
  history.replaceState(null, "", `/#${returnPage()}`);
  await request("POST", "/sso/finish", { json: { callbackUrl } });
}

function returnPage() {
  try {
    return sessionStorage.getItem(RETURN_KEY)?.slice(1) || "/";
  } catch {
    return "/";
  }
}
