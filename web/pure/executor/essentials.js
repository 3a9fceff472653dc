/**
 * Tasks for a figure that hides extras: only the polls of one write, on one page from its request to its commit. The
 * lanes of the page fit only four ticks.
 */

import { at, BOLD, line, textWidth } from "../draw/svg.js";
import { durationText, secondsText } from "../format.js";
import { hueIndex } from "../stage/palette.js";
import { isOnLane, mergedFaults } from "../strip/bands.js";
import { faultBox, faultColours, fitLabel, label } from "../strip/marks.js";
import { viewText } from "../views.js";
import { pollMark, stateLine, tinted } from "./draw-lane.js";
import { placesOf, polledTaskAfter } from "./schedule.js";
import { itemLabels, pollLabels } from "./text.js";

/**
 * @import { Arrow, StripFault } from "../engine-types.js"
 * @import { Form } from "../figure/forms.js"
 * @import { Traced } from "./trace.js"
 * @typedef {ReturnType<typeof placesOf>[number]} Place
 * @typedef {Pick<import("../story/marks.js").Marks, "writes" | "ops">} Followed
 * @typedef {object} WritePoll
 * @property {number} tick
 * @property {number} replica
 * @property {string} kind of its task
 * @property {string} words what a pump did, or what an append task awaits next
 * @property {string} item what a pump took from its inbox
 * @property {number} x
 * @typedef {{ replica: number, kind: string, fault?: StripFault }} WriteLane
 */

/** Every tick of the write is traced, which takes time. */
export const WRITE_TICKS_MAX = 1000;
const SIZE = 12.5;
const RADIUS = 5;
const GUTTER = 102;
const HEIGHTS = { head: 46, key: 40, bar: 18 };
/** By kind, the least height of a lane. @type {Record<string, number>} */
const LANE_HEIGHTS = { pump: 34, append: 26, fault: 22 };
/** A smaller picture could not be read. */
const SCALE_MIN = 0.65;
/** A longer await says how long it took. */
const SLOW_TICKS = 4;
/** Room for a fault that begins or ends after the last poll. */
const LATE_FAULT_WIDTH = 110;

/**
 * @param {Place[]} places
 * @param {Arrow[]} carriers the Requests and Prepares of typed writes
 * @param {Followed} followed
 * @returns {Place[]} the polls that gave the followed write an op
 */
function preparesOf(places, carriers, { writes, ops }) {
  const own = carriers.filter(({ word }) => word !== null && writes.includes(word));
  return places.filter(({ entry: { decision } }) => {
    if (decision?.kind !== "prepared") return false;
    if (writes.length === 0) return ops.includes(decision.op ?? 0);
    const primaries = own.filter(({ op }) => op === decision.op).map((it) => (it.kind === "Request" ? it.to : it.from));
    return primaries.includes(decision.lane);
  });
}

/**
 * Each entry of the write has a page, which also has the latest view change so far.
 * @param {Place[]} places
 * @param {Place[]} prepares
 * @param {number} now
 */
