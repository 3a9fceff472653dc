/** Lays out the engine's What happened as the cards of a story. */

import { capitalised } from "../format.js";
import { countWords } from "../story/playback.js";
import { sentencesOf, withoutFullStop } from "./generated.js";

/**
 * @import { NarratedSentence, NarratedStep } from "../engine-types.js"
 * @import { WhatHappened } from "../types.js"
 * @typedef {{ tick: number, words: string }} DescribedAction
 * @typedef {object} Followed what a card's picture follows, even if its words say "it"
 * @property {string[]} writes
 * @property {number[]} ops
 * @property {string[]} [nodes] in place of those that its words name
 * @typedef {object} Card
 * @property {number} tick
 * @property {string} title
 * @property {string} text
 * @property {boolean} [opensInTitle] its title is its first sentence, and not a label
 * @property {number | null} group null if any group would do
 * @property {Followed} followed
 * @property {boolean} isOptional left out if the story would be too long
 * @typedef {object} Passage sentences that share as few cards as possible
 * @property {{ text: string, until: number }[]} sentences
 * @property {string} [title] of its first card. By default its first sentence, if that is short
 */

/** The story parser's limit on the words of a card. */
export const WORDS_MAX = 30;
const TITLE_WORDS_MAX = 16;
/** A story may also get a closing card. */
const CARDS_MAX = 23;
/** Of the actions of one tick. */
const ACTIONS_NAMED = 3;

/** @type {Followed} */
const NOTHING = { writes: [], ops: [] };
/** Those who wait are often not named, and must not be dimmed. @type {Followed} */
const EVERYONE = { ...NOTHING, nodes: [] };
/** @type {NarratedSentence["kind"][]} */
const CLUSTER_KINDS = ["fault", "fault-end", "operation", "vote", "catch-up", "summary"];
/** Other writes than the run's subject can do without these. @type {NarratedSentence["kind"][]} */
const DETAIL_KINDS = ["prepare", "replicate", "commit"];

/** @param {number} tick */
export const timeTitle = (tick) => `At ${tick / 100} s`;

/**
 * @param {WhatHappened[]} answers about the whole run, and then about its other writes
 * @param {DescribedAction[]} actions
 * @param {(sentence: string) => boolean} [isWanted]
 * @returns {Card[]} in order of time. Every tick with an action has one, unless a step tells of that tick
 */
export function cardsOf(answers, actions, isWanted = () => true) {
  /** @type {NarratedSentence[]} */
  const told = [];
  const ofSteps = answers.flatMap((answer, index) => {
    const isMain = index === 0;
    const earlier = [...told];
    const isNew = (/** @type {NarratedSentence} */ sentence) =>
      isMain || (sentence.kind !== "summary" && !earlier.some((other) => isSameEvent(sentence, other)));
    return answer.steps.flatMap((step) => {
      const sentences = step.sentences.filter(isNew);
      told.push(...sentences);
      const waits = isMain ? step.waits.map((text, place) => waitPassage(text, step.wait_ends[place])) : [];
      const isDetail = !isMain && sentences.every(({ kind }) => DETAIL_KINDS.includes(kind));
      const isOfCluster = sentences.every(({ kind }) => CLUSTER_KINDS.includes(kind));
      const followed = isOfCluster ? NOTHING : followedIn(answer, step);
      const { group } = answer;
      return [
        ...layOut(waits, isWanted).map((card) => ({ ...card, group, followed: EVERYONE, isOptional: false })),
        ...layOut(stepPassages(sentences, answer), isWanted).map((card) => {
          return { ...card, group, followed, isOptional: isDetail };
        }),
      ];
    });
  });
  const ofActions = layOut(untoldActions(actions, told, answers[0]), isWanted);
  const optional = ofActions.map((card) => ({ ...card, group: null, followed: NOTHING, isOptional: true }));
  return [...optional, ...ofSteps].sort((a, b) => a.tick - b.tick);
}

/** @param {NarratedSentence} a @param {NarratedSentence} b */
function isSameEvent(a, b) {
  if (a.kind !== b.kind) return false;
  return a.events.some((event) => b.events.includes(event)) || (a.tick === b.tick && a.text === b.text);
}

/** Its picture shows the last tick of the wait, before what ended it. @param {string} text @param {number} end */
const waitPassage = (text, end) => ({ title: "Waiting", sentences: [{ text, until: Math.max(end - 1, 1) }] });

/**
 * @param {NarratedSentence[]} sentences
 * @param {WhatHappened} answer
 * @returns {Passage[]} a harm begins a card of its own
 */
function stepPassages(sentences, { is_harm, headline }) {
  const harm = is_harm ? sentences.findIndex(({ kind }) => kind === "harm") : -1;
  if (harm < 0) return [{ sentences }];
  const until = Math.max(...sentences.slice(0, harm + 1).map((sentence) => sentence.until));
  const rest = sentences.slice(harm).map((sentence) => ({ ...sentence, until: Math.max(until, sentence.until) }));
  return [{ sentences: sentences.slice(0, harm) }, { title: headline, sentences: rest }];
}

