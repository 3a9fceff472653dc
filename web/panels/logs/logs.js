/** Fills its box with the Logs, View change or Disks picture, under targets that a screen reader reads as a table. */

import { html, nothing, svg } from "lit";
import { followedOp } from "../../pure/analysis/history.js";
import { focusOf } from "../../pure/logs/brief.js";
import { drawLogs } from "../../pure/logs/picture.js";
import { readLogs } from "../../pure/logs/read.js";
import { isAboutOp } from "../../pure/message-kinds.js";
import { mentionsOf } from "../../pure/stage/mentions.js";
import { NO_MARKS } from "../../pure/story/marks.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import { branchOf, tableChoice } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { shownCue, shownMarks } from "../stage/pointing.js";
import { controls, controlsWidth, showOps } from "./controls.js";
import { logsStyles } from "./styles.js";

/** @import { Drawing, LogsData, Target } from "../../pure/logs/types.js" */
/** @import { State } from "../panel.js" */
/** @typedef {{ row: number, column: number }} Place */

const COLOURS = { ...PAGE_COLOURS, faint: "var(--soft)", ok: "var(--ok)", quorum: "var(--quorum)" };

/** @type {Record<string, [rows: number, columns: number]>} */
const ARROWS = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] };

/** The description of a target covers about this much of the picture's lower edge. */
const DESCRIPTION_HEIGHT = 40;

/** @param {Target | undefined} target @returns {number | null} its op, unless it is a fold or no tile */
const opOf = (target) => (target?.span && target.span.from === target.span.through ? target.span.from : null);

/** @param {Readonly<State>} state */
const isQuizOpen = ({ story: { caption } }) => Boolean(caption?.told.answers.length) && caption?.told.chosen === null;

/** @param {Event} event @returns {Place | null} */
function placeOf({ target }) {
  const { row, column } = /** @type {SVGElement} */ (target).dataset;
  return row === undefined ? null : { row: Number(row), column: Number(column) };
}

/** @param {Readonly<State>} state @returns {number | null} the op that is pointed at, or that the selection is about */
function litOp(state) {
  const { target, lit } = state.selection;
  const packet = target.kind === "packet" && state.run.packets.find(({ key }) => key === target.key);
  return lit ?? (packet && isAboutOp(packet.kind) ? packet.op : followedOp(state));
}

/** @param {State["selection"]["target"]} selection @param {Target} target @param {number} column */
function isSelected(selection, target, column) {
  if (selection.kind === "replicas") return column === 0 && selection.ids.includes(target.replica ?? -1);
  return selection.kind === "entry" && selection.op === opOf(target) && selection.replica === target.replica;
}

export class Logs extends Panel {
  /** @override */
  static styles = [shared, logsStyles];

  /** @override */
  static properties = { ...Panel.properties, divergence: { attribute: false }, switched: { type: Boolean } };