function followedWrite(places, prepares, now) {
  const prepare = prepares.findLast(({ traced }) => traced.tick <= now) ?? prepares.at(0);
  if (!prepare) return null;
  const start = places.indexOf(prepare);
  const later = places.slice(start);
  const op = prepare.entry.decision?.op ?? 0;
  // The op of a truncated entry is used again.
  const reuse = later.slice(1).find(({ entry: { decision } }) => decision?.kind === "prepared" && decision.op === op);
  const commit = later.find(({ entry: { decision } }) => decision?.kind === "commit" && (decision.op ?? 0) >= op);
  const end = Math.max(now, commit?.traced.tick ?? Infinity);
  const write = writeIn(later.slice(0, reuse && later.indexOf(reuse)).filter(({ traced }) => traced.tick <= end));
  if (!write) return null;
  const past = places.slice(prepare === prepares[0] ? 0 : start).filter(({ traced, entry }) => {
    return traced.tick <= now && entry.poll && entry.rows.some(({ group }) => group === write.group);
  });
  /** @param {string} kind */
  const decided = (kind) => past.filter(({ entry }) => entry.decision?.kind === kind);
  const merge = decided("merge").at(-1);
  const truncations = decided("truncation").filter((place) => later.includes(place));
  const milestones = [decided("timeout").at(0), merge, ...truncations].flatMap((place) => {
    if (!place?.entry.poll) return [];
    const { traced, entry } = place;
    const item = entry.took ? itemLabels([entry.took])[0] : "";
    const { replica } = place.entry.poll.task;
    return { tick: traced.tick, replica, kind: "pump", item, words: pollLabels(entry).at(-1) ?? "", x: 0 };
  });
  // An entry that the next view commits has too many polls for one page, so the view change begins another.
  const turn = later.find(({ entry }) => entry.decision?.kind === "merge")?.traced.tick ?? Infinity;
  const isInherited = turn <= (commit?.traced.tick ?? Infinity);
  const isOnPage = (/** @type {WritePoll} */ { tick }) => !isInherited || tick < turn === now < turn;
  const all = [...milestones, ...write.polls].sort((a, b) => a.tick - b.tick);
  const polls = commit && !reuse ? all.filter(isOnPage) : all;
  const isBefore = now < prepare.traced.tick;
  const firstPrimary = isBefore && !merge && followsMerge(places, prepare) ? null : write.primary;
  return { ...write, polls, primary: merge ? Number(merge.entry.decision?.lane) : firstPrimary };
}

/** @param {Place[]} places @param {Place} prepare @returns {boolean} whether a view change came first */
const followsMerge = (places, prepare) => {
  return places.slice(0, places.indexOf(prepare)).some(({ entry }) => entry.decision?.kind === "merge");
};

/** @param {Place[]} places @returns the first write that is prepared in them */
function writeIn(places) {
  const first = places.find(({ entry }) => entry.decision?.kind === "prepared");
  const append = first?.entry.changed.find(({ kind }) => kind === "append");
  if (!first || !append) return null;
  const { op, group, replica: primary } = append;
  const appending = new Set();
  const polls = places.slice(places.indexOf(first)).flatMap(({ traced: { tick }, entry }) => {
    if (!entry.poll) return [];
    const { task } = entry.poll;
    const poll = { tick, replica: task.replica, kind: task.kind, item: "", x: 0 };
    if (task.kind === "append" && task.op === op && task.group === group) {
      appending.add(task.replica);
      return { ...poll, words: polledTaskAfter(entry)?.wait?.disk ?? "" };
    }
    const isInGroup = entry.rows.some((row) => row.group === group);
    if (!entry.took || !entry.decision || entry.decision.op !== op || !isInGroup) return [];
    // A view change or a repair may name the op too, but matters here only if it brings the op.
    const isOtherWrite = entry.took.source === "disk" && !appending.has(task.replica);
    const isAside = isOtherWrite || ["view-change", "repair"].includes(entry.decision.topic);
    if (isAside && !entry.changed.some((it) => it.kind === "append" && it.op === op)) return [];
    return { ...poll, item: itemLabels([entry.took])[0], words: pollLabels(entry).at(-1) ?? "" };
  });
  return { op, group, primary, view: first.traced.context.views[primary], polls };
}

/** @param {WritePoll[]} polls @param {WriteLane} lane */
const pollsOn = (polls, { replica, kind }) => polls.filter((poll) => poll.replica === replica && poll.kind === kind);

/** @param {WritePoll} poll @param {WritePoll[]} polls @returns {WritePoll | undefined} the next of its task */
const nextOf = (poll, polls) => pollsOn(polls.slice(polls.indexOf(poll) + 1), poll)[0];

/** @param {WritePoll} poll @param {WritePoll[]} polls */
function wordsOf(poll, polls) {
  const ticks = (nextOf(poll, polls)?.tick ?? 0) - poll.tick;
  const isSlow = poll.kind === "append" && poll.words && ticks > SLOW_TICKS;
  return isSlow ? `${poll.words}, ${durationText(ticks)}` : poll.words;
}

