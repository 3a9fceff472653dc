/**
 * Plans a clip: plays a range of a run in a second engine, with the page's player on a virtual clock, and lists what each moment shows.
 * It must never read the real clock, so that a range gives the same shots on every machine.
 */

import { focusOf } from "../../pure/logs/brief.js";
import { readLogs } from "../../pure/logs/read.js";
import { speedIn } from "../../pure/speed.js";
import { momentMentions } from "../../pure/stage/status-subject.js";
import { shownOutcome } from "../../pure/story/outcomes.js";
import { marksAt, outcomeMarks } from "../../pure/story/card-marks.js";
import { cardsAt, cardsOf, cueAt, paceBetween, playbackSetting, playsThrough } from "../../pure/story/playback.js";
import { cuedTable } from "../../pure/table/choice.js";
import { inSlices, replayRun } from "../../sim/replay.js";
import { Player } from "../player.js";
import { Store } from "../store.js";
import { END_STORY } from "../story/exit.js";
import { cardCaptions, faultCaption, HOLD_MS_MAX, holdMs, lengthOf, makeReadable, SHOT_MS, statusCaption } from "./captions.js";
import { addCardPictures } from "./card-pictures.js";
import { addDecisions } from "./decisions.js";

/**
 * @typedef {import("../../pure/types.js").Frame} Frame
 * @typedef {import("../../sim/engine.js").Sim} Sim
 * @typedef {import("./captions.js").Caption} Caption
 * @typedef {object} Shot
 * @property {number} ms
 * @property {Frame} frame
 * @property {import("../../pure/types.js").Packet[]} packets
 * @property {number} now virtual time in ticks, with a fraction
 * @property {Caption} caption
 * @property {number} card the number of the story's latest card; -1 if none
 * @property {import("../../pure/story/card-picture.js").CardPicture | null | undefined} [picture] that card's own
 * @property {import("../../pure/logs/types.js").LogsData | null} logs Logs, a view change or Disks
 * @property {boolean} hidesCluster whether the logs take its place
 * @property {ReturnType<typeof import("../../pure/share/pictures.js").painterOf>} [timeline]
 * @property {import("../../pure/decisions/choice.js").Candidate | undefined} [decision]
 * @typedef {{ telling: import("../../pure/types.js").Telling, ticks: number[], quietUntil: number }} Story
 *   ticks: of the cards that the run reaches, from the cover on; quietUntil: the last tick before its first action
 * @typedef {{ telling: import("../../pure/types.js").Telling, question: import("../../pure/types.js").StoryQuestion, askedAt: number, ticks?: number[] }} Asked
 *   a card that waits for the reader. ticks: where each of its outcomes begins, if they narrate the run. Otherwise one closes the clip
 * @typedef {object} ClipRun
 * @property {string} link
 * @property {string | null} group null for the engine's choice
 * @property {string} [title]
 * @property {boolean} [isDetailed] a view change has the page's full captions, which take twice as long to read
 * @property {import("../../pure/table/choice.js").TableChoice | null} [picture] shown in place of the cluster
 * @property {Story} [story] whose cards narrate the run
 * @property {Asked} [asked] the card that the run's actions answer
 * @property {(ClipRun & { asked: Required<Asked> })[]} [detours] runs that answer a card in the middle of the story, which then goes on
 */

/** Every built-in story fits. */
export const CLIP_MS_MAX = 300_000;
/** What the last tick of a range may add to it: its milestones and the closing caption. */
const ENDING_MS_MAX = 2 * HOLD_MS_MAX;
/** Ticks per second next to a card, where a message takes about half a second. */
const CARD_PACE = 5;
/** A long stretch under one caption slows down for about this many ticks at its end. */
const EASE_TICKS = 3;
/** A first commit this close to the end keeps its caption, and the last frame then rests only briefly. */
const CLOSING_TICKS = 100;
const CLOSING_MS = 500;
/** @type {Caption} */
const REWOUND = { kind: "card", title: "Back to the story", text: "It goes on without that action." };

