/** Messaging helpers that the poster and the running embed share. They are part of the poster script, so they must stay small. */

import { written } from "../../pure/messages.js";
import { currentUrl } from "../current-url.js";
import { queryForm } from "../../pure/share/url-forms.js";

/** The window event by which the running embed takes over the host's commands from the poster. */
export const LISTENING = "vsr-listening";
/** The window event by which it tells the poster that a download failed. Its `detail` is the message. */
export const NOT_LOADED = "vsr-not-loaded";

/** @param {import("../../pure/messages.js").Report} message */
export function report(message) {
  if (window.parent !== window) window.parent.postMessage(written(message), "*");
}

/**
 * The element gives its options in the frame's name, which is never sent to a host. Share's iframes repeat their query there, since some
 * hosts drop it in a redirect.
 * @returns {string} the embed's options, as a query
 */
export function optionsInUrl() {
  const isNamed = location.search === "" && window.name.startsWith("?");
  return isNamed ? new URL(queryForm(window.name + location.hash), location.href).search : currentUrl().search;
}

/** @returns {string} the link or story text in the frame's URL */
export function runInUrl() {
  const run = currentUrl().hash.slice(1);
  try {
    return decodeURIComponent(run);
  } catch {
    return run;
  }
}

/** An embed is seen when this share of it is on screen, or this many pixels, since it may be taller than the window. */
const SEEN = { share: 0.6, height: 220 };

/** @param {Element} element one that fills the frame @param {() => void} listener may be called many times */
export function onSeen(element, listener) {
  const isSeen = (/** @type {IntersectionObserverEntry} */ entry) => entry.intersectionRatio >= SEEN.share || entry.intersectionRect.height >= SEEN.height;
  const threshold = Array.from({ length: 21 }, (_, index) => index / 20);
  new IntersectionObserver((entries) => entries.some(isSeen) && listener(), { threshold }).observe(element);
}

/** @returns {number} the height that suits the cluster alone at this width */
export function preferredHeight() {
  return Math.round(Math.min(520, Math.max(420, innerWidth * 0.6)));
}
