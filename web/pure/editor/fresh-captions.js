/** Update captions: replaces a story's stale statements with what the engine now tells, and keeps the author's. */

import { capitalised } from "../format.js";
import { marksAt } from "../story/card-marks.js";
import { countWords, markedAt } from "../story/playback.js";
import { cardsOf, closingCard, coverOf, timeTitle, WORDS_MAX } from "./cards.js";
import { escapeMarkdown, generatedFor, markdownOfCard, section } from "./compose.js";
import { generatedIn, hashOf, sentencesOf, statementsOf, withGenerated } from "./generated.js";
import { marksLine, marksLineFor } from "./marks-line.js";

/**
 * @import { Telling, WhatHappened } from "../types.js"
 * @import { Card } from "./cards.js"
 * @import { Observation, StaleCaption } from "./stale-captions.js"
 * @typedef {{ title: string, text: string }} Caption
 */

/**
 * A stale card that the author has not touched gives way to the engine's cards of that time. In any other, only the
 * stale statements change.
 * @param {Telling} story
 * @param {number[]} ticks of the cover and each card
 * @param {Observation[]} observed likewise
 * @param {StaleCaption[]} stale
 * @param {WhatHappened[]} answers
 * @returns {string} Markdown
 */
export function refreshCaptions(story, ticks, observed, stale, answers) {
  const generated = generatedIn(story);
  const { parts, rest } = splitAtCards(story);
  const staleAt = (/** @type {number} */ card) => stale.find((each) => each.card === card);
  const isGenerated = (/** @type {string} */ text) => generated.hashes.has(hashOf(text));
  /** @param {number} card */
  const isReplaced = (card) => staleAt(card) && isUntouched(story, card, parts[card], isGenerated);
  const kept = story.cards.map((_, index) => index + 1).filter((card) => !isReplaced(card));
  const said = new Set(kept.flatMap((card) => soundStatements(story.cards[card - 1], staleAt(card))).map(hashOf));
  const actions = [...new Set(observed.flatMap((each) => each.actions ?? []))];
  const fresh = cardsOf(answers, actions, (sentence) => !said.has(hashOf(sentence)));

  /** @type {string[]} */
  const added = [];
  /**
   * @param {number} previous a kept card
   * @param {number} next another, or one past the last
   * @param {number} before a tick
   */
  const cardsBetween = (previous, next, before) => {
    const isDisturbed = stale.some(({ card }) => card >= Math.max(previous, 1) && card <= next);
    if (!isDisturbed || generated.hashes.size === 0) return "";
    const cards = fresh.filter(({ tick }) => tick > ticks[previous] && tick < before);
    if (kept.length === 0 && cards.length === 0) cards.push(closingCard(answers[0]));
    added.push(...cards.flatMap(generatedFor));
    return cards.map((card) => `${section({ ...markdownOfCard(card), tick: card.tick }, [])}\n\n`).join("");
  };

  const cover = coverOf(answers[0]);
  const staleCover = staleAt(0);
  const coverText = sentencesOf(cover.text).filter((sentence) => !story.hook.includes(sentence));
  const header = staleCover ? rewrite(parts[0], staleCover, { ...cover, text: coverText.join(" ") }) : parts[0];
  if (staleCover) added.push(...statementsOf(cover));

  const sections = kept.map((card, place) => {
    const [previous, found, own] = [kept[place - 1] ?? 0, staleAt(card), observed[card].actions ?? []];
    // A card that is inserted has no actions, so it must come before those of the next.
    const firstTick = own[0]?.tick ?? ticks[card];
    const inserted = cardsBetween(previous, card, firstTick);
    if (!found) return inserted + parts[card];
    const from = generated.hashes.size > 0 ? firstTick : ticks[previous] + 1;
    const match = fresh.findLast(({ tick }) => tick >= from && tick <= ticks[card]);
    const fallback = own.length > 0 ? capitalised(own[0].words) : timeTitle(ticks[card]);
    const { markdown, statements } = refreshCard(story, parts[card], found, match, fallback, isGenerated);
    added.push(...statements);
    return inserted + markdown;
  });
  const ending = cardsBetween(kept.at(-1) ?? 0, story.cards.length + 1, Number.POSITIVE_INFINITY);
  const body = `${(header + sections.join("")).trimEnd()}\n\n${ending}${rest}`;
  return withGenerated(body, generated, answers[0].until, added);
}

