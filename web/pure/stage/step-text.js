/** Says what a step through a run did, in the engine's sentences. */

import { capitalised } from "../format.js";
import { isShown } from "../groups.js";
import { momentMentions, rowMentions } from "./status-subject.js";

/** @import { Moment, MomentKind } from "../engine-types.js" */
/** @import { EventRow, Frame } from "../types.js" */

/** @typedef {{ text: string, mentions?: import("./mentions.js").Mentions }} StepReport no text if nothing happened */

/** What fits the status line on a phone. */
const LETTERS_MAX = 170;
/** The stages of every write, least notable first. Any other moment outranks them. @type {MomentKind[]} */
const ROUTINE = ["packet-lost", "queued", "stored", "synced", "executed", "request", "retry", "ack", "prepared", "reply", "commit"];

/** @param {Moment} moment */
function importanceOf({ kind, milestone, word }) {
  if (milestone !== null) return 3 * ROUTINE.length;
  const rank = ROUTINE.includes(kind) ? ROUTINE.indexOf(kind) : ROUTINE.length;
  return word === null ? rank : rank + ROUTINE.length;
}

/**
 * @param {Moment[]} moments of the step, in the shown group
 * @param {EventRow[]} rows of the step, in all groups
 * @param {Frame} frame after the step
 * @returns {StepReport} the most important moments in their order, or else one event
 */
export function stepReport(moments, rows, frame) {
  /** @type {Moment[]} */
  const told = [];
  let letters = 0;
  for (const moment of moments.toSorted((a, b) => importanceOf(b) - importanceOf(a))) {
    if (told.some(({ text }) => text === moment.text)) continue;
    letters += moment.text.length;
    if (told.length > 0 && letters > LETTERS_MAX) break;
    told.push(moment);
  }
  const ordered = moments.filter((moment) => told.includes(moment));
  if (told.length > 0) return { text: ordered.map(({ text }) => text).join(" "), mentions: momentMentions(ordered) };
  // A step into a new tick first ends the last one, which only sends what was already decided.
  const own = rows.filter(({ tick }) => tick === frame.tick);
  const shown = own.filter((row) => isShown(row, frame));
  const row = shown.find(({ routine }) => !routine) ?? shown[0];
  if (row) return { text: `${rowSentence(row)}.`, mentions: rowMentions(row) };
  if (own.length === 0) return { text: "" };
  // Its op is one of another log.
  const mentions = rowMentions({ ...own[0], op: null });
  return { text: `${rowSentence(own[0])}, in another consensus group.`, mentions };
}

/** @param {EventRow} row */
function rowSentence({ replica, client, text }) {
  if (replica !== null) return `R${replica} ${text}`;
  return client === null ? capitalised(text) : `C${client} ${text}`;
}
