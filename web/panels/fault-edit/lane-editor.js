/** Editing on Overview: the selected fault's handle, the drags that move it or add one, and the hint under the lanes. */

import { css, html, nothing, svg } from "lit";
import { lengthOf, snapped } from "../../pure/fault-edit/grid.js";
import { drawHandle, lookOf, partAt } from "../../pure/fault-edit/handle.js";
import { durationText, secondsText } from "../../pure/format.js";
import { laneAction } from "../../pure/stage/tools.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { mayEdit } from "../../state/store.js";
import { wholeStrip } from "../../state/strip.js";
import { follower, NUDGE_HINT, nudgeOf } from "./input.js";

/** @import { Area, Part } from "../../pure/fault-edit/handle.js" */
/** @import { Drawing, Point } from "../../pure/timeline/types.js" */
/** @import { FaultHandle } from "../../pure/types.js" */
/** @import { Follower } from "../timeline/gestures.js" */
/** @import { Timeline } from "../timeline/timeline.js" */

/** @type {Record<Part, string>} */
const NAMES = { move: "Move", start: "Start of", end: "End of" };

export const laneEditorStyles = css`
  .handle {
    pointer-events: none;
  }
  .handle [role="slider"] {
    fill: transparent;
    outline-offset: -2px;
    pointer-events: all;
    cursor: ew-resize;
  }
  .handle :focus:not(:focus-visible) {
    outline: none;
  }
  .handle [role="slider"].move {
    cursor: grab;
  }
  .handle .twin {
    fill: transparent;
    pointer-events: all;
    cursor: ew-resize;
  }
  .overview .surface.adding {
    cursor: crosshair;
  }
  .hint {
    flex: none;
    padding-left: var(--gutter);
    overflow: hidden;
    color: var(--soft);
    font-size: 13px;
    line-height: 16px;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  @media print {
    .hint {
      display: none;
    }
  }
`;

export class LaneEditor {
  #host;
  /** @type {Area[]} */
  #areas = [];
  /** It stays while a fault is selected, so that the lanes do not move in a drag. */
  #hasHint = false;

  /** @param {Timeline} host */
  constructor(host) {
    this.#host = host;
  }

  get #editor() {
    return editorOf(this.#host.app);
  }

