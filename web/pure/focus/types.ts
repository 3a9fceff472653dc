/** The types of the focused drawing: the cluster at a story card that has a `Subject:`. */

import type { Cell } from "../stage/logs.js";
import type { Marks } from "../story/marks.js";
import type { Telling } from "../types.js";

/** The card that a picture illustrates. */
export interface Cue {
  story: Telling;
  /** 0 is the cover. */
  card: number;
  /** The `Subject:` of the outcome that is shown in the card's place, if it has one. */
  subject?: Marks | undefined;
  /** The run has left the card's tick, or its decision is answered. */
  isPast?: boolean;
  /** The run is playing, so a label on a message in flight would only flash. */
  isMoving?: boolean;
}

/** What one replica holds at one op. */
export interface Tile {
  cell: Cell;
  op: number;
  /** Empty if the op's number is its only name. */
  word: string;
  status: string;
  /** For a narrow tile. */
  shortStatus?: string;
  /** The card names its write. */
  isQuoted?: boolean;
  /** The story's word for a committed entry, if the status says where that is stored. */
  done?: string;
  /** It was acknowledged, and is gone. */
  isLost?: boolean;
}

export interface Log {
  /** One for each of the still's ops. */
  tiles: Tile[];
  /** Removed entries that cannot be drawn at their op. */
  struck: Tile[];
  /** Such as `slow disk`, if the card is about disks. */
  diskFault?: string | undefined;
  /** Such as `log.view = 1`, for each that the card marks. */
  variables?: string[];
}

/** A line in a client's box. */
export interface Report {
  /** Longest first. */
  wordings: string[];
  isHarm?: boolean;
}

/** A message that the card names. */
export interface Arrow {
  from: string;
  to: string;
  kind: number;
  /** The colour index of its view, or -1 for none. */
  hue: number;
  name: string;
  contents: string[];
  /** How far along its link the head is, from 0 to 1. */
  tip: number;
  fate: "" | "held" | "dropped" | "refused";
}

export interface Focus {
  /** The number of tiles that each replica has room for. It is the same throughout a story, so nothing moves. */
  slots: number;
  /** The replica that the reader decides for. */
  you: number | undefined;
  /** By replica. */
  logs: Log[];
  clients: { reports: Report[]; isDimmed: boolean }[];
  arrows: Arrow[];
  isMoving: boolean;
  /** The story's word for a quorum. */
  quorumTerm: string;
}
