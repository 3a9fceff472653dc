/** A self-contained SVG slide: title, drawing and caption. User text is escaped. */

import { at, fitted } from "../draw/svg.js";
import { PALETTES } from "../stage/palette.js";
import { languageOf } from "../story/language.js";
import { VERDICT_ICONS } from "../verdict.js";
import { wrapText } from "./wrap.js";

/** The slide's size in SVG units. Each export size is a multiple of it. */
const WIDTH = 960;
const HEIGHT = 540;
const MARGIN = 32;
const TITLE = { size: 26, line: 38, linesMax: 2 };
const TEXT = { size: 18, line: 25, linesMax: 10 };
/** How much wider the title's font is than the text's. */
const BOLD_SERIF = 1.1;

/** The export sizes. `scale` is in pixels per SVG unit. */
export const SLIDE_SIZES = { post: { name: "a post, 1200 × 675", scale: 1.25 }, slide: { name: "a slide, 1920 × 1080", scale: 2 } };

/** @typedef {keyof typeof SLIDE_SIZES} SlideSize */

/**
 * @param {object} slide
 * @param {string} slide.title
 * @param {string} slide.text
 * @param {import("../engine-types.js").StoryLanguage | undefined} [slide.language] of the title and the text
 * @param {import("../stage/palette.js").Look} slide.look
 * @param {SlideSize} slide.size
 * @param {import("../verdict.js").PageVerdict} [slide.verdict] shown in a corner, unless the invariants hold
 * @param {string} [slide.rules] the label of the run's written rules, shown in the other corner
 * @param {string} slide.faces `@font-face` rules that embed the fonts
 * @param {(form: { width: number, height: number, look: import("../stage/palette.js").Look }) => string} slide.draw returns the drawing as
 *   SVG markup of the given size
 * @returns {{ svg: string, width: number, height: number }}
 */
export function slideOf({ title, text, language, look, size, verdict, rules = "", faces, draw }) {
  const { stage, ink, soft, bad } = PALETTES[look];
  const { scale } = SLIDE_SIZES[size];
  const titles = wrapText(title, (WIDTH - 2 * MARGIN) / (TITLE.size * BOLD_SERIF), TITLE.linesMax);
  const lines = wrapText(text, (WIDTH - 2 * MARGIN) / TEXT.size, TEXT.linesMax);
  const top = titles.length === 0 ? MARGIN / 2 : MARGIN + titles.length * TITLE.line;
  const hasVerdict = verdict !== undefined && verdict.state !== "holds";
  const bottom = lines.length === 0 && !hasVerdict && !rules ? MARGIN / 2 : MARGIN + lines.length * TEXT.line;
  const form = { width: WIDTH - 2 * MARGIN, height: HEIGHT - top - bottom, look };
  /** @param {string} line @param {string} whole its paragraph @param {number} y @param {string} style */
  const write = (line, whole, y, style) => {
    const { lang, dir } = languageOf(whole, language);
    const x = dir === "rtl" ? WIDTH - MARGIN : MARGIN;
    return `<text x="${x}" y="${y}" lang="${lang}" direction="${dir}" ${style}>${asText(line)}</text>`;
  };
  const parts = [
    faces === "" ? "" : `<style>${faces}</style>`,
    `<rect width="${WIDTH}" height="${HEIGHT}" fill="${stage}"/>`,
    ...titles.map((line, index) =>
      write(
        line,
        title,
        MARGIN + index * TITLE.line + TITLE.size * 0.8,
        `font-family="'Source Serif 4',Georgia,serif" font-weight="600" font-size="${TITLE.size}" fill="${ink}"`,
      ),
    ),
    `<g transform="translate(${MARGIN} ${top})">${draw(form)}</g>`,
    ...lines.map((line, index) => write(line, text, HEIGHT - bottom + TEXT.line * (index + 1) - 4, `font-size="${TEXT.size}" fill="${soft}"`)),
    hasVerdict ? verdictMarkup(verdict, verdict.state === "suspended" ? soft : bad) : "",
    rules && at({ x: WIDTH - MARGIN, y: HEIGHT - 18 }, fitted(0, rules, 15, WIDTH / 2, ink, { "text-anchor": "end" })),
  ];
  const [width, height] = [WIDTH * scale, HEIGHT * scale];
  const type = "'Source Sans 3','Segoe UI','Helvetica Neue',system-ui,sans-serif";
  return {
    svg: `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="${type}">${parts.join("")}</svg>`,
    width,
    height,
  };
}

/** @param {import("../verdict.js").PageVerdict} verdict @param {string} colour */
function verdictMarkup({ state, label }, colour) {
  const icon = `<path d="${VERDICT_ICONS[state]}" fill="none" stroke="${colour}" stroke-width="1.8"/>`;
  return `<g transform="translate(${MARGIN} ${HEIGHT - 26})">${icon}<text x="22" y="13" font-size="15" font-weight="600" fill="${colour}">${label}</text></g>`;
}

/** @param {string} text */
function asText(text) {
  // XML allows neither control characters nor lone surrogates.
  return text
    .replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, "")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;");
}
