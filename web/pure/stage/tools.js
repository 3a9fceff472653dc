/** Turns the engine's table of tools into actions, and decides which of them an embed or a challenge offers. */

import { inGroup, restOf } from "../acts.js";
import { hasPower } from "../replica-state.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").Replica} Replica
 * @typedef {import("../types.js").ToolText} ToolText
 * @typedef {ToolText & { crashesFirst?: boolean, hasArguments?: boolean }} ReplicaFault crashesFirst: it needs a replica that is
 *   down, and crashes one that is not; hasArguments: using it again applies the new ones, and does not end the fault
 */

export const REPLICAS_MAX = 9;
/** These damage the data of one group. The other disk faults affect the whole disk. */
const DAMAGE = ["corrupt", "corrupt-snapshot", "corrupt-superblock", "punch", "misdirect"];
/** The verbs that belong to a tool of another name. @type {Record<string, string>} */
const GROUPS = { cut: "partition", mute: "one-way", write: "send", "read-back": "read" };

/** @param {Pick<Frame, "aliases">} frame @param {string} name a tool, a verb or a verb's alias @returns {string} the name of its control */
export function controlName({ aliases }, name) {
  const verb = aliases.find(([alias]) => alias === name)?.[1] ?? name;
  return GROUPS[verb] ?? verb;
}

/**
 * @param {import("../../state/tools.js").Tool | null} tool the armed one
 * @param {number} id a replica
 * @param {number} count the number of replicas
 * @returns {string | null} the fault that a drag along its lane adds: on itself, or on its links to all others
 */
export function laneAction(tool, id, count) {
  const others = restOf([id], count).join("");
  if (tool?.kind === "replica") {
    const { name, needs, action } = tool.fault;
    // These need the replica's state at their tick.
    return needs === "down" || DAMAGE.includes(name) || action.includes("*") ? null : action.replace("#", String(id));
  }
  if (!tool || others === "") return null;
  if (tool.kind === "partition" || tool.name === "cut") return `${tool.kind === "link" && tool.isOneWay ? "mute" : "cut"}.${id}-${others}`;
  return tool.action.replace("#", `${id}to${others}`);
}

/** @param {number} count the number of replicas */
const wrongSize = (count) => (count < REPLICAS_MAX ? count + 1 : count - 1);

/** @param {ReplicaFault} tool @param {Replica} replica @param {number} count @returns {string} why the tool does not apply, if so */
function obstacle({ name, needs, action, crashesFirst }, replica, count) {
  if ((needs === "running" && !replica.up) || (needs === "power" && !hasPower(replica))) return "already down";
  if (needs === "down" && replica.up && !crashesFirst) return "still running";
  if (name === "pause" && replica.paused) return "already paused";
  if (action.includes("*") && count === 1) return "the only replica";
  if (action.includes("%") && replica.id >= wrongSize(count)) return "not part of a smaller cluster";
  return "";
}

/**
 * @param {ReplicaFault} tool in its action, `#` is the replica, `*` the others, `@` its last op and `%` a wrong cluster size
 * @param {Replica} replica
 * @param {Frame} frame
 * @returns {{ label: string, acts: string[], note: string }} the tool, or its undo if its fault is active. No actions if it
 *   does not apply. The note gives the reason, or says what else will happen
 */
export function useOn(tool, replica, frame) {
  const { name, action, label } = tool;
  const { id, up, disk, log } = replica;
  const count = frame.replica_count;
  const active = disk.faults.find((fault) => fault.tool === name && name !== "restart");
  if (active && !tool.hasArguments) return { label: active.button, acts: active.undo, note: "active now, so this ends it" };
  const note = obstacle(tool, replica, count);
  if (note) return { label, acts: [], note };
  const act = action
    .replace("#", String(id))
    .replace("*", restOf([id], count).join(""))
    .replace("@", String(log.at(-1)?.op ?? 1))
    .replace("%", String(wrongSize(count)));
  if (tool.crashesFirst && up) return { label, acts: [`crash.${id}`, act], note: "will be crashed first" };
  return { label, acts: [DAMAGE.includes(name) ? inGroup(act, frame) : act], note: "" };
}
