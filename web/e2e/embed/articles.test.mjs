/** What the articles claim, checked against what each figure draws at each step, on a phone and, in the soak, on a desktop. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { ARTICLES, figuresIn } from "../../tools/figures/article.mjs";
import { openSite } from "../harness.mjs";
import { frameOf, replica } from "../host-page.mjs";
import { drawnWords, falseClaims, rememberPaintedWords } from "./drawn.mjs";

const site = await openSite();
after(() => site.close());

const SCREENS = [
  { width: 390, height: 844 },
  { width: 1440, height: 900 },
].slice(0, sized(1, 2));
const ACKED = ".*ack(nowledg)?ed";
const ALL_COMMITTED = "R0: hi, committed; R1: hi, committed; R2: hi, committed";

/** By figure: words of the prose or of a step's sentence, and what must be drawn there. A third item is a button to press first. */
const CLAIMS = {
  "article.html": {
    crash: [
      ["C0 sends “hi” to the primary", "painted: hi; C0: .*pending; R0: primary"],
      ["All three have “hi”", ALL_COMMITTED],
    ],
    one: [
      ["C0 sends “hi” to R0", "painted: hi; R0: !hi"],
      ["only in memory", "R0: hi, in memory; C0: .*pending"],
      ["R0 commits it and replies", "R0: hi, committed; painted: reply; C0: .*pending"],
      ["C0 has its ack", `C0: ${ACKED}`],
      ["“hi” is on its disk", "R0: crashed, hi, on disk"],
    ],
    copies: [
      ["a copy of “hi” to R1 and to R2", "painted: hi; all: filter|drops Prepares?; R1: no “hi”; R2: no “hi”"],
      ["R0 and R2 have theirs in memory", "R0: in memory; R2: in memory; R1: no “hi”"],
      ["on disk, and R2 sends its ack", "R0: on disk; R2: on disk; painted: ack; all: 1 of 2 acks"],
      ["so R0 commits “hi”", "R0: committed; all: stored “hi”; C0: .*pending"],
      ["although R1 never got “hi”", `C0: ${ACKED}; R1: no “hi”`],
    ],
    overlap: [
      ["R2 has “hi”, and R1 does not", `R0: crashed; R2: hi; R1: no “hi”; C0: ${ACKED}`],
      ["vote for a view change", "painted: vote; R1: view 0; R2: view 0"],
      ["R2 reports its log to R1", "painted: log report; R1: next primary"],
      ["R2 is in both quorums", "all: stored “hi”, reported to R1; R1: no “hi”, not fetched"],
      ["R1 fetches “hi” from R2", "painted: hi; R1: not fetched"],
      ["R1 is the primary of view 1", "R1: primary, view 1, hi, committed; R2: hi"],
    ],
    split: [
      ["cuts R0 and C0 off", "all: no quorum, has quorum; R0: primary.*"],
      ["R0 still acts as primary", "R0: stale primary.*; R1: primary.*, view 1|primary v1"],
      ["R1 and R2 commit it", `R0: no “jam”; R2: jam, committed; all: stored “jam”; C1: ${ACKED}`],
      ["R0 stores it, but has only its own ack", "R0: tea, on disk; R2: jam; C0: .*pending; all: has 1. needs 2 to commit"],
    ],
    healed: [
      ["R0 has “tea” where R1 and R2 have “jam”", "R0: tea; R1: jam; R2: jam; all: !no quorum"],
      ["becomes a backup, and truncates “tea”", "R0: backup.*, !tea, no “jam”; all: truncated “tea”"],
      ["R0 has fetched “jam”", "R0: jam; R1: jam; R2: jam; C0: .*pending"],
    ],
    cost: [["The longer the timeout, the longer the wait", "all: heartbeat-wait 500 ms, median. \\d+ ms, median. 2.\\d+ s, median. 5.\\d+ s"]],
  },
  "simulation.html": {
    crashes: [
      [
        "each of three replicas crashes at every step",
        "all: 54 crashes. all recovered, kill -9, power cut. the write is, lost, kept, torn; R1: writing op 2 prepare",
      ],
      ["In 15 of the 54", "all: 54 crashes. 15 failed", "Plant a bug: ack before fsync"],
    ],
    ticks: [
      ["Tick 20: C0 sends a Request", "all: Request.*, !Prepare 2"],
      ["Tick 22: it arrives as op 2", "all: 0.22 s, Prepare 2, !PrepareOk 2"],
      ["Tick 29: R2 has the op on disk", "all: PrepareOk 2, !Reply 2; R2: disk.* 50 ms"],
      ["Tick 31: with that ack R0 commits", "all: Reply 2, !.*130 ms.*; R0: .*commits “hi”"],
      ["130 ms after its Request", "C0: waiting 130 ms.*"],
    ],
    twice: [
      ["the same crash and the same hash", "all: seed 211, seed 211. again, crashed, hash 97b2ef47, !hash (?!97b2ef47).*"],
      ["Change the second seed", "all: seed 3, hash 97b2ef47, hash (?!97b2ef47).*", "Change the second seed"],
    ],
    profile: [["Only the two partitions that cut off the primary cause outages", "all: .*6.6 s, .*6.7 s, 30 s; R0: cut off; R1: cut off; R2: .*view 2"]],
    streams: [
      ["The same faults strike at the same times", "all: .*6.7 s, .*5.2 s; R0: cut off; R1: cut off; R2: .*view 2"],
      ["Reseed the faults instead", "R0: crashed; R1: crashed, !cut off", "Reseed the faults instead"],
    ],
    order: [
      ["Copies of an op reach R1 and R2 in the same tick", "all: tick 62, faults.*, timers.*, .*arrive, .*leave; R2: Prepare, 2, 3; R1: Prepare, 4, 5"],
      ["The seed decides which pump is polled first", "R1: 2", "Try another seed"],
    ],
    await: [
      ["starts to write op 2", "R0: 1, 2, .*awaits.* write; R1: !1"],
      ["R0 awaits its fsync", "R0: .*fsync; R1: .*write; R2: .*write"],
      ["Both its tasks are dropped", "R0: .*fsync, crashed. 2 tasks dropped"],
      ["The tasks of R1 and R2 go on", "R0: crashed.*; R2: .*write, 1; R1: 2"],
    ],
    wakeup: [
      ["That wakes pump 0", "all: pump 0, pump 1, 1, 2, !lost wakeup.*"],
      ["asleep again, with empty inboxes", "all: !lost wakeup.*, !.*in inbox"],
      ["pump 0 gets a request, but sleeps on", "all: lost wakeup.*"],
    ],
    search: [["many of the 120 seeds fail", "all: [3-9]\\d of 120 clusters lost an acknowledged write."]],
    iggy: [
      ["It asks for ops", "all: RequestPrepares, !RepairPrepare.*"],
      ["the first batch: ops 1 to 4", "all: RepairPrepare 1–4, !asks for ops 1 to 8"],
      ["so it asks from op 1 again", "R0: asks for ops 1 to 8; all: !200 ms.*, !RepairPrepare (?!1–4).*"],
      ["never gets op 5", "all: 200 ms.*needs ops, RepairPrepare 1–4. ignored, !RepairPrepare (?!1–4).*"],
    ],
  },
};

