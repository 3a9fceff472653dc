/**
 * Checks the page's claims about generated runs against what those runs actually do next. For a long run on the last build:
 * `node web/test/truth/runs.mjs 1..10000`
 */

import { readFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { Fork } from "../../sim/fork.js";
import { packetsOf } from "../../sim/packets.js";
import { glueUrl } from "../../tools/glue.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { cardReader, checkCard } from "./cards.mjs";
import { checkMoment, rawNames } from "./claims.mjs";
import { generate } from "./generate.mjs";
import { isUnsafe } from "./guarantees.mjs";
import { checkScreen } from "./screen.mjs";

/** The share of stalls that must name a cause. */
export const EXPLAINED_MIN = 0.98;
/** A wasm memory never shrinks, and every copy costs its size. */
const MEMORY_BYTES_MAX = 16 * 1024 * 1024;

const module = new WebAssembly.Module(await readFile(`${dist}sim-wasm_bg.wasm`));

const stories = await builtInStories(dist);

async function instance() {
  const glue = await import(glueUrl(dist));
  return { Playground: glue.Playground, readLink: glue.read_link, memory: glue.initSync({ module }).memory };
}

/** @type {{ main: Awaited<ReturnType<typeof instance>>, fork: Fork } | undefined} */
let engines;

/** @param {string} link @returns a run at tick 0, and a function that copies it as the page does. Free the run afterwards. */
export async function open(link) {
  if (!engines || engines.fork.memory.buffer.byteLength > 8 * MEMORY_BYTES_MAX || engines.main.memory.buffer.byteLength > MEMORY_BYTES_MAX) {
    const other = await instance();
    engines = { main: await instance(), fork: new Fork(other.Playground, other.memory) };
  }
  const { main, fork } = engines;
  /** @type {import("../../pure/types.js").Playground} */
  const run = new main.Playground(link);
  return { run, copy: () => fork.copy({ handle: run, memory: main.memory }) };
}

/** @returns {Promise<Parameters<typeof generate>[1]>} */
export async function generatorInputs() {
  const { Playground, readLink } = await instance();
  return {
    mutations: new Playground("v=1").frame_tables().mutations.map((/** @type {{ id: string }} */ { id }) => id),
    stories: stories.map(({ name, questions }) => ({ id: name, ...readLink(`v=1&story=${name}`), questions: questions.length })),
    packetsAt: async (link, tick) => {
      const { run } = await open(link);
      run.advance_to(tick, 0);
      const packets = packetsOf(run.packets(), []);
      run.free();
      return packets.map(({ key }) => key);
    },
  };
}

export class Tally {
  /** How often each kind of claim was checked. @type {Record<string, number>} */
  checked = {};
  /** @type {string[]} */
  failures = [];
  stalls = 0;
  /** The runs with a disabled rule, unsafe quorums or a fault outside the model. */
  unsafe = 0;
  /** The stalls that name no cause. @type {string[]} */
  unexplained = [];

  get explained() {
    return this.stalls - this.unexplained.length;
  }

  /** @param {string} link @param {{ tick: number, step: number, group?: string }[]} moments in order */
  async check(link, moments) {
    const readCard = await cardReader(link, stories, open);
    const { run, copy } = await open(link);
    /** @type {import("../../pure/types.js").Frame | null} */
    let earlier = null;
    for (const { tick, step, group = "g0" } of moments) {
      run.advance_to(tick, step);
      if (run.frame().groups.some(({ name }) => name === group)) run.select_group(group);
      const place = `${link}&at=${tick}${step ? `.${step}` : ""}${group === "g0" ? "" : ` in group ${group}`}`;
      /** @type {string[]} */
      const failed = [];
      /** @type {import("./claims.mjs").Judge} */
      const judge = (claim, isTrue, detail = "") => {
        this.checked[claim] = (this.checked[claim] ?? 0) + 1;
        if (!isTrue) failed.push(detail ? `${claim} (${detail})` : claim);
      };
      const { shown, stall } = checkMoment(run, copy, judge);
      const card = readCard?.(run);
      if (card) checkCard(card, run, copy, judge);
      checkScreen(shown, card?.caption, run, judge);
      if (earlier?.step === 0) checkBands(run, earlier, judge);
      earlier = shown.frame;
      this.stalls += Number(stall !== "none");
      const labels = shown.labels.map(({ title, detail }) => ` [${title}${detail && `: ${detail}`}]`).join("");
      if (stall === "unexplained") this.unexplained.push(`${place}\n  ${shown.text}`);
      for (const claim of failed) this.failures.push(`FALSE: ${claim}\n  ${place}\n  ${shown.text}${labels}`);
    }
    this.unsafe += Number(isUnsafe(run));
    run.free();
  }

  /** @param {number} first @param {number} last @param {(failure: string) => void} [report] */
  async checkSeeds(first, last, report) {
    const inputs = await generatorInputs();
    for (let seed = first; seed <= last; seed += 1) {
      const { link, moments } = await generate(seed, inputs);
      const known = this.failures.length;
      await this.check(link, moments).catch((error) => this.failures.push(`ERROR in seed ${seed}: ${error.message}\n  ${link}`));
      if (report) this.failures.slice(known).forEach((failure) => void report(failure));
    }
  }
}

/**
 * Checks that the diagram's fault bands at an earlier tick match the faults that were active then.
 * @param {import("../../pure/types.js").Playground} run @param {import("../../pure/types.js").Frame} earlier @param {import("./claims.mjs").Judge} judge
 */
function checkBands(run, { tick, active_faults: active }, judge) {
  // A clog counts as over in its last tick.
  const bands = run.fault_history(tick).filter(({ kind, from, until }) => from <= tick && (until === null || until > tick + Number(kind === "clog")));
  // Two network partitions can both name a link.
  const [then, now] = [active, bands].map((spans) => [...new Set(rawNames(spans.filter(({ kind }) => kind !== "clog")))].sort().join());
  judge("bands cover the faults of their time", then === now && rawNames(bands).every((fault) => rawNames(active).includes(fault)), `${then} against ${now}`);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const [, first, last = first] = /^(\d+)(?:\.\.(\d+))?$/.exec(process.argv[2] ?? "") ?? [];
  if (first === undefined || Number(last) < Number(first)) {
    console.error("Usage: node web/test/truth/runs.mjs FIRST..LAST, with two seeds such as 1..10000");
    process.exit(2);
  }
  const tally = new Tally();
  await tally.checkSeeds(Number(first), Number(last), console.log);
  for (const stall of tally.unexplained) console.log(`No cause named: ${stall}`);
  for (const [claim, count] of Object.entries(tally.checked)) console.log(`${String(count).padStart(7)}  ${claim}`);
  console.log(`${tally.unsafe} runs had a disabled rule, unsafe quorums or a fault outside the model`);
  console.log(`${Number(last) - Number(first) + 1} runs, ${tally.failures.length} false statements, ${tally.explained} of ${tally.stalls} stalls name a cause`);
  process.exitCode = Number(tally.failures.length > 0 || tally.explained < EXPLAINED_MIN * tally.stalls);
}
