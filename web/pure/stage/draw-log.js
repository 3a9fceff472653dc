/** Draws log entries as SVG markup, in a replica's log and in a packet. Users' messages are escaped. */

import { entryName, isHandover } from "../data.js";
import { isDownRole } from "../replica-state.js";
import { DIMMED } from "./palette.js";
import { logPlace, round } from "./geometry.js";
import { alarmPaths, crackPath, diskPaths } from "./shapes.js";
import { at, BOLD, fitted, FONT_MIN, halo, line, shortened, tag, textWidth } from "../draw/svg.js";
import { shortViewText } from "../views.js";
import { captionWidth } from "./areas.js";
import { MEMBER_ROLES } from "./membership.js";

/** @typedef {import("./logs.js").Cell} Cell */
/** @typedef {import("./layout.js").LogSize} LogSize */
/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("../share/still.js").Still} Still */

/**
 * @typedef {object} Column an op's place in every log
 * @property {number} index into a replica's cells
 * @property {number} op
 * @property {number} x of its centre, from the log's centre
 * @property {number} width
 * @property {number} height
 * @property {number} [skip] the room before it for the mark of skipped ops, if there are any
 */

/** An entry that is at least this high has two lines: its op, and its name. */
const TWO_LINES = 28;
/** An entry that is lower than this has no text. */
const ONE_LINE = 13;
/** The room for a user's message in an entry of one line. */
const MESSAGE_WIDTH = 26;
/** What the mark of skipped ops adds to the gap between two entries. The layout leaves this much around a log. */
const SKIP_WIDTH = 8;
/** An entry that is at least this wide can spare that room. */
const WIDE_ENTRY = 34;
/** @type {Cell} */
const GAP = { state: "", hue: -1, isDamaged: false };

/** @param {Cell} cell */
const isEmpty = ({ state, isDamaged, isBroken }) => !state && !isDamaged && !isBroken;

/**
 * The size of an entry. In small logs, only an entry that the reader is told about has a label.
 * @param {LogSize} log
 * @param {number} op
 * @param {boolean} isKept
 * @param {boolean} isMessage
 */
export function entrySize({ cell }, op, isKept, isMessage) {
  if (cell.height >= TWO_LINES || (cell.height < ONE_LINE && !isKept)) return cell;
  const width = `${op}`.length * 6 + 8 + (isKept && isMessage ? MESSAGE_WIDTH : 0);
  return { width: Math.max(cell.width, width), height: Math.max(cell.height, ONE_LINE + 1) };
}

/**
 * Picks as many ops as fit: the most important one, the newest, the other kept ones, and then the rest from the end.
 * @param {Pick<Still, "ops" | "kept" | "replicas" | "subject">} still
 * @param {LogSize} log
 * @returns {Column[]} from left to right
 */
export function columnsOf({ ops, kept, replicas, subject }, log) {
  const isUsed = (/** @type {number} */ index) => replicas.some(({ cells }) => cells[index] && !isEmpty(cells[index]));
  const indexes = [...(replicas[0]?.cells.keys() ?? [])];
  const newestFirst = indexes.slice(0, indexes.findLastIndex(isUsed) + 1).reverse();
  const keptIndexes = kept.map((op) => ops.indexOf(op)).filter((index) => index >= 0);
  const hasWord = (/** @type {number} */ index) => replicas.some(({ cells }) => cells[index]?.request?.text);
  const hasDamage = (/** @type {number} */ index) => replicas.some(({ cells }) => cells[index]?.isDamaged);
  const tileOp = subject?.op ?? kept[0] ?? ops[indexes.findLastIndex((index) => hasWord(index) || hasDamage(index))];
  /** @type {Omit<Column, "x">[]} */
  const chosen = [];
  for (const index of new Set([...keptIndexes.slice(0, 1), ...newestFirst.slice(0, 1), ...keptIndexes, ...newestFirst])) {
    const op = ops[index] ?? 0;
    const isMessage = hasWord(index);
    const size = (op === tileOp && log.tile) || entrySize(log, op, kept.includes(op) || (isMessage && !subject), isMessage);
    const more = withSkips([...chosen, { index, op, ...size }]);
    const margin = more.some(({ skip }) => skip) ? SKIP_WIDTH : 0;
    if (trayWidth(more, log) > log.width + margin) break;
    chosen.push({ index, op, ...size });
  }
  const columns = withSkips(chosen);
  let left = log.gap - trayWidth(columns, log) / 2;
  return columns.map((column) => {
    left += (column.skip ?? 0) + column.width + log.gap;
    return { ...column, x: left - log.gap - column.width / 2 };
  });
}

