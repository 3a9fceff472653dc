/**
 * Estimates the height of a story's card in an embed, for a poster, which can download neither the text nor the fonts.
 * The sizes are those of `panels/story/card-styles.js`.
 */

import { CARD_WIDTHS } from "../../embed/surroundings.js";
import { clamp } from "../../pure/stage/areas.js";
import { textWidth } from "../../pure/draw/svg.js";
import { isPrediction, questionAt } from "../../pure/story/outcomes.js";
import { cardsOf, decisionAt } from "../../pure/story/playback.js";
import { parseSources } from "../../pure/story/sources.js";

/** @import { Telling } from "../../pure/types.js" */

const PADDING = { across: 28, down: 14 };
const GAP = 6;
const LINE_HEIGHT = 1.35;
const BUTTON = { size: 14, padding: 20, height: 30 };
/** The width of prose in each font, as a share of what `textWidth` estimates. */
const SCALE = { sans: 0.9, serif: 1.05 };

/** @param {Telling} story @returns {number[]} for each of `CARD_WIDTHS` */
export function cardHeights(story) {
  const { min, step, max } = CARD_WIDTHS;
  return Array.from({ length: (max - min) / step + 1 }, (_, index) => tallestCard(story, min + index * step));
}

/** Every card is given the height of the tallest. @param {Telling} story @param {number} width of the frame */
function tallestCard(story, width) {
  const room = width - PADDING.across;
  const titleSize = clamp(0.027 * width, 16, 21);
  const cards = cardsOf(story);
  const sources = story.sources.flatMap(parseSources).map(({ label }) => label);
  const sourcesHeight = sources.length > 0 ? paragraphHeight(`Source: ${sources.join(" · ")}`, 12.5, room) : 0;
  const outcomes = story.questions.flatMap((question) => question.outcomes);
  const heights = [...cards, ...outcomes].map(({ title, text, answers, invites }, index) => {
    const isCard = index < cards.length;
    const isPlain = isCard && !questionAt(story, index);
    let height = titleSize * (0.18 + 1.18 * lineCount(title, titleSize * SCALE.serif, room)) - GAP;
    for (const paragraph of text.split("\n")) height += paragraphHeight(paragraph, 14.5, room);
    if (decisionAt(story, index) !== index) height += buttonsHeight(answers, room);
    if (isPlain || (isCard && isPrediction(invites))) height += buttonsHeight(invites, room);
    return height + (isPlain && index === cards.length - 1 ? sourcesHeight : 0);
  });
  return Math.round(PADDING.down + Math.max(...heights));
}

/** With the gap above it. @param {string} text @param {number} size @param {number} room */
const paragraphHeight = (text, size, room) => GAP + size * LINE_HEIGHT * lineCount(text, size * SCALE.sans, room);

/** @param {{ text: string }[]} buttons @param {number} room */
function buttonsHeight(buttons, room) {
  const size = BUTTON.size * SCALE.sans;
  const widths = buttons.map(({ text }) => textWidth(text, size) + BUTTON.padding);
  let height = rowCount(widths, GAP, room) * (GAP + BUTTON.height);
  for (const { text } of buttons) {
    height += Math.max(0, paragraphHeight(text, BUTTON.size, room - BUTTON.padding) - BUTTON.height);
  }
  return height;
}

/** @param {string} text @param {number} size @param {number} room */
function lineCount(text, size, room) {
  const widths = (text.match(/\S+/g) ?? []).map((word) => textWidth(word, size));
  return rowCount(widths, textWidth(" ", size), room);
}

/** @param {number[]} widths of items that wrap @param {number} gap @param {number} room */
function rowCount(widths, gap, room) {
  let [rows, used] = [0, Number.POSITIVE_INFINITY];
  for (const width of widths) {
    used += gap + width;
    if (used > room) [rows, used] = [rows + 1, width];
  }
  return rows;
}
