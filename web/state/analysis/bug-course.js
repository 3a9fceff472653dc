/** Plays a run that “Plant a bug” found, and collects the moments that its replay is written from. */

import { COURSE_KINDS, Course } from "../../pure/bugs/course.js";
import { replayTo, startRun } from "../../sim/replay.js";

/** @import { Moment } from "../../pure/types.js" */

const BRANCH = 0;
const LINEAGE = [{ branch: BRANCH, until: Infinity }];

/** @param {string} link @param {number} ticks @param {() => boolean} isWanted @returns {Promise<Course | null>} null if cancelled */
export async function playCourse(link, ticks, isWanted = () => true) {
  const sim = await startRun(link);
  /** @type {Moment[]} */
  const moments = [];
  let nextEvent = 0;
  const collect = () => {
    moments.push(...sim.moments(nextEvent, COURSE_KINDS));
    nextEvent = sim.eventCount();
    sim.maybeCheckpoint(sim.tick(), BRANCH);
  };
  collect();
  if (!(await replayTo(sim, ticks, isWanted, collect))) return null;
  return new Course(moments, ticks, (tick) => {
    if (tick < sim.tick()) sim.restore(tick, LINEAGE);
    sim.advanceTicks(tick - sim.tick());
    return sim;
  });
}
