/** The state of a figure with `adjust`: its slider's value, the latest replay of that value, and the curve. */

import { LANE_COLUMNS } from "../../pure/fault-edit/figure.js";
import { gridValues, sliderGrid } from "../../pure/fault-edit/grid.js";
import { mergeLink, valueIn } from "../../pure/link.js";
import { outageRows } from "../../pure/strip/outages.js";
import { linkOfVersion, versionsAt } from "../../sim/adjusted.js";
import { runMemoryLimit } from "../../sim/engine.js";
import { Previewer } from "../../sim/previewer.js";
import { RunEdits } from "../../sim/run-edits.js";
import { messageOf } from "../errors.js";
import { CurveJob } from "./curve.js";

/** @import { AdjustOptions } from "../../pure/fault-edit/adjust.js" */
/** @import { Adjusting, Replay } from "../../pure/fault-edit/figure.js" */
/** @import { Adjusted, FigureSlider } from "../../pure/types.js" */

export class AdjustedRun {
  /** Why there is no figure. */
  error = "";

  #link;
  #options;
  #onChange;
  #previewer = new Previewer();
  #curve;
  #isClosed = false;
  #isReplaying = false;
  /** @type {{ edits: RunEdits, slider: FigureSlider, shared: number } | null} */
  #opened = null;
  /** At the slider's value. @type {(Adjusted & { value: number }) | null} */
  #version = null;
  /** @type {Replay | null} */
  #replay = null;
  #rows = 1;

  /** @param {string} link @param {AdjustOptions} options @param {() => void} onChange @param {import("../../sim/jobs.js").WorkerPool} [pool] */
  constructor(link, options, onChange, pool) {
    this.#link = link;
    this.#options = options;
    this.#onChange = onChange;
    this.#curve = new CurveJob(() => (this.#curve.error ? this.#fail(this.#curve.error) : onChange()), pool);
    this.#open().catch(this.#fail);
  }

  /** @returns {Adjusting | null} null until its first replay has ended */
  get shown() {
    const [opened, version, replay] = [this.#opened, this.#version, this.#replay];
    if (!opened || !version || !replay) return null;
    const { value, fault, cluster } = version;
    return { slider: opened.slider, seed: valueIn(cluster, "seed") ?? "", value, fault, replay, points: this.#curve.points, rows: this.#rows };
  }

  /** Whether it has not yet drawn its first replay and its whole curve. */
  get isBusy() {
    return !this.error && (this.#replay === null || this.#curve.isBusy);
  }

  /** The run at the slider's value, at its last tick. */
  get link() {
    return this.#version ? mergeLink(linkOfVersion(this.#version), { at: String(this.#options.to) }) : "";
  }

  async #open() {
    const { adjust, to, group } = this.#options;
    const edits = await RunEdits.make();
    if (this.#isClosed) return;
    const slider = edits.edit(this.#link, (editor) => editor.slider(adjust, to));
    const versions = (/** @type {number[]} */ values) => edits.edit(this.#link, (editor) => versionsAt(editor, adjust, values));
    const ends = versions([slider.min, slider.max]);
    const shared = Math.min(to, ...ends.map((version) => version.shared ?? to));
    this.#opened = { edits, slider, shared };
    this.moveTo(slider.start);
    const plan = (/** @type {number[]} */ values) => ({
      shared,
      horizon: to,
      group,
      variants: versions(values).map(({ value, cluster, acts }) => ({ value, cluster, acts })),
    });
    this.#curve.want({ key: adjust, values: gridValues(sliderGrid(slider)), plan });
  }

  /** Moves the slider as far as its range allows. @param {number} wanted */
  moveTo(wanted) {
    if (!this.#opened || this.#isClosed) return;
    const { edits, slider } = this.#opened;
    const value = Math.min(slider.max, Math.max(slider.min, wanted));
    if (value === this.#version?.value) return;
    this.#version = edits.edit(this.#link, (editor) => versionsAt(editor, this.#options.adjust, [value]))[0] ?? this.#version;
    this.#onChange();
    this.#follow(this.#opened.shared).catch(this.#fail);
  }

  /** Finishes each replay that it begins, and skips the values that came meanwhile. @param {number} shared */
  async #follow(shared) {
    if (this.#isReplaying) return;
    this.#isReplaying = true;
    const { to: horizon, group } = this.#options;
    while (this.#version && this.#version.value !== this.#replay?.value) {
      const { value, cluster, acts, fault } = this.#version;
      const [variants, lanes] = [[{ value, cluster, acts }], { columns: LANE_COLUMNS, acts: [] }];
      const result = await this.#previewer.replay({ kind: "variants", mebibytes: runMemoryLimit(), shared, horizon, group, variants, lanes });
      if (!result?.strip) return;
      this.#replay = { value, fault, strip: result.strip, outcome: result.outcome };
      this.#rows = Math.max(this.#rows, outageRows(result.strip));
      this.#onChange();
    }
    this.#isReplaying = false;
  }

  #fail = (/** @type {unknown} */ error) => {
    if (this.#isClosed) return;
    this.error = messageOf(error);
    this.close();
    this.#onChange();
  };

  close() {
    this.#isClosed = true;
    this.#previewer.close();
    this.#curve.cancel();
  }
}
