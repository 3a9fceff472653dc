/** Draws replicas as SVG markup, each centred on the origin. */

import { isDownRole, isSpareRole } from "../replica-state.js";
import { arcPath } from "./geometry.js";
import { captionWidth, DETAIL } from "./areas.js";
import { FAULT, hueIndex } from "./palette.js";
import { alarmPaths, badgePath, clockHands, crossPath, diskPaths } from "./shapes.js";
import { at, BOLD, fitted, halo, line, pill, tag, text } from "../draw/svg.js";
import { configurationOf, shortViewText } from "../views.js";

/** @typedef {import("./palette.js").Palette} Palette */
/** @typedef {import("../share/still.js").StillReplica} Replica */

/**
 * @param {Replica} replica
 * @param {number} r
 * @param {Palette} colours
 * @param {number} id
 */
export function drawReplica({ role, view, commit, lag, isInFirstView, hidesView, isNext }, r, { stage, sheet, ink, soft, rule, on, views }, id) {
  const isOutline = isSpareRole(role) || role === "joining";
  const hue = isSpareRole(role) ? soft : (views[hueIndex(view)] ?? ink);
  const [isDown, isPrimary] = [isDownRole(role), role === "primary"];
  const face = isDown ? "#fff" : isPrimary ? on : hue;
  const hasView = r >= DETAIL.view && !isDown && !isOutline && !hidesView;
  const badge = isDown || r < 12 ? null : badgePath(role, r * 0.2);
  const size = Math.max(11, r * 0.27);
  const below = r + 10;
  // The number of a configuration's first view only selects its primary, and would look like a count of elections.
  const [viewLabel, viewSuffix] = isInFirstView ? [`config ${configurationOf(view)}`, ""] : [`view ${shortViewText(view)}`, ` v${shortViewText(view)}`];
  const suffix = commit && (isPrimary || role === "backup") ? ` ✓${commit}` : hasView || isOutline || hidesView ? "" : viewSuffix;
  const parts = [
    isDown
      ? tag("circle", { r: r * 0.95, fill: FAULT.ink, stroke: FAULT.fill, "stroke-width": r * 0.1, "stroke-dasharray": role !== "crashed" && r / 4 }) +
        at({ x: 0, y: -r * 0.3 }, line(role === "halted" ? `M${-r * 0.36} 0H${r * 0.36}` : crossPath(r * 0.27), FAULT.fill, r * 0.16))
      : tag("circle", { r: r * 0.96, fill: isOutline ? stage : sheet, stroke: !isOutline && rule, "stroke-width": r * 0.07 }) +
        tag("circle", {
          r: r * 0.82,
          fill: hue,
          "fill-opacity": isPrimary ? 1 : isOutline ? 0 : 0.12,
          stroke: hue,
          "stroke-width": role === "backup" ? 1 : 2,
          "stroke-dasharray": !isPrimary && role !== "backup" && "5 4",
        }),
    badge && at({ x: 0, y: -r * 0.48 }, badge.isOpen ? line(badge.d, face, 2) : tag("path", { d: badge.d, fill: face })),
    text(r * (isDown ? 0.44 : badge && !hasView ? 0.15 : 0), `R${id}`, Math.max(Math.min(isDown ? 10 : 12, r), r * (isDown ? 0.44 : 0.54)), face, BOLD),
    hasView && text(r * 0.44, viewLabel, Math.max(10, r * 0.26), face),
    r >= DETAIL.role &&
      (isDown || role === "paused"
        ? pill(below, role, size, FAULT.fill, FAULT.ink)
        : lag && role === "backup"
          ? pill(below, `${lag.ops} behind`, size, ink, on)
          : fitted(below, isNext ? "next primary" : role + suffix, size, captionWidth(r) - 2, role === "backup" ? soft : hue, {
              ...halo(stage),
              ...(role !== "backup" && BOLD),
            })),
  ];
  return parts.filter(Boolean).join("");
}

/** Badges for disk faults, clock skew and violations. @param {Replica} replica @param {number} r @param {Palette} colours */
export function drawWarnings({ hasDiskTrouble, isClockOff, isBroken }, r, { stage, bad, on }) {
  const s = Math.max(4, r * 0.17);
  // On a small replica, a badge stands further out, to keep off its name.
  const [x, y] = [Math.max(12, r * 0.8), Math.max(9, r * 0.66)];
  const corner = (/** @type {number} */ side, /** @type {string} */ d) =>
    at({ x: side * x, y }, tag("circle", { r: s * 1.6, fill: FAULT.fill }) + line(d, FAULT.ink, 1.4));
  const [triangle, mark] = alarmPaths(s * 1.6);
  const parts = [
    isBroken && tag("circle", { r: r + 3, fill: "none", stroke: bad, "stroke-width": 3 }),
    hasDiskTrouble && corner(1, diskPaths(s).join("")),
    isClockOff && corner(-1, arcPath({ x: 0, y: 0 }, s, 1) + clockHands(s)),
    isBroken && at({ x: r * 0.8, y: -r * 0.7 }, tag("path", { d: triangle, fill: bad, ...halo(stage) }) + line(mark, on, 2)),
  ];
  return parts.filter(Boolean).join("");
}

/** The time left on the replica's next timeout, or the progress of a joining one. @param {Replica} replica @param {number} r @param {Palette} colours */
export function drawTimer({ wait, view }, r, { views, ink }) {
  return wait > 0 ? line(arcPath({ x: 0, y: 0 }, r * 0.96, wait), views[hueIndex(view)] ?? ink, r * 0.08) : "";
}
