/** Selects the op or violation whose history is open, from a URL or a story card. */

import { isNarrating } from "../table/choice.js";

/** @typedef {{ selection: { follow: string | null, history: import("../types.js").History | null }, run: { frame: import("../types.js").Frame | null } }} Shown */

/**
 * Reads the `follow` parameter. Invalid values are ignored.
 * @param {URLSearchParams} query
 * @returns {string | null} an op (`9`) or an invariant id (`I4`)
 */
export function parseFollow(query) {
  const [, invariant, op] = /^(?:i\s*(\d{1,2})|(?:op\s*)?0*([1-9]\d{0,8}))$/i.exec(query.get("follow")?.trim() ?? "") ?? [];
  return invariant ? `I${Number(invariant)}` : (op ?? null);
}

/**
 * @param {import("../types.js").Cue[] | undefined} cues
 * @param {{ step: string, told: { number: number } } | null} caption
 * @returns {string | null} the `Follow:` line of the current card, or else the one above the first card
 */
export function cuedFollow(cues, caption) {
  if (!cues || !caption || !isNarrating(caption)) return null;
  const lines = cues.filter(({ card }) => card === 0 || card === caption.told.number);
  return lines.map(({ query }) => parseFollow(new URLSearchParams(query))).findLast(Boolean) ?? null;
}

/**
 * @param {Shown} state
 * @returns {import("../types.js").History | null} the history, if it is about the group on screen
 */
export function shownHistory({ selection: { history }, run: { frame } }) {
  return frame?.groups.some(({ id, name }) => id === history?.group && name === frame.group) ? history : null;
}

/**
 * @param {Shown} state
 * @returns {number | null} the op of the group on screen whose history is open
 */
export function followedOp(state) {
  return Number(state.selection.follow) || (shownHistory(state)?.op ?? null);
}
