/**
 * On a touch screen, a vertical swipe over an embed must scroll the host's page. So whatever overflows in the embed scrolls by
 * buttons instead. This goes by the layout, so that no panel needs code for it.
 */

import { followSight } from "../host.js";

/** Content can overflow without any event, such as when a result arrives. */
const CHECK_MS = 250;
const BUTTON = 30;
const MARGIN = 2;
/** Less than this hides only padding. */
const HIDDEN_MIN = 6;
/** The share of its height by which a press scrolls. */
const PAGE = 0.75;
const DIRECTIONS = [
  { sign: -1, label: "Scroll up", arrow: "↑" },
  { sign: 1, label: "Scroll down", arrow: "↓" },
];
const BUTTON_CSS = `position:fixed;z-index:8;width:${BUTTON}px;height:${BUTTON}px;padding:0;border:1px solid var(--edge);border-radius:50%;
  background:var(--sheet);color:var(--ink);font:inherit;touch-action:manipulation`;

/** The elements that overflow, with their buttons. @type {Map<HTMLElement, HTMLButtonElement[]>} */
const paged = new Map();

export function leaveSwipesToHost() {
  if (window.parent === window) return;
  const [touch, isSeen] = [matchMedia("(pointer: coarse)"), followSight()];
  const check = () => isSeen() && (touch.matches || paged.size > 0) && update(touch.matches);
  setInterval(check, CHECK_MS);
  // A swipe may come before the next check.
  addEventListener("touchstart", check, { capture: true, passive: true });
}

/** @param {boolean} isTouch */
function update(isTouch) {
  // Their own rules may have changed.
  for (const scroller of paged.keys()) scroller.style.overflowY = "";
  const scrollers = isTouch ? elementsIn(document.body).filter(scrolls) : [];
  for (const [scroller, buttons] of paged) {
    if (scrollers.includes(scroller)) continue;
    for (const button of buttons) button.remove();
    paged.delete(scroller);
  }
  /** @type {number[]} */
  const middles = [];
  for (const scroller of scrollers) {
    scroller.style.overflowY = "hidden";
    const buttons = paged.get(scroller) ?? DIRECTIONS.map((direction) => buttonFor(scroller, direction));
    paged.set(scroller, buttons);
    place(scroller, buttons, middles);
  }
}

/**
 * A dialog, a menu or a text field has the reader's attention, and keeps its swipes.
 * @param {ParentNode} parent
 * @returns {HTMLElement[]}
 */
function elementsIn(parent) {
  return [...parent.children].flatMap((child) => {
    if (!(child instanceof HTMLElement) || child.matches("dialog, [popover], textarea")) return [];
    return [child, ...elementsIn(child), ...(child.shadowRoot ? elementsIn(child.shadowRoot) : [])];
  });
}

/** Also lets a swipe pass through it, which a box can prevent even if its content fits. @param {HTMLElement} element */
function scrolls(element) {
  const { overflowY, overscrollBehaviorY } = getComputedStyle(element);
  if (overflowY !== "auto" && overflowY !== "scroll") return false;
  if (overscrollBehaviorY !== "auto") element.style.overscrollBehaviorY = "auto";
  return element.scrollHeight > element.clientHeight;
}

/** @param {HTMLElement} scroller @param {(typeof DIRECTIONS)[number]} direction */
function buttonFor(scroller, { sign, label, arrow }) {
  const button = Object.assign(document.createElement("button"), { textContent: arrow, ariaLabel: label });
  button.style.cssText = BUTTON_CSS;
  button.addEventListener("click", () => {
    scroller.scrollTop += sign * PAGE * scroller.clientHeight;
    update(true);
  });
  return document.body.appendChild(button);
}

/**
 * They stand at the middle of its right edge, since controls are usually at the top or bottom.
 * @param {HTMLElement} scroller
 * @param {HTMLButtonElement[]} buttons
 * @param {number[]} middles of the scrollers that are placed already. One inside another has its buttons further left
 */
function place(scroller, buttons, middles) {
  const { top, bottom, right } = scroller.getBoundingClientRect();
  const middle = (Math.max(0, top) + Math.min(innerHeight, bottom)) / 2;
  const pitch = BUTTON + MARGIN;
  const left = right - pitch * (1 + middles.filter((other) => Math.abs(other - middle) < 2 * pitch).length);
  middles.push(middle);
  const root = /** @type {Document | ShadowRoot} */ (scroller.getRootNode());
  const hidden = [scroller.scrollTop, scroller.scrollHeight - scroller.clientHeight - scroller.scrollTop];
  for (const [index, button] of buttons.entries()) {
    const y = index === 0 ? middle - pitch : middle + MARGIN;
    // A card or the playback bar may cover the scroller.
    const below = root.elementsFromPoint(left + BUTTON / 2, index === 0 ? middle - MARGIN : y).find((it) => !it.matches("body > button"));
    button.hidden = hidden[index] < HIDDEN_MIN || !scroller.contains(below ?? null);
    Object.assign(button.style, { left: `${left}px`, top: `${y}px` });
  }
}
