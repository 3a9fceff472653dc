/**
 * The simulator client: the one module that imports wasm. It gives each Run an instance of its own, takes and restores
 * checkpoints of that instance's memory, and turns a trap into an error after which the instance is never called again.
 * Nothing outside a Sim holds its instance, so that the memory goes with the Sim. Must never know the page, the store or
 * what an act means.
 */

import { CheckpointTable } from "./checkpoints.js";
import { loadModule } from "./compile.js";
import { frameExpander } from "./frames.js";
import { Fork } from "./fork.js";
import { Images, PlainImage } from "./image.js";
import { groupNameOf } from "../pure/groups.js";
import { valueIn } from "../pure/link.js";
import { packetsOf } from "./packets.js";
import { Packer } from "./packs.js";
import { refreshCachedScripts } from "./refresh-cache.js";
import { sumsOf } from "./sums.js";

/** @typedef {import("./checkpoints.js").Ancestor} Ancestor */
/** @typedef {import("../pure/types.js").Playground} Playground */

/**
 * @typedef {object} Glue what wasm-bindgen makes of the engine
 * @property {(how: { module_or_path: WebAssembly.Module }) => Promise<{ memory: WebAssembly.Memory }>} default
 * @property {(new (link: string) => Playground) & { preview: (link: string) => Playground }} Playground
 * @property {new (link: string) => import("../pure/types.js").RunEditor} RunEditor
 * @property {(what: string, text: string) => number} read_seconds
 * @property {(what: string, text: string) => number} read_count
 * @property {(text: string) => import("../pure/types.js").FoundLink} read_link
 * @property {new (fields: string, setup: string, attempt: string) => import("../pure/story/challenge.js").Judge} Judge
 * @property {new (link: string, vary: string, seeds: string, ticks: string) => import("../pure/types.js").ExperimentResults} ExperimentResults
 * @property {(link: string) => string} command_line
 * @property {(link: string) => string} real_refusal
 * @property {(link: string) => import("../pure/engine-types.js").SettingRefusal | null} link_refusal
 * @property {() => string} default_link
 * @property {() => import("../pure/types.js").RuleInfo[]} rule_catalog
 * @property {(name: string, text: string) => import("../pure/types.js").ParsedRule} parse_rule
 * @property {new (link: string, subject: string, group: number) => { advance: (until: number) => import("../pure/types.js").History | null }} HistoryReplay
 * @property {new (link: string, question: string, group: number, looksAhead: boolean) => {
 *   advance: (until: number) => import("../pure/types.js").WhatHappened | null,
 *   ask: (question: string, group: number) => void, free: () => void }} WhatHappenedReplay
 * @property {new (order: import("../pure/types.js").Order) => { go_on: (ms: number, heard: (report: import("../pure/types.js").Report) => void) => boolean }} Errand
 */

/** What the checkpoints of a run may take. */
let checkpointBytes = 192 * 1024 * 1024;
/** Replaces the engine's memory limit. @type {number | null} */
let runMebibytes = null;
/** Checkpoints stand evenly by replay work; a seek then costs about as much. */
const WORK_MS = 3;
/** So much lies between two where one more is worth its while, in the midst of a run that was played before. */
const GAP_MS = 4 * WORK_MS;
/** Also in quiet stretches, where a tick costs next to nothing. */
const TICKS_MAX = 4000;

/** The engine trapped. Its instance is lost; a new one can replay the link. */
export class EngineTrap extends Error {
  /** @param {unknown} cause */
  constructor(cause) {
    super(cause instanceof Error ? cause.message : String(cause));
    this.name = "EngineTrap";
  }
}

/** A run is too large for a copy or a second replay. Whatever survives a replay's trap survives this too. */
export class RunTooLarge extends EngineTrap {}

/**
 * Lowers the checkpoint budget of every run from now on.
 * @param {number} bytes
 */
export function limitCheckpoints(bytes) {
  checkpointBytes = bytes;
}

/**
 * Lowers the memory limit of every run from now on.
 * @param {number} mebibytes
 */
export function limitRunMemory(mebibytes) {
  runMebibytes = mebibytes;
}

/** @returns {number | null} for runs that a worker makes */
export const runMemoryLimit = () => runMebibytes;

