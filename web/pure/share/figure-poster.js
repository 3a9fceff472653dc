/** The poster of a figure: its pictures as one SVG image, in the theme of the reader or of the element that shows it. */

import { drawField, fieldSize } from "../bugs/field.js";
import { PALETTES } from "../stage/palette.js";
import { at, BOLD, escaped, fitted, tag, text } from "../draw/svg.js";
import { languageOf } from "../story/language.js";
import { fluidHeightOf, heightAt } from "../what-happened/fluid-height.js";
import { drawWhatHappened, whatHappenedHeight } from "../what-happened/picture.js";
import { FONTS } from "./picture.js";
import { wrapText } from "./wrap.js";

/** @import { Look } from "../stage/palette.js" */
/**
 * @typedef {import("./pictures.js").Form & { look: Look }} PaneForm
 * @typedef {{ draw: (form: PaneForm) => string, heading?: string }} Pane heading: for runs side by side
 * @typedef {{ title: string, text: string, answer?: string }} Words
 * @typedef {{ width: number, height: number }} Box
 * @typedef {object} Step
 * @property {Words} shown
 * @property {Words[]} all every sentence of the story, the longest of which limits the picture
 * @property {string[] | undefined} [answers] if the reader decides; other cards keep their room
 * @property {import("../engine-types.js").StoryLanguage | undefined} [language] of the story
 * @typedef {object} Form
 * @property {number} width
 * @property {number} height
 * @property {string | null} theme `light` or `dark` to have only that
 * @property {string} faces CSS that embeds the fonts, since an image cannot load any
 * @property {string} [rules] the label of the run's written rules
 * @property {boolean} isFluid whether it also has layouts for other widths
 */

/** Readable on a phone, and as high as a figure. */
export const POSTER_SIZE = { width: 480, height: 320 };
/** Phones and columns of text. */
const FLUID_WIDTHS = [330, 380, 420, POSTER_SIZE.width, 600, 700];
/** What happened also has the widths that its lines are most often broken for. */
const TOLD_WIDTHS = [340, 380, 560, 680];
/** The height of a figure with steps, and the sizes in `panels/embed/figure-steps.js`. */
export const STEPS = { height: 440, bar: 36, gap: 4, wordsWidth: 640, padding: 8, title: 16.5, text: 15, leading: 1.3 };
/** The sizes in `panels/embed/figure-answers.js`. */
const ANSWERS = { height: 56, width: 560, gap: 8, button: 44, line: 18 };
const LINES_MAX = 4;
const SEEDS = { margin: 17, top: 48 };
const HEADING = 24;
const RULES_LINE = 20;
/** Up to this width, two runs stand under each other. */
const STACKED_WIDTH = 560;
const THEMES = "@media (prefers-color-scheme:dark){.light{display:none}.dark{display:inline}}";
/** An image cannot see the page behind it, so it has a background. The element names its page's theme in the URL, as `#on-dark`, to drop that. */
const BACKGROUNDS = { light: PALETTES.light.sheet, dark: PALETTES.dark.stage };
const CLEAR = "#on-light:target+.light,#on-dark:target+.dark{display:none}";
/** A box of another shape has margins around the view box. */
const EVERYWHERE = { x: -10_000, y: -10_000, width: 20_000, height: 20_000 };

/**
 * @param {Pane[]} panes two runs stand side by side, and other views under each other
 * @param {Step | null} step
 * @param {Form} form
 */
export function posterOf(panes, step, form) {
  return themed(form, (look, width) => {
    const pictures = (/** @type {number} */ height) => {
      if (!form.rules) return drawPanes(panes, width, height, look);
      const label = fitted(-RULES_LINE / 2, form.rules, 13, width, PALETTES[look].ink);
      return drawPanes(panes, width, height - RULES_LINE, look) + at({ x: width / 2, y: height }, label);
    };
    if (!step) return pictures(form.height);
    const tallest = Math.max(...step.all.map((words) => drawWords(words, width, look).height));
    const bottom = form.height - STEPS.bar - (step.answers ? ANSWERS.height : 0);
    const top = Math.max(form.height / 2, Math.round(bottom - tallest));
    const words = at({ x: width / 2, y: top }, drawWords(step.shown, width, look).markup);
    const narration = words + drawAnswers(step.answers ?? [], width, bottom, look);
    return pictures(top - STEPS.gap) + inLanguage(step, narration);
  });
}

