// Ctrl+K or ⌘K: goes to any topic, group or queue by a part of its name.
import { asApiError, get } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { session } from "../app/session.js";
import { href } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { navigation } from "../routes.js";
import { showModal } from "../ui/dialog.js";
import { sentence } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { groupHref, queueHref, topicHref } from "../ui/links.js";

/** @typedef {{label: string, kind: string, icon: import("../ui/icons.js").IconName, href: string}} Target */

const SHOWN_MAX = 12;
const FETCHED_MAX = 50;
const LABEL = "Go to a topic, group or queue";

document.addEventListener("keydown", (event) => {
  if (event.key === "k" && (event.ctrlKey || event.metaKey) && session.state === "open") {
    event.preventDefault();
    if (!document.querySelector("dialog[open]")) open();
  }
});

export function jumpButton() {
  return html`<button
    type="button"
    class="button jump-button"
    aria-label=${LABEL}
    aria-keyshortcuts="Control+K Meta+K"
    @click=${open}
  >
    ${icon("search")}<span class="optional">Go to…</span
    ><kbd class="optional">${navigator.userAgent.includes("Mac") ? "⌘K" : "Ctrl K"}</kbd>
  </button>`;
}

/**
 * @param {string} search
 * @param {AbortSignal} signal
 * @returns {Promise<Target[]>} the best match first
 */
async function find(search, signal) {
  /** @type {[Api.TopicList, Api.GroupList, Api.QueueList]} */
  const [{ topics }, { groups }, { queues }] = await Promise.all([
    get("/topics", { search, limit: FETCHED_MAX }, signal),
    get("/groups", { search, limit: FETCHED_MAX }, signal),
    get("/queues", { search, limit: FETCHED_MAX }, signal),
  ]);
  const text = search.toLowerCase();
  const rank = (/** @type {Target} */ { label }) =>
    Number(label.toLowerCase() !== text) + Number(!label.toLowerCase().startsWith(text));
  /** @type {Target[][]} */
  const targets = [
    topics.map(({ name }) => ({ label: name, kind: "Topic", icon: "topic", href: topicHref(name) })),
    groups.map(({ name }) => ({ label: name, kind: "Group", icon: "group", href: groupHref(name) })),
    queues.map(({ name }) => ({ label: name, kind: "Queue", icon: "queue", href: queueHref(name) })),
    navigation
      .filter((item) => item.label.toLowerCase().includes(text))
      .map((item) => ({ ...item, kind: "Page", href: href(item.path) })),
  ];
  return targets
    .flat()
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, SHOWN_MAX);
}

function open() {
  const dialog = document.createElement("dialog");
  dialog.className = "dialog jump";
  dialog.setAttribute("aria-label", LABEL);
  /** @type {Target[]} */
  let targets = [];
  let selected = 0;
  let message = "";
  let attempt = new AbortController();
  let searching = search("");

  /** @param {string} text */
  async function search(text) {
    attempt.abort();
    const { signal } = (attempt = new AbortController());
    try {
      targets = await find(text.trim(), signal);
      message = targets.length === 0 ? "Nothing matches." : "";
    } catch (error) {
      if (signal.aborted) return;
      targets = [];
      message = sentence(asApiError(error).message);
    }
    selected = 0;
    redraw();
  }

  /** @param {Target | undefined} target */
  function go(target) {
    if (!target || !dialog.open) return;
    dialog.close();
    location.hash = target.href;
  }

  /** @param {KeyboardEvent} event */
  function pressed(event) {
    const step = { ArrowDown: 1, ArrowUp: targets.length - 1 }[event.key];
    if (step !== undefined && targets.length > 0) {
      event.preventDefault();
      selected = (selected + step) % targets.length;
      redraw();
    } else if (event.key === "Enter" && !event.isComposing) {
      event.preventDefault();
      // Waits, so that fast typing does not select a result of an earlier text.
      void searching.then(() => go(targets[selected]));
    }
  }

  const view = () =>
    html`<label class="jump-input">
        ${icon("search")}
        <input
          role="combobox"
          aria-label=${LABEL}
          aria-expanded="true"
          aria-controls="jump-targets"
          aria-activedescendant=${targets.length > 0 ? `jump-${selected}` : nothing}
          placeholder=${LABEL}
          spellcheck="false"
          autocapitalize="off"
          @input=${(/** @type {{target: HTMLInputElement}} */ event) => (searching = search(event.target.value))}
          @keydown=${pressed}
        />
      </label>
      <ul id="jump-targets" role="listbox" aria-label="Results">
        ${targets.map(
          (target, i) =>
            html`<li id="jump-${i}" role="option" aria-selected=${i === selected} @click=${() => go(target)}>
              ${icon(target.icon)}<span class="name">${target.label}</span><span class="muted">${target.kind}</span>
            </li>`,
        )}
      </ul>
      <p class="muted" role="status">${message}</p>`;

  dialog.addEventListener("click", (event) => event.target === dialog && dialog.close());
  void showModal(dialog, view).then(() => attempt.abort());
}
