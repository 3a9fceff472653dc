/** Plays a planted bug's shrunk failure again without the bug, and asks what happened to the same request. */

import { mergeLink } from "../../pure/link.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { lastTick } from "./examiner.js";

/** @import { WhatHappened } from "../../pure/types.js" */

/**
 * @typedef {object} ToldRun
 * @property {string} link
 * @property {WhatHappened} result
 */

/** How much longer the run is played without the bug, so that a retry can be answered. */
const RETRY_TICKS = 300;

/**
 * If that run does harm too, the answer tells the harm instead. So one that is not `is_harm` has no violation at all.
 * @param {ToldRun} failure
 * @param {string} invariant the one that it violates, or `run` for a stall
 * @param {() => boolean} [isWanted]
 * @returns {Promise<ToldRun | null>} null if cancelled
 */
export async function withoutBug(failure, invariant, isWanted) {
  const until = lastTick(failure) + RETRY_TICKS;
  const link = mergeLink(failure.link, { mutations: null, hash: null, at: `${until}` });
  const { group, request } = failure.result;
  // Some violations are found only by the final checks, which the engine makes if it is asked about their invariant.
  const wholeRun = await whatHappenedIn(link, until, { question: invariant, group }, isWanted);
  if (!wholeRun) return null;
  if (wholeRun.is_harm || !request) return { link, result: wholeRun };
  const result = await whatHappenedIn(link, until, { question: request.question, group }, isWanted);
  return result && { link, result };
}
