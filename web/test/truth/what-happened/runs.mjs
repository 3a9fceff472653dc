/**
 * Checks What happened against the trace and the frames of generated runs. For a range of seeds on the last build:
 * `node web/test/truth/what-happened/runs.mjs 1..2000`
 */

import { readFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { glueUrl } from "../../../tools/glue.mjs";
import { dist } from "../../../tools/server.mjs";
import { builtInStories } from "../../../tools/story-files.mjs";
import { generate, randomOf } from "../generate.mjs";
import { visitorScript } from "../outages.mjs";
import { generatorInputs } from "../runs.mjs";
import { checkNarrative } from "./check.mjs";
import { ordinaryScript } from "./ordinary.mjs";
import { gapsOf, SECOND_TICKS } from "./waits.mjs";
import { extendTrace, Witness } from "./witness.mjs";

/** The share of outages that may have a gap of over a second between their parts. */
export const UNEXPLAINED_MAX = 0.02;
const TICKS_MAX = 2500;
const WORDS = ["milk", "eggs", "tea"];
const PROFILES = ["light", "heavy", "chaos", "chaos", "swarm", "swarm-2", "swarm-3", "swarm-4"];

const module = new WebAssembly.Module(await readFile(`${dist}sim-wasm_bg.wasm`));
const inputs = await generatorInputs();
const mutants = (await builtInStories(dist)).filter(({ rules }) => rules.length > 0);

/** An instance must not be called after a trap, so an error drops it. */
let engine;

async function currentEngine() {
  if (!engine) {
    engine = await import(glueUrl(dist));
    engine.initSync({ module });
  }
  return engine;
}

/** @returns {Promise<{ link: string, ticks: number }>} */
export async function runOf(seed) {
  const random = randomOf(-seed);
  const below = (limit) => Math.floor(random() * limit);
  const pick = (items) => items[below(items.length)];
  const inOrder = (acts) => acts.sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10)).join("_");
  const writes = (ticks) => WORDS.slice(below(3)).map((word) => `${20 + below(ticks)}.send.c0.${word}`);
  const cluster = `v=1&seed=${seed}&replicas=${pick([3, 3, 3, 5, 5, 9])}&clients=${1 + below(3)}`;
  const mutation = pick(["", `&mutations=${pick(inputs.mutations)}`]);
  // Seven kinds of run, so that each meets every residue that the other generators branch on.
  switch (seed % 7) {
    case 0:
    case 1: {
      const { link, acts, ticks } = visitorScript(seed);
      const [id, period] = [below(3), 30 + below(200)];
      const pause = (_, index) => [`${50 + index * period}.pause.${id}`, `${70 + index * period}.resume.${id}`];
      const repeats = Array.from({ length: pick([0, 0, 0, 0, 3, 9]) }, pause).flat();
      const members = pick([[], [], [], [`${20 + below(600)}.members.${pick(["01", "12", "012"])}`]]);
      const script = inOrder([...acts, ...repeats, ...members, ...(seed % 7 ? writes(ticks - 1100) : [])]);
      return { link: `${link.replace("load=1", "load=0.05")}&act=${script}`, ticks: ticks - below(1200) };
    }
    case 2: {
      const extra = pick(["", "", "&partitions=2", `&act=${inOrder(writes(1000))}`]);
      return { link: `${cluster}&faults=${pick(PROFILES)}${mutation}${extra}`, ticks: 500 + below(1500) };
    }
    case 3: {
      const { name, rules } = mutants[Math.floor(seed / 7) % mutants.length];
      return { link: `v=1&story=${name}&mutations=${pick(rules)}`, ticks: pick([500, TICKS_MAX]) };
    }
    case 4: {
      // Destroys some or all copies of what was acknowledged.
      const [tick, ids] = [
        100 + below(200),
        pick([
          [0, 1, 2],
          pick([
            [0, 1],
            [1, 2],
          ]),
        ]),
      ];
      const damage = pick(["1.lie.#", `${tick + 20}.wipe.#`, `${tick + 20}.corrupt.#.op2.both`]);
      const outage = () => [damage, `${tick + below(10)}.crash.#`, `${tick + 30 + below(200)}.restart.#`];
      const settings = `load=${pick([0, 0.02])}&retry=50${pick(["", "&durability=replicated"])}${mutation}`;
      const acts = [...writes(tick), ...ids.flatMap((id) => outage().map((act) => act.replace("#", id)))];
      return { link: `v=1&seed=${seed}&${settings}&act=${inOrder(acts)}`, ticks: 1500 };
    }
    default: {
      const { link, moments } = await generate(seed, inputs);
      return { link, ticks: pick(moments).tick };
    }
  }
}

/** `run`, and one of each other kind of question that the run has an answer to. */
function questionsOf(run, pick) {
  const { violations, data, groups, group } = run.frame();
  const selected = groups.find(({ name }) => name === group)?.id ?? 1;
  const kinds = [
    [["run", selected]],
    run.series().outages.map((it) => [`outage.${it.from + 1}`, it.group]),
    data.writes.map(({ id }) => [`write.${id}`, selected]),
    violations.map((it) => [it.property, it.group]),
  ];
  return kinds.filter((some) => some.length > 0).map(pick);
}