  #size = { width: 0, height: 0 };
  #resize = new ResizeObserver(([{ contentRect }]) => {
    this.#size = { width: Math.floor(contentRect.width), height: Math.floor(contentRect.height) };
    this.requestUpdate();
  });
  /** It stays while the run is seeking. @type {{ inputs: unknown[], data: LogsData, drawing: Drawing } | null} */
  #shown = null;
  /** The most that this run has needed at this width, so that the layout does not move back and forth. */
  #tallest = { key: "", height: 0 };
  /** The one target in the tab order. @type {Place} */
  #tabStop = { row: 0, column: Number.POSITIVE_INFINITY };
  /** @type {Place | null} */
  #pointed = null;
  /** The op that this element has lit. @type {number | null} */
  #lit = null;

  constructor() {
    super();
    /** The first op that differs from the run beside this one. @type {number | null} */
    this.divergence = null;
    /** Whether the screen has its own switch between Logs and Disks. */
    this.switched = false;
  }

  /** @override */
  get restMs() {
    return 110;
  }

  /** @override */
  get isTable() {
    return true;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...this.#inputs(state), state.selection.target, state.selection.lit];
  }

  /** What the drawing depends on. @param {Readonly<State>} state */
  #inputs(state) {
    return [
      state.run.frame,
      JSON.stringify(tableChoice(state)),
      followedOp(state),
      isQuizOpen(state),
      JSON.stringify([shownMarks(state), shownCue(state)?.card]),
    ];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    void this.updateComplete.then(() => {
      const scroller = this.renderRoot.querySelector(".scroller");
      if (scroller && this.isConnected) this.#resize.observe(scroller);
    });
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    this.#point(null);
  }

  /** @override */
  willUpdate() {
    const { app, state, divergence, switched } = this;
    const isHeld = this.#shown?.data.mode === "logs" && this.renderRoot.querySelector("rect:focus-visible") !== null;
    const inputs = [...this.#inputs(state), this.#size, divergence, switched];
    const isCurrent = inputs.every((input, index) => input === this.#shown?.inputs[index]);
    if (isCurrent || !state.run.frame || this.#size.width === 0) return;
    const named = mentionsOf(shownMarks(state) ?? NO_MARKS, state.run.frame).ops;
    const focus = { op: followedOp(state), named, divergence, hidesRecovery: isQuizOpen(state), isHeld, ...focusOf(shownCue(state)) };
    const read = readLogs(app.now, state.run.frame, tableChoice(state), focus);
    const data = read ?? this.#shown?.data;
    if (!data) return;
    const drawing = drawLogs(data, { ...this.#size, colours: COLOURS, inset: data.focus.isBrief ? 0 : controlsWidth(switched) });
    this.#shown = { inputs: read ? inputs : [], data, drawing };
    this.#grow(drawing.wantedHeight);
  }

  /** @param {number} height */
  #grow(height) {
    const key = `${branchOf(this.state)?.run} ${innerWidth}`;
    if (key === this.#tallest.key && height <= this.#tallest.height) return;
    this.#tallest = { key, height };
    // Resizing this element inside its observer's callback would be reported as a loop.
    requestAnimationFrame(() => this.style.setProperty("--tallest", `${height}px`));
  }

  /** @override */
  render() {
    const pointed = this.#targetAt(this.#pointed);
    const rowsEnd = this.#shown?.drawing.targets.at(-1)?.[0].bottom ?? 0;
    const side = rowsEnd > this.#size.height - DESCRIPTION_HEIGHT ? "above" : "";
    return html`<div class="scroller">${this.#shown ? this.#picture(this.#shown) : nothing}</div>
      ${pointed ? html`<p class="description ${side}" aria-hidden="true">${pointed.text}</p>` : nothing}`;
  }

  /** @param {{ data: LogsData, drawing: Drawing }} shown */
  #picture({ data, drawing: { markup, height, name, targets, columns, notes } }) {
    const point = (/** @type {Event} */ event) => this.#point(placeOf(event));
    const leave = () => this.#point(null);
    return html`${data.focus.isBrief ? nothing : controls(this.app, data, columns, this.switched)}
      <svg class="drawing" width="100%" height=${height} aria-hidden="true" .innerHTML=${markup}></svg>
      <div ?hidden=${targets.length === 0} @click=${this.#press} @keydown=${this.#onKeydown}
        @pointerover=${point} @pointerleave=${leave} @focusin=${point} @focusout=${leave}>
        <svg class="targets" width="100%" height=${height} role="table" aria-label=${name}>
          ${targets.map((cells, row) => this.#row(cells, row))}
        </svg>
      </div>
      <div class="notes unseen">${notes.map((note) => html`<p>${note}</p>`)}</div>`;
  }

  /** @param {Target[]} targets @param {number} row */
  #row(targets, row) {
    const tabStop = this.#targetAt(this.#nearest(this.#tabStop));
    const lit = litOp(this.state);
    const cells = targets.map((target, column) => {
      const { left, right, top, bottom, text, disc } = target;
      const ring = disc && svg`<circle aria-hidden="true" cx=${disc.x} cy=${disc.y} r=${disc.radius} />`;
      const op = opOf(target);
      return svg`<rect role=${column === 0 ? "rowheader" : "cell"} aria-label=${text}
        aria-current=${isSelected(this.state.selection.target, target, column) || nothing}
        class=${op !== null && op === lit ? "lit" : ""} tabindex=${target === tabStop ? 0 : -1}
        data-row=${row} data-column=${column} data-op=${op ?? nothing}
        x=${left - 1.5} y=${top - 1.5} width=${right - left + 3} height=${bottom - top + 3} rx="6"/>${ring}`;
    });
    return svg`<g role="row">${cells}</g>`;
  }

  /** @param {Place | null} place */
  #targetAt(place) {
    return place ? this.#shown?.drawing.targets[place.row]?.[place.column] : undefined;
  }

  /** @param {Place} wanted @returns {Place} */
  #nearest(wanted) {
    const targets = this.#shown?.drawing.targets ?? [];
    const row = Math.max(0, Math.min(wanted.row, targets.length - 1));
    return { row, column: Math.max(0, Math.min(wanted.column, (targets[row]?.length ?? 0) - 1)) };
  }

  /**
   * Describes a target, and lights its op everywhere. What another panel has lit stays lit.
   * @param {Place | null} place
   */
  #point(place) {
    const op = opOf(this.#targetAt(place));
    if (op !== null || this.#lit === this.state.selection.lit) this.app.store.selection.light(op);
    this.#lit = op;
    this.#pointed = place;
    this.requestUpdate();
  }

  /** @param {Event} event */
  #press(event) {
    const target = this.#targetAt(placeOf(event));
    if (!target) return;
    const { selection } = this.app.store;
    const op = opOf(target);
    if (op !== null) selection.selectEntry(target.replica, op);
    else if (target.span) showOps(this.app, target.span.from, this.#shown?.drawing.columns ?? []);
    else if (target.replica !== null) selection.selectReplicas([target.replica]);
  }

  /** @param {KeyboardEvent} event */
  #onKeydown(event) {
    const [place, step] = [placeOf(event), ARROWS[event.key]];
    const isPress = event.key === "Enter" || event.key === " ";
    if (!place || event.shiftKey || event.altKey || !(step || isPress)) return;
    event.preventDefault();
    event.stopPropagation();
    if (isPress) this.#press(event);
    else this.#focus(this.#nearest({ row: place.row + step[0], column: place.column + step[1] }));
  }

  /** @param {Place} place */
  #focus(place) {
    this.#tabStop = place;
    const target = this.renderRoot.querySelector(`[data-row="${place.row}"][data-column="${place.column}"]`);
    if (target instanceof SVGElement) target.focus();
  }
}

customElements.define("vsr-logs", Logs);
