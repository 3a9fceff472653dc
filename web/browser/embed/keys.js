/** The keyboard shortcuts of an embed: Space and Escape. Other keys are left to the focused control or to the host page. */

import { closeCard } from "../../state/navigation/layers.js";
import { cardExercise } from "../../state/story/exercise.js";
import { pauseAfterClicks } from "../space-key.js";
import { report } from "./parent.js";

/** Keys that always go to the host: those of a presentation remote, and Escape for closing its dialogs. */
const HOST_KEYS = ["PageUp", "PageDown", "Escape"];

/** @param {import("../../state/parts.js").App} app @param {() => boolean} canPlay */
export function listenToEmbedKeys({ store, commands, tools }, canPlay) {
  window.addEventListener("keydown", (event) => {
    const { phase } = store.state.run;
    const { tool, target: selection } = store.state.selection;
    const target = /** @type {Element} */ (event.composedPath()[0]);
    if (phase !== "ready" || !canPlay() || event.defaultPrevented) return;
    if (event.key === "Escape" && tool) tools.cancel();
    else if (event.key === "Escape" && selection.kind !== "none") closeCard(store);
    else if (event.key !== " " || target.closest("input, select, button, a, summary, [role=button]")) return;
    else if (!event.repeat && !cardExercise(store.state)) commands.togglePlay();
    event.preventDefault();
  });
  const isSpaceShortcut = () => store.state.run.phase === "ready" && canPlay() && !cardExercise(store.state);
  pauseAfterClicks(isSpaceShortcut, () => commands.togglePlay());
  forwardKeys(window);
}

/**
 * Passes the keys that the embed did not use to the host, so that slide decks keep working.
 * @param {Window} view the embed's window
 */
export function forwardKeys(view) {
  let isClicked = false;
  view.addEventListener("pointerdown", () => (isClicked = true), true);
  view.addEventListener("keyup", ({ key }) => (isClicked &&= key !== "Tab"), true);
  view.addEventListener("keydown", (event) => {
    const { key, code, keyCode, shiftKey, altKey, ctrlKey, metaKey } = event;
    if (key === "Tab" || keepsKey(/** @type {Element} */ (event.composedPath()[0]), key, isClicked)) return;
    // Defer the check, because listeners added later may still call `preventDefault`.
    setTimeout(() => event.defaultPrevented || report({ type: "key", key, code, keyCode, shiftKey, altKey, ctrlKey, metaKey }));
  });
}

/**
 * Whether the embed keeps a key from the host. Documentation sites navigate on letters and arrows, which would discard the reader's run.
 * But a presenter who only clicked a replica still expects the arrows to change the slide.
 * @param {Element} target the focused element
 * @param {string} key
 * @param {boolean} isClicked the focus came from a pointer, not from Tab
 */
function keepsKey(target, key, isClicked) {
  if (target.closest(key === " " || key === "Enter" ? "input,textarea,select,button,a,summary,[role=button]" : "input,textarea,select")) return true;
  if (!target.closest("svg [role=button]") || HOST_KEYS.includes(key)) return false;
  return !(key.startsWith("Arrow") && isClicked && target.ariaPressed !== "true");
}
