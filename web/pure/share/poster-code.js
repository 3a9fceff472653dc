/**
 * Encodes the poster of an embed for its `still` parameter: the cluster's code from `still.js`, then `*VIEW.CODE` for each other
 * view. The code of `compare` is a second cluster. Other views are lists of marks joined by `_`, so that the script that draws
 * them stays tiny. A mark is its kind (`l` line, `r` box, `f` filled box), a colour digit, two corners in thousandths of the pane
 * (two base-36 digits per number) and a label. Posts store these codes, so the format cannot change.
 */

import { loggedEntries } from "../replica-state.js";
import { entryName, logColumns } from "../data.js";
import { isShown } from "../groups.js";
import { hueIndex } from "../stage/palette.js";
import { modeOf, opsOf, shownView } from "../table/choice.js";
import { isBroken, slotWord } from "../table/disk-text.js";
import { FATES, STANDINGS } from "../table/view-change-text.js";
import { isMemberOf, shortViewText } from "../views.js";

/**
 * @typedef {object} Moment
 * @property {import("../types.js").Frame} frame
 * @property {import("../types.js").EventRow[]} rows
 * @property {import("../types.js").Second[]} seconds
 * @property {import("../table/choice.js").TableChoice} choice the log table's mode
 * @property {Tables} tables
 * @property {{ summaries: import("../types.js").VariantSummary[], table: import("../types.js").ExperimentTable } | null} [experiment]
 */

/**
 * @typedef {object} Tables
 * @property {() => import("../types.js").RecentChanges | null} recentChanges
 * @property {(view: number) => import("../types.js").ViewChangeTable | null | undefined} viewChange
 * @property {() => import("../types.js").DiskTable[] | null} disks
 */

/** Colour indexes of text and axes. Stored posters have them at 5 and 6, so the view colours skip those. */
const TEXT = 5;
const AXIS = 6;
const colourOf = (/** @type {number} */ view) => hueIndex(view) + (hueIndex(view) < TEXT ? 0 : 2);
/** The width of the row labels, in thousandths of the pane. */
const LEFT = 108;
const WIDTH = 864;
/** Rounded coordinates compress better. */
const GRID = 9;
const OPS = 6;
const DISK_OPS = 5;
const MERGE_OPS = 3;
const LABEL_MAX = 7;
const MESSAGES = 8;
const BARS = 16;
/** The characters that fit on a line of a phone, and the height of a line in thousandths of the pane. */
const LINE_LENGTH = 52;
const LINE = 45;

/** @type {Record<string, (moment: Moment) => string[]>} */
const SKETCHES = { logs: logTable, messages, charts, executor, experiment };

/**
 * @param {string[]} views
 * @param {Moment} moment
 * @param {string} cluster
 * @param {string} [compared] the cluster code of the second run
 */
export function posterCode(views, moment, cluster, compared) {
  const others = views.flatMap((view) => {
    const code = view === "compare" ? compared : SKETCHES[view]?.(moment).join("_");
    return code ? [`${view}.${code}`] : [];
  });
  return [cluster, ...others].join("*");
}

/**
 * @param {"l" | "r" | "f"} kind
 * @param {number} colour
 * @param {number[]} corners
 */
function mark(kind, colour, corners, label = "") {
  return `${kind}${colour}${corners.map((value) => (Math.round(value / GRID) * GRID).toString(36).padStart(2, "0")).join("")}${label.replace(/[_*]/g, " ")}`;
}

/** @param {number} x @param {number} y @param {string} label */
function text(x, y, label) {
  return mark("l", TEXT, [x, y, x, y], label);
}

/** @param {Moment} moment */
function executor({ frame: { replicas } }) {
  const row = 900 / replicas.length;
  return replicas.flatMap(({ id, up, inbox }, index) => {
    const y = 50 + (index + 0.5) * row;
    return [text(LEFT / 2, y, `R${id}`), mark("r", TEXT, [LEFT, y - row * 0.3, LEFT + WIDTH, y + row * 0.3], up ? `pump, inbox ${inbox}` : "down")];
  });
}

/** Sketches the log table in the mode that the embed will start in. @param {Moment} moment */
function logTable(moment) {
  const { frame, choice, tables } = moment;
  const changes = tables.recentChanges();
  const mode = modeOf(choice, frame.violations.length > 0 ? null : (changes?.current ?? null));
  if (mode === "logs") return logs(moment);
  if (mode === "disk") return disks(tables.disks() ?? [], choice.ops);
  const view = shownView(choice, changes?.views ?? []);
  const table = view === undefined ? null : tables.viewChange(view);
  return table ? viewChange(table, choice.ops) : [text(500, 500, "No view change yet")];
}

