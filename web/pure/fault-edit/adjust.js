/** Reads the options of a figure with `adjust`, and words its sentences. The engine reads the attribute itself. */

import { measureIn } from "../analysis/experiment.js";
import { isOn } from "../embed-options.js";
import { capitalised, durationText, listText } from "../format.js";
import { figureOf } from "../share/figure.js";
import { mergedFaults } from "../strip/bands.js";
import { valueText } from "./grid.js";
import { FIGURE_MEASURES, MEASURES } from "./measures.js";

/** @import { FigureSlider, LaneWait, RunOutcome, Strip, StripFault } from "../types.js" */
/** @import { Measure } from "./measures.js" */

/** @typedef {{ adjust: string, from: number, to: number, group: string, measure: Measure }} AdjustOptions */

/** That of an element without `height`. */
export const ADJUST_HEIGHT = 560;
const FAULTS_NAMED = 2;
/** A shorter timeout says little about its outage. */
const TIMEOUT_SHARE = 1 / 3;
const EXCLUDED = ["vary", "compare", "bug", "rule"];

/** @param {URLSearchParams} options @returns {AdjustOptions} throws a message for the author */
export function readAdjustOptions(options) {
  const excluded = isOn(options, "steps") ? "steps" : EXCLUDED.find((key) => options.has(key));
  if (excluded) throw new Error(`adjust cannot be combined with ${excluded}`);
  const { from, to, error } = figureOf(options);
  if (error) throw new Error(error);
  if (!Number.isFinite(to)) throw new Error('adjust needs the last tick of the run, such as to="1500"');
  if (from === to) throw new Error(`to (${to}) must be after from (${from})`);
  const name = measureIn(options) || MEASURES[0].name;
  const measure = FIGURE_MEASURES.find((each) => each.name === name);
  if (!measure) throw new Error(`adjust has no measure "${name}". Use one of ${FIGURE_MEASURES.map((each) => each.name).join(", ")}`);
  return { adjust: options.get("adjust") ?? "", from: from ?? 0, to, group: options.get("group") ?? "", measure };
}

/** @param {FigureSlider} slider @param {Measure} measure */
export const curveTitle = ({ label }, measure) => `${measure.label}, by ${label.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())}`;

/**
 * States what one replay measured, and no cause.
 * @param {FigureSlider} slider
 * @param {{ value: number, outcome: RunOutcome }} replay
 * @param {Measure} measure
 * @returns {{ subject: string, result: string, rest: string }} such as `Partition of 4.2 s:`, its measure, and the other rows
 */
export function sentenceOf({ lead, unit }, { value, outcome }, measure) {
  const others = MEASURES.filter((each) => each !== measure).map((each) => each.phrase(outcome));
  return {
    subject: `${lead} ${valueText(unit, value)}:`,
    result: `${measure.phrase(outcome)}.`,
    rest: `In ${durationText(outcome.ticks)}: ${listText(others.toReversed())}.`,
  };
}

/** @param {StripFault} fault */
const isOnOneReplica = ({ word, links, replicas }) => links.length === 0 && replicas.length === 1 && word !== "";

/** The strip gives no length to a fault that is drawn as a point, however long it lasts. @param {StripFault} fault */
const hasEnded = ({ from, until }) => until !== null && until > from;

/** Names the replica too, since a reader of a figure may mistake one lane for the next. @param {StripFault} fault */
export const nameOf = (fault) => (isOnOneReplica(fault) ? `R${fault.replicas[0]} ${fault.word}` : fault.label);

/** @param {Strip} strip @returns {StripFault[]} */
const scriptedFaults = ({ faults }) => mergedFaults(faults.filter(({ by }) => by === "person" || by === "story"));

/** @param {number} count */
const timesText = (count) => ["once", "twice"][count - 1] ?? `${count} times`;

/** @param {Strip} strip @param {StripFault[]} faults each on one replica @returns {string} the roles that they found it in */
function rolesText({ roles }, faults) {
  const countAs = (/** @type {string} */ wanted) => {
    const spans = roles.filter(({ role }) => role === wanted);
    return faults.filter(({ replicas: [id], from: tick }) => spans.some((it) => it.replica === id && it.from < tick && (it.until ?? tick) >= tick)).length;
  };
  const counts = Object.entries({ "the primary": countAs("primary"), "a backup": countAs("backup") });
  const parts = counts.flatMap(([role, count]) => (count === 0 ? [] : `${count === faults.length ? "each time" : timesText(count)} as ${role}`));
  return parts.length > 0 ? `, ${listText(parts)}` : "";
}

