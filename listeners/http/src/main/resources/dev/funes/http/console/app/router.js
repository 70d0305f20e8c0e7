import { keyed } from "../lib.js";
import { empty, loading, notFound } from "../ui/states.js";
import { currentLocation } from "./location.js";
import { Page } from "./page.js";
import { redraw } from "./redraw.js";

/** @import { PageFunction } from "./page.js" */
/** @import { View } from "./redraw.js" */

/**
 * @typedef {object} Route
 * @property {string} path "/", "/section" or "/section/:name"
 * @property {boolean} [tabs] whether the name of a tab may follow
 * @property {() => Promise<{default: PageFunction}>} load
 */

/** Starts the page that the address selects, and closes the previous one. */
export class Router {
  #routes;
  /** @type {{route: Route | undefined, page: Page, view: View} | undefined} */
  #current;

  /** @param {Route[]} routes */
  constructor(routes) {
    this.#routes = routes;
    window.addEventListener("hashchange", () => this.#addressChanged());
  }

  view() {
    this.#current ??= this.#start();
    return keyed(this.#current, this.#current.view());
  }

  stop() {
    this.#current?.page.close();
    this.#current = undefined;
  }

  #addressChanged() {
    const { route, name } = this.#match();
    if (this.#current && this.#current.route === route && this.#current.page.name === name) {
      this.#current.page.queryChanged();
      return;
    }
    this.stop();
    redraw();
    window.scrollTo(0, 0);
    document.querySelector("main")?.focus({ preventScroll: true });
  }

  #match() {
    const [section = "", name = "", ...rest] = currentLocation().segments;
    const path = `/${section}${name && "/:name"}`;
    return { name, route: this.#routes.find((route) => route.path === path && rest.length <= (route.tabs ? 1 : 0)) };
  }

  #start() {
    const { route, name } = this.#match();
    const page = new Page(name);
    /** @type {{route: Route | undefined, page: Page, view: View}} */
    const current = { route, page, view: route ? loading : notFound };
    route
      ?.load()
      .then(
        (module) => {
          if (!page.signal.aborted) current.view = module.default(page);
        },
        () => {
          current.view = () =>
            empty({ icon: "problem", title: "Cannot load this page", text: "Reload it when the node is reachable." });
        },
      )
      .finally(redraw);
    return current;
  }
}
