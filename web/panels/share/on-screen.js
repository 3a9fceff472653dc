/** The view that is on screen, and its tick or range, as the start of a figure. */

import { pictureLines } from "../../pure/figure/card-lines.js";
import { branchOf, showsCardPicture, showsTable } from "../../state/store.js";
import { levelPicture, sceneOf } from "./scenes.js";

/** @param {Readonly<import("../panel.js").State>} state @returns {import("../../state/editor/figure-draft.js").OnScreen} */
export function onScreen(state) {
  const { tick } = state.run.shown;
  const [story, { caption }] = [branchOf(state)?.telling, state.story];
  if (story && caption && showsCardPicture(state)) {
    const step = { tick, sentence: "", proposed: caption.title, picture: pictureLines(story, caption.told.number) };
    return { show: "cluster", steps: [step] };
  }
  const level = levelPicture(state);
  // Overview is always open, so it is the subject only once the author has zoomed it.
  if (level === "clients" && !state.route.range) return { show: showsTable(state, false) ? "logs" : "cluster", steps: [{ tick, sentence: "" }] };
  const { from, to } = sceneOf(state, level).range;
  return { show: level, steps: [from, to].map((end) => ({ tick: end, sentence: "" })) };
}
