/** The current card of a story, or the verdict on a challenge. */

import { Slice } from "./slice.js";

/**
 * @typedef {"card" | "way" | "end" | "outcome" | "over" | "aside" | "stuck" | "without" | "broke" | "challenge"} CaptionStep
 *   card: time holds for it; end: for the last one; way: to the next; over: played on from the end; aside: a person took part before
 *   it; outcome: the answer to a card that waits for the reader; stuck: the next card never comes; without: rules are out; broke: that was seen
 * @typedef {{ step: CaptionStep, title: string, text: string, told: Told, mentions?: Mentions }} Caption what is told of the run
 *   mentions: what a generated caption is about
 * @typedef {import("../../pure/stage/mentions.js").Mentions} Mentions
 */

/**
 * @typedef {object} Told where a story stands
 * @property {string} story its title
 * @property {number} number of the card that stands, or came last; 0 is the cover
 * @property {number} count of its cards
 * @property {boolean} hasRules it is about rules that can be taken out
 * @property {boolean} isWaiting the card waits for the reader, who has not acted yet
 * @property {boolean} isReplay the run already has actions after this tick, as after a rewind or from a share URL
 * @property {import("../../pure/types.js").StoryOutcome | null} outcome
 * @property {boolean} isHeld playback waits at an outcome that says `Pause: yes`
 * @property {boolean} isFinished the outcome is the last word on its card
 * @property {boolean} isLost the outcome is about a lost write
 * @property {boolean} hasSurvived the outcome is about a write that survived a view change
 * @property {string} prediction the label of the button with which the reader predicted this outcome; empty if none
 * @property {"nothing" | "sought" | "known"} ahead whether a violation, with rules disabled, or another outcome is still to come
 * @property {import("../../pure/types.js").StoryAnswer[]} answers
 * @property {number | null} chosen the answer that was given, by its place; -1 where somebody wanted to be shown
 * @property {string} verdict whether that was right, in a word
 * @property {number | null} restMs until time goes on by itself; nothing where it waits for a press
 * @property {import("../../pure/types.js").Mutation[]} out the rules that are out
 */

/**
 * @typedef {object} StoryState
 * @property {Caption | null} caption
 * @property {import("../../pure/story/challenge.js").Ruling | null} ruling on the shown branch of a challenge
 * @property {boolean} isJudging the ruling is out of date
 * @property {import("../../pure/types.js").PartSpan[]} goalSpans when each part of a lesson's goal holds on that branch
 * @property {boolean} isFixing the visitor has moved on from a lesson's attack to its fix
 * @property {{ title: string, number: number }} hint the lesson whose hint is open, and which one, from 1
 * @property {import("../../pure/types.js").StoryEntry[]} stories the built-in ones, in the order of the library
 */

/** @returns {StoryState} */
const initial = () => ({
  caption: null,
  ruling: null,
  isJudging: false,
  goalSpans: [],
  isFixing: false,
  hint: { title: "", number: 0 },
  stories: [],
});

/** @extends {Slice<StoryState>} */
export class StorySlice extends Slice {
  /** The changes that `keepCaption` has put off. @type {Partial<StoryState> | null} */
  #deferred = null;

  /** @param {() => void} onChange */
  constructor(onChange) {
    super(initial(), onChange);
  }

  /** @param {boolean} isFixing */
  setFixing(isFixing) {
    this.set({ isFixing });
  }

  /** @param {string} title @param {number} number */
  showHint(title, number) {
    this.set({ hint: { title, number } });
  }

  /** @override @param {Partial<StoryState>} change */
  set(change) {
    if (this.#deferred) Object.assign(this.#deferred, change);
    else super.set(change);
  }

  /** Keeps the card, and the control in use on it, while its run is replaced. @param {() => Promise<void>} replace */
  async keepCaption(replace) {
    const deferred = {};
    this.#deferred = deferred;
    try {
      await replace();
    } finally {
      this.#deferred = null;
      this.set(deferred);
    }
  }

  /** @param {StoryState["stories"]} stories */
  setIndex(stories) {
    this.set({ stories });
  }
}
