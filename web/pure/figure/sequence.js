/** Draws the messages of a range of ticks as one sequence diagram that needs no scrolling, for figures and posters. Time runs downwards. */

import { DiagramLayout, isHeartbeat, lanesOf, UPTIME_KINDS, placeNames } from "../analysis/diagram.js";
import { isShown } from "../groups.js";
import { isAboutOp, packetText } from "../message-kinds.js";
import { round } from "../stage/geometry.js";
import { hueIndex } from "../stage/palette.js";
import { crossPath } from "../stage/shapes.js";
import { nodeLabel } from "../stage/sides.js";
import { at, BOLD, halo, line, tag } from "../stage/svg.js";
import { faultBox, faultIcon, label } from "../strip/marks.js";

/**
 * @typedef {import("../types.js").EventRow} EventRow
 * @typedef {import("../analysis/diagram.js").Arrow} Arrow
 * @typedef {{ lanes: string[], arrows: Arrow[], marks: EventRow[], down: number[] }} Sequence marks: crashes, restarts and commits; down: the replicas
 *   that are down throughout
 * @typedef {import("./forms.js").Form & { now: number, hidesNames: boolean }} Form
 * @typedef {{ x: (lane: string) => number, y: (tick: number) => number }} Axes
 */

const MARGIN = { left: 36, top: 34, bottom: 12 };
/** The share of its way at which a lost message ends. */
const LOST_REACH = 0.62;
/** The same for one in flight. At a half, it could seem to end on the lane in between. */
const FLIGHT_REACH = 0.4;
/** More arrows than this leave no room for names. */
const NAMED_MAX = 60;

/** @param {EventRow[]} rows the events of the range @param {import("../types.js").Frame} frame at its end @returns {Sequence} */
export function sequenceOf(rows, frame) {
  // RepairDone only accompanies another message.
  const layout = new DiagramLayout((row) => isShown(row, frame) && !isHeartbeat(row) && row.kind !== "RepairDone");
  for (const row of rows) layout.take(row);
  const marks = layout.marks.filter(({ moment }) => moment === "commit" || UPTIME_KINDS.includes(moment));
  const down = frame.replicas.filter(({ id, up }) => !up && !marks.some((row) => row.replica === id && row.up !== null)).map(({ id }) => id);
  return { lanes: lanesOf(frame.replica_count, frame.client_count), arrows: layout.arrows, marks, down };
}

/** @param {Sequence} sequence @param {Form} form @returns {string} what has happened by `now`, on the axes of the whole range */
export function drawSequence(sequence, form) {
  const { lanes, arrows, marks } = sequence;
  const { width, height, colours, now } = form;
  // Ticks with an event are evenly spaced, so that idle time takes no room.
  const ticks = [...new Set([...arrows.flatMap(({ sent, met }) => [sent, met ?? sent]), ...marks].map(({ tick }) => tick))].sort((a, b) => a - b);
  const step = (height - MARGIN.top - MARGIN.bottom) / Math.max(1, ticks.length - 0.5);
  /** @type {Axes} */
  const axes = {
    x: (lane) => MARGIN.left + ((lanes.indexOf(lane) + 0.5) * (width - MARGIN.left)) / lanes.length,
    y: (tick) =>
      MARGIN.top +
      Math.max(
        0,
        ticks.findLastIndex((each) => each <= tick),
      ) *
        step,
  };
  const labelled = ticks.filter((tick, index) => tick <= now && index % Math.ceil(15 / step) === 0);
  return [
    label(0, 11, "tick", 11.5, colours.soft),
    ...labelled.map((tick) => label(0, axes.y(tick), String(tick), 11.5, colours.soft)),
    ...lanes.map((lane) => drawLane(lane, sequence, axes, form)),
    drawArrows(arrows, axes, form),
  ].join("");
}

