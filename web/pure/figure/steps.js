/** The steps of a figure that is made from a run: which are proposed for a range, and the story that they become. */

import { codeBlock, escapeMarkdown } from "../editor/compose.js";
import { marksLine } from "../editor/marks-line.js";
import { durationText } from "../format.js";
import { shownGroup } from "../groups.js";
import { mergeMarks } from "../story/marks.js";
import { marksInText } from "../story/prose-marks.js";
import { MOMENT_KINDS, NOTABLE_KINDS, ROUTINE_KINDS, statementsOf, subjectPrepares, subjectWord } from "./statements.js";

/**
 * @import { Moment, Strip, WhatHappened, WriteFrame } from "../types.js"
 * @import { Marks } from "../story/marks.js"
 * @import { Range } from "./forms.js"
 * @typedef {{ tick: number, sentence: string, proposed?: string, picture?: import("./card-lines.js").PictureLines }} Step
 *   sentence: empty until the author changes the proposed one; picture: that of a card, in the cluster's place
 * @typedef {object} Recording a run, played ahead of the shown tick
 * @property {string} settings URL keys
 * @property {{ tick: number, action: string }[]} actions from tick 0
 * @property {WhatHappened} answer the engine's
 * @property {WhatHappened} happened the same, but without steps if it is about another group than the drawn one
 * @property {string} group the drawn one
 * @property {Strip} strip
 * @property {Moment[]} moments of `MOMENT_KINDS`, in order
 * @property {WriteFrame[]} writes the script's and the user's
 * @property {Moment[]} write the Prepare of a write before the latest fault, and the fsyncs after it; may be empty
 * @property {Range} axis the ticks from which the author can choose
 */

export const STEPS_MAX = 16;
const PROPOSED_MAX = 10;
/** For this long, an event says more about a tick than the routine moments after it. */
const RECENT_TICKS = 30;

/** @param {Recording} recording @returns {{ tick: number, text: string }[]} one for each tick, in order */
function narrated({ happened }) {
  const told = [...statementsOf(happened), ...happened.folded];
  const ticks = [...new Set(told.map(({ tick }) => tick))].sort((a, b) => a - b);
  return ticks.map((tick) => ({ tick, text: told.flatMap((it) => (it.tick === tick ? it.text : [])).join(" ") }));
}

/** @param {Moment[]} moments @param {number} tick @returns {Moment | undefined} the most important of the latest */
function latestMoment(moments, tick) {
  const latest = moments.findLast((moment) => moment.tick <= tick);
  const peers = moments.filter((moment) => moment.tick === latest?.tick);
  return peers.sort((a, b) => MOMENT_KINDS.indexOf(a.kind) - MOMENT_KINDS.indexOf(b.kind))[0];
}

/** @param {Recording} recording @param {Step} step @returns {string} what it says until the author types something */
export function proposedSentence(recording, { tick, proposed }) {
  if (proposed) return proposed;
  const { moments, happened } = recording;
  const told = narrated(recording).findLast((it) => it.tick <= tick);
  const rare = moments.filter(({ kind, word }) => word !== null || !ROUTINE_KINDS.includes(kind));
  /** @param {typeof told} a wins a tie @param {typeof told} b */
  const later = (a, b) => (b && b.tick > (a?.tick ?? -1) ? b : a);
  const main = later(told, latestMoment(rare, tick));
  const event = main && tick - main.tick <= RECENT_TICKS ? main : later(main, latestMoment(moments, tick));
  if (!event) return happened.setup.join(" ");
  return event.tick === tick ? event.text : `${durationText(tick - event.tick)} earlier: ${event.text}`;
}

