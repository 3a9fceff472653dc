/**
 * Time travel: stepping by event, scrubbing, branches. Wherever the page stands, its hash is that of a fresh replay of its
 * link in an engine that never went back. It must never compare the page with itself alone.
 */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../test/soak.mjs";
import { openSite } from "./harness.mjs";
import { engine, Person, QUICK, replayer } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
/** @type {(link: string) => string} */
let replay;
before(async () => {
  site = await openSite();
  replay = await replayer();
});
after(() => site?.close());

const LONG = `v=1&seed=11&replicas=5&clients=3&faults=heavy&crash=0.003&restart=0.02&${QUICK.replace(/load=[^&]*|delay[^&]*/g, "").replace(/&+/g, "&").replace(/^&/, "")}&load=0.1&at=3000`;

/** @param {Person} person */
async function isAsReplayed(person) {
  const place = await person.place();
  assert.equal(place.hash, replay(place.link), `the hash at tick ${place.tick}`);
  return place;
}

/**
 * @param {string} link
 * @returns {string} the place it names
 */
function placeOf(link) {
  return /at=([^&]*)/.exec(link)?.[1] ?? "";
}

/**
 * Presses on the timeline's axis, where no mark takes the press.
 * @param {Person} person
 * @param {number} part of its width
 */
async function scrub(person, part) {
  const { tick } = await person.place();
  const box = await person.timeline.boundingBox();
  assert.ok(box);
  await person.timeline.click({ position: { x: Math.round(box.width * part), y: box.height - 25 } });
  await person.page.waitForFunction((before) => {
    const app = /** @type {any} */ (document.querySelector("vsr-app"));
    return app.tick !== before && !app.isSeeking;
  }, tick);
}

test("one request, step by step: Request, Prepare, PrepareOk, Reply", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&load=0&act=1.warm.1&at=102");
  assert.match(await person.write(), /\.send\.c0\.hello$/);
  await person.listEvents("replication", "packets");
  /** @type {string[]} */
  const seen = [];
  for (let step = 0; step < 40 && !seen.some((text) => /got the reply to request #2/.test(text)); step += 1) {
    const { link } = await person.place();
    await person.button("Step one event").click();
    await person.elsewhere(link);
    const rows = await person.log.getByRole("button").evaluateAll((buttons) => buttons.map((row) => row.getAttribute("title") ?? ""));
    for (const row of rows) if (!seen.includes(row)) seen.push(row);
    if (step % 6 === 0) await isAsReplayed(person);
  }
  const order = [
    /^Client 0 sent to R0: Request #2/,
    /^Replica 0 received from C0: Request #2/,
    /^Replica 0 sent to R[12]: Prepare for op 3/,
    /^Replica [12] received from R0: Prepare for op 3/,
    /^Replica [12] sent to R0: PrepareOk for op 3/,
    /^Replica 0 received from R[12]: PrepareOk for op 3/,
    /^Replica 0 committed op 3/,
    /^Replica 0 sent to C0: Reply for op 3/,
    /^Client 0 received from R0: Reply for op 3/,
    /^Client 0 got the reply to request #2/,
  ].map((pattern) => seen.findIndex((text) => pattern.test(text)));
  assert.ok(order.every((index, at) => index >= 0 && (at === 0 || index > (order[at - 1] ?? 0))), `${order}\n${seen.join("\n")}`);
  await person.close();
});

