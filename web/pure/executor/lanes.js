/** Turns the schedules of consecutive ticks into one lane per task, before any layout. A place is an index into all their moments. */

/**
 * @typedef {import("../analysis/schedule.js").Task} Task
 * @typedef {import("../analysis/schedule.js").Moment} Moment
 * @typedef {import("../analysis/schedule.js").Schedule & { hasLostWakeup: boolean }} Traced
 * @typedef {{ from: number, until: number | null }} Span until: null if it outlasts the last tick
 * @typedef {object} Lane
 * @property {number} replica
 * @property {number} shard
 * @property {string} kind such as `pump` or `append`
 * @property {(Span & { task: Task })[]} states what its task waited for, or that it was ready
 * @property {{ place: number, number: number }[]} polls
 * @property {number[]} arrivals the places at which a message entered a pump's inbox
 * @property {(Span & { count: number, isLost: boolean })[]} queued messages that stayed in the inbox at the end of a tick
 * @typedef {object} Lanes
 * @property {{ tick: number, moment: Moment }[]} places
 * @property {Lane[]} lanes by replica, pumps first
 * @property {(Span & { replica: number, dropped: number | null })[]} downs dropped: its tasks; null if it went down before the first tick
 * @property {number} shards
 */

const LOST_WAKEUP = "I14";
/** As many as fit on a phone. */
const WINDOW_TICKS = 4;

/** @param {import("../analysis/schedule.js").Schedule} schedule @param {import("../types.js").Frame} frame at the end of its tick @returns {Traced} */
export const traced = (schedule, { violations }) => ({ ...schedule, hasLostWakeup: violations.some(({ property }) => property === LOST_WAKEUP) });

/**
 * @param {number} now
 * @param {{ from: number, to: number }} range
 * @returns {[number, number]} the first and last tick to draw. They fill up from the start of the range, and then follow `now`
 */
export function windowAround(now, { from, to }) {
  const first = Math.max(1, Math.min(from, now), now - WINDOW_TICKS + 1);
  return [first, Math.max(first, now, Math.min(to, first + WINDOW_TICKS - 1))];
}

/** @param {Traced[]} schedules at least one @returns {Lanes} */
export function lanesOf(schedules) {
  const { shards, moments } = schedules[0];
  const lanes = moments[0].inboxes.flatMap((_, replica) => Array.from({ length: shards }, (_, shard) => emptyLane(replica, shard, "pump")));
  const pumps = [...lanes];
  /** @type {Lanes} */
  const result = { places: [], lanes, downs: [], shards };
  /** The lane of each live task. @type {Map<string, Lane>} */
  const live = new Map();
  for (const { tick, moments, hasLostWakeup } of schedules) {
    for (const moment of moments) {
      const place = result.places.push({ tick, moment }) - 1;
      if (moment.poll) live.get(moment.poll.task.id.join())?.polls.push({ place, number: moment.poll.number });
      followTasks(moment, place, lanes, live);
      followCrashes(moment, place, result.downs, live);
      for (const pump of pumps) followInbox(pump, result.places, hasLostWakeup);
    }
  }
  lanes.sort((a, b) => a.replica - b.replica);
  return result;
}

/** @param {number} replica @param {number} shard @param {string} kind @returns {Lane} */
const emptyLane = (replica, shard, kind) => ({ replica, shard, kind, states: [], polls: [], arrivals: [], queued: [] });

/** @template {Span} S @param {S[]} spans @returns {S | undefined} */
const openSpan = (spans) => spans.find(({ until }) => until === null);

/** @param {Span | undefined} span @param {number} place */
function close(span, place) {
  if (span) span.until = place;
}

/** A new task takes the first free lane of its kind. @param {Moment} moment @param {number} place @param {Lane[]} lanes @param {Map<string, Lane>} live */
function followTasks({ ended, changed, poll }, place, lanes, live) {
  for (const id of ended) {
    close(openSpan(live.get(id.join())?.states ?? []), place);
    live.delete(id.join());
  }
  for (const task of changed) {
    const [id, [kind]] = [task.id.join(), task.name.split(" ")];
    const isFree = (/** @type {Lane} */ it) => it.replica === task.replica && it.shard === task.shard && it.kind === kind && !openSpan(it.states);
    const lane = live.get(id) ?? lanes.find(isFree) ?? lanes[lanes.push(emptyLane(task.replica, task.shard, kind)) - 1];
    live.set(id, lane);
    const state = openSpan(lane.states);
    // Each tick begins by listing every task again.
    if (state?.task.waits_for === task.waits_for && poll?.task.id.join() !== id) continue;
    close(state, place);
    lane.states.push({ from: place, until: null, task });
  }
}

/** @param {Moment} moment @param {number} place @param {Lanes["downs"]} downs @param {Map<string, Lane>} live */
function followCrashes({ effects, inboxes }, place, downs, live) {
  const running = new Set([...live.values()].map(({ replica }) => replica));
  for (const replica of inboxes.keys()) {
    const down = openSpan(downs.filter((it) => it.replica === replica));
    const crash = effects.flatMap((effect) => (effect.kind === "crash" && effect.replica === replica ? [effect] : []))[0];
    if (running.has(replica)) close(down, place);
    else if (!down) downs.push({ replica, from: place, until: null, dropped: crash?.dropped.length ?? null });
  }
}

/** @param {Lane} pump @param {Lanes["places"]} places up to the new one @param {boolean} hasLostWakeup */
function followInbox({ replica, shard, arrivals, queued }, places, hasLostWakeup) {
  const place = places.length - 1;
  const { phase, inboxes, effects } = places[place].moment;
  const count = inboxes[replica][shard] ?? 0;
  const before = places[place - 1]?.moment.inboxes[replica][shard] ?? count;
  if (count > before && effects.some(({ kind }) => kind === "arrival" || kind === "hop")) arrivals.push(place);
  const span = openSpan(queued);
  if (count === 0) close(span, place);
  else if (span) Object.assign(span, { count, isLost: hasLostWakeup });
  else if (phase === "drain") queued.push({ from: arrivals.at(-1) ?? 0, until: null, count, isLost: hasLostWakeup });
}
