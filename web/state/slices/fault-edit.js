/** The fault that is being edited on the timeline, and what the run comes to with it. */

import { Slice } from "./slice.js";

/** @import { Grid, Quantity } from "../../pure/fault-edit/grid.js" */
/** @import { FaultHandle, RunOutcome, Strip } from "../../pure/types.js" */

/**
 * @typedef {{ acts: string[], fault: FaultHandle }} Version all actions of the run, and the fault among them
 * @typedef {object} Preview a version, replayed to the horizon
 * @property {string} key of the actions, the horizon and the group
 * @property {FaultHandle} fault
 * @property {Strip} strip
 * @property {RunOutcome} outcome
 * @property {string | undefined} service throughput and latency before and during the fault
 * @typedef {object} SessionFields the version is the latest that was asked for, which the shown run may not have yet
 * @property {number} horizon the tick up to which the lanes, the table and the curve show the run
 * @property {Quantity} quantity the one that was touched last
 * @property {Record<Quantity, Grid>} grids
 * @property {Preview | null} preview the latest, which may be of an earlier version
 * @property {(Version & { preview: Preview | null }) | null} before the latest gesture
 * @property {import("../fault-edit/editor.js").Grip | "add" | null} dragged
 * @property {string} message about the latest edit, such as why it stopped short or failed
 * @property {string} failure why there are no previews
 * @typedef {Version & SessionFields} Session
 * @typedef {object} FaultEditState
 * @property {Session | null} session
 * @property {{ name: string, isLength: boolean } | null} lastEdit the action that began the fault after it, and what was changed
 * @property {number | null} shorterHurtIn the run in which a shorter partition was made to cost a longer wait
 */

/** @extends {Slice<FaultEditState>} */
export class FaultEditSlice extends Slice {
  /** @param {() => void} onChange */
  constructor(onChange) {
    super({ session: null, lastEdit: null, shorterHurtIn: null }, onChange);
  }
}
