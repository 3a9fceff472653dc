/** A lane of Messages: the roles and faults that Overview shows, and on top of them what its process waits for. */

import { durationText } from "../format.js";
import { round } from "../stage/geometry.js";
import { FAULT, hueIndex } from "../stage/palette.js";
import { nodeLabel } from "../stage/sides.js";
import { halo, line, tag, textWidth } from "../draw/svg.js";
import { barOf, drawLane, isShown } from "../strip/lane.js";
import { box, fitLabel, label } from "../strip/marks.js";
import { DOT_RADIUS } from "./decisions.js";
import { waitKey } from "./subject.js";

/** @import { LaneWait, StripFault, StripRole } from "../engine-types.js" */
/** @import { Axis, LaneRow, Row } from "../strip/lane.js" */
/** @import { Bar } from "../strip/marks.js" */
/** @import { Target } from "../timeline/types.js" */
/** @import { Lane, Piece, Sheet, Track } from "./types.js" */

/**
 * @typedef {object} Placed a wait on its lane
 * @property {LaneWait} wait
 * @property {Bar} bar
 * @property {boolean} isMain it belongs to the subject
 * @property {string} owner its client, on a shared lane
 * @property {boolean} isFaulty its disk has a fault, whose bar it hides
 * @property {boolean} isPartlyHidden by other waits on top of it
 * @property {boolean} isBatch it only covers the writes that it stands for
 * @property {Bar} [slot] the room for its label
 */

/** From bottom to top. */
const LAYERS = ["reply", "timeout", "peers", "disk"];
const PADDING = 4;
/** In a busy range, the disk waits that are not the subject are this thin, and have no words. */
const FADED_HEIGHT = 7;
/** The room that a wait's label leaves for that of a role or a fault, which comes at the start of its bar. */
const ROLE_LABEL_WIDTH = 130;
/** This many overlapping writes look like one bar. */
const BATCH_MIN = 4;

/** `textWidth` allows for bold text, and these labels are a size smaller and regular. @param {Sheet} sheet */
const measuredSize = ({ fontSize }) => (fontSize - 1) * 0.96;

/** Other waits leave the role visible. @param {LaneWait} wait */
const isSolid = ({ kind, lane }) => kind === "disk" || lane.startsWith("c");

/** On a primary's bar, a gap for the label alone would look like a shorter wait. @param {LaneWait} wait */
const isOnPrimary = ({ kind, topic }) => kind === "peers" && topic === "commit";

/** @param {Placed} placed @returns {Bar | []} the part of its lane that it hides */
function coverOf({ wait, bar, slot }) {
  const isWhole = isSolid(wait) || (slot !== undefined && isOnPrimary(wait));
  return isWhole ? bar : (slot ?? []);
}

/** @param {Sheet} sheet @param {number} live @returns {Axis} */
const axisAt = ({ scale: { x, range }, colours }, live) => ({ x, from: range.from, until: range.to, live, colours });

/** @param {Placed} placed @param {number} now @param {Sheet} sheet @returns {string[]} longest first */
function textsOf({ wait: { labels, awaited, kind, from, until }, owner, isPartlyHidden }, now, { countsTicks, isEssential }) {
  // A timeout that has expired has its length in its first label.
  const plain = kind === "timeout" && until !== null ? labels.slice(1) : labels;
  // In a figure, a length that includes a hidden part would seem to disagree with the axis.
  const hidesLength = countsTicks || (isEssential && isPartlyHidden && kind === "peers");
  if (hidesLength || until === null || until > now) return plain.map((text) => owner + text);
  const length = durationText(until - from) + (isPartlyHidden ? " in all" : "");
  const withLength = (/** @type {string} */ text) => `${owner}${text}, ${length}`;
  // What a disk does matters more than a bare length.
  if (kind === "disk") return [...plain.slice(0, -1).map(withLength), ...plain.slice(1)];
  const waiting = `${owner}waiting ${length}`;
  const brief = plain[plain.length - 1];
  const timed = awaited.map((object) => `${waiting} for ${object}`);
  return [...timed, kind === "reply" ? waiting : withLength(brief), brief];
}

