/**
 * The notes that came with shared URLs. A note is about the run that its sender saw, so it holds only while exactly
 * those actions are shown. It goes when the visitor acts or opens another run, and returns with Undo.
 */

import { runOf } from "../../pure/link.js";
import { Slice } from "./slice.js";

/** @import { RunState } from "./run.js" */
/** @typedef {Pick<import("../branches.js").Branch, "run" | "acts">} Noted */

/** @param {Noted} branch */
const keyOf = ({ run, acts }) => `${run} ${acts.join("_")}`;

/** @param {Record<string, string>} notes @param {number} run */
export function notesOfRun(notes, run) {
  return Object.fromEntries(Object.entries(notes).filter(([key]) => key.startsWith(`${run} `)));
}

/** @extends {Slice<Record<string, string>>} */
export class NotesSlice extends Slice {
  /** @param {() => void} onChange */
  constructor(onChange) {
    super({}, onChange);
  }

  /** @param {Noted} branch @param {string} note empty if its URL has none */
  attach(branch, note) {
    const key = keyOf(branch);
    if ((this.value[key] ?? "") !== note) this.set({ [key]: note });
  }

  /** @param {Record<string, string>} notes from `notesOfRun`, before a reload */
  restore(notes) {
    this.set(notes);
  }
}

/**
 * @param {{ notes: NotesSlice["value"], run: Readonly<RunState> }} state
 * @returns {string} the note that came with the shown run, even one that is too long to be shown
 */
export function receivedNote({ notes, run: { earlier, branches, branch } }) {
  if (earlier) return runOf(earlier.now) === runOf(earlier.link) ? earlier.note : "";
  const shown = Object.keys(notes).length > 0 && branches.find(({ id }) => id === branch);
  return shown ? (notes[keyOf(shown)] ?? "") : "";
}
