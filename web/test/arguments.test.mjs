/**
 * Calls every function of the wasm API with out-of-range numbers and wrong text. A call may return or throw an error, but a
 * panic would kill the instance and lose the visitor's run. Functions are found by reflection, so new ones are covered.
 */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { dist } from "../tools/server.mjs";
import { sized, sweep, test } from "./soak.mjs";

const glue = await import(`data:text/javascript;base64,${btoa(await readFile(`${dist}sim-wasm.js`, "latin1"))}`);
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

const NUMBERS = [0, 1, 3, 8, 9, 255, 65536, 2 ** 32 - 1, 2 ** 64, -1, 0.5, Number.NaN, Number.POSITIVE_INFINITY];
/** These simulate as many ticks as they are asked to. */
const TICKS = [0, 1, 9, Number.NaN];
const NAMES = ["", "0", "3", "8", "9", "255", "c0", "c7", "c9", "0-8", "012345678", "g7", "g65535", "meta", "4294967295", "é"];
const CONDITIONS = NAMES.flatMap((name) => [`r${name}-primary`, `same-log-${name}`, `replied-${name}-1`, `violation-I${name}`, `reply.${name}`]);
const TEXTS = [
  ...NAMES,
  ...CONDITIONS,
  ...NAMES.flatMap((name) => [`crash.${name}`, `${name}.heal`, `999.crash.${name}`, `v=1&replicas=${name}`, `--ticks 9 --shards ${name}`]),
  ...["\0", "\ud800", "%", "v=1&%f0", "# é\n\n## \n\n    a0.", "workload-fuzz --é='", "workload-fuzz replay", "x".repeat(100_000)],
];
const RUNS = ["v=1&replicas=1", "v=1&load=1&act=20.crash.0_21.wipe.0", "v=1&act=110.delete.c0"];
/** Of more combinations than this, only the soak tries all. */
const LISTS_MAX = 10_000;
/** A prime that divides the length of no list of values, so that each parameter still gets each value. */
const STRIDE = sized(29, 1);

/**
 * @param {string} what
 * @param {() => unknown} call
 * @returns {boolean} whether the call returned normally
 */
function attempt(what, call) {
  try {
    call();
    return true;
  } catch (error) {
    // A panic is a WebAssembly.RuntimeError.
    assert.equal(/** @type {Error} */ (error).name, "Error", `${what.slice(0, 200)}: ${error}`);
    return false;
  }
}

/**
 * Every combination of sample values for a generated function. Its source shows which parameters are strings.
 * @param {Function} target
 * @returns {unknown[][]}
 */
function argumentLists(target) {
  const source = String(target);
  const numbers = target.name.startsWith("advance") ? TICKS : NUMBERS;
  /** @type {unknown[][]} */
  let lists = [[]];
  for (const name of /\((.*?)\)/.exec(source)?.[1]?.match(/\w+/g) ?? []) {
    const values = source.includes(`passStringToWasm0(${name},`) ? TEXTS : numbers;
    lists = lists.flatMap((list) => values.map((value) => [...list, value]));
  }
  return lists;
}

/** @param {string} link */
function started(link) {
  const run = new glue.Playground(link);
  run.advance_ticks(200);
  return run;
}

sweep("no argument makes a method of a run panic", () => {
  const methods = Object.getOwnPropertyNames(glue.Playground.prototype).filter((name) => !/^(constructor|free|__)/.test(name));
  assert.ok(methods.includes("log_entries") && methods.includes("set_until"));
  for (const link of sized(RUNS.slice(0, 1), RUNS)) {
    for (const name of methods) {
      const run = started(link);
      const all = argumentLists(run[name]);
      const lists = all.length > LISTS_MAX ? all.filter((_, index) => index % STRIDE === 0) : all;
      for (const list of lists) attempt(`${link}: ${name}(${list})`, () => run[name](...list));
      run.advance_to(run.tick() + 2, 2 ** 32 - 1);
      assert.ok(run.frame());
      assert.equal(run.log_entries(3, Uint32Array.of(1)), null);
      run.free();
    }
  }
});

test("no argument makes a free function or the constructor panic", () => {
  const functions = Object.keys(glue).filter((name) => /^[a-z_]+$/.test(name) && name !== "default");
  assert.ok(functions.includes("read_link"));
  for (const name of functions) {
    for (const list of argumentLists(glue[name])) attempt(`${name}(${list})`, () => glue[name](...list));
  }
  for (const text of TEXTS) attempt(text, () => new glue.Playground(text).free());
});

test("no documented action panics when one of its arguments is replaced", async () => {
  const manual = await readFile(new URL("../../docs/scripts.md", import.meta.url), "utf8");
  const examples = new Set(manual.match(/(?<=`)[a-z][\w-]*(\.[\w-]+)*(?=`)/g));
  let accepted = 0;
  for (const example of examples) {
    const words = example.split(".");
    const run = started("v=1&load=1");
    for (let place = 1; place <= words.length; place++) {
      for (const name of NAMES) {
        const action = [...words.slice(0, place), name, ...words.slice(place + 1)].join(".");
        const isAccepted = attempt(action, () => {
          run.act(action);
          run.advance_ticks(5);
          run.frame();
        });
        if (isAccepted) accepted += 1;
      }
    }
    run.free();
  }
  assert.ok(accepted > 100, `${accepted} actions ran`);
});

test("no field of a worker job makes it panic", () => {
  /** @param {unknown} job */
  const start = (job) => attempt(`${JSON.stringify(job)}`, () => new glue.Errand(job).go_on(0, () => {}));
  const jobs = [
    { kind: "sweep", run: "v=1", first: 1, last: 2, step: 1, ticks: 10, isSingle: false },
    { kind: "shrink", run: "v=1&story=a3&mutations=M08&at=2000", seconds: 0 },
    { kind: "crash-points", run: "v=1&load=1", from: 1, to: 5, together: false, first: 0, step: 1 },
    { kind: "odds", run: "v=1&load=0", of: "reply", end: 10, futures: 1 },
  ];
  for (const job of jobs) {
    assert.ok(start(job), job.kind);
    for (const [field, valid] of Object.entries(job)) {
      for (const value of [null, {}, ...(typeof valid === "string" ? TEXTS : NUMBERS)]) start({ ...job, [field]: value });
    }
  }
  for (const job of [undefined, null, 1, "sweep", []]) assert.equal(start(job), false);
});

test("a pasted command opens at its hash, and its replay command opens the same run", () => {
  const found = glue.read_link("$ workload-fuzz --seed 211 --ticks 400 --plane metadata --crash-prob 0.02 --restart-prob 0.08");
  assert.deepEqual([found.group, found.notes], ["meta", []]);
  const run = new glue.Playground(found.link);
  run.advance_to(found.tick, found.step);
  assert.equal(run.hash(), found.hash);
  assert.equal(glue.read_link(glue.command_line(run.link())).link, found.link);
});
