/** Checks the Logs, View change and Disks pictures against the engine, in random runs and at the cards of every story. */

import assert from "node:assert/strict";
import { firstDivergentOp } from "../../pure/analysis/divergence.js";
import { entryName } from "../../pure/data.js";
import { opsIn } from "../../pure/logs/columns.js";
import { drawLogs, logsPicture } from "../../pure/logs/picture.js";
import { readLogs, sourceOf } from "../../pure/logs/read.js";
import { repairsText } from "../../pure/logs/repair.js";
import { mentionsOf } from "../../pure/stage/mentions.js";
import { cardsOf, subjectAt } from "../../pure/story/playback.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { cuedTable, TABLE_MODES, tableCues } from "../../pure/table/choice.js";
import { withCacheFaults } from "../../sim/frames.js";
import { playToCard } from "../../tools/previews/story-picture.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { inspect } from "../stage/covered.mjs";
import { QUICK, start } from "../stage/scenes.mjs";
import { randomOf } from "../truth/generate.mjs";

const formOf = (width, height) => ({ width, height, colours: PALETTES.light });
const [DESKTOP, STORY, PHONE, EMBED] = [formOf(1440, 520), formOf(800, 400), formOf(390, 400), formOf(720, 150)];
const FORMS = [DESKTOP, STORY, PHONE, EMBED, formOf(320, 200), formOf(1920, 900)];
const DAMAGE = ["torn", "corrupt", "misdirected"];

const frameOf = (run) => withCacheFaults(run.frame());
const read = (run, mode, ops = null) => readLogs(sourceOf(run), frameOf(run), { mode, view: null, ops });
const tilesOf = ({ targets }) => targets.flat().filter(({ tile, replica }) => tile && replica !== null);

function runAt(link, tick) {
  const run = start(link);
  run.advance_ticks(tick);
  return run;
}