/**
 * Lays out rows of cells across the pane. A cell is plain text, a box, or empty.
 * @param {(string | { label: string, colour: number, isFilled?: boolean } | null)[][]} rows
 * @param {number} columns after the first, which has the rows' names
 */
function grid(rows, columns) {
  const [column, row] = [WIDTH / columns, 940 / rows.length];
  return rows.flatMap((cells, index) =>
    cells.flatMap((cell, at) => {
      const [x, y] = [LEFT + (at - 1) * column, 30 + (index + 0.5) * row];
      if (!cell) return [];
      if (typeof cell === "string") return [text(at === 0 ? LEFT / 2 : x + column / 2, y, cell)];
      return [mark(cell.isFilled ? "f" : "r", cell.colour, [x, y - row * 0.4, x + column - GRID, y + row * 0.4], cell.label)];
    }),
  );
}

/**
 * @param {import("../types.js").DiskTable[]} tables
 * @param {[number, number] | null} range
 */
function disks(tables, range) {
  const slots = tables.flatMap(({ wal }) => wal);
  const damaged = slots.filter(({ prepare, header }) => isBroken(prepare) || isBroken(header));
  const ops = logColumns(Math.max(0, ...slots.map(({ op }) => op)), DISK_OPS, [...opsOf(range, DISK_OPS), ...damaged.map(({ op }) => op)], DISK_OPS - 1);
  const rows = tables.map(({ wal }, id) => [
    `R${id}`,
    ...ops.map((op) => {
      const slot = wal.find((each) => each.op === op);
      if (!slot) return null;
      const isDamaged = damaged.includes(slot);
      const isFilled = [slot.prepare, slot.header].every((stored) => stored === "fsynced" || stored === "written-back") && !slot.is_truncated;
      return { label: slotWord(slot), colour: isDamaged ? TEXT : colourOf(slot.view ?? 0), isFilled };
    }),
  ]);
  return grid([["WAL", ...ops.map((op) => `op ${op}`)], ...rows], DISK_OPS);
}

/**
 * @param {import("../types.js").ViewChangeTable} table
 * @param {[number, number] | null} range
 */
function viewChange({ view, ops, rows, merge }, range) {
  const wanted = [...opsOf(range, MERGE_OPS).filter((op) => ops.includes(op)), ...[...ops].reverse()];
  const columns = [...new Set(wanted)]
    .slice(0, MERGE_OPS)
    .map((op) => ops.indexOf(op))
    .sort((a, b) => a - b);
  /** @param {import("../types.js").TableEntry | null | undefined} entry @param {boolean} isFilled */
  const box = (entry, isFilled) => (entry ? { label: [...entryName(entry)].slice(0, LABEL_MAX).join(""), colour: colourOf(entry.view), isFilled } : null);
  const senders = rows.map(({ standing, log_view, head, commit, cells }, id) =>
    standing === "down" || standing === "silent"
      ? [`R${id}`, null, STANDINGS[standing]]
      : [`R${id}`, shortViewText(log_view), String(head), STANDINGS[standing], ...columns.map((at) => box(cells[at]?.entry, (ops[at] ?? 0) <= commit))],
  );
  const result = columns.map((at) => {
    const { verdict = "pending", entry = null } = merge?.verdicts[at] ?? {};
    return FATES[verdict] === "kept" ? box(entry, verdict === "committed") : FATES[verdict];
  });
  return grid(
    [
      [null, "log view", "head", `view ${shortViewText(view)}`, ...columns.map((at) => `op ${ops[at]}`)],
      ...senders.filter((_, id) => isMemberOf(view, id)),
      [null, null, null, "New log", ...result],
    ],
    MERGE_OPS + 3,
  );
}

/** Sketches the row that leads an experiment's results. @param {Moment} moment */
function experiment({ experiment: results }) {
  const lead = results?.table.rows[results.table.lead];
  if (!lead) return [];
  const row = Math.min(240, 820 / lead.cells.length);
  const bars = lead.cells.flatMap(({ text: figure, bar }, index) => {
    const lines = linesOf(results.summaries[index]?.label ?? "", `: ${figure}`, Math.max(1, Math.floor(row / LINE) - 2));
    const top = 140 + index * row;
    const y = top + lines.length * LINE;
    return [
      ...lines.map((line, at) => text(500, top + (at + 0.4) * LINE, line)),
      mark("f", 0, [LEFT, y, LEFT + (bar / 1000) * (1000 - 2 * LEFT), y + Math.min(LINE, row / 5)]),
    ];
  });
  return [text(500, 70, lead.label), ...bars];
}