/** @param {string} lane @param {Sequence} sequence @param {Axes} axes @param {Form} form */
function drawLane(lane, { marks, down }, axes, { colours, height, now }) {
  const [x, own] = [axes.x(lane), marks.filter(({ replica }) => String(replica) === lane)];
  const turns = own.filter(({ up }) => up !== null);
  const starts = [{ y: MARGIN.top - 10, isUp: turns[0] ? !turns[0].up : !down.includes(Number(lane)) }];
  starts.push(...turns.filter(({ tick }) => tick <= now).map(({ tick, up }) => ({ y: axes.y(tick), isUp: Boolean(up) })));
  const stretches = starts.map(({ y, isUp }, index) =>
    line(`M${round(x)} ${round(y)}V${round(starts[index + 1]?.y ?? height)}`, colours.edge, 1.2, { "stroke-dasharray": !isUp && "1 5" }),
  );
  const drawn = own.filter(({ tick }) => tick <= now);
  const signs = drawn.map(({ tick, up }) => {
    const y = axes.y(tick);
    if (up === false) return faultBox("down", { left: x - 9, right: x + 9, y, height: 18 }, colours) + faultIcon("down", x, y, colours);
    return up ? tag("circle", { cx: x, cy: y, r: 4.5, fill: colours.ink }) : at({ x: x - 13, y: y - 3 }, line("M-4 0l3 4l6-9", colours.ink, 1.8));
  });
  return label(x, 11, nodeLabel(lane), 14, colours.ink, { ...BOLD, "text-anchor": "middle" }) + stretches.join("") + signs.join("");
}

/** @param {Arrow[]} arrows @returns {Arrow[][]} those that would cover each other, together */
function batchesOf(arrows) {
  /** @type {Map<string, Arrow[]>} */
  const batches = new Map();
  for (const arrow of arrows) {
    const key = [arrow.from, arrow.to, arrow.sent.tick, arrow.met?.tick, arrow.fate].join();
    batches.set(key, [...(batches.get(key) ?? []), arrow]);
  }
  return [...batches.values()];
}

/** @param {Arrow[]} batch @returns {string} such as `Prepare 3–5`, and `+1` for each message of another kind */
function batchName(batch) {
  const [{ kind, sent }] = batch;
  const ops = batch.filter((arrow) => arrow.kind === kind).map((arrow) => arrow.sent.op ?? -1);
  const [first, last, others] = [Math.min(...ops), Math.max(...ops), batch.length - ops.length];
  const range = isAboutOp(kind) && last > first ? `${last - first < ops.length ? "–" : ", …, "}${last}` : "";
  return `${packetText(kind, first, sent.to, sent.message)}${range}${others > 0 ? ` +${others}` : ""}`;
}

/** @param {Arrow[]} arrows @param {Axes} axes @param {Form} form */
function drawArrows(arrows, { x, y }, { colours, now, width, hidesNames }) {
  const whole = batchesOf(arrows).map((batch) => {
    const [arrow] = batch;
    const { from, to, sent, met, fate } = arrow;
    const reach = fate === "delivered" ? 1 : LOST_REACH;
    const a = { x: x(from), y: y(sent.tick) };
    const b = { x: a.x + (x(to) - a.x) * reach, y: a.y + (met ? y(met.tick) - a.y : 10) * reach };
    return { key: arrow, text: batchName(batch), a, b };
  });
  // Names are placed for the whole range, so that they do not move as it plays.
  const names = placeNames(hidesNames || arrows.length > NAMED_MAX ? [] : whole, ({ left, right }) => left < MARGIN.left || right > width, [], whole);
  const shown = whole.filter(({ key }) => key.sent.tick <= now);
  const lines = shown.map(({ key: { sent, met, fate }, a, b }) => {
    const hasEnded = met !== null && met.tick <= now;
    const end = hasEnded ? b : { x: a.x + (b.x - a.x) * FLIGHT_REACH, y: a.y + (b.y - a.y) * FLIGHT_REACH };
    const colour = sent.view === null ? colours.ink : colours.views[hueIndex(sent.view)];
    const isLost = hasEnded && fate === "lost";
    const angle = round((Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI);
    const tip = isLost ? at(end, line(crossPath(4), colours.ink, 1.8)) : at(end, tag("path", { d: "M0 0l-9-3.6v7.2Z", fill: colour }), ` rotate(${angle})`);
    const start = tag("circle", { cx: a.x, cy: a.y, r: 2.5, fill: colour });
    return start + line(`M${round(a.x)} ${round(a.y)}L${round(end.x)} ${round(end.y)}`, colour, 1.5, { "stroke-dasharray": isLost && "4 3" }) + tip;
  });
  const words = shown.map(({ key, text }) => {
    const place = names.get(key);
    return place ? label(place.x, place.y - 4, text, 11.5, colours.ink, halo(colours.on, 3)) : "";
  });
  return lines.join("") + words.join("");
}
