/** What the engine says about a recorded run, as sentences that each have a tick. A figure has no other words. */

/**
 * @import { SentenceKind } from "../engine-types.js"
 * @import { Moment, MomentKind, WhatHappened } from "../types.js"
 * @import { Recording } from "./steps.js"
 * @typedef {object} Statement
 * @property {number} tick at its end, all that the text says has happened
 * @property {string} text
 * @property {SentenceKind | "wait"} kind
 * @property {number} step an index of What happened's steps
 */

/** The moments that deserve a step wherever they are, the most important first. @type {MomentKind[]} */
export const NOTABLE_KINDS = ["violation", "write-lost", "start-view", "crash", "kill", "restart", "fault", "truncation"];
/** @type {MomentKind[]} */
const RECOVERY_KINDS = ["merge", "view-change", "abdication", "timeout", "adopted", "repaired", "repair"];
/** Generated load has these all the time. @type {MomentKind[]} */
export const ROUTINE_KINDS = ["reply", "commit", "prepared", "synced", "stored", "request", "retry", "action"];
/** The most important first. */
export const MOMENT_KINDS = [...NOTABLE_KINDS, ...RECOVERY_KINDS, ...ROUTINE_KINDS];

/** @param {WhatHappened} happened @returns {Statement[]} its sentences and the lines between its steps, by tick */
export function statementsOf({ steps }) {
  const statements = steps.flatMap(({ tick, sentences, waits, wait_ends }, step) => {
    let reached = steps[step - 1]?.tick ?? 0;
    /** @type {Statement[]} */
    const told = sentences.map(({ text, kind, until }, index) => {
      // A sentence may refer to the one before it, so it never comes earlier.
      reached = index === sentences.length - 1 ? tick : Math.min(tick, Math.max(reached, until));
      return { tick: reached, text, kind, step };
    });
    // A wait is on screen only until the event that ends it.
    /** @type {Statement[]} */
    const lines = waits.map((text, index) => ({ tick: wait_ends[index] - 1, text, kind: "wait", step }));
    return [...lines, ...told];
  });
  return statements.sort((a, b) => a.tick - b.tick);
}

/** @param {Recording} recording @returns {Moment[]} the Prepares of the request that What happened follows */
export function subjectPrepares({ happened: { request }, moments }) {
  if (!request) return [];
  return moments.filter(({ kind, client, tick }) => {
    return kind === "prepared" && client === request.client && tick >= request.from && tick <= request.until;
  });
}

/** @param {Recording} recording @returns {string | null} the text of that request, if a user typed it */
export function subjectWord({ happened: { request, subject }, moments, writes }) {
  const asked = writes.find(({ id }) => subject === `write.${id}`);
  const sent = moments.find(({ kind, client, tick }) => {
    return kind === "request" && client === request?.client && tick >= request.from && tick <= request.until;
  });
  return asked?.text ?? sent?.word ?? null;
}