/** @param {Omit<Column, "x">[]} columns @returns {Omit<Column, "x">[]} from left to right */
function withSkips(columns) {
  const sorted = columns.toSorted((a, b) => a.index - b.index);
  const afterSkips = sorted.filter(({ op }, place) => place > 0 && op > sorted[place - 1].op + 1);
  return sorted.map((column) => {
    const order = afterSkips.indexOf(column);
    if (order < 0) return column;
    // Further marks must not push out a tile that a card is about.
    const spared = order > 0 && column.width >= WIDE_ENTRY ? SKIP_WIDTH : 0;
    return { ...column, skip: SKIP_WIDTH, width: column.width - spared };
  });
}

/** @param {{ width: number, skip?: number }[]} entries @param {LogSize} log */
export function trayWidth(entries, { gap, cell }) {
  if (entries.length === 0) return cell.width + 2 * gap;
  return entries.reduce((sum, { width, skip = 0 }) => sum + skip + width + gap, gap);
}

/**
 * Three dots wherever ops are left out between the entries of a log.
 * @param {Column[]} columns
 * @param {LogSize} log
 * @param {Palette} colours
 */
export function drawSkips(columns, log, { ink }) {
  const marks = columns.map(({ x, width, skip }) => {
    if (!skip) return "";
    const centre = x - width / 2 - (skip + log.gap) / 2;
    return line(`M${round(centre - 3)} 0h0m3 0h0m3 0h0`, ink, 2, { class: "skip" });
  });
  return marks.join("");
}

/**
 * A short log does not fill its room, and stays next to its replica.
 * @param {import("./layout.js").Layout} layout
 * @param {LogSize} log
 * @param {string} name of a replica
 * @param {Column[]} columns
 * @returns {{ x: number, y: number, width: number, height: number }} the centre and size of the log as drawn
 */
export function trayOf(layout, log, name, columns) {
  const [{ x, y }, width] = [logPlace(layout, name), trayWidth(columns, log)];
  const side = Math.max(-1, Math.min(1, (layout.logs[name]?.x ?? 0) / (log.width / 2)));
  return { x: x - (side * (log.width - width)) / 2, y, width, height: log.height };
}

/**
 * A replica's log, centred on the origin.
 * @param {Pick<Still, "replicas" | "mentions">} still
 * @param {number} id
 * @param {Column[]} columns
 * @param {LogSize} log
 * @param {Palette} colours
 */
export function drawLog({ replicas, mentions }, id, columns, log, colours) {
  const { cells, role, lag } = replicas[id];
  const tray = { width: trayWidth(columns, log), height: log.height };
  const isBlank = columns.every(({ index, op }) => op > (lag?.head ?? op) && isEmpty(cells[index]) && !mentions?.ops.includes(op));
  if (lag && isBlank && log.height >= ONE_LINE) {
    const labels = lag.head > 0 ? [`ends at op ${lag.head}`, `to op ${lag.head}`, `≤${lag.head}`] : ["empty log", "empty"];
    const [size, room] = [Math.min(13, log.height - 5), tray.width - 6];
    const label = labels.find((each) => textWidth(each, size) <= room * 1.15) ?? labels[labels.length - 1];
    return drawTray({ ...tray, height: Math.min(log.height, 26) }, colours) + fitted(0, label, size, room, colours.ink);
  }
  const views = new Set(columns.flatMap(({ index }) => replicas.flatMap((replica) => replica.cells[index].view ?? [])));
  const entries = columns.map((column) => {
    const { index, op, x } = column;
    const cell = cells[index];
    const isMissed = replicas.some(
      ({ cells: { [index]: other } }) => other.state === "done" || other.state === "snapshot" || (other.request?.text && other.state !== "truncated"),
    );
    const notes = { op, isDown: isDownRole(role), hasView: views.size > 1, isMissed };
    return at({ x, y: 0 }, drawEntry(cell, column, colours, notes));
  });
  return (log.tile ? "" : drawTray(tray, colours)) + entries.join("") + drawSkips(columns, log, colours);
}

/**
 * A replica's log in a guided frame: a tile for the followed write, and a small cell for each other op that it has.
 * @param {Pick<Still, "replicas" | "mentions">} still
 * @param {import("./subject.js").Subject} subject
 * @param {number} id
 * @param {Column[]} columns
 * @param {LogSize} log
 * @param {Palette} colours
 */
