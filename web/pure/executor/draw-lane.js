/** Draws one task's lane: its polls with their words, the items that enter its inbox, and what it awaits. */

import { round } from "../stage/geometry.js";
import { hueIndex } from "../stage/palette.js";
import { at, BOLD, line, tag, text, textWidth } from "../draw/svg.js";
import { box, fitLabel, label } from "../strip/marks.js";
import { isAsleep } from "./lanes.js";
import { chipWidth, ENVELOPE_WIDTH, POLL_RADIUS } from "./layout.js";
import { awaitLabels, violationOf } from "./text.js";

/**
 * @import { Bar, Colours } from "../strip/marks.js"
 * @import { Lane, Lanes, Mark, Span } from "./lanes.js"
 * @import { Entry } from "./trace.js"
 */

/**
 * @typedef {object} Scene what the lanes of one run share
 * @property {Lanes} model
 * @property {number[]} xs by place
 * @property {number} last the last place to draw
 * @property {number} right the end of the axis
 * @property {number} row the height of a lane
 * @property {number} size of the font
 * @property {Colours} colours
 * @property {number} numbered the tick whose polls show their order
 * @property {Entry | null} selected
 * @property {string | null} packet the selected message
 *
 * @typedef {Bar & { mark: Mark, name?: string | undefined }} Shape name: what an arrival has room to say
 */

export const CENTRED = { "text-anchor": "middle" };
const BAR_HEIGHT = 19;
/** From this height on, a lane has a second line for words that do not fit beside their poll. */
const TWO_LINES = 34;

/** @param {Span} span @param {number} y @param {Scene} scene @returns {Bar} */
export function barOf({ from, until }, y, { xs, last }) {
  return { y, height: BAR_HEIGHT, left: xs[from], right: xs[Math.min(last, until ?? last)] };
}

/** @param {Lane} lane @param {number} y @param {Scene} scene @returns {{ markup: string, shapes: Shape[] }} */
export function drawLane(lane, y, scene) {
  const { model, xs, last, colours, size } = scene;
  const downs = model.downs.filter(({ replica }) => replica === lane.replica).map((span) => barOf(span, y, scene));
  const shapes = shapesOf(lane, y, downs, scene).filter(({ mark }) => mark.at <= last);
  const states = lane.states.filter(({ from }) => from <= last);
  const awaits = states.filter(({ task }) => task.waits_for !== null && !isAsleep(task));
  const queues = lane.queued.filter(({ from }) => from <= last);
  const queueBars = queues.map((span) => barOf(span, y, scene));
  const bars = [...awaits.map((span) => barOf(span, y, scene)), ...queueBars, ...downs];
  const hasSecondLine = scene.row >= TWO_LINES && !queues.some(({ isLost }) => isLost);
  const captions = drawCaptions(shapes, bars, hasSecondLine, scene);
  const covers = [...shapes, ...captions.covers];
  const parts = [
    ...states.filter((state) => !awaits.includes(state)).map((state) => drawState(state, y, covers, scene)),
    ...awaits.map((state) => drawAwait(state, y, [...shapes, ...queueBars], scene)),
    ...queues.map((queue) => drawQueue(queue, y, shapes, scene)),
    ...shapes.map((shape) => (shape.mark.items ? drawArrival(shape, lane, scene) : drawPoll(shape, scene))),
    lane.summary ? label(xs[0] + 6, y, lane.summary, size - 1, colours.soft) : "",
  ];
  return { markup: parts.join("") + captions.markup, shapes };
}

/**
 * Marks shrink where they are crowded.
 * @param {Lane} lane
 * @param {number} y
 * @param {Bar[]} downs
 * @param {Scene} scene
 */
function shapesOf({ marks }, y, downs, { xs, right, size }) {
  /** @type {Shape[]} */
  const shapes = [];
  for (const [index, mark] of marks.entries()) {
    const [x, next] = [xs[mark.at], marks[index + 1]];
    const limit = next ? xs[next.at] - Math.min(next.items ? 1 : POLL_RADIUS, (xs[next.at] - x) / 2) : right;
    if (mark.items) {
      const room = Math.min(limit, ...downs.map(({ left }) => left).filter((left) => left > x)) - x;
      const name = mark.labels.find((words) => chipWidth(words, size) <= room);
      const width = name ? chipWidth(name, size) : Math.min(ENVELOPE_WIDTH, room);
      shapes.push({ mark, name, y, height: BAR_HEIGHT, left: x, right: x + width });
    } else {
      const radius = Math.min(POLL_RADIUS, limit - x, x - (shapes.at(-1)?.right ?? xs[0]));
      shapes.push({ mark, y, height: BAR_HEIGHT, left: x - radius, right: x + radius });
    }
  }
  return shapes;
}

