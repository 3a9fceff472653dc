/** The guided screen: its slider of steps, the focus along the path, and the browser's history. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { test } from "../../test/soak.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const isAt = (person, title) => person.page.locator("vsr-card").getByRole("heading", { name: title }).waitFor();
const isFocused = (person, name) => person.button(name).and(person.page.locator(":focus")).waitFor();
const QUESTION = "is “hi” lost?";

test("by keyboard, the focus is on the next step from the opening to the dare, through Back, Forward and a reload", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("");
  await person.button("Next").focus();
  for (const title of ["You write “hi”", "Two of three is enough", QUESTION]) {
    await page.keyboard.press("Enter");
    await isAt(person, title);
  }
  await isFocused(person, "Lost");
  await page.keyboard.press("Enter");
  await isFocused(person, "Next lesson");
  await page.keyboard.press("Tab");
  await isFocused(person, "Try to lose it");
  await isAt(person, "It survived");
  await page.keyboard.press("Enter");
  await isAt(person, "copies left");
  await page.locator("vsr-card :focus").waitFor();
  await page.goBack();
  await isAt(person, "It survived");
  await page.reload();
  await isAt(person, "It survived");
  await page.goForward();
  await isAt(person, "copies left");
  await person.library();
  await person.button("Done: Crash it").press("Enter");
  await isFocused(person, "Next");
  await isAt(person, "Can a crash lose your write?");
  await person.close();
});

test("by touch, the slider goes through the cards and the outcomes, and neither it nor the cluster moves", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
  await person.open("v=1&story=rescue&act=28.crash.0&at=200");
  await person.steps.and(person.page.locator('[aria-valuetext^="step 8 of 8"]')).waitFor();
  const places = () => Promise.all([person.steps, person.replica(1)].map((part) => part.boundingBox()));
  const [slider, replica] = await places();
  const tap = (share) => person.page.touchscreen.tap(slider.x + 10 + share * (slider.width - 20), slider.y + slider.height / 2);
  for (const [share, title] of [
    [6 / 7, "R2 is in both majorities"],
    [4 / 7, "R0 is down"],
    [1 / 7, "You write “hi”"],
    [1, QUESTION],
  ]) {
    await tap(share);
    await isAt(person, title);
    const [sliderNow, replicaNow] = await places();
    assert.deepEqual([sliderNow.y, replicaNow], [slider.y, replica], title);
    const max = await person.steps.getAttribute("max");
    assert.equal(max, "7", title);
  }
  await person.steps.press("ArrowLeft");
  await isAt(person, "Two of three is enough");
  await person.page.waitForURL(/at=2[0-6]/);
  await person.page.reload();
  await isAt(person, "Two of three is enough");
  await person.close();
});