/** @param {Pick<LaneWait, "from" | "until">} one @param {Pick<LaneWait, "from" | "until">} other */
const overlap = (one, other) => one.from < (other.until ?? Infinity) && other.from < (one.until ?? Infinity);

/** A write hides a wait for peers, and a retry the wait for a reply. @param {LaneWait} top @param {LaneWait} wait */
function hides(top, wait) {
  const isAbove = (wait.kind === "peers" && top.kind === "disk") || (wait.kind === "reply" && top.kind === "timeout");
  return isAbove && top.lane === wait.lane && overlap(top, wait);
}

/** @param {LaneWait[]} writes oldest first @returns {LaneWait[]} one wait for each long chain of them */
function batchesOf(writes) {
  /** @type {{ wait: LaneWait, count: number }[]} */
  const chains = [];
  for (const write of writes) {
    const last = chains.at(-1);
    if (last && overlap(last.wait, write)) {
      last.wait.until = last.wait.until && write.until && Math.max(last.wait.until, write.until);
      last.count += 1;
    } else chains.push({ wait: { ...write, labels: ["disk: saving many ops", "disk: many ops", "disk"] }, count: 1 });
  }
  return chains.filter(({ count }) => count >= BATCH_MIN).map(({ wait }) => wait);
}

/** @param {Lane} lane @param {Track} track @param {Sheet} sheet @param {Bar[]} dots @returns {Placed[]} topmost last */
function placeWaits({ nodes, y }, { run, subject, focus }, sheet, dots) {
  const axis = axisAt(sheet, Infinity);
  const own = run.waits.filter((wait) => nodes.includes(wait.lane) && isShown(wait, axis));
  const disks = own.filter(({ kind }) => kind === "disk");
  const batches = batchesOf(disks.filter((wait) => wait.op !== null && subject.includes(wait)));
  const faults = run.strip.faults.filter(({ icon, replicas }) => icon === "disk" && replicas.includes(Number(nodes[0])));
  /** @type {Placed[]} */
  const all = [...own, ...batches].map((wait) => {
    const isMain = subject.includes(wait) || wait.kind === "timeout";
    const height = wait.kind === "disk" && !isMain && !subject.isCalm ? FADED_HEIGHT : sheet.barHeight;
    const owner = nodes.length > 1 ? `${nodeLabel(wait.lane)} ` : "";
    return {
      wait,
      bar: barOf(wait, axis, { y, height }),
      isMain,
      owner,
      isFaulty: wait.kind === "disk" && faults.some((fault) => fault.from <= wait.from && overlap(fault, wait)),
      isPartlyHidden: own.some((other) => hides(other, wait)),
      isBatch: batches.includes(wait),
    };
  });
  const order = (/** @type {Placed} */ { wait, bar, isMain, isBatch }) => {
    const layer = bar.height === FADED_HEIGHT ? -1 : LAYERS.indexOf(wait.kind);
    return 3 * layer + Number(isMain) + Number(!isBatch && waitKey(wait) === focus.key);
  };
  const placed = all.filter(({ bar }) => bar.right > bar.left).sort((a, b) => order(a) - order(b));
  const covers = [...dots];
  for (const each of placed.toReversed()) {
    const isLabelled = each.isMain || (isSolid(each.wait) && each.bar.height > FADED_HEIGHT);
    const texts = isLabelled && textsOf(each, Infinity, sheet);
    const gap = texts && fitLabel(each.bar, covers, texts, measuredSize(sheet), PADDING + 1);
    if (gap) {
      const width = Math.min(gap.right - gap.left, textWidth(gap.text, measuredSize(sheet)) + 2 * PADDING);
      const indent = isSolid(each.wait) ? 0 : Math.min(ROLE_LABEL_WIDTH, (gap.right - gap.left - width) / 2);
      const left = gap.left + indent;
      each.slot = { ...each.bar, left, right: left + width };
    }
    if (isLabelled) covers.push(each.bar);
  }
  return placed.filter(({ wait, isMain }) => isMain || isSolid(wait));
}

