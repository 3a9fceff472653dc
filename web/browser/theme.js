/**
 * Light, dark, or as the system has it; the choice is remembered where storage is allowed. In another page that page chooses, and
 * nothing is remembered. Must never read the run.
 */

import { wake } from "./animation.js";
import { isEmbed } from "./host.js";
import { savedTheme, THEME_KEY } from "./saved-theme.js";

/**
 * @param {import("../state/store.js").Store} store
 * @param {string | null} asked by the query
 * @returns {() => void} lets go of it
 */
export function followTheme(store, asked) {
  const system = matchMedia("(prefers-color-scheme: dark)");
  const kept = asked ?? (isEmbed ? null : savedTheme());
  if (kept === "light" || kept === "dark") store.preferences.setTheme(kept);
  const show = () => {
    const { theme } = store.state.preferences;
    const isDark = theme === "dark" || (theme === "system" && system.matches);
    document.documentElement.dataset.theme = isDark ? "dark" : "light";
    wake();
  };
  let last = store.state.preferences.theme;
  const stop = store.subscribe(({ preferences: { theme } }) => {
    if (theme === last) return;
    last = theme;
    write(theme);
    show();
  });
  // What is chosen in another tab, or in a frame of this page, holds here too.
  const other = (/** @type {StorageEvent} */ { key, newValue }) => {
    if (!isEmbed && key === THEME_KEY && (newValue === "light" || newValue === "dark" || newValue === "system")) store.preferences.setTheme(newValue);
  };
  system.addEventListener("change", show);
  window.addEventListener("storage", other);
  show();
  return () => {
    stop();
    system.removeEventListener("change", show);
    window.removeEventListener("storage", other);
  };
}

/** @param {string} theme */
function write(theme) {
  if (isEmbed) return;
  try {
    localStorage.setItem(THEME_KEY, theme);
  } catch {
    // Refused: the choice holds for this visit.
  }
}
