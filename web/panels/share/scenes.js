/** The ticks and the mode of each picture that Share exports. A picture that is on screen keeps its own. */

import { followedOp } from "../../pure/analysis/history.js";
import { focusOf } from "../../pure/logs/brief.js";
import { timelineView } from "../../pure/routes.js";
import { recentScene } from "../../pure/share/pictures.js";
import { liveOf, tableChoice } from "../../state/store.js";
import { shownCue } from "../stage/pointing.js";
import { drawn } from "../timeline/drawn.js";

/** @import { PictureName, Scene } from "../../pure/share/pictures.js" */
/** @import { State } from "../panel.js" */

/** @param {Readonly<State>} state @returns {PictureName} the picture of the timeline's level */
export function levelPicture({ route }) {
  const view = timelineView(route);
  return view === "overview" ? "clients" : view;
}

/** @param {Readonly<State>} state @param {PictureName} name @returns {Scene} */
export function sceneOf(state, name) {
  const { shown, rows } = state.run;
  const level = name === "clients" || name === "charts" ? "overview" : name;
  const range = drawn.viewport?.name === level && drawn.viewport.drawing?.range;
  if (range) {
    // A poll is drawn just before it runs.
    const reached = liveOf(state).tick + (name === "executor" ? 1 : 0);
    const tick = Math.min(Math.ceil(range.to), reached);
    return { tick, range: { from: Math.min(Math.floor(range.from), tick), to: tick }, isFitted: true };
  }
  const lastActive = rows.findLast(({ replica }) => replica !== null)?.tick ?? shown.tick;
  const told = state.story.caption?.told;
  const focus = { op: followedOp(state), hidesRecovery: Boolean(told?.answers.length) && told?.chosen === null, ...focusOf(shownCue(state)) };
  return { ...recentScene(name, name === "executor" ? lastActive : shown.tick), choice: tableChoice(state), focus };
}
