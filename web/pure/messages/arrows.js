/** Messages as arrows between lanes, with their names. */

import { durationText } from "../format.js";
import { isAboutOp, KINDS } from "../message-kinds.js";
import { round } from "../stage/geometry.js";
import { hueIndex } from "../stage/palette.js";
import { crossPath } from "../stage/shapes.js";
import { nodeLabel } from "../stage/sides.js";
import { at, line, tag } from "../draw/svg.js";
import { boundsOf } from "./labels.js";

/** @import { Arrow, PacketOutcome } from "../engine-types.js" */
/** @import { Point, Target } from "../timeline/types.js" */
/** @import { Box, Label, Line } from "./labels.js" */
/** @import { Piece, Sheet, Track } from "./types.js" */

/**
 * Messages that would cover each other are drawn as one.
 * @typedef {object} Bundle
 * @property {Arrow[]} arrows the most important first
 * @property {Line} line
 * @property {number} rank
 * @property {(typeof STROKES)[number]} stroke
 * @property {Label | null} [name]
 */

const RANK = { faint: 0, related: 1, strong: 2, selected: 3 };
const STROKES = [
  { width: 1, opacity: 0.3, head: 0.7 },
  { width: 1.1, opacity: 0.7, head: 0.8 },
  { width: 1.8, opacity: 1, head: 1 },
  { width: 3.2, opacity: 1, head: 1.35 },
];
/** With fewer pixels than this for each arrow, the faint ones would add up to a dark patch. */
const CROWDED = { spacing: 10, stroke: { width: 0.8, opacity: 0.16, head: 0.55 } };
/** @type {Record<PacketOutcome, string>} */
const LOSSES = {
  delivered: "",
  lost: "lost",
  cut: "link cut",
  partitioned: "partitioned",
  filtered: "filtered",
  evicted: "link full",
  "target-down": "receiver down",
  dropped: "dropped",
  "inbox-full": "inbox full",
};
/** A message whose other end is out of range is at most this long on the axis. */
const STUB_LENGTH = 60;
/** How much of its arrow shows in the tick of its send. */
const FIRST_SHARE = 0.25;
/** Where a name may stand, as shares of the arrow's length, best first. */
const NAME_SHARES = [0.5, 0.35, 0.65, 0.2, 0.8, 0.1, 0.9];
/** A name that cleared a very flat arrow would be too far from it. */
const NAME_OFFSET_MAX = 40;
/** Faint arrows are named only if each arrow has this many pixels of axis. */
const ROOMY_SPACING = 70;
/** The least distance between two equal names, as a share of the width. */
const REPEAT_DISTANCE = 0.11;

const isLost = (/** @type {Arrow} */ { fate }) => fate !== null && fate !== "delivered";

/** It is normal to miss a quorum, but not for a repair to bring nothing new. */
const isLate = (/** @type {Arrow} */ { effect, topic }) => effect === "surplus" && topic !== "repair";

/** @param {Line} line @param {number} share @returns {Point} */
const pointOn = ({ a, b }, share) => ({ x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share });

/** @param {Arrow} arrow @param {Track} track */
function rankOf(arrow, { run, subject, focus }) {
  if (arrow.key === focus.key) return RANK.selected;
  // It only accompanies the entries of a repair.
  if (arrow.kind === "RepairDone") return RANK.faint;
  if (!subject.includes(arrow) || (isLate(arrow) && run.replicas > 3)) return RANK.faint;
  return arrow.effect === "counted" ? RANK.strong : RANK.related;
}

/**
 * An end that is not a send or a delivery lies between two lanes.
 * @param {Arrow} arrow
 * @param {Track} track
 * @param {Sheet} sheet
 */
function lineOf(arrow, { y }, { scale, barHeight, laneGap }) {
  const direction = Math.sign(y(arrow.to) - y(arrow.from));
  const [edge, between] = [(direction * barHeight) / 2, direction * (barHeight / 2 + laneGap / 5)];
  const a = { x: scale.x(arrow.sent), y: y(arrow.from) + edge };
  const b = { x: scale.x(arrow.ended ?? Infinity), y: y(arrow.to) - (isLost(arrow) ? between : edge) };
  if (!scale.has(arrow.ended)) return { a, b: { x: Math.min(b.x, a.x + STUB_LENGTH), y: y(arrow.to) - between } };
  if (!scale.has(arrow.sent)) return { a: { x: Math.max(a.x, b.x - STUB_LENGTH), y: y(arrow.from) + between }, b };
  return { a, b };
}