/** @param {Step} step @param {string} markup of its words */
function inLanguage({ shown, language }, markup) {
  const { lang, dir } = languageOf(`${shown.title} ${shown.text}`, language);
  return language || dir === "rtl" ? tag("g", { lang, direction: dir }, markup) : markup;
}

/** @param {Pane[]} panes @param {number} fullWidth @param {number} fullHeight @param {Look} look */
function drawPanes(panes, fullWidth, fullHeight, look) {
  const colours = PALETTES[look];
  const columns = fullWidth > STACKED_WIDTH && panes[0].heading ? 2 : 1;
  const height = Math.floor(fullHeight / (panes.length - columns + 1));
  const pictures = panes.map(({ draw, heading }, index) => {
    const y = Math.max(0, index - columns + 1) * height;
    if (!heading) return at({ x: 0, y }, draw({ width: fullWidth, height, colours, look }));
    const width = Math.floor(fullWidth / columns);
    const name = at({ x: 10, y: -HEADING / 2 }, text(0, escaped(heading), 14, colours.ink, { "text-anchor": "start" }));
    return at({ x: (index % columns) * width, y: y + HEADING }, name + draw({ width, height: height - HEADING, colours, look }));
  });
  return pictures.join("");
}

/** @param {Words} words @param {number} width @param {Look} look */
function drawWords(words, width, look) {
  const room = Math.min(width, STEPS.wordsWidth) - 2 * STEPS.padding;
  const parts = [
    { content: words.title, size: STEPS.title, colour: PALETTES[look].ink, weight: BOLD, narrowing: 0.89 },
    { content: words.text, size: STEPS.text, colour: PALETTES[look].soft, weight: {}, narrowing: 0.86 },
    { content: words.answer ?? "", size: STEPS.text, colour: PALETTES[look].ink, weight: {}, narrowing: 0.86 },
  ];
  let [markup, height] = ["", 0];
  for (const { content, size, colour, weight, narrowing } of parts) {
    // The embedded font, which has only Latin letters, is narrower than `wrapText` assumes.
    const em = /^[ -ÿ\p{P}]*$/u.test(content) ? size * narrowing : size;
    for (const line of content ? balancedLines(content, room / em) : []) {
      markup += text(height + (size * STEPS.leading) / 2, escaped(line), size, colour, weight);
      height += size * STEPS.leading;
    }
  }
  return { markup, height };
}

/** @param {string[]} answers @param {number} fullWidth @param {number} top @param {Look} look */
function drawAnswers(answers, fullWidth, top, look) {
  const { gap, button: height, line } = ANSWERS;
  const { ink, rule } = PALETTES[look];
  const pitch = (Math.min(fullWidth, ANSWERS.width) - gap) / answers.length;
  const width = pitch - gap;
  const buttons = answers.map((answer, index) => {
    const outline = tag("rect", { x: -width / 2, y: -height / 2, width, height, rx: 7, fill: "none", stroke: rule });
    const lines = wrapText(answer, width / STEPS.text, 2);
    const words = lines.map((each, row) => text((row - (lines.length - 1) / 2) * line, escaped(each), STEPS.text, ink));
    const x = fullWidth / 2 + (index - (answers.length - 1) / 2) * pitch;
    return at({ x, y: top + gap + height / 2 }, outline + words.join(""));
  });
  return buttons.join("");
}

/** As `text-wrap: balance` breaks them. @param {string} content @param {number} room in em */
function balancedLines(content, room) {
  let lines = wrapText(content, room, LINES_MAX);
  for (let less = room - 1; less > room / 2; less -= 1) {
    const narrower = wrapText(content, less, LINES_MAX + 1);
    if (narrower.length > lines.length) break;
    lines = narrower;
  }
  return lines;
}

/** @param {boolean[]} failed for each seed of a planted bug @param {Form} form its height follows from its width */
export function seedsPosterOf(failed, form) {
  const field = fieldSize(failed.length);
  const scale = (form.width - 2 * SEEDS.margin) / field.width;
  const headline = `${failed.filter(Boolean).length} of ${failed.length} seeds failed`;
  const svg = themed({ ...form, height: Math.ceil(SEEDS.top + field.height * scale), isFluid: false }, (look) => {
    const cells = drawField(
      failed.map((isFailed) => (isFailed ? "failed" : "passed")),
      PALETTES[look],
    );
    const words = at({ x: form.width / 2, y: 18 }, text(0, headline, 14, PALETTES[look].ink, BOLD));
    return words + at({ x: SEEDS.margin, y: SEEDS.top }, cells, `scale(${scale})`);
  });
  // The live figure has a failed run below the field.
  return svg.replace("<svg", '<svg preserveAspectRatio="xMidYMin"');
}

