/** Builds SVG markup as text. Only `fitted` escapes its text: pass the other functions only numbers and fixed words. */

/** @typedef {Record<string, string | number | false>} Attributes */
/** @typedef {import("./place.js").Point} Point */

/** A tenth of a pixel is enough for SVG. @param {number} value */
export const round = (value) => Math.round(value * 10) / 10;

export const BOLD = { "font-weight": 600 };

/** @param {string} name @param {Attributes} attributes false omits one @param {string} [content] */
export function tag(name, attributes, content = "") {
  let markup = `<${name}`;
  for (const key in attributes) {
    const value = attributes[key];
    if (value !== false) markup += ` ${key}="${typeof value === "number" && Math.abs(value) > 1 ? round(value) : value}"`;
  }
  return `${markup}>${content}</${name}>`;
}

/** @param {Point} origin @param {string} content @param {string} [transform] applied around the origin */
export const at = ({ x, y }, content, transform = "") => tag("g", { transform: `translate(${round(x)} ${round(y)})${transform}` }, content);

/** Text centred on (0, y). @param {number} y @param {string | number} content @param {number} size @param {string} fill @param {Attributes} [more] */
export const text = (y, content, size, fill, more) =>
  tag("text", { y: y + size * 0.34, "font-size": size, fill, "text-anchor": "middle", ...more }, String(content));

/** @param {string} d @param {string} stroke @param {number} width @param {Attributes} [more] */
export const line = (d, stroke, width, more) =>
  tag("path", { d, fill: "none", stroke, "stroke-width": width, "stroke-linecap": "round", "stroke-linejoin": "round", ...more });

/** An outline that keeps text legible over lines. @param {string} stroke @param {number} [width] */
export const halo = (stroke, width = 4) => ({ stroke, "stroke-width": width, "stroke-linejoin": "round", "paint-order": "stroke" });

/** @param {string} content @param {number} size */
export const pillWidth = (content, size) => textWidth(content, size) + 1.1 * size;

/**
 * A rounded label centred on (0, y). The text is fitted, because posters use whatever font the reader has.
 * @param {number} y
 * @param {string} content
 * @param {number} size
 * @param {string} fill
 * @param {string} ink
 */
export function pill(y, content, size, fill, ink) {
  const width = pillWidth(content, size);
  return (
    tag("rect", { x: -width / 2, y: y - size * 0.72, width, height: size * 1.44, rx: size * 0.72, fill }) +
    text(y, content, size, ink, { ...BOLD, textLength: width - 1.1 * size, lengthAdjust: "spacingAndGlyphs" })
  );
}

/** XML can represent neither most control characters nor lone surrogates. @param {string} content */
export const escaped = (content) => content.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, "\ufffd").replace(/[&<>]/g, (letter) => `&#${letter.charCodeAt(0)};`);

/** An estimate, since no font is available to measure. It is a little on the wide side. @param {string} content @param {number} size */
export function textWidth(content, size) {
  let width = 0;
  for (const letter of content) width += " .,·’fijlrt-".includes(letter) ? 0.31 : "mwMW@%…".includes(letter) ? 0.85 : letter > "\u2e7f" ? 1.15 : 0.55;
  return width * size;
}

/** How many times wider than its room a text may be, before it is condensed. */
const CONDENSED_MAX = 1.45;
/** No text is made smaller than this to fit. */
export const FONT_MIN = 10;

/** @param {string} content @param {number} size @param {number} room @returns {string} it, or as much as `fitted` can show and an ellipsis */
export function shortened(content, size, room) {
  let shown = content;
  for (const letters = [...content]; letters.length > 1 && textWidth(shown, size) > room * CONDENSED_MAX; shown = `${letters.join("")}…`) letters.pop();
  return shown;
}

/**
 * Any text, centred on (0, y). To fit, it is condensed and then set smaller. It is shortened only if no wording fits even then.
 * @param {number} y
 * @param {string | string[]} content or its wordings, best first
 * @param {number} size
 * @param {number} room its greatest width
 * @param {string} fill
 * @param {Attributes} [more]
 */
export function fitted(y, content, size, room, fill, more) {
  const sizeOf = (/** @type {string} */ words) => Math.min(size, (room * CONDENSED_MAX) / textWidth(words, 1));
  const wordings = [content].flat();
  const whole = wordings.find((words) => sizeOf(words) >= Math.min(size, FONT_MIN));
  const [shown, font] = whole === undefined ? [shortened(wordings[wordings.length - 1], size, room), size] : [whole, sizeOf(whole)];
  return text(y, escaped(shown), font, fill, textWidth(shown, font) > room ? { ...more, textLength: room, lengthAdjust: "spacingAndGlyphs" } : more);
}