const sourceOf = (name) => readFile(new URL(`../../article/${name}`, import.meta.url), "utf8");

async function show(page, id) {
  await page.locator(`#${id}`).evaluate((it) => it.scrollIntoView({ block: "center" }));
  return page.locator(`#${id} iframe:not(.loading)`).elementHandle();
}

/** A picture may still be on its way, so this waits until the claims hold. */
async function check(page, id, claims) {
  const deadline = Date.now() + 90_000;
  for (;;) {
    const drawn = await (await (await show(page, id)).contentFrame()).evaluate(drawnWords);
    const wrong = falseClaims(drawn, claims);
    if (wrong.length === 0 || Date.now() > deadline) return assert.deepEqual(wrong, [], `${id} at ${page.viewportSize().width} px`);
    await page.waitForTimeout(100);
  }
}

for (const name of ARTICLES) {
  sweep(`${name}: every figure draws what its words say, and none moves the text`, async () => {
    const html = await sourceOf(name);
    const { page, close } = await site.open({ viewport: SCREENS[0], reducedMotion: "reduce" });
    await page.addInitScript(rememberPaintedWords);
    await page.goto(site.url + name);
    const size = () => page.evaluate(() => [document.documentElement.scrollWidth, document.documentElement.scrollHeight]);
    const [, height] = await size();
    for (const { attributes, sentences } of figuresIn(html)) {
      const { id } = attributes;
      if (sentences.length > 0) assert.equal(CLAIMS[name][id].length, sentences.length, id);
      for (const [index, [words, claims, button]] of CLAIMS[name][id].entries()) {
        assert.ok((sentences[index] ?? html.replace(/\s+/g, " ")).includes(words), `${id} no longer says: ${words}`);
        await show(page, id);
        if (button) await page.getByRole("button", { name: button }).click();
        else if (index > 0) await frameOf(page, `#${id}`).getByRole("slider").press("ArrowRight");
        if (sentences.length > 0) await frameOf(page, `#${id}`).getByText(sentences[index]).waitFor();
        // Each step starts at the width at which the last ended.
        for (const viewport of page.viewportSize().width === 390 ? SCREENS : SCREENS.toReversed()) {
          await page.setViewportSize(viewport);
          await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
          await check(page, id, claims);
        }
      }
    }
    await page.setViewportSize(SCREENS[0]);
    assert.deepEqual(await size(), [390, height]);
    await close();
  });

  test(`${name}: a figure is on the first screen, and every step has a picture without scripts and in print`, async () => {
    const figures = figuresIn(await sourceOf(name));
    for (const javaScriptEnabled of [true, false]) {
      const { page, close } = await site.open({ viewport: SCREENS[0], javaScriptEnabled });
      await page.goto(site.url + name);
      const { y, height } = await page
        .locator(javaScriptEnabled ? "vsr-playground" : "img")
        .first()
        .boundingBox();
      assert.ok(y + height <= SCREENS[0].height, `the first figure ends at ${y + height}`);
      if (javaScriptEnabled) await page.emulateMedia({ media: "print" });
      assert.equal(await page.locator("vsr-playground:visible, button:visible").count(), 0);
      const texts = figures.flatMap(({ attributes, sentences }) => (sentences.length > 0 ? sentences : attributes.caption));
      assert.deepEqual(await page.locator(".storyboard img:visible").evaluateAll((images) => images.map(({ alt }) => alt)), texts);
      await close();
    }
  });
}

test("the reader crashes the first figure's servers by touch, and it is as they left it when they scroll back", async () => {
  const { page, close } = await site.open({ viewport: SCREENS[0], hasTouch: true });
  await page.goto(`${site.url}sample-post.html`);
  const figure = frameOf(page, "#crash");
  await figure.getByText("Now press a server").waitFor();
  for (const [id, outcome] of ["R1 is the primary, and “hi” is safe", "Too few are left"].entries()) {
    await replica(figure, id, "primary").tap();
    await figure.getByRole("button", { name: "Crash replica" }).tap();
    await figure.getByText(outcome).waitFor({ timeout: 60_000 });
  }
  const frame = await show(page, "crash");
  await show(page, "split");
  assert.ok(await frame.evaluate((it) => it.isConnected));
  await close();
});

test("the articles use only documented attributes", async () => {
  const manual = await readFile(new URL("../../../docs/embedding.md", import.meta.url), "utf8");
  for (const { attributes } of figuresIn((await Promise.all(ARTICLES.map(sourceOf))).join())) {
    for (const name of Object.keys(attributes)) assert.ok(name === "id" || name === "figure" || manual.includes(`\`${name}\``), name);
  }
});
