/** The steps of a figure that is made from a run: which are proposed for a range, and the story that they become. */

import { changesBetween } from "../editor/captions.js";
import { codeBlock, escapeMarkdown } from "../editor/compose.js";
import { marksLineFor } from "../editor/marks-line.js";
import { capitalised, durationText } from "../format.js";

/**
 * @typedef {import("./forms.js").Range} Range
 * @typedef {{ tick: number, sentence: string }} Step sentence: empty until the author types one
 * @typedef {{ tick: number, sentence: string, weight: number }} Notable
 * @typedef {object} Recording a run, played ahead of the shown tick
 * @property {string} settings URL keys
 * @property {import("../editor/compose.js").Sample[]} samples from tick 0
 * @property {import("../types.js").Strip} strip
 * @property {Range} axis the ticks from which the author can choose
 */

export const STEPS_MAX = 12;
const PROPOSED_MAX = 6;
/** Above every change but a violation. */
const ACTION_WEIGHT = 5.5;

/** @param {Recording} recording @returns {Notable[]} its actions, the ends of their faults, and what the cluster did */
function notablesOf({ samples, strip }) {
  const happened = samples.slice(1).flatMap(({ tick, actions, summary }, index) => {
    const [change] = changesBetween(samples[index].summary, summary);
    // One fault can take several actions, such as a clog in both directions.
    const words = strip.faults.find(({ from }) => from === tick)?.label ?? actions.map((action) => action.words).join("; ");
    if (actions.length > 0) return { tick, sentence: `${capitalised(words)}.`, weight: ACTION_WEIGHT };
    return change ? { tick, sentence: `${change.title}.`, weight: change.weight } : [];
  });
  const ends = strip.faults.flatMap(({ from, until, label }) =>
    until !== null && until > from ? { tick: until, sentence: `The fault ends: ${label}.`, weight: 4 } : [],
  );
  return [...happened, ...ends];
}

/** @param {Recording} recording @param {number} tick @returns {string} what a step says until the author types something */
export const proposedSentence = (recording, tick) => notablesOf(recording).find((it) => it.tick === tick)?.sentence ?? `After ${durationText(tick)}.`;

/** @param {Recording} recording @param {Range} range @param {Step[]} earlier those with a sentence stay @returns {Step[]} */
export function proposeSteps(recording, { from, to }, earlier) {
  const inside = notablesOf(recording).filter(({ tick }) => tick > from && tick < to);
  const ticks = inside.sort((a, b) => b.weight - a.weight).slice(0, PROPOSED_MAX - 2);
  const typed = earlier.filter(({ sentence }) => sentence !== "");
  return ordered([...typed, ...[from, to, ...ticks.map(({ tick }) => tick)].map((tick) => ({ tick, sentence: "" }))].slice(0, STEPS_MAX));
}

/** @param {Step[]} steps @returns {Step[]} by tick. Of those without a sentence, none shares its tick with another */
export const ordered = (steps) =>
  steps.filter(({ tick, sentence }, index) => sentence !== "" || steps.findIndex((other) => other.tick === tick) === index).sort((a, b) => a.tick - b.tick);

/** @param {Recording} recording @param {Step[]} steps @param {string} title @returns {string} Markdown */
export function storyOfSteps(recording, steps, title) {
  const actions = recording.samples.flatMap((sample) => sample.actions);
  const last = recording.samples[recording.samples.length - 1];
  const cards = steps.flatMap(({ tick, sentence }, index) => {
    const own = actions.filter((action) => action.tick <= tick && action.tick > (steps[index - 1]?.tick ?? -1));
    const script = codeBlock(own.map(({ tick, action }) => `${tick}.${action}`));
    const title = sentence.trim() || proposedSentence(recording, tick);
    const { summary } = recording.samples.find((sample) => sample.tick >= tick) ?? last;
    const marks = marksLineFor({ title, text: "" }, summary);
    return [`## ${escapeMarkdown(title)}`, script, `Wait: tick ${tick}`, escapeMarkdown(marks)];
  });
  const settings = recording.settings.replaceAll("&", " ").trim();
  // It has no blank lines, at which some Markdown parsers end the HTML around it in a list or a quote.
  return `${[`# ${escapeMarkdown(title)}`, `Settings: \`${settings}\``, ...cards].filter(Boolean).join("\n")}\n`;
}