/**
 * Wraps a label into at most `count` lines. It is shortened if necessary, so that its ending always shows.
 * @param {string} label
 * @param {string} ending
 * @param {number} count
 * @returns {string[]}
 */
function linesOf(label, ending, count) {
  const whole = label + ending;
  if (whole.length <= LINE_LENGTH) return [whole];
  if (count === 1) return [`${label.slice(0, LINE_LENGTH - ending.length - 1)}…${ending}`];
  const end = label.lastIndexOf(" ", LINE_LENGTH);
  return end < 0 ? linesOf(label, ending, 1) : [label.slice(0, end), ...linesOf(label.slice(end + 1), ending, count - 1)];
}

/** @param {Moment} moment */
function logs({ frame: { replicas }, choice }) {
  const ops = logColumns(Math.max(...replicas.map(({ head }) => head)), OPS, opsOf(choice.ops, OPS), OPS - 1);
  const [column, row] = [WIDTH / OPS, 900 / replicas.length];
  return replicas.flatMap((replica, index) => {
    const y = 50 + (index + 0.5) * row;
    const cells = loggedEntries(replica)
      .filter(({ op, state }) => ops.includes(op) && state !== "missing")
      .map(({ op, view, state }) => {
        const x = LEFT + ops.indexOf(op) * column;
        return mark(state === "committed" ? "f" : "r", colourOf(view ?? 0), [x, y - row * 0.4, x + column - GRID, y + row * 0.4], `op ${op}`);
      });
    return [text(LEFT / 2, y, `R${replica.id}`), ...cells];
  });
}

/** @param {Moment} moment */
function messages({ frame, rows }) {
  const lanes = [...frame.clients.map(({ id }) => `c${id}`), ...frame.replicas.map(({ id }) => String(id))];
  const y = (/** @type {string | null} */ lane) => ((Math.max(0, lanes.indexOf(lane ?? "")) + 0.5) * 1000) / lanes.length;
  const arrows = rows
    .filter((row) => row.fate === "delivered" && isShown(row, frame))
    .slice(-MESSAGES)
    .flatMap((end) => {
      const sent = rows.findLast((row) => row.packet === end.packet && row.fate === null);
      return sent ? [{ sent, end }] : [];
    });
  // Ticks are evenly spaced, so that idle time takes no room.
  const ticks = [...new Set(arrows.flatMap(({ sent, end }) => [sent.tick, end.tick]))].sort((a, b) => a - b);
  const x = (/** @type {number} */ tick) => LEFT + ((ticks.indexOf(tick) + 0.5) * WIDTH) / ticks.length;
  return [
    ...lanes.flatMap((lane) => [
      text(LEFT / 2, y(lane), lane.startsWith("c") ? lane.toUpperCase() : `R${lane}`),
      mark("l", AXIS, [LEFT, y(lane), LEFT + WIDTH, y(lane)]),
    ]),
    ...arrows.map(({ sent, end }, index) => {
      const isFirstOfKind = arrows.findIndex((other) => other.sent.kind === sent.kind) === index;
      return mark("l", colourOf(sent.view ?? 0), [x(sent.tick), y(sent.from), x(end.tick), y(sent.to)], isFirstOfKind ? (sent.kind ?? "") : "");
    }),
  ];
}

/** @param {Moment} moment */
function charts({ seconds }) {
  const recent = seconds.slice(-BARS);
  const [first, span] = [seconds.length - recent.length, Math.max(recent.length, BARS / 2)];
  const [base, height, column] = [860, 680, WIDTH / span];
  const most = Math.max(1, ...recent.map(({ replies }) => replies));
  return [
    text(500, 80, "Replies per second"),
    text(LEFT / 2, base - height, String(most)),
    text(LEFT, 930, `${first} s`),
    text(LEFT + WIDTH - 20, 930, `${first + span} s`),
    mark("l", AXIS, [LEFT, base, LEFT + WIDTH, base]),
    ...recent.flatMap(({ replies }, index) =>
      replies === 0 ? [] : [mark("f", 0, [LEFT + index * column, base - (replies / most) * height, LEFT + (index + 0.8) * column, base])],
    ),
  ];
}
