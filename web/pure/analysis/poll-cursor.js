/** The selected poll of the Tasks level. URLs need it before that level has loaded. */

/**
 * @typedef {{ tick: number, name: string, at: import("../link.js").Position, replica?: number | undefined }} PollCursor
 *   the selected poll or phase, of any tick; it stays selected while the playhead is at `at`
 */

/**
 * @param {{ selection: { poll: PollCursor | null }, run: { shown: import("../link.js").Position } }} state
 * @returns {PollCursor | null} the selected poll; null once the timeline has moved elsewhere
 */
export function cursorOf({ selection: { poll }, run: { shown } }) {
  return poll?.at.tick === shown.tick && poll.at.step === shown.step ? poll : null;
}

/**
 * @param {string | null} text `65.3` or `65.deliver`
 * @param {import("../link.js").Position} at
 * @returns {PollCursor | null} null if it comes after the next tick
 */
export function parseCursor(text, at) {
  const [, tick, name] = /^([1-9]\d*)\.([\w-]+)$/.exec(text ?? "") ?? [];
  return name && Number(tick) <= at.tick + 1 ? { tick: Number(tick), name, at } : null;
}