/**
 * The live figure is higher in a narrow column, so each width's layout has the height that the figure would have.
 * @param {import("../types.js").WhatHappened} result
 * @param {Omit<Form, "height">} form
 * @param {number | null} given the figure's height; null to fit the content
 */
export function whatHappenedPosterOf(result, form, given) {
  const boxAt = (/** @type {number} */ width) => ({ width, height: given ? heightAt(fluidHeightOf(result, given), width) : whatHappenedHeight(result, width) });
  const own = given && !form.isFluid ? { width: form.width, height: given } : boxAt(form.width);
  const boxes = [own, ...TOLD_WIDTHS.map(boxAt)].sort((a, b) => a.width / a.height - b.width / b.height);
  return themed({ ...form, ...own }, (look, width, height) => drawWhatHappened(result, { width, height, colours: PALETTES[look] }), boxes);
}

/**
 * Media queries choose a layout by the shape of the image's box, so an image that is only scaled keeps the usual one.
 * The others overflow the view box, into the margins that a box of their shape leaves.
 * @param {Form} form
 * @param {Box} box of a layout
 * @param {Box} narrower the one before it
 * @param {string} content
 */
function fluidLayout({ width, height }, box, narrower, content) {
  const isWider = box.width / box.height > width / height;
  const least = isWider ? `${box.width - 1}/${box.height}` : `${narrower.width + 1}/${narrower.height}`;
  const scale = Math.max(height / box.height, width / box.width);
  const transform = `translate(${width / 2} ${height / 2})scale(${scale.toFixed(3)})translate(${-box.width / 2} ${-box.height / 2})`;
  return {
    rule: `@media (min-aspect-ratio:${least}){.layout{display:none}.w${box.width}{display:inline}}`,
    markup: variant(`layout w${box.width}`, box.width === width, tag("g", { transform }, content)),
  };
}

/**
 * Chromium lays out the content of a hidden `<g>`, but not that of a hidden `<svg>`.
 * @param {string} classes by which a media query shows or hides it
 * @param {boolean} isDefault
 * @param {string} content
 */
function variant(classes, isDefault, content) {
  return tag("svg", { class: classes, overflow: "visible", display: isDefault ? "inline" : "none" }, content);
}

/**
 * @param {Form} form
 * @param {(look: Look, width: number, height: number) => string} draw
 * @param {Box[]} boxes of its layouts, if it is fluid, from the most upright to the flattest
 */
function themed(form, draw, boxes = FLUID_WIDTHS.map((width) => ({ width, height: form.height }))) {
  const { width, height, theme, faces } = form;
  const isFixed = theme === "light" || theme === "dark";
  const inThemes = (/** @type {Box} */ box) => {
    const drawIn = (/** @type {Look} */ look) => draw(look, box.width, box.height);
    return isFixed ? drawIn(theme) : variant("light", true, drawIn("light")) + variant("dark", false, drawIn("dark"));
  };
  const background = (/** @type {Look} */ look, isDefault = true) =>
    tag("g", { id: `on-${look}` }) + variant(look, isDefault, tag("rect", { ...EVERYWHERE, fill: BACKGROUNDS[look] }));
  const backgrounds = isFixed ? background(theme) : background("light") + background("dark", false);
  const narrowerThan = (/** @type {number} */ index) => boxes[index - 1] ?? { width: 0, height };
  const layouts = form.isFluid ? boxes.map((box, index) => fluidLayout(form, box, narrowerThan(index), inThemes(box))) : [];
  const style = tag("style", {}, (isFixed ? "" : THEMES) + CLEAR + layouts.map(({ rule }) => rule).join("") + faces);
  const content = style + backgrounds + (layouts.map(({ markup }) => markup).join("") || inThemes(form));
  return tag("svg", { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `0 0 ${width} ${height}`, "font-family": FONTS }, content);
}
