/** The run strip as a scrubber. With `hasLanes` it follows the playhead in a long run, and its outages and faults open their cards. */

import { css, html, nothing, svg } from "lit";
import { shownHistory } from "../../pure/analysis/history.js";
import { clockText } from "../../pure/format.js";
import { comparePositions, positionText } from "../../pure/link.js";
import { round } from "../../pure/stage/geometry.js";
import { PAGE_COLOURS } from "../../pure/strip/marks.js";
import { drawStrip, gutterOf, KEY_HEIGHT, outageRows, SLIM_HEIGHT, stripHeight } from "../../pure/strip/draw.js";
import { LIST } from "../../pure/strip/spans.js";
import { windowStart, windowTicks } from "../../pure/strip/time.js";
import { historyOf } from "../../state/branches.js";
import { endOf } from "../../state/scale.js";
import { inspectedOf, liveOf } from "../../state/store.js";
import { wholeStrip, windowStrip } from "../../state/strip.js";
import { Panel, shared } from "../panel.js";
import { BUTTON_WIDTH, railStyles, rails } from "./rails.js";

/** The height of a replica's lane, and the share of the window's height that all of them aim for. */
const LANE = { min: 13, max: 20, share: 0.15 };
/** The width of the buttons beside the key. */
const BUTTONS_WIDTH = 150;
/** No letter of a label is wider. */
const LETTER_WIDTH = 12;
/** Half the width of a violation's marker. */
const HEAD = 6;
/** A press this near to a violation or a fault means it. */
const REACH = { mouse: 7, touch: 14 };
/** A pointer that moves less than this is tapping. */
const TAP_SLOP = 10;

export class Timeline extends Panel {
  /** @override */
  static properties = { ...Panel.properties, hasLanes: { attribute: false }, room: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    railStyles,
    css`
      .scrub,
      .second {
        position: relative;
        height: var(--height);
        margin-left: var(--gutter);
        user-select: none;
        -webkit-user-select: none;
      }
      .scrub {
        cursor: pointer;
        touch-action: pan-y pinch-zoom;
      }
      .slim {
        height: ${SLIM_HEIGHT}px;
        border-radius: 7px;
        overflow: hidden;
        background: var(--sheet);
        box-shadow: 0 0 0 1px var(--rule);
      }
      svg {
        position: absolute;
        inset: 0;
        width: 100%;
        height: 100%;
        overflow: visible;
        pointer-events: none;
        direction: ltr;
      }
      .bad {
        fill: var(--bad);
        stroke: var(--sheet);
        stroke-width: 1.5;
        paint-order: stroke;
      }
      .future {
        fill: var(--sheet);
        fill-opacity: 0.45;
      }
      .followed {
        fill: var(--mark);
        stroke: var(--ink);
        stroke-width: 1.4;
      }
      .hand {
        fill: var(--ink);
        stroke: var(--paper);
        paint-order: stroke;
      }
      .buttons {
        display: flex;
        justify-content: end;
        height: ${KEY_HEIGHT}px;
      }
      .buttons button {
        min-height: 24px;
        padding: 0 7px;
        font-size: 13px;
      }
      .name {
        margin-left: var(--gutter);
        overflow: hidden;
        text-overflow: ellipsis;
        white-space: nowrap;
      }
    `,
  ];

