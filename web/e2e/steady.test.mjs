/**
 * What stands still and stays in sight: the stage on a phone, the evidence of a violation, a mark in a long run, a branch
 * longer than the shown one. It must never judge by a picture.
 */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../test/soak.mjs";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const PHONE = { width: 390, height: 844 };
/** The new view starts without a committed op, and no card narrates it. */
const LOSES = "v=1&story=unheard&mutations=M71";

/**
 * @param {import("playwright-core").Locator} what
 * @returns {Promise<{ x: number, y: number, width: number, height: number }>}
 */
function boxOf(what) {
  return eventually(async () => {
    const box = await what.boundingBox();
    assert.ok(box !== null);
    return box;
  });
}

/** The shared page, at another size. @param {{ width: number, height: number }} viewport */
async function sharedAt(viewport) {
  const person = await Person.shared(site);
  await person.page.setViewportSize(viewport);
  return person;
}

/**
 * @param {{ x: number, y: number, width: number, height: number }} a
 * @param {{ x: number, y: number, width: number, height: number }} b
 */
function isApart(a, b) {
  return a.x + a.width <= b.x || b.x + b.width <= a.x || a.y + a.height <= b.y || b.y + b.height <= a.y;
}

test("on a phone the stage stands still while the opening goes on", async () => {
  const person = await Person.clocked(site, { viewport: PHONE });
  const { page } = person;
  await person.open("");
  const stage = page.locator("vsr-stage");
  const card = page.getByRole("article", { name: "Story" });
  await card.waitFor();
  // The page is set anew once, when its type has come.
  await page.clock.runFor(200);
  await page.waitForFunction(() => document.fonts.size > 0);
  const before = await boxOf(stage);
  const titles = new Set();
  for (let ms = 0; ms < 60_000; ms += 1000) {
    await page.clock.runFor(1000);
    titles.add((await card.getByRole("heading").allInnerTexts()).join());
    const now = await boxOf(stage);
    assert.deepEqual(now, before, `at ${ms} ms: ${[...titles].at(-1)}`);
  }
  assert.ok(titles.size >= 3, [...titles].join());
  await person.close();
});

test("a row that has room for all, once the page's type has come, points to no more", async () => {
  const person = await Person.calm(site, { viewport: PHONE });
  const { page } = person;
  /** @type {() => void} */
  let letCome = () => {};
  /** @type {Promise<void>} */
  const isOpen = new Promise((resolve) => (letCome = resolve));
  await page.route("**/fonts/*", (route) => isOpen.then(() => route.continue()));
  await page.goto(`${site.url}#v=1`);
  await person.stands();
  await person.timelineMenu("Metadata group");
  await page.locator("vsr-groups vsr-strip").waitFor();
  letCome();
  await page.waitForFunction(() => document.fonts.size > 0);
  await page.locator("vsr-groups vsr-strip .right").waitFor({ state: "detached" });
  await person.close();
});

sweep("nothing lies on the cells that prove a violation, and it is told in one line", async () => {
  for (const viewport of [PHONE, { width: 1280, height: 720 }, { width: 1440, height: 900 }].slice(0, sized(1, undefined))) {
    const person = await sharedAt(viewport);
    const { page } = person;
    await person.open(`${LOSES}&at=560`, viewport === PHONE ? "" : "?speed=0.5");
    await person.button("Play").click();
    await person.replica(1, ".*involved in a violation").waitFor();
    await person.button("Play").waitFor();
    if (viewport !== PHONE) await expect(person.button("Course")).toBeVisible();
    const line = page.getByRole("button", { name: /^Violated at / });
    await line.waitFor();
    // A retry would wait until the notices had timed out.
    await person.idle();
    const notices = await Promise.all((await page.locator("vsr-notices .notice").all()).map(boxOf));
    await eventually(async () => {
      const told = [await boxOf(line), ...notices];
      const evidence = [person.logOf(1, "violates an invariant"), person.replica(0), person.replica(1), person.replica(2)];
      for (const [index, each] of evidence.entries()) {
        const box = await boxOf(each);
        for (const other of told) assert.ok(isApart(box, other), `${viewport.width}: ${index} at ${JSON.stringify([box, other])}`);
      }
    });
    await line.click();
    const violations = page.getByRole("list", { name: "Violations" }).getByRole("listitem");
    await violations.first().waitFor();
    await eventually(async () => {
      const said = await violations.getByRole("heading").allInnerTexts();
      const properties = said.map((text) => /\bI\d+\b/.exec(text)?.[0]);
      assert.equal(new Set(properties).size, said.length, said.join());
    });
    await person.close();
  }
});

