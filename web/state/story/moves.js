/** Moves through a story's cards, and acts under its rules. These functions run within a command. */

import { tickOf } from "../../pure/link.js";
import { askedAction } from "../../pure/story/outcomes.js";
import { forkBranch } from "../branches.js";
import { challengeRules, skipSetup } from "../challenge/action-rules.js";
import { branchOf } from "../store.js";
import { isCardButton, storyRules } from "./action-rules.js";
import { END_STORY, isStoryRunning } from "./exit.js";

/** @import { Controls } from "../run/commands.js" */

/**
 * Applies actions at the next tick. While paused, the run stops right after them, and further actions join that tick.
 * @param {Controls} controls
 * @param {string[]} acts
 * @param {{ name?: string | undefined, finishesTick?: boolean }} how name: for Undo and the branch
 * @returns {Promise<string>} the reason for a refusal, or else an empty string
 */
export async function act(controls, acts, { name, finishesTick = false } = {}) {
  const { store, actions } = controls;
  if (acts.length === 0) return "";
  store.run.setActed(true);
  await skipSetup(controls);
  const { state } = store;
  const rules = { ...storyRules(state, acts), ...challengeRules(state) };
  const resumes = rules.resumes && !state.preferences.isCalm;
  const keepsTickOpen = !finishesTick && !rules.needsWholeTick && !resumes && !state.playback.isPlaying;
  return actions.apply({ acts, lead: rules.lead, name, keepsTickOpen, resumes });
}

/**
 * Like `act`, but shows a refusal, and takes the action of a card's button as a press of it.
 * @param {Controls} controls
 * @param {string[]} acts
 * @param {string} [name]
 * @returns {Promise<void>}
 */
export async function actOrAdvance(controls, acts, name) {
  if (isCardButton(controls.store.state, acts)) {
    controls.actions.expectMore();
    return goOn(controls);
  }
  const refusal = await act(controls, acts, { name });
  if (refusal) controls.store.notices.notify(refusal, "warn");
}

/** Acts, and plays to show the effect. @param {Controls} controls @param {string} action that a card suggests */
export async function perform(controls, action) {
  await actOrAdvance(controls, action.split("_"));
  controls.store.playback.play();
}

/**
 * The Next button: leaves the current card, resumes playback, or if already playing, skips to the next card.
 * At a card that waits for the reader, it presses the first button, unless the run already has an answer.
 * It then steps through the outcomes, and returns to the story.
 * @param {Controls} controls
 */
export async function goOn(controls) {
  const { store, story, moves, wait } = controls;
  story.setStepping(true);
  if (store.state.story.caption?.told.isHeld) await wait(story.outcomesFound);
  const { caption } = store.state.story;
  const action = askedAction(branchOf(store.state)?.telling, caption?.told);
  if (caption?.told.isWaiting && caption.told.isReplay) {
    await moves.seek({ tick: tickOf(story.nextAct ?? ""), step: 0 });
    store.playback.play();
  } else if (action && !caption?.told.isReplay) await perform(controls, action);
  else if (story.isHolding && !caption?.told.isFinished) story.goOn();
  else if (caption?.step === "outcome") await leaveOutcome(controls, caption.told.number);
  else if (!store.state.playback.isPlaying) store.playback.play();
  else await goToCard(controls, story.last + 1);
}

/** @param {Controls} controls @param {number} card the one that waited */
async function leaveOutcome(controls, card) {
  const { store, story, moves, wait } = controls;
  await wait(story.outcomesFound);
  store.takeOver();
  const tick = story.stepTicks.find((each) => each > store.state.run.shown.tick) ?? story.nextOutcomeTick;
  await (tick === undefined ? goToCard(controls, card + 1) : moves.seek({ tick, step: 0 }));
}

/**
 * Seeks to the previous card, or from an outcome to the last one that paused, or else to the card that waited.
 * @param {Controls} controls
 */
export async function back(controls) {
  const { store, story, moves, wait } = controls;
  story.setStepping(true);
  const { caption } = store.state.story;
  if (caption?.step !== "outcome") {
    const isAtCard = story.isHolding || caption?.told.isWaiting;
    await goToCard(controls, isAtCard ? story.last - 1 : story.last);
    return;
  }
  await wait(story.outcomesFound);
  store.takeOver();
  const tick = story.previousPauseTick;
  await (tick === undefined ? goToCard(controls, caption.told.number) : moves.seek({ tick, step: 0 }));
}

/**
 * Does nothing if the story never reaches the card, or in a challenge.
 * @param {Controls} controls
 * @param {number} card its index; 0 is the cover
 */
export async function goToCard({ store, story, seeker, wait }, card) {
  const tick = await wait(story.findCard(card));
  const branch = branchOf(store.state);
  if (tick === null || !branch || !seeker.sim) return;
  store.playback.pause();
  const at = { tick, step: 0 };
  if (story.isBroken) {
    await seeker.go(branch.id, at);
    return;
  }
  // The cards describe the run with no actions but those of its answer.
  const given = branch.telling?.given ?? [];
  const isUntouched = (/** @type {typeof branch} */ { run, acts }) => run === branch.run && acts.join() === given.join();
  const known = [branch, ...store.state.run.branches].find(isUntouched);
  const fork = () => {
    const from = { tick: Math.max(0, Math.min(...[...branch.acts, ...given].map(tickOf)) - 1), step: 0 };
    return { ...forkBranch(branch, store.run.nextBranch(), from, branch.telling?.title ?? "the story"), acts: given };
  };
  if (await (known ? seeker.go(known.id, at) : seeker.goToNew(fork(), at))) story.stand(card);
}

/** Closes the story: cancels the rest of its script and lets the cluster run on. @param {Controls} controls */
export async function dismiss(controls) {
  const { store, story } = controls;
  const wasHolding = story.isHolding;
  story.dismiss();
  if (isStoryRunning(store.state)) await actOrAdvance(controls, [END_STORY]);
  if (wasHolding && !store.state.preferences.isCalm) store.playback.play();
}