/** @param {Track} track @param {Sheet} sheet @returns {Bundle[]} the most important first */
export function bundlesOf(track, sheet) {
  const { range } = sheet.scale;
  const shown = track.run.arrows.filter(({ sent, ended }) => {
    return sent >= range.from ? sent <= range.to : sheet.scale.has(ended) && ended !== range.from;
  });
  const ranked = shown.map((arrow) => ({ arrow, rank: rankOf(arrow, track) })).sort((a, b) => b.rank - a.rank);
  const isCrowded = shown.length * CROWDED.spacing > sheet.width;
  /** @type {Map<string, Bundle>} */
  const bundles = new Map();
  for (const { arrow, rank } of ranked) {
    const key = [arrow.from, arrow.to, arrow.sent, arrow.ended, arrow.fate].join();
    const stroke = rank === RANK.faint && isCrowded ? CROWDED.stroke : STROKES[rank];
    const bundle = bundles.get(key) ?? { arrows: [], line: lineOf(arrow, track, sheet), rank, stroke };
    bundle.arrows.push(arrow);
    bundles.set(key, bundle);
  }
  return [...bundles.values()];
}

export const isFaint = (/** @type {Bundle} */ { rank }) => rank === RANK.faint;
export const isStrong = (/** @type {Bundle} */ { rank }) => rank >= RANK.strong;

/** @param {Arrow[]} arrows @returns {string} such as `Prepare 3–5` */
function nameOf(arrows) {
  const [{ kind, word }] = arrows;
  if (word !== null && kind === "Request") return `${kind} “${word}”`;
  const ops = [...new Set(arrows.flatMap((arrow) => (arrow.kind === kind ? (arrow.op ?? []) : [])))];
  if (ops.length === 0 || !isAboutOp(/** @type {readonly string[]} */ (KINDS).indexOf(kind))) return kind;
  const [first, last] = [Math.min(...ops), Math.max(...ops)];
  if (first === last) return `${kind} ${first}`;
  return last - first < ops.length ? `${kind} ${first}–${last}` : `${kind} ×${ops.length}`;
}

/** @param {Arrow} arrow @returns {string} what became of it, unless it arrived in time and was counted */
const outcomeOf = ({ fate, note, is_held: isHeld }) => (fate && LOSSES[fate]) || note || (isHeld ? "held" : "");

/** @param {Bundle} bundle @param {Sheet} sheet */
function colourOf(bundle, { colours }) {
  const [{ view }] = bundle.arrows;
  if (!isStrong(bundle)) return colours.soft;
  return view === null ? colours.ink : colours.views[hueIndex(view)];
}

/** @param {Line} line @param {Track} track @returns {(half: Point) => Point[]} the spots beside it, then on it */
function besideLine(line, { lanes }) {
  const slope = Math.abs((line.b.x - line.a.x) / (line.b.y - line.a.y || 1));
  const gaps = lanes.slice(1).map(({ y }, index) => (y + lanes[index].y) / 2);
  const inGaps = gaps.map((y) => (y - line.a.y) / (line.b.y - line.a.y)).filter((share) => share > 0 && share < 1);
  const points = [...NAME_SHARES, ...inGaps].map((share) => pointOn(line, share));
  return (half) => {
    const offset = half.x + Math.min(slope * half.y, NAME_OFFSET_MAX) + 1;
    const beside = points.flatMap(({ x, y }) => [offset, -offset].map((side) => ({ x: x + side, y })));
    return [...beside, ...points];
  };
}

/**
 * Names as many as fit. A broadcast is named once.
 * @param {Bundle[]} bundles
 * @param {Track} track
 * @param {Sheet} sheet
 */
export function nameBundles(bundles, track, sheet) {
  const { scale, labels } = sheet;
  const isRoomy = track.run.arrows.length * ROOMY_SPACING <= scale.right - scale.left;
  /** @type {{ text: string, x: number, sent: number }[]} */
  const named = [];
  for (const bundle of bundles) {
    const [arrow] = bundle.arrows;
    const isRoutine = bundle.rank === RANK.faint || (bundle.rank === RANK.related && isLate(arrow));
    if (isRoutine && !isRoomy && arrow.topic !== "heartbeat") continue;
    // Above an axis of ticks, a bare op number would read as a tick.
    const name = sheet.countsTicks ? arrow.kind : nameOf(bundle.arrows);
    const outcome = outcomeOf(arrow);
    const text = outcome ? `${name}: ${outcome}` : name;
    const { x } = pointOn(bundle.line, 0.5);
    const reach = isRoomy && !sheet.isEssential ? 0 : sheet.width * REPEAT_DISTANCE;
    const equals = named.filter((other) => other.text === text);
    if (equals.some((other) => other.sent === arrow.sent || Math.abs(other.x - x) < reach)) continue;
    const style = { size: sheet.fontSize, fill: colourOf(bundle, sheet), isBold: bundle.rank === RANK.selected };
    const texts = [...new Set([text, ...(isLost(arrow) || isLate(arrow) ? [outcome] : [name, arrow.kind])])];
    // On another message's arrow, a name would seem to be that message's.
    const namesakes = isRoutine ? [] : bundles.filter(({ arrows }) => arrows[0].kind === arrow.kind);
    const mayCross = (/** @type {Line} */ crossed) => namesakes.some(({ line }) => line === crossed);
    bundle.name = labels.place(texts, style, besideLine(bundle.line, track), mayCross);
    if (!isRoutine) bundle.name ??= labels.placeAlong(texts, style, bundle.line);
    if (bundle.name) named.push({ text, x, sent: arrow.sent });
  }
  // Each type of emphasised message is named at least once, however crowded its arrows are.
  for (const bundle of bundles.filter(isStrong)) {
    const [{ kind }] = bundle.arrows;
    if (bundles.some(({ arrows, name }) => name && arrows[0].kind === kind)) continue;
    const style = { size: sheet.fontSize, fill: colourOf(bundle, sheet) };
    bundle.name = labels.placeAway(kind, style, pointOn(bundle.line, 0.5));
  }
}

