/** Decodes the engine's flat array of numbers into packet objects. */

import { nameOf } from "../pure/stage/geometry.js";
import { groupNameOf } from "../pure/groups.js";
import { KINDS, SHARING } from "../pure/message-kinds.js";

/** Array elements per packet. */
const STRIDE = 11;

/**
 * @param {Float64Array | number[]} numbers
 * @param {import("../pure/types.js").GroupSummary[]} groups the frame's groups, to turn group ids into names
 * @returns {import("../pure/types.js").Packet[]}
 */
export function packetsOf(numbers, groups) {
  const packets = [];
  for (let start = 0; start < numbers.length; start += STRIDE) {
    const [from, to, number, kind, view, op, sent, due, flags, own, group] = numbers.slice(start, start + STRIDE);
    packets.push({
      key: `${nameOf(from ?? 0)}to${nameOf(to ?? 0)}.${number ?? 0}`,
      from: nameOf(from ?? 0),
      to: nameOf(to ?? 0),
      number: number ?? 0,
      kind: kind ?? 0,
      ...(own ? { message: SHARING[own - KINDS.length] } : {}),
      view: view ?? 0,
      op: op ?? -1,
      sent: sent ?? 0,
      due: due ?? 0,
      isHeld: ((flags ?? 0) & 1) !== 0,
      group: groupNameOf(groups, group ?? 0),
    });
  }
  return packets;
}
