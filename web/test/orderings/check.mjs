/**
 * Checks that inputs which overlap have the effect of inputs that do not, as a linearizability checker would.
 * The reference is the same page, given one input at a time, so it never depends on how the queue orders them.
 */

import "./scheduler.mjs";
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { runOf, valueIn } from "../../pure/link.js";
import { branchOf } from "../../state/store.js";
import { loadScene, SCENES } from "./scenes.mjs";
import { microtasks, reset, runTask, runTasks, withSlowDownload } from "./scheduler.mjs";

/**
 * @typedef {object} Sequence
 * @property {keyof SCENES} scene
 * @property {{ name: string, tasks?: number, isSlow?: boolean }[]} inputs tasks: how many the scheduler runs before the
 *   next input; isSlow: if it is an open, its download ends after everything else
 * @property {number} [seed] of the scheduler
 * @property {boolean} [isEarly] the first input comes as soon as the run is shown, while its story is still being read
 */

export const counts = { sequences: 0, overlaps: 0, leftOut: 0, overtaken: 0 };

/** Runs tasks until a promise has settled. */
async function finish(promise) {
  let isDone = false;
  const settled = Promise.resolve(promise).finally(() => {
    isDone = true;
  });
  await runTasks(() => isDone);
  assert.ok(isDone, "it never ends");
  return settled;
}

async function start(scene, seed, isEarly) {
  reset(seed);
  const page = await finish(loadScene(scene));
  await finish(scene.setUp?.(page));
  // An editor's first preview is not part of its set-up.
  if (!isEarly || page.editor) await runTasks();
  page.warnings = [];
  const notify = page.store.notices.notify.bind(page.store.notices);
  page.store.notices.notify = (text, tone, ...rest) => {
    if (tone === "warn" || tone === "bad") page.warnings.push(text);
    notify(text, tone, ...rest);
  };
  return page;
}

/** What the visitor can see or go back to. */
function stateOf({ store: { state }, now, commands, warnings }) {
  const { caption } = state.story;
  return {
    link: now.link(),
    shown: `${state.run.shown.tick}.${state.run.shown.step} ${state.run.frame.hash}`,
    group: state.run.frame.group,
    acts: branchOf(state).acts,
    branches: state.run.branches.map(({ name, acts }) => `${name} [${acts}]`),
    undo: [commands.undoable?.words, commands.redoable?.words],
    isPlaying: state.playback.isPlaying,
    card: caption && `${caption.step} ${caption.told.number} ${caption.title}`,
    address: `${runOf(location.hash.slice(1))} at ${valueIn(location.hash, "at") ?? 0}`,
    error: state.notices.broken?.text,
    warnings,
  };
}

const references = new Map();

/** @returns the end state when each input waits until the page is at rest */
async function oneByOne(sceneName, names) {
  const key = `${sceneName}: ${names}`;
  if (!references.has(key)) {
    const scene = SCENES[sceneName];
    const page = await start(scene, 1, false);
    for (const name of names) {
      await finish(scene.inputs[name].send(page));
      await runTasks();
    }
    references.set(key, stateOf(page));
  }
  return references.get(key);
}

/**
 * @param {Sequence} sequence
 * @returns the end state, and for each input how many had been sent when its download could end (`from`), and when it
 *   had finished (`until`)
 */
async function overlapped({ scene: sceneName, inputs, seed = 1, isEarly = false }) {
  const scene = SCENES[sceneName];
  const page = await start(scene, seed, isEarly);
  const history = [];
  const releases = [];
  const errors = [];
  for (const { name, tasks = 0, isSlow = false } of inputs) {
    const input = scene.inputs[name];
    const isHeld = Boolean(isSlow && input.isOpen);
    const [result, release] = isHeld ? withSlowDownload(() => input.send(page)) : [input.send(page)];
    const sent = { ...input, name, index: history.length, isHeld, until: inputs.length };
    sent.from = isHeld ? inputs.length : sent.index + 1;
    history.push(sent);
    if (release) releases.push(release);
    // The address bar and the editor return nothing. They have finished once the page is at rest.
    sent.isPending = result instanceof Promise;
    result?.then((value) => Object.assign(sent, { isPending: false, until: Math.min(sent.until, history.length), value })).catch((error) => errors.push(error));
    await microtasks();
    for (let left = tasks; left > 0 && (await runTask()); left--);
    const isAtRest = page.commands.isIdle && (page.editor?.isChecked ?? true);
    for (const each of isAtRest ? history : []) each.until = Math.min(each.until, history.length);
  }
  const pending = () => history.filter(({ isPending }) => isPending);
  await runTasks();
  const blocked = pending().filter(({ isHeld }) => !isHeld);
  for (const release of releases) release();
  await runTasks();
  if (errors.length > 0) throw errors[0];
  assert.deepEqual(namesOf(blocked), [], "these inputs waited for a download, or never ended");
  assert.deepEqual(namesOf(pending()), [], "these inputs never ended");
  return { state: stateOf(page), history, extras: { entries: globalThis.history.length, live: page.store.state.run.branches[0].live.tick } };
}

