/** What the articles claim, checked against what each figure draws at each step, on a phone and, in the soak, on a desktop. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { ARTICLES, figuresIn } from "../../tools/figures/article.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { frameOf, passFrames, replica } from "../host-page.mjs";
import { drawnWords, falseClaims, rememberPaintedWords } from "./drawn.mjs";

const site = await openSite();
after(() => site.close());

const SCREENS = [
  { width: 390, height: 844 },
  { width: 1440, height: 900 },
].slice(0, sized(1, 2));
const ACKED = ".*ack(nowledg)?ed";
const ALL_COMMITTED = "R0: hi, committed; R1: hi, committed; R2: hi, committed";

const answer = (name) => (page, id) => frameOf(page, `#${id}`).getByRole("button", { name }).click();
const slide = (key) => (page, id) => frameOf(page, `#${id}`).getByRole("slider").press(key);
const nextStep = slide("ArrowRight");

/** By figure: words of the prose or of a step's sentence, what must be drawn there, and the control that leads there. */
const CLAIMS = {
  "article.html": {
    crash: [
      ["C0 sends “hi” to the primary", "painted: hi; C0: .*pending; R0: primary"],
      ["All three have “hi”", ALL_COMMITTED],
    ],
    one: [
      ["C0 sends “hi”", "all: request “hi”, op 2, op 3, empty, !hi"],
      ["only in memory", "all: op 2, hi, in memory, no reply yet"],
      ["reaches the disk", "all: hi, on disk, committed, !in memory, reply.*, no reply yet"],
      ["C0 has its ack", `C0: ${ACKED}; R0: on disk, committed`],
      ["“hi” is still on its disk", "R0: crashed, hi, on disk"],
    ],
    copies: [
      ["a copy of “hi” to R1 and to R2", "painted: hi; all: filter|drops Prepares?; R1: no “hi”; R2: no “hi”"],
      ["R0 and R2 have theirs in memory", "R0: in memory; R2: in memory; R1: no “hi”"],
      ["R0 counts its own ack", "R0: on disk; R2: on disk; painted: ack; all: 1 of 2 acks"],
      ["so R0 commits it", "R0: committed; all: stored “hi”; C0: .*pending"],
      ["although R1 never got “hi”", `C0: ${ACKED}; R1: no “hi”`],
    ],
    overlap: [
      ["R2 has “hi”, and R1 does not", `R0: crashed; R2: hi; R1: no “hi”; C0: ${ACKED}`],
      ["vote for a view change", "painted: vote; R1: view 0; R2: view 0"],
      ["R2 reports its log to R1", "painted: log report; R1: next primary"],
      ["R2 is in both quorums", "all: stored “hi”, reported to R1; R1: no “hi”, not fetched"],
      ["fetches “hi” from it", "painted: hi; R1: not fetched"],
      ["R1 is the primary of view 1", "R1: primary, view 1, hi, committed; R2: hi"],
    ],
    split: [
      ["cuts R0 off", "all: no quorum, has quorum; R0: primary.*"],
      ["a commit takes 2 replicas", "R0: pear, lime; all: !committed, has 1. needs 2 to commit"],
      ["R0 still acts as primary", "R0: stale primary.*; R1: primary.*, view 1|primary v1"],
      ["R1 commits “plum” as op 7", `R0: pear, !plum; R2: plum; all: committed; C2: ${ACKED}; C0: retrying.*`],
    ],
    choose: [
      ["Which do you keep?", "R2: you, plum; R0: pear, lime; R1: crashed; all: log report.*"],
      ["R0 truncates “pear” and “lime”", "R0: plum, pear, lime, truncated; R2: plum, primary", answer("Keep mine")],
      ["C2 reads “plum” back", "C2: read. “plum”; all: !.*lost"],
      ["You truncate “plum”", `R2: pear, lime, lost; C2: ${ACKED}, but lost`, answer("R0’s")],
      ["“plum” is gone", "C2: “plum” missing"],
    ],
    cost: [
      ["The outage lasts as long as the timeout", "all: .*timeout of 3 s.*, .*longest wait is 3\\.\\d+ s., !down; R0: crashed; R1: .*view 1"],
      ["Drag it to see another", "all: .*timeout of 1 s.*, .*longest wait is 1\\.\\d+ s.; R0: crashed", slide("Home")],
      ["Drag it to see another", "all: .*timeout of 6 s.*, .*longest wait is 6\\.\\d+ s.; R0: crashed", slide("End")],
    ],
  },
  "simulation.html": {
    twice: [
      ["seed 211 crashes R1, and seed 2 crashes R0", "all: Seed 211, Seed 2, different hash .*; R0: crashed; R1: crashed"],
      ["the hash all repeat", "all: Seed 211 again, hash aea671b6, same hash aea671b6; R0: !crashed; R1: crashed"],
      ["The two runs stay the same", "all: hash 3f0092b1, same hash 3f0092b1"],
    ],
    crashes: [
      ["one crash while op 2 is stored", "all: 54 crashes. all recovered, kill -9, power cut. the write is, lost, kept, torn; R1: writing op 2 prepare"],
      ["In 15 of the 54", "all: 54 crashes. 15 failed", (page) => page.getByLabel("Plant a bug: ack before fsync").check()],
    ],
    ticks: [["is due in tick 22", "all: tick, 20, 22, Request, Prepare, PrepareOk, Reply, !.*\\d m?s.*; R0: .*commits “hi”"]],
    "partition-length": [
      ["to 6.9 s", "all: .*Partition of 4.2 s.*, .*longest wait is 6\\.9\\d? s., .*: no view change.*"],
      ["falls to 5.1 s", "all: .*Partition of 10 s.*, .*longest wait is 5\\.1\\d? s., .*: 1 view change.*; R1: .*view 1", slide("End")],
    ],
    order: [
      ["Two tasks are ready", "all: R0 pump, stores “pear” in g1, disk result, ready, holds .*lock.*, !running"],
      ["finishes, and unlocks g1", "all: finished, in poll 2, disk result ×2|2 messages, !holds .*, !fails", answer("Finish storing")],
      ["runs next", "all: disk result, .*commits op 3, !fails"],
      ["R0 halts", "all: fails, R0 halts, dropped", answer("Delete g1")],
    ],
    await: [
      ["awaits the write", "all: stores “hi”, awaits write"],
      ["awaits its fsync", "all: awaits fsync"],
      ["Both its tasks are dropped", "all: dropped, R0 is down, was awaiting fsync, !asleep"],
    ],
    wakeup: [
      ["Pump 0 is asleep", "all: R0 pump 0, R0 pump 1, Request, asleep, ready"],
      ["wakes pump 0", "all: forwards it to pump 0, ready, !asleep"],
      ["a second request", "all: Request, asleep, ready, !stuck in inbox"],
      ["does not wake pump 0", "all: running, asleep, !ready"],
      ["the run fails in tick 83", "all: stuck in inbox, asleep, !ready"],
    ],
    search: [
      ["many of the 120 seeds fail", "all: [3-9]\\d of 120 clusters lost an acknowledged write."],
      ["In seed 17, the first square", "all: .*write.*acknowledged.*lost, .*cut off.*|R0 cut from.*", slide("Home")],
    ],
    lost: [["while only R0 has a copy", "all: .*“fig”.*lost.*, .*M25.*, .*I4.*, fig, committed, no copy"]],
    rule: [],
    iggy: [
      ["have executed none", "R0: you, lime, missing, 0( executed)?; R1: fig, 6( executed)?"],
      ["You fetch ops 5 and 6", "all: .*5–6.*; R0: missing, fig, 0( executed)?", answer("missing")],
      ["you execute all six", "R0: kiwi, fig, 6( executed)?"],
      ["You fetch ops 1 to 4", "all: .*sent once; R0: .* op 1, missing, header, 0( executed)?", answer("unexecuted")],
      ["ask for ops 1 to 4 again", "all: .*sent 6 times.*; R0: .* op 1, never sent, 0( executed)?"],
    ],
  },
};

