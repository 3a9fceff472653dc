/** Plans, reads and draws the picture that a card shows in the cluster's place, for the page, posters and clips. */

import { closeUpText, readCloseUp } from "../executor/close-up.js";
import { drawCloseUp } from "../executor/draw-close-up.js";
import { mergeLink } from "../link.js";
import { drawSeeds, readSeed, seedsText } from "../strip/seeds.js";
import { pictureCueAt } from "./picture-cue.js";
import { subjectAt } from "./playback.js";

/**
 * @import { Form } from "../figure/forms.js"
 * @import { Source as PictureSource } from "../share/pictures.js"
 * @import { Telling } from "../types.js"
 */

/**
 * @typedef {PictureSource & { selectGroup: (name: string) => unknown }} Source a `Sim` fits
 * @typedef {{ draw: (form: Form) => string, text: string }} CardPicture text: for screen readers
 *
 * @typedef {object} Plan
 * @property {string[]} links the runs to read
 * @property {number} tick where they must stand
 * @property {(sources: Source[]) => CardPicture} read may advance them
 *
 * @typedef {object} Moment
 * @property {string} link of the shown run
 * @property {number} card the current or latest one
 * @property {number} tick
 * @property {boolean} isAtCard false once the run has played on
 */

/** A queued message is named only if its arrival was traced. Between cards, speed matters more. */
const TRACED_TICKS = 64;

/** @param {Telling | null | undefined} story @param {Moment} moment @returns {Plan | null} null for the cluster */
export function planCardPicture(story, moment) {
  const cue = pictureCueAt(story, moment.card);
  if (!story || !cue) return null;
  const query = new URLSearchParams(cue.query);
  if (query.get("picture") === "runs") return runsPlan(story, query, moment);
  // A poll belongs to its own card's tick.
  return tasksPlan(story, moment.isAtCard && cue.card === moment.card ? query : new URLSearchParams(), moment);
}

/** @param {Telling} story @param {URLSearchParams} query @param {Moment} moment @returns {Plan} */
function tasksPlan(story, query, { link, card, tick, isAtCard }) {
  const last = Math.max(1, query.has("tick") ? tick + 1 : tick);
  const replicas = subjectAt(story, card)?.nodes.map(Number).filter(Number.isInteger) ?? [];
  return {
    links: [link],
    tick: Math.max(0, last - (isAtCard ? TRACED_TICKS : 1)),
    read([source]) {
      const closeUp = readCloseUp(source, last, query, replicas);
      return { draw: (form) => drawCloseUp(closeUp, form), text: closeUpText(closeUp) };
    },
  };
}

/** @param {Telling} story @param {URLSearchParams} query @param {Moment} moment @returns {Plan} */
function runsPlan(story, query, { link, tick }) {
  const seeds = query.get("runs")?.split(".") ?? [];
  const settings = story.settings ?? mergeLink(story.link, { do: null, text: null });
  const names = seeds.map((seed, index) => {
    if (seed === "this") return "This run";
    return seeds.indexOf(seed) < index ? `Seed ${seed} again` : `Seed ${seed}`;
  });
  return {
    links: seeds.map((seed) => (seed === "this" ? link : mergeLink(settings, { seed }))),
    tick,
    read(sources) {
      const runs = sources.map((source, index) => readSeed(source, names[index]));
      return { draw: (form) => drawSeeds(runs, form), text: seedsText(runs) };
    },
  };
}
