/** Checks each number and outcome in the article's prose against the run of its figure. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { BUGS, bugRun, CLUSTER, seedCount, TICKS } from "../../pure/bugs/ladder.js";
import { mergeLink } from "../../pure/link.js";
import { choicesIn } from "../../pure/share/poll-order.js";
import { stillOf } from "../../pure/share/still.js";
import { withCacheFaults } from "../../sim/frames.js";
import { articleFigures } from "../../tools/figures/article.mjs";

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const html = read("article/article.html");
const prose = html.replace(/<[^>]+>/g, "").replace(/\s+/g, " ");
const figures = Object.fromEntries((await articleFigures()).map((figure) => [figure.id, figure]));
const { Playground, Errand } = await engine("article");

/** Each log is a list such as `2 hi done`. `known` means on disk. */
function play(id, { tick = Number(figures[id].to), ...keys } = {}) {
  const run = new Playground(mergeLink(figures[id].link, keys));
  run.advance_ticks(tick);
  const frame = withCacheFaults(run.frame());
  const { replicas, ops, clients } = stillOf(frame, [], tick);
  const logs = replicas.map(({ cells }) => cells.flatMap(({ request, state }, at) => (request?.text ? `${ops[at]} ${request.text} ${state}` : [])).join());
  const events = run.events(0, 100_000).map(({ text }) => text);
  return { run, frame, logs, events, replicas, clients, roles: replicas.map(({ role }) => role).join(), acks: run.impact().writes };
}

function claim(words, actual, expected = true) {
  assert.ok(prose.includes(words), `the article no longer says: ${words}`);
  assert.deepEqual(actual, expected, words);
}

function failures(run, last) {
  const found = [];
  const job = new Errand({ kind: "sweep", run, first: 1, last, step: 1, ticks: TICKS, isSingle: false });
  while (!job.go_on(100, (report) => found.push(...(report.found ?? []))));
  return found.length;
}

test("one machine", () => {
  const steps = Array.from({ length: 12 }, (_, index) => play("one", { tick: 11 + index })).map(({ logs, acks }) => `${logs} ${acks}`);
  claim("“hi” becomes op 2", steps.includes("2 hi memory 0"));
  claim("Only now does R0 acknowledge", [...new Set(steps)].slice(-2), ["2 hi done 0", "2 hi done 1"]);
  claim("“hi” is still on the disk", play("one", { act: `${figures.one.act}_23.crash.0`, tick: 40 }).logs, ["2 hi known"]);
});

test("copies and the failover", () => {
  const [copies, failover] = [play("copies"), play("failover")];
  claim("acknowledged without R1. R2 has it on disk, and hears of the commit later", [...copies.logs, copies.acks], ["2 hi done", "", "2 hi known", 1]);
  claim("R1 has never heard of “hi”", play("failover", { tick: 28 }).logs[1], "");
  claim("fetches it, and carries on in view 1", [failover.replicas[1].role, failover.replicas[1].view, failover.logs[1]], ["primary", 1, "2 hi done"]);
});

test("the partition", () => {
  const [split, healed] = [play("split"), play("healed")];
  claim("both words become op 3", split.logs, ["3 tea known", "3 jam done", "3 jam done"]);
  claim("Two primaries", split.roles, "stale primary,primary,backup");
  claim("“jam” is acknowledged, and “tea” stays pending", [split.acks, split.clients[1].note], [1, "“jam” acked"]);
  claim(
    "truncates its log",
    healed.events.some((text) => /truncated op 3/i.test(text)),
  );
  claim("every log reads “jam”, “tea”", healed.logs, Array(3).fill("3 jam done,4 tea done"));
});

test("the same crash at every moment of the slider", () => {
  const crash = (ms, more = { tick: 14 + ms / 10 }) => play("timing", { act: `14.send.c0.hi_${14 + ms / 10}.crash.0`, ...more });
  claim("10 ms after the client sends, no replica has the write", crash(10, { tick: 40 }).logs, ["", "", ""]);
  claim("At 60 ms the backups have it but the client does not know", [crash(60).logs.every(Boolean), crash(60, { tick: 40 }).acks], [true, 0]);
  claim("At 150 ms the client already has its answer", crash(150).acks, 1);
  for (let ms = 10; ms <= 160; ms += 10) claim("in the log exactly once", [crash(ms, {}).logs[1], crash(ms, {}).acks], ["2 hi done", 1]);
});

test("seeds", () => {
  const hash = (seed) => play("twice", { seed }).frame.hash;
  claim("the same crash and the same hash", [/crashed|down/.test(play("twice").roles), hash(211)], [true, hash(211)]);
  claim("Change the second seed", hash(3) !== hash(211));
  const orders = Array.from({ length: 30 }, (_, index) => choicesIn(play("order", { seed: 211 + index }).run.trace_tick()));
  const firsts = orders.map(({ title, rows }) => `${title.slice(0, 8)} ${rows[0].map(({ label }) => label)}`);
  claim("reach both backups in tick 70", [...new Set(firsts)].sort(), ["Tick 70: R1 pump runs,R2 pump waits", "Tick 70: R1 pump waits,R2 pump runs"]);
});

test("the planted bug", () => {
  for (const { rule } of BUGS) claim("Without faults this works", failures(`${CLUSTER}&mutations=${rule}`, 20), 0);
  const bug = BUGS.find(({ id }) => id === figures.hunt.bug);
  claim(`${seedCount(bug, true)} seeds. With the bug, many fail`, failures(bugRun(bug, false), 30) >= 10);
  claim("the same seeds pass", failures(bugRun(bug, true), 30), 0);
  const { logs, acks, replicas, frame } = play("lost");
  claim("It commits “hi” anyway, and acknowledges it", [logs[0], acks], ["2 hi done", 1]);
  claim("R1 starts view 1 from two logs, and neither has “hi”", [replicas[1].role, replicas[1].view, ...logs.slice(1)], ["primary", 1, "", ""]);
  claim("Red marks a broken invariant", frame.violations.length > 0);
});

test("the rolling restart", () => {
  const { events, replicas, run } = play("iggy");
  claim("batches of four ops", run.catalog().settings.find(({ key }) => key === "repair-chunk").value, "4");
  claim("R0 fetches ops 1 to 4 again and again", events.filter((text) => /R0.*ops 1 to 4/.test(text)).length > 2);
  claim("It stays 5 ops behind", replicas[0].lag.ops, 5);
  const [{ tick }] = play("iggy", { tick: 1500 }).frame.violations;
  claim("reports the bug after the first restart", play("iggy", { tick }).frame.totals.restarts, 1);
});

test("the article uses only documented attributes and a short script, and each fallback opens its figure's run", () => {
  const manual = read("../docs/embedding.md");
  for (const { id, ...attributes } of Object.values(figures)) {
    for (const name of Object.keys(attributes)) assert.ok(manual.includes(`\`${name}\``), name);
    if (!attributes.bug) assert.ok(html.replaceAll("&amp;", "&").includes(`#${attributes.link}&at=`), id);
  }
  assert.ok(read("article/article.js").split("\n").length <= 80);
});
