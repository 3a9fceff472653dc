/** A small script that runs before the first paint: sets the theme, starts the engine download and drives the loading screen. */

import { downloadEngine } from "../sim/download.js";
import { initialTheme } from "./saved-theme.js";

document.documentElement.dataset.theme = initialTheme();

window.earlyEngine = downloadEngine(location.href, (fraction) => document.querySelector("#loading progress")?.setAttribute("value", String(fraction)));
// The page reports the failure when it takes over this promise.
window.earlyEngine.catch(() => {});

// Module scripts have run by now, unless they failed to download or parse.
document.addEventListener("DOMContentLoaded", () => {
  const status = document.querySelector("#loading-status");
  if (customElements.get("vsr-app") || !status) return;
  status.setAttribute("role", "alert");
  status.textContent = "The page could not be loaded. Check your connection and reload. It needs a browser from 2023 or later.";
});
