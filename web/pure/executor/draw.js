/** Draws the executor's lanes as SVG, for the page, figures and posters: tasks from top to bottom, and ticks from left to right. */

import { PHASES } from "../analysis/schedule.js";
import { round } from "../stage/geometry.js";
import { FAULT } from "../stage/palette.js";
import { at, BOLD, halo, line, tag, text, textWidth } from "../stage/svg.js";
import { box, faultBox, faultIcon, fitLabel, label } from "../strip/marks.js";

/**
 * @typedef {import("./lanes.js").Lanes} Lanes
 * @typedef {import("./lanes.js").Lane} Lane
 * @typedef {import("../strip/marks.js").Bar} Bar
 * @typedef {object} Form
 * @property {number} width
 * @property {number} height
 * @property {import("../strip/marks.js").Colours} colours
 * @property {number} now later ticks stay empty
 * @property {boolean} hasPhases whether the tick `now` is divided into its phases
 * @property {import("./lanes.js").Moment} [selected] a poll or phase of that tick
 * @typedef {{ tick: number, phase: string, left: number, right: number }} Column
 * @typedef {Form & { columns: Column[], xs: number[], end: number, last: number, row: number }} Layout xs: by place; end, last: the x and place of `now`
 */

const HEAD = { ticks: 22, phases: 28 };
const ROW = { max: 34, page: 26 };
const KEY_HEIGHT = 24;
const POLL_RADIUS = 9;
/** The room that the words of a crash need. It may reach into the ticks that are still empty. */
const DOWN_WIDTH = 96;
/** In marks: the least widths of a tick and of a phase, and the room at the end of a tick. */
const SLOTS = { tick: 3.5, phase: 1.6, tail: 0.8 };
const SHORT_WAITS = new Map([
  ["a disk write", "write"],
  ["a disk read", "read"],
]);
const CENTRED = { "text-anchor": "middle" };

/** @param {Lanes} lanes @returns {number} the height at which they are easy to read */
export const lanesHeight = ({ lanes }) => HEAD.ticks + HEAD.phases + lanes.length * ROW.page + KEY_HEIGHT;

/** @param {Lanes} model @param {Form} form @returns {string} a poll has its place in `data-place` */
export function drawLanes(model, form) {
  const { lanes, downs, shards } = model;
  const { width, height, colours, hasPhases } = form;
  const nameOf = (/** @type {Lane} */ { kind, shard }) => (shards > 1 && kind === "pump" ? `pump ${shard}` : kind);
  const gutter = 32 + Math.max(...lanes.map((lane) => textWidth(nameOf(lane), 12)));
  const top = HEAD.ticks + (hasPhases ? HEAD.phases : 0);
  const row = Math.min(ROW.max, (height - top - KEY_HEIGHT) / lanes.length);
  const bottom = top + lanes.length * row;
  const layout = { ...form, ...layOut(model, form, gutter), row };
  let markup = drawColumns(layout, top, bottom);
  for (const replica of new Set(lanes.map((lane) => lane.replica))) {
    const own = lanes.filter((lane) => lane.replica === replica);
    const start = top + lanes.indexOf(own[0]) * row;
    const band = { y: start + (own.length * row) / 2, height: own.length * row - 4 };
    markup += line(`M0 ${round(start)}H${width}`, colours.rule, 1) + label(0, band.y, `R${replica}`, 14, colours.ink, BOLD);
    for (const [index, lane] of own.entries()) {
      const y = start + (index + 0.5) * row;
      markup += label(gutter - 6, y, nameOf(lane), Math.min(12, row), colours.soft, { "text-anchor": "end" }) + drawLane(lane, y, model, layout);
    }
    for (const down of downs.filter((it) => it.replica === replica && it.from <= layout.last)) markup += drawDown(down, band, layout);
  }
  const cursor = layout.xs[model.places.findIndex(({ moment }) => moment === form.selected && !moment.poll)];
  if (cursor) markup += line(`M${round(cursor)} ${top}V${round(bottom)}`, colours.ink, 2);
  return at({ x: 0, y: (height - bottom - KEY_HEIGHT) / 2 }, markup + drawKey(bottom + KEY_HEIGHT / 2 + 2, layout));
}

