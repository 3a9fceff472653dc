/** Finds out what the card of an outage, a fault or a view says, from copies of the run, and opens the run without a fault. */

import { actsAfter, actsIn } from "../../pure/link.js";
import { viewsOf } from "../../pure/strip/spans.js";
import { EngineTrap, RunTooLarge } from "../../sim/engine.js";
import { inSlices } from "../../sim/replay.js";
import { liveOf } from "../store.js";

/**
 * @typedef {import("../parts.js").App} App
 * @typedef {import("../../pure/types.js").Removal} Removal
 * @typedef {import("../../sim/engine.js").Sim} Sim
 * @typedef {object} Findings
 * @property {import("../../pure/types.js").OutageCard | null} [outage] null if the run has no such outage
 * @property {import("../../pure/types.js").StripFault | undefined} [fault]
 * @property {Removal | null} [removal] the run without that fault
 * @property {import("../../pure/types.js").FaultHandle | null} [handle] null unless it is the visitor's
 * @property {string | undefined} [service] throughput and latency before and during that fault
 * @property {import("../../pure/strip/spans.js").ViewChange | null} [change] null if the run has no such view
 * @property {import("../../pure/types.js").Moment[]} [steps] of that view change
 * @property {string} [failure] why a replay gave no result, as a sentence
 */

/**
 * @param {App} app
 * @param {import("../../pure/strip/spans.js").Inspected} inspected
 * @param {() => boolean} isWanted
 * @param {(findings: Findings) => void} report
 */
export async function inquire({ copies }, { kind, id, tick }, isWanted, report) {
  try {
    const run = await copies.at(tick, isWanted);
    if (!run) return;
    if (kind === "outage") await proveOutage(copies, run, id, isWanted, report);
    else report(kind === "view" ? findView(run, id) : findFault(run, id));
  } catch (error) {
    if (!(error instanceof EngineTrap)) throw error;
    const isTooLarge = error instanceof RunTooLarge;
    const failure = isTooLarge ? `No details are available: ${error.message}.` : "The engine crashed in a replay.";
    if (isWanted()) report({ failure });
  }
}

/** @param {Sim} run after the fault @param {number} id a fault of the strip @returns {Findings} */
function findFault(run, id) {
  const removal = run.withoutFault(id);
  const at = removal?.start ?? run.tick();
  const fault = run.strip(at, at, 1).faults.find((fault) => fault.id === id);
  return { fault, removal, service: run.serviceDuring(id), handle: fault?.act ? run.faultNamed(fault.act) : null };
}

/** @param {Sim} run after the view change @param {number} view @returns {Findings} */
function findView(run, view) {
  const now = run.tick();
  const change = viewsOf(run.strip(0, now, now)).get(view) ?? null;
  if (!change) return { change };
  const moments = run.moments(0, ["timeout", "view-change", "merge", "start-view"]);
  // A vote names the view that it leaves, and is repeated until it has a quorum.
  const votes = moments.filter((moment) => moment.kind === "timeout" && moment.view === view - 1 && moment.tick <= change.from);
  const lastVotes = new Map(votes.map((vote) => [vote.replica, vote]));
  const own = moments.filter((moment) => moment.kind !== "timeout" && moment.view === view);
  const firsts = own.filter((moment) => moment === own.find(({ kind }) => kind === moment.kind));
  return { change, steps: [...lastVotes.values(), ...firsts].sort((a, b) => a.number - b.number) };
}

/**
 * The engine decides which trials to run, and what they prove.
 * @param {App["copies"]} copies
 * @param {Sim} run after the outage
 * @param {number} from the outage's first tick
 * @param {() => boolean} isWanted
 * @param {(findings: Findings) => void} report called with the facts, and again after each trial
 */
async function proveOutage(copies, run, from, isWanted, report) {
  /** @type {number[]} */
  const results = [];
  /** @type {Sim | null} */
  let copy = null;
  while (isWanted()) {
    const outage = run.outageCard(from, results);
    report({ outage });
    if (!outage?.trial) return;
    const { removal } = outage.trial;
    copy = await copies.at(removal.start - 1, isWanted, copy);
    if (!copy) return;
    copy.plan(actsAfter(actsIn(removal.acts), copy.tick()));
    const advance = copy.beginTrial(outage.trial);
    const result = await inSlices(() => {
      const left = advance();
      return left !== undefined && { left };
    }, isWanted);
    if (result) results.push(result.left);
  }
}

/** Shows the group in which clients waited, unless it has been deleted. @param {App} app @param {number} id */
export function showOutageGroup({ store, now }, id) {
  const { frame } = store.state.run;
  const group = frame?.groups.find((group) => group.id === id);
  if (group && group.name !== frame?.group) now.showGroup(group.name);
}

/** @param {Removal} removal */
const nameOf = ({ label }) => `Without “${label}”`;

/** Plays the run beside the same one without the faults. @param {App} app @param {Removal} removal */
export function watchBoth({ store, beside }, removal) {
  store.selection.inspect(null);
  return beside.openVariant(removal.acts, nameOf(removal), removal.start);
}

/** Opens the run without the faults as a branch, at the same length. @param {App} app @param {Removal} removal */
export function removeFault({ store, commands }, removal) {
  const { branch } = store.state.run;
  const acts = actsIn(removal.acts);
  store.selection.inspect(null);
  const continuation = { parent: branch, at: { tick: removal.start - 1, step: 0 }, acts, name: nameOf(removal) };
  const end = { tick: liveOf(store.state).tick, step: 0 };
  return commands.send("edit", ({ actions }) => actions.continueWith(continuation, end));
}
