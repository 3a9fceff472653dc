/** Compares a story's generated captions with what the engine now tells of its run. */

import { refreshCaptions } from "../../pure/editor/fresh-captions.js";
import { generatedIn } from "../../pure/editor/generated.js";
import { findStaleCaptions } from "../../pure/editor/stale-captions.js";
import { callParser } from "../../sim/stories.js";
import { askWhatHappened } from "./narration.js";
import { STORY_TICKS_MAX } from "../../pure/story/limits.js";

/**
 * @import { StaleCaption } from "../../pure/editor/stale-captions.js"
 * @import { Telling, WhatHappened } from "../../pure/types.js"
 * @import { Trial } from "./check.js"
 */

export class CaptionChecker {
  /**
   * By the end that was asked for. Most edits change only captions, and keep the trial.
   * @type {WeakMap<Trial, Map<number, WhatHappened[]>>}
   */
  #answers = new WeakMap();
  /** @type {string[] | undefined} */
  #examples;

  /**
   * @param {Telling} story
   * @param {Trial} trial in which every card was reached
   * @param {() => boolean} isWanted
   * @returns {Promise<{ stale: StaleCaption[], refreshed: string | null }>}
   */
  async check(story, trial, isWanted) {
    const none = { stale: [], refreshed: null };
    const { ticks, observed } = trial;
    const generated = generatedIn(story);
    const lastTick = ticks[ticks.length - 1];
    const ends = generated.ends.map((tick) => Math.min(tick, lastTick + STORY_TICKS_MAX));
    // The expectations of a generated story come one tick after its end.
    const latest = ends.at(-1) ?? -1;
    const end = lastTick > latest + 1 || latest < 0 ? lastTick : latest;
    /** @type {WhatHappened[][]} */
    const accounts = [];
    for (const until of ends.length > 0 ? new Set([end, ...ends]) : []) {
      const answers = await this.#ask(story, trial, until, isWanted);
      if (!answers) return none;
      accounts.push(answers);
    }
    this.#examples ??= (await callParser("vocabulary")).sentences;
    const examples = this.#examples ?? [];
    // An old caption does not say which consensus group it describes, so use the group with the fewest stale ones.
    const byGroup = observed.map((group) => findStaleCaptions(story, ticks, group, accounts, examples));
    const [stale] = byGroup.sort((a, b) => countStatements(a) - countStatements(b));
    const answers = stale.length > 0 ? await this.#ask(story, trial, end, isWanted) : null;
    return answers ? { stale, refreshed: refreshCaptions(story, ticks, observed[0], stale, answers) } : none;
  }

  /** @param {Telling} story @param {Trial} trial @param {number} until @param {() => boolean} isWanted */
  async #ask({ link }, trial, until, isWanted) {
    const known = this.#answers.get(trial) ?? new Map();
    this.#answers.set(trial, known);
    /** @type {WhatHappened[] | null} */
    const answers = known.get(until) ?? (await askWhatHappened(link, until, trial.writes, isWanted));
    if (answers) known.set(until, answers);
    return answers;
  }
}

/** @param {StaleCaption[]} stale */
function countStatements(stale) {
  return stale.reduce((sum, { title, sentences }) => sum + (title ? 1 : 0) + sentences.length, 0);
}
