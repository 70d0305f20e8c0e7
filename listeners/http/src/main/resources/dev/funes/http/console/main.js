import { connection } from "./app/api.js";
import { mount } from "./app/redraw.js";
import { Router } from "./app/router.js";
import { session, startSession } from "./app/session.js";
import { login } from "./shell/login.js";
import { shell } from "./shell/shell.js";
import { routes } from "./routes.js";
import { loading } from "./ui/states.js";

const PRELOAD_MILLIS = 5000;

const router = new Router(routes);

mount(/** @type {HTMLElement} */ (document.getElementById("app")), () => {
  if (session.state === "open") return shell(router.view());
  router.stop();
  return session.state === "login" ? login() : loading();
});
void startSession();

// A browser does not retry a module that failed to load, so load all pages while the node is reachable.
setTimeout(() => connection.lost || Promise.allSettled(routes.map((route) => route.load())), PRELOAD_MILLIS);
