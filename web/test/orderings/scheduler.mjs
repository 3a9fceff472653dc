/**
 * A virtual clock with a seeded scheduler. Importing this puts timers, time slices, downloads and engine starts under
 * its control, so that a seed decides their order.
 */

import "../state/node-page.mjs";
import { Engine, Sim } from "../../sim/engine.js";
import { builtInChallenges, callParser, storyLibrary } from "../../sim/stories.js";
import { currentEpoch } from "../../state/editor/epoch.js";
import { loadAnswers } from "../../state/find-run.js";

/** Ticks are this slow, so that a short seek already takes several time slices. */
const TICK_MS = 0.2;
const LATENCY_MS_MAX = { engineStart: 40, download: 200 };
/** Later timers only take notices off the screen. */
const HORIZON_MS = 1000;

// The page downloads these once, so only the first sequence would see it, and its seed would not replay alone.
await Promise.all([storyLibrary(), builtInChallenges(), loadAnswers(), callParser("vocabulary"), currentEpoch()]);

let now = 0;
let state = 1;
/** By time, and then in the order in which they were posted. */
let tasks = [];
/** Work that Node does on its own threads. The scheduler waits for it, so it takes no virtual time. */
const foreign = new Set();
let gate = null;

function random() {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
  return state / 2 ** 32;
}

function post(run, delayMs = 0) {
  const task = { run, at: now + delayMs };
  tasks.splice(tasks.findLastIndex(({ at }) => at <= task.at) + 1, 0, task);
  return task;
}

const latency = (kind) => new Promise((resolve) => post(resolve, random() * LATENCY_MS_MAX[kind]));

function track(promise) {
  const settled = promise.catch(() => {}).then(() => foreign.delete(settled));
  foreign.add(settled);
  return promise;
}

performance.now = () => now;
const timers = [];
globalThis.setTimeout = (run, ms = 0) => timers.push(post(run, ms));
globalThis.clearTimeout = (id) => {
  tasks = tasks.filter((task) => task !== timers[id - 1]);
};
globalThis.MessageChannel = class {
  port1 = { close() {} };
  port2 = { postMessage: () => post(() => this.port1.onmessage()) };
};
/** The only download that is left is the build of an earlier epoch, which this site lacks. */
globalThis.fetch = async () => {
  await latency("download");
  return new Response(null, { status: 404 });
};
const { arrayBuffer } = Response.prototype;
Response.prototype.arrayBuffer = function () {
  return track(arrayBuffer.call(this));
};
const { make } = Engine;
Engine.make = async () => {
  await gate;
  await latency("engineStart");
  return track(make());
};
const { advanceTicks } = Sim.prototype;
Sim.prototype.advanceTicks = function (ticks) {
  now += ticks * TICK_MS;
  return advanceTicks.call(this, ticks);
};

/** Forgets all pending work. @param {number} seed */
export function reset(seed) {
  [now, state, tasks, timers.length] = [0, seed, [], 0];
}

/**
 * Holds back the engine that `open` asks for, as a slow network would.
 * @returns {[result: unknown, release: () => void]}
 */
export function withSlowDownload(open) {
  let release;
  gate = new Promise((resolve) => {
    release = resolve;
  });
  const result = open();
  gate = null;
  return [result, release];
}

export async function microtasks() {
  do {
    await Promise.all(foreign);
    await new Promise(setImmediate);
  } while (foreign.size > 0);
}

/** Runs the next task. @returns {Promise<boolean>} false if none is due */
export async function runTask() {
  if (tasks.length === 0 || tasks[0].at > now + HORIZON_MS) return false;
  const task = tasks.shift();
  now = Math.max(now, task.at);
  task.run();
  await microtasks();
  return true;
}

/** Runs tasks until none is due, or until `isDone`. */
export async function runTasks(isDone = () => false) {
  await microtasks();
  while (!isDone() && (await runTask()));
}