/** @param {Bundle} bundle @param {Sheet} sheet @param {number} now @returns {Line} as far as it has come */
function lineAt({ arrows: [{ ended }], line }, { scale }, now) {
  if (ended !== null && ended <= now) return line;
  const share = (scale.x(now) - line.a.x) / (line.b.x - line.a.x || 1);
  return { a: line.a, b: pointOn(line, Math.min(1, Math.max(FIRST_SHARE, share))) };
}

/** @param {Bundle} bundle @param {Sheet} sheet @param {number} now */
function drawBundle(bundle, sheet, now) {
  const [arrow] = bundle.arrows;
  const { a, b } = lineAt(bundle, sheet, now);
  const { width, opacity, head } = bundle.stroke;
  const colour = colourOf(bundle, sheet);
  const hasEnded = sheet.scale.has(arrow.ended) && (arrow.ended ?? 0) <= now;
  const isCrossed = hasEnded && isLost(arrow);
  const angle = round((Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI);
  // On a grid of ticks, a message in flight points at the tick at which it is due.
  const showsDue = sheet.countsTicks && !hasEnded;
  const end = showsDue ? bundle.line.b : b;
  const tip = isCrossed
    ? at(b, line(crossPath(3.5), sheet.colours.ink, 1.8, { class: "lost" }))
    : at(end, tag("path", { d: "M1.5 0l-10-4v8Z", fill: colour }), ` rotate(${angle}) scale(${head})`);
  const dashes = { "stroke-dasharray": (isCrossed || arrow.is_held) && "4 4" };
  const shaft = line(`M${round(a.x)} ${round(a.y)}L${round(b.x)} ${round(b.y)}`, colour, width, dashes);
  const rest = `M${round(b.x)} ${round(b.y)}L${round(end.x)} ${round(end.y)}`;
  const ahead = showsDue ? line(rest, colour, width, { "stroke-dasharray": "0 5" }) : "";
  const look = { class: isStrong(bundle) ? "arrow strong" : "arrow", opacity: opacity < 1 && opacity };
  return tag("g", look, ahead + shaft + tip);
}

/** @param {Arrow} arrow @param {Box} box @param {Sheet} sheet @param {number} now @returns {Target} */
function targetOf(arrow, box, { scale }, now) {
  const { key, from, to, sent } = arrow;
  const ended = arrow.ended !== null && arrow.ended <= now ? arrow.ended : null;
  const fate = outcomeOf(arrow) || "delivered";
  const outcome = ended === null ? "in flight" : `${fate} after ${durationText(ended - sent)}`;
  const tick = ended !== null && scale.has(ended) ? ended : sent;
  return {
    ...box,
    key,
    position: { tick, step: 0 },
    selection: { kind: "packet", key, at: { tick, step: 0 } },
    text: `${nameOf([arrow])} from ${nodeLabel(from)} to ${nodeLabel(to)}: ${outcome}`,
    span: { from: tick, to: tick },
  };
}

/** @param {Bundle} bundle @param {Sheet} sheet @returns {{ mark: Piece, name: Piece }} */
export function bundlePieces(bundle, sheet) {
  const { arrows, name, line } = bundle;
  const [{ sent, ended, event, is_held: isHeld }] = arrows;
  const from = sheet.scale.has(sent) ? sent : sheet.scale.tickAt(line.a.x);
  const targets = (/** @type {number} */ now) => {
    const drawn = lineAt(bundle, sheet, now);
    const lines = arrows.map((arrow) => ({ ...targetOf(arrow, boundsOf(drawn), sheet, now), line: drawn }));
    return [...(name ? [targetOf(arrows[0], name.box, sheet, now)] : []), ...lines.reverse()];
  };
  // A name that tells the outcome waits for it.
  const isKnownAtOnce = outcomeOf(arrows[0]) === (isHeld ? "held" : "");
  // At a figure's step, an arrow in flight would point at the wrong lane, far from its name.
  const shown = sheet.isEssential && !isHeld && sheet.scale.has(ended) ? (ended ?? from) : from;
  return {
    mark: { from: shown, event, draw: (now) => drawBundle(bundle, sheet, now), targets },
    name: { from: isKnownAtOnce ? shown : (ended ?? from), event, draw: () => name?.markup ?? "" },
  };
}
