/** Story timing: the card shown at a tick, its reading time, and the playback speed until the next one. */

import { isInCourse } from "./course.js";
import { chosenKeys } from "./input.js";
import { plantedBugOf } from "./library.js";
import { mergeLink, runOf, valueIn } from "../link.js";
import { subjectIn } from "./marks.js";
import { questionAt } from "./outcomes.js";
import { isPictureCue } from "./picture-cue.js";
import { STORY_BYTES_MAX } from "./url.js";

/** @typedef {import("../types.js").Telling} Telling */
/** @typedef {import("../types.js").StoryCard} StoryCard */
/** @typedef {import("../types.js").StoryEntry} StoryEntry */

const WORDS_PER_SECOND = 3;
/** Minimum time that a card stays on screen. */
const READ_MS_MIN = 2000;
/** Extra time to think about a quiz card. */
const THINK_MS = 10_000;
/** The time constant, in seconds, with which playback speeds up and slows down between cards. */
const EASE_SECONDS = 1.2;

/**
 * @param {Telling} telling
 * @returns {StoryCard[]} its cards, preceded by a cover card with the title
 */
export function cardsOf({ name, title, hook, cards, rules, isBrokenRun, tags }) {
  const cover = isBrokenRun && !plantedBugOf({ tags }) ? brokenTitle(name, rules) : title;
  return [{ line: 1, title: cover, text: hook, answers: [], invites: [], after_actions: 0 }, ...cards];
}

/** A lesson shows no ids. @param {string | null} name of a story @param {string[]} rules */
function brokenTitle(name, rules) {
  if (isInCourse({ name })) return "Now with the bug";
  return `With ${rules.length === 1 ? "rule" : "rules"} ${rules.join(" and ")} disabled`;
}

/** @typedef {{ step: string, title: string, told: { number: number } }} CaptionPlace */

/** @param {CaptionPlace} caption */
const isBetweenCards = ({ step, title }) => step === "way" && title === "";

/**
 * A card describes the motion that leads to it, unless the card before says `Pause: no`.
 * @param {CaptionPlace} caption
 * @param {Telling | null | undefined} story
 * @returns {number} the card whose words and subject are shown
 */
export function narratingCard(caption, story) {
  const { number } = caption.told;
  if (!story || !isBetweenCards(caption) || number >= story.cards.length) return number;
  return playsThrough(story, number) ? number : number + 1;
}

/**
 * @param {CaptionPlace} caption
 * @param {Telling | null | undefined} story
 * @returns {StoryCard | undefined} the narrating card, while the run is between two cards
 */
export function cardInMotion(caption, story) {
  return story && isBetweenCards(caption) ? cardsOf(story)[narratingCard(caption, story)] : undefined;
}

/** @param {{ step: string }} caption @returns {boolean} whether no card follows */
export const hasStoryEnded = ({ step }) => ["end", "over", "stuck"].includes(step);

/**
 * @param {StoryEntry} story
 * @returns {string} the story's run with its rules disabled
 */
export function brokenLink({ link, rules }) {
  return mergeLink(link, { mutations: [...new Set([...mutationsIn(link), ...rules])].join("-") });
}

/** @param {string} link */
const mutationsIn = (link) => valueIn(link, "mutations")?.split("-") ?? [];

/**
 * @param {Telling} telling
 * @param {string} link the link of the story's run
 * @returns {Telling} the story with the cards of its "Break it" section, if it has one and the run disables exactly the story's rules
 */
export function narrationFor(telling, link) {
  if (!telling.broken || !isWithoutRules(telling, link)) return telling;
  const { staging, ...content } = telling.broken;
  const [wanted, found] = [brokenLink(telling), link].map((each) => mutationsIn(each).sort().join());
  return wanted === found ? { ...telling, ...content, ...staging, alternatives: [], isBrokenRun: true } : telling;
}

/**
 * @param {Telling} telling
 * @param {"speed" | "group"} kind
 * @param {number} card
 * @returns {string | null} the value of the last `kind` directive, such as `Speed:`, at or before that card
 */
export function playbackSetting({ playback }, kind, card) {
  const value = playback.findLast((cue) => cue.setting.kind === kind && cue.card <= card)?.setting.value;
  return typeof value === "string" ? value : null;
}

/**
 * @param {Telling | null | undefined} story
 * @param {number} card
 * @returns {Omit<import("../engine-types.js").MarkedCard, "card">} its `Subject:`, `Marks:`, `Decider:` and `Write:` lines
 */
export function markedAt(story, card) {
  // An answer's first card also has the lines below its "If chosen:" heading.
  return Object.assign({}, ...(story?.marked ?? []).filter((each) => each.card === card));
}

/** A story with a decision or a `Button:` shows one plain picture at a time. @param {Telling | null | undefined} story */
export const isReaderLed = (story) => Boolean(story?.alternatives?.length || story?.marked?.some(({ button }) => button));

/** @param {Telling | null | undefined} story @param {number} card */
export const subjectAt = (story, card) => subjectIn(markedAt(story, card));

