/** Draws each quorum as a translucent band around its members, so that their overlap can be seen. */

import { linkBoxes } from "./draw-network.js";
import { bestSpot, boxAround } from "../draw/place.js";
import { between, placeOf, round } from "./geometry.js";
import { at, BOLD, fitted, halo, tag, textWidth } from "../draw/svg.js";

/** @typedef {import("./geometry.js").Point} Point */
/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./geometry.js").Box} Box */

/** The points that stand for a band between two members. */
const ALONG = [0.2, 0.35, 0.5, 0.65, 0.8];

/**
 * @param {import("../share/still.js").Still} still
 * @param {Layout} layout
 * @param {import("./palette.js").Palette} colours
 * @param {Box[]} taken the labels are added to it
 * @returns {{ bands: string, labels: string }}
 */
export function drawQuorums(still, layout, colours, taken) {
  const quorums = still.subject?.quorums ?? [];
  const lanes = quorums.length === 0 ? [] : linkBoxes(still, layout);
  const borders = layout.regions.flatMap(({ x, y, width, height }) => {
    return [x, x + width].map((side) => boxAround({ x: side, y: y + height / 2 }, 6, height));
  });
  let [bands, labels] = ["", ""];
  for (const [index, quorum] of quorums.entries()) {
    const colour = colours.views[quorum.hue] ?? colours.ink;
    // Their widths differ, so that two bands with the same members both show.
    const reach = layout.radius * (index === 0 ? 1.32 : 1.5);
    const points = quorum.members.map((id) => placeOf(layout, `${id}`));
    const others = Object.keys(layout.logs).flatMap((name) => (quorum.members.includes(Number(name)) ? [] : [placeOf(layout, name)]));
    bands += tag("path", { d: bandPath(points, others, reach, layout.radius), fill: colour, "fill-opacity": 0.15 });
    // The tally says the same, with its count.
    if (quorum.awaits && quorum.awaits === still.decision?.kind) continue;
    const rays = labelRays(points, layout);
    const place = (/** @type {Box[]} */ avoided) => bestSpot(layout, avoided, labelSpots(quorum.labels, rays, reach, layout));
    const rivals = quorums.flatMap((other) => (other === quorum ? [] : bandBoxes(other.members, layout)));
    // If it can, a label stays off the other band, the borders of panels, and the links, where packets travel.
    const crowded = [...taken, ...borders, ...rivals];
    const label = place([...crowded, ...lanes]) ?? place(crowded) ?? place([...taken, ...rivals]) ?? place(taken);
    if (!label) continue;
    taken.push(boxAround(label, label.width + 2, label.height + 2));
    labels += at(label, fitted(0, label.text, label.size, label.width, colour, { ...BOLD, ...halo(colours.stage, 3) }));
  }
  return { bands, labels };
}

/** @param {number[]} members @param {Layout} layout @returns {Box[]} roughly the area of their band */
function bandBoxes(members, layout) {
  const points = members.map((id) => placeOf(layout, `${id}`));
  return points.slice(1).flatMap((b, index) => ALONG.map((part) => boxAround(between(points[index], b, part), 2 * layout.radius, 2 * layout.radius)));
}

/** A band narrows where it would seem to include another replica. @param {Point[]} points @param {Point[]} others @param {number} reach @param {number} radius */
function bandPath(points, others, reach, radius) {
  const r = round(reach);
  // Every part winds clockwise, so that overlapping parts are filled once.
  const discs = points.map(({ x, y }) => `M${round(x - r)} ${round(y)}a${r} ${r} 0 0 1 ${2 * r} 0a${r} ${r} 0 0 1 ${-2 * r} 0Z`);
  const bars = points.slice(1).map((b, index) => {
    const a = points[index];
    const isCrowded = others.some(({ x, y }) => ALONG.map((part) => between(a, b, part)).some((on) => Math.hypot(on.x - x, on.y - y) < reach + radius));
    const scale = (isCrowded ? reach / 4 : reach) / (Math.hypot(b.x - a.x, b.y - a.y) || 1);
    const [dx, dy] = [(b.y - a.y) * scale, (a.x - b.x) * scale];
    const corner = (/** @type {Point} */ { x, y }, /** @type {number} */ side) => `${round(x + side * dx)} ${round(y + side * dy)}`;
    return `M${corner(a, 1)}L${corner(b, 1)}L${corner(b, -1)}L${corner(a, -1)}Z`;
  });
  return [...discs, ...bars].join("");
}

/** @param {Point[]} points @param {Layout} layout @returns {{ from: Point, angle: number }[]} where a label may leave the band, best first */
function labelRays(points, layout) {
  const all = Object.keys(layout.logs).map((name) => placeOf(layout, name));
  const centre = { x: all.reduce((sum, { x }) => sum + x, 0) / all.length, y: all.reduce((sum, { y }) => sum + y, 0) / all.length };
  const sides = points.slice(1).flatMap((b, index) => {
    const a = points[index];
    const normal = Math.atan2(a.x - b.x, b.y - a.y);
    const isOutward = Math.cos(normal) * (a.x - centre.x) + Math.sin(normal) * (a.y - centre.y) >= 0;
    return [0.5, 0.35, 0.65].map((part) => ({ from: between(a, b, part), angle: isOutward ? normal : normal + Math.PI }));
  });
  const around = points.flatMap((from) => [0, 4, 1, 3, 7, 5, 2, 6, 0.5, 3.5].map((eighth) => ({ from, angle: (eighth * Math.PI) / 4 })));
  return [...sides, ...sides.map(({ from, angle }) => ({ from, angle: angle + Math.PI })), ...around];
}

/**
 * @param {string[]} texts longest first
 * @param {ReturnType<typeof labelRays>} rays
 * @param {number} reach of the band
 * @param {Layout} layout
 */
function* labelSpots(texts, rays, reach, layout) {
  const size = Math.max(12, Math.min(19, layout.radius * 0.42));
  for (const text of texts) {
    const [width, height] = [Math.min(textWidth(text, size), 16 * size), size * 1.25];
    // Beside the band if possible, and otherwise on it.
    for (const distance of [reach + 4, reach + 30, reach / 2, 6]) {
      for (const { from, angle } of rays) {
        const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
        const out = distance + (Math.abs(cos) * width + Math.abs(sin) * height) / 2;
        yield { x: from.x + cos * out, y: from.y + sin * out, text, size, width, height };
      }
    }
  }
}
