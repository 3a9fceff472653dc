/** The rule that a story's card asks the reader to write. */

import { valueIn } from "../../pure/link.js";
import { markedAt } from "../../pure/story/playback.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

/** @import { Exercise } from "../../pure/rule/exercise.js" */
/** @import { State } from "../store.js" */

/** @param {Readonly<State>} state @returns {Exercise | null} that of the card at which the story stands */
export function cardExercise(state) {
  const { caption } = state.story;
  const branch = branchOf(state);
  if (!branch || (caption?.step !== "card" && caption?.step !== "end")) return null;
  const { story, number } = caption.told;
  const { write } = markedAt(branch.telling, number);
  // A fault tool, which a key can arm, needs the cluster.
  if (!write || state.selection.tool || state.playback.figure?.decides === false) return null;
  const link = linkOf(branch, null);
  const hasScript = ["story", "do", "act"].some((key) => valueIn(link, key));
  const attack = hasScript ? { link, name: "The run of this story" } : null;
  return { ...write, id: [story, number, write.rule, write.start].join("\n"), attack };
}
