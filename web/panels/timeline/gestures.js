/** Tells a tap from a sideways drag and a pinch. A vertical swipe is left to the browser, which scrolls. */

/** @import { Point } from "../../pure/timeline/types.js" */

/**
 * @typedef {{ move: (x: number) => void, end?: (isCancelled: boolean) => void }} Follower
 * @typedef {object} Handlers points are in the element's own pixels
 * @property {(point: Point, reach: number, event: PointerEvent) => void} tap
 * @property {(start: Point, reach: number) => Follower} drag
 * @property {(factor: number, x: number) => void} [pinch] a factor below 1 zooms in
 */

/** How far a press may miss its target, and how far a tap may move. */
export const MOUSE = { reach: 7, slop: 3 };
const TOUCH = { reach: 14, slop: 10 };

/** Presenter mode magnifies the element. @param {MouseEvent} event @returns {Point} */
export function pointOf({ currentTarget, clientX, clientY }) {
  const element = /** @type {HTMLElement} */ (currentTarget);
  const { left, top, width } = element.getBoundingClientRect();
  const scale = element.offsetWidth / width;
  return { x: (clientX - left) * scale, y: (clientY - top) * scale };
}

/** The listener for an element's pointerdown, pointermove, pointerup and pointercancel. */
export class Gestures {
  #handlers;
  /** @type {Map<number, Point>} */
  #pointers = new Map();
  /** Where a pointer went down that may still be tapping. @type {Point | null} */
  #start = null;
  /** @type {Follower | null} */
  #follow = null;

  /** @param {Handlers} handlers */
  constructor(handlers) {
    this.#handlers = handlers;
  }

  /** @param {PointerEvent} event */
  handleEvent(event) {
    if (event.type === "pointerdown") return this.#press(event);
    if (!this.#pointers.has(event.pointerId)) return;
    const pointer = event.pointerType === "mouse" ? MOUSE : TOUCH;
    if (event.type === "pointermove") return this.#move(event, pointer);
    if (this.#start && event.type === "pointerup") this.#handlers.tap(this.#start, pointer.reach, event);
    this.#pointers.clear();
    this.#endDrag(event.type === "pointercancel");
  }

  /** @param {boolean} isCancelled */
  #endDrag(isCancelled) {
    this.#follow?.end?.(isCancelled);
    this.#follow = null;
  }

  /** @param {PointerEvent} event */
  #press(event) {
    if (event.button !== 0) return;
    if (event.isPrimary) this.#pointers.clear();
    /** @type {Element} */ (event.currentTarget).setPointerCapture(event.pointerId);
    this.#pointers.set(event.pointerId, pointOf(event));
    this.#start = event.isPrimary ? pointOf(event) : null;
    this.#endDrag(true);
  }

  /** @param {PointerEvent} event @param {typeof MOUSE} pointer */
  #move(event, pointer) {
    const [point, start, before] = [pointOf(event), this.#start, this.#spread()];
    this.#pointers.set(event.pointerId, point);
    const after = this.#spread();
    if (before && after) return this.#handlers.pinch?.(before.width / after.width, after.x);
    const [dx, dy] = start ? [Math.abs(point.x - start.x), Math.abs(point.y - start.y)] : [0, 0];
    if (start && Math.hypot(dx, dy) > pointer.slop) {
      this.#start = null;
      if (dx > dy || pointer === MOUSE) this.#follow = this.#handlers.drag(start, pointer.reach);
    }
    this.#follow?.move(point.x);
  }

  #spread() {
    const [a, b] = this.#pointers.values();
    return b && { x: (a.x + b.x) / 2, width: Math.max(1, Math.hypot(a.x - b.x, a.y - b.y)) };
  }
}
