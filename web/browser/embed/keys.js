/** The keyboard shortcuts of an embed: Space and Escape. Other keys are left to the focused control or to the host page. */

import { report } from "./parent.js";

/** @param {import("../../state/parts.js").App} app */
export function listenToEmbedKeys({ store, time }) {
  window.addEventListener("keydown", (event) => {
    const { phase, tool, selection } = store.state;
    const target = /** @type {Element} */ (event.composedPath()[0]);
    if (phase !== "ready" || event.defaultPrevented) return;
    if (event.key === "Escape" && tool) store.change({ tool: null });
    else if (event.key === "Escape" && selection.kind !== "none") store.clearSelection();
    else if (event.key !== " " || target.closest("input, select, button, a, summary, [role=button]")) return;
    else if (!event.repeat) time.togglePlay();
    event.preventDefault();
  });
  window.addEventListener("keydown", forwardKeys);
}

/** Passes a key that the embed did not use to the host, so that slide decks keep working. @param {KeyboardEvent} event */
export function forwardKeys(event) {
  const { key, code, keyCode, shiftKey, altKey, ctrlKey, metaKey } = event;
  const target = /** @type {Element} */ (event.composedPath()[0]);
  if (key === "Tab" || target.closest(key === " " || key === "Enter" ? "input,select,button,a,summary" : "input,select")) return;
  // Listeners that were added later have not seen the event yet.
  setTimeout(() => event.defaultPrevented || report({ type: "key", key, code, keyCode, shiftKey, altKey, ctrlKey, metaKey }));
}
