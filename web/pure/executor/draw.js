/** Draws the Tasks level as SVG, for the page, figures and posters: a lane per task, and a column per tick. */

import { counted } from "../format.js";
import { comparePositions } from "../link.js";
import { round } from "../stage/geometry.js";
import { FAULT } from "../stage/palette.js";
import { at, BOLD, fitted, line, tag, textWidth } from "../draw/svg.js";
import { box, faultBox, fitLabel, label } from "../strip/marks.js";
import { barOf, CENTRED, drawLane, envelopeMark, pollMark, stateLine } from "./draw-lane.js";
import { foldIdle, lanesOf } from "./lanes.js";
import { fontSize, HEAD_HEIGHT, heightOf, KEY_HEIGHT, layOut, NAME_HEIGHT, POLL_RADIUS, ROW } from "./layout.js";
import { cursorAt, entryAt, positionOf } from "./schedule.js";
import { PHASES, placeHeadline, placeTitle } from "./text.js";

/**
 * @import { Position } from "../link.js"
 * @import { Bar, Colours } from "../strip/marks.js"
 * @import { Drawing, Target } from "../timeline/types.js"
 * @import { Scene, Shape } from "./draw-lane.js"
 * @import { Lanes } from "./lanes.js"
 * @import { Column, Run } from "./layout.js"
 * @import { Place } from "./schedule.js"
 */

/**
 * @typedef {object} Form
 * @property {number} width
 * @property {number} height
 * @property {Colours} colours
 * @property {number} [now] later ticks stay empty
 * @property {number | null} [detailed] the tick that also shows its empty phases
 * @property {Place | null} [selected] of the first run
 * @property {string | null} [packet] the selected message
 */

const PHASES_TOP = 19;

/** For a figure, poster or clip: scaled down if it does not fit. @param {Run[]} runs @param {Form} form */
export function tasksPicture(runs, form) {
  if (runs.some(({ ticks }) => ticks.length === 0)) return "";
  const [first, second] = runs[0].ticks;
  const folded = runs.map(({ ticks }) => foldIdle(lanesOf(ticks)));
  const scale = Math.min(1, form.height / heightOf(folded, ROW.min));
  const size = { width: form.width / scale, height: form.height / scale };
  const now = Math.max(first.tick, Math.floor(form.now ?? Infinity));
  const { markup, height } = drawTasks(runs, { ...form, ...size, now, detailed: second ? null : first.tick });
  return at({ x: 0, y: (form.height - height * scale) / 2 }, markup, ` scale(${scale.toFixed(4)})`);
}

/** @param {Run[]} runs one or two, with the same ticks @param {Form} form @returns {Drawing} */
export function drawTasks(runs, form) {
  const { width, height, colours, now = Infinity, detailed = null, selected = null, packet = null } = form;
  const unfolded = runs.map(({ ticks }) => lanesOf(ticks));
  const models = heightOf(unfolded, ROW.min) > height ? unfolded.map(foldIdle) : unfolded;
  const rowRoom = (height - heightOf(models, 0)) / models.flatMap(({ lanes }) => lanes).length;
  const row = Math.max(ROW.min, Math.min(ROW.max, Math.floor(rowRoom)));
  const { columns, xs, right } = layOut(models, detailed, width);
  const range = { from: columns[0].tick, to: columns[columns.length - 1].tick };
  const numbered = selected?.traced.tick ?? Math.min(now, range.to);
  const shared = { right, row, size: fontSize(width), colours, numbered, selected: selected?.entry ?? null };
  let bottom = HEAD_HEIGHT;
  const parts = models.map((model, index) => {
    const last = model.places.findLastIndex(({ traced }) => traced.tick <= now);
    const scene = { ...shared, model, xs: xs[index], last, packet: index === 0 ? packet : null };
    const name = models.length > 1 ? drawName(runs[index].name ?? "", bottom, scene) : "";
    const top = bottom + (name ? NAME_HEIGHT : 0);
    bottom = top + model.lanes.length * row;
    const { markup, shapes } = drawRun(top, scene);
    return { scene, shapes, markup: name + markup };
  });
  const [{ scene, shapes }] = parts;
  const focus = shapes.find(({ mark }) => !mark.items && scene.model.places[mark.at].entry === scene.selected);
  const lanes = parts.map(({ markup }) => markup).join("");
  const playhead = focus ? drawPlayhead(focus, bottom, colours) : "";
  const hasEnvelope = parts.some((part) => part.shapes.some(({ mark, name }) => mark.items && !name));
  const key = drawKey(bottom + KEY_HEIGHT - 7, hasEnvelope, scene);
  return {
    markup: drawColumns(columns, detailed, bottom, scene) + playhead + lanes + key,
    height: bottom + KEY_HEIGHT,
    // The timeline's playhead would strike through the words of other polls.
    bottom: focus ? 0 : bottom,
    range,
    targets: targetsOf(shapes, columns, scene),
    focus: focus && { top: focus.y - row, bottom: focus.y + row },
    xOf: (position) => xOf(position, selected, columns, scene),
    positionAt: (x) => positionAt(x, scene),
  };
}

