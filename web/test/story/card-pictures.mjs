/** Draws every card of a story as the page does: the cover, each answer, the broken run, and the outcomes. */

import { readFile } from "node:fs/promises";
import { mergeLink } from "../../pure/link.js";
import { focusOf } from "../../pure/logs/brief.js";
import { logsPicture } from "../../pure/logs/picture.js";
import { readLogs, sourceOf } from "../../pure/logs/read.js";
import { detailedPictureOf, pictureOf } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { withAnswer } from "../../pure/story/alternatives.js";
import { outcomeMarks } from "../../pure/story/card-marks.js";
import { planCardPicture } from "../../pure/story/card-picture.js";
import { fillOutcome } from "../../pure/story/outcomes.js";
import { brokenLink, cueAt, decisionAt, narrationFor, playbackSetting } from "../../pure/story/playback.js";
import { cuedTable } from "../../pure/table/choice.js";
import { replayCardPicture } from "../../sim/pictures.js";
import { glueUrl } from "../../tools/glue.mjs";
import { playToCard, sceneOf } from "../../tools/previews/story-picture.mjs";
import { dist } from "../../tools/server.mjs";

/** @import { Playground, StoryQuestion, Telling } from "../../pure/types.js" */
/** @typedef {Map<string, string[]>} Pictures the SVG documents of each card, by a name such as `a3/broken-2` */

export const glue = await import(glueUrl(dist));
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

/** After this long without a new outcome, no other is expected. */
const SETTLED_TICKS = 150;
/** The stage on a phone, and in a laptop's window. */
export const FORMS = [
  { width: 390, height: 430 },
  { width: 1050, height: 640 },
].map((size) => ({ ...size, look: "light", colours: PALETTES.light }));

/** @param {Telling} story @param {string} name @returns {Pictures} */
export function picturesOf(story, name) {
  /** @type {Pictures} */
  const pictures = new Map();
  const ticks = drawCards(pictures, `${name}/`, story, story.link, 0);
  for (const alternative of story.alternatives ?? []) {
    const { card, answer } = alternative;
    const answered = withAnswer(story, alternative, ticks);
    const link = mergeLink(story.link, { act: answered.given.join("_") });
    drawCards(pictures, `${name}/answer-${card}.${answer + 1}-`, answered, link, card + 1);
  }
  if (story.broken) {
    const link = brokenLink(story);
    drawCards(pictures, `${name}/broken-`, narrationFor(story, link), link, 0);
  }
  for (const question of story.questions) drawOutcomes(pictures, `${name}/outcome-${question.card}.`, story, question);
  return pictures;
}

/**
 * @param {Pictures} pictures
 * @param {string} prefix
 * @param {Telling} story
 * @param {string} link
 * @param {number} first the first card to draw
 * @returns {number[]} the ticks of the cover and the cards
 */
function drawCards(pictures, prefix, story, link, first) {
  const run = new glue.Playground(link);
  run.set_card_stops(story.stops);
  const ticks = [];
  for (let card = 0; card <= story.cards.length; card++) {
    const narration = playToCard(run, story, card);
    ticks.push(run.tick());
    if (card < first) continue;
    const drawn = drawCard(run, story, card, narration);
    if (narration.cue && decisionAt(story, card) === card) {
      drawn.push(...drawCard(run, story, card, { ...narration, cue: { ...narration.cue, isPast: true } }));
    }
    const plan = planCardPicture(story, { link, card, tick: run.tick(), isAtCard: true });
    if (plan) drawn.push(...FORMS.map(replayCardPicture(glue, plan).draw));
    pictures.set(prefix + card, drawn);
  }
  run.free();
  return ticks;
}

/** @param {Playground} run @param {Telling} story @param {number} card @param {Parameters<typeof sceneOf>[1]} narration */
function drawCard(run, story, card, narration) {
  const group = playbackSetting(story, "group", card);
  if (group) run.select_group(group);
  const { frame, still } = sceneOf(run, narration);
  const drawn = FORMS.map((form) => detailedPictureOf(frame, still, form));
  // An embed's poster has the first card, and a thumbnail the second.
  if (card === 1 || card === 2) drawn.push(...FORMS.map((form) => pictureOf(readStill(codeOf(still)), form)));
  const choice = cuedTable(story.cues, { step: "card", told: { number: card } });
  const logs = choice && readLogs(sourceOf(run), frame, choice, { named: still.mentions.ops, ...focusOf(narration.cue) });
  return logs ? [...drawn, ...FORMS.map((form) => logsPicture(logs, form))] : drawn;
}

/**
 * Presses the first button of the card, and of each outcome that pauses.
 * @param {Pictures} pictures
 * @param {string} prefix
 * @param {Telling} story
 * @param {StoryQuestion} question
 */
function drawOutcomes(pictures, prefix, story, question) {
  const run = new glue.Playground(story.link);
  run.set_card_stops(story.stops);
  playToCard(run, story, question.card);
  const askedAt = run.tick();
  const press = ({ invites: [button] }) => {
    for (const action of button?.act.split("_") ?? []) run.act(action);
  };
  press(story.cards[question.card - 1]);
  let changedAt = askedAt;
  while (run.tick() < changedAt + SETTLED_TICKS) {
    run.advance_ticks(1);
    const chosen = run.outcome(question.conditions, askedAt);
    if (!chosen || pictures.has(prefix + (chosen.index + 1))) continue;
    changedAt = run.tick();
    const outcome = fillOutcome(question, chosen);
    const narration = { marks: outcomeMarks(story, outcome), cue: cueAt(story, question.card, outcome) };
    pictures.set(prefix + (chosen.index + 1), drawCard(run, story, question.card, narration));
    if (outcome.pauses) press(outcome);
  }
  run.free();
}
