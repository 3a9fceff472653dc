/** What the timeline's handle, the curve and the fields share: the keys that nudge, and Escape during a drag. */

/** @import { Follower } from "../timeline/gestures.js" */

/** @type {Record<string, number | undefined>} */
const DIRECTIONS = { ArrowUp: 1, ArrowRight: 1, ArrowDown: -1, ArrowLeft: -1, PageUp: 10, PageDown: -10 };

export const NUDGE_HINT = "Arrow keys change it by 0.1 s: with Shift by 1 s, and with Alt by 0.01 s.";

/** Takes the key from the page's shortcuts if it nudges. @param {KeyboardEvent} event @returns {number} ticks, or 0 */
export function nudgeOf(event) {
  const direction = event.ctrlKey || event.metaKey ? undefined : DIRECTIONS[event.key];
  if (!direction) return 0;
  event.preventDefault();
  event.stopPropagation();
  return direction * (event.altKey ? 1 : event.shiftKey ? 100 : 10);
}

/** @param {{ move(value: number): void, release(): unknown, cancel(): unknown }} drag @param {(x: number) => number} valueAt @returns {Follower} */
export function follower(drag, valueAt) {
  const listening = new AbortController();
  const end = (/** @type {boolean} */ isCancelled) => {
    if (listening.signal.aborted) return;
    listening.abort();
    void (isCancelled ? drag.cancel() : drag.release());
  };
  const cancel = (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== "Escape") return;
    // It would also close the card.
    event.stopPropagation();
    end(true);
  };
  addEventListener("keydown", cancel, { capture: true, signal: listening.signal });
  // The element that has the pointer gets no pointerup if it is removed meanwhile.
  addEventListener("pointerup", () => end(false), { signal: listening.signal });
  return { move: (x) => drag.move(valueAt(x)), end };
}
