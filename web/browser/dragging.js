/** Keeps a mouse drag from selecting text. WebKit selects whatever the pointer passes over, even while a control has captured it. */

/** @returns {() => void} removes the listeners */
export function preventDragSelection() {
  const listening = new AbortController();
  for (const [type, value] of /** @type {const} */ ([
    ["gotpointercapture", "none"],
    ["lostpointercapture", ""],
  ])) {
    // Skip touch: browsers capture every touch, including a long press that is meant to select text.
    const set = (/** @type {PointerEvent} */ event) =>
      event.pointerType !== "touch" && document.documentElement.style.setProperty("-webkit-user-select", value);
    window.addEventListener(type, set, { capture: true, signal: listening.signal });
  }
  return () => listening.abort();
}
