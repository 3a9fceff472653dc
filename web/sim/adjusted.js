/** The runs of a figure with `adjust`: the engine makes one for each value, and a poster replays them all at once. */

import { finerValues, gridValues, sliderGrid } from "../pure/fault-edit/grid.js";
import { LANE_COLUMNS } from "../pure/fault-edit/figure.js";
import { mergeLink, valueIn } from "../pure/link.js";

/** @import { AdjustOptions } from "../pure/fault-edit/adjust.js" */
/** @import { Adjusted, CurvePoint, Playground, RunEditor } from "../pure/types.js" */
/** @import { Glue } from "./engine.js" */

/**
 * Leaves out a value that the run's other settings do not allow.
 * @param {RunEditor} editor @param {string} adjust @param {number[]} values
 * @returns {(Adjusted & { value: number })[]}
 */
export function versionsAt(editor, adjust, values) {
  return values.flatMap((value) => {
    try {
      return { value, ...editor.adjusted(adjust, value) };
    } catch (error) {
      if (error instanceof WebAssembly.RuntimeError) throw error;
      return [];
    }
  });
}

/** @param {Adjusted} version */
export const linkOfVersion = ({ cluster, acts }) => mergeLink(cluster, { act: acts || null });

/** @param {Glue} glue @param {string} link @param {AdjustOptions} options @returns {import("../pure/fault-edit/figure.js").Adjusting} at the slider's start */
export function replayAdjusted(glue, link, { adjust, to, group }) {
  /** @template T @param {Adjusted} version @param {(run: Playground) => T} read */
  const replay = (version, read) => {
    const run = glue.Playground.preview(linkOfVersion(version));
    try {
      run.advance_ticks(to);
      const stop = run.memory_stop();
      if (stop) throw new Error(stop);
      return read(run);
    } finally {
      run.free();
    }
  };
  const editor = new glue.RunEditor(link);
  try {
    const slider = editor.slider(adjust, to);
    /** @type {CurvePoint[]} */
    const points = [];
    for (let values = gridValues(sliderGrid(slider)); values.length > 0; values = finerValues(points)) {
      for (const value of values) {
        const [version] = versionsAt(editor, adjust, [value]);
        points.push({ value, outcome: version ? replay(version, (run) => run.run_outcome(group)) : null });
      }
      points.sort((a, b) => a.value - b.value);
    }
    const own = editor.adjusted(adjust, slider.start);
    const position = { value: slider.start, fault: own.fault };
    const shown = replay(own, (run) => ({ outcome: run.run_outcome(group), strip: run.strip(0, to, LANE_COLUMNS) }));
    return { slider, points, seed: valueIn(own.cluster, "seed") ?? "", ...position, replay: { ...position, ...shown } };
  } finally {
    editor.free();
  }
}