/** @param {Recording} recording @param {Range} range @param {Step[]} earlier those with a sentence stay @returns {Step[]} */
export function proposeSteps(recording, { from, to }, earlier) {
  const { happened, moments } = recording;
  const ticksInside = (/** @type {{ tick: number }[]} */ events) => {
    return events.flatMap(({ tick }) => (tick > from && tick < to ? tick : []));
  };
  const told = ticksInside([...statementsOf(happened), ...happened.folded]);
  const notable = ticksInside(NOTABLE_KINDS.flatMap((kind) => moments.filter((moment) => moment.kind === kind)));
  const untold = notable.filter((tick) => told.every((other) => Math.abs(other - tick) > RECENT_TICKS));
  // The engine's own steps come first, so that a crowded range keeps its outcome.
  const ticks = [...new Set([from, to, ...ticksInside(happened.steps), ...told, ...untold])].slice(0, PROPOSED_MAX);
  const typed = earlier.filter(({ sentence }) => sentence !== "");
  return ordered([...typed, ...ticks.map((tick) => ({ tick, sentence: "" }))].slice(0, STEPS_MAX));
}

/** @param {Step[]} steps @returns {Step[]} by tick. Of those without a sentence, none shares its tick with another */
export const ordered = (steps) =>
  steps.filter(({ tick, sentence }, index) => sentence !== "" || steps.findIndex((other) => other.tick === tick) === index).sort((a, b) => a.tick - b.tick);

/** @param {Recording} recording @param {Step[]} steps @returns {boolean} whether they overlap the followed request */
function followsSubject({ happened: { request } }, steps) {
  return request !== null && steps[0].tick <= request.until && steps[steps.length - 1].tick >= request.from;
}

/**
 * @param {Recording} recording
 * @param {Marks} named what the step's sentence names
 * @param {number} tick
 * @param {string} view
 * @returns {Marks} with the followed request, so that the picture keeps to it
 */
function withSubject(recording, named, tick, view) {
  const word = subjectWord(recording);
  const prepares = subjectPrepares(recording);
  const ops = prepares.flatMap((prepare) => (prepare.tick <= tick ? (prepare.op ?? []) : []));
  const op = ops.at(-1) ?? (view === "executor" ? prepares.at(0)?.op : undefined);
  const marks = mergeMarks({ writes: word === null ? [] : [word], ops: op ? [op] : [] }, named);
  // Given a write's text, the cluster follows its oldest entry, which a retry has replaced.
  return view === "cluster" && new Set(ops).size > 1 ? { ...marks, writes: [] } : marks;
}

/** @param {Recording} recording @param {Step[]} steps @param {string} title @returns {string} Markdown */
export function storyOfSteps(recording, steps, title, view = "cluster") {
  const { actions, writes } = recording;
  const words = writes.flatMap(({ text }) => text ?? []);
  const waits = statementsOf(recording.happened).filter(({ kind }) => kind === "wait");
  const hasSubject = followsSubject(recording, steps);
  const cards = steps.flatMap(({ tick, sentence, picture }, index) => {
    const own = actions.filter((action) => action.tick <= tick && action.tick > (steps[index - 1]?.tick ?? -1));
    const script = codeBlock(own.map(({ tick, action }) => `${tick}.${action}`));
    const title = sentence.trim() || proposedSentence(recording, steps[index]);
    // A wait is spent by the replicas that its line does not name, so it must not dim them.
    const isWait = waits.some(({ text }) => title.includes(text));
    const named = { ...marksInText(title, words), ...(isWait && { nodes: [] }) };
    const marks = hasSubject ? withSubject(recording, named, tick, view) : named;
    // The attribute `group` cannot choose a topic partition that the run has yet to create.
    const group = index === 0 && shownGroup(recording.group) ? `Group: ${recording.group}` : "";
    // A `Show:` line lasts until the next one.
    const lines = picture?.lines ?? [...(steps[index - 1]?.picture ? ["Show: cluster"] : []), marksLine(marks)];
    return [`## ${escapeMarkdown(title)}`, script, `Wait: tick ${tick}`, ...lines.map(escapeMarkdown), group];
  });
  const settings = recording.settings.replaceAll("&", " ").trim();
  const tags = steps.find(({ picture }) => picture)?.picture?.tags.join(", ");
  // It has no blank lines, at which some Markdown parsers end the HTML around it in a list or a quote.
  return `${[`# ${escapeMarkdown(title)}`, tags && `Tags: ${escapeMarkdown(tags)}`, `Settings: \`${settings}\``, ...cards].filter(Boolean).join("\n")}\n`;
}