const namesOf = (inputs) => inputs.map(({ name }) => name);

/** @returns {(number | null)[]} where among the others an input may take effect; null if it may be cancelled */
function placesOf(input, history) {
  const later = history.slice(input.index + 1, input.until);
  if (input.isInEditor) {
    // Moves may go first, but no edit.
    const end = later.findIndex((other) => !other.isMove && !other.isInEditor);
    const moves = (end < 0 ? later : later.slice(0, end)).filter(({ isMove }) => isMove);
    return [input.index, ...moves.map(({ index }) => index + 0.1 + input.index / 100)];
  }
  if (!input.isOpen) return [input.index];
  // It takes its place when its download ends, and never after a later choice of a run.
  const choice = later.find(({ isOpen, opensVariant }) => isOpen || opensVariant);
  const isCancellable = choice || history.some(({ isInEditor, index }) => isInEditor && index > input.index && index < input.until);
  const places = isCancellable ? [null] : [];
  for (let sent = choice?.index ?? input.until; sent >= input.from; sent--) places.push(sent - 0.5);
  return places;
}

/** Yields each order in which the inputs may take effect. */
function* orders(history, places = []) {
  if (places.length < history.length) {
    for (const place of placesOf(history[places.length], history)) yield* orders(history, [...places, place]);
    return;
  }
  const order = history.filter(({ index }) => places[index] !== null).sort((a, b) => places[a.index] - places[b.index]);
  const typed = order.filter(({ isInEditor }) => isInEditor);
  if (typed.every(({ index }, position) => position === 0 || typed[position - 1].index < index)) yield order;
}

/** Whether an input that was sent before this one finished makes it pointless, with nothing in between that needs it. */
function isSuperseded(order, position) {
  const input = order[position];
  const later = order.slice(position + 1);
  const isTimely = (other) => other.index < input.until;
  if (input.isInEditor) {
    // The last text and the last position of the cursor both count.
    const end = later.findIndex(({ isInEditor }) => !isInEditor);
    return (end < 0 ? later : later.slice(0, end)).some((other) => other.control === input.control && isTimely(other));
  }
  if (input.control) return later[0]?.control === input.control && isTimely(later[0]);
  if (!input.isMove) return false;
  const end = later.findIndex(({ isMove }) => !isMove);
  const candidates = end < 0 ? later : later.slice(0, end + 1);
  // A seek stays on its branch, so only an open makes a switch of branches pointless.
  return candidates.some((other) => isTimely(other) && other.supersedesMoves && (other.isOpen || !input.isSwitch));
}

/** @returns {object[][]} every list of inputs whose effect is allowed, with the likeliest first */
function allowed(history) {
  const lists = [...orders(history)].flatMap((order) => {
    let subsets = [[]];
    for (const [position, input] of order.entries()) {
      const kept = subsets.map((subset) => [...subset, input]);
      subsets = isSuperseded(order, position) ? [...subsets, ...kept] : kept;
    }
    return subsets;
  });
  // What an input returned only speeds up the search.
  const surprises = (list) => history.filter((input) => input.value === true && !list.includes(input)).length;
  return lists.sort((a, b) => surprises(a) - surprises(b));
}

/** Throws unless the sequence ends in an allowed state. @param {Sequence} sequence @returns that state, with the length of the browser's history and of the first branch */
export async function check(sequence) {
  const { state, history, extras } = await overlapped(sequence);
  const lists = allowed(history);
  for (const list of lists) {
    if (!isDeepStrictEqual(state, await oneByOne(sequence.scene, namesOf(list)))) continue;
    counts.sequences += 1;
    counts.overlaps += history.some(({ isPending, index, until, value }) => !isPending && value && until > index + 1) ? 1 : 0;
    counts.leftOut += list.length < history.length ? 1 : 0;
    counts.overtaken += list.some(({ index }, position) => index < list[position - 1]?.index) ? 1 : 0;
    return { ...state, ...extras };
  }
  assert.ok(lists.length > 0, "an open was cancelled, although no later one was sent");
  const whole = lists.toSorted((a, b) => b.length - a.length)[0];
  const expected = await oneByOne(sequence.scene, namesOf(whole));
  const difference = Object.keys(state)
    .filter((key) => !isDeepStrictEqual(state[key], expected[key]))
    .map((key) => `${key}: ${JSON.stringify(state[key])}\n  instead of ${JSON.stringify(expected[key])}`);
  assert.fail(`None of ${lists.length} allowed orders ends like this. Against “${namesOf(whole).join(", ")}”:\n${difference.join("\n")}`);
}
