/** The size limit of a run's URL, for scripts that the page puts together. The engine checks single actions itself. */

import { runOf } from "../link.js";

/** As in `engine/src/scenario/link_size.rs`. */
const LINK_BYTES_MAX = 16 * 1024;
const POSITION_BYTES_MAX = "&at=1000000000.4294967295&epoch=4294967295&hash=0123456789abcdef".length;

const URL_FULL = "Action rejected: the run's URL is full (16 KiB). Undo an action, or start a new run.";

/** @param {string} link without a story's text @returns {string} why it is too long, or else an empty string */
export const sizeRefusal = (link) => (runOf(link).length + POSITION_BYTES_MAX > LINK_BYTES_MAX ? URL_FULL : "");
