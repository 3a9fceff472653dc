/**
 * Replays a run and records its notable moments. The story's and the user's actions become one script with fixed ticks.
 * Rejected actions and assertions are left out, since they did not affect the cluster.
 */

import { changesBetween, expectationOf, summarize } from "../../pure/editor/captions.js";
import { tickOf } from "../../pure/link.js";
import { eachTick } from "../../sim/replay.js";

/** @typedef {import("../../pure/editor/compose.js").Moment} Moment */
/** @typedef {import("../../pure/types.js").Frame} Frame */
/** @typedef {import("../../sim/engine.js").Sim} Sim */
/** @typedef {{ acts: string[], end: number, group: string, cards: Moment["cards"], stops: string }} Source cards, stops: of the run's story */

/** Reading a frame is expensive, so the sampling interval grows by one tick for every this many ticks since the last action. */
const SAMPLING = 50;
/** Changes within this many ticks of the first one, such as backups joining a new view, share its card. */
const REACTION_TICKS = 12;
export const EVENTS_MAX = 30_000;

/**
 * @param {Sim} sim a simulator at tick 0
 * @param {Source} source
 * @param {() => boolean} isWanted
 * @returns {Promise<Moment[]>} from tick 0 to the end
 */
export async function recordMoments(sim, { acts, end, group, cards, stops }, isWanted) {
  const actTicks = new Set(acts.map(tickOf));
  const firstAct = Math.min(...actTicks);
  const frameOf = (name = group) => {
    sim.selectGroup(name);
    return sim.frame();
  };
  const { scriptTicks, cardTicks } = await findScriptTicks(sim, end, stops, cards.length, isWanted);
  let frame = frameOf();
  let seen = summarize(frame);
  /** @type {Moment[]} */
  const moments = [{ tick: 0, actions: [], expectation: "", summary: seen, cards: [] }];
  /** @type {Warmup | null} */
  let warmup = null;
  let [cardsShown, lastAction, nextSample, reactionAt] = [0, 0, 0, 0];
  const isDue = (/** @type {number} */ tick) => actTicks.has(tick) || scriptTicks.has(tick) || cardTicks.includes(tick) || tick === reactionAt || tick === end;

  const record = (/** @type {number} */ tick) => {
    const clients = warmup?.isWriting ? frameOf(warmup.group).clients : null;
    const clientsByGroup = scriptTicks.has(tick) || actTicks.has(tick) ? new Map(frame.groups.map(({ name }) => [name, frameOf(name).clients])) : null;
    sim.advanceTicks(1);
    if (!(isDue(tick) || isDue(tick + 1) || clients || tick >= nextSample)) return true;
    const before = frame;
    frame = frameOf();
    const summary = summarize(frame);
    const actions = clientsByGroup ? actionsSince(sim, before) : [];
    const warm = actions.findLast(({ action }) => action.startsWith("warm."));
    if (warm) warmup = new Warmup(actions, warm.action, moments.length, frame.client_count);
    if (frame.settle) warmup?.stop();
    const writes = warmup?.writesAt(tick, (warm ? clientsByGroup?.get(warmup.group) : clients) ?? [], actions, sim) ?? [];
    // The original captions stop being true once the user intervenes.
    const reached = tick < firstAct ? cards.slice(cardsShown, cardTicks.filter((at) => at <= tick).length) : [];
    cardsShown += reached.length;
    const isWarm = warmup !== null && !warm && tick < firstAct && frame.story.done > before.story.done;
    const moment = { tick, actions: [...actions.filter((action) => action !== warm), ...writes], expectation: expectationOf(before), summary, cards: reached };

    if (warmup && isWarm) {
      moments.splice(warmup.firstMoment, moments.length, { ...moment, actions: warmup.actions, expectation: "" });
      warmup = null;
      reactionAt = 0;
    } else if (moment.actions.length > 0 || reached.length > 0 || tick === reactionAt || tick === end) {
      moments.push(moment);
      reactionAt = 0;
    } else if (reactionAt === 0 && changesBetween(seen, summary).length > 0) {
      reactionAt = tick + REACTION_TICKS;
    }
    seen = summary;
    if (actions.length > 0) lastAction = tick;
    nextSample = tick + 2 + Math.floor((tick - lastAction) / SAMPLING);
    return true;
  };
  await eachTick(1, end, record, isWanted);
  return foldIntoCards(moments);
}

