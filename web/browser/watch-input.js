/** Ends Watch at any input, including the browser's Back and Forward. */

import { isEmbed } from "./host.js";
import { isSpaceAfterClick } from "./space-key.js";
import { listenToTouches } from "./touches.js";

const CONTROLS = "button, a, summary, label, input, textarea, select, [role=button]";

/** @param {Event} event @param {string} selector */
function isOn(event, selector) {
  return event.composedPath().some((node) => node instanceof Element && node.matches(selector));
}

/**
 * If Watch had already ended, such an input would start the run again.
 * @param {Event} event
 * @param {boolean} hasKeys whether Space is the shortcut for Pause, outside a control
 */
function pausesByItself(event, hasKeys) {
  const isOnToggle = isOn(event, ".play-pause, .watch");
  if (!(event instanceof KeyboardEvent)) return event.type === "pointerdown" && isOnToggle;
  if (isOnToggle) return event.key === " " || event.key === "Enter";
  return event.key === " " && hasKeys && (isSpaceAfterClick(event) || !isOn(event, CONTROLS));
}

/**
 * @param {import("../state/parts.js").App} app
 * @returns {() => void} removes the listeners
 */
export function stopWatchOnInput({ store, commands }) {
  /**
   * What a finger has touched to end Watch, unless that is a control. A tap's click goes to whatever is there when the
   * finger lifts, which may be a control that Watch had hidden.
   * @type {EventTarget | null}
   */
  let touched = null;
  const stopTouches = listenToTouches((event) => {
    const { whatHappened, preferences } = store.state;
    const isTouch = event instanceof PointerEvent && event.pointerType !== "mouse";
    touched = whatHappened.watch && isTouch && !isOn(event, CONTROLS) ? event.composedPath()[0] : null;
    if (!pausesByItself(event, isEmbed || preferences.hasKeys)) commands.stopWatching();
  });
  const dropStrayClick = (/** @type {Event} */ event) => {
    const isStray = touched !== null && !event.composedPath().includes(touched);
    touched = null;
    if (!isStray) return;
    event.preventDefault();
    event.stopPropagation();
  };
  const listeners = new AbortController();
  const options = { capture: true, signal: listeners.signal };
  addEventListener("click", dropStrayClick, options);
  addEventListener("popstate", () => commands.stopWatching(), options);
  return () => {
    stopTouches();
    listeners.abort();
  };
}
