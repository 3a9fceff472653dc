/** The progress of each packet along its link, including where blocked packets queue. */

import { behindObstacle, OBSTACLE, progressOf } from "./geometry.js";
import { KINDS } from "../message-kinds.js";

/** @typedef {import("../types.js").Packet} Packet */
/**
 * @typedef {{ packet: Packet, part: number, isQueued: boolean, isStopped: boolean, isLost: boolean }} PacketPosition
 *   part: progress along its link, 0 to 1; isQueued: waiting behind another packet; isStopped: it will not pass the obstacle; isLost: it
 *   will be dropped there
 */

/** Packets beyond this position in a queue are drawn on top of each other. */
const QUEUE_MAX = 8;

/**
 * @param {Packet[]} packets
 * @param {import("../types.js").Wire[]} links
 * @param {number} now virtual time in ticks, with a fraction
 * @returns {PacketPosition[]}
 */
export function onTheirWay(packets, links, now) {
  /** @type {Map<string, number>} */
  const queues = new Map();
  const byLane = new Map(links.map((link) => [`${link.from}to${link.to}`, link]));
  return packets.map((packet) => {
    const lane = `${packet.from}to${packet.to}`;
    const link = byLane.get(lane);
    const isStopped = packet.isHeld || link?.clogged === true;
    const place = queues.get(lane) ?? 0;
    if (isStopped) queues.set(lane, place + 1);
    const progress = progressOf(packet.sent, packet.due, now);
    // A cut or filter drops a packet only when it is due. Until then, draw it just before the obstacle.
    const isLost = link !== undefined && (link.cut || link.partitioned || link.filtered.includes(KINDS[packet.kind] ?? ""));
    const reach = isLost ? Math.min(progress, OBSTACLE - 0.03) : progress;
    return {
      packet,
      part: behindObstacle(reach, isStopped, Math.min(place, QUEUE_MAX)),
      isQueued: isStopped && place > 0,
      isStopped: isStopped || isLost,
      isLost,
    };
  });
}
