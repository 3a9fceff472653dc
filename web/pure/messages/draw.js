/** Draws the Messages level: lanes with arrows, waits and decisions, for the page, figures, posters and clips. */

import { clamp } from "../stage/areas.js";
import { nodeLabel, nodeNames } from "../stage/sides.js";
import { at, BOLD, fitted, textWidth } from "../draw/svg.js";
import { gutterOf } from "../strip/bar.js";
import { label } from "../strip/marks.js";
import { bundlePieces, bundlesOf, isFaint, isStrong, nameBundles } from "./arrows.js";
import { axisPieces, divergencePiece } from "./axis.js";
import { dotPieces, dotsOf, isMain, labelDots, withoutRepeats } from "./decisions.js";
import { summaryOf } from "./episodes.js";
import { Labels } from "./labels.js";
import { lanePieces } from "./lanes.js";
import { within } from "./read.js";
import { fullCapacity, narrow, Scale } from "./scale.js";
import { subjectOf } from "./subject.js";

/** @import { Sequence } from "../engine-types.js" */
/** @import { Drawing, Range, Target } from "../timeline/types.js" */
/** @import { Form, Lane, Messages, Piece, Recording, Sheet, Track } from "./types.js" */

/** @typedef {Pick<Sequence, "replicas" | "clients" | "own_client"> & Partial<Recording>} Cluster */

/**
 * The distance between two lanes. The least has room for a bar and one label. Below `ownClients`, clients share a
 * lane.
 */
const LANE_GAP = { min: 27, ownClients: 44, wanted: 54, max: 96 };
const LANE_SHARES = { client: 0.85, down: 0.65 };
/** More lanes share this height. */
const WANTED_HEIGHT = 330;
const AXIS_HEIGHT = 24;
const HEADING_HEIGHT = 18;
const END_MARGIN = 8;
/** Keeps the first lane clear of a figure's Play button, if the lanes can spare the room. */
const HEADROOM = 22;
const ESSENTIAL_NOTE = "Only the messages that decided the outcome are drawn.";

/** @param {string} node @param {Cluster} cluster */
function hasMarks(node, { arrows = [], waits = [], decisions = [] }) {
  const isOwn = (/** @type {{ lane: string }} */ { lane }) => lane === node;
  return arrows.some(({ from, to }) => from === node || to === node) || waits.some(isOwn) || decisions.some(isOwn);
}

/** @param {Cluster} cluster @param {boolean} isShared whether the workload's clients share a lane */
function rowsOf(cluster, isShared) {
  const { replicas, clients, own_client: own } = cluster;
  // The reader of a figure is not its client.
  const you = cluster.isEssential ? null : `c${own}`;
  const row = (/** @type {string} */ node) => ({ name: node === you ? "You" : nodeLabel(node), nodes: [node] });
  const others = nodeNames(clients, "c").filter((node) => node !== `c${own}`);
  return [
    ...(isShared && others.length > 1 ? [{ name: "clients", nodes: others }] : others.map(row)),
    ...(own !== null && hasMarks(`c${own}`, cluster) ? [row(`c${own}`)] : []),
    ...nodeNames(replicas).map(row),
  ];
}

/** @param {Cluster[]} runs @param {boolean} isShared */
const laneCount = (runs, isShared) => runs.flatMap((run) => rowsOf(run, isShared)).length;

/** @param {Cluster[]} runs */
const headingHeight = (runs) => (runs.length > 1 ? HEADING_HEIGHT : 0);

/** @param {Cluster[]} runs @param {number} laneGap */
const heightWith = (runs, laneGap) => laneCount(runs, true) * laneGap + runs.length * headingHeight(runs) + AXIS_HEIGHT;

/** @param {Cluster[]} runs */
export function wantedHeight(runs) {
  const laneGap = Math.min(LANE_GAP.wanted, WANTED_HEIGHT / laneCount(runs, true));
  return Math.ceil(heightWith(runs, Math.max(LANE_GAP.min, laneGap)));
}

/** A lane without decisions needs less room. @param {string} node @param {Recording} run @param {Range} range */
function shareOf(node, { strip }, range) {
  const isDown = strip.roles.some(({ replica, role, from, until }) => {
    return String(replica) === node && role === "down" && from <= range.from && (until ?? Infinity) > range.to;
  });
  if (isDown) return LANE_SHARES.down;
  return node.startsWith("c") ? LANE_SHARES.client : 1;
}

const totalShare = (/** @type {{ share: number }[]} */ rows) => rows.reduce((sum, { share }) => sum + share, 0);

