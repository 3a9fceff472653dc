/** Turns the engine's table of tools into actions, and decides which of them an embed or a challenge offers. */

import { hasPower } from "../replica-state.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").Replica} Replica
 * @typedef {import("../types.js").ToolText} ToolText
 */

const REPLICAS_MAX = 9;
/** The verbs that belong to a tool of another name. @type {Record<string, string>} */
const GROUPS = { cut: "partition", mute: "one-way", write: "send", "read-back": "read" };

/** @param {Pick<Frame, "aliases">} frame @param {string} name a tool, a verb or a verb's alias @returns {string} the name of its control */
export function controlName({ aliases }, name) {
  const verb = aliases.find(([alias]) => alias === name)?.[1] ?? name;
  return GROUPS[verb] ?? verb;
}

/**
 * @param {ToolText} tool
 * @param {Replica} replica
 * @param {number} count the number of replicas
 * @returns {{ label: string, acts: string[], isUndo: boolean }} the tool, or its undo if its fault is active. No actions if it does not apply
 */
export function useOn({ name, needs, action, label }, replica, count) {
  const { id, up, disk, log } = replica;
  const active = disk.faults.find(({ tool }) => tool === name && tool !== "restart");
  if (active) return { label: active.button, acts: active.undo, isUndo: true };
  const wrongSize = count < REPLICAS_MAX ? count + 1 : count - 1;
  const fits = { running: up, power: hasPower(replica), down: !up, disk: true, clock: true, link: false }[needs];
  const act = action
    .replace("#", String(id))
    .replace("@", String(log.at(-1)?.op ?? 1))
    .replace("%", String(wrongSize));
  return { label, acts: fits && (wrongSize > id || !action.includes("%")) ? [act] : [], isUndo: false };
}
