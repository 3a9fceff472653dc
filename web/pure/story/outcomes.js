/** The text of a story's outcome. The engine chooses the outcome and the values of its placeholders. */

import { listText } from "../format.js";
import { mergeMarks } from "./marks.js";

/** @typedef {import("../types.js").StoryQuestion} StoryQuestion */
/**
 * @typedef {object} RunQueries what an outcome needs to know about its run
 * @property {() => import("../types.js").AccountLine[]} account
 * @property {(since: number) => import("../types.js").FaultSpan[]} faultHistory
 */

/** How long an outcome may take to follow the reader's action. `workload-fuzz story` looks as far ahead. */
export const OUTCOME_TICKS = 2000;

/** These match a verb of a script, or a key of a URL. */
const IGNORES_FSYNC = /(?<![a-z])(lie|ignore-fsync)[.=]/;
const DAMAGES_DISK = /(?<![a-z])(wipe|corrupt[a-z-]*|punch|erase|misdirect|rot)[.=]/;

/**
 * @param {import("../types.js").Telling} telling
 * @param {number} card
 * @returns {StoryQuestion | undefined} the card's outcomes, if it waits for the reader
 */
export function questionAt({ questions }, card) {
  return questions.find((question) => question.card === card);
}

/** @param {StoryQuestion | undefined} question @returns {boolean} whether it leads through outcomes that pause */
export const isWalkthrough = (question) => question?.outcomes.some(({ pauses }) => pauses) ?? false;

/**
 * @param {import("../types.js").Telling} story
 * @param {number} card
 * @returns {number[]} the indexes of its outcomes that pause, except those that ask for the card's own action again
 */
export function stagesOf(story, card) {
  const asked = story.cards[card - 1]?.invites[0]?.act;
  return (questionAt(story, card)?.outcomes ?? []).flatMap(({ pauses, invites }, index) => {
    const asksAgain = asked !== undefined && invites[0]?.act.endsWith(asked);
    return pauses && !asksAgain ? [index] : [];
  });
}

/**
 * @param {import("../types.js").Telling | null | undefined} story
 * @param {{ number: number, isWaiting: boolean, outcome: import("../types.js").StoryOutcome | null } | undefined} told
 * @returns {string | undefined} the actions of the first button of a card or outcome that waits for the reader
 */
export function askedAction(story, told) {
  if (told?.isWaiting) return story?.cards[told.number - 1]?.invites[0]?.act;
  return told?.outcome?.pauses ? told.outcome.invites[0]?.act : undefined;
}

/**
 * @param {StoryQuestion} question
 * @param {import("../types.js").ChosenOutcome} chosen
 * @returns {import("../types.js").StoryOutcome} that outcome, with its placeholders replaced
 */
export function fillOutcome({ outcomes }, { index, values, marks }) {
  const known = new Map(values);
  /** A value that starts a paragraph gets a capital. @param {string} text */
  const fill = (text, startsParagraph = true) =>
    text.replace(/\{(\w+)\}/g, (placeholder, name, offset) => {
      const value = known.get(name) ?? placeholder;
      return (offset === 0 ? startsParagraph : text[offset - 1] === "\n") ? value[0].toUpperCase() + value.slice(1) : value;
    });
  const outcome = outcomes[index];
  const formatted = outcome.formatted.map(({ card, spans }) => ({ card, spans: spans.map((span, at) => ({ ...span, text: fill(span.text, at === 0) })) }));
  const marked = withValues(outcome.marked, marks);
  return { ...outcome, title: fill(outcome.title), text: fill(outcome.text), formatted, marked };
}

/**
 * @param {import("../engine-types.js").MarkedCard} marked
 * @param {import("../types.js").ChosenOutcome["marks"]} values
 * @param {string[]} placeholders those whose values are added to its marks, if it names any
 */
