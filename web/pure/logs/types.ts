/** The data of the Logs, View change and Disks pictures, and the grid of tiles that all three are drawn as. */

import type { StillReplica } from "../share/still.js";
import type { Cell } from "../stage/logs.js";
import type { Palette } from "../stage/palette.js";
import type { DiskTable, Fetch, LogEntry, RecentChanges, ViewChangeTable } from "../types.js";

/** A `Sim`, or `app.now`, which returns null while seeking. */
export type Source = {
  recentChanges(): RecentChanges | null;
  viewChange(view: number): ViewChangeTable | null | undefined;
  disks(): DiskTable[] | null;
  logEntries(replica: number, ops: number[]): LogEntry[] | null;
};

export type Focus = {
  /** The selected op, which is never folded. */
  op?: number | null;
  /** The first op that differs from the run beside this one. */
  divergence?: number | null;
  /** The ops that a story's card names. */
  named?: number[];
  /** The nodes in the card's subject, most important first. */
  nodes?: string[];
  /** Whether to draw only what the card discusses. */
  isBrief?: boolean;
  /** The replica that the reader decides for. */
  you?: number | undefined;
  /** Hides recovery's decisions and repeated requests, which could give away the answer to a quiz. */
  hidesRecovery?: boolean;
  /** Whether to stay on the logs when a view change begins. */
  isHeld?: boolean;
};

export type LogCell = Cell & { entry?: LogEntry; differs?: boolean; isLost?: boolean };

export type Log = {
  /** One for each of `starts`. */
  cells: LogCell[];
  isUp: boolean;
  head: number;
  executed: number;
  checkpoint: number;
};

export type Repair = Fetch & {
  /** What one reply holds. */
  reply: Span;
  /** From the first to the last op that the replica lacks beyond that. */
  rest: Span | null;
  /** Whether it keeps fetching ops that it already has. */
  isLooping: boolean;
  isPending: boolean;
};

type Common = {
  replicas: StillReplica[];
  changes: RecentChanges;
  repairs: Repair[];
  /** The ops that a story, a URL or the visitor asks for. */
  range: [number, number] | null;
  focus: Focus;
};

export type LogsOnly = Common & {
  mode: "logs";
  starts: number[];
  last: number;
  committed: number;
  logs: Log[];
  pinned: number[];
};
export type ViewChangeData = Common & { mode: "view-change"; view: number | null; table: ViewChangeTable | null };
/** `words` has the text of users' writes, by replica and op. */
export type DisksData = Common & { mode: "disk"; disks: DiskTable[]; words: Record<number, string | undefined>[] };
export type LogsData = LogsOnly | ViewChangeData | DisksData;

export type Box = { left: number; right: number; top: number; bottom: number };

/** Consecutive ops. A column of more than one op is a fold. */
export type Span = { from: number; through: number };

export type Tile = {
  /** Its marks. Without a cell, only the word is drawn. */
  cell: Cell | null;
  word: string;
  /** For a tile that is too narrow for its word. */
  shortWord?: string;
  /** Its state, by which a fold counts its ops. */
  kind: string;
  /** For a fold that is too narrow for that. */
  shortKind?: string;
  /** One of `RANK`. A fold looks like its highest-ranking tile. */
  rank: number;
  /** Whether another log has a different entry for this op. */
  differs?: boolean;
  /** Whether it shows only its word, in large type. */
  isPlain?: boolean;
  /** The share of a fold's ops that the replica holds. */
  held?: number;
  /** The redundant header of a WAL slot. */
  header?: Cell;
};

export type Row = {
  /** The replica, if the row is one. */
  id?: number;
  disc?: StillReplica;
  name: string;
  /** What a screen reader says of the whole row. */
  text: string;
  /** Shown in place of the tiles. */
  placeholder?: string | undefined;
  isDown?: boolean;
  isWinner?: boolean;
  /** Its disc is grey. */
  isViewUnknown?: boolean;
  tile(op: number): Tile;
  describe(op: number): string;
};

/** A column before or after the tiles. */
export type Side = {
  heading: string;
  width: number;
  draw(row: number, box: Box, size: number, colours: Palette): string;
  describe?(row: number): string;
};

/** Words under some tiles of a row, longest first. */
export type Remark = Span & { row: number; labels: string[]; isStrong: boolean };

export type Grid = {
  /** The accessible name. */
  name: string;
  /** Longest first. */
  titles: string[];
  rows: Row[];
  /** Ascending. From each of these ops until the next, no row's tiles change in kind. */
  starts: number[];
  last: number;
  /** Ops that deserve a column of their own, most important first. */
  pinned: number[];
  before: Side[];
  after: Side[];
  /** The least width of a column. */
  pitch: number;
  /** The size of the WAL ring, if the columns are its slots. */
  slots?: number;
  /** Stands above every column of tiles. */
  heading?: string;
  hasRoles: boolean;
  repairs: Repair[];
  remarks: Remark[];
  notes: { text: string; isStrong?: boolean }[];
  /** Notes that are left out where room is short. */
  hints: string[];
  /** What each state of a tile means here. */
  key: Partial<Record<Cell["state"], string>>;
};

/** `inset` keeps the top right corner free for controls. */
export type Form = { width: number; height: number; colours: Palette; inset?: number };

/** A tile or fold has a `span`. */
export type Target = Box & {
  text: string;
  replica: number | null;
  span?: Span;
  tile?: Tile;
  /** Where a row's heading has its replica. */
  disc?: { x: number; y: number; radius: number } | undefined;
};

export type Drawing = {
  markup: string;
  /** More than the form's height if the picture does not fit. */
  height: number;
  wantedHeight: number;
  name: string;
  /** By row. Each row starts with its heading. */
  targets: Target[][];
  columns: Span[];
  /** The title and all notes, for screen readers. */
  notes: string[];
};
