/** Gives each shot of a clip its decision. A viewer cannot pause, so one that would pass too quickly is left out. */

import { candidatesOf } from "../../pure/decisions/choice.js";
import { DecisionPacer, READING_MS } from "../../pure/decisions/pacer.js";
import { captionedStill } from "../../pure/share/picture.js";
import { byCaption, lengthOf, narrationOf } from "./captions.js";

/** @import { Candidate } from "../../pure/decisions/choice.js" */
/** @import { Shot } from "./storyboard.js" */

/** @param {Shot[]} shots changed in place. Their captions and durations must be final */
export function addDecisions(shots) {
  const pacer = new DecisionPacer();
  const groups = byCaption(shots);
  let now = 0;
  for (const [index, group] of groups.entries()) {
    const { title, text, isQuiz } = group[0].caption;
    const sentence = `${title} ${text}`;
    /** @type {Candidate[]} */
    let candidates = [];
    for (const [place, shot] of group.entries()) {
      const { frame } = shot;
      if (frame !== group[place - 1]?.frame) candidates = candidatesOf(frame, captionedStill(frame, [], frame.tick, narrationOf(shot.caption, frame.tick)));
      const ahead = place > 0 && groups[index + 1]?.[0].caption.isQuiz ? "next" : "none";
      shot.decision = pacer.choose(candidates, { motion: "slow", quiz: isQuiz ? "open" : ahead }, sentence, now);
      now += shot.ms;
    }
  }
  removeBrief(shots);
}

/** @param {Shot[]} shots */
function removeBrief(shots) {
  let start = 0;
  for (let end = 1; end <= shots.length; end += 1) {
    if (end < shots.length && shots[end].decision?.key === shots[start].decision?.key) continue;
    const showing = shots.slice(start, end);
    if (lengthOf(showing) < READING_MS) for (const shot of showing) shot.decision = undefined;
    start = end;
  }
}
