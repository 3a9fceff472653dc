/**
 * Floats a card over a screen that has no column for it, so that opening the card moves nothing. The screen gives this
 * element the area that may be covered, and the card takes the end of it that leaves its subject in sight.
 */

import { css, html } from "lit";
import { isEmbed } from "../../browser/host.js";
import { Panel, shared } from "../panel.js";
import "./details.js";

/** @import { State } from "../panel.js" */

/** From this width on, the card stands beside its subject, and not above or below it. */
const BESIDE_WIDTH = 560;
/** In pixels. With `ample` room after its subject, the card stays there. It takes `least` even if that covers it. */
const ROOM = {
  beside: { least: 290, ample: 350 },
  stacked: { least: 240, ample: 400 },
};

const styles = css`
  :host {
    position: absolute;
    inset: 0;
    z-index: 4;
    display: flex;
    flex-direction: column;
    justify-content: end;
    container: card / size;
    pointer-events: none;
  }
  :host([side="top"]) {
    justify-content: start;
  }
  :host([side="left"]), :host([side="right"]) {
    justify-content: start;
    align-items: end;
    --sheet-width: min(clamp(330px, 27%, 400px), var(--room) - 12px);
    --sheet-height: calc(100% - 8px);
  }
  :host([side="left"]) {
    align-items: start;
  }
`;

export class Sheet extends Panel {
  /** @override */
  static styles = [shared, styles];

  // The stage draws itself again after a resize, so its replicas are measured a frame later.
  #area = new ResizeObserver(() => requestAnimationFrame(() => this.#place()));
  /** A card only grows, so that its buttons do not jump about while the run plays. */
  #growth = new ResizeObserver(([{ borderBoxSize }]) => {
    this.style.setProperty("--grown", `${borderBoxSize[0].blockSize}px`);
  });

  /** @override @param {Readonly<State>} state */
  watched({ selection, route }) {
    return [selection.target, route.panel];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#area.observe(this);
    if (this.firstElementChild) this.#growth.observe(this.firstElementChild);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#area.disconnect();
    this.#growth.disconnect();
  }

  /** @override */
  render() {
    return html`<slot></slot>`;
  }

  /** @override */
  updated() {
    this.style.removeProperty("--grown");
    this.#place();
  }

  /** The node or the picture that the card is about. */
  #subject() {
    const { target } = this.state.selection;
    const screen = /** @type {ShadowRoot} */ (this.getRootNode());
    const node = (/** @type {string | number} */ name) => screen.querySelector("vsr-stage")?.shadowRoot?.querySelector(`.node[data-node="${name}"]`);
    if (this.state.route.panel !== null) return null;
    if (target.kind === "replicas") return node(target.ids[0]);
    // In the page, a sheet never reaches the lanes.
    if (target.kind === "edit" && isEmbed) return screen.querySelector("vsr-timeline");
    if (target.kind === "client") return node(`c${target.id}`);
    if (target.kind === "entry") return screen.querySelector(".guided-table") ?? node(target.replica ?? "");
    return this.clientWidth < BESIDE_WIDTH ? screen.querySelector(".guided-timeline") : null;
  }

  #place() {
    if (!this.isConnected) return;
    const isBeside = this.clientWidth >= BESIDE_WIDTH;
    const [start, end] = /** @type {["left" | "top", "right" | "bottom"]} */ (isBeside ? ["left", "right"] : ["top", "bottom"]);
    const { least, ample } = isBeside ? ROOM.beside : ROOM.stacked;
    const area = this.getBoundingClientRect();
    const subject = this.#subject()?.getBoundingClientRect();
    // Presenter mode magnifies the screen.
    const scale = area.width / this.offsetWidth || 1;
    const before = subject ? (subject[start] - area[start]) / scale : 0;
    const after = (area[end] - (subject ? subject[end] : area[start])) / scale;
    const isAfter = after >= Math.min(before, ample);
    this.setAttribute("side", isAfter ? end : start);
    this.style.setProperty("--room", `${Math.max(least, isAfter ? after : before)}px`);
  }
}

customElements.define("vsr-sheet", Sheet);

/** @param {import("../panel.js").App} app @param {string[] | null} controls the tools that an embed allows */
export function cardSheet(app, controls = null) {
  return html`<vsr-sheet .app=${app}><vsr-details floating .app=${app} .controls=${controls}></vsr-details></vsr-sheet>`;
}