/** @param {WhatHappened} answer @param {NarratedStep} step @returns {Followed} */
function followedIn({ steps }, step) {
  /** @param {NarratedStep} step */
  const entriesOf = ({ cells }) => cells.flatMap(({ entry }) => (entry && !entry.is_rival ? [entry] : []));
  const typed = steps.flatMap(entriesOf).find((entry) => entry.is_typed);
  if (typed) return { writes: [typed.label], ops: [] };
  const [entry] = entriesOf(step);
  return entry ? { writes: [], ops: [entry.op] } : NOTHING;
}

/**
 * @param {DescribedAction[]} actions
 * @param {NarratedSentence[]} told
 * @param {WhatHappened} answer
 * @returns {Passage[]} the engine's sentences for folded faults, and otherwise its descriptions of the actions
 */
function untoldActions(actions, told, { folded }) {
  const toldTicks = new Set(told.filter(({ kind }) => kind !== "summary").map(({ tick }) => tick));
  const ticks = new Set(actions.map(({ tick }) => tick).filter((tick) => !toldTicks.has(tick)));
  return [...ticks].map((until) => {
    const described = actions.filter(({ tick }) => tick === until).map(({ words }) => `${capitalised(words)}.`);
    const faults = folded.filter(({ tick }) => tick === until).map(({ text }) => text);
    const texts = faults.length >= described.length ? faults : described;
    return { sentences: texts.slice(0, ACTIONS_NAMED).map((text) => ({ text, until })) };
  });
}

/**
 * @param {Passage[]} passages
 * @param {(sentence: string) => boolean} isWanted
 * @returns {Pick<Card, "tick" | "title" | "text" | "opensInTitle">[]} each at the tick of its last event
 */
function layOut(passages, isWanted) {
  return passages.flatMap(({ title, sentences }) => {
    /** @type {{ tick: number, title: string | undefined, text: string, opensInTitle?: boolean }[]} */
    const cards = [];
    const pieces = sentences.flatMap(({ text, until }) => {
      return sentencesOf(text)
        .flatMap(splitLong)
        .map((piece) => ({ piece, until }));
    });
    for (const { piece, until } of pieces.filter(({ piece }) => isWanted(piece))) {
      const last = cards.at(-1);
      const tick = Math.max(until, last?.tick ?? 1);
      const text = `${last?.text ?? ""} ${piece}`.trim();
      const label = last ? undefined : title;
      const isTitle = label === undefined && countWords(piece) <= TITLE_WORDS_MAX && !piece.startsWith("…");
      if (last && countWords(text) <= WORDS_MAX && !piece.endsWith("…")) Object.assign(last, { tick, text });
      else if (isTitle) cards.push({ tick, title: withoutFullStop(piece), text: "", opensInTitle: true });
      else cards.push({ tick, title: label, text: piece });
    }
    return cards.map((card) => ({ ...card, title: card.title ?? timeTitle(card.tick) }));
  });
}

/** @param {string} sentence @returns {string[]} pieces that each fit on a card, split after a clause if possible */
function splitLong(sentence) {
  if (countWords(sentence) <= WORDS_MAX) return [sentence];
  const words = sentence.split(" ");
  const heads = words.slice(1).map((_, index) => words.slice(0, index + 1).join(" "));
  const fitting = heads.filter((head) => countWords(head) <= WORDS_MAX);
  const head = fitting.findLast((each) => /[,;:]$/.test(each)) ?? fitting.at(-1);
  if (!head) return [sentence];
  return [`${head}…`, ...splitLong(`…${sentence.slice(head.length + 1)}`)];
}

/**
 * Drops optional cards, from where they are densest, until the story is short enough to read.
 * @param {Card[]} cards
 * @returns {Card[]} with the last one, which ends the script
 */
export function thinOut(cards) {
  const kept = [...cards];
  while (kept.length > CARDS_MAX) {
    const costs = kept.slice(0, -1).map(({ isOptional }, index) => {
      return isOptional ? kept[index + 1].tick - (kept[index - 1]?.tick ?? 0) : Number.POSITIVE_INFINITY;
    });
    const cheapest = Math.min(...costs);
    if (cheapest === Number.POSITIVE_INFINITY) break;
    kept.splice(costs.indexOf(cheapest), 1);
  }
  return kept;
}

/** @param {WhatHappened} answer @returns {{ title: string, text: string }} a story's title and summary */
export const coverOf = ({ headline, setup }) => ({ title: headline, text: setup.join(" ") });

/** @param {WhatHappened} answer @returns {Card} for the end of a run that has no step there */
export function closingCard({ headline, until, group }) {
  return { tick: until, title: headline, text: "", group, followed: NOTHING, isOptional: false };
}
