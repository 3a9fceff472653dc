/** Leaves out of a frame the network faults that the step being watched does not tell. A replica's state is kept. */

import { KINDS } from "../message-kinds.js";

/** @import { FaultSpan, Frame, NarratedStep, Packet } from "../types.js" */
/** @typedef {(frame: Frame, packets: Packet[]) => { frame: Frame, packets: Packet[] }} FrameFilter */

const OPEN = { cut: false, partitioned: false };
const UNHINDERED = {
  filtered: [],
  held_kinds: [],
  clogged: false,
  clogged_until: null,
  extra_delay_ticks: 0,
  loss_per_million: null,
  waiting: 0,
};

/** @param {FaultSpan} span */
const isPartition = ({ kind }) => kind === "cut" || kind === "random-partition";

/** @param {{ from: string, to: string }} link */
const laneOf = ({ from, to }) => `${from}to${to}`;

/** @param {NarratedStep[]} steps */
const faultsOf = (steps) => steps.flatMap(({ sentences }) => sentences.flatMap(({ faults }) => faults));

/**
 * A partition that an earlier step told stays for as long as it lasts, since without its wall it would look healed.
 * @param {Frame} frame
 * @param {NarratedStep[]} steps
 * @returns {FaultSpan[]}
 */
function toldFaults({ tick, active_faults: active }, steps) {
  const stepTick = steps.find((step) => step.tick >= tick)?.tick ?? tick;
  const ofThisStep = faultsOf(steps.filter((step) => step.tick === stepTick));
  const soFar = faultsOf(steps.filter((step) => step.tick <= stepTick));
  return active.filter((span) => span.incident !== null && (isPartition(span) ? soFar : ofThisStep).includes(span.incident));
}

/**
 * @param {Frame} frame of a step's tick, or on the way to it
 * @param {Packet[]} packets
 * @param {NarratedStep[]} steps
 * @returns {{ frame: Frame, packets: Packet[] }}
 */
export function withStepFaults(frame, packets, steps) {
  const told = toldFaults(frame, steps);
  const cutLanes = new Set(told.filter(isPartition).flatMap(({ links }) => links));
  const hinderedLanes = new Set(told.filter((span) => !isPartition(span)).flatMap(({ links }) => links));
  const links = frame.links.map((link) => ({
    ...link,
    ...(!cutLanes.has(laneOf(link)) && OPEN),
    ...(!hinderedLanes.has(laneOf(link)) && UNHINDERED),
  }));
  // A packet that a hidden fault stops would seem to arrive, or to hang in the air.
  const isMisleading = (/** @type {Packet} */ packet) => {
    const lane = laneOf(packet);
    const link = frame.links.find((each) => laneOf(each) === lane);
    if (!link) return false;
    if (link.cut || link.partitioned) return !cutLanes.has(lane);
    const isStopped = packet.isHeld || link.clogged || link.filtered.includes(KINDS[packet.kind] ?? "");
    return isStopped && !hinderedLanes.has(lane);
  };
  return { frame: { ...frame, links }, packets: packets.filter((packet) => !isMisleading(packet)) };
}