export class NarrativeTally {
  runs = 0;
  narratives = 0;
  /** How often each claim was checked. */
  checked = {};
  /** How often each kind of subject was told. */
  subjects = {};
  failures = [];
  outages = 0;
  /** The outages with a gap of over a second. */
  unexplained = [];
  /** The ticks of all outages, by the kind of part. */
  waited = {};

  /** @param {object} options @param {(told: object) => void} [options.tamper] changes a narrative before its check */
  async check(link, ticks, { looksAhead = false, seed = 0, tamper } = {}) {
    const { Playground, WhatHappenedReplay } = await currentEngine();
    const random = randomOf(seed);
    const [run, rows, seen] = [new Playground(link), [], new Set()];
    extendTrace(run, rows, ticks);
    const hashes = new Map([[run.tick(), run.hash()]]);
    for (const [question, group] of questionsOf(run, (items) => items[Math.floor(random() * items.length)])) {
      if (seen.has(question)) continue;
      const place = `${link}&at=${ticks}, question ${question} in group ${group}${looksAhead ? ", looking ahead" : ""}`;
      const judge = (claim, isTrue, detail) => {
        add(this.checked, claim, Number(isTrue !== null));
        if (!isTrue && isTrue !== null) this.failures.push(`FALSE: ${claim}\n  ${place}\n  ${detail}`);
        return isTrue;
      };
      const replay = new WhatHappenedReplay(link, question, group, looksAhead);
      let told = null;
      while (told === null) told = replay.advance(ticks);
      replay.free();
      if (seen.has(told.subject)) continue;
      seen.add(told.subject);
      tamper?.(told);
      extendTrace(run, rows, told.until);
      hashes.set(run.tick(), run.hash());
      const other = new Playground(link);
      const witness = new Witness(told, rows, other);
      other.free();
      judge("the hash is unchanged", witness.hash === hashes.get(told.until), `tick ${told.until}`);
      checkNarrative(told, witness, judge);
      this.#count(told, place);
    }
    run.free();
    this.runs += 1;
  }

  #count({ subject, request }, place) {
    this.narratives += 1;
    add(this.subjects, subject.split(".")[0], 1);
    if (!subject.startsWith("outage")) return;
    const gaps = request ? gapsOf(request) : [];
    for (const { kind, from, until } of request?.parts ?? []) add(this.waited, kind, until - from);
    for (const ticks of gaps) add(this.waited, "gaps", ticks);
    this.outages += 1;
    if (!request || Math.max(...gaps) > SECOND_TICKS) this.unexplained.push(place);
  }

  /** An even seed is a script of ordinary actions. */
  async checkSeed(seed) {
    const isOrdinary = seed % 2 === 0;
    const { link, ticks } = isOrdinary ? ordinaryScript(seed) : await runOf((seed + 1) / 2);
    await this.check(link, isOrdinary ? ticks : Math.min(ticks, TICKS_MAX), { looksAhead: seed % 3 === 0, seed }).catch((error) => {
      engine = undefined;
      this.failures.push(`ERROR in seed ${seed}\n  ${link}&at=${ticks}\n  ${error.stack}`);
    });
  }

  summary() {
    const percent = (part, whole) => `${((100 * part) / (whole || 1)).toFixed(1)}%`;
    const total = Object.values(this.waited).reduce((sum, ticks) => sum + ticks, 0);
    const list = (counts, show) =>
      Object.entries(counts)
        .sort((a, b) => b[1] - a[1])
        .map(([key, count]) => `${key} ${show(count)}`)
        .join(", ");
    const { length } = this.unexplained;
    return [
      `Subjects: ${list(this.subjects, String)}`,
      `Time in outages: ${list(this.waited, (ticks) => percent(ticks, total))}`,
      `${length} of ${this.outages} outages (${percent(length, this.outages)}) have a gap of over 1 s`,
      `${this.runs} runs, ${this.narratives} narratives, ${this.failures.length} false statements`,
    ].join("\n");
  }
}

function add(counts, key, amount) {
  counts[key] = (counts[key] ?? 0) + amount;
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const [, first, last = first] = /^(\d+)(?:\.\.(\d+))?$/.exec(process.argv[2] ?? "") ?? [];
  if (first === undefined || Number(last) < Number(first)) {
    console.error("Usage: node web/test/truth/what-happened/runs.mjs FIRST..LAST, with two seeds such as 1..2000");
    process.exit(2);
  }
  const tally = new NarrativeTally();
  for (let seed = Number(first); seed <= Number(last); seed += 1) {
    const known = tally.failures.length;
    await tally.checkSeed(seed);
    for (const failure of tally.failures.slice(known)) console.log(failure);
  }
  for (const place of tally.unexplained) console.log(`Not explained: ${place}`);
  const claims = Object.entries(tally.checked).sort();
  for (const [claim, count] of claims) console.log(`${String(count).padStart(7)}  ${claim}`);
  console.log(tally.summary());
  process.exitCode = Number(tally.failures.length > 0 || tally.unexplained.length > UNEXPLAINED_MAX * tally.outages);
}
