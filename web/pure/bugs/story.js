/** Makes a found bug an ordinary story: its cards narrate the run with the fix, and its “Break it” section the failure. */

import { marksLine } from "../editor/marks-line.js";
import { mergeLink, tickOf, valueIn } from "../link.js";
import { PLANTED_TAG } from "../story/library.js";
import { marksInProse } from "../story/prose-marks.js";
import { fixedSteps, LESSONS } from "./lessons.js";

/**
 * @typedef {import("./course.js").Course} Course
 * @typedef {import("./lessons.js").Step} Step
 * @typedef {(link: string, ticks: number) => Promise<Course | null>} Player null if it was cancelled
 * @typedef {{ markdown: string, write: import("./course.js").Write, outcome: string, steps: Step[] }} Replay
 */

/** How much longer the fixed run is read, for the reply to a retry. */
const RETRY_TICKS = 300;

/** @param {import("./ladder.js").Bug} bug @param {string} link of a run at its violation @param {Player} play */
export async function lessonOf(bug, link, play) {
  const course = await play(link, Number(valueIn(link, "at")));
  const violation = course?.violations.find(({ property }) => bug.invariants.includes(property));
  return course && violation ? LESSONS[bug.id](course, violation) : null;
}

/**
 * @param {import("./ladder.js").Bug} bug
 * @param {string} link of a scripted run, at its violation
 * @param {Player} play
 * @returns {Promise<Replay | null>} null if the run does not show the bug's harm step by step
 */
export async function replayOf(bug, link, play) {
  const end = Number(valueIn(link, "at"));
  const lesson = await lessonOf(bug, link, play);
  const fixed = lesson && (await play(mergeLink(link, { mutations: null }), end + RETRY_TICKS));
  const mended = lesson && fixed?.violations.length === 0 && fixedSteps(fixed, lesson, end);
  if (!mended) return null;
  const rule = { tick: end, title: `How the rule prevents this at op ${lesson.write.op}`, text: bug.lesson };
  const steps = lesson.steps.toSorted((a, b) => a.tick - b.tick);
  const parts = [
    `# ${bug.name}`,
    "The faults that the search found, with the bug fixed.",
    `Tags: ${PLANTED_TAG}, ${bug.id}`,
    `Settings: \`${mergeLink(link, { v: null, act: null, at: null, hash: null, epoch: null, mutations: null })}\``,
    `Rules: ${bug.rule}`,
    ...cards(mended, valueIn(link, "act")?.split("_") ?? []),
    "## Break it",
    `The search found these faults. The bug: \`${bug.diff[1]}\``,
    ...cards([...steps, rule], []),
  ];
  return { markdown: parts.join("\n\n"), write: lesson.write, outcome: lesson.outcome, steps };
}

/** @param {Step[]} steps @param {string[]} acts each goes to the first card that is not before it @returns {string[]} paragraphs */
function cards(steps, acts) {
  return steps.flatMap(({ tick, title, text }, index) => {
    const script = acts.filter((act) => steps.findIndex((step) => step.tick >= tickOf(act)) === index);
    const lines = [text.trim(), `Wait: tick ${tick}`, marksLine(marksInProse({ title, text }))];
    return [`## ${title}`, ...(script.length > 0 ? [`    ${script.join(" ")}`] : []), ...lines];
  });
}
