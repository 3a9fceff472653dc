/** Finds the milestone or action before or after the shown position, in a copy of the run. */

import { comparePositions, tickOf } from "../pure/link.js";
import { RunTooLarge } from "../sim/engine.js";
import { CHUNK_TICKS, ignoreTrap, inSlices } from "../sim/replay.js";
import { branchOf } from "./store.js";

/**
 * @import { Position } from "../pure/link.js"
 * @import { Milestone } from "../pure/types.js"
 * @import { Sim } from "../sim/engine.js"
 * @import { IsWanted } from "../sim/replay.js"
 * @import { App } from "./parts.js"
 * @typedef {{ at: Position, milestone: Milestone | null }} Step without a milestone, the actions of one tick
 * @typedef {{ copies: App["copies"], shown: Position, actTicks: number[], isWanted: IsWanted }} Search
 */

/** One simulated minute. */
const SEARCH_TICKS = 6000;

/**
 * @param {Pick<App, "store" | "copies">} app
 * @param {1 | -1} direction going back, the start of the run is a step
 * @returns {Promise<Step | "none" | "cancelled">} cancelled if the run moved meanwhile
 */
export async function findStep({ store, copies }, direction) {
  const { shown } = store.state.run;
  const branch = branchOf(store.state);
  if (!branch) return "cancelled";
  const isWanted = () => store.state.run.branch === branch.id && comparePositions(store.state.run.shown, shown) === 0;
  const find = direction > 0 ? nextStep : previousStep;
  const found = await find({ copies, shown, actTicks: branch.acts.map(tickOf), isWanted }).catch((error) => {
    if (error instanceof RunTooLarge) store.notices.notify(`Cannot look for a milestone: ${error.message}.`);
    return ignoreTrap(error);
  });
  return found ?? "cancelled";
}

/** @param {number} tick @returns {Step} */
const actionStep = (tick) => ({ at: { tick, step: 0 }, milestone: null });

/** @param {Sim} sim @param {number} from an event number @returns {Step[]} */
const milestoneSteps = (sim, from) => sim.milestones(from).map((milestone) => ({ at: { tick: milestone.row.tick, step: milestone.row.step }, milestone }));

/** @param {Search} search @returns {Promise<Step | "none" | null>} */
async function nextStep({ copies, shown, actTicks, isWanted }) {
  const sim = await copies.at(shown, isWanted);
  if (!sim) return null;
  const firstEvent = sim.eventCount();
  const actionTick = actTicks.find((tick) => tick > shown.tick) ?? Infinity;
  return inSlices(() => {
    const before = sim.tick();
    sim.advanceTicks(CHUNK_TICKS);
    const step = milestoneSteps(sim, firstEvent).find(({ at }) => comparePositions(at, shown) > 0);
    if (step && step.at.tick <= actionTick) return step;
    if (sim.tick() >= actionTick) return actionStep(actionTick);
    // Time stops in a simulator that has failed.
    return (sim.tick() === before || sim.tick() > shown.tick + SEARCH_TICKS) && "none";
  }, isWanted);
}

/** @param {Search} search @returns {Promise<Step | null>} */
async function previousStep({ copies, shown, actTicks, isWanted }) {
  const action = actionStep(actTicks.findLast((tick) => tick < shown.tick) ?? 0);
  let sim = await copies.at(shown, isWanted);
  while (sim) {
    const step = milestoneSteps(sim, 0).findLast(({ at }) => comparePositions(at, shown) < 0);
    if (step) return comparePositions(step.at, action.at) >= 0 ? step : action;
    // The engine retains only its latest events, so the search goes on from the oldest of them.
    const [oldest] = sim.events(0, 1, []);
    if (!oldest || oldest.number === 0 || oldest.tick <= action.at.tick) return action;
    sim = await copies.at(Math.min(oldest.tick, sim.tick() - 1), isWanted, sim);
  }
  return null;
}
