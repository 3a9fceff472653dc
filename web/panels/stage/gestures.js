/** Turns pointer and keyboard input on the cluster drawing into selections, followed ops, and drags that partition the network. */

import { visibleLinks } from "../../pure/stage/draw-network.js";
import { cutAlong, dropAt } from "../../pure/partition/drag.js";
import { cutsOf, isClient } from "../../pure/stage/sides.js";
import { distance, linkNear, nodeNear } from "../../pure/stage/stage-motion.js";
import { clusterOf } from "../../pure/share/still.js";
import { isCued } from "../../state/story/cued-history.js";

/** @typedef {import("../../pure/stage/geometry.js").Point} Point */
/**
 * @typedef {object} Press
 * @property {Point} from
 * @property {Point} to
 * @property {number} time when it began
 * @property {string | undefined} node
 * @property {string | undefined} packet
 * @property {ReturnType<typeof decisionOf>} decision
 * @property {boolean} isTouch
 * @property {boolean} [isDrag]
 * @property {boolean} [isLifted] whether its node follows the pointer
 */

/** A press that moves less than this is a tap. */
const TAP_SLOP = 10;
const STROKE_MIN = 60;
/** A finger that moves sooner scrolls the page. */
const LONG_PRESS_MS = 400;

export class Gestures {
  #stage;
  /** @type {Press | null} */
  #press = null;
  /** The op whose entry is under the mouse. @type {number | null} */
  #hovered = null;
  #liftTimer = 0;

  /** @param {import("./stage.js").Stage} stage */
  constructor(stage) {
    this.#stage = stage;
  }