/** Asserts that no label is covered or clipped, and returns them all. */
function labelsOf({ markup, height }, { width }, context) {
  const { labels, faults } = inspect(markup, { width, height });
  assert.deepEqual(faults, [], context);
  assert.doesNotMatch(markup, /NaN|undefined|null|Infinity|(width|height)="-/, context);
  return labels;
}

function checkLogs(run, drawing, expect) {
  const { replicas } = frameOf(run);
  const [first, last] = [drawing.columns[0].from, drawing.columns.at(-1).through];
  expect("every op", first === 1 && replicas.every(({ head }) => head <= last));
  const all = Uint32Array.from(opsIn({ from: 1, through: last }));
  const logs = replicas.map(({ id, log, pinned }) => {
    return new Map([...run.log_entries(id, all), ...log, ...pinned].map((entry) => [entry.op, entry]));
  });
  const tiles = tilesOf(drawing);
  for (const { replica: id, span, tile, text } of tiles) {
    const { checkpoint, commit_min } = replicas[id];
    const ops = opsIn(span).filter((op) => op > checkpoint);
    const entries = ops.map((op) => logs[id].get(op));
    const lacking = ops.filter((op, at) => op > commit_min && !entries[at]?.label && !entries[at]?.damaged);
    const { state, view, isDamaged } = tile.cell;
    const where = span.from < span.through ? "fold" : "tile";
    if (lacking.length > 0) expect(`gap in a ${where}`, ["", "header", "truncated"].includes(state), text);
    if (entries.some((entry) => entry?.damaged)) expect(`damage in a ${where}`, isDamaged, text);
    if (state === "done") expect("executed", span.through <= commit_min, text);
    if (where === "tile" && entries[0]?.label && state !== "truncated") {
      const [{ label, ...entry }] = entries;
      const isNamed = tile.word.endsWith(entryName(label));
      expect("entry", isNamed && view === entry.view && (state === "done") === (entry.state === "committed"), text);
    }
  }
  for (const op of all) {
    const holders = replicas.filter(({ id, checkpoint, head }) => checkpoint < op && op <= head && logs[id].get(op)?.label);
    if (new Set(holders.map(({ id }) => logs[id].get(op).checksum)).size < 2) continue;
    expect(
      "difference",
      tiles.some(({ span, tile }) => span.from <= op && op <= span.through && tile.differs),
      `op ${op}`,
    );
  }
}

function checkDisks(run, drawing, expect) {
  const disks = run.disks();
  for (const { replica, span, tile, text } of tilesOf(drawing)) {
    const slots = disks[replica].wal.filter(({ op }) => span.from <= op && op <= span.through);
    const hasDamage = slots.some(({ prepare, header }) => DAMAGE.includes(prepare) || DAMAGE.includes(header));
    expect(hasDamage ? "damaged slot" : "intact slot", hasDamage === Boolean(tile.cell.isDamaged || tile.header?.isDamaged), text);
    const isWhole = slots.length === opsIn(span).length;
    const checkpoint = Math.max(...disks[replica].durable.superblocks.map((copy) => copy.checkpoint));
    const hasGap = opsIn(span).some((op) => op > checkpoint && !slots.some((slot) => slot.op === op));
    if (hasGap) expect("absent slot", tile.cell.state === "", text);
    const isSynced = isWhole && slots.every(({ prepare }) => prepare === "fsynced" || prepare === "written-back");
    if (tile.word === "fsynced") expect("fsynced", isSynced, text);
    if (slots.length === 1 && isWhole && !hasDamage && !slots[0].is_truncated) {
      expect("slot", (tile.cell.state === "known") === isSynced, text);
    }
  }
}

function checkViewChange(run, drawing, expect) {
  const view = run.recent_changes().views.at(-1);
  if (view === undefined) return;
  const { rows, ops } = run.view_change(view);
  for (const { replica, span, tile, text } of tilesOf(drawing)) {
    const cells = rows[replica].cells.filter((_, at) => span.from <= ops[at] && ops[at] <= span.through);
    if (cells.some(({ is_dropped }) => is_dropped)) expect("dropped", /dropped|nack|abstain|not in the new log/.test(text), text);
    if (span.from < span.through || cells.length === 0) continue;
    const [{ entry, vote, is_dropped }] = cells;
    expect("vote", tile.word.startsWith("nack") === (vote === "nack"), text);
    if (entry) expect("sent entry", tile.cell.view === entry.view && (tile.cell.state === "truncated") === is_dropped, text);
  }
}

const CHECKS = { logs: checkLogs, "view-change": checkViewChange, disk: checkDisks };

function randomLink(seed, pick) {
  const replicas = pick([1, 2, 3, 3, 5, 5, 9, 9]);
  const victim = seed % replicas;
  const cut = replicas > 1 ? `cut.0-${"12345678".slice(0, replicas - 1)}` : "kill.0";
  const acts = [
    `${pick([100, 160])}.corrupt.${victim}.op${pick([3, 5, 7])}.${pick(["prepare", "header"])}`,
    `${pick([170, 230])}.${pick([`crash.${victim}`, "crash.0", cut])}`,
    `${pick([300, 480])}.restart.${victim}`,
    "490.heal",
  ];
  const spares = replicas > 3 && seed % 4 === 0 ? "&members=012" : "";
  const faults = pick(["none", "none", "heavy", "heavy", "chaos"]);
  const load = `clients=${pick([2, 4])}&load=1&slots=${pick([32, 256])}`;
  return `v=1&seed=${seed}&replicas=${replicas}${spares}&faults=${faults}&${load}&${QUICK}&act=${acts.join("_")}`;
}

sweep("in random runs, tiles match the engine, no fold hides anything, and no labels overlap", (t) => {
  const seen = {};
  for (let seed = 1; seed <= sized(30, 100); seed += 1) {
    const random = randomOf(seed);
    const pick = (items) => items[Math.floor(random() * items.length)];
    const link = randomLink(seed, pick);
    const run = start(link);
    for (const tick of [pick([200, 260, 320]), pick([485, 505, 520, 900])]) {
      run.advance_ticks(tick - run.tick());
      for (const mode of TABLE_MODES) {
        const [form, data] = [pick(FORMS), read(run, mode, pick([null, null, [2, 3], [1, 40]]))];
        const context = `${mode} at ${form.width}: ${link}&at=${tick}`;
        const drawing = drawLogs(data, form);
        labelsOf(drawing, form, context);
        assert.ok(!data.repairs.some(({ isLooping }) => isLooping), `a correct repair is said to loop: ${context}`);
        CHECKS[mode](run, drawing, (claim, holds, text = "") => {
          assert.ok(holds, `${claim}: ${text}: ${context}`);
          seen[claim] = (seen[claim] ?? 0) + 1;
        });
      }
    }
    run.free();
  }
  t.diagnostic(JSON.stringify(seen));
  for (const claim of ["gap in a fold", "damage in a tile", "difference", "damaged slot", "vote"]) assert.ok(seen[claim], claim);
});

test("Logs explains a repair loop, and shows its gaps at every size", () => {
  const run = runAt("v=1&seed=211&story=iggy4433", 854);
  const labels = labelsOf(drawLogs(read(run, "logs"), STORY), STORY).join("|");
  for (const words of [/every repair request starts here/, /one reply holds 4 ops/, /sent \d times/, /never sent/, /\|0 executed/]) {
    assert.match(labels, words);
  }
  const notes = repairsText(read(run, "logs").repairs);
  assert.match(notes, /^R0 asked R\d for ops [\d–]+ \(\d times from op 1\)\. A reply holds 4 ops\.$/);
  run.advance_ticks(2792 - 854);
  for (const form of FORMS) {
    for (const mode of ["logs", "disk"]) {
      const data = read(run, mode, [1, 15]);
      CHECKS[mode](run, drawLogs(data, form), (claim, holds, text) => assert.ok(holds, `${claim}: ${text}`));
      assert.deepEqual(inspect(logsPicture(data, form), form).faults, []);
    }
  }
});

test("damage shows in a fold, also before the ops that a frame lists", () => {
  const run = runAt(`v=1&load=1&clients=4&slots=256&${QUICK}&act=400.corrupt.1.op9.prepare`, 401);
  assert.ok(frameOf(run).replicas[1].log[0].op > 9);
  const data = { ...read(run, "logs", [20, 21]), focus: { op: 30 } };
  const damaged = tilesOf(drawLogs(data, PHONE)).filter(({ tile }) => tile.cell.isDamaged);
  assert.deepEqual(
    damaged.map(({ replica, tile }) => [replica, tile.word]),
    [[1, "1 damaged"]],
  );
});

test("a checkpoint in one of two runs is not taken for where their logs diverge", () => {
  const frames = ["&act=200.crash.0", ""].map((act) => frameOf(runAt(`v=1&seed=4&load=0.02${act}`, 900)));
  assert.equal(firstDivergentOp(...frames), null);
});

test("a user's message stays text", () => {
  const run = runAt(`v=1&load=0&act=50.send.c0.hex.${Buffer.from("<b>&").toString("hex")}`, 200);
  assert.ok(drawLogs(read(run, "logs"), DESKTOP).markup.includes("&#60;b&#62;&#38;"));
});

test("a card with a Show line draws the ops that it names, and the view change that it asks for", async () => {
  for (const story of await builtInStories(dist)) {
    const run = start(story.link);
    run.set_card_stops(story.stops);
    for (const { card } of tableCues(story.cues)) {
      const choice = cuedTable(story.cues, { step: "card", told: { number: card } });
      if (!choice) continue;
      const { marks } = playToCard(run, story, card);
      const { title, text } = cardsOf(story)[card];
      const frame = frameOf(run);
      const data = readLogs(sourceOf(run), frame, choice, { named: mentionsOf(subjectAt(story, card) ?? marks, frame).ops });
      const context = `${story.name}, card ${card}`;
      labelsOf(drawLogs(data, PHONE), PHONE, context);
      const drawing = drawLogs(data, STORY);
      labelsOf(drawing, STORY, context);
      assert.ok(drawing.targets.length > 0, context);
      for (const [, op] of `${title}. ${text}`.matchAll(/\bop (\d+)/gi)) {
        const isFolded = drawing.columns.some(({ from, through }) => from < through && from <= op && op <= through);
        assert.ok(!isFolded, `${context}: op ${op} is folded`);
      }
    }
    run.free();
  }
});

test("markup and control characters in a message stay text in an image of the logs", () => {
  const run = runAt("v=1&load=0&act=20.send.c0.hi", 100);
  const frame = JSON.parse(JSON.stringify(frameOf(run)), (_, value) => (value === "hi" ? "<b>&\0" : value));
  const data = readLogs(sourceOf(run), frame, { mode: "logs", view: null, ops: null });
  assert.ok(drawLogs(data, DESKTOP).markup.includes(">&#60;b&#62;&#38;\ufffd</text>"));
});

test("in a view change, the senders have the new view's colour, and a silent replica has none", () => {
  const { markup } = drawLogs(read(runAt("v=1&load=0.1&act=100.cut.0-12", 700), "view-change"), DESKTOP);
  const colourOf = (id) => new RegExp(`<text[^>]* fill="([^"]+)"[^>]*>R${id}<`).exec(markup)?.[1];
  const { soft, views } = DESKTOP.colours;
  assert.deepEqual([0, 1, 2].map(colourOf), [soft, views[1], views[1]]);
});