  #isDragging = false;
  /** Where a pointer went down that has not yet shown whether it taps, scrubs or scrolls. @type {{ x: number, y: number } | null} */
  #down = null;
  /** In pixels, like everything that is drawn. */
  #width = 360;
  #isWhole = false;
  /** Those that the whole run's outages need, so that scrubbing does not change the height. */
  #rows = 1;
  #range = { from: 0, until: 1 };
  /** The last drawing and its inputs, since scrubbing moves only the playhead. */
  #drawn = { inputs: /** @type {unknown[]} */ ([]), drawing: /** @type {import("../../pure/strip/draw.js").Drawing} */ ({ markup: "", targets: [] }) };
  #resize = new ResizeObserver(([entry]) => {
    if (!entry || entry.contentRect.width === 0 || entry.contentRect.width === this.#width) return;
    this.#width = entry.contentRect.width;
    this.requestUpdate();
  });

  constructor() {
    super();
    this.hasLanes = false;
    /** The height that the strip should fill. @type {number | null} */
    this.room = null;
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#resize.observe(this);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
  }

  /** @override */
  get restMs() {
    return 60;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [
      state.run.shown,
      state.run.branches,
      state.run.branch,
      state.run.frame?.group,
      state.selection.history,
      inspectedOf(state),
      state.run.beside,
      state.playback.isPlaying,
      state.run.seeking === null,
    ];
  }

  get #gutter() {
    return this.hasLanes ? gutterOf(this.#width) : 0;
  }

  get #height() {
    return stripHeight(this.state.run.frame?.replica_count ?? 1, this.#lane, this.#rows);
  }

  get #lane() {
    const replicas = this.state.run.frame?.replica_count ?? 1;
    const room = this.room === null ? innerHeight * LANE.share : this.room - stripHeight(0, 1, this.#rows) - KEY_HEIGHT;
    return this.hasLanes ? Math.max(LANE.min, Math.min(LANE.max, Math.floor(room / replicas))) : 0;
  }

  /** @param {number} tick @returns {number} its position, kept within the axis */
  #x = (tick) => {
    const { from, until } = this.#range;
    return round(Math.min(1, Math.max(0, (tick - from) / (until - from))) * (this.#width - this.#gutter));
  };

  /** Moves a rail's name left until it is whole. @override */
  updated() {
    this.style.setProperty("--gutter", `${this.#gutter}px`);
    this.style.setProperty("--height", `${this.#height}px`);
    const room = this.#width - this.#gutter - BUTTON_WIDTH;
    for (const label of this.renderRoot.querySelectorAll("[data-left]")) {
      const element = /** @type {HTMLElement} */ (label);
      const wanted = Number(element.dataset.left);
      // Measuring costs a layout, and most names are far from the edge.
      const isNear = wanted + (element.textContent ?? "").length * LETTER_WIDTH > room;
      element.style.setProperty("left", `${Math.max(0, isNear ? Math.min(wanted, room - element.offsetWidth) : wanted)}px`);
    }
  }

  /** @override */
  render() {
    const { branches, shown } = this.state.run;
    if (branches.length === 0) return nothing;
    this.#rows = outageRows(wholeStrip(this.app));
    const [live, end, length] = [liveOf(this.state).tick, endOf(this.state), windowTicks(this.#width)];
    const isWindow = this.hasLanes && !this.#isWhole && end > length;
    const from = isWindow ? windowStart({ end, live, shown: shown.tick }, length, this.#range.from) : 0;
    this.#range = { from, until: isWindow ? from + length : end };
    const [x, width] = [this.#x, this.#width - this.#gutter];
    const bottom = this.hasLanes ? this.#height - 15 : SLIM_HEIGHT;
    const steps = shownHistory(this.state)?.lines.filter(({ tick }) => tick >= from && tick <= this.#range.until) ?? [];
    return html`<div
        class="scrub ${this.hasLanes ? "" : "slim"}"
        role="slider"
        tabindex="0"
        aria-label="Timeline"
        aria-valuemin="0"
        aria-valuemax=${live}
        aria-valuenow=${shown.tick}
        aria-valuetext="tick ${positionText(shown)}, ${clockText(shown.tick)}, of ${live}"
        @pointerdown=${this.#pressed}
        @pointermove=${this.#moved}
        @pointerup=${this.#released}
        @pointercancel=${this.#released}
        @keydown=${this.#keyed}
      >
        <svg aria-hidden="true"><g class="drawing" .innerHTML=${this.#drawing(live).markup}></g></svg>
        <svg aria-hidden="true">
          ${this.hasLanes ? nothing : svg`<rect class="future" x=${x(shown.tick)} y="0" width=${Math.max(0, x(live) - x(shown.tick))} height=${bottom} />`}
          ${this.#violations().map(({ at }) => svg`<path class="bad" d="M${at - HEAD} 0H${at + HEAD}L${at + 2} 9V${bottom}H${at - 2}V9Z"/>`)}
          ${steps.map(({ tick }) => svg`<circle class="followed" cx=${Math.min(width - 5, Math.max(5, x(tick)))} cy="25" r="4"/>`)}
          <rect class="hand" x=${Math.min(width - 2.5, x(shown.tick))} y="0" width="2.5" height=${bottom} />
        </svg>
      </div>
      ${this.hasLanes ? [this.#buttons(end > length), this.#secondRun()] : nothing} ${rails(this.app, x, this.#range.until)}`;
  }

  /** @param {number} live */
  #drawing(live) {
    const { from, until } = this.#range;
    const width = this.#width - this.#gutter;
    const strip = this.hasLanes ? windowStrip(this.app, from, until, Math.ceil(width / 2)) : wholeStrip(this.app);
    const selected = inspectedOf(this.state);
    const inputs = [strip, width, from, until, live, this.#lane, this.#rows, selected];
    if (strip && inputs.some((value, index) => value !== this.#drawn.inputs[index])) {
      const form = { width, from, until, live, lane: this.#lane, rows: this.#rows, selected, colours: PAGE_COLOURS, keyWidth: this.#width - BUTTONS_WIDTH };
      this.#drawn = { inputs, drawing: drawStrip(strip, form) };
    }
    return this.#drawn.drawing;
  }

  /** @param {boolean} isLong */
  #buttons(isLong) {
    const isListed = inspectedOf(this.state)?.kind === "list";
    const toggleWhole = () => {
      this.#isWhole = !this.#isWhole;
      this.requestUpdate();
    };
    return html`<div class="buttons">
      ${isLong ? html`<button class="quiet" @click=${toggleWhole}>${this.#isWhole ? "Zoom in" : "Whole run"}</button>` : nothing}
      <button class="quiet" aria-label="List outages, faults and primaries" aria-expanded=${isListed} @click=${() => this.app.store.selection.inspect(isListed ? null : LIST)}>Outages</button>
    </div>`;
  }

  /** The run that plays beside this one, on the same axis. */
  #secondRun() {
    const { beside } = this.state.run;
    if (!beside) return nothing;
    const strip = wholeStrip(beside.app);
    const markup = strip ? drawStrip(strip, { ...this.#range, width: this.#width - this.#gutter, live: strip.now, lane: 0, colours: PAGE_COLOURS }).markup : "";
    return html`<p class="name soft small">${beside.names[1]}</p><div class="second slim"><svg aria-hidden="true"><g .innerHTML=${markup}></g></svg></div>`;
  }

  /** @returns {{ tick: number, at: number }[]} of violations that would cover each other, only the first */
  #violations() {
    const { branches, branch, frame } = this.state.run;
    const { from, until } = this.#range;
    const found = historyOf(branches, branch, frame?.group).marks.filter(({ kind, tick }) => kind === "violation" && tick >= from && tick <= until);
    const places = found.map(({ tick }) => ({ tick, at: Math.min(this.#width - this.#gutter - HEAD, Math.max(HEAD, this.#x(tick))) }));
    return places.filter(({ at }, index) => index === 0 || at - places[index - 1].at > 2);
  }

  /** @param {PointerEvent} event */
  #pressed(event) {
    /** @type {HTMLElement} */ (event.currentTarget).setPointerCapture(event.pointerId);
    this.#down = { x: event.clientX, y: event.clientY };
    this.#isDragging = event.pointerType === "mouse";
    if (this.#isDragging) this.#seek(event, REACH.mouse);
  }

  /** @param {PointerEvent} event */
  #moved(event) {
    const [dx, dy] = this.#down ? [event.clientX - this.#down.x, event.clientY - this.#down.y] : [0, 0];
    if (Math.hypot(dx, dy) > TAP_SLOP) {
      this.#down = null;
      this.#isDragging ||= Math.abs(dx) > Math.abs(dy);
    }
    if (this.#isDragging) this.#seek(event);
  }

  /** @param {PointerEvent} event */
  #released(event) {
    if (this.#down && event.type === "pointerup") {
      const isMouse = event.pointerType === "mouse";
      const target = this.#targetAt(event, isMouse ? 2 : REACH.touch / 2);
      if (!isMouse) this.#seek(event, REACH.touch);
      if (target) this.app.store.selection.inspect(target.inspected);
    }
    this.#down = null;
    this.#isDragging = false;
  }

  /** @param {PointerEvent} event @param {number} reach */
  #targetAt({ currentTarget, clientX, clientY }, reach) {
    const box = /** @type {HTMLElement} */ (currentTarget).getBoundingClientRect();
    const [x, y] = [clientX - box.left, clientY - box.top];
    const find = (/** @type {number} */ slack) =>
      this.#drawn.drawing.targets.findLast((it) => x >= it.left - slack && x <= it.right + slack && Math.abs(y - it.y) <= it.height / 2 + 2);
    return find(0) ?? find(reach);
  }

  /** @param {PointerEvent} event @param {number} reach how near to a violation means that violation, where a tick is less than a pixel */
  #seek({ currentTarget, clientX }, reach = 0) {
    const box = /** @type {HTMLElement} */ (currentTarget).getBoundingClientRect();
    const { from, until } = this.#range;
    const place = Math.min(box.width, Math.max(0, clientX - box.left));
    const near = until - from <= box.width ? [] : this.#violations().filter(({ at }) => Math.abs(at - place) <= reach);
    const [nearest] = near.sort((a, b) => Math.abs(a.at - place) - Math.abs(b.at - place));
    const tick = nearest?.tick ?? Math.min(liveOf(this.state).tick, Math.round(from + (place / box.width) * (until - from)));
    void this.app.time.seek({ tick, step: 0 });
  }

  /** @param {KeyboardEvent} event */
  #keyed(event) {
    const live = liveOf(this.state);
    const { shown } = this.state.run;
    const far = Math.max(10, Math.round(live.tick / 20));
    /** @type {Record<string, number>} */
    const steps = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, PageDown: -far, PageUp: far };
    const step = steps[event.key];
    const isEnd = event.key === "Home" || event.key === "End";
    if (event.shiftKey || (step === undefined && !isEnd)) return;
    event.preventDefault();
    event.stopPropagation();
    if (event.key === "Home") void this.app.time.seek({ tick: 0, step: 0 });
    else if (event.key === "End") void this.app.time.returnToLive();
    else if (step !== undefined) {
      const isPast = comparePositions(shown, live) < 0;
      if (step > 0 && !isPast) return;
      const tick = Math.min(live.tick, Math.max(0, shown.tick + step));
      void this.app.time.seek({ tick, step: 0 });
    }
  }
}

customElements.define("vsr-timeline", Timeline);
