/** Messaging helpers that the poster and the running embed share. They are part of the poster script, so they must stay small. */

import { written } from "../../pure/messages.js";

/** The window event by which the running embed takes over the host's commands from the poster. */
export const LISTENING = "vsr-listening";

/** @param {import("../../pure/messages.js").Report} message */
export function report(message) {
  if (window.parent !== window) window.parent.postMessage(written(message), "*");
}

/** @returns {string} the link or story text in the frame's URL */
export function runInUrl() {
  const run = location.hash.slice(1);
  try {
    return decodeURIComponent(run);
  } catch {
    return run;
  }
}

/** @returns {number} the height that suits the cluster alone at this width */
export function preferredHeight() {
  return Math.round(Math.min(520, Math.max(420, innerWidth * 0.6)));
}