/**
 * @param {Telling} story
 * @returns {{ parts: string[], rest: string }} the Markdown of the cover and each card, and what follows the last card
 */
function splitAtCards({ words, cards }) {
  const lines = words.split(/(?<=\n)/);
  const starts = [0, ...cards.map(({ line }) => line - 1)];
  const last = starts[starts.length - 1];
  const next = lines.findIndex((line, index) => index > last && /^(#{1,2} |<!-- Generated )/.test(line));
  const end = next < 0 ? lines.length : next;
  const parts = starts.map((start, index) => lines.slice(start, starts[index + 1] ?? end).join(""));
  return { parts, rest: lines.slice(end).join("") };
}

/**
 * Whether a card has nothing but generated lines, and so no actions either.
 * @param {Telling} story
 * @param {number} card
 * @param {string} markdown
 * @param {(text: string) => boolean} isGenerated
 */
function isUntouched(story, card, markdown, isGenerated) {
  const caption = story.cards[card - 1];
  const marks = marksLine(marksAt(story, card));
  const expected = ["", `## ${escapeMarkdown(caption.title)}`, escapeMarkdown(caption.text), escapeMarkdown(marks)];
  const lines = markdown.split("\n").map((line) => line.trimEnd());
  const hasNoMore = lines.every((line) => expected.includes(line) || /^Wait: tick \d+$/.test(line));
  return hasNoMore && [...statementsOf(caption), marks].every(isGenerated);
}

/** @param {Caption} caption @param {StaleCaption | undefined} stale */
function soundStatements(caption, stale) {
  return statementsOf(caption).filter((text) => text !== stale?.title && !stale?.sentences.includes(text));
}

/**
 * @param {Telling} story
 * @param {string} markdown of the card
 * @param {StaleCaption} stale
 * @param {Card | undefined} match what the engine tells at that card
 * @param {string} fallback a title, if it tells nothing
 * @param {(text: string) => boolean} isGenerated
 * @returns {{ markdown: string, statements: string[] }} statements: the newly generated ones
 */
function refreshCard(story, markdown, stale, match, fallback, isGenerated) {
  const card = story.cards[stale.card - 1];
  const title = stale.title ? (match?.title ?? fallback) : card.title;
  const kept = sentencesOf(card.text).filter((sentence) => !stale.sentences.includes(sentence));
  const opening = match?.opensInTitle && !stale.title ? [`${match.title}.`] : [];
  const added = stale.sentences.length > 0 ? [...opening, ...sentencesOf(match?.text ?? "")] : [];
  while (added.length > 0 && countWords([...kept, ...added].join(" ")) > WORDS_MAX) added.pop();
  const rewritten = rewrite(markdown, stale, { title, text: added.join(" ") });
  const statements = [...(stale.title ? [title] : []), ...added];

  const marks = marksLine(marksAt(story, stale.card));
  const areMarksGenerated = markedAt(story, stale.card).marks && (isGenerated(marks) || marks === marksLineFor(card));
  if (!areMarksGenerated) return { markdown: rewritten, statements };
  const freshMarks = marksLineFor({ title, text: [...kept, ...added].join(" ") }, match?.followed);
  return { markdown: replace(rewritten, marks, freshMarks), statements: [...statements, freshMarks] };
}

/** @param {string} markdown of a card or the cover @param {StaleCaption} stale @param {Caption} fresh */
function rewrite(markdown, { card, line, title, sentences }, fresh) {
  const lines = markdown.split("\n");
  const at = card === 0 ? line - 1 : 0;
  const heading = title ? replace(lines[at], title, fresh.title) : lines[at];
  const below = lines.slice(at + 1).join("\n");
  const body = sentences.reduce((rest, text, index) => replace(rest, text, index === 0 ? fresh.text : ""), below);
  return [...lines.slice(0, at), heading, body.replace(/\n{3,}/g, "\n\n")].join("\n");
}

/** @param {string} markdown @param {string} plain @param {string} replacement plain text */
function replace(markdown, plain, replacement) {
  const pattern = plain.replace(/[!-/:-@[-`{-~]/g, (mark) => `\\\\?\\${mark}`).replaceAll(" ", "\\s+");
  return markdown.replace(new RegExp(`${pattern}${replacement ? "" : " ?"}`), () => escapeMarkdown(replacement));
}
