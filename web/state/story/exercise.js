/** The rule that a story's card asks the reader to write. */

import { actsUpTo, mergeLink, tickOf, valueIn } from "../../pure/link.js";
import { markedAt } from "../../pure/story/playback.js";
import { withSource } from "../../pure/story/url.js";
import { linkOf } from "../branches.js";
import { branchOf, lessonOf } from "../store.js";

/** @import { Exercise } from "../../pure/rule/exercise.js" */
/** @import { State } from "../store.js" */

/** A replay starts this long before the first move. */
const LEAD_TICKS = 10;

/** @param {Readonly<State>} state @returns {Exercise | null} that of the card at which the story stands */
export function cardExercise(state) {
  if (lessonOf(state)) return lessonExercise(state);
  const { caption } = state.story;
  const branch = branchOf(state);
  if (!branch || (caption?.step !== "card" && caption?.step !== "end")) return null;
  const { story, number } = caption.told;
  const { write } = markedAt(branch.telling, number);
  // An armed fault tool needs the cluster.
  if (!write || state.selection.tool || state.playback.figure?.decides === false) return null;
  const link = linkOf(branch, null);
  const hasScript = ["story", "do", "act"].some((key) => valueIn(link, key));
  const attack = hasScript ? { link, name: "The run of this story" } : null;
  return { ...write, id: [story, number, write.rule, write.start].join("\n"), attack };
}

/** @param {Readonly<State>} state @returns {Exercise | null} */
function lessonExercise(state) {
  const story = branchOf(state)?.telling;
  const { isFixing, ruling } = state.story;
  if (!story || story.challenge?.fix || !isFixing || ruling?.outcome !== "solved") return null;
  const { write } = markedAt(story, story.cards.length - 1);
  if (!write) return null;
  return {
    ...write,
    id: [story.title, write.rule, write.start].join("\n"),
    attack: { link: attackLink(state), name: "Your own attack" },
    replay: withSource(replayLink(state, mergeLink(story.link, { mutations: null })), story),
  };
}

/** @param {Readonly<State>} state @returns {string} a lesson's run with its bug, and the actions that reached its goal */
export function attackLink(state) {
  const { telling, acts = [] } = branchOf(state) ?? {};
  const end = telling?.challenge?.fix?.harmTick ?? state.story.ruling?.tick ?? 0;
  return mergeLink(telling?.link ?? "", { act: actsUpTo(acts, end).join("_") || null });
}

/** @param {Readonly<State>} state @param {string} setup @returns {string} those actions on another setup, about to start */
export function replayLink(state, setup) {
  const act = valueIn(attackLink(state), "act");
  return mergeLink(setup, { act, at: Math.max(state.story.ruling?.start ?? 0, tickOf(act ?? "0") - LEAD_TICKS) });
}
