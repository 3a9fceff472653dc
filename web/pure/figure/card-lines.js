/** The Markdown lines with which a step of a figure draws the same picture as a story's card. */

import { marksLine } from "../editor/marks-line.js";
import { nodeLabel } from "../stage/sides.js";
import { marksAt } from "../story/card-marks.js";
import { pictureCueAt } from "../story/picture-cue.js";
import { subjectAt } from "../story/playback.js";

/** @typedef {{ tags: string[], lines: string[] }} PictureLines tags: the story's, which can choose the drawing */

/** @param {import("../types.js").Telling} story @param {number} card that shows a picture in the cluster's place @returns {PictureLines} */
export function pictureLines(story, card) {
  const cue = pictureCueAt(story, card);
  const nodes = subjectAt(story, card)?.nodes ?? [];
  const show = showText(new URLSearchParams(cue?.query), cue?.card === card);
  const subject = nodes.length > 0 ? [`Subject: ${nodes.map(nodeLabel).join(", ")}`] : [];
  return { tags: story.tags, lines: [`Show: ${show}`, ...subject, marksLine(marksAt(story, card))] };
}

/** @param {URLSearchParams} query of a `Show:` line @param {boolean} isOwn a poll belongs to its own card */
function showText(query, isOwn) {
  const { picture, from, runs, poll, before, tick } = Object.fromEntries(query);
  if (picture === "messages") return `messages, from tick ${from}`;
  if (picture === "runs")
    return runs
      .split(".")
      .map((seed) => (seed === "this" ? "this run" : `seed ${seed}`))
      .join(", ");
  if (!isOwn || !(poll ?? before)) return "tasks";
  return `tasks, ${poll ? `poll ${poll}` : `before poll ${before}`}${tick ? " of the next tick" : ""}`;
}
