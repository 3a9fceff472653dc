/** Finds out what the card of an outage or a fault says, by replay, and opens the run without a fault. */

import { findFault, proveOutage } from "../../sim/inquiry.js";
import { lineageOf } from "../branches.js";
import { branchOf, liveOf } from "../store.js";

/**
 * @typedef {import("../parts.js").App} App
 * @typedef {import("../../pure/types.js").Removal} Removal
 * @typedef {object} Findings
 * @property {import("../../pure/types.js").OutageCard | null} [outage] null if the run has no such outage
 * @property {import("../../pure/types.js").StripFault | undefined} [fault]
 * @property {Removal | null} [removal] the run without that fault
 * @property {string | undefined} [service] throughput and latency before and during that fault
 * @property {boolean} [hasFailed] the engine crashed in a replay
 */

/**
 * @param {App} app
 * @param {import("../../pure/strip/spans.js").Inspected} inspected
 * @param {() => boolean} isWanted
 * @param {(findings: Findings) => void} report
 */
export async function inquire({ store, now }, { kind, id, tick }, isWanted, report) {
  const [branch, sim] = [branchOf(store.state), now.sim];
  if (!branch || !sim) return;
  const past = { sim, lineage: lineageOf(store.state.run.branches, branch.id), acts: branch.acts, isWanted };
  try {
    if (kind === "outage") await proveOutage(past, id, tick, (outage) => report({ outage }));
    else {
      const found = await findFault(past, id, tick);
      if (found) report(found);
    }
  } catch (error) {
    if (!(error instanceof WebAssembly.RuntimeError)) throw error;
    if (isWanted()) report({ hasFailed: true });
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
export function removeFault({ store, hand }, removal) {
  const { branch } = store.state.run;
  const acts = removal.acts === "" ? [] : removal.acts.split("_");
  store.selection.inspect(null);
  return hand.continueWith(
    { parent: branch, at: { tick: removal.start - 1, step: 0 }, acts, name: nameOf(removal) },
    { tick: liveOf(store.state).tick, step: 0 },
  );
}
