/** Shared by the fault controls: the `controls` property, icons and button styles. */

import { css, html, unsafeCSS } from "lit";
import { CONTROLS } from "../../pure/embed-options.js";
import { FAULT } from "../../pure/stage/palette.js";
import { regionActions } from "../../pure/stage/regions.js";
import { controlName } from "../../pure/stage/tools.js";
import { hasHadSpares } from "../../pure/stage/deployment.js";
import { challengeOf } from "../../state/store.js";
import { Panel } from "../panel.js";

/** @typedef {import("../../pure/faults.js").Control} Control */

/** A panel whose fault controls an embed or a challenge can restrict. */
export class FaultPanel extends Panel {
  /** @override */
  static properties = { ...Panel.properties, controls: { attribute: false } };

  constructor() {
    super();
    /** The controls to offer; all of them if null. @type {readonly Control[] | null} */
    this.controls = null;
  }

  /** Escape closes an open popover before the page's own shortcut can claim the key. @param {KeyboardEvent} event */
  keepEscape(event) {
    if (event.key === "Escape" && this.renderRoot.querySelector(":popover-open")) event.stopPropagation();
  }

  /** @returns {Control[] | null} the controls that both the embed and the challenge allow, or null if neither restricts them */
  get offered() {
    const { frame } = this.state.run;
    const [own, allowed] = [this.controls, challengeOf(this.state)?.tools].map((names) => names?.map((name) => controlName(frame ?? { aliases: [] }, name)));
    // An embed need not list the special tools of its challenge.
    return (own && allowed ? allowed.filter((name) => own.includes(name) || !CONTROLS.some((it) => it === name)) : (own ?? allowed)) ?? null;
  }

  /** @param {Control} control */
  allows(control) {
    return this.offered?.includes(control) ?? true;
  }

  /** An embed also offers changes of members with Crash, if its run has spares. */
  get allowsMembers() {
    const { frame } = this.state.run;
    const hasSpares = frame !== null && hasHadSpares(frame);
    return this.allows("members") || (hasSpares && this.allows("crash") && !challengeOf(this.state));
  }

  /** The actions that fail or restore a region. An embed also offers them with Crash. */
  get regionActions() {
    const { frame } = this.state.run;
    const isAllowed = this.allows("fail-region") || (this.allows("crash") && !challengeOf(this.state));
    return frame && isAllowed ? regionActions(frame) : [];
  }
}

const ICONS = {
  crash: "M9.5 1.5 3 9h4.5l-1 5.5L13 7H8.5z",
  restart: "M13 9a5 5 0 1 1-1.5-4.2M12 1.5V5H8.5",
  partition: "M8 1.5v13M4.5 5.5 2 8l2.5 2.5M11.5 5.5 14 8l-2.5 2.5",
  clog: "M4 2h8M4 14h8M5 2c0 6 6 6 6 12M11 2c0 6-6 6-6 12",
  heal: "M6 2h4v4h4v4h-4v4H6v-4H2V6h4z",
  close: "M4 4l8 8M12 4l-8 8",
};

/** @param {keyof typeof ICONS} name */
export const icon = (name) => html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;

export const controlStyles = css`
  :host {
    --fault: ${unsafeCSS(FAULT.fill)};
    --on-fault: ${unsafeCSS(FAULT.ink)};
  }
  .icon {
    flex: none;
    width: 16px;
    height: 16px;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.6;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  button {
    display: inline-flex;
    gap: 6px;
    align-items: center;
    justify-content: center;
    touch-action: manipulation;
  }
  button[aria-pressed="true"] {
    background: var(--fault);
    border-color: var(--on-fault);
    color: var(--on-fault);
  }
`;

/**
 * Opens a popover below its button, or above if there is more room, and keeps it on screen.
 * @param {HTMLElement} popover
 * @param {Element} button
 * @param {number} width
 */
export function placePopover({ style }, button, width) {
  const { left, top, bottom } = button.getBoundingClientRect();
  const isBelow = innerHeight - bottom > top;
  style.width = `${Math.min(width, innerWidth - 16)}px`;
  style.inset = `${isBelow ? `${bottom + 4}px auto auto` : `auto auto ${innerHeight - top + 4}px`} ${Math.max(8, Math.min(left, innerWidth - width - 8))}px`;
  style.maxHeight = `${(isBelow ? innerHeight - bottom : top) - 12}px`;
}

export const popoverStyles = css`
  [popover] {
    margin: 0;
    padding: 6px;
    border: 1px solid var(--rule);
    border-radius: 10px;
    background: var(--sheet);
    color: var(--ink);
    box-shadow: var(--shadow);
  }
`;
