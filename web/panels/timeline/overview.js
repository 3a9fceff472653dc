/** The timeline's Overview: it gathers what `drawOverview` needs, and draws again only when some of that changes. */

import { html, nothing } from "lit";
import { gutterOf } from "../../pure/strip/bar.js";
import { drawOverview, lanesHeight, overviewHeight } from "../../pure/strip/draw.js";
import { KEY_HEIGHT } from "../../pure/strip/key.js";
import { outageRows } from "../../pure/strip/outages.js";
import { editWindow, windowStart, windowTicks } from "../../pure/strip/time.js";
import { CloseUp, completeStrip, wholeSeries } from "../../state/analysis/overview.js";
import { endOf } from "../../state/scale.js";
import { liveOf, mayEdit, openCard } from "../../state/store.js";
import { wholeStrip, windowStrip } from "../../state/strip.js";
import { followedTicks, violationTicks } from "./slider.js";

/** @import { Run } from "../../pure/strip/draw.js" */
/** @import { Drawing, Form, Range } from "../../pure/timeline/types.js" */
/** @import { Session } from "../../state/slices/fault-edit.js" */
/** @import { App } from "../panel.js" */

/** The wanted height of a lane, and the share of the window's height that all lanes aim for. */
const LANE = { min: 14, max: 26, share: 0.19 };

export class Level {
  #app;
  #onChange;
  #closeUp;
  #hasCharts = false;
  /** The most that the edited run has needed. */
  #outageRows = 0;
  /** @type {Drawing | null} */
  #drawing = null;
  /** @type {unknown[]} */
  #inputs = [];

  /** @param {App} app @param {() => void} onChange */
  constructor(app, onChange) {
    this.#app = app;
    this.#onChange = onChange;
    this.#closeUp = new CloseUp(app, onChange);
  }

  /** @param {Form} form @returns {Drawing | null} */
  draw(form) {
    const { state } = this.#app.store;
    const { branches, branch, beside } = state.run;
    const { width, height, colours } = form;
    this.#hasCharts = Boolean(form.charts);
    if (width <= gutterOf(width)) return this.#drawing;
    const { session } = state.faultEdit;
    if (session && !session.failure) return this.#drawEdited(session, form);
    this.#outageRows = 0;
    void completeStrip(this.#app, this.#onChange);
    const range = form.range ?? this.#window(width);
    const columns = Math.ceil(width / 2);
    const runs = this.#runs((source) => windowStrip(source, range.from, range.to, columns));
    // The second run seeks whenever the first one moves.
    if (beside?.app.commands.isRunning) void beside.app.commands.idle().then(this.#onChange);
    if (!runs) return this.#drawing;
    if (form.range) runs[0].strip = this.#closeUp.strip(range, columns) ?? runs[0].strip;
    const live = liveOf(state).tick;
    const followed = followedTicks(state);
    const selected = openCard(state) === null ? undefined : state.selection.target;
    const ofRuns = [runs.length, ...runs.flatMap(Object.values)];
    const inputs = [width, height, range.from, range.to, live, branches, followed.join(), selected, mayEdit(state), ...ofRuns];
    if (this.#isDrawn(inputs)) return this.#drawing;
    // The preview of an edit reaches beyond what has been played.
    const violations = [...new Set([runs[0].whole?.violation ?? [], violationTicks(state)].flat())];
    runs[0] = { ...runs[0], live, branch, violations, followed, ...(mayEdit(state) && { edited: [] }) };
    this.#drawing = drawOverview({ runs, range }, { width, height, colours, selected });
    return this.#drawing;
  }

  /** Draws the preview of an edit. The axis and the lanes stay where they are in a drag. @param {Session} session @param {Form} form */
  #drawEdited({ preview, fault, horizon, dragged }, { width, height, colours, range: chosen }) {
    if (!preview) return this.#drawing;
    const { state } = this.#app.store;
    const { strip } = preview;
    const previous = this.#drawing?.range;
    const range = (dragged && previous) || chosen || editWindow(fault, horizon, windowTicks(width), previous);
    const series = this.#hasCharts ? wholeSeries(this.#app, state.playback.isPlaying) : undefined;
    if (this.#isDrawn([width, height, range.from, range.to, preview, state.run.branch, series, dragged])) return this.#drawing;
    if (!dragged) this.#outageRows = Math.max(this.#outageRows, outageRows(strip));
    const violations = strip.violation === null ? [] : [strip.violation];
    const rows = this.#outageRows || outageRows(strip);
    const run = { strip, series, rows, branch: state.run.branch, violations, edited: preview.fault.acts };
    this.#drawing = drawOverview({ runs: [run], range }, { width, height, colours });
    return this.#drawing;
  }

  /** Notes them for the next call. @param {unknown[]} inputs */
  #isDrawn(inputs) {
    const known = this.#inputs;
    this.#inputs = inputs;
    return inputs.length === known.length && inputs.every((value, index) => value === known[index]);
  }

  /** @param {Range | null} span */
  async open(span) {
    return span;
  }

  wantedHeight() {
    const runs = this.#runs(wholeStrip);
    const lanes = 2 + (this.#app.store.state.run.frame?.replica_count ?? 1);
    // A phone has room for the charts only above the thinnest lanes.
    const room = innerHeight * (this.#hasCharts && innerWidth < 600 ? 0 : LANE.share);
    const share = room / lanes / (runs?.length ?? 1);
    const lane = Math.max(LANE.min, Math.min(LANE.max, Math.floor(share)));
    return KEY_HEIGHT + (runs ? overviewHeight(runs, lane) : lanesHeight(lanes, lane));
  }

  controls() {
    const showLatency = () => this.#app.store.selection.select({ kind: "latency" });
    return this.#hasCharts ? html`<button class="quiet" @click=${showLatency}>Percentiles</button>` : nothing;
  }

  dispose() {
    this.#closeUp.cancel();
  }

  /** @param {number} width @returns {Range} the part of the run around the playhead */
  #window(width) {
    const { state } = this.#app.store;
    const [end, length] = [endOf(state), windowTicks(width)];
    // Charts are for seeing trends.
    if (end <= length || this.#hasCharts) return { from: 0, to: end };
    const run = { end, live: liveOf(state).tick, shown: state.run.shown.tick };
    const from = windowStart(run, length, this.#drawing?.range.from ?? 0);
    return { from, to: from + length };
  }

  /** @param {typeof wholeStrip} read @returns {Run[] | null} null until each run has been read once */
  #runs(read) {
    const { run, playback } = this.#app.store.state;
    const sources = run.beside ? [this.#app, run.beside.app] : [this.#app];
    const runs = sources.flatMap((source, index) => {
      const [whole, strip] = [wholeStrip(source), read(source)];
      if (!whole || !strip) return [];
      const series = this.#hasCharts ? wholeSeries(source, playback.isPlaying) : undefined;
      // The whole run decides the rows, so that scrubbing does not move the lanes.
      return { strip, whole, series, rows: outageRows(whole), name: run.beside?.names[index] };
    });
    return runs.length === sources.length ? runs : null;
  }
}
