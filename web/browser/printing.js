/**
 * Scales the pictures to the paper. Each is drawn for its size on screen, and a browser lays out the printed page without
 * giving it a chance to draw again.
 */

/** @param {ParentNode} root @returns {Element[]} also those in shadow roots */
function descendants(root) {
  return [...root.querySelectorAll("*")].flatMap((each) => [each, ...(each.shadowRoot ? descendants(each.shadowRoot) : [])]);
}

/** @param {SVGSVGElement | HTMLCanvasElement} picture */
function scaleUntilPrinted(picture) {
  const { clientWidth, clientHeight, style } = picture;
  const { maxWidth, objectFit } = style;
  const needsViewBox = picture instanceof SVGSVGElement && clientWidth > 0 && !picture.hasAttribute("viewBox");
  if (needsViewBox) picture.setAttribute("viewBox", `0 0 ${clientWidth} ${clientHeight}`);
  Object.assign(style, { maxWidth: "100%", objectFit: "contain" });
  const restore = () => {
    if (needsViewBox) picture.removeAttribute("viewBox");
    Object.assign(style, { maxWidth, objectFit });
  };
  addEventListener("afterprint", restore, { once: true });
}

addEventListener("beforeprint", () => {
  for (const element of descendants(document)) {
    const isOutermostSvg = element instanceof SVGSVGElement && !element.ownerSVGElement;
    if (isOutermostSvg || element instanceof HTMLCanvasElement) scaleUntilPrinted(element);
  }
});
