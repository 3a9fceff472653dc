/** The cluster drawing's colours for exported images, which have no style sheet. A test keeps them equal to `style.css`. */

/** @typedef {"light" | "dark"} Look */
/** @typedef {{ stage: string, sheet: string, ink: string, soft: string, faint: string, edge: string, rule: string, on: string, bad: string, quorum: string, views: string[] }} Palette */

/** The number of view colours. Later views reuse them. */
const HUES = 8;

/** Faults are black on hazard yellow in both themes. Red is reserved for violations. */
export const FAULT = { fill: "#ffd23c", ink: "#1d1f24" };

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
    bad: "#b3261e",
    quorum: "#1f7048",
    views: ["#00579a", "#955600", "#57288f", "#00757a", "#841c58", "#566b00", "#3d4757", "#7a3f2c"],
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
    bad: "#ff7b6b",
    quorum: "#72d3a0",
    views: ["#63b9fe", "#f3b94c", "#b99af0", "#6fd8d1", "#f07fba", "#b4d35f", "#c3cbdb", "#e0a88c"],
  },
};

/**
 * @param {number} view
 * @returns {number} the index of its hue
 */
export function hueIndex(view) {
  return ((view % HUES) + HUES) % HUES;
}
