/** Draws the tasks at one poll as SVG: a row for each, with its name, its inbox and its state. */

import { FAULT, hueIndex } from "../stage/palette.js";
import { at, BOLD, fitted, tag, textWidth } from "../draw/svg.js";
import { box } from "../strip/marks.js";

/**
 * @import { Form } from "../figure/forms.js"
 * @import { Colours } from "../strip/marks.js"
 * @import { CloseUp, Inbox, Row } from "./close-up.js"
 */

/** Before scaling. */
const WIDTH = { min: 360, max: 500 };
const SCALE_MAX = 1.55;
const TITLE_HEIGHT = 28;
const ROW = { height: 56, gap: 7, padding: 11 };
/** Where a row's second and third columns begin, as shares of its width. */
const COLUMNS = { inbox: 0.32, status: 0.63 };
const CHIP_HEIGHT = 24;
/** The centres of a row's two lines. */
const LINES = { upper: -9, lower: 14 };
const START = { "text-anchor": "start" };

/** @param {CloseUp} closeUp @param {Form} form */
export function drawCloseUp({ title, rows }, form) {
  const { colours } = form;
  const pitch = ROW.height + ROW.gap;
  const height = TITLE_HEIGHT + rows.length * pitch;
  // Room for three rows keeps the first ones still when a task starts or ends.
  const steadyHeight = Math.max(height, Math.min(form.height, TITLE_HEIGHT + 3 * pitch));
  const scale = Math.min(SCALE_MAX, form.width / WIDTH.min, form.height / steadyHeight);
  const width = Math.min(WIDTH.max, form.width / scale - 4);
  const heading = at({ x: width / 2, y: 0 }, fitted(12, title, 13.5, width, colours.soft));
  const drawn = rows.map((row, index) => {
    return at({ x: 0, y: TITLE_HEIGHT + index * pitch + ROW.height / 2 }, drawRow(row, width, colours));
  });
  const origin = { x: (form.width - width * scale) / 2, y: (form.height - steadyHeight * scale) / 2 };
  return at(origin, heading + drawn.join(""), ` scale(${scale.toFixed(3)})`);
}

/** @param {Row} row @param {number} width @param {Colours} colours */
function drawRow(row, width, colours) {
  const hue = colours.views[hueIndex(row.view)];
  const isActive = row.state === "running" || row.state === "ready";
  const isBad = row.state === "failed" || row.inbox?.isStuck;
  const calm = isActive ? hue : colours.rule;
  const outline = { stroke: isBad ? colours.bad : calm, "stroke-width": isActive || isBad ? 2 : 1 };
  const fill = row.state === "finished" ? "none" : colours.sheet;
  const card = box({ left: 0, right: width, y: 0, height: ROW.height }, { rx: 10, fill, ...outline });
  const [inboxLeft, statusLeft] = [width * COLUMNS.inbox, width * COLUMNS.status];
  const nameRoom = (row.inbox ? inboxLeft : statusLeft) - 2 * ROW.padding;
  const name = fitted(LINES.upper, row.name, 16, nameRoom, colours.ink, { ...BOLD, ...START });
  const role = fitted(LINES.lower, row.role, 13, nameRoom, colours.soft, START);
  const inboxWidth = statusLeft - inboxLeft - ROW.padding;
  const statusWidth = width - statusLeft - ROW.padding;
  const parts = [
    at({ x: ROW.padding, y: 0 }, name + role),
    row.inbox ? at({ x: inboxLeft + inboxWidth / 2, y: 0 }, drawInbox(row.inbox, inboxWidth, hue, colours)) : "",
    at({ x: statusLeft + statusWidth / 2, y: 0 }, drawStatus(row, statusWidth, hue, colours)),
  ];
  return tag("g", { class: `task ${row.state}` }, card + parts.join(""));
}

/** @param {string[]} labels longest first @param {number} size @param {number} room */
const longestFit = (labels, size, room) => labels.find((words) => textWidth(words, size) <= room) ?? labels.at(-1);

/** @param {number} width @param {number} y */
const chip = (width, y) => ({ left: -width / 2, right: width / 2, y, height: CHIP_HEIGHT });

/** @param {Inbox} inbox @param {number} width @param {string} hue @param {Colours} colours */
function drawInbox({ labels, isStuck }, width, hue, colours) {
  const words = longestFit(labels, 13.5, width - 8);
  const slot = chip(width, LINES.upper);
  if (!words) {
    const outline = box(slot, { fill: "none", stroke: colours.edge, "stroke-dasharray": "3 3", "stroke-width": 0.8 });
    return outline + fitted(LINES.lower, "empty inbox", 13, width, colours.soft);
  }
  const ink = isStuck ? colours.bad : hue;
  return [
    box(slot, { fill: ink, "fill-opacity": 0.12, stroke: ink, "stroke-width": 1.4 }),
    fitted(LINES.upper, words, 13.5, width - 8, ink, BOLD),
    fitted(LINES.lower, isStuck ? "stuck in inbox" : "in inbox", 13, width, isStuck ? ink : colours.soft),
  ].join("");
}

/** @param {Row} row @param {number} width @param {string} hue @param {Colours} colours */
function drawStatus({ state, word, notes, inbox }, width, hue, colours) {
  const { ink, ...paint } = {
    running: { fill: hue, ink: colours.on },
    ready: { fill: "none", stroke: hue, "stroke-width": 2, ink: hue },
    awaiting: { fill: hue, "fill-opacity": 0.12, ink: hue },
    asleep: { fill: colours.ink, "fill-opacity": 0.07, ink: colours.soft },
    finished: { fill: "none", ink: colours.soft },
    dropped: { fill: FAULT.ink, stroke: colours.edge, ink: FAULT.fill },
    failed: { fill: colours.bad, ink: colours.on },
  }[state];
  const room = width + ROW.padding;
  const note = longestFit(notes, 13, room);
  const y = note || inbox ? LINES.upper : 0;
  const pill = box(chip(width, y), { rx: CHIP_HEIGHT / 2, ...paint }) + fitted(y, word, 14, width - 12, ink, BOLD);
  return pill + (note ? fitted(LINES.lower, note, 13, room, state === "running" ? colours.ink : colours.soft) : "");
}