test("a step back undoes a step on, event by event", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&at=150`);
  /** @type {string[]} */
  const there = [];
  for (let step = 0; step < 12; step += 1) {
    const { link } = await person.place();
    there.push(placeOf(link));
    await person.button("Step one event").click();
    await person.elsewhere(link);
  }
  const back = [];
  for (let step = 0; step < 12; step += 1) {
    const { link } = await person.place();
    await person.button("One event back").click();
    await person.elsewhere(link);
    back.unshift(placeOf((await person.place()).link));
  }
  assert.deepEqual(back, there);
  await person.close();
});

test("a step back stops at every event, also at those that nothing is sent after", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&load=0&act=1.warm.1_101.write.c0&at=104");
  /** @type {string[]} */
  const there = [];
  for (let step = 0; step < 6; step += 1) {
    const { link } = await person.place();
    there.push(placeOf(link));
    await person.button("Step one event").click();
    await person.elsewhere(link);
  }
  const back = [];
  for (let step = 0; step < 6; step += 1) {
    const { link } = await person.place();
    await person.button("One event back").click();
    await person.elsewhere(link);
    back.unshift(placeOf((await person.place()).link));
  }
  assert.deepEqual(back.slice(1), there.slice(1));
  await person.close();
});

test("a row of the log leads to just after its event", async () => {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  await person.open("v=1&seed=7&load=0&act=1.warm.1_101.write.c0&at=108");
  await person.listEvents("replication");
  const row = person.log.getByRole("button", { name: /R\d appended op 3 to its log$/ }).last();
  const { link } = await person.place();
  await row.click();
  await person.button("Go to this event").click();
  await person.elsewhere(link);
  for (const id of [0, 1, 2]) await person.logOf(id, "op 2 of [^;]*committed; op 3 of [^;]*(in memory|on disk)$").waitFor();
  await row.waitFor();
  await isAsReplayed(person);
  await person.close();
});

sweep("scrubbing back and forth lands on the same hash at the same tick", async () => {
  const person = await Person.shared(site);
  await person.open(LONG);
  const end = await isAsReplayed(person);
  /** @type {Map<number, string>} */
  const seen = new Map([[end.tick, end.hash]]);
  const look = async () => {
    const { tick, hash } = await isAsReplayed(person);
    assert.equal(seen.get(tick) ?? hash, hash, `the hash at tick ${tick} is another than before`);
    seen.set(tick, hash);
  };
  for (const part of sized([0.5, 0.1, 0.5], [0.5, 0.1, 0.9, 0.5, 0.33, 0.1, 0.9])) {
    await scrub(person, part);
    await look();
  }
  await person.timeline.focus();
  for (const key of ["ArrowLeft", "ArrowLeft", "ArrowRight", "ArrowRight", "PageDown", "PageUp", "Home", "End", "PageDown", "Home"]) {
    const { tick } = await person.place();
    await person.page.keyboard.press(key);
    await person.page.waitForFunction((before) => {
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      return app.tick !== before && !app.isSeeking;
    }, tick);
    await look();
  }
  await person.button("Return to live").click();
  await person.at(end.tick);
  await look();
  assert.equal(await person.button("Return to live").count(), 0);
  await person.close();
});

sweep("where the hand stops that scrubs, the tables stop, too", async () => {
  const person = await Person.shared(site);
  await person.open(LONG);
  const box = await person.timeline.boundingBox();
  assert.ok(box);
  const { mouse } = person.page;
  const y = box.y + box.height / 2;
  await mouse.move(box.x + box.width * 0.9, y);
  await mouse.down();
  await mouse.move(box.x + box.width * 0.2, y, { steps: sized(10, 30) });
  await mouse.up();
  await mouse.move(0, 0);
  await person.stands();
  const { link, tick } = await person.place();
  assert.ok(tick < 1000, `tick ${tick}`);
  const fresh = await Person.calm(site);
  await fresh.open(link);
  await fresh.view("Logs");
  const text = await fresh.logsDrawing.textContent();
  await fresh.close();
  await person.view("Logs");
  await person.page.waitForFunction(({ table, text }) => table?.textContent === text, { table: await person.logsDrawing.elementHandle(), text });
  await person.close();
});

test("the timeline of an opened link is painted with every view that led", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&act=300.crash.0_500.restart.0_600.crash.1&at=900`);
  const labels = await person.timeline.getByText(/^(primary, )?view \d+$/).allTextContents();
  assert.deepEqual(labels.map((label) => label.replace("primary, ", "")), ["view 0", "view 1", "view 2"]);
  const before = await person.timeline.innerHTML();
  await person.page.keyboard.press("Home");
  await person.at(0);
  await person.page.keyboard.press("End");
  await person.at(900);
  assert.equal(await person.timeline.innerHTML(), before, "going there again paints nothing else");
  await person.close();
});

