/**
 * Finds generated captions that no longer match the run. A sentence that the story's comment lists is stale unless the
 * engine still tells it, by the tick of its card. The author's own sentences are not checked.
 */

import { capitalised } from "../format.js";
import { cardsOf, coverOf, timeTitle } from "./cards.js";
import { escapeMarkdown } from "./compose.js";
import { generatedIn, hashOf, sentencesOf, statementsOf } from "./generated.js";
import { staleOldCaptionTest } from "./old-captions.js";

/**
 * @import { Telling, WhatHappened } from "../types.js"
 * @typedef {object} Observation at a card
 * @property {import("./old-captions.js").Facts} facts
 * @property {import("./cards.js").DescribedAction[] | null} actions since the previous card; null if unknown
 * @typedef {object} StaleCaption
 * @property {number} card 0 is the cover
 * @property {number} line of its heading
 * @property {string} title the title if it is stale, otherwise empty
 * @property {string[]} sentences the stale ones
 */

/**
 * @param {Telling} story
 * @param {number[]} ticks of the cover and each card
 * @param {Observation[]} observed likewise
 * @param {WhatHappened[][]} accounts the engine's answers for the whole story, then for each earlier end of it
 * @param {string[]} examples of the sentences of the engine's diagnosis
 * @returns {StaleCaption[]}
 */
export function findStaleCaptions(story, ticks, observed, accounts, examples) {
  const { hashes } = generatedIn(story);
  const isStaleOld = staleOldCaptionTest(examples);
  const toldAt = toldTicks(accounts);

  const cards = story.cards.map(({ line, title, text }, index) => {
    const [tick, { facts, actions }] = [ticks[index + 1], observed[index + 1]];
    const described = actions?.map(({ words }) => words) ?? null;
    const ofCard = [timeTitle(tick), ...(described ?? []).map(capitalised)].map(hashOf);
    const isStale = (/** @type {string} */ statement) => {
      const hash = hashOf(statement);
      if (!hashes.has(hash)) return isStaleOld(statement, facts, described);
      const isTold = (toldAt.get(hash) ?? Number.POSITIVE_INFINITY) <= tick;
      return !isTold && !ofCard.includes(hash) && actions !== null;
    };
    return { card: index + 1, line, title: isStale(title) ? title : "", sentences: sentencesOf(text).filter(isStale) };
  });

  const ofCover = accounts.length > 0 ? statementsOf(coverOf(accounts[0][0])).map(hashOf) : [];
  const isOutdated = (/** @type {string} */ text) => hashes.has(hashOf(text)) && !ofCover.includes(hashOf(text));
  const isOldTitle = !hashes.has(hashOf(story.title));
  const isOldTitleStale = isOldTitle && observed.every(({ facts }) => isStaleOld(story.title, facts, null));
  const cover = {
    card: 0,
    line: story.words.split("\n").findIndex((text) => text.includes(escapeMarkdown(story.title))) + 1 || 1,
    title: isOutdated(story.title) || isOldTitleStale ? story.title : "",
    sentences: sentencesOf(story.hook).filter(isOutdated),
  };
  return [cover, ...cards].filter(({ title, sentences }) => title !== "" || sentences.length > 0);
}

/** @param {WhatHappened[][]} accounts @returns {Map<string, number>} by a statement's hash, when it first holds */
function toldTicks(accounts) {
  const told = accounts.flat().flatMap((answer) => {
    const cards = cardsOf([answer], []).map((card) => ({ tick: card.tick, statements: statementsOf(card) }));
    const sentences = answer.steps.flatMap((step) => step.sentences);
    return [
      ...cards,
      ...sentences.map(({ until, text }) => ({ tick: until, statements: sentencesOf(text) })),
      ...answer.folded.map(({ tick, text }) => ({ tick, statements: sentencesOf(text) })),
      { tick: answer.until, statements: [answer.headline] },
    ];
  });
  const latestFirst = told.sort((a, b) => b.tick - a.tick);
  return new Map(latestFirst.flatMap(({ tick, statements }) => statements.map((text) => [hashOf(text), tick])));
}
