/** Draws the poster of an embed, one pane per view. `pure/share/poster-code.js` writes and describes the code that it reads. */

import { PALETTES, posterColours } from "../pure/stage/palette.js";
import { pictureOf, pictureText } from "../pure/share/picture.js";
import { idleStill } from "../pure/share/still.js";
import { readStill } from "../pure/share/still-code.js";

/**
 * @param {HTMLElement} box
 * @param {{ views: string[], still: string, look: "light" | "dark", note: string, replicas: number, clients: number, members: string }} poster
 *   note: shown instead of the views
 */
export function drawPoster(box, { views, still, look, note, replicas, clients, members }) {
  const palette = PALETTES[look];
  const [cluster = "", ...others] = still.split("*");
  /** @type {HTMLElement} */ (box.parentElement).style.cssText = `background:${palette.stage};--ink:${palette.ink};--on:${palette.on}`;
  const first = readStill(cluster) ?? idleStill(replicas, clients, members);
  const hasStrips = views.includes("logs") && !views.includes("compare");
  box.style.setProperty("--replicas", `${first.replicas.length}`);
  for (const pane of layOut(box, note ? [""] : views)) {
    const view = pane.className;
    const code = others.find((other) => other.startsWith(`${view}.`))?.slice(view.length + 1);
    let label = view;
    if (view === "cluster" || view === "compare") {
      const shown = (code && readStill(code)) || first;
      // A frame that is off screen may have no size yet, and must still print.
      const size = { width: pane.clientWidth || 640, height: pane.clientHeight || 360 };
      pane.innerHTML = pictureOf(shown, { ...size, look, hasStrips });
      label = pictureText(shown);
    } else if (code) {
      pane.innerHTML = `<svg text-anchor="middle" font-size="12">${code
        .split("_")
        .map((mark) => markOf(mark, posterColours(palette), palette.on))
        .join("")}</svg>`;
    } else pane.textContent = note || `Press Play to ${view === "rule" ? "write" : "see"} the ${view}`.replace("the what-", "what ");
    Object.assign(pane.firstElementChild ?? {}, { role: "img", ariaLabel: label });
  }
}

/**
 * Nests the panes as the player nests its views, for the rules of `panels/embed/view-layout.js`.
 * @param {HTMLElement} box
 * @param {string[]} views in the order of `EMBEDDABLE`
 */
function layOut(box, views) {
  const panes = views.map((view) => `<div class="${view}"></div>`);
  const logs = views.includes("logs") ? panes.splice(-1) : [];
  if (views.includes("compare")) {
    panes.unshift(section("pair", panes.splice(0, 2)));
    // The code has no logs of the second run.
    if (logs.length > 0) logs.push("<span></span>");
  }
  box.innerHTML = section("views", panes) + section("rows", logs);
  return box.querySelectorAll("div");
}

/** @param {string} name @param {string[]} children */
function section(name, children) {
  return `<section class="${name}" ${children.length > 0 ? "" : "hidden"}>${children.join("")}</section>`;
}

/**
 * @param {string} mark
 * @param {string[]} colours
 * @param {string} onFill the colour of text on a filled box
 */
function markOf(mark, colours, onFill) {
  const [kind, index] = mark;
  const colour = colours[Number.parseInt(index, 36)];
  const [x = 0, y = 0, x2 = 0, y2 = 0] = [2, 4, 6, 8].map((at) => Number.parseInt(mark.slice(at, at + 2), 36) / 10 || 0);
  const shape = kind === "l" ? `line x1="${x}%" y1="${y}%" x2="${x2}%" y2="${y2}%"` : `rect x="${x}%" y="${y}%" width="${x2 - x}%" height="${y2 - y}%" rx="2"`;
  const label = mark.slice(10).replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  const anchor = ["start", "middle", "end"][y2];
  if (kind === "t") return `<text x="${x}%" y="${y}%" dy="4" font-size="${x2}" text-anchor="${anchor}" fill="${colour}">${label}</text>`;
  if (kind === "p") return `<${shape} opacity=".1" fill="${colour}"/>`;
  return `<${shape} stroke="${colour}" fill="${kind === "f" ? colour : "none"}"/><text x="${(x + x2) / 2}%" y="${(y + y2) / 2}%" dy="4" fill="${kind === "f" ? onFill : colour}">${label}</text>`;
}
