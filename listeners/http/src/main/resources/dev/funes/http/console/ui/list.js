// Search, order and paging of a long list, kept in the address so that links and reloads preserve them.
import { html, nothing } from "../lib.js";
import { count } from "./format.js";
import { icon } from "./icons.js";

/** @import { Page } from "../app/page.js" */

const TYPING_PAUSE_MILLIS = 150;

export class ListState {
  #page;
  #defaults;
  #typing = 0;

  /**
   * @param {Page} page
   * @param {{sort?: string, descending?: boolean, limit?: number}} [defaults]
   */
  constructor(page, { sort = "name", descending = false, limit = 50 } = {}) {
    this.#page = page;
    this.#defaults = { sort, order: descending ? "desc" : "asc" };
    this.limit = limit;
  }

  get search() {
    return this.#page.query.get("search") ?? "";
  }

  get sort() {
    return this.#page.query.get("sort") ?? this.#defaults.sort;
  }

  get descending() {
    return (this.#page.query.get("order") ?? this.#defaults.order) === "desc";
  }

  get offset() {
    return Math.max(0, Math.trunc(Number(this.#page.query.get("offset"))) || 0);
  }

  /** The parameters of the API for the order and the page. */
  get query() {
    return { sort: this.sort, order: this.descending ? "desc" : "asc", offset: this.offset, limit: this.limit };
  }

  /**
   * @param {string} sort
   * @param {boolean} descending
   */
  sortBy(sort, descending) {
    this.#page.setQuery({ sort, order: descending ? "desc" : "asc", offset: null });
  }

  /** @param {string} label */
  searchBox(label) {
    /** @param {{target: HTMLInputElement}} event */
    const typed = ({ target }) => {
      clearTimeout(this.#typing);
      this.#typing = window.setTimeout(
        () => this.#page.setQuery({ search: target.value, offset: null }),
        TYPING_PAUSE_MILLIS,
      );
    };
    return html`<label class="search">
      ${icon("search")}
      <input
        type="search"
        aria-label=${label}
        placeholder=${label}
        spellcheck="false"
        .value=${this.search}
        @input=${typed}
      />
    </label>`;
  }

  /** @param {number} total */
  pager(total) {
    const { offset, limit } = this;
    if (offset === 0 && total <= limit) return nothing;
    const last = Math.max(0, Math.ceil(total / limit) - 1) * limit;
    // aria-disabled, because a disabled button would lose the focus on the last page.
    const button = (/** @type {string} */ label, /** @type {number} */ target) =>
      html`<button
        type="button"
        class="button small"
        aria-disabled=${target === offset}
        @click=${() => this.#page.setQuery({ offset: target || null })}
      >
        ${label}
      </button>`;
    return html`<nav class="pager" aria-label="Pages">
      <span class="muted"
        >${count(Math.min(offset + 1, total))}–${count(Math.min(offset + limit, total))} of ${count(total)}</span
      >
      ${button("First", 0)} ${button("Previous", Math.max(0, Math.min(last, offset - limit)))}
      ${button("Next", Math.min(last, offset + limit))} ${button("Last", last)}
    </nav>`;
  }
}