test("on a phone a violation is found in 100,000 ticks, and one press leads to it", async () => {
  const person = await sharedAt(PHONE);
  const { page } = person;
  page.setDefaultTimeout(60_000);
  await person.open(`${LOSES}&at=100000`);
  const mark = page.locator("vsr-run-bar .bad").first();
  await mark.waitFor();
  const { x, y, width, height } = await eventually(async () => {
    const box = await boxOf(mark);
    assert.ok(box.width >= 10, `${box.width} pixels`);
    assert.ok(box.x >= 0 && box.x + box.width <= PHONE.width);
    return box;
  });
  await page.mouse.click(x + width / 2, y + height / 2);
  await person.replica(1, ".*involved in a violation").waitFor();
  await eventually(async () => {
    const { tick } = await person.place();
    assert.ok(tick > 500 && tick < 700, `tick ${tick}`);
  });
  await person.close();
});

test("on a phone and on a wide page, a link is seen to be verified, and the longer of two branches and its name are whole", async () => {
  for (const viewport of [PHONE, { width: 1280, height: 720 }]) {
    const person = await sharedAt(viewport);
    const { page } = person;
    // With the same seed, the page would return to the last run and its branches.
    await person.open(`v=1&seed=${viewport.width}&${QUICK}&at=500`);
    // The page's own link has the hash.
    await person.visit((await person.place()).link);
    const verified = page.getByText("verified", { exact: true });
    await verified.waitFor();
    await eventually(async () => {
      const { x, width } = await boxOf(verified);
      assert.ok(x >= 0 && x + width <= viewport.width);
    });

    await person.seconds(-2);
    await page.keyboard.press("3");
    await person.acts(person.button("Crash replica 2"));
    await person.openTimeline();
    const rail = page.getByRole("group", { name: "Other branches" }).getByRole("button", { name: /^Go to branch/ });
    const name = rail.getByText(/to 5\.00 s$/);
    await name.waitFor();
    await eventually(async () => {
      const all = await boxOf(rail);
      const text = await boxOf(name);
      assert.ok(text.x >= all.x && text.x + text.width <= all.x + all.width + 1, JSON.stringify([text, all]));
      const thread = await boxOf(rail.locator(".thread"));
      const hand = await boxOf(page.locator("vsr-timeline .hand"));
      const part = (hand.x - all.x) / all.width;
      assert.ok(Math.abs(part - 301 / 500) < 0.03, `the shown one ends at ${part}`);
      assert.ok(thread.x + thread.width > all.x + all.width - 6, "the other goes on to its end");
    });
    await person.close();
  }
});

test("with four clients and heavy faults the line above the stage speaks of stalls, and does not flash", async () => {
  const person = await Person.clocked(site);
  const { page } = person;
  // Free play has a headline in place of the question.
  await person.open("v=1&seed=8&clients=4&faults=heavy&load=0.2", "?present=1&speed=0.5");
  const line = page.getByText("Why is nothing committing?");
  let begun = 0;
  let stalls = 0;
  let spoke = false;
  for (let ms = 0; ms < 12_000; ms += 100) {
    await page.clock.runFor(100);
    const speaks = (await line.count()) > 0;
    begun += speaks && !spoke ? 1 : 0;
    stalls += speaks ? 1 : 0;
    spoke = speaks;
  }
  const { tick } = await person.place();
  assert.ok(tick > 600, `tick ${tick}`);
  assert.ok(begun >= 1 && begun <= 2 && stalls >= 3 * begun, `begun ${begun} times, seen in ${stalls} of 120 looks`);
  await person.close();
});

