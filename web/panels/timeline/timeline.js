/** The timeline: lanes of replicas over time at one of three levels, with the playhead and the whole-run bar. */

import { html, nothing, svg } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { secondsText } from "../../pure/format.js";
import { LEVELS } from "../../pure/routes.js";
import { gutterOf, PAGE_COLOURS } from "../../pure/strip/bar.js";
import { hasPlayhead, WHOLE_RUN } from "../../pure/timeline/range.js";
import { endOf } from "../../state/scale.js";
import { liveOf } from "../../state/store.js";
import { LaneEditor, laneEditorStyles } from "../fault-edit/lane-editor.js";
import { loadFailure } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import { drawn } from "./drawn.js";
import { LaneInput } from "./lane-input.js";
import { placeRailNames, railStyles, rails } from "./rails.js";
import "./run-bar.js";
import { slider } from "./slider.js";
import { timelineStyles } from "./styles.js";
import { Viewport } from "./viewport.js";

/** @import { Level } from "../../pure/routes.js" */
/** @import { Drawing, Range, Target } from "../../pure/timeline/types.js" */
/** @import { State } from "../panel.js" */

/** The room under the lanes, unless the drawing says where they end. */
const AXIS_HEIGHT = 18;
const KEYS_HINT = "Left and Right go to each mark, Up and Down skip messages and waits, and Enter opens the card.";

export class Timeline extends Panel {
  /** @override */
  static properties = {
    ...Panel.properties,
    level: {},
    charts: { attribute: false },
    hasBar: { attribute: false },
    hasZoom: { attribute: false },
  };

  /** @override */
  static styles = [shared, timelineStyles, railStyles, laneEditorStyles];

  editor = new LaneEditor(this);

  /** @type {Viewport | null} */
  #viewport = null;
  #input = new LaneInput(this);
  #size = { width: 360, height: 140 };
  /** Rendering at once could resize the observed element again. */
  #resize = new ResizeObserver(() => requestAnimationFrame(() => this.#measure()));
  #wantedHeight = 0;
  /** Whether the keyboard is on the targets. */
  #hasCursor = false;
  /** The top of what was last scrolled into view. @type {number | undefined} */
  #revealed;

  constructor() {
    super();
    /** An embed's fixed level, in place of the route's. @type {Level | null} */
    this.level = null;
    /** Likewise for Overview's charts. @type {boolean | null} */
    this.charts = null;
    /** False where the screen has a scrubber of its own, and no branches. */
    this.hasBar = true;
    /** False where a menu has the zoom buttons. */
    this.hasZoom = true;
  }

  get viewport() {
    const name = this.level ?? this.state.route.level;
    if (this.#viewport?.name !== name) {
      this.#viewport?.dispose();
      this.#viewport = new Viewport(this.app, name, this.level !== null, () => this.requestUpdate());
    }
    return this.#viewport;
  }

