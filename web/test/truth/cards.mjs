/** Reads the story card from the page's own playback, and checks that it asserts no guarantee that the reader has removed. */

import { actsOf, actsUpTo, mergeLink, valueIn } from "../../pure/link.js";
import { narrationFor } from "../../pure/story/playback.js";
import { rootBranch } from "../../state/branches.js";
import { Store } from "../../state/store.js";
import { StoryPlayback } from "../../state/story/playback.js";
import { rawFaults, replan } from "./future.mjs";
import { isUnsafe } from "./guarantees.mjs";

/** @typedef {import("../../pure/types.js").Playground} Run */
/** @typedef {{ caption: import("../../state/slices/story.js").Caption | null, isChanged: boolean }} Card isChanged: the run is no longer the one that the author narrated */

/** The words with which a sentence goes beyond what has happened. */
const GUARANTEE = /\b(always|never|can only|cannot lose|overlap|any one)\b|because it merges/i;
/** The steps at which the page shows a card that was written for the story's own run. */
const AUTHORED = ["card", "way", "end"];
/** A power cut destroys at once whatever is not durable. */
const POWER_CUT_TICKS = 2;

/** @param {Run} run @returns {import("../../sim/engine.js").Sim} what story playback needs of the page's wasm client */
const simOf = (run) =>
  /** @type {any} */ ({
    tick: () => run.tick(),
    frame: () => run.frame(),
    account: () => run.account(),
    verdict: () => run.verdict(),
    faultHistory: (/** @type {number} */ since) => run.fault_history(since),
    outcome: (/** @type {string} */ conditions, /** @type {number} */ askedAt) => run.outcome(conditions, askedAt) ?? null,
    setCardStops: (/** @type {string} */ stops) => run.set_card_stops(stops),
    cardsReached: () => run.cards_reached(),
    storyDone: () => run.story_done(),
  });

/**
 * @param {string} link
 * @param {import("../../pure/types.js").Telling[]} stories the built-in ones
 * @param {(link: string) => Promise<{ run: Run }>} open
 * @returns {Promise<((run: Run) => Card) | null>} a function that reads the card at the run's tick; null if the link has no story
 */
export async function cardReader(link, stories, open) {
  const story = stories.find(({ name }) => name === valueIn(link, "story"));
  if (!story) return null;
  const telling = narrationFor(story, link);
  const hasOtherRules = valueIn(link, "mutations") !== valueIn(story.link, "mutations") && !telling.isBrokenRun;
  const cluster = mergeLink(link, { act: null });
  const { run: own } = await open(cluster);
  const store = new Store();
  // Only the ticks of the cards matter here. The searches for a violation and for the next outcome just set the pace.
  let isSearching = !hasOtherRules;
  const playback = new StoryPlayback(store, async (_link, ticksMax, onTick) => {
    if (!isSearching) return;
    const sim = simOf(own);
    for (let tick = 0; tick <= ticksMax && onTick(sim, tick); tick += 1) own.advance_ticks(1);
  });
  const branch = rootBranch(0, 0, cluster, actsOf(link), "", telling);
  store.run.set({ branches: [branch], phase: "ready" });
  playback.begin(branch);
  await new Promise(setImmediate);
  isSearching = false;
  own.free();
  return (run) => {
    const frame = run.frame();
    const acts = actsUpTo(branch.acts, frame.tick);
    store.run.set({ shown: { tick: frame.tick, step: frame.step } });
    const sim = simOf(run);
    playback.watch(frame, acts, sim);
    // Playback looks again when a search ends, and by then the run may be freed.
    Object.assign(sim, { isDead: true });
    return { caption: store.state.story.caption, isChanged: hasOtherRules || acts.length > 0 };
  };
}

/** @param {Card} card @param {Run} run @param {import("./claims.mjs").Copy} copy @param {import("./claims.mjs").Judge} judge */
export function checkCard({ caption, isChanged }, run, copy, judge) {
  if (!caption || !isChanged) return;
  const { step, title, text } = caption;
  const words = `${title}: ${text}`;
  judge("a changed run shows no card of the story's own run", !AUTHORED.includes(step), words);
  if (step !== "outcome") return;
  const frame = run.frame();
  const ignoresFsync = rawFaults(frame).some((fault) => fault.startsWith("lies"));
  if (isUnsafe(run) || ignoresFsync) judge("a card asserts no guarantee that the reader has removed", !GUARANTEE.test(words), words);
  for (const id of text.match(/M\d+/g) ?? []) {
    const rule = frame.mutations.find((each) => each.id === id);
    judge("a rule that a card names was disabled", Boolean(rule && (rule.on || rule.hits > 0)), words);
  }
  if (!GUARANTEE.test(words)) return;
  const ahead = copy();
  replan(
    ahead,
    frame.replicas.map(({ id }) => `crash.${id}`),
  );
  ahead.advance_ticks(POWER_CUT_TICKS);
  judge("a write that a card guarantees outlives a power cut", !ahead.outcome("lost-write", 0), words);
}
