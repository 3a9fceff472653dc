/** What the Messages level emphasises for the current selection, and the range on which it opens. */

import { followedOp, shownHistory } from "../../pure/analysis/history.js";
import { distanceTo, episodesOf, nearest } from "../../pure/messages/episodes.js";
import { narrow } from "../../pure/messages/scale.js";
import { decisionKey, waitKey } from "../../pure/messages/subject.js";
import { LIMITS } from "../../pure/timeline/zoom.js";
import { timeOf } from "../slices/selection.js";
import { liveOf } from "../store.js";
import { wholeStrip } from "../strip.js";

/** @import { Episode } from "../../pure/messages/episodes.js" */
/** @import { Focus } from "../../pure/messages/types.js" */
/** @import { Range } from "../../pure/timeline/types.js" */
/** @import { App } from "../parts.js" */
/** @import { State } from "../store.js" */
/** @import { MessagePages } from "./message-pages.js" */

/** The ticks shown before and after an episode. */
const MARGIN = 2;
/** A view change or a repair this near wins over a nearer commit. */
const NOTABLE_TICKS = 30;
/** How much is searched for an episode, as a load. */
const SEARCH_CAPACITY = 220;

/** @param {State["selection"]["target"]} target @returns {string | undefined} its key in the drawing */
function keyOf(target) {
  if (target.kind === "packet") return target.key;
  if (target.kind === "wait") return waitKey(target.wait);
  if (target.kind === "fault") return `fault ${target.id}`;
  return target.kind === "replicas" && target.event ? decisionKey(target.event) : undefined;
}

/** @param {Readonly<State>} state @returns {Focus} */
export function focusOf(state) {
  const { target, lit } = state.selection;
  const history = lit === null ? shownHistory(state) : null;
  const events = history ? [...history.messages, ...history.lines.flatMap((line) => line.events)] : undefined;
  return { key: keyOf(target), op: lit ?? followedOp(state), events };
}

/** @param {Readonly<State>} state @returns {Range | null} */
function selectedSpan(state) {
  const { target } = state.selection;
  const live = liveOf(state).tick;
  if (target.kind === "outage") return { from: target.id, to: target.isOpen ? live : target.tick };
  if (target.kind === "wait") return { from: target.wait.from, to: target.wait.until ?? live };
  const lines = shownHistory(state)?.lines.filter(({ tick }) => tick <= live) ?? [];
  const last = (target.kind === "entry" && lines.find(({ kind }) => kind === "reply")) || lines.at(-1);
  return last ? { from: lines[0].tick, to: last.tick } : null;
}

/** @param {Readonly<State>} state @returns {number} that of the selected mark, or else the playhead's */
function tickOfInterest({ selection: { target, poll }, run }) {
  return ((target.kind === "poll" ? poll : timeOf(target)) ?? run.shown).tick;
}

/** @param {App} app @param {Range} span @returns {number} when its last view began, or else its end */
function turningPoint(app, span) {
  const roles = wholeStrip(app)?.roles.filter(({ from, view }) => view > 0 && distanceTo(span, from) === 0) ?? [];
  const starts = (/** @type {string} */ name) => roles.filter(({ role }) => role === name).map(({ from }) => from);
  return Math.max(0, ...starts("primary")) || Math.max(0, ...starts("view-change")) || span.to;
}

/** @param {Episode[]} episodes @param {number} tick @param {Range | null} span @param {Focus["op"]} op */
function chooseEpisode(episodes, tick, span, op) {
  const near = span ?? { from: tick - NOTABLE_TICKS, to: tick + NOTABLE_TICKS };
  const overlapping = episodes.filter(({ from, to }) => from <= near.to && to >= near.from);
  const preferences = [
    op ? episodes.filter(({ reply }) => reply?.op === op) : [],
    overlapping.filter(({ merge }) => merge),
    overlapping.filter(({ from, to }) => from === near.from && to === near.to),
    overlapping.filter(({ topic }) => topic !== "commit"),
  ];
  return nearest(preferences.find(({ length }) => length > 0) ?? episodes, tick);
}

/**
 * @param {App} app
 * @param {MessagePages} pages
 * @param {Range | null} asked
 * @param {number} most the capacity of the drawing
 * @returns {Promise<Range | null>} the nearest view change, repair or commit; null to follow the playhead
 */
export async function findActivity(app, pages, asked, most) {
  const { state } = app.store;
  const span = asked ?? selectedSpan(state);
  const [live, focus] = [liveOf(state).tick, focusOf(state)];
  const shown = Math.min(live, tickOfInterest(state));
  const tick = Math.min(live, span ? turningPoint(app, span) : shown);
  const request = { tick, capacity: SEARCH_CAPACITY, past: 0.6, showsAll: false };
  const found = await pages.search({ ...request, bounds: { from: 0, to: Math.max(1, live) } });
  if (!found) return null;
  const { runs, range: known } = found;
  const episode = chooseEpisode(episodesOf(runs[0]), tick, span, focus.op);
  // Only a view change is worth showing whole at the cost of its labels.
  const capacity = episode?.topic === "view-change" ? most : most * 0.6;
  if (!episode) return span && narrow(runs, known, { tick, capacity, past: 0.7 });
  const range = { from: Math.max(known.from, episode.from - MARGIN), to: Math.min(known.to, episode.to + MARGIN) };
  // The range includes that tick if it marks the selection, or if nothing has happened since.
  const isQuietSince = shown > range.to && !runs[0].arrows.some(({ sent }) => sent > episode.to && sent <= shown);
  const isWellPlaced = isQuietSince || focus.key !== undefined || distanceTo(range, shown) === 0;
  const staysPut = !span && range.to <= live && isWellPlaced;
  if (!staysPut) return narrow(runs, range, { tick: Math.min(range.to, episode.tick), capacity, past: 0.6 });
  if (shown - range.from > LIMITS.messages.max) return null;
  const widened = { from: Math.max(known.from, Math.min(range.from, shown - 1)), to: Math.max(range.to, shown) };
  return narrow(runs, widened, { tick: shown, capacity, past: 0.6 });
}