/** Each poll follows the previous one, and the words on its lane. @param {WritePoll[]} polls @returns their width */
function placePolls(polls) {
  /** @type {Map<WritePoll | undefined, number>} */
  const earliest = new Map();
  let [x, right] = [0, 0];
  for (const [index, poll] of polls.entries()) {
    // The commit, and a poll after a long wait, need room for their own time.
    const waitMax = index === polls.length - 1 ? 0 : SLOW_TICKS * 10;
    const isTimed = index > 0 && poll.tick > polls[index - 1].tick + waitMax;
    x = Math.max(x + (isTimed ? 60 : 7), earliest.get(poll) ?? 0);
    poll.x = x;
    const end = x + Math.max(textWidth(wordsOf(poll, polls), SIZE), textWidth(poll.item, SIZE)) + 3 * RADIUS;
    earliest.set(nextOf(poll, polls), end);
    right = Math.max(right, end);
  }
  return right;
}

/** @param {WritePoll[]} polls @param {StripFault[]} faults @param {number} replica @returns {WriteLane[]} */
function lanesOfReplica(polls, faults, replica) {
  const own = mergedFaults(faults.filter((fault) => isOnLane(fault, replica)));
  const tasks = ["pump", "append"].map((kind) => ({ replica, kind }));
  const used = tasks.filter((lane) => pollsOn(polls, lane).length > 0);
  const lanes = [...used, ...own.map((fault) => ({ replica, kind: "fault", fault }))];
  return lanes.length > 0 ? lanes : [tasks[0]];
}

/**
 * @param {{ ticks: Traced[], faults: StripFault[], carriers: Arrow[] }} run
 * @param {Form & { now: number, followed?: Followed | null }} form
 * @returns {string} SVG markup; empty if the ticks have no write, or if it does not fit the box
 */
