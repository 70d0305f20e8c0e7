import { html } from "../lib.js";

const RING = "M14.25 8a6.25 6.25 0 1 1-12.5 0 6.25 6.25 0 0 1 12.5 0z";

/** Stroked paths on a grid of 16 by 16. */
const PATHS = {
  overview: "M1.5 8.5h3l2-5.5 3 10 2-4.5h3",
  topic: "M2 4.5h12v7H2zM5.5 4.5v7M8.5 4.5v7M11.5 4.5v7",
  group:
    "M8.25 5.25a2.25 2.25 0 1 1-4.5 0 2.25 2.25 0 0 1 4.5 0zM1.75 13.25a4.25 3.75 0 0 1 8.5 0M10.5 3.1a2.25 2.25 0 0 1 0 4.3M12 9.9a4 3.75 0 0 1 2.25 3.35",
  queue: "M2 9l1.75-6h8.5L14 9v4H2zM2 9h3.5l1 1.75h3l1-1.75H14",
  exchange: "M1.5 8h13M5 8c3 0 2-5 5-5h4.5M5 8c3 0 2 5 5 5h4.5",
  schema: "M6 2.5H4.5v4L2.5 8l2 1.5v4H6M10 2.5h1.5v4l2 1.5-2 1.5v4H10",
  transaction: "M2.5 5h11M10.5 2l3 3-3 3M13.5 11h-11M5.5 8l-3 3 3 3",
  connection: "M6 1.5V5M10 1.5V5M3.5 5h9v2a4.5 4.5 0 0 1-9 0zM8 11.5v3",
  user: "M10.5 5a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0zM3 13.75a5 4 0 0 1 10 0",
  ok: `${RING}M5.25 8.25l2 2 3.5-4.25`,
  info: `${RING}M8 7.5V11M8 5h.01`,
  warning: "M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5h.01",
  problem: `${RING}M8 4.75V8.5M8 11h.01`,
  clock: `${RING}M8 4.5V8l2.25 1.5`,
  search: "M11.5 7a4.5 4.5 0 1 1-9 0 4.5 4.5 0 0 1 9 0zM10.5 10.5l3.25 3.25",
  filter: "M2 3h12L9.5 8.5V13l-3-1.5v-3z",
  plus: "M8 3v10M3 8h10",
  close: "M4 4l8 8M12 4l-8 8",
  check: "M3 8.5l3.25 3.25L13 4.5",
  left: "M10 3.5L5.5 8l4.5 4.5",
  right: "M6 3.5L10.5 8 6 12.5",
  up: "M3.5 10L8 5.5l4.5 4.5",
  down: "M3.5 6L8 10.5 12.5 6",
  copy: "M5.5 5.5h8v8h-8zM10.5 3.5v-1h-8v8h1",
  download: "M8 2.5v8M4.5 7L8 10.5 11.5 7M2.5 13.5h11",
  trash: "M2.5 4.5h11M6 4.5v-2h4v2M4 4.5l.5 9h7l.5-9",
  play: "M4.5 2.75v10.5L13 8z",
  pause: "M5.5 3v10M10.5 3v10",
  undo: "M5.5 2.5l-3 3 3 3M2.5 5.5h7a4 4 0 0 1 0 8H6",
  refresh: "M13.5 2.5v3h-3M13.25 5.5A5.75 5.75 0 1 0 13.75 8.5",
  bookmark: "M4 2.5h8v11l-4-3-4 3z",
  send: "M14 2L7 9M14 2l-4.5 12L7 9 2 6.5z",
  lock: "M3.5 7.5h9v6h-9zM5.5 7.5V5a2.5 2.5 0 0 1 5 0v2.5",
  logout: "M6.5 2.5h-4v11h4M6.5 8H14M11 5l3 3-3 3",
  sun: "M10.75 8a2.75 2.75 0 1 1-5.5 0 2.75 2.75 0 0 1 5.5 0zM8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7",
  moon: "M13.5 9.5A5.75 5.75 0 1 1 6.5 2.5a5 5 0 0 0 7 7z",
};

/** @typedef {keyof typeof PATHS} IconName */

/**
 * A decoration that screen readers skip, so a button that has only an icon needs an aria-label.
 * @param {IconName} name
 */
export function icon(name) {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
}
