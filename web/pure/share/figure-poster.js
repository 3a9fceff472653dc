/** The poster of a figure: its pictures as one SVG image without a background, in the theme of the page that shows it. */

import { drawField, fieldSize } from "../bugs/field.js";
import { PALETTES } from "../stage/palette.js";
import { at, BOLD, escaped, tag, text } from "../stage/svg.js";
import { FONTS } from "./picture.js";
import { wrapText } from "./wrap.js";

/**
 * @typedef {import("./pictures.js").Form & { look: import("../stage/palette.js").Look }} PaneForm
 * @typedef {{ draw: (form: PaneForm) => string, heading?: string }} Pane heading: for runs side by side
 * @typedef {{ width: number, height: number, theme: string | null, faces: string }} Form theme: `light` or `dark` to have only that; faces: CSS that
 *   embeds the fonts, since an image cannot load any
 */

/** Readable on a phone, and as high as a figure. */
export const POSTER_SIZE = { width: 480, height: 320 };
/** The height of a figure with steps, and of their sentence and slider. */
export const STEPS = { height: 440, footer: 84 };
const SENTENCE = { size: 16.5, line: 21, lines: 3 };
const HEADING = 24;
const THEMES = "@media (prefers-color-scheme:dark){.light{display:none}.dark{display:inline}}";

/**
 * @param {Pane[]} panes two runs stand side by side, and other views under each other
 * @param {string | null} sentence of a step
 * @param {Form} form
 */
export function posterOf(panes, sentence, form) {
  const bottom = form.height - (sentence === null ? 0 : STEPS.footer);
  const columns = panes.filter(({ heading }) => heading).length || 1;
  const [width, height] = [Math.floor(form.width / columns), Math.floor(bottom / (panes.length - columns + 1))];
  return themed(form, (look) => {
    const colours = PALETTES[look];
    const pictures = panes.map(({ draw, heading }, index) => {
      if (!heading) return at({ x: 0, y: (index - columns + 1) * height }, draw({ width: form.width, height, colours, look }));
      const name = at({ x: width / 2, y: -HEADING / 2 }, text(0, escaped(heading), 13, colours.ink));
      return at({ x: index * width, y: HEADING }, name + draw({ width, height: height - HEADING, colours, look }));
    });
    const lines = wrapText(sentence ?? "", form.width / SENTENCE.size, SENTENCE.lines);
    const words = lines.map((each, index) => text(index * SENTENCE.line, escaped(each), SENTENCE.size, colours.ink, BOLD));
    return pictures.join("") + at({ x: form.width / 2, y: bottom + 15 }, words.join(""));
  });
}

/** @param {boolean[]} failed for each seed of a planted bug @param {Form} form its height follows from its width */
export function seedsPosterOf(failed, form) {
  const field = fieldSize(failed.length);
  const bottom = Math.round((field.height * form.width) / field.width);
  return themed({ ...form, height: bottom + 30 }, (look) => {
    const cells = drawField(
      failed.map((isFailed) => (isFailed ? "failed" : "passed")),
      PALETTES[look],
    );
    return (
      tag("g", { transform: `scale(${form.width / field.width})` }, cells) +
      at({ x: form.width / 2, y: bottom + 16 }, text(0, `${failed.filter(Boolean).length} of ${failed.length} seeds failed`, 15, PALETTES[look].ink))
    );
  });
}

/** @param {Form} form @param {(look: import("../stage/palette.js").Look) => string} draw */
function themed({ width, height, theme, faces }, draw) {
  const content =
    theme === "light" || theme === "dark"
      ? tag("style", {}, faces) + draw(theme)
      : tag("style", {}, THEMES + faces) + tag("g", { class: "light" }, draw("light")) + tag("g", { class: "dark", display: "none" }, draw("dark"));
  return tag("svg", { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `0 0 ${width} ${height}`, "font-family": FONTS }, content);
}
