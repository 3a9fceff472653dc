/** The steps of a figure that is made from a run: which are proposed for a range, and the story that they become. */

import { codeBlock, escapeMarkdown } from "../editor/compose.js";
import { marksLineFor } from "../editor/marks-line.js";
import { durationText } from "../format.js";
import { eventsOf } from "./events.js";

/**
 * @typedef {import("./forms.js").Range} Range
 * @typedef {{ tick: number, sentence: string, proposed?: string }} Step sentence: empty until the author types one
 * @typedef {object} Recording a run, played ahead of the shown tick
 * @property {string} settings URL keys
 * @property {import("../editor/compose.js").Sample[]} samples from tick 0
 * @property {import("../types.js").Strip} strip
 * @property {import("../types.js").Moment[]} moments of `MOMENT_KINDS`
 * @property {Range} axis the ticks from which the author can choose
 */

export const STEPS_MAX = 12;
const PROPOSED_MAX = 6;
/** What gets a step in a range that the author chose, the most important first. */
const NOTABLE = ["violation", "fault", "start-view", "fault-end", "action", "truncation"];

/** @param {Recording} recording @param {Step} step @returns {string} what it says until the author types something */
export function proposedSentence(recording, { tick, proposed }) {
  if (proposed) return proposed;
  const events = eventsOf(recording);
  const latest = events.findLast((event) => event.tick <= tick);
  const event = events.find((event) => event.tick === latest?.tick);
  if (!event) return "The cluster started.";
  return event.tick === tick ? event.sentence : `${durationText(tick - event.tick)} earlier: ${event.sentence}`;
}

/** @param {Recording} recording @param {Range} range @param {Step[]} earlier those with a sentence stay @returns {Step[]} */
export function proposeSteps(recording, { from, to }, earlier) {
  const inside = eventsOf(recording).filter(({ tick }) => tick > from && tick < to);
  const ticks = NOTABLE.flatMap((kind) => inside.filter((event) => event.kind === kind)).slice(0, PROPOSED_MAX - 2);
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
    const title = sentence.trim() || proposedSentence(recording, steps[index]);
    const { summary } = recording.samples.find((sample) => sample.tick >= tick) ?? last;
    const marks = marksLineFor({ title, text: "" }, summary);
    return [`## ${escapeMarkdown(title)}`, script, `Wait: tick ${tick}`, escapeMarkdown(marks)];
  });
  const settings = recording.settings.replaceAll("&", " ").trim();
  // It has no blank lines, at which some Markdown parsers end the HTML around it in a list or a quote.
  return `${[`# ${escapeMarkdown(title)}`, `Settings: \`${settings}\``, ...cards].filter(Boolean).join("\n")}\n`;
}
