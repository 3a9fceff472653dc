/**
 * Lays out the message diagram from the event log: a lane per process and an arrow per message, with idle periods collapsed.
 * Coordinates are pixels along and across the time axis, whatever its orientation on screen.
 */

import { classOf, KINDS } from "../message-kinds.js";

/** @typedef {import("../types.js").EventRow} EventRow */

/**
 * @typedef {object} Arrow
 * @property {string} packet
 * @property {number} kind
 * @property {string} from the sender's lane
 * @property {string} to the receiver's lane
 * @property {number} start position on the time axis
 * @property {number} end position on the time axis; Infinity while the message is in flight
 * @property {"delivered" | "lost" | "under way"} fate
 * @property {EventRow} sent
 * @property {EventRow | null} met the event that delivered or dropped it
 */

/** @typedef {{ at: number, ticks: number }} Fold an idle period that is drawn collapsed */

/** @typedef {EventRow & { place: number }} Mark */

/** The moments that start or end a replica's process. @type {EventRow["moment"][]} */
export const UPTIME_KINDS = ["crash", "kill", "restart"];
/** The moments that get a marker, besides the first commit of each op. @type {EventRow["moment"][]} */
const MARKED = [...UPTIME_KINDS, "fault", "start-view", "reply", "violation"];

/** Pixels per tick on the time axis. */
const TICK_PX = 22;
/** Idle periods of more ticks than this are collapsed. */
const IDLE_TICKS_MAX = 3;
const FOLD_PX = 46;
const LABEL_TICKS = 5;

/** The distance in pixels between two consecutive events that are `gap` ticks apart. */
const gapPixels = (/** @type {number} */ gap) => (gap > IDLE_TICKS_MAX ? FOLD_PX : gap * TICK_PX);

/** Maps ticks to positions on the time axis. It is append-only, so nothing moves as the run goes on. */
export class Scale {
  /** @type {number[]} the ticks that have events */
  #ticks = [];
  /** @type {number[]} */
  #positions = [];
  /** @type {Fold[]} */
  folds = [];

  /** Round ticks to label on the time axis, and the first tick after each fold. @type {{ tick: number, at: number }[]} */
  labels = [];

  /** The last tick that has an event. */
  get last() {
    return this.#ticks.at(-1) ?? 0;
  }