/** Each mark gets a slot of the same width. @param {Lanes} model @param {Form} form @param {number} gutter */
function layOut({ places }, { width, now, hasPhases }, gutter) {
  const isMark = (/** @type {number} */ place) => {
    const { poll, effects } = places[place].moment;
    return poll !== null || effects.some(({ kind }) => kind === "arrival" || kind === "crash");
  };
  const all = [...places.keys()];
  const parts = [...new Set(places.map(({ tick }) => tick))].flatMap((tick) => {
    const own = all.filter((place) => places[place].tick === tick);
    const phaseOf = (/** @type {number} */ place) => places[place].moment.phase.replace("start", "faults");
    const phases = hasPhases && tick === now ? Object.keys(PHASES) : [""];
    return phases.map((phase) => {
      const inside = own.filter((place) => phase === "" || phaseOf(place) === phase);
      // The room after a tick's last poll shows what its task then awaits.
      const marks = inside.filter(isMark).length + (phase === "" && inside.some((place) => places[place].moment.poll) ? SLOTS.tail : 0);
      // A spinning task must not squeeze out the other ticks.
      return { tick, phase, inside, marks, slots: Math.min(12, Math.max(phase ? SLOTS.phase : SLOTS.tick, marks)) };
    });
  });
  const unit = (width - gutter - 1) / parts.reduce((sum, { slots }) => sum + slots, 0);
  const xs = /** @type {number[]} */ ([]);
  let right = gutter;
  const columns = parts.map(({ tick, phase, inside, marks, slots }) => {
    const left = right;
    right += slots * unit;
    let passed = 0;
    for (const place of inside) {
      const share = isMark(place) ? (passed++ + 0.5) / marks : phase && place > 0 ? 0.5 : passed / Math.max(1, marks);
      xs[place] = left + share * (right - left);
    }
    return { tick, phase, left, right };
  });
  return { columns, xs, end: columns.findLast(({ tick }) => tick <= now)?.right ?? gutter, last: places.findLastIndex(({ tick }) => tick <= now) };
}

/** @param {Layout} layout @param {number} top @param {number} bottom */
function drawColumns({ columns, colours, now, width }, top, bottom) {
  let markup = line(`M${width - 0.5} 4V${round(bottom)}H0`, colours.rule, 1);
  for (const [index, { tick, phase, left, right }] of columns.entries()) {
    const isFirst = columns[index - 1]?.tick !== tick;
    markup += line(`M${round(left)} ${isFirst ? 4 : HEAD.ticks}V${round(bottom)}`, colours.rule, 1);
    if (isFirst) {
      const end = columns.findLast((it) => it.tick === tick)?.right ?? right;
      const words = textWidth(`tick ${tick}`, 12.5) < end - left ? `tick ${tick}` : String(tick);
      markup += label((left + end) / 2, 11, words, 12.5, tick === now ? colours.ink : colours.soft, { ...CENTRED, ...(tick === now && BOLD) });
    }
    const words = PHASES[/** @type {keyof typeof PHASES} */ (phase)]?.label.toLowerCase().split(" ") ?? [];
    const size = Math.min(11.5, ...words.map((word) => (right - left + 2) / textWidth(word, 1)));
    for (const [row, word] of words.entries()) markup += label((left + right) / 2, top - 22 + row * 12, word, size, colours.soft, CENTRED);
  }
  return markup;
}

/** @param {import("./lanes.js").Span} span @param {{ y: number, height: number }} row @param {Layout} layout @returns {Bar} */
const barOf = ({ from, until }, row, { xs, end, last }) => ({ ...row, left: xs[from], right: until === null || until > last ? end : xs[until] });

/** @param {Lane} lane @param {number} y @param {Lanes} model @param {Layout} layout */
function drawLane(lane, y, { places }, layout) {
  const { colours, xs, last, row, selected } = layout;
  const radius = Math.min(POLL_RADIUS, row / 2);
  const polls = lane.polls.filter(({ place }) => place <= last);
  const shape = { y, height: Math.min(17, row - 2) };
  const covers = polls.map(({ place }) => ({ ...shape, left: xs[place] - radius, right: xs[place] + radius }));
  /** @type {(bar: Bar, texts: string[], fill: string) => string} */
  const caption = (bar, texts, fill) => {
    const place = fitLabel(bar, covers, texts, Math.min(11.5, row - 2) * 0.92, 4);
    return place ? label(place.left + 3, y, place.text, Math.min(11.5, row - 2), fill) : "";
  };
  // Words may reach into the ticks that are still empty.
  const withSpill = (/** @type {Bar} */ bar) => (bar.right === layout.end ? { ...bar, right: layout.width } : bar);
  let markup = "";
  for (const { task, ...span } of lane.states.filter(({ from }) => from <= last)) {
    const bar = barOf(span, shape, layout);
    if (task.waits_for === null || lane.kind === "pump") markup += stateLine(bar, task.waits_for === null, colours);
    else markup += box(bar, { fill: colours.views[0], opacity: 0.17 }) + caption(withSpill(bar), waitTexts(task), colours.views[0]);
  }
  for (const { count, isLost, ...span } of lane.queued.filter(({ from }) => from <= last)) {
    const [bar, queued] = [barOf(span, shape, layout), `${count} in inbox`];
    const texts = isLost ? [`lost wakeup: ${queued}`, "lost wakeup"] : [queued];
    const fill = isLost ? colours.bad : colours.soft;
    const before = label(bar.left - 10, y, texts.at(-1) ?? "", 11.5, fill, { ...BOLD, ...halo(colours.on), "text-anchor": "end" });
    markup += box(bar, { fill }) + (caption({ ...bar, left: bar.left + 8 }, texts, colours.on) || before);
  }
  for (const place of lane.arrivals.filter((it) => it <= last)) markup += envelope(xs[place], y, colours);
  for (const [index, { place, number }] of polls.entries()) {
    const isCrowded = [-1, 1].some((side) => Math.abs(xs[polls[index + side]?.place] - xs[place]) < radius);
    const isSelected = places[place].moment === selected;
    const mark = isCrowded && !isSelected ? line("M0-6v12", colours.ink, 1) : pollMark(number, radius, isSelected, colours);
    markup += tag("g", { "data-place": place, class: isSelected && "selected" }, at({ x: xs[place], y }, mark));
  }
  return markup;
}

