/** Exports an on-screen SVG element as a standalone image, with its computed styles inlined. */

/** The CSS properties to inline. */
const STYLES = [
  "fill",
  "fill-opacity",
  "stroke",
  "stroke-width",
  "stroke-dasharray",
  "stroke-linecap",
  "stroke-linejoin",
  "opacity",
  "font-family",
  "font-size",
  "font-weight",
  "paint-order",
  "text-anchor",
];

/**
 * @param {SVGSVGElement} svg
 * @returns {string} the element's children as markup, with inlined styles
 */
function styledContent(svg) {
  const copy = /** @type {SVGSVGElement} */ (svg.cloneNode(true));
  const copies = [...copy.querySelectorAll("*")];
  const elements = [...svg.querySelectorAll("*")];
  for (const [index, element] of elements.entries()) {
    const clone = copies[index];
    const style = getComputedStyle(element);
    clone?.removeAttribute("class");
    for (const name of STYLES) clone?.setAttribute(name, style.getPropertyValue(name));
  }
  // Remove tooltips and invisible click targets.
  for (const [index, element] of elements.entries()) {
    if (element.tagName === "title" || element.classList.contains("hit")) copies[index]?.remove();
  }
  return [...copy.childNodes]
    .filter((node) => node instanceof Element)
    .map((node) => new XMLSerializer().serializeToString(node))
    .join("");
}

/**
 * @param {SVGSVGElement} svg
 * @param {{ x: number, y: number, width: number, height: number }} box the visible part of the SVG
 * @param {{ over: SVGSVGElement | null, paper: string, faces: string }} how over: an overlay that does not scroll; paper: the background
 *   colour; faces: `@font-face` rules
 * @returns {{ svg: string, width: number, height: number }}
 */
export function exportVisibleSvg(svg, { x, y, width, height }, { over, paper, faces }) {
  const text = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="${x} ${y} ${width} ${height}"><style>${faces}</style><rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${paper}"/>${styledContent(svg)}${over ? `<g transform="translate(${x} ${y})">${styledContent(over)}</g>` : ""}</svg>`;
  return { svg: text, width, height };
}
