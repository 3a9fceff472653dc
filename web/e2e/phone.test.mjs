/** A phone, by real touch input: swipes only scroll, a story fits one screen, and nothing moves under the finger. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../test/soak.mjs";
import { dist } from "../tools/server.mjs";
import { builtInStories } from "../tools/story-files.mjs";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

const BEGINNER_STORIES = ["rescue", "from-raft", "m01", "a9", "a5", "a1", "a42", "a45", "a25"];
const PHONE = { width: 390, height: 844 };

let site, person, page, finger;
before(async () => {
  site = await openSite();
  person = await Person.calm(site, { viewport: PHONE, hasTouch: true, isMobile: true });
  page = person.page;
  finger = await page.context().newCDPSession(page);
  await person.open("v=1&at=1");
  await page.waitForFunction(() => document.fonts.size > 0);
});
after(async () => {
  await person?.close().finally(() => site.close());
});

/** Holds still before lifting, because a tap that follows a fling would only stop the scrolling. */
async function swipe(x, y, dx, dy) {
  // Fixed times, so that a slow machine does not turn the swipe into a long press.
  const start = Date.now() / 1000;
  for (const part of [0, 0.3, 0.6, 1]) {
    await finger.send("Input.dispatchTouchEvent", {
      type: part === 0 ? "touchStart" : "touchMove",
      touchPoints: [{ x: x + dx * part, y: y + dy * part }],
      timestamp: start + part / 10,
    });
  }
  await finger.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp: Date.now() / 1000 + 0.3 });
}

/** Swipes up and down, a little askew as fingers do, from a point given as a share of the target's width. */
async function assertSwipesChangeNothing(target, share = 0.5) {
  const state = async () => [await person.place(), await page.locator("input[type=range]").evaluateAll((all) => all.map(({ value }) => value))];
  await person.idle();
  const before = await state();
  for (const dy of [-110, 110]) {
    await target.scrollIntoViewIfNeeded();
    const { x, y, width, height } = await target.boundingBox();
    await swipe(x + width * share, y + height / 2, 12, dy);
  }
  await person.idle();
  const swiped = await state();
  assert.deepEqual(swiped, before, String(target));
}

const card = () => page.getByRole("article", { name: "Story" });

test("a vertical swipe changes no run, wherever it starts", async () => {
  await person.visit("v=1&story=a5&at=40");
  const stage = page.locator("vsr-stage");
  for (const target of [stage, person.replica(1), person.steps, person.logOf(1), card().locator(".words"), person.button("Crash")])
    await assertSwipesChangeNothing(target);

  await person.visit("v=1&seed=7&replicas=5&at=300");
  await assertSwipesChangeNothing(person.timeline);
  await person.openTimeline();
  await assertSwipesChangeNothing(person.speed, 0.9);
  await assertSwipesChangeNothing(person.timeline);
  await person.view("Logs");
  await assertSwipesChangeNothing(person.logs.getByRole("cell").first());
  await person.view("Cluster");
  await person.view("Messages");
  await assertSwipesChangeNothing(page.getByRole("listbox", { name: "Marks on the lanes" }));
  await person.view("Overview");
  // On a low screen, there is something to scroll to.
  const viewport = page.viewportSize();
  await page.setViewportSize({ ...viewport, height: 540 });
  await stage.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await stage.boundingBox();
  await swipe(x + 20, y + height / 2, width - 40, 0);
  await poll(() => person.place(), "a drag cuts only once Partition is armed").toMatchObject({ acts: [] });
  await swipe(x + width / 2, y + height - 10, 0, -150);
  await page.waitForFunction(([element, top]) => element.getBoundingClientRect().y < top, [await stage.elementHandle(), y]);
  await page.setViewportSize(viewport);
  await person.button("Clog").tap();
  await assertSwipesChangeNothing(person.replica(4));
  await person.button("Cancel").tap();

  await person.panel("Settings");
  await assertSwipesChangeNothing(person.button("More replicas"));
  await person.button("Close the panel").tap();

  const track = await person.timeline.boundingBox();
  await swipe(track.x + track.width * 0.7, track.y + 10, -track.width / 2, 5);
  await page.waitForFunction(() => document.querySelector("vsr-app").tick < 150);
  const { link } = await person.place();
  await person.button("Timeline").tap();
  await person.timeline.tap();
  await person.elsewhere(link);
});

