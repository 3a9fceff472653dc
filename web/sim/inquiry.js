/**
 * Answers questions about a run's past from copies of its memory checkpoints, so that the cost does not depend on how long the run is. The engine
 * decides which trials to run, and what they prove.
 */

import { actsAfter } from "../pure/link.js";
import { Engine } from "./engine.js";
import { CHUNK_TICKS, inSlices } from "./replay.js";

/**
 * @typedef {import("../pure/types.js").Playground} Playground
 * @typedef {import("./replay.js").IsWanted} IsWanted
 * @typedef {{ sim: import("./engine.js").Sim, lineage: import("./checkpoints.js").Ancestor[], acts: string[], isWanted: IsWanted }} Past
 */

/** @param {string} script */
const actsIn = (script) => (script === "" ? [] : script.split("_"));

/** @param {Past} past @param {import("./fork.js").Fork} fork @param {number} tick @param {string[]} acts @returns {Playground} at or before the tick */
function rewound({ sim, lineage }, fork, tick, acts) {
  const run = sim.restoreInto(fork, tick, lineage);
  run.plan(actsAfter(acts, run.tick()).join("_"));
  return run;
}

/** @param {Past} past @param {number} tick @returns {Promise<Playground | null>} a copy of the run at that tick; null if cancelled */
async function copyAt(past, tick) {
  const run = rewound(past, (await Engine.make()).fork(), tick, past.acts);
  return inSlices(() => {
    run.advance_ticks(Math.min(CHUNK_TICKS, tick - run.tick()));
    return run.tick() >= tick && run;
  }, past.isWanted);
}

/**
 * @param {Past} past
 * @param {number} from the outage's first tick
 * @param {number} tick by which it had ended
 * @param {(card: import("../pure/types.js").OutageCard | null) => void} report called with the facts, and again after each trial
 */
export async function proveOutage(past, from, tick, report) {
  const witness = await copyAt(past, tick);
  /** @type {number[]} */
  const results = [];
  /** @type {import("./fork.js").Fork | undefined} */
  let fork;
  while (witness && past.isWanted()) {
    const card = witness.outage_card(from, Uint32Array.from(results));
    report(card);
    if (!card?.trial) return;
    if (!fork || past.sim.isOutgrownBy(fork)) fork = (await Engine.make()).fork();
    const { removal, until, ticks, clients, group, salt } = card.trial;
    const run = rewound(past, fork, removal.start - 1, actsIn(removal.acts));
    run.begin_trial(from, until, ticks, Uint8Array.from(clients));
    run.configure_trial(group, removal.start, salt);
    const result = await inSlices(() => {
      const left = run.advance_trial();
      return left !== undefined && { left };
    }, past.isWanted);
    if (result) results.push(result.left);
  }
}

/**
 * @typedef {object} FoundFault
 * @property {import("../pure/types.js").StripFault | undefined} fault
 * @property {import("../pure/types.js").Removal | null} removal the run without it
 * @property {string | undefined} service throughput and latency before and during it
 */

/**
 * @param {Past} past
 * @param {number} id a fault of the strip
 * @param {number} tick by which it had ended
 * @returns {Promise<FoundFault | null>}
 */
export async function findFault(past, id, tick) {
  const run = await copyAt(past, tick);
  if (!run) return null;
  const removal = run.without_fault(id);
  const at = removal?.start ?? tick;
  const fault = run.strip(at, at, 1).faults.find((fault) => fault.id === id);
  return { fault, removal, service: run.service_during(id) };
}