export function drawTiles({ replicas, mentions }, subject, id, columns, log, colours) {
  const { cells, role } = replicas[id];
  const entries = columns.map((column) => {
    const { index, op, x } = column;
    const [cell, tile] = [cells[index], op === subject.op ? subject.tiles[id] : undefined];
    const isMarked = tile !== undefined || cell.isBroken || cell.isDamaged;
    const isNamed = isMarked || mentions?.ops.includes(op);
    // A dimmed header would pass for the entry.
    if ((!isMarked && cell.state === "") || (!isNamed && cell.state === "header")) return "";
    const entry = drawEntry(tile?.cell ?? cell, column, colours, { op, isDown: isDownRole(role), tile });
    return at({ x, y: 0 }, isNamed || subject.op === 0 || subject.own ? entry : tag("g", { opacity: DIMMED }, entry));
  });
  const [first, last] = [entries.findIndex(Boolean), entries.findLastIndex(Boolean)];
  // Between two entries, an op that it lacks is drawn as missing.
  const gapAt = (/** @type {Column} */ column) => at({ x: column.x, y: 0 }, drawEntry(GAP, column, colours, column));
  const shown = columns.slice(0, last + 1);
  const filled = shown.map((column, place) => entries[place] || (place > first ? gapAt(column) : ""));
  return filled.join("") + drawSkips(shown, log, colours);
}

/**
 * A note on a machine's membership, in the room of its log.
 * @param {string} note
 * @param {import("./layout.js").Layout} layout
 * @param {LogSize} log
 * @param {string} name of a replica
 * @param {Palette} colours
 */
export function drawStanding(note, layout, log, name, { stage, ink, quorum }) {
  const size = Math.min(14, Math.max(11, log.height * 0.36));
  const room = Math.max(log.width, captionWidth(layout.radius));
  const width = Math.min(room, textWidth(note, size));
  const place = trayOf(layout, log, name, [{ index: 0, op: 0, x: 0, width: Math.min(width, log.width - 2 * log.gap), height: 0 }]);
  return at(place, fitted(0, note, size, room, note === MEMBER_ROLES.removed ? quorum : ink, { ...halo(stage), ...BOLD }));
}

/** The background of a log, centred on the origin. @param {{ width: number, height: number }} size @param {Palette} colours */
function drawTray(size, { sheet, rule }) {
  return box(size, 0, { fill: sheet, stroke: rule, "stroke-width": 1.2 });
}

/** @param {{ width: number, height: number }} size @param {number} outset @param {import("../draw/svg.js").Attributes} paint */
function box({ width, height }, outset, paint) {
  const [w, h] = [width + 2 * outset, height + 2 * outset];
  return tag("rect", { x: -w / 2, y: -h / 2, width: w, height: h, rx: Math.min(7, h / 6), ...paint });
}

/**
 * One entry, centred on the origin. It is dashed in memory, solid on disk, and filled once committed.
 * @param {Cell} cell
 * @param {{ width: number, height: number }} size
 * @param {Palette} colours
 * @param {{ op: number, isDown?: boolean, hasView?: boolean, isMissed?: boolean, tile?: import("./subject.js").Tile | undefined,
 *   words?: (face: string) => string }} notes words: draws other text in the given colour;
 *   hasView: the logs mix views, so say which; isMissed: say so if it is a gap; tile: its words, if it is the followed write
 */
export function drawEntry(cell, size, colours, notes) {
  const { sheet, ink, faint, edge, quorum, on, bad, views } = colours;
  const { state, isDamaged, isBroken } = cell;
  const { width, height } = size;
  const isGap = state === "" && !isDamaged;
  const colour = isGap ? edge : notes.isDown ? faint : state === "snapshot" ? quorum : (views[cell.hue] ?? ink);
  const isCommitted = state === "done" || state === "snapshot";
  const face = isCommitted ? on : isGap ? faint : colour;
  const isDashed = ["", "memory", "header", "truncated"].includes(state);
  const thickness = height < ONE_LINE || isGap ? 1 : 1.6;
  const crack = isDamaged && crackPath(width / 2 - Math.min(width, 14), -height / 2, Math.min(width, 14), height);
  let words = "";
  if (notes.words) words = notes.words(face);
  else if (notes.tile) words = tileLines(notes.tile, size, face, { isCommitted, isAbsent: isGap || (state === "header" && !isDamaged) });
  else if (height >= TWO_LINES) words = twoLines(cell, size, face, colours, notes);
  else if (height >= ONE_LINE) words = oneLine(cell, size, face, notes.op);
  const parts = [
    box(size, -thickness / 2, {
      fill: isCommitted ? colour : sheet,
      stroke: colour,
      "stroke-width": thickness,
      "stroke-dasharray": isDashed && (state === "memory" ? "5 2.5" : "2 2.5"),
    }),
    (state === "known" || state === "plain") && box(size, -1, { fill: colour, "fill-opacity": 0.16 }),
    state === "snapshot" && box(size, -1.5, { fill: "none", stroke: on, "stroke-width": 0.7 }),
    cell.request && isHandover(cell.request) && line(`M${width / 2} ${-height / 2 - 1}v${height + 2}`, ink, 3),
    crack && line(crack, sheet, 3.6) + line(crack, ink, 1.4),
    words,
    state === "truncated" && line(`M${2 - width / 2} ${height / 2 - 2}L${width / 2 - 2} ${2 - height / 2}`, ink, 1.2),
    isBroken && box(size, height < TWO_LINES ? 0.8 : 1.6, { fill: "none", stroke: bad, "stroke-width": 2.6 }),
  ];
  const markup = parts.filter(Boolean).join("");
  // A truncated entry tips out of its slot.
  return state === "truncated" ? at({ x: 0, y: height / 12 }, markup, "rotate(7)scale(.9)") : markup;
}

