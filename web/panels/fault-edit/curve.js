/** The curve of the selected fault's start or length, which is also its slider. */

import { css, html, nothing } from "lit";
import { drawCurve } from "../../pure/fault-edit/curve.js";
import { amountOf } from "../../pure/fault-edit/grid.js";
import { isHarmed, MEASURES } from "../../pure/fault-edit/measures.js";
import { secondsText } from "../../pure/format.js";
import { valueIn } from "../../pure/link.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import { CurveJob } from "../../state/fault-edit/curve.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { Gestures } from "../timeline/gestures.js";
import { follower, NUDGE_HINT, nudgeOf } from "./input.js";

/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    display: flex;
    flex-direction: column;
  }
  .plot {
    position: relative;
    flex: auto;
    min-height: 126px;
    contain: strict;
    cursor: ew-resize;
    touch-action: pan-y;
    user-select: none;
    -webkit-user-select: none;
  }
  svg {
    position: absolute;
    width: 100%;
    height: 100%;
    direction: ltr;
  }
  @media (forced-colors: active) {
    .plot {
      forced-color-adjust: none;
      background: var(--sheet);
    }
  }
  p {
    font-size: 13px;
  }
  .harm {
    color: var(--bad);
  }
`;

export class FaultCurve extends Panel {
  /** @override */
  static properties = { ...Panel.properties, measure: { attribute: false } };

  /** @override */
  static styles = [shared, styles];

  #frame = 0;
  /** Workers report far more often than the screen is drawn. */
  #job = new CurveJob(() => {
    cancelAnimationFrame(this.#frame);
    this.#frame = requestAnimationFrame(() => this.requestUpdate());
  });
  #size = { width: 0, height: 0 };
  #resize = new ResizeObserver(([{ contentRect }]) => {
    this.#size = { width: contentRect.width, height: contentRect.height };
    this.requestUpdate();
  });
  #valueAt = (/** @type {number} */ _x) => 1;
  /** What the job was last asked for. @type {unknown[]} */
  #asked = [];

  #pointer = new Gestures({
    tap: ({ x }) => void editorOf(this.app).set(this.#grip, this.#valueAt(x)),
    drag: () => {
      const drag = editorOf(this.app).drag(this.#grip);
      return drag ? follower(drag, (x) => this.#valueAt(x)) : { move() {} };
    },
  });

  constructor() {
    super();
    this.measure = MEASURES[0];
  }

  get #grip() {
    return this.state.faultEdit.session?.quantity === "length" ? "length" : "move";
  }

  /** @override @param {Readonly<State>} state */
  watched({ faultEdit, run }) {
    return [faultEdit.session, run.frame?.group];
  }

  /** @override */
  firstUpdated() {
    this.#resize.observe(/** @type {Element} */ (this.renderRoot.querySelector(".plot")));
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    this.#job.cancel();
  }

  /** The lanes come first, and a drag changes the curve only as it begins. @override */
  willUpdate() {
    const { faultEdit, run } = this.state;
    const { session } = faultEdit;
    if (!session?.preview || !this.isConnected) return;
    const asked = [session.dragged ?? session.fault, session.quantity, session.horizon, run.frame?.group];
    if (asked.every((value, index) => value === this.#asked[index])) return;
    this.#asked = asked;
    // The start grip changes both quantities, so no one curve is true during that drag.
    const request = session.dragged === "start" ? null : editorOf(this.app).curveRequest;
    if (request) this.#job.want(request);
    else this.#job.cancel();
  }

  /** @override */
  render() {
    const { session } = this.state.faultEdit;
    if (!session) return html`<div class="plot"></div>`;
    const { fault, quantity, grids, preview } = session;
    const { measure } = this;
    const { points, error, isBusy } = this.#job;
    const [grid, value] = [grids[quantity], amountOf(fault, quantity)];
    const known = preview && amountOf(preview.fault, quantity);
    const current = preview && known !== null ? { value: known, outcome: preview.outcome } : null;
    const title = quantity === "length" ? "Slider: its length" : "Slider: its start";
    const drawing = this.#size.width > 0 ? drawCurve({ points, grid, measure, title, value, current }, { ...this.#size, colours: PAGE_COLOURS }) : null;
    if (drawing) this.#valueAt = drawing.valueAt;
    const nudge = (/** @type {KeyboardEvent} */ event) => {
      const ends = { Home: grid.least, End: grid.to }[event.key];
      if (ends) event.preventDefault();
      const ticks = nudgeOf(event);
      if (ends || ticks) void editorOf(this.app).set(this.#grip, ends ?? (value ?? grid.to) + ticks, true);
    };
    const valueText = `${value === null ? "never ends" : secondsText(value)}${current ? `. ${measure.label}: ${measure.text(current.outcome)}` : ""}`;
    const hasHarm = points.some(({ outcome }) => outcome && isHarmed(outcome));
    const pointer = this.#pointer;
    return html`<div class="plot" role="slider" tabindex="0" aria-label=${quantity === "length" ? "Length" : "Start"}
        aria-description=${NUDGE_HINT} aria-valuemin=${grid.from} aria-valuemax=${grid.to} aria-valuenow=${value ?? grid.to}
        aria-valuetext=${valueText} aria-busy=${isBusy} data-points=${points.length} @keydown=${nudge}
        @pointerdown=${pointer} @pointermove=${pointer} @pointerup=${pointer} @pointercancel=${pointer}>
        ${drawing?.layers.map((markup) => html`<svg aria-hidden="true" .innerHTML=${markup}></svg>`)}
      </div>
      <p class="soft">
        ${error || `Each point is a replay with seed ${valueIn(branchOf(this.state)?.cluster ?? "", "seed")}. Other seeds may differ.`}
        ${hasHarm ? html`<span class="harm">The red bar marks a lost op or a violation.</span>` : nothing}
      </p>`;
  }
}

customElements.define("vsr-fault-curve", FaultCurve);
