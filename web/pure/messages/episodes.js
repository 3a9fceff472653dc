/** Groups a sequence into view changes, repairs and commits, and sums up where the time of each went. */

import { breakdownText } from "../analysis/latency.js";
import { counted, durationText, secondsText } from "../format.js";
import { nodeLabel } from "../stage/sides.js";
import { viewText } from "../views.js";

/** @import { Arrow, LaneDecision, LaneWait, Sequence } from "../engine-types.js" */
/** @import { Range } from "../timeline/types.js" */
/** @import { Recording } from "./types.js" */

/**
 * @typedef {object} Episode
 * @property {"view-change" | "repair" | "commit"} topic
 * @property {number} from
 * @property {number} to infinite if it has not ended
 * @property {number} tick what to keep in view if not all of it fits
 * @property {string} lane the new primary, the replica under repair, or the client
 * @property {LaneWait | undefined} [reply] the client's wait that ends it
 * @property {LaneDecision} [merge] the choice of the log
 * @property {number} [started] when the new primary had saved that log
 */

const OPENING_KINDS = ["timeout", "abdication", "view-change", "handover"];
/** The steps of one repair are at most this many ticks apart. */
const REPAIR_GAP = 10;
/** A message is mentioned if it took this share of a repair. */
const SLOW_SHARE = 0.25;

const endOf = (/** @type {LaneWait} */ wait) => wait.until ?? Infinity;

/** @param {Range} range @param {number} tick */
export const distanceTo = ({ from, to }, tick) => Math.max(0, from - tick, tick - to);

/** @param {Episode[]} episodes @param {number} tick @returns {Episode | undefined} */
export const nearest = (episodes, tick) => episodes.toSorted((a, b) => distanceTo(a, tick) - distanceTo(b, tick))[0];

/** @param {Sequence} sequence @returns {Episode[]} view changes first, then repairs, then commits */
export const episodesOf = (sequence) => [...viewChanges(sequence), ...repairs(sequence), ...commits(sequence)];

/** @param {Sequence} sequence @returns {Episode[]} */
function viewChanges(sequence) {
  /** @type {Episode[]} */
  const episodes = [];
  /** @type {LaneDecision | undefined} */
  let opening;
  for (const decision of sequence.decisions) {
    const isStraggler = decision.kind === "view-change" && decision.view === episodes.at(-1)?.merge?.view;
    if (OPENING_KINDS.includes(decision.kind) && !isStraggler) opening ??= decision;
    if (decision.kind !== "merge") continue;
    episodes.push(viewChange(sequence, opening?.tick ?? decision.tick, decision));
    opening = undefined;
  }
  if (!opening) return episodes;
  const { tick, lane } = opening;
  const waits = sequence.waits.filter(({ topic, from }) => topic === "view-change" && from >= tick);
  return [...episodes, { topic: "view-change", from: tick, to: Math.max(tick, ...waits.map(endOf)), tick, lane }];
}

/** @param {Sequence} sequence @param {number} from @param {LaneDecision} merge @returns {Episode} */
function viewChange({ waits, arrows }, from, merge) {
  const { tick, lane, view } = merge;
  const saves = waits.filter((wait) => wait.kind === "disk" && wait.topic === "view-change" && wait.view === view);
  const announced = arrows.filter((arrow) => arrow.kind === "StartView" && arrow.view === view);
  const started = announced[0]?.sent ?? Infinity;
  const arrivals = announced.filter(({ sent }) => sent === started).map(({ ended }) => ended);
  const adopted = Math.max(started, ...saves.filter((save) => arrivals.includes(save.from)).map(endOf));
  const waiting = waits.filter((wait) => wait.kind === "reply" && wait.from <= started && endOf(wait) > started);
  const [reply] = waiting.sort((a, b) => endOf(a) - endOf(b));
  return { topic: "view-change", from, to: reply ? endOf(reply) : adopted, tick, lane, reply, merge, started };
}

/** @param {Sequence} sequence @returns {Episode[]} */
function repairs({ waits, arrows, replicas }) {
  return Array.from({ length: replicas }, (_, id) => String(id)).flatMap((lane) => {
    const steps = waits.filter((wait) => wait.lane === lane && wait.topic === "repair");
    /** @type {Episode[]} */
    const episodes = [];
    for (const step of steps) {
      const last = episodes.at(-1);
      if (last && step.from <= last.to + REPAIR_GAP) last.to = Math.max(last.to, endOf(step));
      else episodes.push({ topic: "repair", from: step.from, to: endOf(step), tick: step.from, lane });
    }
    // A replica that only boots, or serves another's repair, asks for nothing.
    const requests = arrows.filter(({ from, kind }) => from === lane && kind.startsWith("Request"));
    return episodes.flatMap((episode) => {
      const request = requests.find(({ sent }) => distanceTo(episode, sent) === 0);
      return request ? { ...episode, tick: request.sent } : [];
    });
  });
}

