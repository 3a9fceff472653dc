/** The progress of the visitor's attack in a “Break it, fix it, check it” lesson, from what the judge found. */

/** @import { PartSpan, Ruling } from "../types.js" */

/**
 * @typedef {object} Fix what a lesson's run has in place of the bug
 * @property {string} setup its link, without actions
 * @property {"listed" | "written" | "other"} kind one of the lesson's answers, a written rule, or any other settings
 * @property {string | null} choice the text of a listed answer
 * @property {boolean} isRight
 * @property {number} harmTick when the same actions reached the goal with the bug
 * @property {number} until where the replay ends
 */

/** Every healthy write passes through states such as “committed, but unanswered”. They are no progress. */
const STEADY_TICKS = 10;
/** Longer than the default heartbeat timeout, with the view change that follows it. */
const WAIT_TICKS = 600;

/** @param {PartSpan[]} spans @param {Ruling} ruling */
const steady = (spans, ruling) => spans.filter(({ from, to }) => to - from >= STEADY_TICKS || to === ruling.tick);

/**
 * A part is ticked while it holds. Once the goal is reached, all that led to it are.
 * @param {string[]} labels
 * @param {PartSpan[]} spans
 * @param {Ruling | null} ruling
 * @param {number} tick
 * @param {boolean} isReplay on a fix, parts stay ticked, which shows how far the attack got
 * @returns {{ label: string | null, isMet: boolean }[]} without a label until the part before it has been reached
 */
export function partsAt(labels, spans, ruling, tick, isReplay) {
  if (ruling?.outcome === "solved" && tick >= ruling.tick) {
    return labels.map((label, index) => ({ label, isMet: spans.some(({ part }) => part === index) }));
  }
  const begun = ruling ? steady(spans, ruling).filter(({ from }) => from <= tick) : [];
  const furthest = Math.max(-1, ...begun.map(({ part }) => part));
  return labels.map((label, index) => ({
    label: index <= furthest + 1 ? label : null,
    isMet: begun.some(({ part, to }) => part === index && (isReplay || tick <= to || to === ruling?.tick)),
  }));
}

/**
 * @param {PartSpan[]} spans
 * @param {Ruling} ruling
 * @param {number} tick
 * @returns {number | undefined} the first part that was ticked, and no longer is
 */
export function lapsedPart(spans, ruling, tick) {
  const begun = steady(spans, ruling).filter(({ from }) => from <= tick);
  const holding = begun.filter(({ to }) => tick <= to || to === ruling.tick).map(({ part }) => part);
  const lapsed = begun.map(({ part }) => part).filter((part) => !holding.includes(part));
  return lapsed.length > 0 ? Math.min(...lapsed) : undefined;
}

/** @param {PartSpan[]} spans @param {Ruling} ruling @returns {number} the last tick of an action or of progress */
function lastChange(spans, ruling) {
  const firsts = steady(spans, ruling).map(({ from }) => from);
  return Math.max(ruling.start, ruling.spent.at(-1)?.[0] ?? 0, ...firsts);
}

/**
 * @param {PartSpan[]} spans
 * @param {Ruling} ruling
 * @param {Fix | null | undefined} fix
 * @returns {number} where playback pauses, so that an idle cluster does not run for hours while the visitor thinks
 */
export function restTick(spans, ruling, fix) {
  if (ruling.outcome === "solved") return ruling.tick;
  return fix?.until ?? lastChange(spans, ruling) + 3 * WAIT_TICKS;
}

/**
 * @param {PartSpan[]} spans
 * @param {Ruling} ruling
 * @param {Fix | null | undefined} fix
 * @param {number} tick
 * @returns {number} where “Skip the wait” leads
 */
export function skipTarget(spans, ruling, fix, tick) {
  if (fix || ruling.outcome === "solved") return restTick(spans, ruling, fix);
  const last = lastChange(spans, ruling);
  return last > tick ? last + STEADY_TICKS : tick + WAIT_TICKS;
}