/** @param {Strip} strip @returns {string} the faults of a replay, such as `R0 paused twice for 3 s, each time as the primary.` */
export function faultsText(strip) {
  const scripted = scriptedFaults(strip);
  const kindOf = (/** @type {StripFault} */ fault) => (isOnOneReplica(fault) ? fault.word : fault.label);
  const kinds = [...new Set(scripted.map(kindOf))];
  const parts = kinds.slice(0, FAULTS_NAMED).map((kind) => {
    const alike = scripted.filter((fault) => kindOf(fault) === kind);
    const lengths = new Set(alike.map(({ from, until }) => (until === null ? 0 : until - from)));
    const length = lengths.size === 1 && !lengths.has(0) ? ` for ${durationText([...lengths][0])}` : "";
    if (alike.length === 1) return nameOf(alike[0]) + length;
    if (!isOnOneReplica(alike[0])) return `${kind} ${timesText(alike.length)}${length}`;
    const victims = [...new Set(alike.map(({ replicas: [id] }) => `R${id}`))];
    const isInTurn = alike.slice(1).every(({ from }, index) => hasEnded(alike[index]) && from >= (alike[index].until ?? 0));
    const order = isInTurn ? " in turn" : "";
    const how = victims.length < alike.length ? ` ${timesText(alike.length)}` : order;
    // After a view change, the same fault hits a backup.
    return `${listText(victims)} ${kind}${how}${length}${rolesText(strip, alike)}`;
  });
  if (parts.length === 0) return "No scripted faults.";
  const hasOthers = kinds.length > FAULTS_NAMED || strip.brief_faults.length > 0 || strip.faults.some(({ by }) => by !== "person" && by !== "story");
  return `${capitalised(parts.join("; "))}${hasOthers ? "; and other faults" : ""}.`;
}

/** Waits just below the threshold have no bar, and would seem to cost nothing. A column has only its slowest reply. @param {Strip} strip */
function shortWaitsText({ replies, outage_ticks: threshold }) {
  const slow = replies.map(([, ticks]) => ticks).filter((ticks) => ticks > threshold / 2);
  const rule = `Only a wait of over ${durationText(threshold)} is drawn as an outage.`;
  if (slow.length === 0) return rule;
  const total = durationText(slow.reduce((sum, ticks) => sum + ticks));
  const stalls = slow.length === 1 ? `A request still stalled for ${total}` : `At least ${slow.length} requests still stalled, for ${total} in all`;
  return `${stalls}: see the tall marks on the clients’ lane. ${rule}`;
}

/**
 * The engine's words for a timeout that filled much of the longest outage, with its own reason. Without one, it says when the outage ended.
 * @param {Strip} strip
 */
export function outageText(strip) {
  const [outage] = strip.outages.toSorted((a, b) => b.ticks - a.ticks);
  if (!outage) return shortWaitsText(strip);
  const [name, end] = [strip.outages.length > 1 ? "longest outage" : "outage", outage.until ?? strip.now];
  const endsInIt = (/** @type {{ until: number | null }} */ { until }) => until !== null && until > outage.from && until <= end;
  const lengthOf = (/** @type {LaneWait} */ { from, until }) => (until ?? end) - Math.max(from, outage.from);
  const isMostlyInIt = (/** @type {LaneWait} */ wait) => endsInIt(wait) && outage.from - wait.from <= lengthOf(wait) / 2;
  const expired = strip.timeouts.filter((wait) => wait.kind === "timeout" && isMostlyInIt(wait));
  // Of equal timeouts, the lanes draw the first to expire, so the sentence names that one too.
  const durationOf = (/** @type {LaneWait} */ { from, until }) => (until ?? end) - from;
  const [longest] = expired.sort((a, b) => durationOf(b) - durationOf(a) || a.from - b.from);
  if (longest && lengthOf(longest) >= TIMEOUT_SHARE * outage.ticks) return `In the ${name}: ${longest.text}`;
  if (outage.until === null) return `The ${name} had not ended when the run did.`;
  // With several faults, “the fault” would be a guess.
  const [fault, other] = strip.faults.filter(({ from, until }) => from <= end && (until ?? end) >= outage.from);
  if (!fault?.until || other || !hasEnded(fault) || !endsInIt(fault)) return "";
  const lead = fault.from - outage.from;
  const start = lead === 0 ? "as the fault began" : `${durationText(Math.abs(lead))} ${lead > 0 ? "before" : "after"} the fault began`;
  return `The ${name} lasted from a request ${start} until ${durationText(end - fault.until)} after it ended.`;
}
