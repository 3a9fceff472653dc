/** The captions of a clip, and how long each stays. A viewer cannot pause, so every caption lasts at least its reading time. */

import { narrate } from "../../pure/stage/narration.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { mergeMarks } from "../../pure/story/marks.js";
import { readingMs } from "../../pure/story/playback.js";

/** @import { Mentions } from "../../pure/stage/mentions.js" */
/** @import { Milestone } from "../../pure/types.js" */

/**
 * @typedef {import("./storyboard.js").Shot} Shot
 * @typedef {{ title: string, text: string, kind: "card" | "event" | "status" | "violation", isQuiz?: boolean, cue?: import("../../pure/focus/types.js").Cue, tick?: number, mentions?: Mentions } & StoryCaption} Caption
 *   tick: that of the cue's card; mentions: what a generated caption is about
 * @typedef {object} StoryCaption what only a caption from a story has
 * @property {import("../../pure/story/marks.js").Marks} [marks]
 * @property {import("../../pure/engine-types.js").StoryLanguage | undefined} [language]
 */

/** 20 frames a second. */
export const SHOT_MS = 50;
/** A caption stays at most this long, since the lines that fit are read by then. */
export const HOLD_MS_MAX = 20_000;

/** @param {Caption} caption @returns {number} its reading time, in whole shots */
export function holdMs({ title, text }) {
  const ms = readingMs({ line: 0, title, text, answers: [], invites: [], after_actions: 0 });
  return SHOT_MS * Math.ceil(Math.min(HOLD_MS_MAX, ms) / SHOT_MS);
}

/**
 * @param {{ title: string, text: string, answers?: import("../../pure/types.js").StoryAnswer[] }} card
 * @param {number} [chosen] the answer that the run plays, if not the story's own
 * @returns {Caption[]} a quiz has two: its choices, then its answer
 */
export function cardCaptions({ title, text, answers = [] }, chosen) {
  if (answers.length === 0) return [{ kind: "card", title, text }];
  const choices = answers.map((answer, index) => `(${String.fromCharCode(65 + index)})\u00a0${answer.text}`);
  const right = choices.filter((_, index) => answers[index].is_right);
  const answer = chosen === undefined ? { title: "Answer", text: right.join("\n") } : { title: "Suppose you choose", text: choices[chosen] };
  return [
    { kind: "card", title, text: `${text}\n${choices.join(" ")}`, isQuiz: true },
    { kind: "card", ...answer },
  ];
}

/** @param {Caption} caption @param {number} now in ticks @returns what the cluster's drawing needs to know of it */
export function narrationOf({ cue, tick, isQuiz, marks, mentions }, now) {
  const shown = cue && { ...cue, isPast: !isQuiz, isMoving: Math.floor(now) !== tick };
  return { marks: marks ?? mergeMarks(mentions), cue: shown };
}

/**
 * @param {(Milestone & { mentions?: Mentions }) | null} milestone
 * @returns {Caption | null} null unless it stands for a fault
 */
export function faultCaption(milestone) {
  if (!milestone || /** @type {string} */ (milestone.kind) !== "fault") return null;
  const { row, mentions } = milestone;
  return { kind: "event", title: row.text, text: "", ...(mentions && { mentions }) };
}

/**
 * @param {import("../../pure/types.js").Frame} frame
 * @param {Milestone | null} milestone
 * @param {boolean} isBrief a phase of a view change has only its title, which is read in two seconds
 * @returns {Caption} what the page's status line says without a story
 */
export function statusCaption(frame, milestone, isBrief) {
  const line = statusLine(frame, { milestone });
  if (!line) return { kind: "status", title: "", text: narrate(frame).text };
  const kind = line.tone === "violated" ? "violation" : line.label ? "event" : "status";
  const isShortened = isBrief && kind === "event" && milestone && milestone.view !== null;
  const text = isShortened ? `${milestone.title}.` : line.text;
  return { kind, title: line.label, text: `${line.loss} ${text}`.trim(), mentions: line.mentions };
}

/** @param {Shot[]} shots @returns {Shot[][]} the runs of shots with the same caption */
export function byCaption(shots) {
  /** @type {Shot[][]} */
  const groups = [];
  for (const shot of shots) {
    const last = groups.at(-1);
    if (last?.[0].caption.title === shot.caption.title && last[0].caption.text === shot.caption.text) last.push(shot);
    else groups.push([shot]);
  }
  return groups;
}

/** @param {Shot[]} shots @returns {number} milliseconds */
export const lengthOf = (shots) => shots.reduce((sum, { ms }) => sum + ms, 0);

/**
 * Removes the status lines that pass too quickly, and holds every other caption for its reading time.
 * @param {Shot[]} shots changed in place. The first has the clip's title
 */
export function makeReadable(shots) {
  let before = shots[0].caption;
  for (const group of byCaption(shots)) {
    const { caption } = group[0];
    const isBrief = caption.kind === "status" && lengthOf(group) < holdMs(caption);
    // An event is in the past tense and stays true, as does the title. An earlier status line may not.
    if (isBrief) for (const shot of group) shot.caption = before;
    else before = caption.kind === "status" ? shots[0].caption : caption;
  }
  for (const group of byCaption(shots)) group[0].ms += Math.max(0, holdMs(group[0].caption) - lengthOf(group));
}