/** @param {import("./lanes.js").Task} task @returns {string[]} longest first */
function waitTexts({ name, waits_for: reason }) {
  // A figure has no group tabs, so the first topic partition goes without saying.
  const subject = name
    .split(" ")
    .slice(1)
    .filter((word) => word !== "g0")
    .join(" ");
  const short = SHORT_WAITS.get(reason ?? "") ?? reason;
  return [...(subject ? [`${subject} awaits ${short}`] : []), `awaits ${short}`, `${short}`];
}

/** @param {Bar} bar @param {boolean} isReady @param {Form["colours"]} colours */
const stateLine = ({ left, right, y }, isReady, { ink, edge }) =>
  line(`M${round(left)} ${round(y)}H${round(right)}`, isReady ? ink : edge, isReady ? 2 : 1.2, { "stroke-dasharray": !isReady && "1 4" });

/** A circle, since a box is an op. @param {number} number @param {number} radius @param {boolean} isSelected @param {Form["colours"]} colours */
const pollMark = (number, radius, isSelected, { ink, sheet }) =>
  tag("circle", { r: radius, fill: isSelected ? ink : sheet, stroke: ink, "stroke-width": 1.5 }) +
  text(0, number, radius * (number > 99 ? 0.8 : 1.3), isSelected ? sheet : ink, BOLD);

/** @param {number} x @param {number} y @param {Form["colours"]} colours */
const envelope = (x, y, { ink, sheet }) => at({ x, y }, line("M-6-4.5h12v9h-12zm0 0l6 5l6-5", ink, 1.2, { class: "arrival", fill: sheet }));

/** @param {Lanes["downs"][number]} down @param {{ y: number, height: number }} band @param {Layout} layout */
function drawDown(down, band, layout) {
  const [{ dropped }, { colours, width, end }, bar] = [down, layout, barOf(down, band, layout)];
  if (bar.right === end) bar.right = Math.min(width - 1, Math.max(end, bar.left + DOWN_WIDTH));
  const tasks = `${dropped} ${dropped === 1 ? "task" : "tasks"}`;
  const fit = (/** @type {string[]} */ texts) => fitLabel(bar, [], texts, 10.5, 8)?.text ?? "";
  const detail = dropped === null || bar.height < 30 ? "" : fit([`${tasks} dropped`, tasks]);
  const [x, y] = [bar.left + 5, bar.y - (detail ? 7 : 0)];
  const title = fitLabel(bar, [], [dropped === null ? "down" : "crashed"], 11, 20)?.text ?? "";
  const words = label(x + 13, y, title, 12, FAULT.fill, BOLD) + label(x, y + 15, detail, 11.5, "#fff");
  return faultBox("down", bar, colours) + faultIcon("down", x + 4, y, colours) + words;
}

/** @param {number} y @param {Layout} layout */
function drawKey(y, { colours, width }) {
  const sample = (/** @type {number} */ x) => ({ left: x, right: x + 16, y, height: 0 });
  /** @type {[string, (x: number) => string][]} */
  const entries = [
    ["order of polls in a tick", (x) => at({ x: x + 8, y }, pollMark(1, 7.5, false, colours))],
    ["message", (x) => envelope(x + 8, y, colours)],
    ["ready", (x) => stateLine(sample(x), true, colours)],
    ["asleep", (x) => stateLine(sample(x), false, colours)],
  ];
  const widths = entries.map(([words]) => 30 + textWidth(words, 11.5) * 0.9);
  let x = Math.max(0, (width - widths.reduce((sum, each) => sum + each)) / 2);
  let markup = "";
  for (const [index, [words, draw]] of entries.entries()) {
    markup += draw(x) + label(x + 21, y, words, 11.5, colours.soft);
    x += widths[index];
  }
  return markup;
}
