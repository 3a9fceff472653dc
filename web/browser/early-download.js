/** Starts the engine download for the page's loading screen or an activated embed, and updates the progress bar. */

import { downloadEngine } from "../sim/download.js";

export function downloadEarly() {
  const bar = () => document.querySelector("progress");
  window.earlyEngine = downloadEngine(new URL("assets/", location.href).href, undefined, (fraction) => bar()?.setAttribute("value", String(fraction)));
  // Suppress an unhandled rejection. The page reports the failure when it awaits this promise.
  window.earlyEngine.catch(() => {});
}
