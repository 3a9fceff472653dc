/** What the page says about members and spares, and the changes of members that it offers. */

import { isDownRole } from "../replica-state.js";

/** @typedef {import("../types.js").Frame} Frame */
/** @typedef {import("../types.js").MachineRole} MemberRole */
/** @typedef {{ label: string, name: string, act: string, isReplacement?: boolean }} MemberAction name: the label for screen readers */

/** @type {Record<MemberRole, string>} */
export const MEMBER_ROLES = { member: "member", joining: "joining", leaving: "still needed", removed: "safe to switch off", spare: "spare" };

/** @param {number[]} ids @returns {string} `members.013` */
export const membersAct = (ids) => `members.${ids.toSorted((a, b) => a - b).join("")}`;

/** @param {Pick<Frame, "membership">} frame @returns {number[]} the members once the change in progress, if any, is done */
export const targetMembers = ({ membership }) => membership.wanted ?? membership.members;

/**
 * What a machine's role leaves unsaid about its membership. The drawing shows it in place of the log.
 * @param {import("../types.js").Replica} replica
 * @param {string} role from `roleInTruth`
 * @param {Pick<Frame, "membership">} frame
 * @returns {string | undefined} undefined if the machine's log matters; empty if its role says everything
 */
export function membershipNote({ id, transfer, head }, role, { membership: { roles, members } }) {
  const standing = roles[id] ?? "member";
  if (role === "joining") return transfer ? `${transfer.have} of ${transfer.of} chunks` : head > 0 ? undefined : "";
  if (role === "spare") return "";
  const isIdle = role === "removed" || role === "paused" || isDownRole(role);
  if (!isIdle || members.includes(id)) return undefined;
  return standing === "leaving" && isDownRole(role) ? "being removed" : MEMBER_ROLES[standing];
}

/**
 * Each action builds on the change in progress, so that a second one does not undo the first.
 * @param {Frame} frame
 * @param {number} id
 * @returns {MemberAction[]} for the menu of this machine
 */
export function memberActions(frame, id) {
  const target = targetMembers(frame);
  if (!target.includes(id)) {
    const label = frame.membership.members.includes(id) ? "Keep" : "Add";
    return [{ label, name: `${label} R${id} as a member`, act: membersAct([...target, id]) }];
  }
  const others = target.filter((other) => other !== id);
  const free = frame.replicas.filter(({ id, up, paused }) => up && !paused && !target.includes(id)).map(({ id }) => id);
  // A machine that was removed may be about to be switched off.
  const spare = free.find((other) => frame.membership.roles[other] === "spare") ?? free[0];
  const label = `Replace with R${spare}`;
  return [
    ...(spare === undefined ? [] : [{ label, name: label, act: membersAct([...others, spare]), isReplacement: true }]),
    ...(others.length === 0 ? [] : [{ label: "Remove", name: `Remove R${id} from the members`, act: membersAct(others) }]),
  ];
}