/**
 * A tile of one line shows its status only by its outline, fill and check mark.
 * @param {import("./subject.js").Tile} tile
 * @param {{ width: number, height: number }} size
 * @param {string} face
 * @param {{ isCommitted: boolean, isAbsent: boolean }} entry
 */
function tileLines({ word, status }, { width, height }, face, { isCommitted, isAbsent }) {
  // Without the quotes of `no “milk”`, or the brackets of `op 9 (C3)`. A stored poster code has only the full word.
  const bare = isAbsent ? word.replace(/“(.*)”$/, "$1") : word.replace(/ \(([Cv][\d.]+)\)$/, " $1");
  const wordings = isAbsent ? [word, bare, "missing"] : [word, bare];
  if (height < TWO_LINES) {
    const checked = [`${word} ✓`, `${bare} ✓`, bare, `${shortened(bare, FONT_MIN, width - 4 - FONT_MIN)} ✓`];
    return fitted(0, isCommitted ? checked : wordings, Math.min(13, height - 4), width - 4, face, BOLD);
  }
  const size = Math.max(12, Math.min(height * (status ? 0.44 : 0.55), (width * 0.78) / textWidth(word, 1)));
  const heading = fitted(status ? -height * 0.17 : 0, wordings, size, width - 6, face, BOLD);
  return heading + (status && fitted(height * 0.27, status, Math.max(10, height * 0.24), width - 6, face));
}

/** @param {Cell} cell @param {{ width: number, height: number }} size @param {string} face @param {number} op */
function oneLine({ request, state }, { width, height }, face, op) {
  const hasMessage = request?.text && state !== "header" && width > `${op}`.length * 6 + MESSAGE_WIDTH;
  const label = [op || "", hasMessage ? request.text : ""].filter(Boolean).join(" ");
  return label && fitted(0, label, Math.min(height > 24 ? 14 : 12, height - 3.5), width - 4, face, BOLD);
}

/** @param {Cell} cell @param {{ width: number, height: number }} size @param {string} face @param {Palette} colours @param {Parameters<typeof drawEntry>[3]} notes */
function twoLines({ state, request, view, isBroken, isDamaged }, { width, height }, face, { bad, on }, { op, hasView, isMissed }) {
  const isMessage = Boolean(request?.text) && state !== "header";
  const [small, large] = [Math.max(10, height * 0.26), Math.max(11.5, height * (isMessage ? 0.42 : 0.28))];
  const word = {
    header: width > 60 ? "not fetched" : "missing",
    snapshot: isMessage || (request && isHandover(request)) ? "" : "snapshot",
    "": isMissed ? "missing" : "",
  }[/** @type {string} */ (state)];
  const intactName = word || (request ? entryName(request) : "");
  const name = isDamaged && !request ? "damaged" : intactName;
  const [triangle, mark] = alarmPaths(5.5);
  const icon = isBroken
    ? tag("path", { d: triangle, fill: bad, stroke: on }) + line(mark, on, 1.3)
    : state === "done" || state === "snapshot"
      ? line("M-3.5 0l2.5 2.8 4.5-5.6", face, 1.7)
      : state === "known"
        ? line(diskPaths(3.6).join(""), face, 1.1)
        : "";
  const zoom = Math.max(1, height / 40);
  const room = width - 6 - (icon ? 11 * zoom : 0);
  const headings = [...(hasView && view !== undefined ? [`op ${op} v${shortViewText(view)}`] : []), `op ${op}`];
  const heading = op === 0 ? "" : (headings.find((each) => textWidth(each, small) <= room) ?? `${op}`);
  const top = -height * 0.22;
  return (
    (heading && at({ x: icon ? -5.5 * zoom : 0, y: top }, fitted(0, heading, small, room, face))) +
    (icon && at({ x: width / 2 - 8.5 * zoom, y: top }, icon, `scale(${round(zoom)})`)) +
    (name && fitted(heading ? height * 0.19 : 0, name, large, width - 6, face, isMessage ? BOLD : {}))
  );
}
