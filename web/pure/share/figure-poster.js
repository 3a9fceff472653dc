/** The poster of a figure: the cluster drawing as an SVG image without a background, in the theme of the page that shows it. */

import { drawField, fieldSize } from "../bugs/field.js";
import { PALETTES } from "../stage/palette.js";
import { at, tag, text } from "../stage/svg.js";
import { detailedPictureOf } from "./picture.js";

/** @typedef {{ frame: import("../types.js").Frame, still: import("./still.js").Still, name?: string }} Scene name: a heading, for runs side by side */

/** Readable on a phone, and as high as a figure. */
export const POSTER_SIZE = { width: 480, height: 320 };
const HEADING = 24;
const THEMES = "@media (prefers-color-scheme:dark){.light{display:none}.dark{display:inline}}";

/**
 * @param {Scene[]} scenes from left to right
 * @param {{ width: number, height: number }} size
 * @param {string | null} theme `light` or `dark` to have only that
 */
export function posterOf(scenes, { width, height }, theme) {
  const part = Math.floor(width / scenes.length);
  const draw = (/** @type {import("../stage/palette.js").Look} */ look) =>
    scenes
      .map(({ frame, still, name }, index) => {
        const top = name ? HEADING : 0;
        const heading = name ? at({ x: part / 2, y: -top / 2 }, text(0, name.replace(/[&<]/g, " "), 13, PALETTES[look].ink)) : "";
        return at({ x: index * part, y: top }, heading + detailedPictureOf(frame, still, { width: part, height: height - top, look, isClear: true }));
      })
      .join("");
  return themed(draw, { width, height }, theme);
}

/** @param {import("./poll-order.js").Choices} choices @param {typeof POSTER_SIZE} size @param {string | null} theme */
export function orderPosterOf({ title, rows }, size, theme) {
  const step = Math.min(42, (size.height - HEADING) / rows.length);
  const width = size.width / Math.max(...rows.map(({ length }) => length));
  const draw = (/** @type {import("../stage/palette.js").Look} */ look) => {
    const { ink } = PALETTES[look];
    const box = { x: 6 - width / 2, y: 4 - step / 2, width: width - 12, height: step - 8, rx: 7, fill: "none", stroke: ink };
    const tasks = rows.flatMap((row, y) =>
      row.map(({ label, runs }, x) => {
        const outline = tag("rect", { ...box, ...(runs ? { "stroke-width": 2.5 } : { "stroke-dasharray": "3 4" }) });
        return at({ x: (x + 0.5) * width, y: HEADING + (y + 0.5) * step }, outline + text(0, label, Math.min(16, width / 13, step / 2), ink));
      }),
    );
    return at({ x: size.width / 2, y: HEADING / 2 }, text(0, title, 15, ink)) + tasks.join("");
  };
  return themed(draw, size, theme);
}

/** @param {boolean[]} failed for each seed of a planted bug @param {number} width the height follows from it @param {string | null} theme */
export function seedsPosterOf(failed, width, theme) {
  const field = fieldSize(failed.length);
  const bottom = Math.round((field.height * width) / field.width);
  const draw = (/** @type {import("../stage/palette.js").Look} */ look) => {
    const { ink } = PALETTES[look];
    const cells = drawField(
      failed.map((isFailed) => (isFailed ? "failed" : "passed")),
      PALETTES[look],
    );
    return (
      tag("g", { transform: `scale(${width / field.width})` }, cells) +
      at({ x: width / 2, y: bottom + 16 }, text(0, `${failed.filter(Boolean).length} of ${failed.length} seeds failed`, 15, ink))
    );
  };
  return themed(draw, { width, height: bottom + 30 }, theme);
}

/** @param {(look: import("../stage/palette.js").Look) => string} draw @param {typeof POSTER_SIZE} size @param {string | null} theme */
function themed(draw, { width, height }, theme) {
  const content =
    theme === "light" || theme === "dark"
      ? draw(theme)
      : tag("style", {}, THEMES) + tag("g", { class: "light" }, draw("light")) + tag("g", { class: "dark", display: "none" }, draw("dark"));
  return tag("svg", { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `0 0 ${width} ${height}`, "font-family": "sans-serif" }, content);
}
