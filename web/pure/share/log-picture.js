/** Draws the tails of all logs as SVG, aligned by op, for posts and slides. */

import { entryName, logColumns } from "../data.js";
import { round } from "../stage/geometry.js";
import { hueIndex, PALETTES } from "../stage/palette.js";
import { crackPath } from "../stage/shapes.js";
import { escaped } from "../stage/svg.js";
import { isDamaged, isSpareRole, roleInTruth, loggedEntries } from "../replica-state.js";
import { shortViewText } from "../views.js";

const COLUMN_MIN = 84;
const LABEL = 150;
const ROW_MAX = 62;

/**
 * @param {import("../types.js").Frame} frame
 * @param {{ width: number, height: number, look: import("../stage/palette.js").Look }} form
 * @returns {string}
 */
export function logPictureOf(frame, { width, height, look }) {
  const { replicas, data } = frame;
  const { stage, ink, soft, faint, rule, on, views } = PALETTES[look];
  const count = Math.max(2, Math.floor((width - LABEL) / COLUMN_MIN));
  const ops = logColumns(Math.max(...replicas.map(({ head }) => head)), count, data.pinned_ops);
  const column = (width - LABEL) / count;
  const row = Math.min(ROW_MAX, (height - 34) / replicas.length);
  const top = (height - 34 - row * replicas.length) / 2 + 30;
  const side = row - 6;
  const heads = ops.map(
    (op, index) =>
      `<text x="${round(LABEL + (index + 0.5) * column)}" y="${round(top - 10)}" font-size="13" fill="${soft}" text-anchor="middle">op ${op}</text>`,
  );
  const rows = replicas.map((replica, at) => {
    const y = top + at * row;
    const role = roleInTruth(replica, frame);
    const hue = replica.up ? (views[hueIndex(replica.view)] ?? ink) : faint;
    const label =
      `<text x="0" y="${round(y + side / 2 + 1)}" font-size="17" font-weight="600" fill="${hue}">R${replica.id}</text>` +
      `<text x="0" y="${round(y + side / 2 + 17)}" font-size="12.5" fill="${soft}">${role}${isSpareRole(role) ? "" : `, view ${shortViewText(replica.view)}`}</text>`;
    if (role === "spare") return label;
    const cells = ops.map((op, index) => {
      const entry = loggedEntries(replica).find((each) => each.op === op);
      const x = LABEL + index * column + 3;
      const box = `x="${round(x)}" y="${round(y)}" width="${round(column - 6)}" height="${round(side)}" rx="4"`;
      if (!entry || entry.state === "missing") return `<rect ${box} fill="none" stroke="${rule}" stroke-dasharray="${entry ? "3 3" : "none"}"/>`;
      const colour = entry.view === null ? soft : (views[hueIndex(entry.view)] ?? ink);
      const isDone = entry.state === "committed";
      const line = (/** @type {string} */ text, /** @type {number} */ offset, /** @type {number} */ size) =>
        `<text x="${round(x + column / 2 - 3)}" y="${round(y + side / 2 + offset)}" font-size="${size}" text-anchor="middle" fill="${isDone ? on : colour}">${text}</text>`;
      const request = entry.label ? entryName(entry.label) : "header";
      const name =
        line(entry.label?.text === undefined ? request : messageMarkup(request), -1, 12) +
        line(entry.view === null ? "snapshot" : `view ${shortViewText(entry.view)}`, 11, 10);
      const crack = isDamaged(entry)
        ? `<path d="${crackPath(x, y, side, side)}" fill="none" stroke="${stage}" stroke-width="5"/><path d="${crackPath(x, y, side, side)}" fill="none" stroke="${ink}" stroke-width="2"/>`
        : "";
      return `<rect ${box} fill="${isDone ? colour : "none"}" stroke="${colour}" stroke-width="1.6"/>${name}${crack}`;
    });
    return label + cells.join("");
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">${heads.join("")}${rows.join("")}</svg>`;
}

/**
 * Shortens a visitor's message to fit a cell, and escapes it.
 * @param {string} text
 * @returns {string}
 */
function messageMarkup(text) {
  const letters = [...text];
  const limit = /[\u{1100}-\u{10ffff}]/u.test(text) ? 5 : 10;
  const short = letters.length > limit ? `${letters.slice(0, limit - 1).join("")}…` : text;
  return escaped(short);
}
