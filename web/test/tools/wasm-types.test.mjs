/** Checks the hand-written types of the wasm module's calls, job requests and packets against the built module. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { engine } from "../../e2e/person.mjs";
import { KINDS } from "../../pure/message-kinds.js";
import { packetsOf } from "../../sim/packets.js";
import { dist } from "../../tools/server.mjs";

const web = fileURLToPath(new URL("../../", import.meta.url));
const { Errand, Playground, parse_rule, rule_catalog } = await engine("wasm-types");
const RUN = "v=1&load=0.1&act=100.crash.0";

/** One request for each kind of job, with every field. */
const ORDERS = {
  sweep: { kind: "sweep", run: RUN, first: 1, last: 2, step: 1, ticks: 100, isAll: false, isSingle: false, reportsSurvival: true },
  shrink: { kind: "shrink", run: RUN, invariant: "I1", isFaultsOnly: false, seconds: 1 },
  compare: { kind: "compare", run: RUN, vary: "replicas=3,5", seeds: "2", ticks: "", threshold: "1s", first: 0, step: 1 },
  search: { kind: "search", run: "v=1&at=50", goal: "new-view", tools: "crash", budget: "2", worker: 0, workers: 1, seconds: 1, script: "" },
  "crash-points": { kind: "crash-points", run: RUN, from: 1, to: 20, together: false, first: 0, step: 1 },
  "check-rule": { kind: "check-rule", rules: "v=1&rule-log=view", attack: RUN, seeds: 1 },
  odds: { kind: "odds", run: RUN, of: "new-view", end: 200, futures: 2 },
};

/** Arguments for the calls that return JSON and take any. The last four advance the run. */
const ARGUMENTS = {
  action_facts: ["write.c0.meta"],
  events: [0, 20],
  copies: [1],
  latency_breakdown: [0],
  fault_history: [0],
  log_entries: [1, Uint32Array.of(1)],
  marks: [0, 20],
  milestones: [0],
  moments: [0, 40, "", true],
  details: ["replica", "1"],
  event_detail: [20],
  op_history: [2],
  view_change: [1],
  setting_refusal: ["heartbeat-wait", "1"],
  strip: [0, 900, 100],
  outage_card: [0, Uint32Array.of(0)],
  without_fault: [0],
  run_outcome: ["g0"],
  fault_named: ["100.crash.0"],
  act: ["restart.0"],
  act_now: ["pause.2"],
  advance_towards: [1000],
  advance_lookahead: [1e6],
};

/** @returns {string[]} TypeScript statements that check each call's actual result against its declared type */
function resultChecks() {
  const run = new Playground(RUN);
  run.advance_ticks(900);
  run.set_until("commit");
  run.begin_lookahead("timeline", "");
  const names = Object.getOwnPropertyNames(Playground.prototype).filter((name) => run[name].length === 0 && !/^(constructor|free|packets|_)/.test(name));
  ARGUMENTS.outage_card[0] = run.strip(0, 900, 100).outages[0].from;
  const calls = [...names.map((name) => [name, []]), ...Object.entries(ARGUMENTS)];
  return calls.map(([name, values]) => `(${JSON.stringify(run[name](...values))}) satisfies Result<"${name}">;`);
}

test("the declared signatures, results and job requests are those of the module", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "vsr-types-"));
  t.after(() => rmSync(folder, { recursive: true }));
  // wasm-bindgen writes each signature into its glue, as JSDoc.
  const source = `
    import * as wasm from ${JSON.stringify(join(dist, "sim-wasm.js"))};
    import type { Glue } from ${JSON.stringify(join(web, "sim/engine.js"))};
    import type { Order, Playground } from ${JSON.stringify(join(web, "pure/types.js"))};
    type Arity<T> = T extends new (...values: infer A) => infer I ? [Required<A>["length"], Arities<I>] : T extends (...values: infer A) => unknown ? Required<A>["length"] : unknown;
    type Arities<T> = { [K in keyof T]: Arity<T[K]> };
    type Result<K> = K extends keyof Playground ? ReturnType<Playground[K]> : unknown;
    wasm satisfies Omit<Glue, "default">;
    declare const arities: Arities<typeof wasm>;
    arities satisfies Arities<Omit<Glue, "default">>;
    (${JSON.stringify(ORDERS)}) satisfies { [K in Order["kind"]]: Required<Extract<Order, { kind: K }>> };
    (${JSON.stringify(rule_catalog())}) satisfies ReturnType<Glue["rule_catalog"]>;
    (${JSON.stringify(["view", "veiw"].map((text) => parse_rule("log", text)))}) satisfies ReturnType<Glue["parse_rule"]>[];
    ${resultChecks().join("\n")}`;
  writeFileSync(join(folder, "check.ts"), source);
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({ extends: join(web, "tsconfig.json"), compilerOptions: { checkJs: false }, include: ["check.ts"] }),
  );
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(web, "node_modules/typescript/bin/tsc"), "--project", folder], { encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
});

test("a job reads exactly the fields of its request", () => {
  for (const order of Object.values(ORDERS)) {
    const read = new Set();
    new Errand(new Proxy(order, { get: (fields, name) => read.add(name) && fields[name] })).free();
    assert.deepEqual([...read].sort(), Object.keys(order).sort());
  }
});

test("a packet decodes to what the event log says of it", () => {
  const run = new Playground("v=1&load=1&clients=2&act=50.crash.0_900.clog.1to2.0");
  run.advance_ticks(910);
  const [{ groups, next_event: last }, seen] = [run.frame(), new Set()];
  const rows = run.events(0, last);
  for (const { key, from, to, kind, view, op, sent, due, isHeld, group } of packetsOf(run.packets(), groups)) {
    const row = rows.find(({ packet }) => packet === key);
    assert.deepEqual([from, to, KINDS[kind], sent, group], [row.from, row.to, row.kind, row.tick, groups.find(({ id }) => id === row.group).name]);
    assert.ok(due > sent && (!isHeld || key.startsWith("1to2")), key);
    if (KINDS[kind] === "Prepare") assert.deepEqual([view, op, isHeld], [1, row.op, due <= 910]);
    seen.add(KINDS[kind]);
  }
  assert.ok(seen.has("Prepare"), [...seen].join());
});
