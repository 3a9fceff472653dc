/**
 * Recognises a network partition in a set of cut links, and labels its sides.
 * Nodes have their script names: `0` is a replica and `c0` a client.
 */

import { isDownRole, isSpareRole } from "../replica-state.js";

/**
 * @typedef {"both" | "right" | "left"} Flow `both`: blocked both ways; otherwise the direction in which packets still pass
 * @typedef {(from: string, to: string) => boolean} IsCut
 * @typedef {object} Split
 * @property {string[][]} sides from left to right; a client on no side is not affected
 * @property {Flow} flow
 * @property {string} [bridge] a replica that still reaches both sides
 * @typedef {Pick<import("../share/still.js").Still, "replicas" | "clients" | "lanes" | "quorums" | "outlooks" | "isPredicting">} Cluster
 * @typedef {import("../types.js").SideVerdict} SideVerdict
 */

/**
 * The label of each verdict, from best to worst. Poster codes store the index, so the order is fixed.
 * @param {string} quorum the term for one
 * @returns {Record<SideVerdict, [string, string?]>}
 */
const labelsOf = (quorum) => ({
  "commits-without-quorum": ["commits", `without a ${quorum}`],
  commits: [`has ${quorum}`, "can commit"],
  elects: [`has ${quorum}`, "can elect a primary"],
  unreached: [`has ${quorum}`, "no client reaches it"],
  quorum: [`has ${quorum}`],
  "too-few-to-commit": [`no ${quorum}`, "to commit"],
  "too-few-to-elect": [`no ${quorum}`, "to elect"],
  "no-quorum": [`no ${quorum}`],
  stalls: ["cannot commit"],
  unknown: [""],
});

const WITH_QUORUM = ["commits", "elects", "unreached", "quorum"];

export const VERDICTS = /** @type {SideVerdict[]} */ (Object.keys(labelsOf("")));

/** @param {string} node */
export const isClient = (node) => node.startsWith("c");

/** @param {string} node @returns {string} `R0` or `C0` */
export const nodeLabel = (node) => (isClient(node) ? node.toUpperCase() : `R${node}`);

/** @param {number} count @param {string} [prefix] `c` for clients */
export const nodeNames = (count, prefix = "") => Array.from({ length: count }, (_, id) => prefix + id);

/** @param {Split | null} split @param {string} node @returns {number} -1 if it is on no side */
export const sideOf = (split, node) => split?.sides.findIndex((side) => side.includes(node)) ?? -1;

/**
 * @param {Split | null} split
 * @param {string} from
 * @param {string} to
 * @returns {boolean} whether the network partition blocks packets from `from` to `to`
 */
export function isWalled(split, from, to) {
  const [a, b] = [sideOf(split, from), sideOf(split, to)];
  return a >= 0 && b >= 0 && a !== b && split?.flow !== (a < b ? "right" : "left");
}

/** @param {Pick<Cluster, "lanes">} cluster @returns {IsCut} */
export function cutsOf({ lanes }) {
  const cuts = new Set(lanes.map(({ from, to, block }) => block && `${from}-${to}`));
  return (from, to) => cuts.has(`${from}-${to}`);
}

/**
 * @param {string[]} nodes
 * @param {(a: string, b: string) => boolean} isLinked
 * @returns {string[][]} connected components, smallest first
 */
function componentsOf(nodes, isLinked) {
  /** @type {string[][]} */
  let groups = [];
  for (const node of nodes) {
    const linked = groups.filter((group) => group.some((other) => isLinked(node, other)));
    groups = [...groups.filter((group) => !linked.includes(group)), [...linked.flat(), node].sort()];
  }
  return groups.sort((a, b) => a.length - b.length || Number(a[0]) - Number(b[0]));
}

/** @param {string[]} nodes @param {IsCut} isCut @returns {Split | null} */
function splitAmong(nodes, isCut) {
  const islands = componentsOf(nodes, (a, b) => !isCut(a, b) || !isCut(b, a));
  if (islands.length > 1) return { sides: islands, flow: "both" };
  const sides = componentsOf(nodes, (a, b) => !isCut(a, b) && !isCut(b, a));
  const [left, right, third] = sides;
  if (!left || !right || third) return null;
  if (left.every((a) => right.every((b) => isCut(a, b)))) return { sides, flow: "left" };
  return left.every((a) => right.every((b) => isCut(b, a))) ? { sides, flow: "right" } : null;
}

/**
 * A random partition has two sides and no clients, so any one of its links leads to both.
 * @param {{ from: string, to: string }[]} links that it blocks
 * @returns {Split | null} with the senders first if it is one-way, and otherwise the smaller side
 */
