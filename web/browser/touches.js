/** Reports any pointer, key or wheel input, so that auto-advancing story cards can wait for the user. */

const KINDS = /** @type {const} */ (["pointerdown", "keydown", "wheel"]);

/**
 * @param {() => void} tell
 * @returns {() => void} removes the listeners
 */
export function listenToTouches(tell) {
  // Use the capture phase, so that `stopPropagation` cannot hide an event.
  for (const kind of KINDS) window.addEventListener(kind, tell, { capture: true, passive: true });
  return () => {
    for (const kind of KINDS) window.removeEventListener(kind, tell, { capture: true });
  };
}
