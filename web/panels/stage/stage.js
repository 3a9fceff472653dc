/**
 * The live cluster. It stacks the shared drawing, a canvas of packets and a layer of targets, and hosts the legend.
 * It fills the box it is given.
 */

import { html, nothing, svg } from "lit";
import { isEmbed } from "../../browser/host.js";
import { onFrame, wake } from "../../browser/animation.js";
import { followedOp } from "../../pure/analysis/history.js";
import { isValidSplit, primaryOf } from "../../pure/faults.js";
import { boxAround, isFree } from "../../pure/draw/place.js";
import { PHONE_WIDTH } from "../../pure/stage/areas.js";
import { takenBoxes } from "../../pure/stage/geometry.js";
import { isShown } from "../../pure/groups.js";
import { hasHadSpares, hasMinorityQuorum, hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { drawRegionBoxes, drawRegionLetters, frameLayout } from "../../pure/stage/regions.js";
import { DecisionPacer } from "../../pure/decisions/pacer.js";
import { MemoTable } from "../../pure/memo.js";
import { onDemand } from "../../pure/on-demand.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { layersOf } from "../../pure/stage/layers.js";
import { isBusy } from "../../pure/stage/logs.js";
import { outlooksOf } from "../../pure/stage/forecast.js";
import { splitText } from "../../pure/stage/sides.js";
import { blend, entryAt, TOUCH_SIZE, withNodeAt } from "../../pure/stage/stage-motion.js";
import { drawDrag, lanesWith } from "../../pure/partition/draw.js";
import { lessonOf, isStoryOnly } from "../../state/store.js";
import { ownClientControls } from "../data/own-client.js";
import { shared } from "../panel.js";
import { controlStyles, FaultPanel, placePopover, popoverStyles } from "./controls.js";
import { Gestures } from "./gestures.js";
import { lazy } from "../lazy.js";
import { BURST_MS, PacketPainter } from "./packets.js";
import { shownCue, shownDecision, shownStill } from "./pointing.js";
import { stageStyles } from "./stage-styles.js";
import { decisionTarget, linkTargets, logTargets, nodeTargets } from "./targets.js";

/** @typedef {import("../../pure/stage/layout.js").Layout} Layout */
/** @typedef {import("../../pure/share/still.js").Still} Still */

const quorums = lazy("the quorums", () => import("./quorums.js"));
const legend = lazy("the legend", () => import("./legend.js"));

/** The drawing of a card that has a `Subject:`, once it has loaded. @type {typeof import("../../pure/focus/drawing.js") | undefined} */
let focusedDrawing;

const TRANSITION_MS = 380;
/** From this pace on, a busy cluster's logs change too fast to read, and only its packets are painted in every frame. */
const BLUR = { pace: 50, redrawMs: 100 };
const LEGEND_WIDTH = 480;
/** How far the Legend button reaches from its corner. */
const LEGEND_BUTTON = { x: 66, y: 25 };
/** A stage this low has no room for it. */
const LEGEND_LOW_STAGE = 210;
const QUORUMS_WIDTH = 340;
/** The strip under the cluster that the note on quorums has to itself. */
const UNSAFE_HEIGHT = 24;

export class Stage extends FaultPanel {
  /** @override */
  static styles = [shared, controlStyles, popoverStyles, stageStyles];

  /** @override */
  static properties = { ...FaultPanel.properties, isHalf: { attribute: false }, hasTable: { attribute: false } };

  /** What is on screen, which may be part of the way through a transition. @type {Layout | null} */
  layout = null;
  /** @type {{ key: string, from: Layout, to: Layout, start: number } | null} */
  #transition = null;
  /** @type {PacketPainter | null} */
  #painter = null;
  #gestures = new Gestures(this);
  #layers = new MemoTable();
  #pacer = new DecisionPacer();
  /** What was last drawn, which the packets must not cover. @type {Pick<import("./packets.js").Scene, "still" | "taken"> | null} */
  #drawn = null;
  #size = { width: 0, height: 0 };
  #resize = new ResizeObserver(() => this.#measure());
  #reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  #stopPainting = () => {};
  /** @type {import("../../pure/stage/palette.js").Look} */
  #look = "light";
  /** @type {string | undefined} */
  #toolName;
  /** The button that armed the tool by keyboard, and gets the focus back. @type {HTMLElement | null} */
  #opener = null;
  /** The card for which the focused drawing was last requested. @type {number | undefined} */
  #requestedAt;
  #isLoading = false;

  constructor() {
    super();
    /** One of two stages side by side. */
    this.isHalf = false;
    /** Whether the logs picture is shown with it. */
    this.hasTable = false;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { frame, branch } = state.run;
    const { isPlaying, isAutoPace, pace } = state.playback;
    const isBlurred = isPlaying && !isAutoPace && pace >= BLUR.pace && frame !== null && isBusy(frame);
    const moment = isBlurred ? Math.floor(performance.now() / BLUR.redrawMs) : frame;
    return [moment, branch, state.selection.target, state.selection.poll, state.selection.tool, state.selection.lit, state.playback.isPlaying, state.run.forecast, state.run.lastStep, isStoryOnly(state), state.story.caption, state.playback.milestone, state.selection.table, followedOp(state), state.playback.figure, state.playback.sharedViewing];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    window.addEventListener("keydown", this.#cancelOnEscape, true);
    void this.updateComplete.then(() => {
      if (this.isConnected) this.#resize.observe(this);
    });
    this.#stopPainting = onFrame((time) => {
      if (this.#look !== currentLook() || this.layout?.target) this.requestUpdate();
      this.#paint(time);
      return this.app.now.bursts.some(({ at }) => time - at < BURST_MS);
    });
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    window.removeEventListener("keydown", this.#cancelOnEscape, true);
    this.#resize.disconnect();
    this.#stopPainting();
  }

  #cancelOnEscape = (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== "Escape" || this.state.route.dialog) return;
    this.#gestures.cancel();
    this.app.tools.cancel();
  };

  /** @param {string} selector */
  #part(selector) {
    return /** @type {HTMLElement} */ (this.renderRoot.querySelector(selector));
  }

  /** @param {import("../../pure/stage/geometry.js").Point} point @param {number} reach */
  packetNear(point, reach) {
    return this.#painter?.near(point, reach);
  }

  /** @param {import("../../pure/stage/geometry.js").Point} point */
  entryAt(point) {
    return this.#drawn && this.layout && entryAt(this.#drawn.still, this.layout, point);
  }

  /** Where the nodes are once nothing moves and none is dragged. */
  get restingLayout() {
    return this.#transition?.to;
  }

  /** Presenter mode scales the stage with a transform. */
  get magnification() {
    return this.getBoundingClientRect().width / this.offsetWidth || 1;
  }

  /** Only the first of two runs side by side has cards, and both must look alike. */
  get #isGuided() {
    // A lesson with the visitor's own client is drawn as free play is, unless it has a `Subject:`.
    const hasOwnClient = this.state.run.frame?.own_client !== null;
    if (lessonOf(this.state) && hasOwnClient && !shownCue(this.state) && !this.state.playback.figure) return false;
    return this.state.playback.figure?.isGuided ?? (this.state.story.caption !== null && !this.isHalf);
  }

  get #cue() {
    return this.#isGuided ? shownCue(this.state) : undefined;
  }

  /** If the download fails, the plain drawing serves, and the next card tries again. @param {number} card */
  async #loadFocused(card) {
    if (focusedDrawing || card === this.#requestedAt) return;
    this.#requestedAt = card;
    this.#isLoading = true;
    focusedDrawing = await onDemand("the drawing", () => import("../../pure/focus/drawing.js")).catch(() => undefined);
    this.#isLoading = false;
    this.requestUpdate();
  }

  #measure() {
    const { clientWidth: width, clientHeight: height } = this;
    if (width !== this.#size.width || height !== this.#size.height) this.#painter?.resize(width, height, this.magnification);
    this.#size = { width, height };
    this.requestUpdate();
  }

  /** @override */
  willUpdate() {
    const { frame } = this.state.run;
    const cue = this.#cue;
    if (cue) void this.#loadFocused(cue.card);
    const awaitsDrawing = this.#isLoading && !this.layout;
    this.ariaBusy = awaitsDrawing ? "true" : null;
    if (!frame || this.#size.width === 0 || awaitsDrawing) return;
    const slots = cue && focusedDrawing?.slotsOf(cue.story);
    const { dragged } = this.#gestures;
    const { split } = this.app.tools;
    // The same log is never shown twice.
    const hasStrips = this.hasTable;
    // A change of members can bring the note on quorums, and must not move the cluster.
    const hasNote = hasMinorityQuorum(frame) || hasHadSpares(frame);
    const canSend = !this.isHalf && this.allows("send");
    const size = { ...this.#size, height: this.#size.height - (hasNote ? UNSAFE_HEIGHT : 0), hasStrips, isGuided: this.#isGuided, canSend };
    const isLesson = Boolean(lessonOf(this.state));
    const key = JSON.stringify([size, isLesson, frame.replica_count, frame.client_count, frame.own_client, frame.regions, split, slots, dragged?.node]);
    const now = performance.now();
    if (key !== this.#transition?.key) {
      const to = (focusedDrawing?.focusedLayout ?? frameLayout)(size, frame, split, slots, isLesson);
      const isAnimated = this.layout?.width === to.width && this.layout.height === to.height && !this.#reducedMotion.matches;
      this.#transition = { key, from: this.layout ?? to, to, start: isAnimated ? now : Number.NEGATIVE_INFINITY };
    }
    const { from, to, start } = this.#transition;
    // The screen hides its own field while the drawing has one.
    this.toggleAttribute("has-field", to.own?.field !== undefined);
    const layout = blend(from, to, (now - start) / TRANSITION_MS);
    this.layout = dragged ? withNodeAt(layout, dragged.node, dragged.point) : layout;
  }

  /**
   * Adds the verdict on each side, and the cuts that the visitor is about to make.
   * @param {Still} still
   * @param {import("../../pure/types.js").Frame} frame
   * @returns {Still}
   */
  #withSides(still, frame) {
    const { forecast } = this.state.run;
    const { tool } = this.state.selection;
    const drop = this.#gestures.dragged?.drop;
    if (tool?.kind === "partition" && isValidSplit(tool.draft) && !drop) {
      // The forecast is for the draft, so the sides of the present partition go without a verdict.
      const draft = { split: tool.draft, outlooks: forecast.sides?.outlooks ?? [] };
      return { ...still, draft, lanes: lanesWith(still, tool.draft), outlooks: [], isPredicting: true };
    }
    const lanes = drop ? lanesWith(still, drop.split) : still.lanes;
    const isPredicting = this.state.playback.figure !== null && !forecast.sides;
    return { ...still, lanes, outlooks: outlooksOf(frame, forecast), isPredicting };
  }

  /** @override */
  render() {
    const { app, layout } = this;
    const { frame } = this.state.run;
    const { tool, lit } = this.state.selection;
    const { down, move, up, cancel, leave, click, key, stroke, dragged, holdPage } = this.#gestures;
    const split = layout?.split;
    const focused = this.#cue && focusedDrawing;
    const cluster = frame && this.#withSides(shownStill(this.state, frame, this.#isGuided, focused), frame);
    const isReady = frame && cluster && layout;
    if (isReady && !dragged) cluster.decision = shownDecision(this.state, frame, cluster, this.#pacer);
    const isBare = this.isHalf || this.state.playback.figure || this.controls?.length === 0 || (!isEmbed && isStoryOnly(this.state));
    const legendPlace = isBare || this.#size.height <= LEGEND_LOW_STAGE ? undefined : legendCorner(this.#transition?.to);
    if (isReady && legendPlace) cluster.reserved = [legendPlace.word];
    const colours = PALETTES[currentLook()];
    const layers = isReady ? (focused?.focusedLayers ?? layersOf)(cluster, layout, colours, this.#layers.begin(layout, currentLook(), focused && cluster.ops.length)) : null;
    this.#drawn = isReady && layers ? { still: cluster, taken: layers.taken } : null;
    const drawing = (/** @type {string[]} */ markups) => html`<svg class="drawing" aria-hidden="true">${markups.map((markup) => svg`<g .innerHTML=${markup}></g>`)}</svg>`;
    return html`
      ${drawing(isReady && layers ? [drawRegionBoxes(frame, layout, colours), ...layers.under] : [])}
      <canvas aria-hidden="true"></canvas>
      ${drawing(isReady && layers ? [...layers.over, drawRegionLetters(frame, layout, colours), dragged ? drawDrag(dragged, layout, colours) : ""] : [])}
      ${layout ? ownClientControls(app, layout) : nothing}
      <svg
        class="targets ${tool ? `armed ${tool.kind}-tool` : ""} ${dragged ? "dragging" : ""}"
        role="group"
        aria-label="Cluster diagram${cluster?.groupName ? `, ${cluster.groupName}` : ""}${split ? `, partitioned: ${splitText(split)}` : ""}"
        @pointerdown=${down}
        @pointermove=${move}
        @pointerup=${up}
        @pointercancel=${cancel}
        @pointerleave=${leave}
        @touchmove=${holdPage}
        @contextmenu=${holdPage}
        @click=${click}
        @keydown=${key}
      >
        ${isReady ? [nodeTargets(app, frame, cluster, layout), linkTargets(app, frame, layout), logTargets(cluster, layout, lit)] : nothing}
        ${layers?.decision && !tool ? decisionTarget(layers.decision, !isStoryOnly(this.state), this.#size.width <= PHONE_WIDTH, frame) : nothing}
        ${stroke ? ["stroke", "stroke stripes"].map((kind) => svg`<path class=${kind} d="M${stroke.from.x} ${stroke.from.y}L${stroke.to.x} ${stroke.to.y}"/>`) : nothing}
      </svg>
      ${isBare || tool ? nothing : this.#legend(legendPlace?.corner ?? "no-room")}
      ${frame && !tool && hasMinorityQuorum(frame) ? this.#quorums(frame) : nothing}
    `;
  }

  /** @param {import("../../pure/types.js").Frame} frame */
  #quorums(frame) {
    const { replication, view_change: viewChange } = frame.quorums;
    const isUnsafe = hasUnsafeQuorums(frame);
    const { members } = frame.membership;
    const text = html`<span>Flexible quorums: </span>${replication} of ${members.length} to commit, ${viewChange} to change view`;
    return html`<div @keydown=${this.keepEscape}>
      <button class="sizes ${isUnsafe ? "unsafe" : ""}" popovertarget="quorums" @click=${() => placePopover(this.#part("#quorums"), this.#part(".sizes"), QUORUMS_WIDTH)}>${isUnsafe ? "Unsafe quorums" : text}</button>
      <div id="quorums" popover tabindex="0">
        ${quorums(html`<vsr-quorums .sizes=${[members, replication, viewChange]}></vsr-quorums>`)}
        <a href="docs/deployment.html#quorums" target="_blank" rel="noopener">Why a quorum need not be a majority</a>
      </div>
    </div>`;
  }

  #legendScene() {
    if (!this.#drawn || !this.layout) return null;
    return { still: this.#drawn.still, layout: this.layout, packets: this.#painter?.shown ?? [] };
  }

  /** @param {string} corner its classes */
  #legend(corner) {
    const isOpen = this.renderRoot.querySelector("#legend:popover-open") !== null;
    return html`<div @keydown=${this.keepEscape}>
      <button class="quiet legend ${corner}" popovertarget="legend" @click=${() => placePopover(this.#part("#legend"), this.#part(".legend"), LEGEND_WIDTH)}>Legend</button>
      <div id="legend" popover tabindex="0" @toggle=${() => this.requestUpdate()}>${isOpen ? legend(html`<vsr-legend .scene=${this.#legendScene()}></vsr-legend>`) : nothing}</div>
    </div>`;
  }

  /** @override */
  updated() {
    if (!this.#painter || this.#look !== currentLook()) {
      this.#look = currentLook();
      this.#painter ??= new PacketPainter(/** @type {HTMLCanvasElement} */ (this.#part("canvas")));
      this.#painter.setLook(this.#look);
    }
    this.#moveFocus();
    wake();
  }

  /** A tool armed by keyboard moves the focus to a target, and back to its button when it is done. */
  #moveFocus() {
    const { tool } = this.state.selection;
    const { frame } = this.state.run;
    if (tool?.name === this.#toolName || !frame || !this.layout) return;
    this.#toolName = tool?.name;
    let focused = document.activeElement;
    let isInPrompt = false;
    for (; focused?.shadowRoot?.activeElement; focused = focused.shadowRoot.activeElement) isInPrompt ||= focused.matches("vsr-tool-prompt");
    if (!tool) {
      if (isInPrompt || this.matches(":focus-within") || focused === document.body) this.#opener?.focus({ preventScroll: true });
      this.#opener = null;
      return;
    }
    if (!(focused instanceof HTMLElement) || !focused.matches("button:focus-visible")) return;
    this.#opener = focused;
    const valid = '.node[aria-disabled="false"]';
    (this.#part(`${valid}[data-node="${primaryOf(frame)}"]`) ?? this.#part(valid))?.focus({ preventScroll: true });
  }

  /** @param {number} time */
  #paint(time) {
    const { frame, packets } = this.state.run;
    const { pace, figure } = this.state.playback;
    const { target: selection, lit } = this.state.selection;
    const { caption } = this.state.story;
    if (!this.layout || !frame || !this.#drawn) return;
    this.#painter?.paint({
      ...this.#drawn,
      layout: this.layout,
      // In a story or a figure, other groups' packets would only distract.
      shows: figure?.shows,
      packets: caption || figure ? packets.filter((packet) => isShown(packet, frame)) : packets,
      frame,
      bursts: this.app.now.bursts,
      now: this.#reducedMotion.matches ? Math.floor(this.app.now.ticks) : this.app.now.ticks,
      time,
      pace,
      selected: selection.kind === "packet" ? selection.key : null,
      lit,
    });
  }
}

/**
 * @param {Layout | undefined} layout
 * @returns the classes of the first corner in which the Legend button covers no node or log, and the area of its word
 */
function legendCorner(layout) {
  if (!layout) return undefined;
  const taken = takenBoxes(layout);
  const forFinger = layout.width <= PHONE_WIDTH ? ["tall", "tall left"] : [];
  for (const corner of [...forFinger, "", "left", "bottom left", "bottom"]) {
    const height = corner.includes("tall") ? TOUCH_SIZE + 1 : LEGEND_BUTTON.y;
    const x = corner.includes("left") ? LEGEND_BUTTON.x / 2 : layout.width - LEGEND_BUTTON.x / 2;
    const centre = { x, y: corner.includes("bottom") ? layout.height - height / 2 : height / 2 };
    if (isFree(layout, taken, boxAround(centre, LEGEND_BUTTON.x, height))) return { corner, word: boxAround(centre, LEGEND_BUTTON.x - 4, LEGEND_BUTTON.y) };
  }
  return undefined;
}

function currentLook() {
  return document.documentElement.dataset.theme === "dark" ? "dark" : "light";
}

customElements.define("vsr-stage", Stage);