test("a long narration is shown whole, in a box as high as a short one's", async () => {
  const person = await Person.calm(site);
  const measure = async () => {
    const heights = [];
    for (const [width, height] of [[1280, 720], [900, 700], [844, 390], [360, 640]]) {
      await person.page.setViewportSize({ width, height });
      await person.page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
      const texts = person.page.locator("vsr-narration .text, vsr-narration .line:empty");
      const hiddenPixels = () => texts.evaluate((text) => text.scrollHeight - text.clientHeight);
      await poll(hiddenPixels, `hidden text at ${width} px`).toBeLessThanOrEqual(3);
      heights.push((await boxOf(person.page.locator("vsr-narration"))).height);
    }
    return heights;
  };
  await person.open("v=1&replicas=5&act=100.crash.0_100.pause.4_100.fill.1_100.slow.2.20_100.delay.1to2.20_100.mute.3-2&at=420");
  await person.page.getByText(/The next view change begins in/).waitFor();
  // In a small window, What happened would take the narration's place.
  await person.page.getByRole("tab", { name: "Try this" }).click();
  const long = await measure();
  await person.timeline.press("Home");
  await person.at(0);
  await expect(person.page.getByText(/The next view change begins in/)).toHaveCount(0);
  const short = await measure();
  assert.deepEqual(short, long);
  await person.close();
});

sweep("in a short window the cluster, narration and playback are visible and do not overlap", async () => {
  for (const viewport of [
    { width: 844, height: 390 },
    { width: 720, height: 420 },
    { width: 640, height: 360 },
  ].slice(sized(-1, 0))) {
    const person = await Person.calm(site, { viewport });
    for (const link of ["", `v=1&seed=7&${QUICK}&act=205.cut.0-12_230.cut.1-2&at=420`, `${LOSES}&at=600`]) {
      await person.visit(link);
      const line = person.page.locator(link === "" ? "vsr-card .words" : "vsr-narration .line").first();
      const parts = [person.replica(0), person.replica(1), person.replica(2), person.button("Play"), person.timeline.or(person.steps), line];
      await eventually(async () => {
        const boxes = await Promise.all(parts.map(boxOf));
        for (const [index, box] of boxes.entries()) {
          const where = `${viewport.width}×${viewport.height}, ${link}, ${index}: ${JSON.stringify(box)}`;
          assert.ok(box.x >= 0 && box.y >= 0 && box.x + box.width <= viewport.width && box.y + box.height <= viewport.height, where);
          for (const other of boxes.slice(Math.max(3, index + 1))) assert.ok(isApart(box, other), `${where} on ${JSON.stringify(other)}`);
        }
      });
    }
    await person.button("Play").click();
    await person.button("Pause").click();
    await person.close();
  }
});

test("at 400% zoom the page scrolls vertically to every control", async () => {
  const person = await Person.calm(site, { viewport: { width: 320, height: 240 } });
  await person.open("v=1&at=50");
  await poll(() => person.page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
  for (const name of ["Play", "Pause", "Timeline", "Timeline options", "As a list", "Close the panel", "Share"]) {
    await person.button(name).click();
  }
  await person.close();
});

sweep("header and toolbar controls are whole and apart at every width", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&story=opening&at=24");
  await page.waitForFunction(() => document.fonts.size > 0);
  const controls = page.locator("vsr-header, .toolbar, vsr-transport .bar, vsr-playback, .guided-tools, .guided-steps, vsr-card .row").locator("button:visible, a:visible, input:visible, select:visible");
  // With several clients and none of the visitor's own, the Send form is at its widest.
  const clients = "v=1&clients=3&load=0.2&at=300";
  for (const [height, isFree, link] of [[390, false], [900, false], [390, true], [900, true], [390, true, clients]]) {
    if (link) {
      await person.visit(link);
      await page.getByLabel("Send from").waitFor();
    }
    if (isFree) await person.freePlay();
    for (const width of sized([320, 667, 760, 1120], [320, 360, 390, 570, 600, 667, 700, 760, 821, 900, 960, 1000, 1040, 1120, 1140, 1260, 1440])) {
      await page.setViewportSize({ width, height });
      await page.evaluate(() => new Promise(requestAnimationFrame));
      await eventually(async () => {
        const boxes = await controls.evaluateAll((all) => all.map((each) => ({ ...each.getBoundingClientRect().toJSON(), name: each.textContent?.trim() })));
        assert.ok(boxes.length >= (isFree ? 11 : 10));
        for (const [index, box] of boxes.entries()) {
          assert.ok(box.left >= 0 && box.right <= width, `${width}×${height}: ${box.name} is cut off`);
          for (const other of boxes.slice(index + 1)) assert.ok(isApart(box, other), `${width}×${height}: ${box.name} overlaps ${other.name}`);
        }
      });
    }
  }
  await person.close();
});
