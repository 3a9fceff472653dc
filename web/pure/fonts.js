/** The page's fonts, which lie in `fonts/`. */

/** @typedef {{ family: string, file: string, weight: string }} Face */

/** @type {Face[]} */
export const SANS = [
  { family: "Source Sans 3", file: "source-sans-3-latin-400-normal.woff2", weight: "400" },
  { family: "Source Sans 3", file: "source-sans-3-latin-600-normal.woff2", weight: "600" },
];

export const FACES = [...SANS, { family: "Source Serif 4", file: "source-serif-4-latin-600-normal.woff2", weight: "600" }];

/** @param {Face} face @param {string} base64 its file @returns {string} CSS that embeds it */
export const faceRule = ({ family, weight }, base64) =>
  `@font-face{font-family:'${family}';font-weight:${weight};src:url(data:font/woff2;base64,${base64}) format('woff2')}`;
