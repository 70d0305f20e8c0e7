// Who is logged in.
import { asApiError, connection, get, request } from "./api.js";
import { redraw } from "./redraw.js";
import { finishSingleSignOn } from "./sso.js";

const RETRY_MILLIS = 2000;
const KEEP_ALIVE_MILLIS = 60_000;

export const session = {
  /** @type {"loading" | "login" | "open"} */
  state: "loading",
  /** @type {Api.Session | null} */
  info: null,
  /** Whether the login page appears because the node no longer accepts the cookie. */
  expired: false,
  /** Why the last login failed. */
  error: "",
};

connection.onUnauthenticated = () => {
  if (session.state !== "open") return;
  session.state = "login";
  session.expired = true;
  redraw();
};

/** Runs once, when the page has loaded. */
export async function startSession() {
  await finishSingleSignOn().catch((thrown) => (session.error = asApiError(thrown).message));
  await loadSession();
  setInterval(keepAlive, KEEP_ALIVE_MILLIS);
}

/** A node renews a session only while it is used, and a hidden tab does not poll. The provider would let it lapse. */
function keepAlive() {
  if (session.state === "open" && session.info?.singleSignOn) get("/session").catch(() => {});
}

async function loadSession() {
  try {
    const info = await get("/session");
    session.info = info;
    session.state = info.securityEnabled && info.principal === null ? "login" : "open";
    if (session.state === "open") session.error = "";
  } catch {
    // Each page reports why its own requests fail.
    session.state = "open";
    setTimeout(loadSession, RETRY_MILLIS);
  }
  session.expired = false;
  redraw();
}

/** @param {Api.Login} credentials */
export async function logIn(credentials) {
  await request("POST", "/session", { json: credentials });
  await loadSession();
}

export async function logOut() {
  await request("DELETE", "/session");
  await loadSession();
  if (session.state === "open")
    throw new Error("you are still logged in, because the browser sends a certificate or other credentials");
}
