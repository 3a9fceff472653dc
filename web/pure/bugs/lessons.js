/**
 * Writes the steps of a found bug's replay, and of the same run with the fix. Every step is bound to a tick of the run, and states what the
 * course has there. A run that lacks one of the steps has no lesson.
 */

import { listText } from "../format.js";
import { isSameRequest } from "./course.js";

/**
 * @typedef {import("./course.js").Course} Course
 * @typedef {import("./course.js").Write} Write
 * @typedef {import("../types.js").Frame["violations"][number]} Violation
 * @typedef {{ tick: number, title: string, text: string }} Step the drawing follows the first op that it names
 * @typedef {object} Lesson
 * @property {Write} write the one that is harmed
 * @property {Step[]} steps up to the violation
 * @property {string} outcome one word for what happens to the write
 * @property {(fixed: Course, write: Write) => Step | null} contrast the step at which the fixed run does better, given the same write there
 */

/** The last step waits this long, so that it shows the repairs that follow. */
const SETTLE_TICKS = 30;

/** @param {number[]} ids */
const names = (ids) => listText(ids.map((id) => `R${id}`));

/** @param {Write} write */
const requestText = ({ client, request }) => `C${client}’s write #${request}`;

/** @param {Course} course @param {number} tick @returns {string} a sentence for each replica with a fault */
function faultsText(course, tick) {
  const faults = course.frameAt(tick).replicas.map(({ id }) => course.faultOf(id, tick));
  return faults.flatMap((fault, id) => (fault ? `R${id} is ${fault}.` : [])).join(" ");
}

/** @param {Course} course @param {Write} write @param {number} tick */
function holdersText(course, write, tick) {
  const ids = course.holders(write, tick);
  return ids.length === 0 ? "No replica has it." : ids.length === 1 ? `Only R${ids[0]} has it.` : `${names(ids)} have it.`;
}

/** @param {Course} course @param {Write} write @returns {Step} */
const preparedStep = (course, write) => ({
  tick: write.prepared,
  title: `A write becomes op ${write.op}`,
  text: `C${write.client} sent it to R${write.primary}, the primary. ${faultsText(course, write.prepared)}`,
});

/** @param {Course} course @param {Write} write @param {number} tick @returns {Step} */
const acknowledgedStep = (course, write, tick) => ({
  tick,
  title: `Op ${write.op} is acknowledged`,
  text: `R${write.primary} has told C${write.client} that the write is safe. ${holdersText(course, write, tick)}`,
});

/**
 * An acknowledged write that a new primary's log lacks.
 * @param {Course} course
 * @param {Violation} violation
 */
function lossOf(course, { op, tick }) {
  const write = course.writes.find((each) => each.op === op && each.acknowledged !== null && each.acknowledged <= tick);
  const reported = course.frameAt(tick).counted.view_change;
  if (!write?.acknowledged || !reported) return null;
  const { primary, from } = reported;
  const entries = course.moments("view-change").filter((moment) => moment.tick <= tick);
  const entered = entries.findLast(({ replica }) => replica === primary);
  if (!entered?.view || entered.view <= write.view || entered.tick < write.acknowledged) return null;
  const { view, tick: began } = entered;
  // Each log as it was reported, before the merge changed any.
  const logs = from.flatMap((id) => {
    const entry = entries.find((moment) => moment.replica === id && moment.view === view);
    if (!entry) return [];
    const { head, log_view: logView } = course.frameAt(entry.tick).replicas[id];
    return { id, head, logView, held: course.writes.find((each) => each.op === op && course.holds(id, each, entry.tick)) };
  });
  /** @type {Step} */
  const change = {
    tick: began,
    title: `It is R${primary}’s turn to be primary`,
    text: `${faultsText(course, began)} Op ${op} must survive the change to view ${view}. ${holdersText(course, write, began)}`,
  };
  const [withIt, without] = [logs.filter(({ held }) => held === write), logs.filter(({ held }) => held !== write)];
  return { write, primary, view, withIt, without, steps: [acknowledgedStep(course, write, write.acknowledged), change] };
}

