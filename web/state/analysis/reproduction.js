/** Describes a shrunk run in the engine's words: its setup, its steps and the violation that they lead to. */

import { actsOf, clusterOf, mergeLink, pairsOf, valueIn } from "../../pure/link.js";
import { violatedProperties } from "../../pure/violations.js";
import { Engine } from "../../sim/engine.js";

/**
 * @typedef {object} Reproduction
 * @property {number} replicas
 * @property {number} clients
 * @property {string[]} settings those that differ from the defaults, as `key=value`
 * @property {string[]} steps
 * @property {import("../../pure/types.js").Violation | undefined} violation
 */

const REPLAY_SLICE_TICKS = 500;

/**
 * @param {string} link
 * @returns {Promise<Reproduction>}
 */
export async function describeRun(link) {
  const sim = (await Engine.make()).start(link);
  for (let left = Number.parseInt(valueIn(link, "at") ?? "0", 10); left > 0; left -= REPLAY_SLICE_TICKS) {
    sim.advanceTicks(Math.min(left, REPLAY_SLICE_TICKS));
    await new Promise((resolve) => setTimeout(resolve));
  }
  const { replica_count: replicas, client_count: clients, partition_count: partitions, violations } = sim.frame();
  // The engine describes the steps of a script, and timed actions are a valid script.
  const script = mergeLink(clusterOf(link), { replicas, clients, partitions, do: actsOf(link).join("_") || null });
  const actions = (await Engine.make()).start(script).story().steps;
  const settings = mergeLink(clusterOf(link), { v: null, seed: null, replicas: null, clients: null });
  return {
    replicas,
    clients,
    settings: pairsOf(settings).map((pair) => pair.join("=")),
    steps: [...sim.story().steps, ...actions],
    violation: violatedProperties(violations)[0]?.first,
  };
}