test("arming a tool moves no replica", async () => {
  await person.visit("v=1&story=a9&at=40");
  const places = () => page.locator("vsr-stage .node").evaluateAll((nodes) => nodes.map((node) => node.getBoundingClientRect().toJSON()));
  await person.idle();
  const before = await places();
  assert.ok(before.length >= 5, `${before.length} nodes on the stage of five replicas`);
  for (const tool of ["Crash", "Clog", "Partition"]) {
    await person.button(tool).tap();
    await person.button("Cancel").waitFor();
    const armed = await places();
    assert.deepEqual(armed, before, tool);
  }
  await person.button("Cancel").tap();
});

/** Runs in the page. @returns the parts of the story's screen that are cut off, and where the card's buttons are */
function inspect() {
  const root = document.querySelector("vsr-page").shadowRoot.querySelector("vsr-guided").shadowRoot;
  const [stage, logs, card, transport] = ["stage", "logs", "card", "transport"].map((name) => root.querySelector(`vsr-${name}`));
  const work = root.querySelector(".guided-screen").getBoundingClientRect();
  const stack = card.shadowRoot.querySelector(".stack");
  const isWithin = (part, { top, bottom }) => part.getBoundingClientRect().top >= top - 1 && part.getBoundingClientRect().bottom <= bottom + 1;
  const faults = [stage, logs, stack, card.shadowRoot.querySelector(".row")].filter((part) => part && !isWithin(part, work)).map(({ localName }) => localName);
  if (!isWithin(transport, { top: 0, bottom: innerHeight })) faults.push("transport");
  for (const part of [logs?.shadowRoot.querySelector(".scroller"), stack])
    if (part && part.scrollHeight > part.clientHeight + 1) faults.push(`${part.localName} scrolls`);
  const drawn = [...stage.shadowRoot.querySelector(".log").ariaLabel.matchAll(/op (\d+)/g)].map(([, op]) => Number(op));
  const ops = logs ? [...logs.shadowRoot.querySelectorAll("[data-op]")].map(({ dataset }) => Number(dataset.op)) : drawn;
  for (const [, op] of stack.querySelector(".words").textContent.matchAll(/\bop (\d+)/gi))
    if (op < Math.max(...ops) && !ops.includes(Number(op))) faults.push(`op ${op}`);
  const { x, y } = card.shadowRoot.querySelector(".row").getBoundingClientRect();
  return { faults, places: [x, y, stage.getBoundingClientRect().height] };
}

test("the card of a liveness violation has room for the fault's chip and the history button", async () => {
  for (const link of ["story=a32&mutations=M37&at=3300", "story=m55&mutations=M55&at=3600"]) {
    await person.visit(`v=1&${link}`);
    await page.getByRole("button", { name: /show its history/ }).waitFor();
    await poll(() => page.evaluate(inspect), link).toMatchObject({ faults: [] });
  }
});

sweep("every card of the beginner stories shows the cluster, the logs and its text at once, and its buttons keep their place", async () => {
  const stories = await builtInStories(dist);
  for (const story of BEGINNER_STORIES.slice(0, sized(2, undefined))) {
    const told = stories.find(({ name }) => name === story);
    await person.visit(`v=1&story=${story}`);
    const onward = card().getByRole("button", { name: /^(Next|Show me|Skip ahead)$/ });
    await onward.waitFor();
    await person.idle();
    const { places } = await page.evaluate(inspect);
    const titles = new Set();
    for (let isLast = false; !isLast;) {
      await person.idle();
      isLast = (await onward.count()) === 0;
      const text = await card().locator(".words").innerText();
      const shown = [told, ...told.cards].find(({ title }) => text.startsWith(title));
      assert.ok(shown, `the last caption stays: ${text}`);
      titles.add(shown.title);
      const screen = await page.evaluate(inspect);
      assert.deepEqual(screen, { faults: [], places }, `${story}: ${text}`);
      if (!isLast && (await onward.count()) > 0) await page.touchscreen.tap(places[0] + 20, places[1] + 15);
    }
    assert.ok(titles.size >= 4, `${story}: ${[...titles]}`);
  }
});

