/** Turns the engine's active faults into labelled undo buttons, and network partitions into script actions. */

import { listText } from "./format.js";
import { arrangeLike, replicasIn } from "./partition/order.js";
import { isDownRole } from "./replica-state.js";
import { randomSplitTexts } from "./stage/random-split.js";
import { nodesIn, regionOf } from "./stage/regions.js";
import { isClient, isWalled, nodeLabel, nodeNames, randomSplitOf, splitOf, splitText, walledSplitOf } from "./stage/sides.js";
import { clusterOf } from "./share/still.js";
import { wireEnds } from "./wires.js";

/**
 * @typedef {import("./types.js").Frame} Frame
 * @typedef {import("./types.js").FaultSpan} FaultSpan
 * @typedef {import("./types.js").StripFault} Incident
 * @typedef {{ from: string, to: string }} Link
 * @typedef {import("./stage/sides.js").Split} Split
 * @typedef {string} Control the name of a tool that an embed or a challenge can offer, or `more` for what neither can
 * @typedef {object} Fault
 * @property {string} label
 * @property {string} verb the label of its undo button
 * @property {string[]} undo
 * @property {Control} control
 * @property {number | null} incident its span's id on the timeline, if it is drawn there
 * @property {Split} [split] a two-sided partition whose direction can be changed
 */

/** @param {Frame} frame @returns {string} the primary of the highest view */
export function primaryOf({ replicas, views }) {
  const [newest] = replicas.filter(({ up }) => up).sort((a, b) => b.view - a.view);
  return String(newest ? views[newest.id].primary : 0);
}

/** @param {string} verb @param {string[]} from @param {string[]} to */
const between = (verb, from, to) => `${verb}.${[...from].sort().join("")}-${[...to].sort().join("")}`;

/** @param {Link[]} cuts @returns {string[]} a short list of `join` actions that restore exactly these links */
function joinActs(cuts) {
  /** @type {Map<string, Set<string>>} */
  const peers = new Map();
  for (const { from, to } of cuts) {
    const [a, b] = wireEnds(from, to);
    peers.set(a, (peers.get(a) ?? new Set()).add(b));
  }
  const groups = groupBy([...peers.keys()], (node) => [...(peers.get(node) ?? [])].sort().join(""));
  return [...groups].map(([others, nodes]) => between("join", nodes, [others]));
}

/** @template T @param {T[]} items @param {(item: T) => string} keyOf */
function groupBy(items, keyOf) {
  /** @type {Map<string, T[]>} */
  const groups = new Map();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}

/** @param {Split} split @returns {boolean} whether it has at least two non-empty sides and a replica */
export function isValidSplit({ sides }) {
  return sides.filter((side) => side.length > 0).length > 1 && sides.flat().some((node) => !isClient(node));
}

/**
 * @param {Frame} frame
 * @param {Split} split one-way only if it has two sides
 * @param {string} [moved] a node whose other cuts end too
 * @returns {string[]} actions that replace the current partition with this one; cuts elsewhere stay
 */
export function partitionActs(frame, split, moved) {
  const current = walledSplitOf(clusterOf(frame)) ?? splitOf(clusterOf(frame));
  const isReplaced = (/** @type {Link} */ { from, to }) =>
    isWalled(current, from, to) || isWalled(split, from, to) || isWalled(split, to, from) || from === moved || to === moved;
  const cuts = frame.links.filter((link) => link.cut && isReplaced(link));
  const sides = split.sides.filter((side) => side.length > 0);
  const walls = sides.slice(0, -1).map((left, index) => {
    const right = sides.slice(index + 1).flat();
    return split.flow === "right" ? between("mute", right, left) : between(split.flow === "both" ? "cut" : "mute", left, right);
  });
  return [...joinActs(cuts), ...walls];
}

/** @param {Frame} frame @param {import("./partition/drag.js").Drop} drop @returns {string[]} */
export function dropActs(frame, { kind, node, split }) {
  if (kind === "move") return partitionActs(frame, split, isClient(node) ? node : undefined);
  const replicas = nodeNames(frame.replica_count).filter((other) => other !== node);
  // Clients that are on no side still reach an isolated replica.
  const clients = isClient(node) ? [] : split.sides.flat().filter(isClient);
  return [between("cut", [node], [...replicas, ...clients])];
}

/** @param {Frame} frame @returns {{ label: string, hint: string, split: Split }[]} */
export function partitionPresets(frame) {
  const { members } = frame.membership;
  const count = members.length;
  const primary = Number(primaryOf(frame));
  // Count down from the primary, so that the next view's primary ends up on the majority side.
  const order = members.map((_, index) => String(members[(members.indexOf(primary) + count - index) % count]));
  const spares = nodeNames(frame.replica_count).filter((node) => !order.includes(node));
  const sides = (/** @type {number} */ size, skip = 0) => [order.slice(0, size), [...order.slice(size + skip), ...spares]];
  const minority = Math.floor((count - 1) / 2);
  /** @type {ReturnType<typeof partitionPresets>} */
  const presets = [
    { label: "Isolate primary", hint: "Cut the primary off from all backups", split: { sides: sides(1), flow: "both" } },
    { label: "Majority/minority", hint: "Leave the primary in the largest minority", split: { sides: sides(minority), flow: "both" } },
    { label: "One-way", hint: "The primary can send but cannot receive", split: { sides: sides(1), flow: "right" } },
    { label: "Bridge", hint: "Two sides, and one replica that reaches both", split: { sides: sides(minority, 1), flow: "both" } },
  ];
  if (frame.own_client !== null && count > 1) {
    const [alone, rest] = sides(1);
    presets.splice(1, 0, {
      label: "Primary + your client",
      hint: "Cut the primary and your client off from all backups. Then send a word",
      split: { sides: [[...alone, `c${frame.own_client}`], rest], flow: "both" },
    });
  }
  const home = regionOf(frame, String(primary));
  if (home) {
    const others = frame.regions.filter((region) => region !== home).flatMap(nodesIn);
    presets.push({
      label: `Isolate region ${home.name}`,
      hint: "Cut the primary’s region off from the others",
      split: { sides: [nodesIn(home), others], flow: "both" },
    });
  }
  return presets.filter(({ split }) => isValidSplit(split));
}

