/** Test support: proposes a figure as Share does, without a browser. */

import { readFile } from "node:fs/promises";
import { axisOf, defaultSteps, posterStep } from "../../pure/figure/ranges.js";
import { storyOfSteps } from "../../pure/figure/steps.js";
import { renderPoster } from "../../sim/poster.js";
import { Engine } from "../../sim/engine.js";
import { replayRun } from "../../sim/replay.js";
import { recordFigure } from "../../state/editor/figure-recording.js";
import { dist } from "../../tools/server.mjs";
import "../sim/node-engine.mjs";

const parser = await import(`data:text/javascript;base64,${await readFile(`${dist}story-wasm.js`, "base64")}`);
parser.initSync({ module: await readFile(`${dist}story-wasm_bg.wasm`) });
export const parse = (markdown) => JSON.parse(parser.read_story(markdown));

export async function record(settings, script, shown, question = "run") {
  const link = `v=1&${settings}${script && `&act=${script}`}`;
  const copyAt = (tick) => replayRun(link, tick, () => true);
  const { groups, group } = (await copyAt(shown)).frame();
  const source = { link, settings, copyAt, shown, live: shown, groups, group, isGroupChosen: false, question, kept: [] };
  const recording = await recordFigure(source, () => true);
  const engine = await Engine.make();
  const posterOf = (show, hide = "") => {
    const steps = defaultSteps(recording, show);
    const range = axisOf(recording, show, steps) ?? { from: steps[0].tick, to: steps.at(-1).tick };
    const at = steps[posterStep(recording, steps, show)].tick;
    const options = new URLSearchParams({ show, hide, ...range, at, width: 480, height: 400, theme: "light" });
    return engine.use((glue) => renderPoster(glue, { link, at: null, story: null }, options, ""));
  };
  /** @param {number} [step] from 1; by default the last */
  const stepOf = (show, hide, step) => {
    const steps = defaultSteps(recording, show);
    const story = parse(storyOfSteps(recording, steps, "Figure", show));
    const options = new URLSearchParams({ show, hide, steps: 1, step: step ?? steps.length, words: "no", width: 720 });
    const axis = axisOf(recording, show, steps);
    if (axis) options.set("from", axis.from);
    return engine.use((glue) => renderPoster(glue, { link: story.link, at: null, story }, options, ""));
  };
  return { recording, posterOf, stepOf };
}