/** A pale band behind the selected poll. @param {Shape} poll @param {number} bottom @param {Colours} colours */
function drawPlayhead({ left, right }, bottom, { ink }) {
  const top = HEAD_HEIGHT - 2;
  const band = { left: left - 3, right: right + 3, y: (top + bottom) / 2, height: bottom - top };
  return box(band, { fill: ink, "fill-opacity": 0.09 });
}

/** @param {string} name @param {number} top @param {Scene} scene */
function drawName(name, top, { right, size, colours }) {
  const band = { left: 0, right, y: top + NAME_HEIGHT / 2 + 3, height: NAME_HEIGHT - 6 };
  const words = fitted(band.y, name, size, right, colours.ink, { ...BOLD, "text-anchor": "start" });
  return box(band, { fill: colours.stage }) + words;
}

/** @param {Column[]} columns @param {number | null} detailed @param {number} bottom @param {Scene} scene */
function drawColumns(columns, detailed, bottom, { model, last, colours, size, numbered }) {
  /** @type {(left: number, right: number, y: number, texts: string[], isBold?: boolean) => string} */
  const heading = (left, right, y, texts, isBold = false) => {
    const words = texts.find((text) => textWidth(text, size - 1) + 2 <= right - left);
    const fill = isBold ? colours.ink : colours.soft;
    return words ? label((left + right) / 2, y, words, size - 1, fill, { ...CENTRED, ...(isBold && BOLD) }) : "";
  };
  let markup = "";
  for (const [index, { tick, phase, left, right }] of columns.entries()) {
    if (phase?.endsWith("round") && right > left && tick <= model.places[last].traced.tick) {
      const band = { left, right, y: (PHASES_TOP + bottom) / 2, height: bottom - PHASES_TOP };
      markup += box(band, { fill: colours.ink, "fill-opacity": 0.045 });
    }
    const isNamed = !phase || tick === numbered || tick === detailed;
    if (isNamed) markup += heading(left, right, PHASES_TOP + 10, phase ? PHASES[phase].labels : ["idle"]);
    if (columns[index - 1]?.tick === tick) continue;
    const end = columns.findLast((column) => column.tick === tick)?.right ?? right;
    if (index > 0) markup += line(`M${round(left)} 2V${round(bottom)}`, colours.rule, 1);
    markup += heading(left, end, 9, phase ? [`tick ${tick}`, String(tick)] : ["…"], tick === numbered);
  }
  return markup;
}

/** @param {number} top @param {Scene} scene */
function drawRun(top, scene) {
  const { model, row, size, colours } = scene;
  /** @type {Shape[]} */
  const shapes = [];
  let markup = "";
  for (const [index, lane] of model.lanes.entries()) {
    const y = top + index * row + ROW.min / 2 + Math.min(3, (row - ROW.min) / 2);
    if (model.lanes[index - 1]?.replica !== lane.replica) {
      const downs = model.downs.filter(({ replica, from }) => replica === lane.replica && from <= scene.last);
      markup += label(0, y, lane.title ?? `R${lane.replica}`, size + 0.5, colours.ink, BOLD);
      markup += downs.map((down) => drawDown(down, y, scene)).join("");
    }
    const name = lane.kind === "pump" && model.shards > 1 ? `pump ${lane.shard}` : lane.kind;
    const drawn = drawLane(lane, y, scene);
    markup += tag("g", { class: "lane" }, label(size * 1.8, y, name, size - 0.5, colours.soft) + drawn.markup);
    shapes.push(...drawn.shapes);
  }
  return { markup, shapes };
}

/** @param {Lanes["downs"][number]} down @param {number} y @param {Scene} scene */
function drawDown(down, y, scene) {
  const { model, xs, size, colours } = scene;
  const bar = barOf(down, y, scene);
  const tasks = counted(down.dropped ?? 0, "task");
  const texts = down.dropped === null ? ["down"] : [`crashed: ${tasks} dropped`, `${tasks} dropped`, "crashed"];
  // In a figure, the bar may reach into the ticks that are still empty.
  const wordsEnd = bar.left + textWidth(texts[0], size) + 8;
  if (down.until === null) bar.right = Math.min(scene.right, Math.max(bar.right, wordsEnd));
  const poll = model.places.slice(0, down.from + 1).findLastIndex(({ entry }) => entry.poll?.task.replica === down.replica);
  const left = Math.max(bar.left, poll < 0 ? 0 : xs[poll] + POLL_RADIUS);
  const fit = fitLabel({ ...bar, left }, [], texts, size - 1, down.until === null ? 6 : 6 + POLL_RADIUS);
  return faultBox("down", bar, colours) + (fit ? label(left + 5, y, fit.text, size - 1, FAULT.fill, BOLD) : "");
}