test("acting in the past starts a branch, and the old future keeps its hash", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&act=300.crash.0&at=500`);
  const old = await isAsReplayed(person);
  await scrub(person, 0.4);
  await person.button("Return to live").waitFor();
  const { tick } = await isAsReplayed(person);
  await person.replica(2).click();
  assert.equal(await person.acts(person.button("Crash replica 2")), `${tick + 1}.crash.2`);
  await person.replica(2, "crashed").waitFor();
  const rail = person.page.getByRole("group", { name: "Other branches" }).getByRole("button", { name: /^Go to branch/ });
  await rail.waitFor();
  assert.deepEqual((await isAsReplayed(person)).acts, [`${tick + 1}.crash.2`]);
  await person.seconds(2);
  await person.replica(0, "primary, view 0").waitFor();
  await isAsReplayed(person);

  await rail.click();
  await person.at(old.tick);
  const back = await isAsReplayed(person);
  assert.equal(back.hash, old.hash);
  assert.deepEqual(back.acts, ["300.crash.0"]);
  await person.replica(0, "crashed").waitFor();

  await rail.click();
  await person.at(tick + 201);
  await person.replica(2, "crashed").waitFor();
  await isAsReplayed(person);
  await person.close();
});

test("undo goes back to before the act, redo forwards again", async () => {
  const person = await Person.shared(site);
  await person.open(`v=1&seed=7&${QUICK}&at=200`);
  await person.replica(0).click();
  await person.acts(person.button("Crash replica 0"));
  await person.seconds(1);
  const crashed = await isAsReplayed(person);
  await person.button("Undo: crash R0").click();
  await person.at(200);
  assert.deepEqual((await isAsReplayed(person)).acts, []);
  await person.replica(0, "primary").waitFor();
  await person.button("Redo").click();
  await person.at(crashed.tick);
  assert.equal((await isAsReplayed(person)).hash, crashed.hash);
  await person.close();
});

test("images of the memory, restored in any order, say the same as when they were taken", async () => {
  const { memory, Playground } = await engine("images");
  const run = new Playground(`v=1&seed=7&${QUICK}`);
  const image = () => new Uint8Array(memory.buffer).slice();
  const restore = (/** @type {Uint8Array} */ bytes) => new Uint8Array(memory.buffer).set(bytes);
  const look = () => JSON.stringify([run.frame(), run.events(0, 1000), run.verdict(), [...run.packets()]]);
  const first = image();
  const start = look();
  run.advance_ticks(30);
  const early = image();
  run.act("crash.2");
  run.advance_ticks(1);
  const crashed = image();
  const withCrash = look();
  restore(early);
  run.act("cut.0-12");
  run.advance_ticks(60);
  const withCut = look();
  const cut = image();
  for (const [bytes, said] of /** @type {const} */ ([[crashed, withCrash], [first, start], [cut, withCut], [crashed, withCrash]])) {
    restore(bytes);
    assert.equal(look(), said);
  }
});

sweep("from every checkpoint, going on and acting gives what a fresh replay gives", async () => {
  const person = await Person.shared(site);
  await person.open(LONG.replace("at=3000", "at=20000"));
  const end = await isAsReplayed(person);
  const all = await person.checkpoints();
  assert.ok(all.length >= 4, `checkpoints at ${all}`);
  await person.timelineMenu("Whole run");
  const width = (await person.timeline.boundingBox())?.width ?? 0;
  assert.ok(width > 0);
  const ticksPerPixel = end.tick / width;
  // A click can be a pixel off, so it needs a wide gap. Gaps are narrower on a slow machine.
  const gaps = all.map((checkpoint, index) => [checkpoint, all[index + 1] ?? end.tick]).filter(([from, to]) => to - from >= 5 * ticksPerPixel);
  assert.ok(gaps.length >= 3, `${gaps.length} wide gaps between the checkpoints at ${all}`);
  // Each one costs three replays from the start.
  for (const [checkpoint, next] of gaps.filter((_, index) => index % Math.ceil(gaps.length / sized(1, 8)) === 0)) {
    await scrub(person, (checkpoint + (next - checkpoint) * 0.5) / end.tick);
    const { tick } = await isAsReplayed(person);
    assert.ok(tick >= checkpoint && tick < next, `tick ${tick} is between ${checkpoint} and ${next}`);
    await person.write();
    await person.at(tick + 1);
    await isAsReplayed(person);
    await person.seconds(1);
    await isAsReplayed(person);
    await person.panel("Runs and branches");
    await person.button(/^seed 11, no actions/).click();
    await person.at(end.tick);
    assert.equal((await isAsReplayed(person)).hash, end.hash);
  }
  await person.close();
});

test("a link shows the place that it names, and nothing before", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    /** @type {Set<string>} */
    const seen = new Set();
    const look = () => {
      requestAnimationFrame(look);
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      const page = document.querySelector("vsr-page")?.shadowRoot?.querySelector("vsr-free-play")?.shadowRoot;
      const where = page?.querySelector("vsr-playback")?.shadowRoot?.querySelector(".clock")?.textContent;
      if (app?.runHash) seen.add(String(app.tick));
      if (where) seen.add(String(Math.round(100 * Number.parseFloat(where))));
    };
    requestAnimationFrame(look);
    Object.assign(window, { seen });
  });
  await person.open(LONG);
  const seen = () => person.page.evaluate(() => [.../** @type {any} */ (window).seen]);
  assert.deepEqual(await seen(), ["3000"]);
  await person.page.evaluate((hash) => {
    location.hash = hash;
  }, LONG.replace("seed=11", "seed=12").replace("at=3000", "at=2000"));
  await person.at(2000);
  assert.deepEqual(await seen(), ["3000", "2000"]);
  await isAsReplayed(person);
  await person.close();
});

test("a way that would take hours can be ended, and the tick reached is kept", async () => {
  const person = await Person.calm(site);
  const far = `v=1&seed=7&${QUICK}&at=1000000000`;
  await person.page.goto(`${site.url}#${far}`);
  const stop = person.button("Stop here");
  await person.page.getByRole("heading", { name: /^Replaying to tick 1.000.000.000$/ }).waitFor();
  assert.equal(await person.page.getByRole("slider", { name: "Timeline" }).count(), 0, "nothing is shown yet");
  await stop.click();
  await person.stands();
  const { tick } = await isAsReplayed(person);
  assert.ok(tick > 0 && tick < 1_000_000_000, `stands at tick ${tick}`);
  assert.equal(await stop.count(), 0);
  assert.match(await person.write(), new RegExp(`^${tick + 1}\\.send`));

  await person.page.evaluate((hash) => {
    location.hash = hash;
  }, far.replace("seed=7", "seed=8"));
  await stop.waitFor();
  await stop.press("Enter");
  await person.stands();
  assert.match((await person.place()).link, /seed=8&/);
  await isAsReplayed(person);
  await person.close();
});

