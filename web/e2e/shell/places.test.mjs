/** Learn, Free play and Find bugs: each keeps its run, Back closes the top layer, and Undo names its action. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const RUN = "v=1&seed=4&load=0.1&at=200";
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

async function crash(person, id) {
  await person.button("Crash").click();
  return person.acts(person.replica(id));
}

const headline = ({ page }) => page.getByRole("article", { name: "Story" }).getByRole("heading");

for (const [device, options] of Object.entries({ phone: PHONE, ...sized({}, { desktop: {} }) })) {
  sweep(`on a ${device}, each place keeps its run, also across a reload, and the bare address opens the first story`, async () => {
    const person = await Person.calm(site, options);
    const { page } = person;
    // An earlier release stored this, and then opened with every control.
    await page.addInitScript(() => location.host && localStorage.setItem("vsr-explore", "open"));
    await person.open("");
    const cover = await headline(person).innerText();
    await person.steps.press("End");
    await person.idle();
    await headline(person).filter({ hasNotText: cover }).waitFor();
    const card = await headline(person).innerText();

    await person.goTo("Free play");
    await person.seconds(1);
    await crash(person, 1);
    const { link } = await person.place();
    await person.goTo("Learn");
    await headline(person).filter({ hasText: card }).waitFor();
    await person.goTo("Find bugs");
    await page.reload();
    await page.getByRole("tab", { name: "Plant a bug", selected: true }).waitFor();
    await person.goTo("Free play");
    await poll(() => person.place()).toMatchObject({ link });
    await person.button(/^Menu/).click();
    await isClean(person, "the menu", { part: "vsr-header" });

    await person.open("");
    await headline(person).filter({ hasText: cover }).waitFor();
    await person.idle();
    await expect(page.getByRole("tab")).toHaveCount(0);
    await person.close();
  });
}

test("Open in free play takes a story's run along, offers the replaced run back, and Back returns to the card", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  await person.open(RUN);
  const act = await crash(person, 2);
  await person.visit("v=1&story=a1");
  await person.steps.press("End");
  await person.button("Break it").waitFor();
  const [{ link }, card] = [await person.place(), await headline(person).innerText()];
  await person.button("Open in free play").tap();
  await person.timeline.waitFor();
  await poll(() => person.place()).toMatchObject({ link });
  await eventually(async () => {
    const [notice, header] = [await page.locator(".notice").boundingBox(), await page.locator("vsr-header").boundingBox()];
    assert.ok(notice.y >= header.y + header.height, "the notice leaves the header free");
  });
  await person.button("Return to the last run").tap();
  await person.replica(2, "crashed").waitFor();
  await poll(() => person.place()).toMatchObject({ acts: [act] });
  await page.goBack();
  await person.stands();
  await page.goBack();
  await headline(person).filter({ hasText: card }).waitFor();
  await person.library();
  await page.goBack();
  await headline(person).filter({ hasText: card }).waitFor();
  await person.close();
});

test("Undo and Redo name one action each, by button and by key, in the shown run only", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(RUN);
  const first = await crash(person, 0);
  await person.seconds(1);
  await crash(person, 1);
  await page.getByRole("textbox", { name: "Message", exact: true }).press("Control+z");
  const place = await person.button("Undo: crash R1").boundingBox();
  await person.button("Undo: crash R1").click();
  const next = await person.button("Undo: crash R0").boundingBox();
  assert.deepEqual(next, place, "the new branch moves no button");
  await person.button("Undo: crash R0").press("Control+z");
  await person.at(200);
  await page.keyboard.press("Control+Shift+z");
  await person.button("Undo: crash R0").waitFor();
  await poll(() => person.place()).toMatchObject({ acts: [first] });

  await person.visit("v=1&seed=5&at=50");
  await expect(person.button("Undo")).toBeDisabled();
  await expect(person.button("Redo")).toHaveCount(0);
  await person.close();
});

test("Back closes one layer at a time, keeps what was done meanwhile, and skips a layer that is already closed", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&seed=9&at=33");
  await person.visit("v=1&load=0.1&act=100.crash.0&at=300");
  await person.timelineMenu("As a list");
  await person.card.getByRole("button", { name: /R0 crashed/ }).click();
  await person.button("Watch both runs").click();
  await page.locator("vsr-pair").waitFor();
  await person.button("Share").click();
  for (const layer of [page.getByRole("dialog"), page.locator("vsr-pair")]) {
    await layer.waitFor();
    await page.goBack();
    await layer.waitFor({ state: "hidden" });
  }
  await person.panel("Invariants");
  await person.acts(person.button("Send"));
  const { link } = await person.place();
  await page.goBack();
  await person.card.waitFor({ state: "hidden" });
  await poll(() => new URL(page.url()).hash).toBe(`#${link}`);
  await page.goForward();
  await person.button("Close the card").click();
  await page.goBack();
  await person.at(33);
  await person.close();
});

test("free play fits the window with no clipped text, also in the past and while actions share a tick", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&seed=4&load=1&at=2000");
  await page.waitForFunction(() => document.fonts.size > 0);
  for (const change of [() => crash(person, 1), () => person.seconds(-1)]) {
    await change();
    for (const [width, height] of [
      [390, 844],
      [844, 390],
      [1280, 720],
      [1440, 900],
    ]) {
      await page.setViewportSize({ width, height });
      await person.picture(`free-play-${width}`);
      await person.openTimeline();
      await eventually(async () => {
        for (const part of ["vsr-totals h2", "vsr-playback .where", "vsr-free-play"]) {
          const hidden = await page.locator(part).evaluate((it) => Math.max(it.scrollWidth - it.clientWidth, it.scrollHeight - it.clientHeight));
          assert.ok(hidden <= 2, `${width}×${height}: ${hidden} px of ${part} are hidden`);
        }
      });
    }
  }
  await person.close();
});
