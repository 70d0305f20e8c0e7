// Who is logged in.
import { connection, get, request } from "./api.js";
import { redraw } from "./redraw.js";

const RETRY_MILLIS = 2000;

export const session = {
  /** @type {"loading" | "login" | "open"} */
  state: "loading",
  /** @type {Api.Session | null} */
  info: null,
  /** Whether the login page appears because the node no longer accepts the cookie. */
  expired: false,
};

connection.onUnauthenticated = () => {
  if (session.state !== "open") return;
  session.state = "login";
  session.expired = true;
  redraw();
};

export async function loadSession() {
  try {
    const info = await get("/session");
    session.info = info;
    session.state = info.securityEnabled && info.principal === null ? "login" : "open";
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