  /** The node being dragged, where it is, and what releasing it would do. */
  get dragged() {
    const { restingLayout: layout, state } = this.#stage;
    if (!this.#press?.isLifted || !layout || !state.run.frame) return null;
    const { node = "", from, to } = this.#press;
    const home = layout.nodes[node];
    const isAllowed = (state.selection.tool?.kind ?? "partition") === "partition" && this.#stage.allows("partition");
    if (!home || !isAllowed) return null;
    const point = { x: home.x + to.x - from.x, y: home.y + to.y - from.y };
    return { node, point, drop: dropAt(layout, node, point, cutsOf(clusterOf(state.run.frame))) };
  }

  /** `touch-action` cannot change during a touch, so a long press has to stop scrolling and the context menu itself. */
  holdPage = {
    passive: false,
    handleEvent: (/** @type {Event} */ event) => {
      if (event.cancelable && this.dragged) event.preventDefault();
    },
  };

  #lift = () => {
    if (!this.#press || this.#press.isDrag) return;
    this.#press.isLifted = true;
    this.#stage.requestUpdate();
  };

  /**
   * The line being dragged: across the cluster to partition it, or between the ends of a link. Touch scrolls unless the Partition tool is
   * active.
   */
  get stroke() {
    const press = this.#press;
    const kind = this.#stage.state.selection.tool?.kind;
    if (press?.isTouch && kind !== "partition") return null;
    return press?.isDrag && (press.node ? kind === "link" : (kind ?? "partition") === "partition" && this.#stage.allows("partition")) ? press : null;
  }

  down = (/** @type {PointerEvent} */ event) => {
    const { layout, state } = this.#stage;
    if (this.#press) this.cancel();
    if (!layout || event.button !== 0 || !event.isPrimary) return;
    const point = this.#pointOf(event);
    const isTouch = event.pointerType !== "mouse";
    const reach = state.selection.tool && state.selection.tool.kind !== "link" ? 20 : 5;
    const node = nodeNear(layout, point, reach) ?? /** @type {SVGElement} */ (event.target).dataset.node;
    // Packets move, so record the one under the pointer at press time.
    const packet = state.selection.tool ? undefined : this.#stage.packetNear(point, isTouch ? 18 : 11)?.key;
    this.#press = { from: point, to: point, node, packet, decision: decisionOf(event), time: event.timeStamp, isTouch };
    if (isTouch && node) this.#liftTimer = window.setTimeout(this.#lift, LONG_PRESS_MS);
    /** @type {Element} */ (event.currentTarget).setPointerCapture(event.pointerId);
  };

  move = (/** @type {PointerEvent} */ event) => {
    const press = this.#press;
    if (event.pointerType === "mouse") this.#hover(press || this.#stage.state.selection.tool ? null : (this.#stage.entryAt(this.#pointOf(event))?.op ?? null));
    if (!press) return;
    press.to = this.#pointOf(event);
    if (!press.isDrag && distance(press.from, press.to) > TAP_SLOP) {
      const couldScroll = press.isTouch && this.#stage.state.selection.tool === null;
      press.isDrag = true;
      // On a busy page the timer can fire before a swipe's first event, so the events' own times decide.
      press.isLifted = !couldScroll || event.timeStamp - press.time >= LONG_PRESS_MS;
    }
    this.#stage.requestUpdate();
  };

  leave = () => this.#hover(null);

  /** @param {number | null} op */
  #hover(op) {
    if (op === this.#hovered) return;
    this.#hovered = op;
    this.#stage.app.store.selection.light(op);
  }

  cancel = () => {
    clearTimeout(this.#liftTimer);
    this.#press = null;
    this.#stage.requestUpdate();
  };

  up = (/** @type {PointerEvent} */ event) => {
    const { stroke, dragged } = this;
    const { layout, app } = this.#stage;
    clearTimeout(this.#liftTimer);
    // A long press need not end with a click.
    if (this.#press?.isLifted) {
      this.#press.isLifted = false;
      this.#stage.requestUpdate();
    }
    if (!this.#press?.isDrag || !layout) return;
    const { from, to, node } = this.#press;
    this.cancel();
    if (dragged?.drop) {
      void app.tools.drop(dragged.drop);
    } else if (node) {
      const end = nodeNear(layout, to, 12);
      // A node that was dragged and put back is not pressed, but a tool forgives a slip.
      if (end === node && (!dragged || this.#stage.state.selection.tool)) app.tools.pickNode(node, event.shiftKey);
      else if (stroke && end && !(isClient(node) && isClient(end))) app.tools.pickLink(node, end);
    } else if (stroke && distance(from, to) >= STROKE_MIN) {
      const split = cutAlong(layout, from, to);
      if (split) app.tools.partition(split);
    }
  };

  /** A tap acts on the click, not on release: the click would otherwise land on the card that the tap opens. */
  click = (/** @type {MouseEvent} */ event) => {
    const press = this.#press;
    const { layout, app, state } = this.#stage;
    this.#press = null;
    // Assistive technology clicks without a pointer.
    if (!press && event.detail === 0) this.#activate(event);
    if (!press || !layout || !state.run.frame) return;
    const link = linkNear(layout, visibleLinks(clusterOf(state.run.frame), layout), press.from, state.selection.tool || press.isTouch ? 22 : 13);
    const entry = this.#stage.entryAt(press.from);
    // The entries of a strip are too small to aim at.
    const isAimed = entry && !state.selection.tool && entry.width >= 19;
    if (press.decision) app.store.selection.selectDecision(press.decision.replica, press.decision.event);
    else if (isAimed && entry.write !== undefined) app.store.selection.selectWrite(entry.write);
    else if (isAimed) app.store.selection.selectEntry(entry.id, entry.op);
    else if (entry && !press.node && state.selection.tool?.kind === "replica") app.tools.pickNode(String(entry.id));
    else if (press.node) app.tools.pickNode(press.node, event.shiftKey || event.ctrlKey || event.metaKey);
    else if (press.packet) app.store.selection.selectPacket(press.packet);
    else if (link && !(state.selection.tool?.kind === "link" && state.selection.tool.isOneWay)) app.tools.pickLink(link.a, link.b);
    else if (!state.selection.tool && !isCued(state)) app.store.selection.clear();
  };

  key = (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    if (!event.repeat) this.#activate(event);
  };

  /** @param {MouseEvent | KeyboardEvent} event */
  #activate(event) {
    const target = /** @type {SVGElement | null} */ (/** @type {Element} */ (event.target).closest("[role=button]"));
    const { tools, store } = this.#stage.app;
    const decision = decisionOf(event);
    const [a, b] = target?.dataset.link?.split("-") ?? [];
    if (target?.dataset.node) tools.pickNode(target.dataset.node, event.shiftKey);
    else if (decision) store.selection.selectDecision(decision.replica, decision.event);
    else if (a && b) tools.pickLink(a, b);
  }

  /** @param {MouseEvent} event */
  #pointOf({ clientX, clientY }) {
    const { left, top } = this.#stage.getBoundingClientRect();
    const { magnification } = this.#stage;
    return { x: (clientX - left) / magnification, y: (clientY - top) / magnification };
  }
}

/** @param {Event} input @returns {{ replica: number, event: number | null } | null} the decision that was pressed */
function decisionOf({ target }) {
  const { decider, event } = /** @type {SVGElement} */ (target).dataset;
  return decider ? { replica: Number(decider), event: event ? Number(event) : null } : null;
}
