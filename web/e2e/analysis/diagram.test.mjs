/** The message diagram, by mouse and touch. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { isClean } from "../axe.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

for (const [where, options] of /** @type {const} */ ([
  ["beside the panels", {}],
  ["on a phone", phone],
])) {
  test(`clicking a message seeks to it, and later messages stay visible, ${where}`, async () => {
    const person = await Person.calm(site, options);
    await person.open("v=1&story=a1&at=640");
    await person.view("Messages");
    const diagram = person.page.getByRole("group", { name: "Messages over time" });
    await diagram.getByText("Reply 9", { exact: true }).click();
    await person.stands();
    assert.equal((await person.place()).tick, 622);
    await person.page.mouse.move(0, 0);
    await person.page.getByText("C3 waited 100 ms for op 9: 10 ms until a primary prepared it, 80 ms to reach a quorum, 10 ms to deliver the Reply.").waitFor();
    await diagram
      .locator(".tick")
      .getByText(/^62\d$/)
      .first()
      .waitFor();
    const crash = diagram.locator("path", { hasText: "crashed" });
    await crash.waitFor({ state: "attached" });
    await isClean(person, "messages over time", { part: ".level" });
    await person.button("Close the card").click();
    await person.view("Overview");
    await person.button(/^Replica 1, primary/).waitFor();
    await person.close();
  });
}

test("only the faults that last into the visible part are labelled", async () => {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  await person.open("v=1&load=0.05&act=100.crash.1_150.cut.2-0_180.fill.0_260.restart.1_300.clog.0to1.80_400.heal_420.hang.2&at=520");
  await person.view("Messages");
  const label = (/** @type {string} */ text) => person.page.locator(".band-text", { hasText: text });
  for (const viewport of [{ width: 1050, height: 900 }, phone.viewport]) {
    await person.page.setViewportSize(viewport);
    await person.page.waitForFunction(
      (text) => text && text.getBoundingClientRect().top > 0 && text.getBoundingClientRect().left > 0,
      await label("R0 disk full").elementHandle(),
    );
    await label("R0–R2 cut").waitFor({ state: "detached" });
  }
  await person.close();
});

test("scrolling away from the current tick stops the diagram from following playback", async () => {
  const person = await Person.calm(site);
  await person.open("v=1&seed=7&clients=1&at=3000", "?panels=events");
  await person.view("Messages");
  const diagram = person.page.getByRole("group", { name: "Messages over time" });
  const place = () => diagram.evaluate((scroll) => scroll.scrollLeft);
  // The diagram opens scrolled to the current tick, after the earlier events that it loads.
  await person.page.waitForFunction((scroll) => (scroll?.scrollLeft ?? 0) > 1000, await diagram.elementHandle());
  await diagram.evaluate((scroll) => scroll.scrollTo(200, 0));
  await person.button("Play").click();
  await person.page.waitForFunction(() => /** @type {any} */ (document.querySelector("vsr-app")).tick > 3005);
  assert.equal(await place(), 200);
  await person.close();
});

test("a diagram with little room follows the timeline without hanging", { timeout: 60_000 }, async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 700 } });
  await person.open("v=1&seed=7&load=0.2&at=400");
  await person.view("Messages");
  await person.button("Show cluster").click();
  await person.timeline.scrollIntoViewIfNeeded();
  const box = await person.page.getByRole("group", { name: "Messages over time" }).boundingBox();
  assert.ok(box.height < 200, `${box.height} px`);
  const timeline = await person.page.getByRole("slider", { name: "Timeline" }).boundingBox();
  for (const share of [0.2, 0.5, 0.1, 0.3]) {
    const { link } = await person.place();
    await person.page.mouse.click(timeline.x + share * timeline.width, timeline.y + timeline.height / 2);
    await person.elsewhere(link);
  }
  await person.close();
});