/** @param {Messages} messages @param {Form} form */
function arrange({ runs, range }, form) {
  const { width, height } = form;
  const heading = headingHeight(runs);
  const room = height - AXIS_HEIGHT - runs.length * heading;
  const isShared = room / laneCount(runs, false) < LANE_GAP.ownClients;
  const rows = runs.map((run) => {
    return rowsOf(run, isShared).map((row) => ({ ...row, share: shareOf(row.nodes[0], run, range) }));
  });
  const count = totalShare(rows.flat());
  const laneGap = Math.max(LANE_GAP.min, Math.min(LANE_GAP.max, room / count));
  const bottom = count * laneGap + runs.length * heading;
  const scale = new Scale(runs, range, gutterOf(width), width - END_MARGIN);
  const bounds = { left: scale.left - 4, right: width, top: 0, bottom: bottom + AXIS_HEIGHT };
  const labels = new Labels(form.colours.on, bounds);
  const barHeight = Math.min(20, Math.max(13, Math.floor(laneGap * 0.42)));
  const fontSize = laneGap < 36 || width < 600 ? 12 : 13.5;
  /** @type {Sheet} */
  const sheet = { ...form, scale, labels, laneGap, barHeight, fontSize, isEssential: runs[0].isEssential ?? false };
  const tracks = runs.map((run, index) => {
    const start = (index + 1) * heading + totalShare(rows.slice(0, index).flat()) * laneGap;
    const lanes = rows[index].map((row, place, all) => {
      return { ...row, y: Math.round(start + (totalShare(all.slice(0, place)) + row.share / 2) * laneGap) };
    });
    const y = (/** @type {string} */ node) => lanes.find(({ nodes }) => nodes.includes(node))?.y ?? start;
    const focus = index === 0 ? (form.focus ?? {}) : {};
    return { run, lanes, y, focus, subject: subjectOf(run, range, focus, width) };
  });
  return { sheet, tracks, axis: { y: bottom + AXIS_HEIGHT - 8, top: 0, bottom } };
}

/** Whether a lane is only a backup's line. @param {string} node @param {Recording} run */
function isBare(node, { waits, decisions, strip }) {
  const roles = strip.roles.filter(({ replica }) => String(replica) === node);
  const hasFault = strip.faults.some(({ replicas }) => replicas.includes(Number(node)));
  const isMarked = hasFault || [...waits, ...decisions].some(({ lane }) => lane === node);
  return !isMarked && roles.length > 0 && roles.every(({ role }) => role === "backup");
}

/** Names a lane, and keeps labels off it. @param {Lane} lane @param {Recording} run @param {Sheet} sheet */
function laneName({ name, nodes, y }, run, { labels, colours, barHeight, scale }) {
  const box = { left: 0, right: Infinity, top: y - barHeight / 2, bottom: y + barHeight / 2 };
  labels.taken.push(box);
  if (isBare(nodes[0], run)) labels.thin.add(box);
  return label(0, y, name, nodes.length > 1 && scale.left < 50 ? 11 : 13, colours.ink, BOLD);
}

/**
 * Names one of two runs, and keeps labels off the name.
 * @param {string} name
 * @param {Track} track
 * @param {Sheet} sheet
 */
function runName(name, { lanes }, { labels, colours, laneGap, width }) {
  const bottom = lanes[0].y - (laneGap * LANE_SHARES.client) / 2;
  const room = width * 0.4;
  labels.taken.push({ left: 0, right: Math.min(room, textWidth(name, 13)) + 4, top: bottom - HEADING_HEIGHT, bottom });
  return fitted(bottom - HEADING_HEIGHT / 2, name, 13, room, colours.ink, { ...BOLD, "text-anchor": "start" });
}

/** @param {Track} track @param {Sheet} sheet @returns {Piece[]} topmost last */
function trackPieces(track, sheet) {
  const bundles = bundlesOf(track, sheet);
  const dots = dotsOf(track, sheet);
  const named = sheet.hidesNames ? [] : bundles;
  const others = named.filter((bundle) => !isStrong(bundle));
  sheet.labels.lines = bundles.filter(isStrong).map(({ line }) => line);
  labelDots(withoutRepeats(dots.filter(isMain)), track, sheet);
  nameBundles(named.filter(isStrong), track, sheet);
  labelDots(dots.filter(isMain), track, sheet);
  nameBundles(others, track, sheet);
  const arrows = bundles.toReversed().map((bundle) => bundlePieces(bundle, sheet));
  const faintCount = bundles.filter(isFaint).length;
  const parts = [
    ...arrows.slice(0, faintCount),
    ...track.lanes.map((lane) => lanePieces(lane, track, sheet)),
    ...arrows.slice(faintCount),
    ...dots.toReversed().map((dot) => dotPieces(dot, sheet)),
  ];
  return [...parts.map(({ mark }) => mark), ...parts.map(({ name }) => name)];
}