/** @param {number} y @param {boolean} hasEnvelope @param {Scene} scene */
function drawKey(y, hasEnvelope, { colours, right }) {
  const size = 11.5;
  /** @type {(isReady: boolean) => (x: number) => string} */
  const state = (isReady) => (x) => stateLine(x, x + 14, y, isReady, colours);
  /** @type {{ long?: string, short: string, draw?: (x: number) => string }[]} */
  const entries = [
    { long: "pump: a replica’s event loop", short: "pump: event loop" },
    {
      long: "poll: one task runs until its next await",
      short: "poll",
      draw: (x) => at({ x: x + 8, y }, pollMark(null, POLL_RADIUS, colours.ink, colours.on)),
    },
    { short: "ready", draw: state(true) },
    { short: "asleep", draw: state(false) },
  ];
  if (hasEnvelope) entries.push({ long: "enters the inbox", short: "inbox", draw: (x) => envelopeMark(x, y, colours) });
  let [markup, x] = ["", 0];
  for (const { short, long = short, draw } of entries) {
    const words = right < 680 ? short : long;
    const start = x + (draw ? 19 : 0);
    if (start + textWidth(words, size) > right) break;
    markup += (draw?.(x) ?? "") + label(start, y, words, size, colours.soft);
    x = start + textWidth(words, size) * 0.95 + 14;
  }
  return markup;
}

/**
 * Polls, arrivals, and the phases without polls, in order.
 * @param {Shape[]} shapes
 * @param {Column[]} columns
 * @param {Scene} scene
 */
function targetsOf(shapes, columns, { model, row, numbered }) {
  return model.places.flatMap((place, index) => {
    const { traced, entry } = place;
    const column = columns.find(({ tick, phase }) => tick === traced.tick && phase === entry.phase);
    const hasHeading = !entry.poll && traced.tick === numbered && column && column.right > column.left;
    const heading = hasHeading ? [targetAt(place, { ...column, y: HEAD_HEIGHT / 2, height: HEAD_HEIGHT })] : [];
    const own = shapes.filter(({ mark }) => mark.at === index);
    const polls = own.filter(({ mark }) => !mark.items).map((shape) => targetAt(place, { ...shape, height: row }));
    return [...heading, ...polls, ...own.flatMap((shape) => arrivalTarget(place, { ...shape, height: row }))];
  });
}

/** @param {Place} place @param {Bar} bar @returns {Target} */
function targetAt(place, { left, right, y, height }) {
  const cursor = cursorAt(place);
  const title = place.entry.poll ? placeTitle(place) : `Tick ${cursor.tick}`;
  return {
    left: left - 2,
    right: right + 2,
    top: y - height / 2,
    bottom: y + height / 2,
    position: cursor.at,
    selection: { kind: "poll", cursor },
    text: `${title}. ${placeHeadline(place)}`,
    key: `${cursor.tick}.${cursor.name}`,
  };
}

/** A single message opens its own card. @param {Place} place @param {Shape} shape @returns {Target[]} */
function arrivalTarget(place, shape) {
  if (!shape.mark.items) return [];
  const [{ replica, shard, packet }, second] = shape.mark.items;
  const target = targetAt(place, shape);
  const pump = `R${replica} pump${place.traced.shards > 1 ? ` ${shard}` : ""}`;
  const text = `Tick ${place.traced.tick}. Into the inbox of ${pump}: ${shape.mark.labels[0]}`;
  if (packet && !second) {
    // Without a cursor, a position before the tick's first step would show the tick before.
    const step = place.entry.step || Math.min(1, place.traced.entries.at(-1)?.step ?? 0);
    target.position = { tick: place.traced.tick, step };
    target.selection = { kind: "packet", key: packet, at: target.position };
  }
  return [{ ...target, text, key: `${target.key}.${replica}.${shard}` }];
}

/** @param {Position} position @param {Place | null} selected @param {Column[]} columns @param {Scene} scene */
function xOf(position, selected, columns, { model: { places }, xs, right }) {
  const isSelected = selected && comparePositions(positionOf(selected), position) === 0;
  const tick = isSelected ? selected.traced.tick : position.tick;
  const traced = places.find((place) => place.traced.tick === tick)?.traced;
  if (!traced) return tick < columns[0].tick ? xs[0] : (columns.find((column) => column.tick >= tick)?.right ?? right);
  const entry = entryAt(traced, position, isSelected ? cursorAt(selected).name : undefined);
  const x = xs[places.findIndex((place) => place.entry === entry)];
  if (entry.poll) return x;
  return columns.find((column) => column.tick === tick && column.phase === entry.phase)?.right ?? x;
}

/**
 * The start of the first tick is left out, since it is the end of one that is not drawn.
 * @param {number} x
 * @param {Scene} scene
 */
function positionAt(x, { model: { places }, xs }) {
  const positions = places.map(positionOf);
  const first = positions.findIndex(({ tick }) => tick === places[0].traced.tick);
  const passed = xs.findLastIndex((placeX) => placeX <= x + POLL_RADIUS);
  return positions[Math.max(first, passed)];
}
