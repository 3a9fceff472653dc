/**
 * Plays a run, and records when its actions ran and its story's cards appeared. The story's and the user's actions become
 * one script with fixed ticks. Rejected actions and assertions are left out, since they did not affect the cluster.
 */

import { tickOf } from "../../pure/link.js";
import { eachTick } from "../../sim/replay.js";

/**
 * @import { Sample } from "../../pure/editor/compose.js"
 * @import { Frame } from "../../pure/types.js"
 * @import { Sim } from "../../sim/engine.js"
 * @typedef {object} Source
 * @property {(tick: number) => Promise<Sim | null>} copyAt
 * @property {string[]} acts
 * @property {number} from before this tick, the replay may skip from action to action
 * @property {number} end
 * @property {string} group
 * @property {Sample["cards"]} cards of the run's story, like `stops`
 * @property {string} stops
 */

/** Over more ticks than this, a new copy is quicker than playing on. */
const SKIP_TICKS_MIN = 2000;
export const EVENTS_MAX = 30_000;

/**
 * @param {Source} source
 * @param {() => boolean} isWanted
 * @returns {Promise<{ samples: Sample[], sim: Sim } | null>} sim: at the end. Null if cancelled
 */
export async function recordSamples({ copyAt, acts, from, end, group, cards, stops }, isWanted) {
  const [scout, start] = await Promise.all([copyAt(0), copyAt(0)]);
  if (!scout || !start) return null;
  let sim = start;
  const actTicks = new Set(acts.map(tickOf));
  const firstAct = Math.min(...actTicks);
  const frameOf = (name = group) => {
    sim.selectGroup(name);
    return sim.frame();
  };
  const { scriptTicks, cardTicks } = await findScriptTicks(scout, end, stops, cards.length, isWanted);
  let frame = frameOf();
  /** @type {Sample[]} */
  const samples = [];
  let warmup = /** @type {Warmup | null} */ (null);
  let cardsShown = 0;
  const hasActions = (/** @type {number} */ tick) => actTicks.has(tick) || scriptTicks.has(tick);
  // The engine has no tick 0 to play, so a card of that tick is recorded in the next.
  const isDue = (/** @type {number} */ tick) => hasActions(tick) || cardTicks.includes(tick) || tick === 1;

  const record = (/** @type {number} */ tick) => {
    const clients = warmup?.isWriting ? frameOf(warmup.group).clients : null;
    const clientsByGroup = hasActions(tick) ? new Map(frame.groups.map(({ name }) => [name, frameOf(name).clients])) : null;
    sim.advanceTicks(1);
    if (!isDue(tick) && !isDue(tick + 1) && !clients) return true;
    const before = frame;
    frame = frameOf();
    const actions = clientsByGroup ? actionsSince(sim, before) : [];
    const warm = actions.findLast(({ action }) => action.startsWith("warm."));
    if (warm) warmup = new Warmup(actions, warm.action, samples.length, frame.client_count);
    if (frame.settle) warmup?.stop();
    const writes = warmup?.writesAt(tick, (warm ? clientsByGroup?.get(warmup.group) : clients) ?? [], actions, sim) ?? [];
    // The original captions stop being true once the user intervenes.
    const reached = tick < firstAct ? cards.slice(cardsShown, cardTicks.filter((at) => at <= tick).length) : [];
    cardsShown += reached.length;
    const isWarm = warmup !== null && !warm && tick < firstAct && frame.story.done > before.story.done;
    const sample = { tick, actions: [...actions.filter((action) => action !== warm), ...writes], cards: reached };

    if (warmup && isWarm) {
      const earlierCards = samples.splice(warmup.firstSample).filter((each) => each.cards.length > 0);
      samples.push(...earlierCards.map((each) => ({ ...each, actions: [] })));
      samples.push({ ...sample, actions: [...warmup.actions, ...actions] });
      warmup = null;
    } else if (sample.actions.length > 0 || reached.length > 0) samples.push(sample);
    return true;
  };

  const earlierActions = [...actTicks, ...scriptTicks].filter((tick) => tick < from).sort((a, b) => a - b);
  for (const tick of [...earlierActions, from]) {
    if (!warmup?.isWriting && tick - sim.tick() > SKIP_TICKS_MIN) {
      const copy = await copyAt(tick - 1);
      if (!copy) return null;
      sim = copy;
      frame = frameOf();
    }
    if (!(await eachTick(sim.tick() + 1, tick === from ? end : tick, record, isWanted))) return null;
  }
  sim.selectGroup(group);
  return { samples, sim };
}

/**
 * Runs the story ahead.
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
  const { story } = sim.frame();
  let [done, next] = [0, 0];
  const step = (/** @type {number} */ tick) => {
    if (done >= story.steps && cardTicks.length >= cardCount) return false;
    sim.advanceTicks(1);
    const actions = actionMoments(sim, next);
    if (actions.some(({ act }) => act === "end-story")) return false;
    if (sim.storyDone() > done || actions.some(({ by }) => by === "story")) ticks.add(tick);
    done = sim.storyDone();
    for (const reached = sim.cardsReached(); cardTicks.length < reached;) cardTicks.push(tick);
    next = sim.eventCount();
    return true;
  };
  await eachTick(1, end, step, isWanted);
  return { scriptTicks: ticks, cardTicks };
}

/** @param {Sim} sim @param {number} from an event number */
const actionMoments = (sim, from) => sim.moments(from, ["action", "fault"], { allGroups: true });

/**
 * @param {Sim} sim
 * @param {Frame} frame
 * @returns {Sample["actions"]}
 */
export function actionsSince(sim, frame) {
  return actionMoments(sim, frame.next_event).flatMap(({ by, act, tick }) => {
    if ((by !== "person" && by !== "story") || act === null || !sim.actionFacts(act).has_effect) return [];
    return [{ tick, action: act, words: sim.describeAction(act) }];
  });
}

/**
 * Records a `warm` action, which blocks the script until its writes complete. A user can act meanwhile, so it is recorded as individual
 * writes, which are replaced by the original action if it completes undisturbed.
 */
class Warmup {
  #left;

  /** @param {Sample["actions"]} actions the actions of its tick @param {string} warm @param {number} firstSample @param {number} clients */
  constructor(actions, warm, firstSample, clients) {
    const [, writes, group = "g0"] = warm.split(".");
    this.actions = actions;
    this.firstSample = firstSample;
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
   * @param {Sample["actions"]} actions the tick's other actions, which take precedence
   * @param {Sim} sim
   * @returns {Sample["actions"]}
   */
  writesAt(tick, clients, actions, sim) {
    const busy = actions.map(({ action }) => sim.actionFacts(action)).flatMap(({ group, client }) => (group === this.group ? [client] : []));
    const writers = clients.filter(({ id, free }) => free && this.#left[id] > 0 && !busy.includes(id));
    for (const { id } of writers) this.#left[id] -= 1;
    const writes = writers.map(({ id }) => `write.c${id}${this.group === "g0" ? "" : `.${this.group}`}`);
    return writes.map((action) => ({ tick, action, words: sim.describeAction(action) }));
  }
}