export function writeTasksPicture({ ticks, faults: all, carriers }, { now, colours, followed, ...box }) {
  const places = placesOf(ticks);
  const write = followed ? followedWrite(places, preparesOf(places, carriers, followed), now) : writeIn(places);
  if (!write) return "";
  const { op, view, primary } = write;
  // A followed write gives up its append tasks before it gives up its page.
  const isCrowded = followed && (GUTTER + placePolls(write.polls) + LATE_FAULT_WIDTH) * SCALE_MIN > box.width;
  const polls = isCrowded ? write.polls.filter(({ kind }) => kind === "pump") : write.polls;
  if (polls.length === 0) return "";
  const [start, last] = [Math.min(now, polls[0].tick), polls[polls.length - 1].tick];
  const faults = followed ? all.filter(({ from, until }) => from <= now && (until ?? Infinity) > start) : all;
  const lanes = ticks[0].context.views.flatMap((_, replica) => lanesOfReplica(polls, faults, replica));
  const lanesHeight = lanes.reduce((sum, { kind }) => sum + LANE_HEIGHTS[kind], 0);
  const hasLateEdge = faults.some(({ from, until }) => [from, until ?? 0].some((tick) => tick <= now && tick > last));
  const pollsWidth = placePolls(polls) + (followed && hasLateEdge ? LATE_FAULT_WIDTH : 0);
  const fixedHeight = HEIGHTS.head + HEIGHTS.key;
  const scale = Math.min(1, box.width / (GUTTER + pollsWidth), box.height / (fixedHeight + lanesHeight));
  if (scale < SCALE_MIN) return "";
  const right = box.width / scale - 1;
  for (const poll of polls) poll.x = GUTTER + (poll.x * (right - GUTTER)) / pollsWidth;
  const stretch = Math.min(1.4, (box.height / scale - fixedHeight) / lanesHeight);
  const hue = colours.views[hueIndex(view)];
  const dot = pollMark(null, RADIUS, colours.ink, colours.on);

  /** @param {WritePoll} poll @param {number} y */
  const drawPoll = (poll, y) => {
    const [left, words] = [poll.x + RADIUS + 3, wordsOf(poll, polls)];
    const mark = at({ x: poll.x, y }, dot);
    if (poll.kind === "pump") {
      return mark + label(left, y - 8, poll.item, SIZE, hue, BOLD) + label(left, y + 8, words, SIZE, colours.ink);
    }
    const bar = { left: poll.x, right: nextOf(poll, polls)?.x ?? right, y, height: HEIGHTS.bar };
    return words ? tinted(bar, hue, colours, HEIGHTS.bar / 2, 0.8) + label(left, y, words, SIZE, hue) + mark : mark;
  };
  /** @param {StripFault} fault @param {number} y */
  const drawFault = ({ from, until, icon, word, label: name }, y) => {
    const xOf = (/** @type {number} */ tick) => {
      const late = followed ? right - LATE_FAULT_WIDTH * (tick === from ? 1 : 0.2) : right;
      return (polls.find((poll) => poll.tick >= tick)?.x ?? late + 7) - 7;
    };
    const hasEnded = until !== null && (!followed || until <= now);
    const end = hasEnded ? xOf(until) : right;
    const bar = { left: xOf(from), right: end, y, height: HEIGHTS.bar };
    const words = fitLabel(bar, [], [name, word], SIZE, 8)?.text ?? "";
    return faultBox(icon, bar, colours) + label(bar.left + 5, y, words, SIZE, faultColours(icon, colours).ink, BOLD);
  };

  const past = polls.filter(({ tick }) => tick <= now);
  const name = followed?.writes.length === 1 ? "the write" : `op ${op} in view ${viewText(view)}`;
  const title = `The polls that handle ${name}, in order. Time is not to scale.`;
  const parts = [label(0, 10, title, 14, colours.ink), drawTimes(past, right, colours)];
  let top = HEIGHTS.head;
  for (const [index, lane] of lanes.entries()) {
    const { replica, kind, fault } = lane;
    const height = LANE_HEIGHTS[kind] * stretch;
    const y = top + height / 2;
    if (lanes[index - 1]?.replica !== replica) {
      parts.push(line(`M0 ${Math.round(top)}H${Math.round(right)}`, colours.rule, 1));
      parts.push(label(0, y, `R${replica}`, 14, colours.ink, BOLD));
      if (replica === primary) parts.push(label(0, y + 15, "primary", SIZE, hue));
    }
    parts.push(fault ? drawFault(fault, y) : label(GUTTER - 48, y, kind, SIZE, colours.soft));
    if (kind === "pump") parts.push(stateLine(GUTTER, right, y, false, colours));
    const isLeftOut = kind === "pump" && pollsOn(polls, lane).length === 0 && past.length === polls.length;
    if (isLeftOut) parts.push(label(GUTTER, y - 8, `has not stored op ${op} yet`, SIZE, colours.soft));
    parts.push(...pollsOn(past, lane).map((poll) => drawPoll(poll, y)));
    top += height;
  }
  const key = [
    "poll: a task runs until its next await. A pump is a replica’s event loop, and takes one input per poll.",
    "An append task awaits the disk: a write and an fsync for the op, and then the same for its header.",
  ];
  parts.push(at({ x: RADIUS, y: top + 14 }, dot), label(14, top + 14, key[0], 12, colours.soft));
  parts.push(label(0, top + 31, key[1], 12, colours.soft));
  return at({ x: 0, y: (box.height - (top + HEIGHTS.key) * scale) / 2 }, parts.join(""), ` scale(${scale.toFixed(4)})`);
}

/**
 * The time of each tick's first poll, where there is room.
 * @param {WritePoll[]} polls
 * @param {number} right
 * @param {Form["colours"]} colours
 */
function drawTimes(polls, right, colours) {
  let [markup, free] = ["", 0];
  for (const [index, { tick, x }] of polls.entries()) {
    const end = x + textWidth(secondsText(tick), 11.5) + 14;
    if (tick === polls[index - 1]?.tick || x < free || end > right) continue;
    markup += line(`M${Math.round(x)} ${HEIGHTS.head}v-14`, colours.edge, 1);
    markup += label(x + 4, HEIGHTS.head - 10, secondsText(tick), 11.5, colours.soft);
    free = end;
  }
  return markup;
}