/**
 * @param {Telling | null | undefined} story
 * @param {number} card
 * @param {import("../types.js").StoryOutcome | null} [outcome] that is shown in its place
 * @returns {import("../focus/types.js").Cue | undefined} if it has a `Subject:`. The cover is drawn like the first card
 */
export function cueAt(story, card, outcome) {
  const subject = outcome ? subjectIn(outcome.marked) : undefined;
  return story && (subject || markedAt(story, card || 1).subject) ? { story, card, subject } : undefined;
}

/**
 * @param {Telling | null | undefined} story
 * @param {number} card
 * @returns {number} the last card up to this one whose answers change the run; -1 if none
 */
export function decisionAt(story, card) {
  return Math.max(-1, ...(story?.alternatives ?? []).map((each) => each.card).filter((each) => each <= card));
}

/**
 * @param {Telling} telling
 * @param {number} card
 * @returns {boolean} whether it says `Pause: no`; a quiz or a rule to write always pauses, and so does the last card unless it waits for the reader
 */
export function playsThrough(telling, card) {
  const { playback, cards } = telling;
  if (markedAt(telling, card).write) return false;
  const cue = playback.findLast((each) => each.setting.kind === "pause" && each.card === card);
  return cue?.setting.value === false && (card < cards.length || questionAt(telling, card) !== undefined) && cards[card - 1]?.answers.length === 0;
}

/**
 * @param {StoryCard} card
 * @returns {number} the estimated reading time in milliseconds
 */
export function readingMs({ title, text, answers }) {
  const words = countWords([title, text, ...answers.map((answer) => answer.text)].join(" "));
  const ms = (words / WORDS_PER_SECOND) * 1000;
  return answers.length > 0 ? ms + THINK_MS : Math.max(READ_MS_MIN, ms);
}

/**
 * Scripts without spaces (Han, kana, Thai and its neighbours) count by character, with the story parser's weights.
 * @param {string} text
 */
export function countWords(text) {
  const weigh = (/** @type {string} */ word) => {
    const count = (/** @type {RegExp} */ script) => word.match(script)?.length ?? 0;
    return count(/[\u3400-\u9fff\u{20000}-\u{3ffff}]/gu) / 2 + count(/[\u3040-\u30ff]/g) / 3 + count(/[\u0e00-\u109f\u1780-\u17ff]/g) / 6;
  };
  return Math.ceil(
    text
      .split(/\s+/)
      .filter(Boolean)
      .reduce((sum, word) => sum + Math.max(1, weigh(word)), 0),
  );
}

/**
 * @param {number[]} ticks the tick of each card, as far as known
 * @param {number} tick
 * @returns {{ standing: number[], before: number }} the cards at exactly this tick, and the last card at or before it
 */
export function cardsAt(ticks, tick) {
  const standing = ticks.flatMap((at, index) => (at === tick ? [index] : []));
  return { standing, before: ticks.findLastIndex((at) => at <= tick) };
}

/**
 * Plays slowly near a card, because it describes what has just happened, and faster in between.
 * @param {number} pace ticks per second at a card
 * @param {number} ticksSince ticks since the last card
 * @param {number} left ticks until the next one
 * @returns {number} ticks per second
 */
export function paceBetween(pace, ticksSince, left) {
  return pace + Math.max(0, Math.min(ticksSince, left)) / EASE_SECONDS;
}

/**
 * @param {string} text
 * @returns {boolean} whether it has a Markdown heading or front matter, and so is worth loading the parser for
 */
export function isTitled(text) {
  return /^[\uFEFF \t>]*(?:#\s|##|<h[12]|(?:=+|-{3,}|\+{3})[ \t]*$)/m.test(text.slice(0, STORY_BYTES_MAX));
}

/**
 * @param {Telling} telling
 * @param {string} link
 * @returns {boolean} whether the link is the story's run, ignoring user actions, inputs and disabled rules
 */
export function isOfStory(telling, link) {
  const inputs = Object.fromEntries(chosenKeys(telling, link).map((key) => [key, null]));
  const bare = (/** @type {string} */ each) => runOf(mergeLink(each, { ...inputs, act: null, mutations: null }));
  return bare(telling.link) === bare(link);
}

/**
 * @param {Telling} telling
 * @param {string} link the link of the story's run
 * @returns {boolean} whether the link disables different rules than the story does
 */
export function isWithoutRules(telling, link) {
  return valueIn(link, "mutations") !== valueIn(telling.link, "mutations");
}

/**
 * @param {Telling | null | undefined} story
 * @param {string} [link] of its run. With other rules, no card chooses a picture
 * @returns {boolean} whether it opens in the Tasks level, which it does not if its cards choose their pictures
 */
export function isAboutExecutor(story, link) {
  if (!story?.tags.includes("executor")) return false;
  return !story.cues.some(isPictureCue) || (!story.isBrokenRun && isWithoutRules(story, link ?? story.link));
}
