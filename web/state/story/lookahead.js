/** Runs ahead of playback in a second engine instance to find the ticks of upcoming events. */

import { actsOf, mergeLink, tickOf, valueIn } from "../../pure/link.js";
import { FAULT_PHASE_TICKS, FINAL_VERDICTS, PENDING_VERDICTS, QUIESCE_ACTION, STORY_TICKS_MAX } from "../../pure/story/limits.js";
import { OUTCOME_TICKS } from "../../pure/story/outcomes.js";
import { eachTick, ignoreTrap, replayRun } from "../../sim/replay.js";

/** The verdict is expensive to compute, so it is checked only at this interval, in ticks. */
const VERDICT_INTERVAL_TICKS = 64;

/** @typedef {(sim: import("../../sim/engine.js").Sim, tick: number) => boolean} OnTick called at each tick; returns whether to continue */
/** @typedef {{ tick: number, index: number }} OutcomeChange a tick at which another outcome begins to hold */

/**
 * @param {string} link
 * @param {number} last the last tick
 * @param {OnTick} onTick
 * @param {number} first the first tick
 * @param {import("../../sim/replay.js").OpenRun} open
 */
export async function playAhead(link, last, onTick, first = 0, open = replayRun) {
  const sim = await open(link, first, () => true).catch(ignoreTrap);
  if (!sim) return;
  const step = (/** @type {number} */ tick) => {
    if (tick > first) sim.advanceTicks(1);
    return onTick(sim, tick);
  };
  await eachTick(first, last, step).catch(ignoreTrap);
}

/**
 * @param {string} link
 * @returns {number} the tick at which to give up on its script; waiting for a fixed tick or delay does not count
 */
export function storyDeadline(link) {
  const triggers = (valueIn(link, "do") ?? "").matchAll(/(?:^|_)(a?)(\d+)\./g);
  return STORY_TICKS_MAX + [...triggers].reduce((tick, [, isDelay, ticks]) => Math.max(tick, Number(ticks) + (isDelay ? tick : 0)), 0);
}

/**
 * Some disabled rules cause a violation only in the quiesce phase, after fault injection stops.
 * @param {string} link of a run with disabled rules
 * @returns {Promise<string | null>} the action that starts the quiesce phase; null if a violation occurs without it
 */
export async function quiesceAction(link) {
  let isBroken = false;
  await playAhead(link, FAULT_PHASE_TICKS, (sim, tick) => {
    isBroken = tick % VERDICT_INTERVAL_TICKS === 0 && sim.verdict().kind === "violation";
    return !isBroken;
  });
  return isBroken ? null : QUIESCE_ACTION;
}

/**
 * @param {string} link of a run in which the reader has acted
 * @param {string} conditions of a story's question
 * @param {() => boolean} isWanted
 * @param {typeof playAhead} ahead
 * @returns {Promise<OutcomeChange[]>} in order
 */
export async function findOutcomes(link, conditions, isWanted, ahead = playAhead) {
  const acted = actsOf(link).map(tickOf);
  /** @type {OutcomeChange[]} */
  const changes = [];
  let last = -1;
  /** @type {OnTick} */
  const onTick = (sim, tick) => {
    const index = tick < acted[0] ? last : (sim.outcome(conditions, 0)?.index ?? last);
    if (index !== last) changes.push({ tick, index });
    last = index;
    return isWanted();
  };
  await ahead(link, Math.max(...acted) + OUTCOME_TICKS, onTick, acted[0]);
  return changes;
}

/** The ticks at which a story's playback will pause, found by running it ahead. */
export class StoryLookahead {
  /** The tick of each card, starting with the cover, or the tick of the first violation. @type {number[]} */
  ticks = [];
  /** The last tick that the lookahead has reached; Infinity once it has finished. */
  known = 0;
  /** The last tick before the story's first action. */
  quietUntil = 0;
  /** Why the remaining cards are never reached; empty if they are. */
  stuck = "";
  #playAhead;
  #onChange;
  #isCancelled = false;
  /** @type {Set<{ isKnown: () => boolean, resolve: () => void }>} */
  #waiters = new Set();

  /**
   * @param {typeof playAhead} ahead
   * @param {() => void} onChange called when there are new results
   */
  constructor(ahead, onChange) {
    this.#playAhead = ahead;
    this.#onChange = onChange;
  }

  /** @param {() => boolean} isKnown @returns {Promise<void>} resolves once that holds, or the lookahead has ended */
  until(isKnown) {
    return new Promise((resolve) => {
      this.#waiters.add({ isKnown, resolve });
      this.#wake();
    });
  }

  #wake() {
    for (const waiter of this.#waiters) {
      if (this.known < Number.POSITIVE_INFINITY && !waiter.isKnown()) continue;
      this.#waiters.delete(waiter);
      waiter.resolve();
    }
  }

  /** Cancels the lookahead. */
  end() {
    this.#isCancelled = true;
  }

  /**
   * @param {string} link
   * @param {import("../../pure/types.js").Telling} story
   */
  async findCards(link, { stops, cards, isBrokenRun, given }) {
    const { ticks } = this;
    const deadline = storyDeadline(link);
    await this.#play(given ? mergeLink(link, { act: given.join("_") }) : link, deadline, (sim, tick) => {
      if (tick === 0) sim.setCardStops(stops);
      const reached = sim.cardsReached();
      while (ticks.length <= reached) ticks.push(tick);
      if (sim.storyDone() === 0 && ticks.length === 1) this.quietUntil = tick;
      this.known = tick;
      if (tick === 1 || ticks[ticks.length - 1] === tick) this.#onChange();
      // The verdict is also `story-stuck` when the cluster has quiesced with actions still to come, so the frame decides.
      if (!isBrokenRun && !given && tick % VERDICT_INTERVAL_TICKS === 0 && sim.verdict().kind === "story-stuck") this.stuck = sim.frame().story.stuck ?? "";
      if (tick === deadline && reached < cards.length) this.stuck ||= `What it waits for does not happen within ${deadline} ticks.`;
      return reached < cards.length && this.stuck === "";
    });
  }

  /** @param {string} link */
  async findBreak(link) {
    await this.#play(link, STORY_TICKS_MAX, (sim, tick) => {
      if (tick % VERDICT_INTERVAL_TICKS !== 0) return true;
      this.known = tick;
      const { kind } = sim.verdict();
      if (PENDING_VERDICTS.has(kind)) return true;
      // A `story-stuck` verdict can mask a violation, so check the frame.
      const [first] = sim.frame().violations;
      if (first) this.ticks.push(first.tick);
      return !first && !FINAL_VERDICTS.has(kind);
    });
  }

  /**
   * @param {string} link
   * @param {number} ticksMax
   * @param {OnTick} onTick
   */
  async #play(link, ticksMax, onTick) {
    try {
      await this.#playAhead(link, ticksMax, (sim, tick) => {
        const goesOn = !this.#isCancelled && onTick(sim, tick);
        this.#wake();
        return goesOn;
      });
    } finally {
      this.known = Number.POSITIVE_INFINITY;
      this.#wake();
    }
    if (!this.#isCancelled) this.#onChange();
  }
}
