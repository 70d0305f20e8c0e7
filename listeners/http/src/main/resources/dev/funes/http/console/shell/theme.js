import { redraw } from "../app/redraw.js";
import { html } from "../lib.js";
import { icon } from "../ui/icons.js";

const systemIsDark = matchMedia("(prefers-color-scheme: dark)");
systemIsDark.addEventListener("change", redraw);

const systemTheme = () => (systemIsDark.matches ? "dark" : "light");

export function themeButton() {
  const other = (document.documentElement.dataset["theme"] ?? systemTheme()) === "dark" ? "light" : "dark";
  const label = `Switch to the ${other} theme`;
  return html`<button
    type="button"
    class="button quiet"
    aria-label=${label}
    title=${label}
    @click=${() => choose(other)}
  >
    ${icon(other === "dark" ? "moon" : "sun")}
  </button>`;
}

/**
 * Choosing the system's theme makes the console follow the system again.
 * @param {string} theme
 */
function choose(theme) {
  const follow = theme === systemTheme();
  if (follow) delete document.documentElement.dataset["theme"];
  else document.documentElement.dataset["theme"] = theme;
  redraw();
  try {
    if (follow) localStorage.removeItem("funes-theme");
    else localStorage.setItem("funes-theme", theme);
  } catch {
    // Without storage, the choice lasts until the next reload.
  }
}
