/** What the stage shows of a frame, given the story card, the status line and the op that is followed. */

import { candidatesOf } from "../../pure/decisions/choice.js";
import { followedOp } from "../../pure/analysis/history.js";
import { NO_MENTIONS } from "../../pure/stage/mentions.js";
import { freeStill } from "../../pure/stage/own-write.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { guidedStill } from "../../pure/stage/subject.js";
import { captionMarks, isSilent } from "../../pure/story/card-marks.js";
import { cardInMotion, cueAt, decisionAt, narratingCard } from "../../pure/story/playback.js";
import { branchOf } from "../../state/store.js";
import { viewingOf } from "../../state/story/viewing.js";

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @param {import("../../pure/types.js").Frame} frame
 * @param {boolean} isGuided
 * @param {typeof import("../../pure/focus/drawing.js")} [focused] if the card has a subject
 * @returns {import("../../pure/share/still.js").Still} whose packets are not for drawing
 */
export function shownStill(state, frame, isGuided, focused) {
  const { caption } = state.story;
  const { milestone, figure } = state.playback;
  const { forecast, lastStep } = state.run;
  const cue = focused && shownCue(state);
  const packets = cue ? state.run.packets : [];
  if (figure) return figure.draw(frame, packets, frame.tick, shownMarks(state), cue);
  const op = followedOp(state);
  if (focused) return focused.focusedStill(frame, packets, frame.tick, { marks: shownMarks(state), op, cue });
  const next = (caption?.told.number ?? 0) + 1;
  // From the card before a decision until it is answered.
  const decision = decisionAt(branchOf(state)?.telling, next);
  const hidesAcks = decision === next || (decision === next - 1 && caption?.step === "card");
  if (isGuided) return guidedStill(frame, [], frame.tick, { marks: shownMarks(state), op, hidesAcks });
  const line = statusLine(frame, { forecast, milestone, caption, lastStep });
  // The line of a busy cluster changes too fast to follow.
  const mentions = line && (line.label !== "" || line.tone === "stalled") ? line.mentions : NO_MENTIONS;
  return freeStill(frame, [], frame.tick, { mentions, op });
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @param {import("../../pure/types.js").Frame} frame
 * @param {import("../../pure/share/still.js").Still} still
 * @param {import("../../pure/decisions/pacer.js").DecisionPacer} pacer the stage's own
 */
export function shownDecision(state, frame, still, pacer) {
  // It would cover the targets of a tool.
  if (state.selection.tool) return undefined;
  const sentence = state.playback.milestone?.title ?? cardSentence(state);
  const { target } = state.selection;
  const candidates = candidatesOf(frame, still);
  const selected = candidates.filter(({ event }) => target.kind === "replicas" && event && event === target.event);
  const decision = pacer.choose([...selected, ...candidates], viewingOf(state), sentence, performance.now());
  // One that is still being read may belong to the run before.
  return decision && decision.replica < frame.replica_count ? decision : undefined;
}

/** @param {Readonly<import("../../state/store.js").State>} state */
export const shownMarks = (state) => captionMarks(state.story.caption, branchOf(state)?.telling);

/** @param {Readonly<import("../../state/store.js").State>} state @returns {string} which tells one card from the next */
function cardSentence(state) {
  const { caption } = state.story;
  if (!caption || isSilent(caption)) return "";
  const { title, text } = cardInMotion(caption, branchOf(state)?.telling) ?? caption;
  return `${title}. ${text}`;
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @returns {import("../../pure/focus/types.js").Cue | undefined} the shown card, if it has a `Subject:`
 */
export function shownCue(state) {
  const { caption } = state.story;
  const story = branchOf(state)?.telling;
  const cue = caption && cueAt(story, narratingCard(caption, story), caption.told.outcome);
  if (!caption || !cue) return undefined;
  const isAtCard = ["card", "end", "outcome"].includes(caption.step) || caption.told.isWaiting;
  const isResting = caption.told.isHeld || (isAtCard && viewingOf(state).motion === "paused");
  return { ...cue, isPast: caption.step !== "card" && cue.card === caption.told.number, isMoving: !isResting };
}