/**
 * What each poll did, beside it or else under it.
 * @param {Shape[]} shapes
 * @param {Bar[]} bars
 * @param {boolean} hasSecondLine
 * @param {Scene} scene
 */
function drawCaptions(shapes, bars, hasSecondLine, { model, xs, right, size, colours, selected }) {
  /** @type {Bar[]} */
  const covers = [];
  let [markup, freeBelow] = ["", xs[0]];
  for (const shape of shapes.filter(({ mark }) => !mark.items)) {
    const { entry } = model.places[shape.mark.at];
    const plain = entry.decision || entry === selected ? colours.ink : colours.soft;
    const fill = violationOf(entry) ? colours.bad : plain;
    const obstacles = [...shapes, ...bars].filter((other) => other.right > shape.right);
    const room = Math.min(right, ...obstacles.map(({ left }) => left)) - shape.right;
    const beside = shape.mark.labels.find((words) => chipWidth(words, size) <= room);
    const below = shape.mark.labels.find((words) => textWidth(words, size - 1) <= right - freeBelow);
    const isWorthALine = entry.decision ? below !== beside : !beside;
    if (below && isWorthALine && hasSecondLine && freeBelow <= shape.left) {
      const width = textWidth(below, size - 1);
      const left = Math.min(right - width, Math.max(freeBelow, shape.left + POLL_RADIUS - width / 2));
      markup += label(left + width / 2, shape.y + 17, below, size - 1, fill, CENTRED);
      freeBelow = left + width + 6;
    } else if (beside) {
      markup += label(shape.right + 6, shape.y, beside, size, fill);
      covers.push({ ...shape, right: shape.right + chipWidth(beside, size) });
    }
  }
  return { markup, covers };
}

/** @param {number} left @param {number} right @param {number} y @param {boolean} isReady @param {Colours} colours */
export function stateLine(left, right, y, isReady, { ink, edge }) {
  const path = `M${round(left)} ${round(y)}H${round(right)}`;
  return isReady ? line(path, ink, 2) : line(path, edge, 1, { "stroke-dasharray": "2 5", opacity: 0.7 });
}

/**
 * A line for a ready or sleeping task, which stops at marks and words.
 * @param {Lane["states"][number]} state
 * @param {number} y
 * @param {Bar[]} covers
 * @param {Scene} scene
 */
function drawState(state, y, covers, scene) {
  const bar = barOf(state, y, scene);
  const stops = covers.filter(({ left }) => left < bar.right).sort((a, b) => a.left - b.left);
  let [markup, x] = ["", bar.left];
  for (const { left, right } of [...stops, { left: bar.right, right: bar.right }]) {
    if (left > x + 2) markup += stateLine(x, left, y, state.task.waits_for === null, scene.colours);
    x = Math.max(x, right);
  }
  return markup;
}

/** The hue of a replica's view. @param {number} replica @param {number} place @param {Scene} scene */
function hueAt(replica, place, { model, colours }) {
  return colours.views[hueIndex(model.places[place].traced.context.views[replica] ?? 0)];
}

/** @param {Bar} bar @param {string} hue @param {Colours} colours @param {number} rx @param {number} outline */
export function tinted(bar, hue, colours, rx, outline) {
  const tint = { rx, fill: hue, "fill-opacity": 0.12, stroke: hue, "stroke-width": outline };
  return box(bar, { rx, fill: colours.sheet }) + box(bar, tint);
}

