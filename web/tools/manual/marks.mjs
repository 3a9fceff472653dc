/** The marks that the manual shows. The page's own functions draw them, so a change of the drawing reaches the manual. */

import { tag } from "../../pure/draw/svg.js";
import { drawTile, GAP } from "../../pure/logs/tiles.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { crown, faultBox, faultIcon, roleMark } from "../../pure/strip/marks.js";

/** @import { Tile } from "../../pure/logs/types.js" */
/** @import { Cell } from "../../pure/stage/logs.js" */
/** @import { Palette } from "../../pure/stage/palette.js" */
/** @typedef {(colours: Palette) => string} Mark SVG markup, centred on the origin */

const [WIDTH, HEIGHT] = [96, 52];
const TILE = { left: -43, right: 43, top: -13, bottom: 13 };
const BAR = { left: -38, right: 38, y: 0, height: 16 };

/** @type {(state: Cell["state"], change?: Partial<Cell>) => Cell} */
const cell = (state, change) => ({ state, hue: 0, isDamaged: false, ...change });
const DAMAGED = cell("plain", { hue: -1, isDamaged: true });

/** @type {(marks: Cell, word: string, change?: Partial<Tile>) => Mark} */
const tile = (marks, word, change) => (colours) => {
  const options = { span: { from: 3, through: 3 }, size: 13, namesView: false, isDown: false };
  return drawTile({ cell: marks, word, kind: word, rank: 0, ...change }, TILE, colours, options);
};

/** @type {(prepare: Cell, word: string, header?: Cell) => Mark} */
const slot = (prepare, word, header = cell("known")) => tile(prepare, word, { header });

/** @type {(role: Parameters<typeof roleMark>[0]) => Mark} */
const lane = (role) => (colours) => roleMark(role, BAR, colours.views[0], colours) + (role === "primary" ? crown(BAR.left + 9, 0, colours.on) : "");

/** @type {(icon: Parameters<typeof faultBox>[0]) => Mark} */
const fault = (icon) => (colours) => faultBox(icon, BAR, colours) + faultIcon(icon, BAR.left + 9, 0, colours);

/** @type {Record<string, Mark>} */
const MARKS = {
  "lane-primary": lane("primary"),
  "lane-backup": lane("backup"),
  "lane-view-change": lane("view-change"),
  "lane-stale-primary": lane("stale-primary"),
  "lane-abdicated": lane("abdicated"),
  "lane-down": fault("down"),
  "lane-fault": fault("partition"),
  nack: tile(GAP, "nack"),
  abstain: tile(GAP, "abstain"),
  dropped: tile(cell("truncated"), "C0 #2"),
  unlisted: tile(cell("done", { hue: -1 }), "committed"),
  "slot-fsynced": slot(cell("known"), "fsynced"),
  "slot-memory": slot(cell("memory"), "memory", GAP),
  "slot-cached": slot(cell("memory"), "page cache", cell("memory")),
  "slot-torn": slot(DAMAGED, "torn", GAP),
  "slot-corrupt": slot(DAMAGED, "corrupt"),
  "slot-bad-header": slot(cell("known"), "bad header", DAMAGED),
  "slot-missing": slot(GAP, "missing"),
  "slot-truncated": slot(cell("truncated"), "fsynced"),
  "slot-reused": tile(GAP, "has op 35"),
};

/** @param {string} name @returns {string} an SVG for each theme. The style sheet shows one */
export function drawMark(name) {
  if (!Object.hasOwn(MARKS, name)) throw new Error(`Unknown mark "${name}". Add it to web/tools/manual/marks.mjs.`);
  const frame = { viewBox: `${-WIDTH / 2} ${-HEIGHT / 2} ${WIDTH} ${HEIGHT}`, width: WIDTH, height: HEIGHT };
  const pictures = Object.entries(PALETTES).map(([theme, colours]) => tag("svg", { class: theme, ...frame, "aria-hidden": "true" }, MARKS[name](colours)));
  return pictures.join("");
}