/** @param {Placed} placed @param {Sheet} sheet */
function inkOf({ wait: { kind, view }, isMain, isFaulty }, { colours }) {
  if (isFaulty && isMain) return colours.ink;
  return kind === "disk" && isMain && view !== null ? colours.views[hueIndex(view)] : colours.soft;
}

/** @param {Placed} placed @param {Sheet} sheet @param {number} now @returns {{ shape: string, words: string }} */
function drawWait(placed, sheet, now) {
  const { colours, fontSize, scale } = sheet;
  const { wait, bar, slot, isMain, isFaulty, isBatch } = placed;
  const ink = inkOf(placed, sheet);
  const room = slot && { ...slot, right: Math.min(slot.right, bar.right) };
  const fit = room && fitLabel(room, [], textsOf(placed, now, sheet), measuredSize(sheet), PADDING);
  const outlined = { ...halo(colours.on, 2.5), "stroke-opacity": 0.7 };
  const words = fit ? label(fit.left + PADDING + 1, bar.y, fit.text, fontSize - 1, ink, outlined) : "";
  if (!isSolid(wait)) {
    if (!fit) return { shape: "", words };
    if (isOnPrimary(wait)) return { shape: box({ ...bar, height: bar.height - 4 }, { fill: colours.on }), words };
    const right = Math.min(fit.right, fit.left + textWidth(fit.text, measuredSize(sheet)) + 2 * PADDING);
    return { shape: box({ ...bar, left: fit.left, right, height: bar.height - 3 }, { fill: colours.on }), words };
  }
  const isDisk = wait.kind === "disk";
  const isWhole = scale.has(wait.from) && scale.has(wait.until);
  const rx = Math.min(isDisk && isWhole ? bar.height / 2 : 3, (bar.right - bar.left) / 2);
  const outline = isDisk ? { stroke: ink, "stroke-opacity": isMain ? 1 : 0.4 } : { stroke: colours.on };
  const plain = { fill: ink, "fill-opacity": isMain ? 0.13 : 0.07 };
  const tint = box(bar, { rx, ...(isFaulty ? { fill: FAULT.fill, "fill-opacity": 0.25 } : plain), ...outline });
  return { shape: box(bar, { class: !isBatch && wait.kind, rx, fill: colours.on }) + tint, words };
}

/**
 * A view change can fill the whole axis here, so it is a dotted line and not Overview's hatching.
 * @param {StripRole} span
 * @param {Axis} axis
 * @param {Row} row
 */
function drawViewChange(span, axis, row) {
  const { left, right, y } = barOf(span, axis, row);
  const dots = { "stroke-dasharray": "3 3", "stroke-linecap": "butt", opacity: 0.6 };
  return line(`M${round(left)} ${y}H${round(right)}`, axis.colours.views[hueIndex(span.view)], 3, dots);
}

/** @param {Bar} bar */
const boundsAt = ({ left, right, y, height }) => ({ left, right, top: y - height / 2, bottom: y + height / 2 });

/** @param {LaneWait} wait @param {Axis} axis @returns {Omit<Target, keyof ReturnType<typeof boundsAt>>} */
function waitTarget(wait, { from, until, live }) {
  // The wait may have been read from a copy that has run ahead.
  const [object] = wait.labels.slice(Number(wait.kind === "timeout" && wait.until !== null));
  const text = `${nodeLabel(wait.lane)}, ${object}.`;
  const running = { ...wait, until: null, event: null, labels: [object], text, headline: text, reason: "" };
  const known = wait.until !== null && wait.until <= live ? wait : running;
  const span = { from: Math.max(from, wait.from), to: Math.min(until, known.until ?? live) };
  const position = { tick: span.from, step: 0 };
  return {
    key: waitKey(wait),
    position,
    selection: { kind: "wait", wait: known },
    text: known.text,
    span,
  };
}

