/** What one timeline shows: its level, its range and the latest drawing, and the actions that change them. */

import { comparePositions } from "../../pure/link.js";
import { gutterOf } from "../../pure/strip/bar.js";
import { hasPlayhead, shifted } from "../../pure/timeline/range.js";
import { fitted, following, LIMITS, zoomed } from "../../pure/timeline/zoom.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { endOf } from "../../state/scale.js";
import { liveOf, mayEdit } from "../../state/store.js";
import { LOAD_LEVEL } from "./levels.js";

/** @import { Level as LevelName } from "../../pure/routes.js" */
/** @import { Drawing, Form, Level, Range, Target } from "../../pure/timeline/types.js" */
/** @import { App } from "../panel.js" */

export class Viewport {
  /** Null while it is being downloaded. @type {Level | null} */
  level = null;
  /** Why the download failed. @type {unknown} */
  error = null;
  /** @type {Drawing | null} */
  drawing = null;

  #app;
  #onChange;
  #isFixed;
  #isDisposed = false;
  #width = 0;
  /** An embed can show several levels, of which the route has only one. @type {Range | null} */
  #ownRange = null;
  /** The route's request that the level is answering. @type {unknown} */
  #request = null;
  #position;
  #unsubscribe;

  /**
   * @param {App} app
   * @param {LevelName} name
   * @param {boolean} isFixed whether zooming stops at the level's limits
   * @param {() => void} onChange
   */
  constructor(app, name, isFixed, onChange) {
    this.name = name;
    this.#app = app;
    this.#isFixed = isFixed;
    this.#onChange = onChange;
    this.#position = app.store.state.run.shown;
    this.#unsubscribe = app.store.subscribe(() => this.#followPlayhead());
    void this.load();
  }

  async load() {
    this.error = null;
    try {
      const { Level } = await LOAD_LEVEL[this.name]();
      if (!this.#isDisposed) this.level ??= new Level(this.#app, this.#onChange);
    } catch (error) {
      this.error = error;
    }
    this.#onChange();
  }

  dispose() {
    this.#isDisposed = true;
    this.#unsubscribe();
    this.level?.dispose();
  }

  get #state() {
    return this.#app.store.state;
  }

  get #isRouted() {
    return this.#state.route.level === this.name;
  }

  get #end() {
    return this.name === "overview" ? endOf(this.#state) : liveOf(this.#state).tick;
  }

  get isOpening() {
    return this.#isRouted && this.#state.route.opening !== null;
  }

  /** Whether the visitor has looked at another time than the playhead's. */
  get isAway() {
    const { run, playback, selection } = this.#state;
    const isChosen = this.range !== null || (this.name === "executor" && selection.poll !== null);
    if (!this.drawing || !isChosen || playback.isPlaying || playback.figure) return false;
    return !hasPlayhead(this.drawing.range, run.shown.tick);
  }

  showPlayhead() {
    this.#app.store.selection.selectPoll(null);
    this.setRange(null);
  }

  /** The range that was asked for. Null follows the playhead. */
  get range() {
    return this.#isRouted ? this.#state.route.range : this.#ownRange;
  }

  /** @param {Range | null} range */
  setRange(range) {
    if (this.#isRouted) return this.#app.store.route.setRange(range);
    this.#ownRange = range;
    this.#onChange();
  }

  /** @param {Omit<Form, "range">} form */
  draw(form) {
    if (!this.level) return;
    this.#width = form.width;
    // Opening changes the state, which must not happen during a render.
    if (this.isOpening) queueMicrotask(() => this.#open());
    else this.drawing = this.level.draw({ ...form, range: fitted(this.name, this.range, this.#end) }) ?? this.drawing;
  }

  async #open() {
    const request = this.#state.route.opening;
    if (!request || request === this.#request || !this.#isRouted) return;
    this.#request = request;
    const range = await this.level?.open(request.span).catch(reportError);
    if (request === this.#state.route.opening && !this.#isDisposed) this.setRange(range ?? null);
  }

  #followPlayhead() {
    const { run, playback } = this.#state;
    const hasMoved = comparePositions(run.shown, this.#position) !== 0;
    this.#position = run.shown;
    const { range } = this;
    if (!hasMoved || !range || playback.figure) return;
    const next = following(range, { tick: run.shown.tick, end: this.#end, isPlaying: playback.isPlaying });
    if (next !== range) this.setRange(next);
  }

  /** Keeps Messages from following the playhead, so that nothing moves under the pointer. */
  hold() {
    if (this.range === null && this.drawing && this.name === "messages") this.setRange(this.drawing.range);
  }

  /** Opens a target's card. It pauses, and leaves the playhead where it is. @param {Target} target */
  press(target) {
    const { store, tools } = this.#app;
    tools.cancel();
    store.takeOver();
    this.hold();
    const select = () => (target.selection.kind === "none" ? store.notices.notify(`${target.text}.`) : store.selection.select(target.selection));
    if (target.act && mayEdit(store.state)) void editorOf(this.#app).open(target.act, select);
    else select();
  }

  /** @param {number} factor below 1 zooms in @param {number} [x] stays in place; by default, the playhead does */
  zoom(factor, x) {
    const { drawing, name } = this;
    if (!drawing || this.isOpening) return;
    const { store } = this.#app;
    const anchor = (x === undefined ? this.#state.run.shown : drawing.positionAt(x)).tick;
    const end = this.#end;
    const asked = fitted(name, this.range, end) ?? drawing.range;
    const { level, range } = zoomed(name, asked, { factor, anchor, end, drawn: drawing.range });
    // A playing run would leave the range at once.
    if (Number.isFinite(range.to)) store.takeOver();
    if (level === name) this.setRange(range);
    else if (!this.#isFixed) store.route.zoom(level, factor < 1 ? range : null);
  }

  /** Opens the next level on a target, or else zooms in. @param {Target | undefined} target @param {number} [x] */
  zoomInto(target, x) {
    const { finer } = LIMITS[this.name];
    if (target && finer && !this.#isFixed) this.#app.store.route.zoom(finer, target.span ?? null);
    else this.zoom(0.5, x);
  }

  /** @returns {(pixels: number) => void} moves the range by that much from where it is now */
  beginPan() {
    const { drawing } = this;
    if (!drawing) return () => {};
    const { from, to } = drawing.range;
    const ticksPerPixel = Math.max(1, to - from) / (this.#width - gutterOf(this.#width));
    return (pixels) => {
      const range = shifted(drawing.range, pixels * ticksPerPixel, Math.max(to, this.#end));
      if (range.from === (this.range?.from ?? from)) return;
      this.#app.store.takeOver();
      this.setRange(range);
    };
  }
}
