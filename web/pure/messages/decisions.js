/** Decisions as dots on their replicas' lanes, with a few words above or below. */

import { tag } from "../draw/svg.js";
import { boxAround } from "../draw/place.js";
import { decisionKey } from "./subject.js";

/** @import { LaneDecision } from "../engine-types.js" */
/** @import { Point, Target } from "../timeline/types.js" */
/** @import { Label } from "./labels.js" */
/** @import { Piece, Sheet, Track } from "./types.js" */

/** @typedef {{ decision: LaneDecision, centre: Point, rank: number, label?: Label | null }} Dot */

export const DOT_RADIUS = 5;
const ARROWHEAD_CLEARANCE = 10;
/** What is added to a decision's weight. */
const BONUS = { subject: 10, mainLane: 0.5, selected: 100 };
/** In a larger cluster, only one of the replicas that decide the same says so. */
const SMALL_CLUSTER = 3;
/** Below this width, only the most important decisions give their reason. */
const NARROW = { width: 500, reasons: 2 };

export const isMain = (/** @type {Dot} */ { rank }) => rank >= BONUS.subject;

/** @param {Track} track @param {Sheet} sheet @returns {Dot[]} the most important first */
export function dotsOf({ run, y, subject, focus }, { scale }) {
  const shown = run.decisions.filter(({ tick }) => scale.has(tick));
  const dots = shown.map((decision) => {
    let rank = decision.weight;
    if (subject.includes(decision) || decision.topic === "other") rank += BONUS.subject;
    if (decision.lane === subject.episode?.lane) rank += BONUS.mainLane;
    if (decisionKey(decision.event) === focus.key) rank += BONUS.selected;
    return { decision, rank, centre: { x: scale.x(decision.tick), y: y(decision.lane) } };
  });
  return dots.sort((a, b) => b.rank - a.rank);
}

/** @param {Dot[]} dots @returns {Dot[]} of those that say the same, only the first */
export function withoutRepeats(dots) {
  const texts = dots.map(({ decision }) => decision.labels[0]);
  return dots.filter((_, index) => texts.indexOf(texts[index]) === index);
}

/** @param {Dot[]} dots @param {Track} track @param {Sheet} sheet */
export function labelDots(dots, { lanes, run }, { labels, colours, barHeight, fontSize, scale, width }) {
  for (const dot of dots.filter(({ label }) => label === undefined)) {
    const { decision, centre } = dot;
    const said = dots.filter((other) => other.label && other.decision.labels[0] === decision.labels[0]);
    if (run.replicas > SMALL_CLUSTER && said.some((other) => other.decision.lane !== decision.lane)) continue;
    if (said.length > 0 && decision.kind === "mutation") continue;
    const sides = centre.y === lanes.at(-1)?.y ? [1, -1] : [-1, 1];
    const spots = (/** @type {Point} */ half, lift = 0) => {
      const centred = Math.max(scale.left + half.x, Math.min(scale.right - half.x, centre.x));
      return sides.flatMap((side) => {
        const y = centre.y + side * (barHeight / 2 + half.y + 0.5 + lift);
        return [centred, centre.x + half.x - DOT_RADIUS, centre.x - half.x].map((x) => ({ x, y }));
      });
    };
    const style = { size: fontSize, fill: decision.kind === "violation" ? colours.bad : colours.ink, isBold: true };
    const isMinor = decision.kind === "commit" || said.length > 0 || dots.indexOf(dot) >= NARROW.reasons;
    const isBrief = width < NARROW.width && isMinor;
    const texts = decision.labels.slice(isBrief ? -1 : 0);
    if (!run.isEssential) {
      dot.label = labels.place(texts, style, spots, () => said.length === 0);
      continue;
    }
    // Every arrow of a reduced run matters. If a label must cross one, it leaves the head visible.
    const lifted = (/** @type {Point} */ half) => spots(half, ARROWHEAD_CLEARANCE);
    dot.label = labels.place(texts, style, (half) => [...spots(half), ...lifted(half)]);
    const crossesAny = () => true;
    dot.label ??= labels.place(texts, style, (half) => [...lifted(half), ...spots(half)], crossesAny);
  }
}

/** @param {Dot} dot @param {Sheet} sheet @returns {{ mark: Piece, name: Piece }} */
export function dotPieces(dot, { colours }) {
  const { event, tick, step, lane, text, kind } = dot.decision;
  const { x, y } = dot.centre;
  const fill = dot.rank >= BONUS.selected ? colours.ink : colours.sheet;
  const markup = tag("circle", {
    class: "decision",
    cx: x,
    cy: y,
    r: isMain(dot) ? DOT_RADIUS : DOT_RADIUS - 2,
    fill: kind === "violation" ? colours.bad : fill,
    stroke: isMain(dot) ? colours.ink : colours.soft,
    "stroke-width": isMain(dot) ? 1.8 : 1,
  });
  /** @type {Target} */
  const target = {
    ...boxAround(dot.centre, 2 * (DOT_RADIUS + 3), 2 * (DOT_RADIUS + 3)),
    key: decisionKey(event),
    position: { tick, step },
    selection: { kind: "replicas", ids: [Number(lane)], event, text, at: { tick, step } },
    text,
    span: { from: tick, to: tick },
  };
  const targets = dot.label ? [{ ...target, ...dot.label.box }, target] : [target];
  return {
    mark: { from: tick, event, draw: () => markup, targets: () => targets },
    name: { from: tick, event, draw: () => dot.label?.markup ?? "" },
  };
}
