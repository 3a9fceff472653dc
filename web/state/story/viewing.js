/** How the shown run is being watched, which limits the decisions that its drawing can show. */

import { SLOW_PACE } from "../../pure/decisions/pacer.js";
import { branchOf } from "../store.js";

/** @import { Viewing } from "../../pure/decisions/pacer.js" */
/** @import { State } from "../store.js" */

/** @param {Readonly<State>} state @returns {Viewing} */
export function viewingOf(state) {
  return state.playback.sharedViewing ?? { motion: motionOf(state), quiz: quizOf(state) };
}

/** @param {Readonly<State>} state @returns {Viewing["motion"]} */
function motionOf({ playback: { isPlaying, isSkipping, milestone, speed }, story: { caption } }) {
  const isAtCard = (caption?.step === "card" || caption?.step === "end") && !caption.told.isWaiting;
  if (!isPlaying || isAtCard) return "paused";
  // The measured speed lags behind the slowdown for a milestone.
  return milestone || (!isSkipping && speed <= SLOW_PACE) ? "slow" : "fast";
}

/** @param {Readonly<State>} state @returns {Viewing["quiz"]} */
function quizOf(state) {
  const { caption } = state.story;
  if (!caption) return "none";
  const { answers, chosen, number } = caption.told;
  if (answers.length > 0 && chosen === null) return "open";
  // The cover is card 0, and is not in this list.
  const next = branchOf(state)?.telling?.cards[number];
  return caption.step === "way" && next?.answers.length ? "next" : "none";
}
