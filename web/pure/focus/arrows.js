/** Picks the messages that a card names, at most one for each link, and says what they carry. */

import { isShown } from "../groups.js";
import { isAboutOp, KINDS, packetText } from "../message-kinds.js";
import { onTheirWay } from "../stage/in-flight.js";
import { hueIndex } from "../stage/palette.js";
import { isClient } from "../stage/sides.js";
import { EVERYDAY_NAMES } from "../stage/subject.js";
import { shortViewText, withoutMembers } from "../views.js";
import { staysClogged } from "../wires.js";

/** @import { PacketPosition } from "../stage/in-flight.js" */
/** @import { Frame, Packet } from "../types.js" */
/** @import { Card } from "./card.js" */
/** @import { Arrow } from "./types.js" */

const ARROWS_MAX = 4;
const WORDS_MAX = 3;
/** A stopped message ends before the obstacle in the middle of its link. */
const TIPS = { stopped: 0.4, refused: 0.7, arriving: 0.84 };

/** @template T @param {T[]} items @param {(item: T) => boolean} isBetter @returns {T[]} all of them, if none is */
const preferring = (items, isBetter) => (items.some(isBetter) ? items.filter(isBetter) : items);

/** @param {{ from: string, to: string }} lane */
const linkOf = ({ from, to }) => [from, to].sort().join();

/** @param {Frame} frame @param {Card} card @returns {Arrow[]} the messages that its replicas have just refused */
function refusedArrows(frame, card) {
  if (card.offTopic.includes("refusal")) return [];
  // Both ends of a link can refuse. The last arrow is drawn, so the replica that the card names first goes last.
  const rankOf = (/** @type {number} */ replica) => card.nodes.indexOf(`${replica}`);
  const decisions = frame.decisions.toSorted((a, b) => rankOf(b.replica) - rankOf(a.replica));
  return decisions.flatMap(({ refused, replica, compared }) => {
    if (!refused || !card.nodes.includes(`${replica}`)) return [];
    const kind = /** @type {readonly string[]} */ (KINDS).indexOf(refused[1]);
    const message = { from: `${refused[0]}`, to: `${replica}`, kind };
    const contents = compared?.is === "values" && compared.of === "view" ? [`from view ${compared.theirs}`] : [];
    // A frame lists only a replica's latest refusal, and a clog releases many kinds of message at once.
    const name = card.kinds.length === 0 || card.kinds.includes(kind) ? nameOf(frame, message, card) : "message";
    return { ...message, name, contents, hue: -1, tip: TIPS.refused, fate: "refused" };
  });
}

/** @param {Frame} frame @param {Packet[]} packets @param {Card} card @returns {Arrow[]} */
export function arrowsOf(frame, packets, card) {
  // What waits in a clog that ends with this tick is arriving.
  const links = frame.links.map((link) => ({ ...link, clogged: staysClogged(link, frame.tick) }));
  const holding = links.filter(({ held_kinds, clogged }) => clogged || held_kinds.length > 0);
  const staysHeld = (/** @type {Packet} */ { from, to }) => holding.some((it) => it.from === from && it.to === to);
  const current = packets.map((packet) => ({ ...packet, isHeld: packet.isHeld && staysHeld(packet) }));
  const positions = onTheirWay(current, links, frame.tick).filter(({ packet }) => isShown(packet, frame));
  const isNamed = (/** @type {string} */ node) => card.isOpenEnded || card.nodes.includes(node);
  /** @type {((packet: Packet) => boolean)[]} */
  const preferences = [
    ({ op }) => card.ops.includes(op),
    // Every replica gets a DoViewChange, but only the next primary counts it.
    ({ kind, to }) => KINDS[kind] === "DoViewChange" && to === `${frame.diagnosis.primary}`,
    ({ from, to }) => isNamed(from) && isNamed(to),
    ({ to }) => frame.replicas[Number(to)]?.up ?? true,
  ];
  /** @type {Map<string, Arrow>} */
  const byLink = new Map(refusedArrows(frame, card).map((arrow) => [linkOf(arrow), arrow]));
  for (const kind of card.kinds) {
    let chosen = positions.filter(({ packet }) => packet.kind === kind);
    for (const isBetter of preferences.slice(isAboutOp(kind) ? 0 : 1)) {
      chosen = preferring(chosen, ({ packet }) => isBetter(packet));
    }
    for (const { from, to } of chosen.map(({ packet }) => packet)) {
      const link = linkOf({ from, to });
      if (byLink.has(link)) continue;
      const lane = chosen.filter(({ packet }) => packet.from === from && packet.to === to);
      byLink.set(link, arrowOf(frame, lane, card));
    }
  }
  return [...byLink.values()].slice(0, ARROWS_MAX);
}