/** Steps to the card with this title. */
async function goTo(title) {
  const heading = card().getByRole("heading", { name: title });
  const onward = card().getByRole("button", { name: /^(Next|Show me|Skip ahead)$/ });
  for (let presses = 0; (await heading.count()) === 0; presses += 1) {
    assert.ok(presses < 100, `no card is titled “${title}”`);
    await onward.or(heading).first().waitFor();
    await onward.evaluateAll(([button]) => button?.isConnected && button.click());
    await person.idle();
  }
}

/** The layout may take a few frames to settle, and may replace the element meanwhile. */
async function assertOnScreen(target) {
  const isHit = async (element) => {
    await new Promise(requestAnimationFrame);
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.isConnected && element.contains(element.getRootNode().elementFromPoint(x + width - 2, y + height - 2));
  };
  await poll(() => target.evaluate(isHit), `${target} is not on screen`).toBe(true);
}

test("what a card refers to is on its screen: a read's result, the group, timestamps, long notes and the executor", async () => {
  await person.visit("v=1&story=kill9");
  await goTo("An acknowledged write is lost");
  const read = page.getByTestId("read-back");
  await assertOnScreen(read);
  await expect(read).toHaveText(/: “first”$/, { useInnerText: true });

  await person.visit("v=1&story=a17");
  await goTo("The metadata primary goes silent");
  await assertOnScreen(page.getByRole("tab", { name: /^topic partition 1/, selected: true }).locator("small"));

  await person.visit("v=1&story=a44");
  await goTo("A primary with a correct clock");
  await assertOnScreen(person.logs.getByRole("cell", { name: "+1 h" }));
  const timestamps = person.logsDrawing.getByText(/^\+/);
  await poll(async () => (await timestamps.allTextContents()).slice(-3)).toEqual(["+1 µs", "+1 µs", "+1 h"]);

  await person.visit("v=1&story=halves");
  await goTo("The power fails");
  await assertOnScreen(person.logsDrawing.locator("text").last());

  await person.visit("v=1&story=tick");
  await page.getByRole("tab", { name: "Tasks" }).tap();
  await person.button("Next poll").waitFor();
  // A share URL without a view opens on its card's picture.
  await person.open("v=1&story=tick&at=61");
  await assertOnScreen(page.getByRole("img", { name: /^The phases of tick 61/ }));
});

test("a challenge's card leaves the whole cluster in view, and no card covers Find bugs", async () => {
  await person.visit("v=1&challenge=disruptive-backup");
  await person.idle();
  const before = await person.replica(0).boundingBox();
  await person.button("Hint").tap();
  await page.getByText("Hint 1 of").waitFor();
  const hinted = await person.replica(0).boundingBox();
  assert.deepEqual(hinted, before);
  await person.findBugs("Fuzz this run");
  await person.idle();
  await expect(page.locator("vsr-card")).toHaveCount(0);
});

test("the Legend button covers none of nine replicas on a small phone", async () => {
  let shown = 0;
  for (const [viewport, clients] of [
    [{ width: 360, height: 640 }, 1],
    [PHONE, 5],
  ]) {
    await page.setViewportSize(viewport);
    await person.visit(`v=1&seed=3&replicas=9&clients=${clients}&at=300`);
    await person.replica(8).waitFor();
    await person.idle();
    // Without a free corner, the button is hidden.
    if (!(await person.button("Legend").isVisible())) continue;
    shown += 1;
    await eventually(async () => {
      const legend = await person.button("Legend").boundingBox();
      for (const node of await person.button(/^(Replica|Client) \d, /).all()) {
        const { x, y, width, height } = await node.boundingBox();
        const across = Math.min(x + width, legend.x + legend.width) - Math.max(x, legend.x);
        const down = Math.min(y + height, legend.y + legend.height) - Math.max(y, legend.y);
        // A replica's touch target is a little larger than its drawing.
        assert.ok(Math.min(across, down) < 8, `${node} is covered`);
      }
    });
  }
  assert.ok(shown > 0);
});

test("on a low screen, a story's table is whole, and the fault tools stay", async () => {
  await page.setViewportSize({ width: 360, height: 640 });
  await person.visit("v=1&story=a1");
  await goTo("R2's shorter log wins");
  await assertOnScreen(person.logsDrawing.locator("text").last());
  await assertOnScreen(page.locator("vsr-fault-tools"));
});