/**
 * @param {ClipRun} run
 * @param {import("./range.js").TickRange} range
 * @param {() => boolean} isWanted
 * @param {import("../../sim/replay.js").OpenRun} open
 * @returns {Promise<{ shots: Shot[] } | { fitsUntil: number } | null>} fitsUntil: for a range that is too long, an end that is within
 *   the limit. Null if cancelled
 */
export async function storyboardOf(run, range, isWanted, open = replayRun) {
  // A copy would have the shown group selected, not the engine's choice.
  const sim = await (run.group === null ? replayRun : open)(run.link, range.from, isWanted);
  if (!sim) return null;
  /** @type {Map<number, Generator<Shot, void>>} */
  const detours = new Map();
  for (const detour of run.detours ?? []) {
    const { question, askedAt, ticks } = detour.asked;
    const other = await replayRun(detour.link, askedAt + 1, isWanted);
    if (!other) return null;
    detours.set(question.card, play(other, detour, ticks.at(-1) ?? 0, new Map()));
  }
  const playback = play(sim, run, range.to, detours);
  /** @type {Shot[]} */
  const shots = [];
  let ms = 0;
  const isDone = await inSlices(() => {
    const { value: shot, done } = playback.next();
    if (done) return true;
    shots.push(shot);
    ms += shot.ms;
    return ms > CLIP_MS_MAX;
  }, isWanted);
  if (!isDone) return null;
  if (!run.story || range.from > 0) {
    const { length: members } = shots[0].frame.membership.members;
    const title = run.title ?? `Viewstamped Replication with ${members === 1 ? "1 replica" : `${members} replicas`}`;
    shots.unshift({ ...shots[0], ms: SHOT_MS, caption: { kind: "card", title, text: "" } });
  }
  makeReadable(shots);
  if (lengthOf(shots) <= CLIP_MS_MAX) {
    addDecisions(shots);
    await addCardPictures(shots, run, isWanted, open);
    return isWanted() ? { shots } : null;
  }
  let end = 0;
  const fitting = shots.filter((shot) => {
    end += shot.ms;
    return end < CLIP_MS_MAX - ENDING_MS_MAX;
  });
  return { fitsUntil: fitting.at(-1)?.frame.tick ?? range.from };
}

/**
 * @param {Sim} sim at the start of the range
 * @param {ClipRun} run
 * @param {number} to
 * @param {Map<number, Generator<Shot, void>>} detours by the card that they follow
 * @returns {Generator<Shot, void>}
 */
