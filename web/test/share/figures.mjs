/** Test support: proposes a figure as Share does, without a browser. */

import { readFile } from "node:fs/promises";
import { MOMENT_KINDS } from "../../pure/figure/events.js";
import { axisOf, defaultSteps, findFocus, posterStep } from "../../pure/figure/ranges.js";
import { storyOfSteps } from "../../pure/figure/steps.js";
import { renderPoster } from "../../sim/poster.js";
import { Engine } from "../../sim/engine.js";
import { replayRun } from "../../sim/replay.js";
import { recordSamples } from "../../state/editor/record.js";
import { dist } from "../../tools/server.mjs";
import "../sim/node-engine.mjs";

const parser = await import(`data:text/javascript;base64,${await readFile(`${dist}story-wasm.js`, "base64")}`);
parser.initSync({ module: await readFile(`${dist}story-wasm_bg.wasm`) });
export const parse = (markdown) => JSON.parse(parser.read_story(markdown));

export async function record(settings, script, shown) {
  const [link, axis] = [`v=1&${settings}&act=${script}`, { from: 1, to: 1400 }];
  const copyAt = (tick) => replayRun(link, tick, () => true);
  const source = { copyAt, acts: script.split("_"), from: axis.from, end: axis.to, group: "g0", cards: [], stops: "" };
  const { samples, sim } = await recordSamples(source, () => true);
  const recording = { settings, samples, axis, strip: sim.strip(axis.from, axis.to, 250), moments: sim.moments(0, MOMENT_KINDS) };
  const focus = await findFocus(recording, shown, copyAt);
  const engine = await Engine.make();
  const posterOf = (show, hide = "") => {
    const steps = defaultSteps(focus, show);
    const range = axisOf(focus, show, steps) ?? { from: steps[0].tick, to: steps.at(-1).tick };
    const at = steps[posterStep(recording, steps, show)].tick;
    const options = new URLSearchParams({ show, hide, ...range, at, width: 480, height: 400, theme: "light" });
    return engine.use((glue) => renderPoster(glue, { link, at: null, story: null }, options, ""));
  };
  /** @param {number} [step] from 1; by default the last */
  const stepOf = (show, hide, step) => {
    const steps = defaultSteps(focus, show);
    const story = parse(storyOfSteps(focus.recording, steps, "Figure"));
    const options = new URLSearchParams({ show, hide, steps: 1, step: step ?? steps.length, words: "no", width: 720 });
    return engine.use((glue) => renderPoster(glue, { link: story.link, at: null, story }, options, ""));
  };
  return { recording, posterOf, stepOf, focus };
}