/** One for all runs: it keeps nothing. @type {Packer | null} */
let packer = null;
/** The static tables are fetched once, for all runs. @type {ReturnType<typeof frameExpander> | null} */
let expandFrame = null;

/** @typedef {{ module: WebAssembly.Module, glue: string, makeGlue: () => Glue }} Parts what all instances are made of; glue: its address */

/** @type {Promise<Parts> | null} */
let parts = null;

/** @returns {Promise<Parts>} */
async function load() {
  const address = new URL(ENGINE.glue, import.meta.url).href;
  const download = window.earlyEngine;
  // If it fails, the next attempt downloads again.
  delete window.earlyEngine;
  try {
    // Only another URL gets past a wrong module that the browser has cached.
    const [module, glue] = await Promise.all([loadModule(ENGINE, download), importGlue(address).catch(() => importGlue(`${address}?${Date.now()}`))]);
    return { module, ...glue };
  } catch (error) {
    await refreshCachedScripts();
    throw error;
  }
}

/** @param {string} url @returns {Promise<Omit<Parts, "module">>} */
async function importGlue(url) {
  const { makeGlue } = await import(url);
  return { glue: url, makeGlue };
}

/**
 * A worker that does errands as they are sent to it.
 * @returns {Promise<Worker | null>} nothing where the browser lets this page have none
 */
export async function openWorker() {
  parts ??= load();
  const { module, glue } = await parts;
  let worker;
  try {
    worker = new Worker(new URL(ENGINE.worker, import.meta.url), { type: "module" });
  } catch {
    return null;
  }
  const isReady = await new Promise((resolve) => {
    worker.onmessage = () => resolve(true);
    worker.onerror = (event) => {
      event.preventDefault();
      resolve(false);
    };
    worker.postMessage({ module, glue });
  });
  if (isReady) return worker;
  worker.terminate();
  return null;
}

/** An instance of the engine without a run yet: it reads links, and starts one. */
export class Engine {
  #glue;
  #memory;

  /**
   * @param {Glue} glue
   * @param {WebAssembly.Memory} memory
   */
  constructor(glue, memory) {
    this.#glue = glue;
    this.#memory = memory;
  }

  /** @returns {Promise<Engine>} */
  static async make() {
    parts ??= load();
    try {
      const { module, makeGlue } = await parts;
      const glue = makeGlue();
      const { memory } = await glue.default({ module_or_path: module });
      return new Engine(glue, memory);
    } catch (error) {
      // A connection that failed may be back when the next link is opened.
      parts = null;
      throw error;
    }
  }