/** @param {{ primary: number, view: number }} change @param {string} choice the log that the rule chooses @returns {Lesson["contrast"]} */
const survival =
  ({ primary, view }, choice) =>
  (fixed, write) => {
    const moment = fixed.moments("joined").find((joined) => joined.replica === primary && joined.view === view);
    if (!moment) return null;
    const reported = fixed.frameAt(moment.tick).counted.view_change;
    if (reported?.primary !== primary || !fixed.holds(primary, write, moment.tick)) return null;
    const { from } = reported;
    return { tick: moment.tick, title: `Op ${write.op} survives the view change`, text: `Of the logs of ${names(from)}, R${primary} took ${choice}.` };
  };

/** @param {Course} course @param {Violation} violation @returns {Lesson | null} */
function earlyReply(course, violation) {
  const loss = lossOf(course, violation);
  if (!loss || loss.withIt.length > 0) return null;
  const { write, primary, view, without } = loss;
  const waited = (write.acknowledged ?? 0) - write.prepared;
  const text = `R${primary} starts view ${view} from the logs of ${names(without.map(({ id }) => id))}. None has the write that C${write.client} was told is safe.`;
  return {
    write,
    outcome: "lost",
    steps: [preparedStep(course, write), ...loss.steps, { tick: violation.tick, title: `Op ${write.op} is lost`, text }],
    contrast(fixed, same) {
      const tick = same.prepared + waited;
      if (tick > fixed.end || same.executed !== null || !fixed.faultOf(same.primary, tick) || fixed.holders(same, tick).length > 1) return null;
      return {
        tick,
        title: `Op ${same.op} is not acknowledged yet`,
        text: `${holdersText(fixed, same, tick)} R${same.primary} has not replied.`,
      };
    },
  };
}

/** @param {Course} course @param {Violation} violation @returns {Lesson | null} */
function ownLog(course, violation) {
  const loss = lossOf(course, violation);
  if (!loss?.withIt[0] || !loss.without.some(({ id }) => id === loss.primary)) return null;
  const { write, primary, view, withIt } = loss;
  const text = `R${withIt[0].id} reported it, but R${primary} starts view ${view} from its own log, which lacks it.`;
  const steps = [preparedStep(course, write), ...loss.steps, { tick: violation.tick, title: `Op ${write.op} is lost`, text }];
  return { write, outcome: "lost", steps, contrast: survival(loss, "the most recent, whoever reported it") };
}

/** @param {Course} course @param {Violation} violation @returns {Lesson | null} */
function longestLog(course, violation) {
  const loss = lossOf(course, violation);
  const [right, wrong] = [loss?.withIt[0], loss?.without[0]];
  const rival = wrong?.held;
  if (!loss || !right || !wrong || !rival || isSameRequest(rival, loss.write) || wrong.head < right.head || wrong.logView >= right.logView) return null;
  const { write, primary } = loss;
  const isHalted = violation.property === "I0";
  const length = wrong.head > right.head ? "longer" : "no shorter";
  const choice = `R${wrong.id}’s log wins by being ${length}. But it is from view ${wrong.logView}, and R${right.id}’s from view ${right.logView}.`;
  const steps = [
    {
      tick: rival.prepared,
      title: `R${rival.primary} prepares an op ${rival.op} that never commits`,
      text: `It is the primary of view ${rival.view}. ${faultsText(course, rival.prepared)}`,
    },
    { ...loss.steps[0], title: `In view ${write.view}, another op ${write.op} is acknowledged` },
    loss.steps[1],
    {
      tick: violation.tick,
      title: isHalted ? `R${primary} chooses the wrong op ${write.op}` : `The acknowledged op ${write.op} is lost`,
      text: isHalted ? `${choice} Truncating an executed op fails R${primary}’s assertion.` : choice,
    },
  ];
  const contrast = survival(loss, "the one from the latest view");
  return rival.executed === null ? { write, outcome: isHalted ? "left out" : "lost", steps, contrast } : null;
}

/** @param {Course} course @param {Violation} violation @returns {Lesson | null} */
function retry(course, { op, tick }) {
  const second = course.writes.findLast((each) => each.op === op && each.executed !== null);
  const write = second && course.attempts(second).find((each) => each.op < second.op && each.executed !== null && each.executed < second.prepared);
  if (!second || !write?.executed || write.acknowledged !== null) return null;
  const client = `C${write.client}`;
  const steps = [
    preparedStep(course, write),
    {
      tick: write.executed,
      title: `Op ${write.op} is executed`,
      text: `${holdersText(course, write, write.executed)} But the reply never reaches ${client}.`,
    },
    {
      tick: second.prepared,
      title: `The retry becomes op ${second.op}`,
      text: `${client} sent the same request again, and R${second.primary} takes it for a new one.`,
    },
    { tick, title: `Op ${second.op} executes the write again`, text: `${client} asked for one write, and got two: op ${write.op} and op ${second.op}.` },
  ];
  /** @type {Lesson["contrast"]} */
  const contrast = (fixed, same) => {
    if (!same.acknowledged || same.acknowledged < second.prepared || fixed.attempts(same).length > 1) return null;
    return {
      tick: same.acknowledged,
      title: `The retry gets the reply for op ${same.op}`,
      text: `The primary recognised ${client}’s request, and prepared no second op.`,
    };
  };
  return { write, outcome: "repeated", steps, contrast };
}

