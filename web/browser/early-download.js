/** Starts the engine download for the page's loading screen or an activated embed, and updates the progress bar. */

import { downloadModule } from "../sim/download.js";

export function downloadEarly() {
  let progress = 0;
  const showProgress = () => document.querySelector("progress")?.setAttribute("value", String(progress));
  // The download can end before the bar is parsed.
  document.addEventListener("readystatechange", showProgress, { once: true });
  const download = downloadModule(ENGINE, new URL("assets/", location.href).href, undefined, (fraction) => {
    progress = fraction;
    showProgress();
  });
  // Suppress an unhandled rejection. The page reports the failure when it awaits this promise.
  download.catch(() => {});
  return download;
}
