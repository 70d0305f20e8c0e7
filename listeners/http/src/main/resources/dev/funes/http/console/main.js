import { mount } from "./app/redraw.js";
import { Router } from "./app/router.js";
import { loadSession, session } from "./app/session.js";
import { login } from "./shell/login.js";
import { shell } from "./shell/shell.js";
import { routes } from "./routes.js";
import { loading } from "./ui/states.js";

const router = new Router(routes);

mount(/** @type {HTMLElement} */ (document.getElementById("app")), () => {
  if (session.state === "open") return shell(router.view());
  router.stop();
  return session.state === "login" ? login() : loading();
});
void loadSession();