test("who scrolls up the log reads on where it began, and what was in sight stays there", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=211&clients=8&load=1&at=3000");
  await person.listEvents();
  /** @returns {Promise<number>} the tick of the highest row in sight */
  const highest = () =>
    person.log.evaluate((log) => {
      const { top } = log.getBoundingClientRect();
      const rows = [...log.querySelectorAll("button")].filter((row) => row.getBoundingClientRect().top >= top);
      return Math.round(100 * Number.parseFloat(rows[0]?.querySelector(".t")?.textContent ?? ""));
    });
  let tick = 3000;
  while (tick > 2000) {
    await person.log.evaluate((log) => log.scrollTo({ top: 30 }));
    await person.page.waitForFunction((log) => (log?.scrollTop ?? 0) > 1000, await person.log.elementHandle());
    const before = tick;
    tick = await highest();
    assert.ok(tick < before && tick > before - 300, `from ${before} to ${tick}`);
  }
  await person.close();
});

test("earlier rows load after a scroll to the top in the same frame as the log's jump to its end", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    const { get, set } = Object.getOwnPropertyDescriptor(Element.prototype, "scrollTop");
    Object.defineProperty(Element.prototype, "scrollTop", {
      get,
      set(top) {
        const isFirstJump = this.ariaLabel === "Event log" && top > 2000 && !window.heightAtJump;
        if (isFirstJump) window.heightAtJump = this.scrollHeight;
        set.call(this, isFirstJump ? get.call(this) + 30 : top);
      },
    });
  });
  await person.open("v=1&seed=211&clients=8&load=1&at=3000", "?panels=events");
  await person.page.waitForFunction((log) => log.scrollHeight > window.heightAtJump, await person.log.elementHandle());
  await person.close();
});

test("a phone keeps fewer checkpoints than a desktop", async () => {
  for (const [options, mebibytes] of /** @type {const} */ ([[{}, 192], [{ viewport: { width: 844, height: 390 }, hasTouch: true, isMobile: true }, 16]])) {
    const person = await Person.calm(site, options);
    await person.page.addInitScript(() => Object.defineProperty(navigator, "deviceMemory", { value: 8 }));
    await person.open("v=1&at=10");
    assert.equal(await person.page.locator("vsr-app").evaluate((app) => /** @type {any} */ (app).footprint.budget), mebibytes << 20);
    await person.close();
  }
});

test("text cannot be selected while the timeline is dragged, and can again afterwards", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&at=100");
  const selection = () => page.evaluate(() => getComputedStyle(document.documentElement).userSelect);
  await person.timeline.hover();
  await page.mouse.down();
  await page.mouse.move(300, 200, { steps: 2 });
  assert.equal(await selection(), "none");
  await page.mouse.up();
  assert.equal(await selection(), "auto");
  await person.close();
});
