/** The page's three layouts, as media queries. Exactly one of them matches. */

import { unsafeCSS } from "lit";

/** Two columns. */
export const wide = unsafeCSS("(width > 820px) and (height >= 520px)");
/** A phone on its side, or a zoomed laptop. */
export const short = unsafeCSS("(width >= 600px) and (height < 520px)");
/** One column. */
export const upright = unsafeCSS("(width <= 820px) and (height >= 520px), (width < 600px)");
