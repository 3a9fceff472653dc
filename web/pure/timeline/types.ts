// The contract between the timeline and its levels. A level draws, and the timeline handles the playhead and all input.

import type { Selection } from "../../state/slices/selection.js";
import type { Position } from "../link.js";
import type { Row } from "../strip/lane.js";
import type { Colours } from "../strip/marks.js";

/** In ticks. */
export type Range = { from: number; to: number };

export type Point = { x: number; y: number };

/** Something that can be pressed. */
export type Target = {
  key: string;
  left: number;
  right: number;
  top: number;
  bottom: number;
  /** An arrow is hit near its line, and not in its whole box. */
  line?: { a: Point; b: Point };
  position: Position;
  /** A press opens its card. */
  selection: Selection;
  /** The visitor's action that began it, with its tick. Where faults can be edited, a press edits that instead. */
  act?: string | null;
  /** Its sentence in the list. */
  text: string;
  /** What zooming in on it shows. */
  span?: Range;
};

/** A lane of Overview, with the rows of its roles and of the faults under them. */
export type LanePlace = { id: number | null; top: number; bottom: number; role: Row; band: Row };

/** x = 0 is the left edge, and the lanes' names are in a gutter of `gutterOf(width)`. */
export type Drawing = {
  markup: string;
  /** The markup in parts, so that the page replaces only those that changed. */
  layers?: string[];
  /** More than the form's height scrolls. */
  height: number;
  range: Range;
  /** Topmost last. */
  targets: Target[];
  /** Where the playhead and the dimming end, above the axis and the key. */
  bottom?: number;
  /** Only Overview has them. The clients' lane has no id. */
  lanes?: LanePlace[];
  /** What to scroll into view when it changes. */
  focus?: { top: number; bottom: number } | null | undefined;
  xOf(position: Position): number;
  positionAt(x: number): Position;
};

export type Form = {
  width: number;
  height: number;
  colours: Colours;
  /** Null follows the playhead. */
  range: Range | null;
  /** Whether Overview has its throughput and latency lanes. */
  charts?: boolean;
};

/** Each level's module exports such a class as `Level`, with the constructor `(app, onChange)`. */
export type Level = {
  /** Called on every render, so it returns the same object unless something changed. */
  draw(form: Form): Drawing | null;
  /** Finds the nearest activity, and returns the range to show. */
  open(span: Range | null): Promise<Range | null>;
  /** One line about the selection. */
  sentence?(): string;
  wantedHeight(): number;
  /** A few small Lit controls. */
  controls(): unknown;
  dispose(): void;
};
