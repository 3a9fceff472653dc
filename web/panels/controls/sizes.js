/** The page's three layouts, as media queries of which exactly one matches, and the sizes that they share with embeds. */

import { unsafeCSS } from "lit";

/** The two-column layout. */
export const wide = unsafeCSS("(width > 820px) and (height >= 520px)");
/** A phone in landscape, or a zoomed laptop. */
export const short = unsafeCSS("(width >= 600px) and (height < 520px)");
/** The one-column layout. */
export const upright = unsafeCSS("(width <= 820px) and (height >= 520px), (width < 600px)");

/** The logs picture's height, given `--replicas`. It is independent of the content, so that a view change does not move the cluster. */
export const logsHeight = unsafeCSS("calc(140px + var(--replicas) * 20px)");
/** The logs picture's minimum height: the mode buttons, the op numbers and up to five replica rows. */
export const logsMinHeight = unsafeCSS("calc(54px + min(var(--replicas), 5) * 18px)");