/** @param {Course} course @param {Violation} violation @returns {Lesson | null} */
function staleEntry(course, { op, tick }) {
  const versions = course.writes.filter((each) => each.op === op && course.holders(each, tick).length > 0);
  const [stale, write] = [versions[0], versions[1]];
  if (!write?.executed || isSameRequest(stale, write)) return null;
  const [id] = course.holders(stale, tick);
  if (course.moments("stored").some(({ replica, checksum }) => checksum === stale.checksum && replica !== id)) return null;
  const faultEnds = course.faults.flatMap(({ until }) => (until !== null && until > stale.prepared && until < tick ? until : []));
  const rejoined = [tick, ...faultEnds.sort((a, b) => b - a)].find((end) => course.faultOf(id, end - 1) !== "");
  if (rejoined === undefined) return null;
  const verb = course.hasExecuted(id, stale, tick) ? "executes" : "keeps";
  const steps = [
    { ...preparedStep(course, stale), title: `${requestText(stale)} becomes op ${op}` },
    {
      tick: write.executed,
      title: `In view ${write.view}, another op ${op} commits`,
      text: `It is ${requestText(write)}. ${holdersText(course, write, write.executed)}`,
    },
    { tick: rejoined, title: `R${id} rejoins with its old op ${op}`, text: `It is ${requestText(stale)}, which no other replica stored.` },
    {
      tick,
      title: `R${id} ${verb} the wrong op ${op}`,
      text: `It was told how long the log is, but not what is in it. ${names(course.holders(write, tick))} stored ${requestText(write)} there.`,
    },
  ];
  /** @type {Lesson["contrast"]} */
  const contrast = (fixed, same) => {
    const moment = fixed.moments("stored").find((each) => each.replica === id && each.checksum === same.checksum);
    const hadRival = fixed.writes.some((each) => each.op === same.op && each !== same && each.primary === id);
    const text = `It now stores ${requestText(same)} there.`;
    return moment && hadRival ? { tick: moment.tick, title: `R${id} replaces its op ${same.op}`, text } : null;
  };
  return { write, outcome: "contradicted", steps, contrast };
}

/** By the bug's id. @type {Record<string, (course: Course, violation: Violation) => Lesson | null>} */
export const LESSONS = { "early-reply": earlyReply, "own-log": ownLog, "longest-log": longestLog, retry, "stale-entry": staleEntry };

/**
 * @param {Course} fixed the course of the run with the fix, which goes on beyond `tick`
 * @param {Lesson} lesson
 * @param {number} tick of the violation in the other run
 * @returns {Step[] | null} null if that run has no such write
 */
export function fixedSteps(fixed, { write, contrast }, tick) {
  // The runs are alike only until the bug first changes a decision.
  const distance = (/** @type {Write} */ each) => Math.abs(each.prepared - write.prepared);
  const candidates = fixed.writes.filter(({ view, client }) => view === write.view && client === write.client).sort((a, b) => distance(a) - distance(b));
  const same = candidates.slice(0, 2).find((each) => contrast(fixed, each));
  const turn = same && contrast(fixed, same);
  if (!same || !turn) return null;
  const done = fixed.attempts(same).find(({ acknowledged }) => acknowledged !== null);
  const last = Math.min(fixed.end, Math.max(tick, turn.tick, done?.acknowledged ?? 0) + SETTLE_TICKS);
  const fate = done ? `${done === same ? "The write" : "Its retry"} is acknowledged as op ${done.op}. ${holdersText(fixed, done, last)} ` : "";
  return [
    { ...preparedStep(fixed, same), title: `The same faults with the fix: follow op ${same.op}` },
    turn,
    { tick: last, title: "This time, no harm is done", text: `${fate}No invariant is violated.` },
  ];
}