function* play(sim, { group, story, asked, isDetailed, picture }, to, detours) {
  const store = new Store();
  const player = new Player(store);
  const ticks = story?.ticks ?? [];
  const cards = story ? cardsOf(story.telling) : [];
  /** The ticks at which a card or an outcome begins. */
  const stops = [...ticks, ...(asked?.ticks ?? [])];
  const narratedUntil = stops.at(-1) ?? -1;
  // A story's cards describe its faults.
  const source = withFaults(sim, ticks.at(-1) ?? -1, narratedUntil);
  let logs = /** @type {Shot["logs"]} */ (null);
  /** @param {number} number of a card @param {Frame} frame @param {boolean} hidesRecovery */
  const logsAt = (number, frame, hidesRecovery = false) => {
    const choice = picture ?? cuedTable(story?.telling.cues, { step: "card", told: { number } });
    const data = choice && readLogs(sim, frame, choice, { hidesRecovery, ...focusOf(cueAt(story?.telling, number)) });
    // The cluster drawing has the newest ops.
    return !picture && data?.mode === "logs" && !data.range && data.repairs.length === 0 ? null : data;
  };
  const read = (/** @type {Sim | null} */ played) => {
    const { before } = cardsAt(ticks, sim.tick());
    const name = (story && playbackSetting(story.telling, "group", before)) ?? group;
    if (name !== null) sim.selectGroup(name);
    const frame = sim.frame();
    logs = logsAt(before, frame);
    player.observe(frame, played);
    store.run.set({ frame, packets: sim.packets(frame.groups), shown: { tick: frame.tick, step: 0 } });
    return frame;
  };
  store.playback.play();
  let frame = read(null);
  const latest = cardsAt(ticks, frame.tick).before;
  /** @param {number} index of a card @returns {Caption[]} */
  const captionsAt = (index) => {
    if (!story) return [];
    const { telling } = story;
    const taken = telling.answered?.alternative;
    const cue = cueAt(telling, index);
    return cardCaptions(cards[index], taken?.card === index ? taken.answer : undefined).map((caption) => ({
      ...caption,
      marks: marksAt(telling, index, caption),
      language: telling.language,
      ...(cue && { cue, tick: ticks[index] }),
    }));
  };
  /** The last card or outcome. */
  let card = cards[latest] ? captionsAt(latest).at(-1) : undefined;
  /** Whether the run plays on while that card is read. */
  let isFlowing = false;
  /** The last milestone that was shown. */
  let previous = store.state.playback.milestone;
  /** Whether the clip is about to end on a view's first commit, which a closing status line would only repeat. */
  const endsOnCommit = () => !isDetailed && previous?.kind === "first-commit" && to - previous.row.tick <= CLOSING_TICKS && frame.diagnosis.cause === null;
  /** Between two cards, the words are those of the one that the motion leads to, as on the page. */
  const upcoming = () => {
    const next = cardsAt(ticks, frame.tick).before + 1;
    const hasOwnWords = isFlowing || stops.includes(frame.tick) || asked?.ticks?.some((tick) => tick <= frame.tick);
    return !hasOwnWords && ticks[next] <= to ? captionsAt(next)[0] : undefined;
  };
  const current = (milestone = store.state.playback.milestone) => {
    previous = milestone ?? previous;
    const shown = endsOnCommit() ? previous : milestone;
    const narration = frame.tick <= narratedUntil ? (upcoming() ?? card) : undefined;
    return faultCaption(shown) ?? narration ?? statusCaption(frame, shown, !isDetailed);
  };
  /** @param {number} ms @param {Caption} [caption] @returns {Shot} */
  const shot = (ms, caption = current()) => ({
    ms,
    frame,
    packets: store.state.run.packets,
    now: frame.tick + Math.min(1, player.fraction),
    caption,
    card: cardsAt(ticks, frame.tick).before,
    logs,
    hidesCluster: Boolean(picture),
  });

  /** @returns {Generator<Shot, void>} */
  function* arrive() {
    const { standing } = cardsAt(ticks, frame.tick);
    const outcome = asked?.ticks?.includes(frame.tick) && outcomeCaption(sim, asked);
    if (standing.length === 0 && !outcome) return yield shot(SHOT_MS);
    // A card replaces the milestones of its tick.
    player.leave();
    const canFlow = frame.tick < Math.min(to, narratedUntil);
    for (const index of standing) {
      isFlowing = canFlow && index === standing.at(-1) && !detours.has(index) && Boolean(story && playsThrough(story.telling, index));
      for (card of captionsAt(index)) {
        logs = logsAt(index, frame, card.isQuiz);
        yield { ...shot(isFlowing ? SHOT_MS : holdMs(card)), card: index };
      }
      const detour = detours.get(index);
      if (!detour) continue;
      yield* detour;
      card = REWOUND;
    }
    if (!outcome) return;
    [card, isFlowing] = [outcome, canFlow && !outcome.pauses];
    yield shot(isFlowing ? SHOT_MS : holdMs(card));
  }

  /** @param {number} next the tick of the next card or outcome @returns {number} ticks per second */
  const paceUntil = (next) => {
    const since = stops.findLast((tick) => tick <= frame.tick) ?? 0;
    const speed = story && playbackSetting(story.telling, "speed", cardsAt(ticks, frame.tick).before);
    const chosen = speedIn(new URLSearchParams({ speed: speed ?? "" }));
    if (!chosen.isAutoPace) return chosen.pace;
    if (isFlowing && card) return flowingPace(next - since, next - frame.tick - player.fraction, holdMs(card) - 2 * SHOT_MS);
    // Twice as steep as on the page, where a reader can skip ahead.
    return paceBetween(CARD_PACE, 2 * (frame.tick - since), 2 * (next - frame.tick));
  };

  yield* arrive();
  if (story && frame.tick === 0 && story.quietUntil > 0) {
    // The cover cuts to the story's first action.
    sim.advanceTicks(Math.min(to, story.quietUntil + 1, stops.find((tick) => tick > 0) ?? to));
    frame = read(null);
    yield* arrive();
  }
  while (frame.tick < to || !stops.includes(to)) {
    player.pass(SHOT_MS);
    const next = stops.find((tick) => tick > frame.tick);
    const due = player.due(SHOT_MS, next === undefined ? null : paceUntil(next));
    if (due < 1) {
      yield shot(SHOT_MS);
    } else if (frame.tick < to) {
      player.play(source, due, Math.min(to, next ?? to) - frame.tick, Number.POSITIVE_INFINITY);
      frame = read(source);
      yield* arrive();
    } else {
      const closing = (asked && outcomeCaption(sim, asked)) ?? current(null);
      yield shot(endsOnCommit() ? CLOSING_MS : holdMs(closing), closing);
      return;
    }
  }
}

