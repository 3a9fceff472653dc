/** Scrolls an element into view without scrolling an embed's host page, which `scrollIntoView` would. */

/** @param {Element} element @returns {Element | null} the nearest ancestor that scrolls, across shadow roots */
function scrollerOf(element) {
  const root = element.getRootNode();
  const parent = element.parentElement ?? (root instanceof ShadowRoot ? root.host : null);
  if (!parent) return null;
  const scrolls = parent.scrollHeight > parent.clientHeight && getComputedStyle(parent).overflowY === "auto";
  return scrolls ? parent : scrollerOf(parent);
}

/** @param {Element} element @param {number} margin to keep clear below it, in pixels */
export function reveal(element, margin) {
  const scroller = scrollerOf(element);
  if (!scroller) return;
  const [box, view] = [element.getBoundingClientRect(), scroller.getBoundingClientRect()];
  scroller.scrollTop += Math.min(box.top - view.top, Math.max(0, box.bottom + margin - view.bottom));
}
