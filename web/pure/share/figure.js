/** The options of an embed in figure mode, and how they change the drawing. The live figure and its poster both use this. */

import { withDecision } from "../decisions/choice.js";
import { controlsIn, isOn } from "../embed-options.js";
import { answerAt } from "../figure/answer.js";
import { focusedStill } from "../focus/still.js";
import { KINDS } from "../message-kinds.js";
import { figureViews } from "./embed-views.js";
import { stillOf } from "./still.js";
import { lastOp } from "../stage/logs.js";
import { isSession } from "../stage/subject.js";
import { mergeMarks } from "../story/marks.js";
import { marksInText } from "../story/prose-marks.js";

/**
 * @typedef {import("./still.js").Still} Still
 * @typedef {object} Figure
 * @property {number | null} from null for the tick at which the run opens
 * @property {number} to Infinity if it never stops
 * @property {import("../figure/forms.js").Range} range the ticks that its picture has room for. Those of steps are known once the story is open
 * @property {number | null} axisFrom where the time axis of steps starts, if that is before the first
 * @property {boolean} hidesExtras whether Messages has only what was counted, Logs only the entries, and Tasks one write
 * @property {boolean} hidesOthers whether Messages and Tasks, without extras, follow the write that each step marks
 * @property {boolean} togglesReplicas whether a press crashes or restarts one, instead of opening its card
 * @property {boolean} loops
 * @property {boolean} hidesNames of messages
 * @property {boolean} hidesSessions whether totals leave out registrations
 * @property {boolean} hidesDetails whether a replica's card has only its title and actions
 * @property {boolean} countsTicks whether Messages has an axis of ticks instead of seconds
 * @property {boolean} hasSteps whether it rests on the cards of its story, instead of playing a range
 * @property {boolean} decides whether the reader answers its story's decisions
 * @property {boolean} isGuided whether it follows one write, which needs the logs
 * @property {(frame: import("../types.js").Frame, packets: import("../types.js").Packet[], now: number, marks?: import("../story/marks.js").Marks | null, cue?: import("../focus/types.js").Cue) => Still} draw with the author's layers. It emphasises what their highlight and the marks name
 * @property {(packet: import("./still.js").StillPacket) => boolean} shows
 * @property {import("../what-happened/step-faults.js").FrameFilter} [filter] leaves things out before any panel sees them
 * @property {string} error empty if the options are valid
 */

export const LAYERS = ["views", "sessions", "heartbeats", "timers", "logs", "names", "quorums", "minor", "details", "seconds", "extras", "others"];

/** About as many as fit beside a replica. */
const TILES_SHOWN = 5;

/** The decisions that would speak of a hidden layer. @type {Record<string, Still["hiddenDecisions"]>} */
const LAYER_DECISIONS = {
  views: ["refusal"],
  heartbeats: ["timer"],
  logs: ["truncation"],
  quorums: ["votes", "logs", "acks"],
  minor: ["refusal"],
};

