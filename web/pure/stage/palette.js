/** The cluster drawing's colours for exported images, which have no style sheet. A test keeps them equal to `style.css`. */

import { configurationOf } from "../views.js";

/** @typedef {"light" | "dark"} Look */
/** @typedef {{ stage: string, sheet: string, ink: string, soft: string, faint: string, edge: string, rule: string, on: string, ok: string, bad: string, quorum: string, views: string[] }} Palette */

/** The number of view colours. Later views reuse them. */
const HUES = 8;

/** Faults are black on hazard yellow in both themes. Red is reserved for violations. */
export const FAULT = { fill: "#ffd23c", ink: "#1d1f24" };

/** The opacity of whatever a frame is not about. */
export const DIMMED = 0.5;

/** @type {Record<Look, Palette>} */
export const PALETTES = {
  light: {
    stage: "#f5f3ec",
    sheet: "#ffffff",
    ink: "#1d1f24",
    soft: "#555a65",
    faint: "#666b75",
    edge: "#85898f",
    rule: "#ddd9cf",
    on: "#fbfaf6",
    ok: "#2a5f6e",
    bad: "#b3261e",
    quorum: "#1f7048",
    views: ["#00579a", "#2f6b12", "#57288f", "#00757a", "#8a1a86", "#3d43b8", "#3d4757", "#65574a"],
  },
  dark: {
    stage: "#0c0f14",
    sheet: "#191d25",
    ink: "#ebe8e1",
    soft: "#adb2bc",
    faint: "#8b919c",
    edge: "#767d89",
    rule: "#2c323c",
    on: "#11141a",
    ok: "#8cc7d4",
    bad: "#ff7b6b",
    quorum: "#72d3a0",
    views: ["#63b9fe", "#8fd873", "#b99af0", "#6fd8d1", "#ee9bea", "#9fb0ff", "#c3cbdb", "#c4b8a8"],
  },
};

/**
 * @param {number} view
 * @returns {number} the index of its hue
 */
export function hueIndex(view) {
  // Counts start again in each configuration, and the colour should change with it.
  return (view + Math.max(0, configurationOf(view) - 1) + HUES) % HUES;
}

/** The colours of a poster's marks. Stored posters have their indexes, so add to the end. @param {Palette} palette */
export function posterColours({ views, soft, edge, ink, on, sheet, stage, rule, bad }) {
  return [...views.slice(0, 5), soft, edge, ...views.slice(5), ink, on, sheet, stage, rule, bad, FAULT.fill, FAULT.ink, "#fff"];
}