function withValues(marked, values, placeholders = marked.marks?.placeholders ?? []) {
  if (!marked.marks) return marked;
  const byName = new Map(values);
  return { ...marked, marks: mergeMarks(...placeholders.map((name) => byName.get(name)), marked.marks) };
}

/**
 * An author explains an outcome by the protocol's guarantees. Once the reader has removed one, only the title is still known to be true, so
 * the text gives way to the facts. An outcome about a loss or about `{damage}` was written for such a run, and keeps its text.
 * @param {import("../types.js").Telling} telling
 * @param {StoryQuestion} question
 * @param {import("../types.js").ChosenOutcome} chosen
 * @param {import("../types.js").Frame} frame
 * @param {RunQueries} run at that frame
 * @returns {import("../types.js").StoryOutcome} the outcome as the page and clips show it
 */
export function shownOutcome(telling, question, chosen, frame, run) {
  const outcome = fillOutcome(question, chosen);
  const expectsDamage = isLoss(question, chosen) || termsOf(question, chosen).includes("{damage}");
  const removal = expectsDamage ? null : removalText(telling, frame, run);
  if (removal === null) return outcome;
  const copies = chosen.values.some(([name]) => name === "copies") ? "{write} is on {copies}. " : "";
  const text = `${copies}${removal}, so the usual guarantees may not hold.`;
  const marked = withValues(outcome.marked, chosen.marks, copies ? ["write", "copies"] : []);
  const filled = fillOutcome({ ...question, outcomes: [{ ...outcome, text }] }, { ...chosen, index: 0 });
  return { ...outcome, marked, text: filled.text };
}

/**
 * What the story's own settings, script or buttons do is not counted, since its author wrote for that. Nor are unsafe quorums: no action
 * changes them, and a URL with other quorums has no cards.
 * @param {import("../types.js").Telling} telling
 * @param {import("../types.js").Frame} frame
 * @param {RunQueries} run
 * @returns {string | null} a clause that says what has removed a guarantee; null if nothing has
 */
function removalText({ link, cards, questions }, frame, run) {
  const buttons = [...cards, ...questions.flatMap(({ outcomes }) => outcomes)].flatMap(({ invites }) => invites);
  const own = [link, ...buttons.map(({ act }) => act)].join(" ");
  const rules = frame.mutations.filter(({ id, on, hits }) => (on || hits > 0) && !own.includes(id)).map(({ id }) => id);
  if (rules.length > 0) return `You disabled ${rules.length === 1 ? "rule" : "rules"} ${listText(rules)}`;
  // The account reports an ignored fsync only once a crash has lost a write.
  const hasIgnoredFsync = run.faultHistory(0).some(({ kind }) => kind === "ignored-fsync");
  if (hasIgnoredFsync && !IGNORES_FSYNC.test(own)) return "A disk was set to ignore fsync";
  if (hasIgnoredFsync || DAMAGES_DISK.test(own)) return null;
  return run.account().some((line) => line.is_outside_model) ? "The disk damage is outside the fault model" : null;
}

/** @param {StoryQuestion} question @param {import("../types.js").ChosenOutcome} chosen @returns {string[]} its conditions and placeholders */
const termsOf = ({ conditions }, { index }) => conditions.split(" ")[index].split("_");

/**
 * @param {StoryQuestion} question
 * @param {import("../types.js").ChosenOutcome} chosen
 * @returns {boolean} whether that outcome requires a lost write
 */
export function isLoss(question, chosen) {
  return termsOf(question, chosen).includes("lost-write");
}

/** Whether that outcome requires a write that survived a view change. @type {typeof isLoss} */
export const isSurvival = (question, chosen) => termsOf(question, chosen).includes("surviving-write");

/**
 * @param {import("../types.js").StoryCard["invites"]} buttons of a card that waits for the reader
 * @returns {boolean} whether they all perform the same action, so that choosing one is a prediction of its outcome
 */
export function isPrediction(buttons) {
  return buttons.length > 1 && buttons.every(({ act }) => act === buttons[0].act);
}
