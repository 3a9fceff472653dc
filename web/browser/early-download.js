/** Starts the engine download for the page's loading screen or an activated embed, and updates the progress bar. */

import { downloadModule } from "../sim/download.js";

export function downloadEarly() {
  const bar = () => document.querySelector("progress");
  const download = downloadModule(ENGINE, new URL("assets/", location.href).href, undefined, (fraction) => bar()?.setAttribute("value", String(fraction)));
  // Suppress an unhandled rejection. The page reports the failure when it awaits this promise.
  download.catch(() => {});
  return download;
}