/** @param {Lane["states"][number]} state @param {number} y @param {Bar[]} covers @param {Scene} scene */
function drawAwait(state, y, covers, scene) {
  const [bar, hue] = [barOf(state, y, scene), hueAt(state.task.replica, state.from, scene)];
  if (bar.right - bar.left < 2) return "";
  // In a figure, a short bar's label may reach into the ticks that are still empty.
  const isShort = bar.right - bar.left < chipWidth("write", scene.size) + POLL_RADIUS;
  const hasRoom = scene.right - bar.right > bar.right - bar.left;
  const spills = isShort && hasRoom && (state.until ?? Infinity) > scene.last;
  const fit = fitLabel(spills ? { ...bar, left: bar.right, right: scene.right } : bar, covers, awaitLabels(state.task), scene.size, 5);
  const words = fit ? label(fit.left + 5, y, fit.text, scene.size - 0.5, hue) : "";
  const shape = tinted(bar, hue, scene.colours, Math.min(BAR_HEIGHT, bar.right - bar.left) / 2, 0.8);
  return tag("g", { class: "await" }, shape + words);
}

/** @param {Lane["queued"][number]} queue @param {number} y @param {Bar[]} covers @param {Scene} scene */
function drawQueue(queue, y, covers, scene) {
  const [{ colours, size }, bar, count] = [scene, barOf(queue, y, scene), `${queue.count} in inbox`];
  const fit = fitLabel(bar, covers, queue.isLost ? [`lost wakeup: ${count}`, "lost wakeup"] : [count], size - 1, 4);
  let words = fit ? label(fit.left + 4, y, fit.text, size - 1, colours.on) : "";
  if (!fit && queue.isLost && queue.until === null && scene.row >= TWO_LINES) {
    words = label(bar.right, y + 17, "lost wakeup", size - 1, colours.bad, { ...BOLD, "text-anchor": "end" });
  }
  return box(bar, { fill: queue.isLost ? colours.bad : colours.soft }) + words;
}

/** @param {Shape} shape @param {Lane} lane @param {Scene} scene */
function drawArrival(shape, lane, scene) {
  const { left, right, y, mark, name } = shape;
  const hue = hueAt(lane.replica, mark.at, scene);
  const isSelected = scene.packet !== null && mark.items?.some(({ packet }) => packet === scene.packet);
  const chip = tinted(name ? shape : { ...shape, height: 12 }, hue, scene.colours, name ? 4 : 1, isSelected ? 3 : 1.4);
  const middle = (left + right) / 2;
  const content = name ? label(middle, y, name, scene.size - 0.5, hue, { ...BOLD, ...CENTRED }) : flapOf(shape, hue);
  return tag("g", { class: "arrival" }, chip + content);
}

/** @param {Bar} envelope @param {string} hue */
function flapOf({ left, right, y }, hue) {
  const tip = `${round((left + right) / 2)} ${round(y + 1)}`;
  return line(`M${round(left)} ${round(y - 5)}L${tip}L${round(right)} ${round(y - 5)}`, hue, 1);
}

/** An arrival without its name, for the key. @param {number} left @param {number} y @param {Colours} colours */
export function envelopeMark(left, y, colours) {
  const bar = { left, right: left + ENVELOPE_WIDTH - 1, y, height: 11 };
  return tinted(bar, colours.soft, colours, 1, 1.2) + flapOf(bar, colours.soft);
}

/**
 * A disc, since a box is an op.
 * @param {number | null} number
 * @param {number} radius
 * @param {string} fill
 * @param {string} ink
 */
export function pollMark(number, radius, fill, ink) {
  if (number === null || radius < 7) return tag("circle", { r: Math.max(1, Math.min(6, radius)), fill });
  return tag("circle", { r: radius, fill }) + text(0, number, radius * (number > 99 ? 0.85 : 1.25), ink, BOLD);
}

/** @param {Shape} shape @param {Scene} scene */
function drawPoll({ left, right, y, mark }, { model, colours, numbered, selected }) {
  const { traced, entry } = model.places[mark.at];
  const [radius, isSelected] = [(right - left) / 2, entry === selected];
  const number = traced.tick === numbered ? (entry.poll?.number ?? null) : null;
  const disc = pollMark(number, radius, violationOf(entry) ? colours.bad : colours.ink, colours.on);
  const ring = tag("circle", { r: radius + 2.5, fill: "none", stroke: colours.ink, "stroke-width": 1.5 });
  const content = isSelected ? disc + ring : disc;
  return tag("g", { class: isSelected ? "poll selected" : "poll" }, at({ x: left + radius, y }, content));
}