/**
 * @param {number} span the ticks under one caption
 * @param {number} left how many of them are still to come
 * @param {number} ms the time that all should take
 * @returns {number} ticks per second. A long span hurries through its start, which is usually a timeout
 */
function flowingPace(span, left, ms) {
  const even = (span * 1000) / ms;
  return even <= CARD_PACE ? even : ((left + EASE_TICKS) * Math.log(1 + span / EASE_TICKS) * 1000) / ms;
}

/**
 * The page does not slow down for a fault, since the visitor has just injected it. The viewer of a clip must be told.
 * @param {Sim} sim
 * @param {number} after faults up to this tick get no milestone
 * @param {number} narratedUntil up to this tick, cards replace the protocol's milestones
 * @returns {Sim} what the player needs of the simulator, with a milestone for each tick that has a fault, undoes one or has another action
 */
function withFaults(sim, after, narratedUntil) {
  const milestones = (/** @type {number} */ from) => {
    const moments = sim.moments(from, ["fault", "crash", "kill", "restart", "action"]).filter(({ tick }) => tick > after);
    const effects = moments.filter(({ kind }) => kind !== "action");
    // An action that is no fault, such as a write, has no other moment that tells it.
    const faults = effects.length > 0 ? effects : moments.filter(({ by, act, tick }) => by === "person" && act !== END_STORY && tick > narratedUntil);
    const others = sim.milestones(from).filter(({ row }) => row.tick > narratedUntil);
    if (faults.length === 0) return others;
    const text = faults.map((fault) => fault.text).join(" ");
    const row = { tick: faults[0].tick, replica: null, text };
    return [{ kind: "fault", view: null, row, mentions: momentMentions(faults) }, ...others];
  };
  return /** @type {Sim} */ ({ advanceTicks: (ticks) => sim.advanceTicks(ticks), milestones });
}

/** @param {Sim} sim @param {Asked} asked @returns {(Caption & { pauses?: boolean }) | null} */
function outcomeCaption(sim, { telling, question, askedAt }) {
  const chosen = sim.outcome(question.conditions, askedAt);
  if (!chosen) return null;
  const frame = sim.frame();
  const outcome = shownOutcome(telling, question, chosen, frame, sim);
  const cue = cueAt(telling, question.card, outcome);
  const caption = { ...cardCaptions(outcome)[0], marks: outcomeMarks(telling, outcome), language: telling.language };
  return { ...caption, ...(cue && { cue, tick: frame.tick }), ...(outcome.pauses && { pauses: true }) };
}