  /** @param {number} tick of an event; calls must come in tick order */
  reach(tick) {
    const fold = this.foldUpTo(tick);
    if (fold) this.folds.push(fold);
    if (tick === this.#ticks.at(-1)) return;
    const isStart = fold !== null || this.#ticks.length === 0;
    const labelled = isStart ? tick : tick - (tick % LABEL_TICKS);
    const at = this.at(labelled);
    if (isStart || (labelled > this.last && at - (this.labels.at(-1)?.at ?? 0) >= FOLD_PX)) this.labels.push({ tick: labelled, at });
    this.#positions.push(this.at(tick));
    this.#ticks.push(tick);
  }

  /**
   * @param {number} tick
   * @returns {Fold | null} the idle period between the last event and `tick`, if it is long enough to collapse
   */
  foldUpTo(tick) {
    const gap = tick - (this.#ticks.at(-1) ?? tick);
    return gap > IDLE_TICKS_MAX ? { at: (this.#positions.at(-1) ?? 0) + FOLD_PX / 2, ticks: gap } : null;
  }

  /**
   * @param {number} tick
   * @returns {number}
   */
  at(tick) {
    const last = this.#ticks.at(-1);
    if (last === undefined) return TICK_PX;
    if (tick > last) return (this.#positions.at(-1) ?? 0) + gapPixels(tick - last);
    return interpolate(this.#ticks, this.#positions, tick);
  }

  /**
   * @param {number} place
   * @param {number} now the current tick
   * @returns {number}
   */
  tickAt(place, now) {
    const [last, end] = [this.#ticks.at(-1) ?? now, this.#positions.at(-1) ?? 0];
    if (place <= end) return interpolate(this.#positions, this.#ticks, place);
    return interpolate([end, this.at(now)], [last, now], place);
  }
}

/**
 * @param {number[]} from ascending
 * @param {number[]} to
 * @param {number} value
 * @returns {number} `value` mapped from `from` to `to` by linear interpolation
 */
function interpolate(from, to, value) {
  let [low, high] = [0, from.length - 1];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((from[middle] ?? 0) <= value) low = middle;
    else high = middle;
  }
  const [a, b, x, y] = [from[low] ?? 0, from[high] ?? 0, to[low] ?? 0, to[high] ?? 0];
  const part = b > a ? Math.min(1, Math.max(0, (value - a) / (b - a))) : 0;
  return x + (y - x) * part;
}

/** Builds the arrows and marks incrementally, by pairing each send event with its delivery or drop. */
export class DiagramLayout {
  /**
   * The fault intervals that the engine reported at the latest tick shown.
   * @type {{ tick: number, next: number, spans: import("../types.js").FaultSpan[] }}
   */
  bands = { tick: -1, next: -1, spans: [] };
  /** @type {EventRow[]} */
  rows = [];
  /** @type {Arrow[]} in send order */
  arrows = [];
  /** @type {Mark[]} */
  marks = [];
  /** The numbers of the first and last event added. */
  first = Infinity;
  last = -1;
  /** @type {Map<string, Arrow>} */
  #inFlight = new Map();
  #isSeen;
  /** The highest op whose commit has a marker. */
  #committed = 0;

  /**
   * @param {(row: EventRow) => boolean} isSeen whether to draw the event
   * @param {Scale} scale may be shared between diagrams, as long as all events are added in tick order
   */
  constructor(isSeen, scale = new Scale()) {
    this.scale = scale;
    this.#isSeen = isSeen;
  }

  /** @param {EventRow} row the next event; ignored if it was already added */
  take(row) {
    if (row.number <= this.last) return;
    this.first = Math.min(this.first, row.number);
    this.last = row.number;
    if (!this.#isSeen(row)) return;
    this.rows.push(row);
    const isFirstCommit = row.moment === "commit" && (row.commit ?? 0) > this.#committed;
    if (isFirstCommit) this.#committed = row.commit ?? 0;
    if (isFirstCommit || MARKED.includes(row.moment)) {
      this.scale.reach(row.tick);
      this.marks.push({ ...row, place: this.scale.at(row.tick) });
    }
    if (row.packet === null) return;
    if (row.fate === null) {
      this.#send(row, row.packet);
      return;
    }
    const arrow = this.#inFlight.get(row.packet);
    // The send may be older than the first event of the log.
    if (!arrow) return;
    this.#inFlight.delete(row.packet);
    this.scale.reach(row.tick);
    arrow.end = this.scale.at(row.tick);
    arrow.fate = row.fate === "delivered" ? "delivered" : "lost";
    arrow.met = row;
  }

  /**
   * @param {EventRow} sent
   * @param {string} packet
   */
  #send(sent, packet) {
    this.scale.reach(sent.tick);
    /** @type {Arrow} */
    const arrow = {
      packet,
      kind: kindOf(sent),
      from: sent.from ?? "",
      to: sent.to ?? "",
      start: this.scale.at(sent.tick),
      end: Infinity,
      fate: "under way",
      sent,
      met: null,
    };
    this.#inFlight.set(packet, arrow);
    this.arrows.push(arrow);
  }
}

/** @typedef {{ x: number, y: number }} Point */

/** @typedef {{ left: number, right: number, top: number, bottom: number }} Box */

/** A label's height, and an upper bound on the width of a character, in pixels. */
const LABEL = { height: 16, letter: 6.4 };
/** Candidate label positions as fractions of the arrow's length, best first. */
const LABEL_POSITIONS = [0.5, 0.36, 0.64, 0.24, 0.76];

/**
 * Puts a label at the first free place, and adds its box to `taken`.
 * @param {string} text
 * @param {Point[]} places candidate start points of its baseline, best first
 * @param {Box[]} taken
 * @param {(box: Box) => boolean} isTaken whether something other than a label occupies the box
 * @returns {Point | undefined}
 */
export function placeLabel(text, places, taken, isTaken = () => false) {
  for (const place of places) {
    const box = { left: place.x - 2, right: place.x + text.length * LABEL.letter, top: place.y + 4 - LABEL.height, bottom: place.y + 4 };
    const covers = taken.some((other) => box.left < other.right && box.right > other.left && box.top < other.bottom && box.bottom > other.top);
    if (covers || isTaken(box)) continue;
    taken.push(box);
    return place;
  }
  return undefined;
}

/** @param {{ a: Point, b: Point }} line @param {Box} box */
export function crosses({ a, b }, { left, right, top, bottom }) {
  if (Math.max(a.x, b.x) < left || Math.min(a.x, b.x) > right || Math.max(a.y, b.y) < top || Math.min(a.y, b.y) > bottom) return false;
  const side = (/** @type {number} */ x, /** @type {number} */ y) => Math.sign((b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x));
  return Math.abs(side(left, top) + side(right, top) + side(left, bottom) + side(right, bottom)) < 4;
}

/**
 * Places each label beside its line, where it covers no other label and no line. Earlier lines have priority.
 * @template Key
 * @param {{ key: Key, text: string, a: Point, b: Point }[]} lines
 * @param {(box: Box) => boolean} isTaken whether something other than a label occupies the box
 * @param {Box[]} taken the labels that are already placed
 * @param {{ a: Point, b: Point }[]} drawn every line, labelled or not
 * @returns {Map<Key, Point>} the start point of each label that fits
 */
export function placeNames(lines, isTaken, taken = [], drawn = lines) {
  /** @type {Map<Key, Point>} */
  const places = new Map();
  for (const { key, text, a, b } of lines) {
    // A label goes in the corners that its own line leaves free.
    const [width, falls] = [text.length * LABEL.letter, (b.x - a.x) * (b.y - a.y) >= 0];
    const beside = LABEL_POSITIONS.flatMap((part) => {
      const [x, y] = [a.x + (b.x - a.x) * part, a.y + (b.y - a.y) * part];
      const [above, below] = [y - 5, y + LABEL.height - 3];
      return [
        { x: x + 6, y: y + 4 },
        { x: x + 4, y: falls ? above : below },
        { x: x - 2 - width, y: falls ? below : above },
      ];
    });
    const place = placeLabel(text, beside, taken, (box) => isTaken(box) || drawn.some((line) => crosses(line, box)));
    if (place) places.set(key, place);
  }
  return places;
}

/**
 * @param {EventRow} row
 * @returns {boolean} whether the event is about a heartbeat message
 */
export function isHeartbeat(row) {
  return row.packet !== null && classOf(kindOf(row)) === "heartbeat";
}

/** @param {EventRow} row */
function kindOf({ kind }) {
  return KINDS.indexOf(/** @type {any} */ (kind));
}

/**
 * @param {number} replicas
 * @param {number} clients
 * @returns {string[]} the lane names in drawing order: clients, then replicas
 */
export function lanesOf(replicas, clients) {
  return [...Array.from({ length: clients }, (_, id) => `c${id}`), ...Array.from({ length: replicas }, (_, id) => String(id))];
}
