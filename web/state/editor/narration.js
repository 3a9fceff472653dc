/** Asks the engine for everything that a generated story tells. */

import { Engine } from "../../sim/engine.js";
import { inSlices } from "../../sim/replay.js";

/** Each costs a replay, and a few cards. */
const WRITES_MAX = { typed: 8, untyped: 2 };

/**
 * @param {string} link
 * @param {number} until
 * @param {import("../../pure/engine-types.js").WriteFrame[]} writes of the run's script, oldest first
 * @param {() => boolean} isWanted
 * @returns {Promise<import("../../pure/types.js").WhatHappened[] | null>} about the whole run, and then about each of
 *   its latest writes. Null if cancelled
 */
export async function askWhatHappened(link, until, writes, isWanted) {
  const sent = writes.filter(({ tick }) => tick <= until);
  const typed = sent.filter(({ text }) => text !== null).slice(-WRITES_MAX.typed);
  const untyped = sent.filter(({ text }) => text === null).slice(-WRITES_MAX.untyped);
  const replay = (await Engine.make()).whatHappened(link, { question: "run", group: 0 }, false);
  const answers = [];
  for (const question of ["run", ...[...typed, ...untyped].map(({ id }) => `write.${id}`)]) {
    if (answers[0]?.subject === question) continue;
    replay.ask({ question, group: 0 });
    const answer = await inSlices(() => replay.advance(until), isWanted);
    if (!answer) return null;
    answers.push(answer);
  }
  return answers;
}
