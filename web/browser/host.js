/** Whether this page is an embed, and whether the reader of the host page can see it. */

import { wake } from "./animation.js";

export const isEmbed = document.documentElement.hasAttribute("data-embed");

let isHiddenByHost = false;

/** @param {boolean} isHidden whether the host hides it in a way that a frame cannot observe, such as a transparent slide */
export function setHiddenByHost(isHidden) {
  isHiddenByHost = isHidden;
  wake();
}

/** @returns {() => boolean} a function that tells whether this page is visible; playback stops while it is not */
export function followSight() {
  let isOnScreen = true;
  const observer = new IntersectionObserver((entries) => {
    isOnScreen = entries.at(-1)?.isIntersecting ?? true;
    wake();
  });
  if (isEmbed) observer.observe(document.documentElement);
  return () => isOnScreen && !isHiddenByHost;
}

/** @returns {boolean} whether this is a phone or tablet, or has as little memory. Only Chromium reports memory, in GB. */
export function isSmallDevice() {
  const { deviceMemory = Infinity } = /** @type {{ deviceMemory?: number }} */ (navigator);
  return deviceMemory <= 2 || matchMedia("(pointer: coarse), (max-width: 600px)").matches;
}
