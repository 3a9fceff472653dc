/** The URL that Share offers for what is on screen. */

import { viewOf } from "../pure/routes.js";
import { mergeLink } from "../pure/link.js";
import { findPreview } from "../pure/share/preview-page.js";
import { branchOf } from "../state/store.js";
import { writePanels } from "./panel-query.js";
import { publicUrl } from "./public-address.js";
import { pageUrl, viewQuery } from "./view-query.js";

/**
 * @param {import("../state/parts.js").App} app
 * @param {number | null} start an earlier tick to open at. At 0 the run plays by itself.
 * @returns {string} without a note, on the public site, and by way of the run's preview page if it has one
 */
export function shareUrl({ store: { state }, now, audience }, start = null) {
  if (state.route.screen === "library") return publicUrl(pageUrl("", `view=${state.route.section}`));
  const link = start === null ? now.link() : mergeLink(now.link(), { at: start || null, hash: null });
  const url = new URL(pageUrl(link, viewQuery(state)));
  writePanels(state, url.searchParams);
  if (start === null && audience.laterCard) url.searchParams.set("card", String(audience.laterCard));
  // These name what happens only later.
  if (start !== null) for (const key of ["poll", "follow", "select", "range"]) url.searchParams.delete(key);
  const story = state.route.screen === "bugs" ? null : branchOf(state)?.telling;
  const preview = findPreview(link, story, viewOf(state.route) === "experiment" ? state.jobs.experiment : null);
  return publicUrl(preview ? new URL(preview + url.search + url.hash, url).href : url.href);
}