/** @param {URLSearchParams} options @returns {Figure} */
export function figureOf(options) {
  const errors = [];
  const [from, to] = ["from", "to"].map((key) => {
    const text = options.get(key)?.trim();
    if (text && /^\d{1,7}$/.test(text)) return Number(text);
    if (text) errors.push(`${key} must be a tick such as 90, not "${text}"`);
    return null;
  });
  if (from !== null && to !== null && to < from) errors.push(`to (${to}) must not be before from (${from})`);
  const hasSteps = isOn(options, "steps");
  if (hasSteps && (to !== null || isOn(options, "loop"))) errors.push("steps cannot be combined with to or loop");
  if (hasSteps && figureViews(options).includes("what-happened")) errors.push('steps cannot be combined with show="what-happened"');
  const hidden = [...(options.get("hide")?.toLowerCase().match(/\w+/g) ?? [])];
  for (const name of hidden) if (![...LAYERS, "cards"].includes(name)) errors.push(`hide has no layer "${name}". Use ${LAYERS.join(", ")}`);
  const controls = controlsIn(options.get("controls"), false);
  const canToggle = controls.includes("crash") && controls.includes("restart");
  if (hidden.includes("cards") && !canToggle) errors.push('hide="cards" needs controls="crash restart"');
  const highlight = (options.get("highlight") ?? "").replace(/\b(ops?)(?=\d)/gi, "$1 ").replace(/\b[rc]\d\b/g, (name) => name.toUpperCase());
  /** @type {Figure["shows"]} */
  const shows = ({ kind, cells }) =>
    !(hidden.includes("heartbeats") && KINDS[kind] === "Commit") && !(hidden.includes("sessions") && cells?.length && cells.every(isSession));
  const isGuided = !hidden.includes("logs");
  return {
    isGuided,
    hasSteps,
    decides: hasSteps && controls.includes("decide"),
    from: hasSteps ? null : from,
    to: (hasSteps ? null : to) ?? Number.POSITIVE_INFINITY,
    range: { from: from ?? 0, to: to ?? Number.POSITIVE_INFINITY },
    axisFrom: hasSteps ? from : null,
    togglesReplicas: hidden.includes("cards") && canToggle,
    hidesExtras: hidden.includes("extras"),
    hidesOthers: hidden.includes("others"),
    hidesNames: hidden.includes("names"),
    hidesSessions: hidden.includes("sessions"),
    hidesDetails: hidden.includes("details"),
    countsTicks: hidden.includes("seconds"),
    loops: isOn(options, "loop"),
    shows,
    draw(frame, packets, now, marks = null, cue = undefined) {
      const writes = frame.data.writes.flatMap(({ text }) => text ?? []);
      const emphasised = highlight.trim() ? mergeMarks(marksInText(highlight, writes), marks) : marks;
      const context = { marks: emphasised, cue, isFigure: true };
      const still = isGuided ? focusedStill(frame, packets, now, context) : stillOf(frame, packets, now);
      const shown = { ...still, replicas: withLogEnds(still, frame), packets: still.packets.filter(shows) };
      return withDecision(frame, withoutLayers(shown, hidden), marks);
    },
    error: errors[0] ?? "",
  };
}

/** @param {Figure} figure @param {Figure["range"]} range of its steps */
export function widened({ axisFrom, hasSteps, hidesExtras, hidesOthers }, range) {
  const isOnePage = hasSteps && hidesExtras;
  const from = Math.min(axisFrom ?? range.from, range.from);
  return { ...range, from, isOnePage, isFollowing: isOnePage && hidesOthers };
}

/** @param {import("../types.js").Telling} story @returns {{ title: string, text: string, answer?: string }[]} all that a step can say */
export function sentencesOf(story) {
  const whole = story.answered?.story ?? story;
  const { questions, alternatives = [] } = whole;
  const cards = whole.cards.map((card, index) => ({ ...card, answer: answerAt(whole, index + 1) }));
  return [...cards, ...questions.flatMap(({ outcomes }) => outcomes), ...alternatives.flatMap((each) => each.cards)];
}

/**
 * Without a followed op, a log that ends before the newest ops would have no tile at all.
 * @param {Still} still
 * @param {import("../types.js").Frame} frame
 */
function withLogEnds({ replicas, subject, focus, ops }, frame) {
  if (focus || subject?.op !== 0) return replicas;
  // The columns of a young log reach past its end.
  const oldest = Math.min(ops.at(-1) ?? 0, Math.max(...frame.replicas.map(lastOp))) - TILES_SHOWN + 1;
  return replicas.map((replica, id) => {
    const last = lastOp(frame.replicas[id]);
    if (replica.standing !== undefined || last >= oldest) return replica;
    return { ...replica, standing: last > 0 ? `log ends at op ${last}` : "empty log" };
  });
}

/** @param {Still} still @param {string[]} hidden @returns {Still} */
function withoutLayers(still, hidden) {
  const [views, , , timers, logs, names, quorums, minor] = LAYERS.map((layer) => hidden.includes(layer));
  const replicas = still.replicas.map((replica) => ({
    ...replica,
    ...(views && { hidesView: true }),
    ...(timers && { wait: 0 }),
    ...(logs && { standing: "", truncated: [] }),
  }));
  const subject = still.subject && { ...still.subject, hidesMinor: minor, ...(quorums && { quorums: [] }) };
  const hiddenDecisions = hidden.flatMap((layer) => LAYER_DECISIONS[layer] ?? []).concat(still.hiddenDecisions ?? []);
  return { ...still, replicas, hiddenDecisions, hidesNames: names, ...(subject && { subject }) };
}
