/**
 * Makes Space play or pause after a click or a tap, where the browser would press the focused control again.
 * `:focus-visible` cannot tell how a control got the focus, because Chromium turns it on at any keydown.
 */

import { keyOf } from "../pure/keyboard.js";

/** Whether a click or a tap has placed the focus, perhaps through code that ran later. */
let isPointerFocus = false;
/** What had the focus at the first other key since then. If the focus leaves it, the keyboard has moved it. */
let focusedAtKey = /** @type {EventTarget | null} */ (null);

/** @param {KeyboardEvent} event */
const isStillClicked = (event) => isPointerFocus && (focusedAtKey === null || focusedAtKey === event.composedPath()[0]);

/** @param {KeyboardEvent} event @returns {boolean} whether it is a Space that the focused control must not get */
export function isSpaceAfterClick(event) {
  const [target] = event.composedPath();
  const isTyping = target instanceof Element && target.matches(":read-write");
  return keyOf(event) === " " && isStillClicked(event) && !isTyping;
}

/** The keyboard and screen readers click with a count of 0. @param {MouseEvent} event */
function isClickWithoutPointer(event) {
  const [target] = event.composedPath();
  // So does the browser, when it passes on a real click on a label or an option.
  const isPassedOn = target instanceof Element && target.matches("input, select, option");
  return event.isTrusted && event.detail === 0 && !isPassedOn;
}

/**
 * @param {() => boolean} isShortcut whether Space now means play or pause
 * @param {() => unknown} togglePlay
 * @returns {() => void} removes the listeners
 */
export function pauseAfterClicks(isShortcut, togglePlay) {
  let isSpaceTaken = false;
  const onPointerDown = () => {
    isPointerFocus = true;
    focusedAtKey = null;
  };
  const onClick = (/** @type {MouseEvent} */ event) => {
    if (isClickWithoutPointer(event)) isPointerFocus = false;
  };
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const takesSpace = isSpaceAfterClick(event) && isShortcut();
    if (event.key === " ") isSpaceTaken = takesSpace;
    if (takesSpace) {
      event.preventDefault();
      // A replica and a log entry have their own listeners for Space.
      event.stopPropagation();
      focusedAtKey = null;
      if (!event.repeat) togglePlay();
    } else if (!event.repeat) {
      isPointerFocus = event.key !== "Tab" && isStillClicked(event);
      focusedAtKey = event.composedPath()[0];
    }
  };
  const onKeyUp = (/** @type {KeyboardEvent} */ event) => {
    // Firefox presses a control when the key comes up.
    if (event.key === " " && isSpaceTaken) event.preventDefault();
    // A Tab from the host page or the address bar went down there.
    if (keyOf(event) === "Tab") isPointerFocus = false;
  };
  const listeners = new AbortController();
  const options = { capture: true, signal: listeners.signal };
  addEventListener("pointerdown", onPointerDown, options);
  addEventListener("click", onClick, options);
  addEventListener("keydown", onKeyDown, options);
  addEventListener("keyup", onKeyUp, options);
  return () => listeners.abort();
}