  get #isActive() {
    return this.#host.viewport.name === "overview" && mayEdit(this.#host.state);
  }

  /** Whether a drag along a replica's lane would add a fault. */
  get isAdding() {
    const { selection, run } = this.#host.state;
    return this.#isActive && laneAction(selection.tool, 0, run.frame?.replica_count ?? 0) !== null;
  }

  /** @param {number} width */
  handle(width) {
    const { session } = this.#host.state.faultEdit;
    const { drawing } = this.#host.viewport;
    this.#areas = [];
    // A failed download is reported by whatever else needs the engine.
    if (this.isAdding) this.#editor.prepare().catch(() => {});
    if (!session?.preview || !drawing || !this.#isActive) return nothing;
    const { fault, dragged, before } = session;
    const look = lookOf(session);
    const ghost = dragged && dragged !== "add" ? (before?.fault ?? null) : null;
    const { markup, areas } = drawHandle({ fault, look, ghost, dragged }, drawing, { width, colours: PAGE_COLOURS });
    this.#areas = areas;
    const area = (/** @type {Area} */ { part, left, right, top, bottom }) => {
      const [size, height] = [Math.max(0, right - left), bottom - top];
      // Only its first lane has tab stops.
      if (top !== areas[0].top) return svg`<rect class="twin" x=${left} y=${top} width=${size} height=${height} />`;
      const tick = part === "end" ? (fault.until ?? session.horizon) : fault.from;
      return svg`<rect class=${part} x=${left} y=${top} width=${size} height=${height} role="slider" tabindex="0"
        aria-label="${NAMES[part]} ${look.label}" aria-description=${NUDGE_HINT} aria-valuemin="1" aria-valuemax=${session.horizon}
        aria-valuenow=${tick} aria-valuetext=${spanText(fault)} @keydown=${(/** @type {KeyboardEvent} */ event) => this.#key(event, part, tick)} />`;
    };
    return html`<svg class="handle" role="group" aria-label="Selected fault"><g aria-hidden="true" .innerHTML=${markup}></g>${areas.map(area)}</svg>`;
  }

  /** @param {KeyboardEvent} event @param {Part} part @param {number} tick */
  #key(event, part, tick) {
    const ticks = nudgeOf(event);
    if (ticks !== 0) void this.#editor.set(part, tick + ticks, true);
    else if (event.key === "Delete") void this.#editor.remove();
  }

  /** Until the first edit in this tab. */
  hint() {
    const { state, app } = this.#host;
    const { session } = state.faultEdit;
    if (!session) {
      const hasFault = () => wholeStrip(app)?.faults.some(({ act }) => act !== null) ?? false;
      this.#hasHint = !state.run.branches.some(({ edit }) => edit) && hasFault();
    }
    if (!this.#hasHint || !this.#isActive) return nothing;
    return html`<p class="hint">${session ? "Drag the bar to move it, or a grip to resize it." : "Select a fault to move, resize or repeat it."}</p>`;
  }

  /** @param {Point} point */
  isOnHandle(point) {
    return partAt(this.#areas, point) !== undefined;
  }

  /** @param {Point} start @returns {Follower | null} null if this drag is a scrub */
  drag(start) {
    const { drawing } = this.#host.viewport;
    const { faultEdit, selection, run } = this.#host.state;
    if (!drawing || !this.#isActive) return null;
    const [part, fault] = [partAt(this.#areas, start), faultEdit.session?.fault];
    if (part && fault) return this.#dragHandle(part, fault, drawing, start);
    const id = drawing.lanes?.find(({ top, bottom }) => start.y >= top && start.y < bottom)?.id ?? null;
    const action = id === null ? null : laneAction(selection.tool, id, run.frame?.replica_count ?? 0);
    if (!action || start.x < drawing.xOf({ tick: 0, step: 0 })) return null;
    const axis = this.#axis(drawing, null);
    const anchor = snapped(drawing.positionAt(start.x).tick, axis);
    const drag = this.#editor.add(action, anchor);
    return drag ? follower(drag, (x) => snapped(drawing.positionAt(x).tick, { ...axis, origin: anchor })) : { move() {} };
  }

  /** @param {Part} part @param {FaultHandle} fault @param {Drawing} drawing @param {Point} start */
  #dragHandle(part, fault, drawing, start) {
    const axis = this.#axis(drawing, fault);
    const { from, to } = drawing.range;
    const length = lengthOf(fault);
    if (part === "end") axis.origin = fault.from;
    if (part === "move" && length !== null) axis.edges.push(...axis.edges.map((edge) => edge - length));
    const grabbed = part === "end" ? Math.min(to, fault.until ?? to) : fault.from;
    const valueAt = (/** @type {number} */ x) => {
      const tick = grabbed + (x - start.x) * axis.ticksPerPixel;
      return snapped(Math.min(to, Math.max(Math.min(from, grabbed), tick)), axis);
    };
    const drag = this.#editor.drag(part);
    return drag && follower(drag, valueAt);
  }

  /** @param {Drawing} drawing @param {FaultHandle | null} own @returns {Parameters<typeof snapped>[1]} */
  #axis({ range, xOf }, own) {
    const { session } = this.#host.state.faultEdit;
    const strip = session?.preview?.strip ?? wholeStrip(this.#host.app);
    const acts = [...(own?.acts ?? []), ...(session?.preview?.fault.acts ?? [])];
    const others = strip?.faults.filter(({ act }) => act !== null && !acts.includes(act)) ?? [];
    const [left, right] = [range.from, range.to].map((tick) => xOf({ tick, step: 0 }));
    return { edges: others.flatMap(({ from, until }) => [from, until ?? from]), origin: 0, ticksPerPixel: (range.to - range.from) / (right - left) };
  }
}

/** @param {FaultHandle} fault */
function spanText(fault) {
  const length = lengthOf(fault);
  if (!fault.has_length) return `at ${secondsText(fault.from)}`;
  return `from ${secondsText(fault.from)}, ${length === null ? "never ends" : `for ${durationText(length)}`}`;
}