export function randomSplitOf(links) {
  const [first] = links;
  if (!first) return null;
  const sides = [links.filter(({ to }) => to === first.to).map(({ from }) => from), links.filter(({ from }) => from === first.from).map(({ to }) => to)];
  const isTwoWay = links.some(({ from }) => from === first.to);
  return isTwoWay ? { sides: sides.sort((a, b) => a.length - b.length), flow: "both" } : { sides, flow: "left" };
}

/**
 * @param {Cluster} cluster
 * @param {typeof isDownRole} isDown
 * @returns {Split | null} the partition that gets a wall. Only actions make one, so random faults and crashes move nobody
 */
export function walledSplitOf(cluster, isDown = () => false) {
  return splitOf({ ...cluster, lanes: cluster.lanes.filter(({ block }) => block === "cut") }, isDown);
}

/**
 * @param {Cluster} cluster
 * @param {typeof isDownRole} isDown
 * @returns {Split | null} null if the cut links do not divide the cluster into sides
 */
export function splitOf(cluster, isDown = isDownRole) {
  if (!cluster.lanes.some(({ block }) => block)) return null;
  const isCut = cutsOf(cluster);
  const all = nodeNames(cluster.replicas.length);
  const running = all.filter((_, id) => !isDown(cluster.replicas[id]?.role));
  const cutCount = (/** @type {string} */ node, /** @type {string[]} */ others) => others.filter((other) => isCut(node, other) || isCut(other, node)).length;
  // If that finds no split, ignore crashed replicas, since an open link to one connects nothing.
  let split = splitAmong(all, isCut) ?? splitAmong(running, isCut);
  // Look for a bridge: a replica that reaches both sides. With three replicas that is just one cut link, and is drawn as such.
  const bridge = all.length > 3 && all.find((node) => cutCount(node, all) === 0);
  if (!split && bridge) {
    const rest = splitAmong(
      all.filter((node) => node !== bridge),
      isCut,
    );
    if (rest?.sides.length === 2) split = { ...rest, bridge };
  }
  if (!split) return null;
  for (const node of all) {
    if (node === split.bridge || sideOf(split, node) >= 0) continue;
    split.sides.reduce((best, side) => (cutCount(node, side) / side.length < cutCount(node, best) / best.length ? side : best)).push(node);
  }
  for (const client of nodeNames(cluster.clients.length, "c")) {
    const home = split.sides.find(([peer = ""]) =>
      all.every((node) => (!isWalled(split, peer, node) || isCut(client, node)) && (!isWalled(split, node, peer) || isCut(node, client))),
    );
    if (home && all.some((node) => !isCut(client, node) || !isCut(node, client))) home.push(client);
  }
  return split;
}

/**
 * Labels each side with the engine's best verdict on its replicas, or without one, with the number that are running. A side that is about to get its
 * verdict has no label, which would only flicker.
 * @param {Cluster} cluster
 * @param {Split} split
 * @param {string} term for a quorum
 * @returns {{ hasQuorum: boolean, title: string, detail: string }[]} by side
 */
export function quorumsBySide({ replicas, outlooks, isPredicting, quorums: [toCommit, toElect] }, { sides, bridge }, term = "quorum") {
  return sides.map((side) => {
    const members = side.filter((node) => !isClient(node) && !isSpareRole(replicas[Number(node)].role)).map(Number);
    const running = members.filter((id) => !isDownRole(replicas[id]?.role) && replicas[id]?.role !== "paused");
    // A replica that is down may be drawn on a side although its links reach both.
    const known = running.flatMap((id) => outlooks?.[id] ?? []).sort((a, b) => VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict));
    const best = known[0] ?? { verdict: running.length > 0 ? "unknown" : "too-few-to-commit", running: 0 };
    // Posters of earlier releases store no counts, and the oldest no verdicts, so they are labelled by size as they were then.
    const isOlder = !bridge && (!outlooks || known[0]?.running === 0);
    const verdict = !isOlder
      ? best.verdict
      : running.length < toCommit
        ? "too-few-to-commit"
        : !outlooks && running.length >= toElect
          ? "quorum"
          : best.verdict;
    const have = best.running || running.length;
    const [title, detail = ""] = labelsOf(term)[verdict];
    const counts = verdict.startsWith("too-few") ? `has ${have}, needs ${verdict === "too-few-to-commit" ? toCommit : toElect} ` : "";
    return { hasQuorum: WITH_QUORUM.includes(verdict), title: title || (isPredicting ? "" : `${running.length} running`), detail: counts + detail };
  });
}

/** @param {Split} split @returns {string} `R0 R1 | R2`, or `R0 → R1 R2 cut`, whose arrow is the blocked direction */
export function splitText({ sides, flow, bridge }) {
  const text = sides.map((side) => side.map(nodeLabel).join(" ")).join({ both: " | ", right: " ← ", left: " → " }[flow]) + (flow === "both" ? "" : " cut");
  return bridge ? `${text}, bridge R${bridge}` : text;
}
