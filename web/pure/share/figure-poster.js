/** The poster of a figure: the cluster drawing as an SVG image without a background, in the theme of the page that shows it. */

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
  const content =
    theme === "light" || theme === "dark"
      ? draw(theme)
      : tag("style", {}, THEMES) + tag("g", { class: "light" }, draw("light")) + tag("g", { class: "dark", display: "none" }, draw("dark"));
  return tag("svg", { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `0 0 ${width} ${height}`, "font-family": "sans-serif" }, content);
}