/** @param {Frame} frame @param {PacketPosition[]} lane of one kind, on one link @param {Card} card @returns {Arrow} */
function arrowOf(frame, lane, card) {
  const [{ packet, isLost, isStopped }] = lane;
  const { from, to, kind, view } = packet;
  const words = [...new Set(lane.flatMap((each) => wordsIn(frame, each.packet, card)))];
  const contents = words.length > WORDS_MAX ? [`${words.length} ops`] : words;
  const receiver = frame.replicas[Number(to)];
  const isOtherView = receiver && !isClient(from) && receiver.view !== view;
  if (isOtherView && KINDS[kind] !== "DoViewChange") contents.push(`view ${shortViewText(withoutMembers(view))}`);
  const held = isStopped ? "held" : "";
  const hue = isClient(from) ? -1 : hueIndex(view);
  const name = nameOf(frame, packet, card);
  const tip = isStopped ? TIPS.stopped : TIPS.arriving;
  const fate = isLost && !packet.isHeld ? "dropped" : held;
  return { from, to, kind, hue, tip, name, contents, fate };
}

/** @param {Frame} frame @param {Pick<Packet, "kind" | "from" | "to" | "message">} packet @param {Card} card */
function nameOf({ data: { read } }, { kind, from, to, message }, { arrowTerms }) {
  const term = packetText(kind, -1, to, message);
  if (term === "Request" && read?.state === "pending" && read.is_sent && from === `c${read.client}`) return "read";
  if (term !== KINDS[kind]) return term;
  const everyday = { ...EVERYDAY_NAMES, RepairPrepare: "repair" }[term] ?? term;
  return arrowTerms.includes(kind) ? term : everyday;
}

/** @param {Frame} frame @param {Packet} packet @param {Card} card @returns {string[]} the writes that it is about */
function wordsIn({ payloads, replicas }, { key, kind, from, op }, card) {
  const entries = payloads.find(({ packets }) => packets.includes(key))?.entries ?? [];
  if (KINDS[kind] === "Request") {
    return entries.flatMap(({ text, request }) => {
      const number = card.isAboutNumbers ? [`#${request}`] : [];
      return text ? [...number, `“${text}”`] : number;
    });
  }
  if (KINDS[kind] === "PrepareOk" || KINDS[kind] === "Reply") {
    const text = replicas[Number(from)].log.find((entry) => entry.op === op)?.label?.text;
    return text && card.ops.includes(op) ? [`for “${text}”`] : [];
  }
  if (KINDS[kind] === "StartView") return [];
  if (KINDS[kind] === "Commit" && card.details.includes("commit numbers")) return [`up to op ${op}`];
  if (KINDS[kind] === "DoViewChange") {
    const omitted = replicas[Number(from)].log.find((entry) => entry.op > op && card.ops.includes(entry.op));
    if (omitted) return [`without ${omitted.label?.text ? `“${omitted.label.text}”` : `op ${omitted.op}`}`];
  }
  const shown = entries.filter((entry) => isAboutOp(kind) || card.ops.includes(entry.op ?? 0));
  return shown.map((entry) => (entry.text && !entry.lacks_body ? `“${entry.text}”` : `op ${entry.op}`));
}
