/** Plans, reads and draws the picture that a card shows in the cluster's place, for the page, posters and clips. */

import { closeUpText, readCloseUp } from "../executor/close-up.js";
import { drawCloseUp } from "../executor/draw-close-up.js";
import { drawPhases } from "../executor/draw-phases.js";
import { drawStreams } from "../executor/draw-streams.js";
import { phasesText, readPhases } from "../executor/phases.js";
import { COMPARED_TICKS, readStreams, streamsText } from "../executor/streams.js";
import { secondsText } from "../format.js";
import { mergeLink, valueIn } from "../link.js";
import { KINDS } from "../message-kinds.js";
import { messagesPicture } from "../messages/draw.js";
import { readMessages } from "../messages/read.js";
import { drawSeeds, readSeed, seedsText } from "../strip/seeds.js";
import { marksAt } from "./card-marks.js";
import { inputsOf } from "./input.js";
import { pictureCueAt } from "./picture-cue.js";
import { subjectAt } from "./playback.js";

/**
 * @import { Form } from "../figure/forms.js"
 * @import { Source as PictureSource } from "../executor/streams.js"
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
const MESSAGE_TICKS_MAX = 2000;
/** Long enough for the disk write that follows the last message. */
const MESSAGE_MARGIN_TICKS = 5;
/** The tags with which `Show: tasks` and `Show: seed` draw these instead. */
const TAGS = { phases: "tick phases", streams: "seed streams" };

/** @param {Telling | null | undefined} story @param {Moment} moment @returns {Plan | null} null for the cluster */
export function planCardPicture(story, moment) {
  const cue = pictureCueAt(story, moment.card);
  if (!story || !cue) return null;
  const query = new URLSearchParams(cue.query);
  if (query.get("picture") === "runs") return runsPlan(story, query, moment);
  if (query.get("picture") === "messages") return messagesPlan(story, query, { ...moment, card: cue.card });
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
      if (story.tags.includes(TAGS.phases)) {
        const phases = readPhases(source, last, query);
        return { draw: (form) => drawPhases(phases, form), text: phasesText(phases) };
      }
      const closeUp = readCloseUp(source, last, query, replicas);
      return { draw: (form) => drawCloseUp(closeUp, form), text: closeUpText(closeUp) };
    },
  };
}

/** @param {Telling} story @param {URLSearchParams} query @param {Moment} moment @returns {Plan} */
function messagesPlan(story, query, { link, card, tick }) {
  const from = Math.max(Number(query.get("from")), tick - MESSAGE_TICKS_MAX);
  const to = Math.max(from + 1, tick);
  /** @type {string[]} */
  const kinds = marksAt(story, card).kinds.map((kind) => KINDS[kind]);
  return {
    links: [link],
    tick,
    read([source]) {
      const all = readMessages(source, { from, to }, kinds.includes("Commit"));
      const arrows = all.arrows.filter(({ kind }) => kinds.length === 0 || kinds.includes(kind));
      const last = Math.max(from, ...arrows.map(({ ended }) => ended ?? to));
      const range = { from, to: Math.min(to, last + MESSAGE_MARGIN_TICKS) };
      const isOnTopic = (/** @type {{ topic: string }} */ mark) => arrows.some(({ topic }) => topic === mark.topic);
      const run = { ...all, arrows, waits: all.waits.filter(isOnTopic), decisions: all.decisions.filter(isOnTopic) };
      // An empty lane would take room from the arrows and their names.
      const lanes = [...run.waits, ...run.decisions].map(({ lane }) => lane);
      const nodes = [...lanes, ...arrows.flatMap((arrow) => [arrow.from, arrow.to])];
      if (!nodes.some((node) => node.startsWith("c"))) run.clients = 0;
      const firsts = arrows.filter((arrow) => arrows.find(({ kind }) => kind === arrow.kind) === arrow);
      return {
        draw: (form) => messagesPicture({ runs: [run], range }, { ...form, now: tick, isFiltered: kinds.length > 0 }),
        text: `Messages: ${firsts.map(({ kind, sent }) => `${kind} at ${secondsText(sent)}`).join(", ") || "none"}.`,
      };
    },
  };
}

/** @param {Telling} story @param {URLSearchParams} query @param {Moment} moment @returns {Plan} */
function runsPlan(story, query, { link, tick }) {
  const seeds = query.get("runs")?.split(".") ?? [];
  const settings = story.settings ?? mergeLink(story.link, { do: null, text: null });
  const isTyped = inputsOf(story).some(({ keys }) => keys.includes("seed"));
  const own = isTyped ? `Seed ${valueIn(link, "seed")}` : "This run";
  const names = seeds.map((seed, index) => {
    const name = seed === "this" ? own : `Seed ${seed}`;
    return seeds.indexOf(seed) < index ? `${name} again` : name;
  });
  const links = seeds.map((seed) => (seed === "this" ? link : mergeLink(settings, { seed })));
  if (story.tags.includes(TAGS.streams)) return streamsPlan(links, names, Math.max(1, tick));
  return {
    links,
    tick,
    read(sources) {
      const runs = sources.map((source, index) => readSeed(source, names[index]));
      return { draw: (form) => drawSeeds(runs, form), text: seedsText(runs) };
    },
  };
}

/** @param {string[]} links @param {string[]} names @param {number} tick @returns {Plan} */
function streamsPlan(links, names, tick) {
  return {
    links,
    tick: Math.max(0, tick - COMPARED_TICKS),
    read(sources) {
      const streams = readStreams(sources, names, tick);
      return { draw: (form) => drawStreams(streams, form), text: streamsText(streams) };
    },
  };
}
