/** The marks that the manual shows. The page's own functions draw them, so a change of the drawing reaches the manual. */

import { drawIcon } from "../../pure/decisions/pill.js";
import { at, pill, tag } from "../../pure/draw/svg.js";
import { drawStruck } from "../../pure/focus/draw-boxes.js";
import { drawTile, GAP, wordsIn } from "../../pure/logs/tiles.js";
import { drawClient } from "../../pure/stage/draw-clients.js";
import { drawEntry } from "../../pure/stage/draw-log.js";
import { drawObstacle, drawWall } from "../../pure/stage/draw-network.js";
import { drawReplica, drawTimer } from "../../pure/stage/draw-nodes.js";
import { FAULT, PALETTES } from "../../pure/stage/palette.js";
import { packetPath } from "../../pure/stage/shapes.js";
import { crown, faultBox, faultIcon, roleMark } from "../../pure/strip/marks.js";

/** @import { Tile } from "../../pure/logs/types.js" */
/** @import { StillReplica } from "../../pure/share/still.js" */
/** @import { Cell } from "../../pure/stage/logs.js" */
/** @import { Palette } from "../../pure/stage/palette.js" */
/** @typedef {(colours: Palette) => string} Mark SVG markup, centred on the origin */

const [WIDTH, HEIGHT] = [96, 52];
/** A larger replica would get a caption, so this one is magnified. */
const RADIUS = 14;
const ENTRY = { width: 34, height: 26 };
const TILE = { left: -43, right: 43, top: -13, bottom: 13 };
const BAR = { left: -38, right: 38, y: 0, height: 16 };

/** @type {(state: Cell["state"], change?: Partial<Cell>) => Cell} */
const cell = (state, change) => ({ state, hue: 0, isDamaged: false, ...change });
const DAMAGED = cell("plain", { hue: -1, isDamaged: true });

/** @type {(role: StillReplica["role"], change?: Partial<StillReplica>) => Mark} */
const replica = (role, change) => (colours) => {
  const healthy = { hasDiskTrouble: false, isClockOff: false, isBroken: false };
  const shown = { role, view: 0, wait: 0, cells: [], ...healthy, ...change };
  const markup = drawReplica(shown, RADIUS, colours, 0) + drawTimer(shown, RADIUS, colours);
  return at({ x: 0, y: 0 }, markup, "scale(1.4)");
};

/** @type {(state: Cell["state"], change?: Partial<Cell>) => Mark} */
const entry = (state, change) => (colours) => drawEntry(cell(state, change), ENTRY, colours, { op: state ? 3 : 0 });

/** @type {(marks: Cell, word: string, change?: Partial<Tile>) => Mark} */
const tile = (marks, word, change) => (colours) => {
  const options = { span: { from: 3, through: 3 }, size: 13, namesView: false, isDown: false };
  return drawTile({ cell: marks, word, kind: word, rank: 0, ...change }, TILE, colours, options);
};

/** @type {(prepare: Cell, word: string, header?: Cell) => Mark} */
const slot = (prepare, word, header = cell("known")) => tile(prepare, word, { header });

/** @type {(isFilled: boolean, opacity?: number) => Mark} */
const packet = (isFilled, opacity) => (colours) => {
  const paint = { fill: isFilled ? colours.ink : "none", stroke: colours.ink, "stroke-width": 1.5 };
  return tag("path", { d: packetPath(8), ...paint, opacity: opacity ?? false });
};

/** @type {(role: Parameters<typeof roleMark>[0]) => Mark} */
const lane = (role) => (colours) => roleMark(role, BAR, colours.views[0], colours) + (role === "primary" ? crown(BAR.left + 9, 0, colours.on) : "");

/** @type {(icon: Parameters<typeof faultBox>[0]) => Mark} */
const fault = (icon) => (colours) => faultBox(icon, BAR, colours) + faultIcon(icon, BAR.left + 9, 0, colours);

/** @type {(state: "pending" | "acknowledged" | "lost") => Mark} */
const client = (state) => (colours) => {
  const result = { name: "“hi”", state };
  return drawClient({ state: "idle", request: 1, target: 0, queued: 0, result }, 0, { x: 42, y: 19 }, colours);
};

/** @type {Mark} */
function tally({ ink }) {
  const count = /** @type {const} */ ({ kind: "acks", tally: { have: 1, need: 2 } });
  return [-9, 9].map((x, index) => at({ x, y: 0 }, drawIcon(count, index, 6, ink))).join("");
}

/** @type {Mark} */
function lostWrite(colours) {
  const lost = { op: 3, word: "hi", status: "lost", cell: cell("truncated"), isLost: true };
  const words = (/** @type {string} */ face) => wordsIn(TILE, ["“hi” lost"], 13, face);
  return drawStruck(lost, { width: 72, height: 32 }, colours, words);
}

/** @type {Record<string, Mark>} */
const MARKS = {
  primary: replica("primary"),
  backup: replica("backup", { wait: 0.7 }),
  "stale-primary": replica("stale primary"),
  "view-change": replica("view change", { view: 1 }),
  recovering: replica("recovering"),
  crashed: replica("crashed"),
  wall: () => at({ x: 0, y: -22 }, drawWall(44, 0.6, "both")),
  side: () => pill(0, "side 1", 12, FAULT.fill, FAULT.ink),
  cut: ({ ink }) => drawObstacle("cut", false, 0, ink),
  clog: ({ ink }) => drawObstacle("clog", true, 0, ink),
  message: packet(true),
  ack: packet(false),
  heartbeat: packet(true, 0.35),
  memory: entry("memory"),
  fsynced: entry("known"),
  committed: entry("done"),
  snapshot: entry("snapshot"),
  missing: entry(""),
  truncated: entry("truncated"),
  damaged: entry("done", { isDamaged: true }),
  violation: entry("done", { isBroken: true }),
  tally,
  refusal: ({ ink }) => drawIcon({ kind: "refusal", tally: null }, 0, 8, ink),
  "client-pending": client("pending"),
  "client-acknowledged": client("acknowledged"),
  "client-lost": client("lost"),
  "lost-write": lostWrite,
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
