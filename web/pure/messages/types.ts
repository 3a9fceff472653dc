/** What the parts of the Messages drawing share. */

import type { Breakdown, Sequence, Strip } from "../engine-types.js";
import type { Colours } from "../strip/marks.js";
import type { Range, Target } from "../timeline/types.js";
import type { Labels } from "./labels.js";
import type { Scale } from "./scale.js";
import type { Subject } from "./subject.js";

/** What one run did in a range. */
export type Recording = Sequence & {
  strip: Strip;
  breakdowns: Map<number, Breakdown>;
  /** It is reduced to what its decisions counted, for the readers of a figure. */
  isEssential?: boolean;
};

export type Messages = {
  /** One run, or two to compare. */
  runs: Recording[];
  range: Range;
  names?: string[] | undefined;
  /** The tick in which two runs first differ. */
  divergence?: number | null | undefined;
};

/** What the visitor has picked in the first run. */
export type Focus = {
  /** The key of the selected target. */
  key?: string | undefined;
  op?: number | null;
  /** The events of the open history. */
  events?: number[] | undefined;
};

export type Form = {
  width: number;
  height: number;
  colours: Colours;
  hidesNames?: boolean | undefined;
  /** The axis has a line for each tick, and waits have no lengths. */
  countsTicks?: boolean | undefined;
  /** Whether a fault's tag stands under its lane, where nothing displaces it as the lane grows. */
  hasTagRows?: boolean;
  /** Some types of message are left out, so a stretch without any may not be idle. */
  isFiltered?: boolean;
  focus?: Focus;
  /** The branch that a selected fault belongs to. */
  branch?: number;
};

/** The geometry of one drawing. */
export type Sheet = Form & {
  scale: Scale;
  labels: Labels;
  barHeight: number;
  laneGap: number;
  fontSize: number;
  isEssential: boolean;
};

/** A row of the drawing. Clients can share one. */
export type Lane = { name: string; nodes: string[]; y: number };

/** One run on its lanes. */
export type Track = { run: Recording; lanes: Lane[]; y(node: string): number; focus: Focus; subject: Subject };

/** A part of the drawing. It is placed once and revealed as time passes, so that nothing moves during playback. */
export type Piece = {
  /** The tick at which it appears. */
  from: number;
  /** Within that tick, the event with which it appears. */
  event?: number;
  draw(now: number): string;
  targets?(now: number): Target[];
};
