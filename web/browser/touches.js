/** Reports any pointer, key or wheel input, so that auto-advancing story cards can wait for the user. */

const INPUT_EVENTS = /** @type {const} */ (["pointerdown", "keydown", "wheel"]);

/**
 * @param {(event: Event) => void} onInput
 * @returns {() => void} removes the listeners
 */
export function listenToTouches(onInput) {
  // Use the capture phase, so that `stopPropagation` cannot hide an event.
  for (const kind of INPUT_EVENTS) window.addEventListener(kind, onInput, { capture: true, passive: true });
  return () => {
    for (const kind of INPUT_EVENTS) window.removeEventListener(kind, onInput, { capture: true });
  };
}

/** Pause ends a countdown itself. Ended any earlier, it would turn into Play under the finger. @param {Event} event */
export function isOnPlayButton(event) {
  return event.composedPath().some((node) => node instanceof Element && node.matches(".play-pause"));
}