const sourceOf = (name) => readFile(new URL(`../../article/${name}`, import.meta.url), "utf8");

/** Some figures first run a search of many seeds. */
const FIGURE_TIMEOUT_MS = 90_000;

async function show(page, id) {
  await page.locator(`#${id}`).evaluate((it) => it.scrollIntoView({ block: "center" }));
  await page.locator(`#${id} iframe:not(.loading)`).waitFor({ timeout: FIGURE_TIMEOUT_MS });
}

/** A picture may still be on its way, so this waits until the claims hold. */
async function check(page, id, claims) {
  const figure = frameOf(page, `#${id}`).locator("html");
  const wrong = async () => falseClaims(await figure.evaluate(drawnWords), claims);
  const message = `${id} at ${page.viewportSize().width} px`;
  await expect.poll(wrong, { message, timeout: FIGURE_TIMEOUT_MS, intervals: [100] }).toEqual([]);
}

for (const name of ARTICLES) {
  sweep(`${name}: every figure draws what its words say, and none moves the text`, async () => {
    const html = await sourceOf(name);
    const { page, close } = await site.open({ viewport: SCREENS[0], reducedMotion: "reduce" });
    await page.addInitScript(rememberPaintedWords);
    await page.goto(site.url + name);
    const size = () => page.evaluate(() => [document.documentElement.scrollWidth, document.documentElement.scrollHeight]);
    const [, height] = await size();
    for (const { attributes, run } of figuresIn(html)) {
      const { id } = attributes;
      const sentences = run.match(/(?<=^## )(?!If chosen:).*/gm) ?? [];
      if (sentences.length > 0) assert.equal(CLAIMS[name][id].length, sentences.length, id);
      for (const [index, [words, claims, press = nextStep]] of CLAIMS[name][id].entries()) {
        assert.ok((sentences[index] ?? html.replace(/\s+/g, " ")).includes(words), `${id} no longer says: ${words}`);
        await (index === 0 ? show : press)(page, id);
        if (sentences.length > 0) await frameOf(page, `#${id}`).getByText(sentences[index]).waitFor();
        // Each step starts at the width at which the last ended.
        for (const viewport of page.viewportSize().width === 390 ? SCREENS : SCREENS.toReversed()) {
          if (viewport.width !== page.viewportSize().width) {
            await page.setViewportSize(viewport);
            await show(page, id);
          }
          await passFrames(page, 2);
          await check(page, id, claims);
        }
      }
    }
    await page.setViewportSize(SCREENS[0]);
    const finalSize = await size();
    assert.deepEqual(finalSize, [390, height]);
    await close();
  });
}

test("a figure is on each article's first screen, and every step has a picture without scripts and in print", async () => {
  for (const javaScriptEnabled of [true, false]) {
    const { page, close } = await site.open({ viewport: SCREENS[0], javaScriptEnabled });
    for (const name of ARTICLES) {
      const figures = figuresIn(await sourceOf(name));
      await page.goto(site.url + name);
      const first = page.locator(javaScriptEnabled ? "vsr-playground" : "img").first();
      await eventually(async () => {
        const { y, height } = await first.boundingBox();
        assert.ok(y + height <= SCREENS[0].height, `the first figure of ${name} ends at ${y + height}`);
      });
      if (javaScriptEnabled) await page.emulateMedia({ media: "print" });
      const texts = figures.flatMap(({ attributes, sentences }) => (sentences.length > 0 ? sentences : attributes.caption));
      const images = page.locator(".storyboard img:visible");
      await poll(() => images.evaluateAll((all) => all.map(({ alt }) => alt)), name).toEqual(texts);
      await expect(page.locator("vsr-playground:visible, input:visible")).toHaveCount(0);
      await page.emulateMedia({ media: null });
    }
    await close();
  }
});

test("the reader crashes the first figure's servers by touch, and it is as they left it when they scroll back", async () => {
  const { page, close } = await site.open({ viewport: SCREENS[0], hasTouch: true });
  await page.goto(`${site.url}sample-post.html`);
  const figure = frameOf(page, "#crash");
  await figure.getByText("Now press a server").waitFor();
  for (const [id, outcome] of ["R1 is the primary, and “hi” is safe", "Too few are left"].entries()) {
    await replica(figure, id, "primary").tap();
    await replica(figure, id, "crashed").waitFor();
    await expect(figure.locator("vsr-details")).toHaveCount(0);
    await figure.getByText(outcome).waitFor({ timeout: 60_000 });
  }
  await replica(figure, 0).tap();
  await figure.getByText("is the primary, and “hi” is safe").waitFor({ timeout: 60_000 });
  const frame = await page.locator("#crash iframe").elementHandle();
  await show(page, "split");
  await poll(() => frame.evaluate((it) => it.isConnected)).toBe(true);
  await close();
});

test("a playing figure waits at its decision, and the keyboard plays one answer after the other", async () => {
  const { page, close } = await site.open({ viewport: SCREENS[0], reducedMotion: "no-preference" });
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await page.goto(`${site.url}simulation.html#order`);
  await show(page, "order");
  const figure = frameOf(page, "#order");
  await figure.getByRole("button", { name: "Play", exact: true }).waitFor();
  await figure.getByRole("button", { name: "Delete g1" }).waitFor();
  await expect(figure.getByRole("button", { pressed: true })).toHaveCount(0);
  await figure.getByRole("button", { name: "Delete g1" }).press("Enter");
  await check(page, "order", "all: R0 halts");
  await figure.getByRole("button", { name: "Delete g1", pressed: true }).and(figure.locator(":focus")).waitFor();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Space");
  await check(page, "order", "all: in poll 2, !R0 halts");
  assert.ok(!requests.some((url) => url.includes("story-wasm")));
  await close();
});