/**
 * @param {Frame} frame
 * @param {Split | null} [drawn] gives the order of the sides
 * @param {() => Incident[]} [incidents] the timeline's faults at this tick
 * @returns {Fault[]} the active faults, with all cuts of the displayed network partition merged into one entry
 */
export function activeFaults(frame, drawn, incidents = () => []) {
  const cluster = clusterOf(frame);
  const split = arrangeLike(walledSplitOf(cluster, isDownRole), drawn);
  const crosses = (/** @type {Link} */ { from, to }) => isWalled(split, from, to);
  const wall = frame.active_faults.filter((span) => span.kind === "cut" && linksOf(span).some(crosses));
  /** Returns an entry for each of the fault's links that does not cross the partition. @param {FaultSpan} span @returns {Fault[]} */
  const rest = (span) =>
    [
      ...groupBy(
        linksOf(span).filter((link) => !crosses(link)),
        ({ from, to }) => wireEnds(from, to).join(),
      ).values(),
    ].map((links) => {
      const label = `${nodeLabel(links[0].from)}${links.length > 1 ? "–" : " → "}${nodeLabel(links[0].to)} cut`;
      return { ...faultOf(span), label, undo: joinActs(links) };
    });
  const all = frame.active_faults.flatMap((span) => {
    if (span.kind !== "random-partition") return wall.includes(span) ? rest(span) : byIncident(span, incidents);
    const sides = randomSplitOf(linksOf(span));
    return { ...faultOf(span), label: sides ? `Random partition: ${randomSplitTexts(sides, frame.replica_count)[0]}` : span.label };
  });
  // Two network partitions can share a link.
  const others = [...groupBy(all, ({ label, undo }) => `${label} ${undo}`).values()].map(([first]) => first);
  if (!split) return others;
  const undo = joinActs(wall.flatMap(linksOf).filter(crosses));
  const incident = wall.at(-1)?.incident ?? null;
  return [{ label: partitionLabel(split), verb: "Rejoin", undo, incident, control: "partition", ...(split.sides.length === 2 && { split }) }, ...others];
}

/** @param {Pick<FaultSpan, "links">} span @returns {Link[]} */
const linksOf = ({ links }) => links.map((link) => link.split("to")).map(([from = "", to = ""]) => ({ from, to }));

/**
 * The engine reports like faults of one tick as one span, and all actions on a paused page share a tick.
 * @param {FaultSpan} span
 * @param {() => Incident[]} incidents
 * @returns {Fault[]} one for each fault that the timeline has, if they add up to the span
 */
function byIncident(span, incidents) {
  const whole = faultOf(span);
  const isOnLinks = span.links.length > 0;
  const targetOf = (/** @type {string} */ act) => act.split(".")[1];
  const targets = isOnLinks ? span.links : span.undo.map(targetOf);
  if (new Set(targets).size < 2) return [whole];
  const parts = incidents()
    .filter(({ kind, from }) => kind === span.kind && from === span.from)
    .map(({ id, label, links, replicas }) => ({ id, label, own: isOnLinks ? links.map((ends) => ends.join("to")) : replicas.map(String) }))
    .filter(({ own }) => own.length > 0 && own.every((target) => targets.includes(target)));
  const covered = parts.flatMap(({ own }) => own);
  if (parts.length < 2 || covered.sort().join() !== targets.toSorted().join()) return [whole];
  const [first] = span.undo;
  return parts.map(({ id, label, own }) => {
    const undo = span.kind === "cut" ? joinActs(linksOf({ links: own })) : own.map((target) => first.replace(`.${targetOf(first)}`, `.${target}`));
    return { ...whole, label, undo, incident: id };
  });
}

/** @param {Split} split @returns {string} `R0 and C0 cut off` for a minority, and otherwise every side */
function partitionLabel(split) {
  const size = (/** @type {string[]} */ side) => replicasIn(side).length;
  const [smaller, larger, third] = split.sides.toSorted((a, b) => size(a) - size(b));
  const isMinority = split.flow === "both" && !split.bridge && !third && size(smaller) < size(larger);
  return isMinority ? `${listText(smaller.map(nodeLabel))} cut off` : splitText(split);
}

/** @param {FaultSpan} span @returns {Fault} */
function faultOf({ label, undo, button, tool, incident = null }) {
  return { label, verb: button, undo, control: tool, incident };
}