/** @param {Sequence} sequence @returns {Episode[]} */
function commits({ waits }) {
  const replies = waits.filter(({ kind, until }) => kind === "reply" && until !== null);
  return replies.map((reply) => {
    return { topic: "commit", from: reply.from, to: endOf(reply), tick: endOf(reply), lane: reply.lane, reply };
  });
}

/**
 * @param {LaneWait[]} waits oldest first
 * @param {Range} range
 * @returns {number} the ticks in which any of them lasts
 */
function ticksCovered(waits, { from, to }) {
  let [ticks, reached] = [0, from];
  for (const wait of waits) {
    const end = Math.min(to, endOf(wait));
    ticks += Math.max(0, end - Math.max(reached, wait.from));
    reached = Math.max(reached, end);
  }
  return ticks;
}

/** @param {Sequence} sequence @param {string} lane @param {Range} range @param {LaneWait["kind"][]} kinds */
function ticksWaited({ waits }, lane, range, kinds) {
  const own = waits.filter((wait) => wait.lane === lane && kinds.includes(wait.kind));
  return ticksCovered(own, range);
}

/** @param {Sequence} run @param {Episode} episode @param {number} now */
function viewChangeText(run, { from, to, lane, merge, reply, started = Infinity }, now) {
  const timeouts = run.waits.filter(({ kind, topic }) => kind === "timeout" && topic === "view-change");
  const timeout = timeouts.find(({ until }) => until === from);
  const entries = run.decisions.filter(({ kind, tick }) => kind === "view-change" && tick >= from && tick <= started);
  const entry = entries.find((decision) => decision.lane === lane && decision.view === merge?.view);
  if (!timeout || !entry || started > now) return "";
  const hasFailures = entries.some(({ view }) => view !== entry.view);
  const disk = durationText(ticksWaited(run, lane, { from: entry.tick, to: started }, ["disk"]));
  const view = viewText(entry.view ?? 0);
  const retries = run.waits.filter((wait) => wait.lane === reply?.lane && wait.kind === "timeout");
  const lateRetries = retries.filter((wait) => endOf(wait) > started && endOf(wait) <= to).length;
  const searching = lateRetries > 0 ? ` (${counted(lateRetries, "client retry", "client retries")})` : "";
  const parts = [
    `${durationText(from - timeout.from)} of R${timeout.lane}’s ${timeout.labels.at(-1)}`,
    entry.tick > from && `${durationText(entry.tick - from)} of ${hasFailures ? "failed view changes" : "voting"}`,
    `${durationText(started - entry.tick)} for R${lane} to start view ${view} (${disk} on its disk)`,
    reply?.op && to <= now && `${durationText(to - started)} to the first reply${searching}`,
  ];
  const unanswered = reply && to > now ? ` ${nodeLabel(reply.lane)} still has no reply.` : "";
  return `Failover from ${secondsText(timeout.from)}: ${parts.filter(Boolean).join(", ")}.${unanswered}`;
}

/** @param {Sequence} run @param {Episode} repair @returns {string} a sentence, if one message took much of its time */
function slowMessageText({ arrows }, { from, to, lane }) {
  const flight = (/** @type {Arrow} */ { sent, ended }) => (ended !== null && ended <= to ? ended - sent : 0);
  const own = arrows.filter((arrow) => [arrow.from, arrow.to].includes(lane) && arrow.sent >= from);
  const needed = own.filter(({ topic, effect }) => topic === "repair" && effect === "counted");
  const [slowest] = needed.sort((a, b) => flight(b) - flight(a));
  if (!slowest || flight(slowest) < (to - from) * SLOW_SHARE) return "";
  return ` One ${slowest.kind} was in flight for ${durationText(flight(slowest))}.`;
}

/**
 * @param {Recording} run
 * @param {Episode} episode
 * @param {Range} known the ticks that were read, and have happened
 * @returns {string} empty if too little of the episode is known
 */
export function summaryOf(run, episode, known) {
  const { topic, from, to, lane, reply } = episode;
  if (topic === "view-change") return viewChangeText(run, episode, known.to);
  if (to > known.to) return "";
  if (topic === "commit") {
    const breakdown = run.breakdowns.get(reply?.event ?? -1);
    return breakdown ? breakdownText(breakdown) : "";
  }
  if (from <= known.from) return "";
  const disk = ticksWaited(run, lane, episode, ["disk"]);
  const peers = ticksWaited(run, lane, episode, ["disk", "peers"]) - disk;
  const shares = `${durationText(disk)} on its disk, and ${durationText(peers)} waiting only for its peers`;
  return `R${lane} spent ${durationText(to - from)} catching up: ${shares}.${slowMessageText(run, episode)}`;
}