/**
 * Cards are about the first run, so a mark of the second has only its text.
 * @param {Target} target
 * @param {string} name
 * @returns {Target}
 */
const inSecondRun = (target, name) => ({
  ...target,
  key: `beside ${target.key}`,
  selection: { kind: "none" },
  text: `${name}: ${target.text}`,
});

/**
 * Places everything in the range once. The result draws what has happened by a tick, and before an event.
 * @param {Messages} messages
 * @param {Form} form
 * @returns {(now: number, nextEvent?: number) => Drawing & { subject: string, summary: string }}
 *   summary: where the subject's time went
 */
export function layOutMessages(messages, form) {
  const { range, names = [], divergence = null } = messages;
  const { sheet, tracks, axis } = arrange(messages, form);
  const fixed = tracks.flatMap((track, index) => [
    tracks.length > 1 ? runName(names[index] ?? "", track, sheet) : "",
    ...track.lanes.map((lane) => laneName(lane, track.run, sheet)),
  ]);
  const shared = axisPieces(axis, sheet);
  if (divergence !== null) shared.push(divergencePiece(divergence, axis, sheet));
  const [first, second = []] = tracks.map((track) => trackPieces(track, sheet));
  const [{ run, subject }] = tracks;
  return (now, nextEvent = Infinity) => {
    const own = [...shared, ...first].filter(({ from, event = -1 }) => from <= now && event < nextEvent);
    const known = { from: range.from, to: Math.min(now, range.to) };
    const other = second.filter(({ from }) => from <= now);
    const targetsOf = (/** @type {Piece[]} */ pieces) => pieces.flatMap((piece) => piece.targets?.(now) ?? []);
    return {
      markup: [...fixed, ...[...own, ...other].map((piece) => piece.draw(now))].join(""),
      height: Math.round(axis.bottom + AXIS_HEIGHT),
      bottom: axis.bottom + 8,
      range,
      targets: [...targetsOf(other).map((target) => inSecondRun(target, names[1])), ...targetsOf(own)],
      xOf: ({ tick }) => sheet.scale.x(tick),
      positionAt: (x) => ({ tick: sheet.scale.tickAt(x), step: 0 }),
      subject: subject.name,
      summary: subject.episode ? summaryOf(run, subject.episode, known) : "",
    };
  };
}

/** Cuts a busy range into pages. @param {Messages} messages @param {number} capacity @param {number} now */
function pageAt({ runs, range }, capacity, now) {
  const end = Math.max(range.to, range.from + 1);
  let page = { from: range.from, to: range.from };
  do page = narrow(runs, { from: page.to, to: end }, { tick: page.to, capacity, past: 0 });
  while (page.to < Math.min(now, end));
  // The last page is filled up from the one before.
  return page.to < end ? page : narrow(runs, { from: range.from, to: end }, { tick: end, capacity, past: 1 });
}

/** @param {Messages} messages @param {Form & { now: number }} form @returns {string} SVG markup that fits the box */
export function messagesPicture(messages, form) {
  const { width, now } = form;
  const top = clamp(form.height - heightWith(messages.runs, LANE_GAP.wanted), 0, HEADROOM);
  const height = form.height - top;
  const zoom = Math.min(1, height / heightWith(messages.runs, LANE_GAP.min));
  const range = pageAt(messages, fullCapacity(width), now);
  const runs = messages.runs.map((run) => within(run, range));
  const size = { width: width / zoom, height: height / zoom };
  const drawing = layOutMessages({ ...messages, runs, range }, { ...form, ...size })(now);
  const origin = { x: 0, y: top + Math.max(0, (height - drawing.height) / 2) };
  const note = label(width - END_MARGIN, 8, ESSENTIAL_NOTE, 12, form.colours.soft, { "text-anchor": "end" });
  const hasRoom = top >= 16 && textWidth(ESSENTIAL_NOTE, 12) < width - END_MARGIN;
  return (runs[0].isEssential && hasRoom ? note : "") + at(origin, drawing.markup, ` scale(${zoom})`);
}
