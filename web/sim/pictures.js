/** Reads a picture by replaying its run from tick 0, for posters. It needs no browser. */

import { groupNameOf } from "../pure/groups.js";
import { sourceOf as logSourceOf } from "../pure/logs/read.js";
import { PICTURES, readPicture } from "../pure/share/pictures.js";
import { withCacheFaults } from "./frames.js";

/** @import { PictureName, Scene, Source } from "../pure/share/pictures.js" */
/** @import { Playground } from "../pure/types.js" */

/**
 * @param {Playground} run at tick 0. It is freed
 * @param {PictureName} name
 * @param {Scene} scene
 * @param {string | null} group
 */
export function replayPicture(run, name, scene, group = null) {
  try {
    run.advance_ticks(PICTURES[name].plan(scene).tick);
    if (group !== null) run.select_group(group);
    return readPicture(name, scene, sourceOf(run));
  } finally {
    run.free();
  }
}

/** @param {import("./engine.js").Glue} glue @param {import("../pure/story/card-picture.js").Plan} plan */
export function replayCardPicture(glue, { links, tick, read }) {
  const runs = links.map((link) => new glue.Playground(link));
  try {
    for (const run of runs) run.advance_ticks(tick);
    return read(
      runs.map((run) => ({
        ...sourceOf(run),
        selectGroup: (name) => run.select_group(name),
        moments: (from, kinds, { allGroups }) => run.moments(from, 2 ** 31, kinds.join(), allGroups),
      })),
    );
  } finally {
    for (const run of runs) run.free();
  }
}

/** @param {Playground} run @returns {Source} */
export function sourceOf(run) {
  return {
    ...logSourceOf(run),
    frame: () => withCacheFaults(run.frame()),
    strip: (from, until, columns) => run.strip(from, until, columns),
    series: () => run.series(),
    sequence: (from, until, hasHeartbeats) => run.sequence(from, until, hasHeartbeats),
    latencyBreakdown: (event) => run.latency_breakdown(event),
    traceTick: () => run.trace_tick(),
    mainDecision: (first, end) => run.main_decision(first, end),
    events(from, max, groups) {
      const nameOf = (/** @type {number | null} */ id) => (id === null ? null : groupNameOf(groups, id));
      return run.events(from, max).map((row) => ({ ...row, group: nameOf(row.group) }));
    },
  };
}
