// Views are functions of state. After any change, redraw() renders them all, and lit-html updates what differs.
import { render } from "../lib.js";

/** @typedef {() => unknown} View */

/** @type {Map<HTMLElement, View>} */
const views = new Map();
let scheduled = false;

/**
 * Renders a view into a container, now and on every redraw.
 * @param {HTMLElement} container
 * @param {View} view
 * @returns {() => void} a function that stops the rendering
 */
export function mount(container, view) {
  views.set(container, view);
  render(view(), container);
  return () => void views.delete(container);
}

/** Renders all views once the current task ends. */
export function redraw() {
  if (scheduled) return;
  scheduled = true;
  queueMicrotask(() => {
    scheduled = false;
    const focused = document.activeElement;
    for (const [container, view] of views) render(view(), container);
    // An element loses the focus when its table row moves.
    if (focused instanceof HTMLElement && focused.isConnected && document.activeElement === document.body) {
      focused.focus({ preventScroll: true });
    }
  });
}