/** @param {StripFault} fault @param {Axis} axis @param {number} branch @returns {ReturnType<typeof waitTarget>} */
function faultTarget({ id, from, until, label: text }, axis, branch) {
  const isOpen = until === null || until > axis.live;
  return {
    key: `fault ${id}`,
    position: { tick: Math.max(from, axis.from), step: 0 },
    selection: { kind: "fault", id, tick: isOpen ? axis.live : until, isOpen, branch },
    text,
  };
}

/** Stories fix the latency of all links before they begin, which would turn every lane yellow. */
export const isSetup = (/** @type {StripFault} */ { from, kind }) => from <= 1 && kind === "fixed-delay";

/**
 * Roles and faults.
 * @param {Lane} lane
 * @param {Track} track
 * @param {Axis} axis
 * @param {LaneRow} row
 * @param {Bar[]} covers
 */
function drawBase(lane, { run: { strip }, lanes }, axis, row, covers) {
  const id = lane.nodes[0].startsWith("c") ? null : Number(lane.nodes[0]);
  const own = strip.roles.filter((span) => span.replica === id && isShown(span, axis));
  const dotted = own.filter(({ role }) => role === "view-change").map((span) => drawViewChange(span, axis, row));
  const roles = own.filter(({ role }) => role !== "view-change");
  const faults = id !== null || lane === lanes[0] ? strip.faults.filter((fault) => !isSetup(fault)) : [];
  const drawn = drawLane({ roles, faults }, id, axis, row, covers);
  const guide = line(`M${axis.x(axis.from)} ${row.y}H${round(axis.x(axis.until))}`, axis.colours.rule, 1);
  return { ...drawn, markup: guide + dotted.join("") + drawn.markup };
}

/** @param {Lane} lane @param {Track} track @param {Sheet} sheet @returns {{ mark: Piece, name: Piece }} */
export function lanePieces(lane, track, sheet) {
  const { scale, colours, branch = 0, hasTagRows: hasTagRow = false } = sheet;
  const row = { y: lane.y, height: sheet.barHeight };
  const dots = track.run.decisions
    .filter((decision) => lane.nodes.includes(decision.lane) && scale.has(decision.tick))
    .map(({ tick }) => ({ ...row, left: scale.x(tick) - DOT_RADIUS - 1, right: scale.x(tick) + DOT_RADIUS + 1 }));
  const waits = placeWaits(lane, track, sheet, dots);
  const covers = [...dots, ...waits.flatMap(coverOf)];
  const drawAt = (/** @type {number} */ now) => {
    const axis = axisAt(sheet, now);
    const base = drawBase(lane, track, axis, { ...row, hasTagRow }, covers);
    const begun = waits.filter(({ wait }) => wait.from < now);
    const grown = begun.map((placed) => ({
      ...placed,
      bar: barOf(placed.wait, axis, { ...row, height: placed.bar.height }),
    }));
    const drawn = grown.map((placed) => drawWait(placed, sheet, now));
    const targets = [
      ...base.faults.map(({ span, bar }) => ({ ...faultTarget(span, axis, branch), ...boundsAt(bar) })),
      ...grown.filter(({ isBatch }) => !isBatch).map(({ wait, bar }) => ({ ...waitTarget(wait, axis), ...boundsAt(bar) })),
    ];
    const selected = targets.find(({ key }) => key === track.focus.key);
    const ring = selected ? box({ ...selected, ...row }, { fill: "none", stroke: colours.ink, "stroke-width": 2 }) : "";
    const shapes = tag("g", { class: "lane" }, base.markup + drawn.map(({ shape }) => shape).join("") + ring);
    return { now, shapes, targets, words: drawn.map(({ words }) => words).join("") };
  };
  /** @type {ReturnType<typeof drawAt> | undefined} */
  let last;
  const cached = (/** @type {number} */ now) => {
    if (last?.now !== now) last = drawAt(now);
    return last;
  };
  return {
    mark: { from: 0, draw: (now) => cached(now).shapes, targets: (now) => cached(now).targets },
    name: { from: 0, draw: (now) => cached(now).words },
  };
}