  /** For a job that calls the instance itself. */
  get instance() {
    return { glue: this.#glue, memory: this.#memory };
  }

  /** @returns {number} runs of this epoch are played exactly */
  get epoch() {
    return Number(valueIn(this.defaultLink, "epoch"));
  }

  /** @returns {Sim} this instance without a run: unusable until one is copied into it */
  blank() {
    const fork = new Fork(this.#glue.Playground, this.#memory);
    return new Sim(fork.handle, fork.memory, fork);
  }

  /** @returns {string} */
  get defaultLink() {
    return this.#glue.default_link();
  }

  /**
   * Finds the link in a text as people paste it. Throws the engine's message where there is none, or several.
   * @param {string} text
   * @returns {import("../pure/types.js").FoundLink}
   */
  read(text) {
    return guard(() => this.#glue.read_link(text));
  }

  /**
   * @param {string} link
   * @returns {string} the shell command that replays it
   */
  commandLine(link) {
    return guard(() => this.#glue.command_line(link));
  }

  /**
   * @param {string} link
   * @returns {string} why vsr-node cannot play it, or "" if it can
   */
  realRefusal(link) {
    return guard(() => this.#glue.real_refusal(link));
  }

  /** @param {string} link @returns why `start` refuses it, or null if it is valid */
  linkRefusal(link) {
    return guard(() => this.#glue.link_refusal(link));
  }

  /**
   * Takes an order that this instance works at in slices. Throws the engine's message if it is not good.
   * @param {import("../pure/types.js").Order} order
   * @returns {(ms: number, heard: (report: import("../pure/types.js").Report) => void) => boolean} works for so long; whether all is done
   */
  errand(order) {
    const errand = guard(() => new this.#glue.Errand(order));
    return (ms, heard) => guard(() => errand.go_on(ms, heard));
  }

  /**
   * Throws the engine's message if the request is invalid.
   * @param {import("../pure/analysis/experiment.js").ExperimentRequest} request
   * @returns {import("../pure/types.js").ExperimentResults}
   */
  experiment({ base, vary, seeds, ticks }) {
    return guard(() => new this.#glue.ExperimentResults(base, vary, seeds, ticks));
  }

  /**
   * @param {string} fields of a challenge, one `name:value` per line
   * @param {string} setup its link
   * @param {string} attempt a link
   * @returns {import("../pure/story/challenge.js").Judge}
   */
  judge(fields, setup, attempt) {
    return guard(() => new this.#glue.Judge(fields, setup, attempt));
  }

  /**
   * @param {string} link
   * @param {string} subject an op's number or an invariant's code
   * @param {number} group the id of the op's group
   * @returns {(until: number) => import("../pure/types.js").History | null} simulates a few ticks; null until the history is complete
   */
  history(link, subject, group) {
    const replay = guard(() => new this.#glue.HistoryReplay(link, subject, group));
    return (until) => guard(() => replay.advance(until));
  }

  /**
   * Starts a replay that tells what happened. `advance` simulates a few ticks, and gives null until it has a result.
   * @param {string} link
   * @param {{ question: string, group: number }} subject
   * @param {boolean} looksAhead whether to go on to the outcome of the last action
   */
  whatHappened(link, subject, looksAhead) {
    const replay = guard(() => new this.#glue.WhatHappenedReplay(link, subject.question, subject.group, looksAhead));
    return {
      advance: (/** @type {number} */ until) => guard(() => replay.advance(until)),
      ask: (/** @type {typeof subject} */ { question, group }) => guard(() => replay.ask(question, group)),
    };
  }

  /**
   * Lends this instance to work that makes runs of its own. Throws the engine's message if they are not good.
   * @template T
   * @param {(glue: Glue) => T} work
   */
  use(work) {
    return guard(() => work(this.#glue));
  }

  /**
   * Starts the one run of this instance. Throws the engine's message if the link is not good.
   * @param {string} link
   * @returns {Sim}
   */
  start(link) {
    const handle = guard(() => new this.#glue.Playground(link));
    if (runMebibytes !== null) handle.set_memory_limit(runMebibytes);
    return new Sim(handle, this.#memory);
  }
}

/** One Run in one wasm instance. */
export class Sim {
  #memory;
  #handle;
  #images;
  #table;
  #sumAt;
  /** The memory at tick 0, from which the run replays if a checkpoint is damaged. @type {PlainImage | null} */
  #start = null;
  /** @type {import("./checkpoints.js").Checkpoint | null} */
  #last = null;
  #workMs = 0;
  #costMs = 0;
  #tookMs = Number.POSITIVE_INFINITY;
  #isDead = false;
  #fork;
  /** When and why the run became too large to copy. A rewind keeps it, since wasm memory never shrinks. */
  #tooLarge = /** @type {{ tick: number, reason: string } | null} */ (null);

  /**
   * @param {Playground} handle
   * @param {WebAssembly.Memory} memory
   * @param {Fork | null} fork if this instance holds copies of another run
   */
  constructor(handle, memory, fork = null) {
    this.#fork = fork;
    this.#handle = handle;
    this.#memory = memory;
    packer ??= new Packer(codeIn(PACKS));
    this.#sumAt = sumsOf(codeIn(SUMS), memory);
    this.#images = new Images(memory, this.#sumAt, packer);
    this.#table = new CheckpointTable(checkpointBytes, this.#images);
  }

  /** @returns {boolean} the instance trapped and must not be called */
  get isDead() {
    return this.#isDead;
  }

  /** @returns {{ memory: number, checkpoints: number, budget: number, lastMs: number }} bytes held and allowed, and what the last checkpoint took */
  get footprint() {
    return { memory: this.#memory.buffer.byteLength, checkpoints: this.#images.bytes, budget: this.#table.budgetBytes, lastMs: this.#costMs };
  }

  /** @returns {{ tick: number, reason: string } | null} since when this instance is too large to copy, and why */
  get tooLarge() {
    return this.#tooLarge;
  }

  /** @returns {string | null} where the run stopped, if it is at its memory limit. It then advances no further */
  memoryStop() {
    return this.#call(() => this.#handle.memory_stop()) ?? null;
  }

  /** @returns {string | null} why, if the run is too large or too long for What happened */
  whatHappenedRefusal() {
    return this.#call(() => this.#handle.what_happened_refusal()) ?? null;
  }

  /** @returns {number[]} ticks at which a checkpoint stands */
  get checkpointTicks() {
    return this.#table.entries.map((entry) => entry.tick);
  }

  /** @returns {number} */
  tick() {
    return this.#call(() => this.#handle.tick());
  }

  /** @returns {import("../pure/link.js").Position} where it stands */
  place() {
    return this.#call(() => ({ tick: this.#handle.tick(), step: this.#handle.step() }));
  }

  /** @returns {import("../pure/types.js").Frame} */
  frame() {
    expandFrame ??= frameExpander(this.#call(() => this.#handle.frame_tables()));
    return expandFrame(this.#call(() => this.#handle.compact_frame()));
  }

  /** @param {number} since a tick @returns {import("../pure/types.js").FaultSpan[]} the faults that were active then or later */
  faultHistory(since) {
    return this.#call(() => this.#handle.fault_history(since));
  }

  /**
   * Starts to run ahead. Only for a copy.
   * @param {import("../pure/types.js").Question} question
   * @param {string[]} acts to apply first
   * @returns {(events: number) => import("../pure/types.js").Prediction | null} runs on; null until there is an answer
   */
  lookAhead(question, acts) {
    this.#call(() => this.#asFork.handle.begin_lookahead(question, acts.join("_")));
    return (events) => this.#call(() => this.#handle.advance_lookahead(events));
  }

  /** Runs until a packet's receiver has handled it, and describes the message. Only for a copy. @param {string} key */
  arrival(key) {
    return this.#call(() => this.#asFork.handle.arrival(key));
  }

  /**
   * Starts to measure an outage without some of its faults. Only for a copy.
   * @param {NonNullable<import("../pure/types.js").OutageCard["trial"]>} trial
   * @returns {() => number | undefined} runs on; undefined until there is a result
   */
  beginTrial({ removal, from, until, ticks, clients, group, salt }) {
    this.#call(() => this.#asFork.handle.begin_trial(from, until, ticks, Uint8Array.from(clients)));
    this.#call(() => this.#handle.configure_trial(group, removal.start, salt));
    return () => this.#call(() => this.#handle.advance_trial());
  }

  /** @param {number} from the outage's first tick @param {number[]} results of its trials so far */
  outageCard(from, results) {
    return this.#call(() => this.#handle.outage_card(from, Uint32Array.from(results)));
  }

  /** @param {number} id a fault of the strip */
  withoutFault(id) {
    return this.#call(() => this.#handle.without_fault(id));
  }

  /** @param {string} name an action that begins a fault, with its tick */
  faultNamed(name) {
    return this.#call(() => this.#handle.fault_named(name));
  }

  /** Describes throughput and latency before and during a fault. @param {number} id a fault of the strip */
  serviceDuring(id) {
    return this.#call(() => this.#handle.service_during(id));
  }

  /** @returns {string} */
  hash() {
    return this.#call(() => this.#handle.hash());
  }

  /** @returns {string} */
  link() {
    return this.#call(() => this.#handle.link());
  }

  /**
   * @param {import("../pure/types.js").GroupSummary[]} groups those of the frame, by which packets are named
   * @returns {import("../pure/types.js").Packet[]}
   */
  packets(groups) {
    return packetsOf(this.#call(() => this.#handle.packets()), groups);
  }

  /** @returns {import("../pure/types.js").DiskTable[]} */
  disks() {
    return this.#call(() => this.#handle.disks());
  }

  /** @returns {import("../pure/types.js").RecentChanges} */
  recentChanges() {
    return this.#call(() => this.#handle.recent_changes());
  }

  /**
   * @param {number} view
   * @returns {import("../pure/types.js").ViewChangeTable | null}
   */
  viewChange(view) {
    return this.#call(() => this.#handle.view_change(view));
  }

  /**
   * @param {number} replica
   * @param {number[]} ops
   * @returns {import("../pure/types.js").LogEntry[] | null}
   */
  logEntries(replica, ops) {
    return this.#call(() => this.#handle.log_entries(replica, Uint32Array.from(ops)));
  }

  /** @returns {import("../pure/types.js").Catalog} */
  catalog() {
    return this.#call(() => this.#handle.catalog());
  }

  /** @param {string} key @param {string} value as the `set` action takes it */
  settingRefusal(key, value) {
    return this.#call(() => this.#handle.setting_refusal(key, value));
  }

  /** @returns {import("../pure/types.js").Series} what the run did, second by second */
  series() {
    return this.#call(() => this.#handle.series());
  }

  /** @returns {import("../pure/types.js").Story} the story of the run, in words */
  story() {
    return this.#call(() => this.#handle.story());
  }

  /** @returns {number} how many actions of the story are done */
  storyDone() {
    return this.#call(() => this.#handle.story_done());
  }

  /** @param {string} stops of a story, for `cardsReached` */
  setCardStops(stops) {
    this.#call(() => this.#handle.set_card_stops(stops));
  }

  /** @returns {number} how many cards have appeared; call it at tick 0 and after every tick */
  cardsReached() {
    return this.#call(() => this.#handle.cards_reached());
  }

  /**
   * @param {string} conditions of a story's question
   * @param {number} askedAt the tick of its card
   * @returns {import("../pure/types.js").ChosenOutcome | null} the first outcome that holds now
   */
  outcome(conditions, askedAt) {
    return this.#call(() => this.#handle.outcome(conditions, askedAt));
  }

  /** @returns {number | undefined} the index of the story's action that failed */
  storyFailedAction() {
    return this.#call(() => this.#handle.story_failed_action());
  }

  /**
   * @param {string} action as in an event row
   * @returns {string}
   */
  describeAction(action) {
    return this.#call(() => this.#handle.describe_action(action));
  }

  /** @param {string} action without its tick */
  actionFacts(action) {
    return this.#call(() => this.#handle.action_facts(action));
  }

  account() {
    return this.#call(() => this.#handle.account());
  }

  /** @param {number} op */
  copies(op) {
    return this.#call(() => this.#handle.copies(op));
  }

  client_totals() {
    return this.#call(() => this.#handle.client_totals());
  }

  /** @param {number} from @param {number} until @param {number} columns */
  strip(from, until, columns) {
    return this.#call(() => this.#handle.strip(from, until, columns));
  }

  /** @param {number} number the event in which a client accepted a reply */
  latencyBreakdown(number) {
    return this.#call(() => this.#handle.latency_breakdown(number));
  }

  /** @returns {import("../pure/types.js").Verdict} what came of the run so far */
  verdict() {
    return this.#call(() => this.#handle.verdict());
  }

  /**
   * Which group the frames are about. One that is not there, as before it was made, leaves the choice as it was.
   * @param {string} name
   */
  selectGroup(name) {
    this.#call(() => {
      try {
        this.#handle.select_group(name);
      } catch (error) {
        if (error instanceof WebAssembly.RuntimeError) throw error;
      }
    });
  }

  /**
   * @param {number} from
   * @param {number} max
   * @param {import("../pure/types.js").GroupSummary[]} groups
   * @returns {import("../pure/types.js").EventRow[]}
   */
  events(from, max, groups) {
    return this.#call(() => this.#handle.events(from, max)).map((row) => named(row, groups));
  }

  /**
   * @param {number} from
   * @param {number} max
   * @param {import("../pure/types.js").GroupSummary[]} groups
   * @returns {import("../pure/types.js").EventRow[]} only what a timeline paints
   */
  marks(from, max, groups) {
    return this.#call(() => this.#handle.marks(from, max)).map((row) => named(row, groups));
  }

  /** @param {number} from an event number @returns {import("../pure/types.js").Milestone[]} */
  milestones(from) {
    return this.#call(() => this.#handle.milestones(from));
  }

  /**
   * @param {number} from an event number
   * @param {readonly (import("../pure/types.js").MomentKind | "milestone")[]} kinds none selects all
   * @param {{ max?: number, allGroups?: boolean }} options
   */
  moments(from, kinds = [], { max = 2 ** 31, allGroups = false } = {}) {
    return this.#call(() => this.#handle.moments(from, max, kinds.join(), allGroups));
  }

  eventCount() {
    return this.#call(() => this.#handle.event_count());
  }

  /** @param {string} kind @param {string} name */
  details(kind, name) {
    return this.#call(() => this.#handle.details(kind, name));
  }

  /** @param {number} number */
  eventDetail(number) {
    return this.#call(() => this.#handle.event_detail(number));
  }

  /** @param {number} from @param {number} until @param {boolean} hasHeartbeats */
  sequence(from, until, hasHeartbeats = false) {
    return this.#call(() => this.#handle.sequence(from, until, hasHeartbeats));
  }

  /** @param {number} first an event's number @param {number} end the number after the last */
  mainDecision(first, end) {
    return this.#call(() => this.#handle.main_decision(first, end));
  }

  /** @param {number} op */
  opHistory(op) {
    return this.#call(() => this.#handle.op_history(op));
  }

  /** Throws the engine's message if the goal is invalid. @param {string} goal for `advanceTowards` */
  setUntil(goal) {
    this.#call(() => this.#handle.set_until(goal));
  }

  /** @param {number} ticks at most @returns {import("../pure/types.js").Reached | null} */
  advanceTowards(ticks) {
    return this.#timed(() => this.#handle.advance_towards(ticks));
  }

  /** @param {number} ticks */
  advanceTicks(ticks) {
    this.#timed(() => this.#handle.advance_ticks(ticks));
  }

  /** @returns {import("../pure/engine-types.js").TickSchedule | null} runs one tick, and records it poll by poll */
  traceTick() {
    return this.#call(() => this.#handle.trace_tick());
  }

  /** @returns {boolean} */
  advanceEvent() {
    return this.#timed(() => this.#handle.advance_event());
  }

  /**
   * Goes on to an event of a tick, or to its end.
   * @param {number} tick
   * @param {number} step
   */
  advanceTo(tick, step) {
    this.#timed(() => this.#handle.advance_to(tick, step));
  }

  /**
   * @param {string} act
   * @returns {import("../pure/types.js").Acted}
   */
  act(act) {
    this.#refuseAtMemoryLimit();
    return this.#call(() => this.#handle.act(act));
  }

  /** Runs actions at once, and leaves their tick open for more. @param {string[]} acts */
  actNow(acts) {
    this.#refuseAtMemoryLimit();
    return this.#timed(() => this.#handle.act_now(acts.join("_")));
  }

  #refuseAtMemoryLimit() {
    if (this.memoryStop() !== null) throw new Error("The run has stopped at its memory limit. Rewind it first.");
  }

  /** @returns {boolean} whether `actNow` would add to the current tick */
  isTickOpen() {
    return this.#call(() => this.#handle.is_tick_open());
  }

  /** @param {string[]} acts those after now */
  plan(acts) {
    this.#call(() => this.#handle.plan(acts.join("_")));
  }

  /**
   * Takes a checkpoint if enough was done since the last. Only between whole ticks.
   * @param {number} tick
   * @param {number} branch
   * @param {boolean} isWanted take it whatever the work
   */
  maybeCheckpoint(tick, branch, isWanted = false) {
    const last = this.#last;
    const ticks = last === null || last.tick > tick ? Number.POSITIVE_INFINITY : tick - last.tick;
    if (ticks === 0 && last?.branch === branch) return;
    if (!isWanted && this.#workMs < Math.max(WORK_MS, this.#costMs) && ticks < TICKS_MAX) return;
    const isPast = this.#table.entries.some((entry) => entry.branch === branch && entry.tick > tick);
    // Where others stand already one more would only take the place of another.
    if (!isWanted && isPast && (this.#table.isFull || this.#workMs < GAP_MS)) return;
    this.#workMs = 0;
    if (this.#table.entries.some((entry) => entry.tick === tick && entry.branch === branch)) return;
    if (tick === 0) this.#start ??= new PlainImage(this.#memory, this.#sumAt);
    const start = performance.now();
    this.#last = this.#table.add(tick, branch);
    const tookMs = performance.now() - start;
    // One that took long once, as when the browser cleans up, is no reason for a gap.
    this.#costMs = Math.min(tookMs, this.#tookMs);
    this.#tookMs = tookMs;
  }

  /** Drops the checkpoints that each of these branches has after its tick. @param {Ancestor[]} branches */
  dropCheckpoints(branches) {
    const limits = new Map(branches.map(({ branch, until }) => [branch, until]));
    for (const entry of this.#table.entries.filter(({ branch, tick }) => tick > (limits.get(branch) ?? Infinity))) this.#table.remove(entry);
  }

  /**
   * Goes back to the nearest checkpoint at or before a tick, or to tick 0 if that is damaged.
   * @param {number} tick
   * @param {Ancestor[]} lineage
   * @returns {number | null} the tick gone to; null if there is none
   */
  restore(tick, lineage) {
    if (!this.#start || this.#isDead) return null;
    this.#last = this.#restoreMemory(this.#table.nearest(tick, lineage), this.#memory, this.#sumAt);
    this.#workMs = 0;
    return this.#last?.tick ?? 0;
  }

  /**
   * Copies the nearest checkpoint at or before a tick into another instance. This one stays where it is.
   * @param {Sim} copy from `Engine.blank`
   * @param {number} tick
   * @param {Ancestor[]} lineage
   */
  restoreInto(copy, tick, lineage) {
    copy.#asFork.adopt(this.#handle);
    this.#restoreMemory(this.#table.nearest(tick, lineage), copy.#memory, copy.#sumAt);
  }

  /** Copies the current state into another instance. @param {Sim} copy from `Engine.blank` */
  copyInto(copy) {
    copy.#asFork.copy({ handle: this.#handle, memory: this.#memory });
  }

  /** @param {Sim} copy @returns {boolean} false if it has trapped, or leaked so much memory that it should be replaced */
  canCopyInto(copy) {
    return !copy.#isDead && !copy.#asFork.isOversized(this.#memory);
  }

  get #asFork() {
    if (!this.#fork) throw new Error("this would change the run itself: use a copy");
    return this.#fork;
  }

  /**
   * @param {import("./checkpoints.js").Checkpoint | null} checkpoint
   * @param {WebAssembly.Memory} memory
   * @param {import("./sums.js").SumAt} sumAt for that memory
   * @returns {typeof checkpoint} null if it restored tick 0 instead
   */
  #restoreMemory(checkpoint, memory, sumAt) {
    if (!this.#start) throw new Error("no checkpoint to start from");
    if (checkpoint) {
      if (this.#images.restore(checkpoint.image, memory, sumAt)) return checkpoint;
      console.warn(`The checkpoint of tick ${checkpoint.tick} is damaged. Replaying from the start.`);
      // Checkpoints share pages, with each other and with those that are taken later.
      this.#table.clear();
    }
    this.#start.restore(memory);
    return null;
  }

  /**
   * @param {number} tick
   * @param {Ancestor[]} lineage
   * @returns {number | null} where `restore` would go
   */
  nearest(tick, lineage) {
    return this.#table.nearest(tick, lineage)?.tick ?? null;
  }

  /**
   * @template T
   * @param {() => T} work
   * @returns {T}
   */
  #timed(work) {
    const start = performance.now();
    const result = this.#call(work);
    this.#workMs += performance.now() - start;
    const reason = this.#handle.copy_refusal();
    if (reason === undefined) return result;
    // Only a shown run has checkpoints. Any other is a copy or a second replay.
    if (!this.#start) throw new RunTooLarge(reason);
    this.#tooLarge ??= { tick: this.tick(), reason };
    return result;
  }

  /**
   * @template T
   * @param {() => T} work
   * @returns {T}
   */
  #call(work) {
    if (this.#isDead) throw new EngineTrap("the engine has already crashed");
    try {
      return guard(work);
    } catch (error) {
      // Its stack pointer stays where the trap left it: a further call would write over other data.
      if (error instanceof EngineTrap) this.#isDead = true;
      throw error;
    }
  }
}

/**
 * @param {string} text what the build made of a module
 * @returns {Uint8Array<ArrayBuffer>}
 */
function codeIn(text) {
  return Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
}

/**
 * @param {import("../pure/types.js").RawRow} row
 * @param {import("../pure/types.js").GroupSummary[]} groups
 * @returns {import("../pure/types.js").EventRow}
 */
function named(row, groups) {
  return { ...row, group: row.group === null ? null : groupNameOf(groups, row.group) };
}

/**
 * @template T
 * @param {() => T} work
 * @returns {T}
 */
function guard(work) {
  try {
    return work();
  } catch (error) {
    if (error instanceof WebAssembly.RuntimeError || error instanceof RangeError) throw new EngineTrap(error);
    throw error;
  }
}
