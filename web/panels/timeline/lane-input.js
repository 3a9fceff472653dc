/** What the pointer, the wheel and the keys do on the timeline's lanes. */

import { comparePositions } from "../../pure/link.js";
import { inTimeOrder, targetAt, targetForKey } from "../../pure/timeline/targets.js";
import { Gestures, MOUSE, pointOf } from "./gestures.js";
import { scrubTo } from "./slider.js";

/** @import { Point, Target } from "../../pure/timeline/types.js" */
/** @import { Timeline } from "./timeline.js" */

/** Events that are closer in time belong to one gesture. */
const GESTURE_MS = 350;
/** Ranges are whole ticks, so a pinch zooms in steps of at least this factor. */
const PINCH_STEP = 1.15;
/** The wheel's travel in pixels that doubles the range. */
const WHEEL_DOUBLING = 100;
const LINE_PIXELS = 30;
/** @type {Record<string, number | undefined>} */
const ZOOM_KEYS = { "+": 0.5, "=": 0.5, "-": 2 };

export class LaneInput {
  #host;
  /** The key of the target that the keyboard is on. */
  #key = "";
  /** @type {{ event: PointerEvent, target: Target | undefined, done: Promise<unknown> } | null} */
  #lastTap = null;
  #pinch = { at: -GESTURE_MS, factor: 1, level: "" };
  #scroll = { at: -GESTURE_MS, pixels: 0, pan: (/** @type {number} */ _pixels) => {} };

  pointer = new Gestures({
    tap: (point, reach, event) => this.#tap(point, reach, event),
    drag: (start, reach) => this.#drag(start, reach),
    pinch: (factor, x) => this.#zoomGradually(factor, x),
  });

  /** @param {Timeline} host */
  constructor(host) {
    this.#host = host;
  }

  get #targets() {
    return this.#host.viewport.drawing?.targets ?? [];
  }

  /** The targets in time order, and the one that the keyboard is on: at first, the latest up to the playhead. */
  get cursor() {
    const { shown } = this.#host.state.run;
    const ordered = inTimeOrder(this.#targets);
    const chosen = ordered.findIndex(({ key }) => key === this.#key);
    const latest = ordered.findLastIndex(({ position }) => comparePositions(position, shown) <= 0);
    return { ordered, index: chosen >= 0 ? chosen : Math.max(0, latest) };
  }

  /** @param {Point} point @param {number} reach @param {PointerEvent} event */
  #tap(point, reach, event) {
    const { viewport } = this.#host;
    const last = this.#lastTap;
    this.#lastTap = null;
    if (last && isDoubleTap(last.event, event, reach)) {
      void last.done.then(() => viewport.zoomInto(last.target, point.x));
      return;
    }
    if (this.#host.editor.isOnHandle(point)) return;
    const target = targetAt(this.#targets, point, reach);
    this.#key = target?.key ?? "";
    if (target) viewport.press(target);
    // Only Overview is a slider. Elsewhere, such a press has just missed a mark.
    const start = viewport.drawing?.xOf({ tick: 0, step: 0 }) ?? 0;
    const scrubs = !target && viewport.name === "overview" && point.x >= start;
    this.#lastTap = { event, target, done: scrubs ? this.#scrub(point.x) : Promise.resolve() };
  }

  /** @param {number} x */
  async #scrub(x) {
    const { app, viewport } = this.#host;
    viewport.hold();
    if (viewport.drawing) await scrubTo(app, viewport.drawing.positionAt(x).tick);
  }

  /**
   * Overview edits a fault, or else scrubs. A detailed level pans, unless the drag begins on the playhead.
   * @param {Point} start
   * @param {number} reach
   * @returns {import("./gestures.js").Follower}
   */
  #drag(start, reach) {
    const { state, viewport } = this.#host;
    const isOnPlayhead = !viewport.isAway && Math.abs((viewport.drawing?.xOf(state.run.shown) ?? 0) - start.x) <= reach;
    if (viewport.name === "overview" || isOnPlayhead) return this.#host.editor.drag(start) ?? { move: (x) => this.#scrub(x) };
    const pan = viewport.beginPan();
    return { move: (x) => pan(start.x - x) };
  }

  /** A gesture ends at the next level, or it would rush through that too. @param {number} factor @param {number} x */
  #zoomGradually(factor, x) {
    const { viewport } = this.#host;
    const at = performance.now();
    if (at - this.#pinch.at > GESTURE_MS) this.#pinch.level = viewport.name;
    this.#pinch.at = at;
    if (this.#pinch.level !== viewport.name) return;
    const total = this.#pinch.factor * factor;
    const isStep = Math.max(total, 1 / total) >= PINCH_STEP;
    this.#pinch.factor = isStep ? 1 : total;
    if (isStep) viewport.zoom(total, x);
  }

  /** A touchpad reports a pinch as the wheel with Ctrl. The plain wheel scrolls the page. */
  wheel = {
    passive: false,
    handleEvent: (/** @type {WheelEvent} */ event) => {
      const unit = event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : LINE_PIXELS;
      const [dx, dy] = [event.deltaX * unit, event.deltaY * unit];
      if (event.ctrlKey || event.metaKey) this.#zoomGradually(2 ** (dy / WHEEL_DOUBLING), pointOf(event).x);
      else if (event.shiftKey || Math.abs(dx) > Math.abs(dy)) this.#scrollBy(dx || dy, event.timeStamp);
      else return;
      event.preventDefault();
    },
  };

  /** @param {number} pixels @param {number} at */
  #scrollBy(pixels, at) {
    if (at - this.#scroll.at > GESTURE_MS) this.#scroll = { at, pixels: 0, pan: this.#host.viewport.beginPan() };
    this.#scroll.at = at;
    this.#scroll.pixels += pixels;
    this.#scroll.pan(this.#scroll.pixels);
  }

  hover = (/** @type {MouseEvent} */ event) => {
    const surface = /** @type {HTMLElement} */ (event.currentTarget);
    surface.title = targetAt(this.#targets, pointOf(event), MOUSE.reach)?.text ?? "";
  };

  /** With Ctrl, these keys zoom the browser. */
  zoomKey = (/** @type {KeyboardEvent} */ event) => {
    const factor = ZOOM_KEYS[event.key];
    if (!factor || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    this.#host.viewport.zoom(factor);
  };

  targetKey = (/** @type {KeyboardEvent} */ event) => {
    const { app, viewport } = this.#host;
    const { ordered, index } = this.cursor;
    const target = event.key === "Enter" ? ordered[index] : targetForKey(ordered, index, event.key);
    if (!target || event.shiftKey || event.altKey || event.metaKey) return;
    event.preventDefault();
    event.stopPropagation();
    app.store.takeOver();
    this.#key = target.key;
    if (event.key === "Enter") viewport.press(target);
    this.#host.reveal(target);
    this.#host.requestUpdate();
  };
}

/** @param {PointerEvent} first @param {PointerEvent} second @param {number} reach */
function isDoubleTap(first, second, reach) {
  const distance = Math.hypot(first.clientX - second.clientX, first.clientY - second.clientY);
  return second.timeStamp - first.timeStamp < GESTURE_MS && distance <= reach;
}
