/** What the stage shows of a frame, given the story card, the status line and the op that is followed. */

import { followedOp } from "../../pure/analysis/history.js";
import { stillOf } from "../../pure/share/still.js";
import { mentionsIn } from "../../pure/stage/mentions.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { guidedStill } from "../../pure/stage/subject.js";
import { lingeringCard } from "../../pure/story/playback.js";
import { branchOf } from "../../state/store.js";

/** The caption steps at which the card does not describe the shown moment. */
const SILENT = ["challenge", "over", "aside"];

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @param {import("../../pure/types.js").Frame} frame
 * @param {boolean} isGuided
 * @returns {import("../../pure/share/still.js").Still} without its packets
 */
export function shownStill(state, frame, isGuided) {
  const { caption } = state.story;
  const { milestone, figure } = state.playback;
  const { forecast } = state.run;
  if (figure) return figure.draw(frame, [], frame.tick, cardSentence(state));
  const op = followedOp(state);
  if (isGuided) return guidedStill(frame, [], frame.tick, { sentence: cardSentence(state), op });
  const line = statusLine(frame, { forecast, milestone, caption });
  // The line of a busy cluster changes too fast to follow.
  const mentions = mentionsIn(line && (line.label !== "" || line.tone === "stalled") ? line.text : "", frame);
  return stillOf(frame, [], frame.tick, {}, mentions, op ?? 0);
}

/** @param {Readonly<import("../../state/store.js").State>} state */
function cardSentence(state) {
  const { caption } = state.story;
  const story = branchOf(state)?.telling;
  const words = caption && (lingeringCard(caption, story) ?? caption);
  return caption && words && !SILENT.includes(caption.step) ? `${words.title}. ${words.text}` : "";
}
