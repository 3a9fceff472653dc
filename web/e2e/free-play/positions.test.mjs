/** Replicas move only when the network is partitioned or healed, which dragging one of them does. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { freePlayLink } from "../../pure/new-run.js";
import { isSoak, sweep, test } from "../../test/soak.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const FREE = freePlayLink(211);
const SCREENS = {
  mouse: { viewport: { width: 1440, height: 900 } },
  touch: { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true },
};

/** @returns the centre of each replica */
function centres({ page }) {
  return page.locator("vsr-stage .node:not([data-node^=c])").evaluateAll(async (nodes) => {
    await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
    const boxes = nodes.map((node) => node.getBoundingClientRect());
    return boxes.map(({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 }));
  });
}

async function assertUnmoved(person, before, what) {
  await person.idle();
  const moves = (await centres(person)).map(({ x, y }, id) => Math.hypot(x - before[id].x, y - before[id].y));
  assert.ok(moves.length === before.length && Math.max(...moves) <= 2, `${what}: ${moves}`);
}

/** Drags without letting go. A finger first waits for the node to lift. @returns a function that lets go */
async function hold({ page }, input, from, to) {
  if (input === "mouse") {
    await page.mouse.move(from.x, from.y);
    await page.mouse.down();
    await page.mouse.move(to.x, to.y, { steps: 2 });
    return () => page.mouse.up();
  }
  const session = await page.context().newCDPSession(page);
  const touch = (type, ...touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
  await touch("touchStart", from);
  await page.locator("vsr-stage .dragging").waitFor();
  await touch("touchMove", { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 });
  await touch("touchMove", to);
  return () => touch("touchEnd");
}

for (const [input, options] of Object.entries(SCREENS)) {
  const press = (target) => (input === "touch" ? target.tap() : target.click());
  let shared;
  /** Both tests use one page. */
  const visitor = async () => (shared ??= await Person.calm(site, options));

  if (isSoak || input === "touch") {
    sweep(`by ${input}, cards, picks, crashes and writes move none of 3, 5 or 9 replicas`, async () => {
      const person = await visitor();
      let before;
      for (const count of [3, 5, 9]) {
        await person.visit(`${FREE}&replicas=${count}&at=200`);
        await person.page.waitForFunction(() => document.fonts.size > 0);
        await person.replica(count - 1).waitFor();
        await person.idle();
        before = await centres(person);
        const picks = [person.button("Partition"), person.replica(1), person.replica(2), person.button("Cancel")];
        for (const target of [person.replica(1), person.button("Close the card"), ...picks]) {
          await press(target);
          await assertUnmoved(person, before, `${count} replicas, ${target}`);
        }
      }
      for (const target of [person.button("Crash"), person.replica(2), person.button("Send")]) {
        await press(target);
        await assertUnmoved(person, before, target);
      }
      await person.seconds(1);
      await assertUnmoved(person, before, "the word's tiles");
      assert.deepEqual(person.complaints, []);
    });
  }

  test(`by ${input}, a drag isolates a replica or changes its side, and one Undo takes it back`, async () => {
    const person = await visitor();
    const drag = async (from, to, promise, sides) => {
      const release = await hold(person, input, from, to);
      await person.page.getByText(promise).waitFor();
      await release();
      await person.page.getByRole("group", { name: `partitioned: ${sides}` }).waitFor();
    };
    await person.visit(`${FREE}&at=200`);
    await person.idle();
    const [, right] = await centres(person);
    await drag(right, { x: right.x + 20, y: right.y + 70 }, "Release to isolate R1", "R0 R2 | R1");
    const [first, second] = await centres(person);
    await drag(first, second, "Release to move R0 to R1’s side", "R2 | R0 R1");
    await person.button(/^Undo/).click();
    await person.page.getByRole("group", { name: "partitioned: R0 R2 | R1" }).waitFor();
    await poll(() => person.place()).toMatchObject({ acts: ["201.cut.1-02"] });
    await person.close();
  });
}

test("a drag needs the Partition tool in a challenge or an embed, and Escape cancels it", async () => {
  const person = await Person.calm(site, { reducedMotion: "no-preference" });
  for (const [fragment, query, isAllowed] of [
    ["challenge=choose-primary", "", false],
    [`${FREE}&at=200`, "embed.html?autoplay=1&controls=crash", false],
    [`${FREE}&at=200`, "embed.html?autoplay=1&controls=partition", true],
  ]) {
    await person.open(fragment, query);
    await person.replica(1).waitFor();
    const [, from] = await centres(person);
    const release = await hold(person, "mouse", from, { x: from.x + 120, y: from.y });
    await person.idle();
    await expect(person.page.getByText("Release to isolate R1")).toHaveCount(Number(isAllowed));
    if (isAllowed) await person.page.keyboard.press("Escape");
    await release();
    await poll(() => person.place()).toMatchObject({ acts: [] });
  }
  await person.close();
});
