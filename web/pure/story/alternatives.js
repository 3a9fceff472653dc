/** The runs of a story's other answers. Each is the story's own run plus actions, so its URL identifies it. */

/** @import { StoryAlternative, Telling } from "../types.js" */

/**
 * @param {Telling} story
 * @param {StoryAlternative} alternative
 * @param {number[]} ticks of the cover and the cards, in the story's own run
 * @returns {Telling & { given: string[] }} the story with that answer's cards after its decision
 */
export function withAnswer(story, alternative, ticks) {
  const { card: decision, actions, cards, formatted, staging } = alternative;
  /** @type {<T extends { card: number }>(own: T[], added: T[]) => T[]} */
  const join = (own, added) => [...own.filter(({ card }) => card <= decision), ...added.map((each) => ({ ...each, card: decision + Math.max(1, each.card) }))];
  // The answer can move the event that a card stops before, so the shared cards keep their ticks.
  const sharedStops = ticks.slice(1, decision + 1).map((tick) => `0_${tick}`);
  return {
    ...story,
    cards: [...story.cards.slice(0, decision), ...cards],
    stops: [...sharedStops, staging.stops].join(" "),
    formatted: join(story.formatted, formatted),
    cues: join(story.cues, staging.cues),
    playback: join(story.playback, staging.playback),
    marked: join(story.marked, staging.marked),
    questions: join(story.questions, []),
    alternatives: join(story.alternatives ?? [], []),
    given: actions.map(([delay, action]) => `${ticks[decision] + delay}.${action}`),
    answered: { story, alternative },
  };
}

/**
 * @param {Telling} story
 * @param {string[]} acts of a run of that story
 * @param {number[]} ticks as for `withAnswer`
 * @returns {Telling} with the answer that accounts for most of the actions, if they include one
 */
export function withAnswerIn(story, acts, ticks) {
  const reached = (story.alternatives ?? []).filter(({ card }) => card < ticks.length);
  const answers = reached.map((alternative) => withAnswer(story, alternative, ticks));
  const included = answers.filter(({ given }) => given.every((act) => acts.includes(act)));
  return included.sort((a, b) => b.given.length - a.given.length)[0] ?? story;
}