/**
 * Runs the story ahead, then rewinds the simulator to tick 0.
 * @param {Sim} sim
 * @param {number} end
 * @param {string} stops
 * @param {number} cardCount
 * @param {() => boolean} isWanted
 * @returns {Promise<{ scriptTicks: Set<number>, cardTicks: number[] }>} when an action of the story starts or completes, and when each card appears
 */
async function findScriptTicks(sim, end, stops, cardCount, isWanted) {
  const ticks = new Set();
  sim.setCardStops(stops);
  /** @type {number[]} */
  const cardTicks = Array(sim.cardsReached()).fill(0);
  const { groups, story } = sim.frame();
  sim.maybeCheckpoint(0, 0, true);
  let [done, next] = [0, 0];
  const step = (/** @type {number} */ tick) => {
    if (done >= story.steps && cardTicks.length >= cardCount) return false;
    sim.advanceTicks(1);
    const rows = sim.events(next, EVENTS_MAX, groups);
    if (rows.some(({ act }) => act === "end-story")) return false;
    if (sim.storyDone() > done || rows.some(({ by }) => by === "story")) ticks.add(tick);
    done = sim.storyDone();
    for (const reached = sim.cardsReached(); cardTicks.length < reached; ) cardTicks.push(tick);
    next = (rows.at(-1)?.number ?? next - 1) + 1;
    return true;
  };
  await eachTick(1, end, step, isWanted);
  sim.restore(0, [{ branch: 0, until: 0 }]);
  return { scriptTicks: ticks, cardTicks };
}

/**
 * @param {Sim} sim
 * @param {Frame} frame
 * @returns {Moment["actions"]}
 */
export function actionsSince(sim, frame) {
  return sim.events(frame.next_event, EVENTS_MAX, frame.groups).flatMap(({ by, act, refused, tick }) => {
    if ((by !== "person" && by !== "story") || act === null || refused !== null || !sim.actionFacts(act).has_effect) return [];
    return [{ tick, action: act, words: sim.describeAction(act) }];
  });
}

/**
 * Merges the moments between the original story's cards into those cards, so that no new cards appear between them.
 * @param {Moment[]} moments
 */
function foldIntoCards(moments) {
  const last = moments.findLastIndex(({ cards }) => cards.length > 0);
  return moments.filter((moment, index) => {
    if (index === 0 || index >= last || moment.cards.length > 0) return true;
    moments[index + 1].actions.unshift(...moment.actions);
    return false;
  });
}

/**
 * Records a `warm` action, which blocks the script until its writes complete. A user can act meanwhile, so it is recorded as individual
 * writes, which are replaced by the original action if it completes undisturbed.
 */
class Warmup {
  #left;

  /** @param {Moment["actions"]} actions the actions of its tick @param {string} warm @param {number} firstMoment @param {number} clients */
  constructor(actions, warm, firstMoment, clients) {
    const [, writes, group = "g0"] = warm.split(".");
    this.actions = actions;
    this.firstMoment = firstMoment;
    this.group = group;
    this.#left = Array.from({ length: clients }, () => Number(writes));
  }

  stop() {
    this.#left.fill(0);
  }

  get isWriting() {
    return this.#left.some((writes) => writes > 0);
  }

  /**
   * @param {number} tick
   * @param {Frame["clients"]} clients their state before the tick
   * @param {Moment["actions"]} actions the tick's other actions, which take precedence
   * @param {Sim} sim
   * @returns {Moment["actions"]}
   */
  writesAt(tick, clients, actions, sim) {
    const busy = actions.map(({ action }) => sim.actionFacts(action)).flatMap(({ group, client }) => (group === this.group ? [client] : []));
    const writers = clients.filter(({ id, free }) => free && this.#left[id] > 0 && !busy.includes(id));
    for (const { id } of writers) this.#left[id] -= 1;
    return writers.map(({ id }) => ({ tick, action: `write.c${id}${this.group === "g0" ? "" : `.${this.group}`}`, words: `C${id} writes` }));
  }
}