  get #lanes() {
    return /** @type {HTMLElement} */ (this.renderRoot.querySelector(".lanes"));
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.requestUpdate();
    void this.updateComplete.then(() => {
      if (this.isConnected) this.#resize.observe(this.#lanes);
      this.#measure();
    });
  }

  #measure() {
    if (!this.isConnected || this.offsetWidth === 0) return;
    const { clientWidth: width, clientHeight: height } = this.#lanes;
    if (width === this.#size.width && height === this.#size.height) return;
    this.#size = { width, height };
    this.requestUpdate();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    if (drawn.viewport === this.#viewport) drawn.publish(null);
    this.#viewport?.dispose();
    this.#viewport = null;
  }

  /** @override */
  get restMs() {
    return 60;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run, route, selection, whatHappened, playback, story, faultEdit }) {
    const ofRun = [run.shown, run.frame, run.branches, run.branch, run.beside, run.seeking === null];
    return [...ofRun, route, selection, whatHappened.answer, playback.isPlaying, playback.figure, story.caption, faultEdit.session];
  }

  /** @override */
  shouldUpdate() {
    return this.isConnected;
  }

  /**
   * A change of level replaces the slider and the controls, which must not drop the keyboard's focus.
   * @override
   * @param {import("lit").PropertyValues} changes
   */
  update(changes) {
    const focused = this.shadowRoot?.activeElement;
    super.update(changes);
    if (!focused || focused.isConnected) return;
    /** @type {HTMLElement} */ (this.renderRoot.querySelector(".targets")).focus({ preventScroll: true });
  }

  /** @override */
  render() {
    const { app, state, viewport } = this;
    const charts = this.charts ?? state.route.charts;
    if (state.run.frame) viewport.draw({ ...this.#size, colours: PAGE_COLOURS, charts });
    const { pointer, wheel, hover, zoomKey } = this.#input;
    const { drawing, name } = viewport;
    const layers = drawing?.layers ?? [drawing?.markup ?? ""];
    const picture = html`<svg aria-hidden="true"><g class="drawing">${layers.map((markup) => svg`<g .innerHTML=${markup}></g>`)}</g></svg>
      <svg aria-hidden="true">${drawing && !state.playback.figure ? this.#playhead(drawing) : nothing}</svg>`;
    return html`<section class=${name} aria-label=${this.charts ? "Charts" : LEVELS[name].label} @keydown=${zoomKey}>
      ${state.playback.figure ? nothing : this.#head()}
      <div class="lanes">
        <div class="surface ${this.editor.isAdding ? "adding" : ""}" @wheel=${wheel} @mousemove=${hover} @touchend=${suppressClick}
          @pointerdown=${pointer} @pointermove=${pointer} @pointerup=${pointer} @pointercancel=${pointer}>
          ${name === "overview" && this.hasBar ? slider(app, picture) : picture} ${this.#targets()}
          ${this.editor.handle(this.#size.width)}
        </div>
        ${this.#progress()}
      </div>
      ${viewport.isAway ? this.#wayBack() : nothing} ${this.editor.hint()} ${this.hasBar ? this.#rails() : nothing}
    </section>`;
  }

  /** @override */
  updated() {
    const { drawing, level } = this.viewport;
    const { width } = this.#size;
    this.style.setProperty("--gutter", `${gutterOf(width)}px`);
    this.style.setProperty("--drawn-height", `${drawing?.height ?? 0}px`);
    const wanted = Math.ceil(level?.wantedHeight() ?? this.#wantedHeight);
    if (wanted !== this.#wantedHeight) {
      this.#wantedHeight = wanted;
      this.style.setProperty("--wanted-height", `${wanted}px`);
      queueMicrotask(() => this.#measure());
    }
    if (drawing?.focus && drawing.focus.top !== this.#revealed) this.reveal(drawing.focus);
    this.#revealed = drawing?.focus?.top;
    placeRailNames(this.renderRoot, width - gutterOf(width));
    drawn.publish(this.viewport);
  }

  /** Scrolls only the lanes, so that an embed does not scroll its host. @param {{ top: number, bottom: number }} box */
  reveal({ top, bottom }) {
    const lanes = this.#lanes;
    lanes.scrollTop = Math.min(top, Math.max(lanes.scrollTop, bottom - lanes.clientHeight));
  }

  #wayBack() {
    const goBack = () => {
      // Move the focus first, because the button is about to disappear.
      /** @type {HTMLElement} */ (this.renderRoot.querySelector(".targets")).focus({ preventScroll: true });
      this.viewport.showPlayhead();
    };
    return html`<div class="away">
      <button @click=${goBack}>Back to ${secondsText(this.state.run.shown.tick)}</button>
    </div>`;
  }

  #progress() {
    const { viewport } = this;
    const { error, drawing, isOpening } = viewport;
    if (error) return html`<p class="lazy" role="alert">${loadFailure(error, () => viewport.load())}</p>`;
    return drawing && !isOpening ? nothing : html`<p class="lazy" aria-busy="true">Loading…</p>`;
  }

  #head() {
    const { app, viewport } = this;
    const isOverview = viewport.name === "overview";
    const pan = (/** @type {CustomEvent<Range>} */ { detail }) => viewport.setRange(detail);
    const bar = html`<div class="whole">
      <span class="soft" aria-hidden="true"><span>whole </span>run</span>
      <vsr-run-bar .app=${app} .range=${viewport.drawing?.range ?? null} @pan=${pan}></vsr-run-bar>
    </div>`;
    return html`<div class="head">
      ${this.hasBar && !isOverview ? bar : nothing}
      <slot></slot>
      ${this.#sentence()}
      <div class="controls">${viewport.level?.controls()} ${this.hasZoom ? this.#zoomButtons() : nothing}</div>
    </div>`;
  }

  #zoomButtons() {
    const { viewport } = this;
    return html`${viewport.name === "overview" ? this.#wholeRunButton() : nothing}
      <span class="zoom">
        <button class="quiet" aria-label="Zoom out" title="Zoom out (−)" @click=${() => viewport.zoom(2)}>−</button>
        <button class="quiet" aria-label="Zoom in" title="Zoom in (+)" @click=${() => viewport.zoom(0.5)}>+</button>
      </span>`;
  }

  #sentence() {
    const { isPlaying, figure } = this.state.playback;
    const text = this.viewport.level?.sentence?.();
    if (text === undefined || figure) return nothing;
    return html`<p class="sentence" aria-live=${isPlaying ? "off" : "polite"} title=${text}>${text}</p>`;
  }

  #wholeRunButton() {
    const { viewport } = this;
    const isWhole = viewport.range === WHOLE_RUN;
    const shown = viewport.drawing?.range ?? WHOLE_RUN;
    if (!isWhole && shown.to - shown.from >= endOf(this.state)) return nothing;
    const toggle = () => viewport.setRange(isWhole ? null : WHOLE_RUN);
    return html`<button class="quiet" aria-pressed=${isWhole} @click=${toggle}>Whole run</button>`;
  }

  /** @param {Drawing} drawing */
  #playhead(drawing) {
    const { range, bottom = drawing.height - AXIS_HEIGHT } = drawing;
    const { shown } = this.state.run;
    const { width } = this.#size;
    if (!hasPlayhead(range, shown.tick)) return nothing;
    const x = Math.max(0, Math.min(width - 1, drawing.xOf(shown)));
    // The words of the selected poll are right of the playhead.
    const hasFuture = shown.tick < liveOf(this.state).tick && this.viewport.name !== "executor";
    return svg`<rect class="future" x=${x} width=${hasFuture ? Math.max(0, width - x) : 0} height=${bottom} />
      <rect class="hand" x=${x - 1} width="2" height=${bottom} />`;
  }

  /** One tab stop. Only the current target is in the DOM, since a busy range has thousands. */
  #targets() {
    const { ordered, index } = this.#hasCursor ? this.#input.cursor : { ordered: [], index: 0 };
    const target = ordered.at(index);
    const toggle = (/** @type {FocusEvent} */ { type }) => {
      this.#hasCursor = type === "focus";
      this.requestUpdate();
    };
    const id = `mark-${index}`;
    return html`<div class="targets" role="listbox" tabindex="0" aria-label="Marks on the lanes"
      aria-orientation="horizontal" aria-description=${KEYS_HINT} aria-activedescendant=${id}
      @focus=${toggle} @blur=${toggle} @keydown=${this.#input.targetKey}>
      <svg aria-hidden="true">${target ? outline(target) : nothing}</svg>
      ${keyed(
        target?.key,
        html`<p role="option" id=${id} aria-selected="true" aria-posinset=${index + 1} aria-setsize=${ordered.length || -1}>
          ${target ? `${secondsText(target.position.tick)} ${target.text}` : "No mark is chosen."}
        </p>`,
      )}
    </div>`;
  }

  /** Under a detailed level, the other branches are on the scale of the whole run. */
  #rails() {
    const { name, drawing } = this.viewport;
    const { from, to } = (name === "overview" && drawing?.range) || { from: 0, to: endOf(this.state) };
    const width = Math.max(0, this.#size.width - gutterOf(this.#size.width));
    return rails(this.app, (tick) => Math.round(width * Math.min(1, Math.max(0, (tick - from) / (to - from)))), to);
  }
}

/** The click that follows a tap could land on the card that the tap has opened. @param {TouchEvent} event */
function suppressClick(event) {
  if (event.cancelable) event.preventDefault();
}

/** @param {Target} target */
function outline({ left, right, top, bottom, line }) {
  if (line) return svg`<path d="M${line.a.x} ${line.a.y}L${line.b.x} ${line.b.y}" />`;
  return svg`<rect x=${left - 2} y=${top - 2} width=${right - left + 4} height=${bottom - top + 4} rx="5" />`;
}

customElements.define("vsr-timeline", Timeline);
