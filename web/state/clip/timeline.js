/** Gives each shot of a clip its picture of the timeline, from a second replay of the range. */

import { PICTURES, pageOf, painterOf, readPicture } from "../../pure/share/pictures.js";
import { eachTick } from "../../sim/replay.js";

/**
 * @import { PictureName } from "../../pure/share/pictures.js"
 * @import { IsWanted, OpenRun } from "../../sim/replay.js"
 * @import { Clip } from "./choices.js"
 * @import { Shot } from "./storyboard.js"
 */

/**
 * @param {Shot[]} shots changed in place. Their ticks must not go back, as those of a whole story can
 * @param {PictureName} name
 * @param {Clip} clip
 * @param {IsWanted} isWanted
 * @param {OpenRun} open
 */
export async function addTimeline(shots, name, { run, range }, isWanted, open) {
  const { plan, pageTicks, advances } = PICTURES[name];
  const sceneAt = (/** @type {number} */ tick) => {
    // One replay cannot trace a tick twice, so such pages must not overlap.
    const page = advances && pageTicks ? pageOf(range.from, tick, pageTicks) : range;
    return { tick, range: { from: page.from, to: Math.min(page.to, range.to) } };
  };
  const sim = await open(run.link, plan(sceneAt(range.from)).tick, isWanted);
  if (!sim) return;
  let read = { tick: -1, data: /** @type {unknown} */ (null) };
  const add = (/** @type {number} */ index) => {
    const { frame } = shots[index];
    const scene = sceneAt(frame.tick);
    const { tick } = plan(scene);
    if (tick !== read.tick) {
      sim.advanceTicks(Math.max(0, tick - sim.tick()));
      sim.selectGroup(frame.group);
      read = { tick, data: readPicture(name, scene, sim) };
    }
    shots[index].timeline = painterOf(name, scene, [read.data]);
    return true;
  };
  await eachTick(0, shots.length - 1, add, isWanted);
}
