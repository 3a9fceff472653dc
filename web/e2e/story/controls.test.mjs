/** A card's slider, seed field, named button and fuzzer, through visible controls. */

import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { packStory } from "../../pure/story/url.js";
import { dist } from "../../tools/server.mjs";
import { storyParser } from "../../tools/story-files.mjs";
import { expect } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const FUZZING = { timeout: 240_000 };
const heading = ({ page }, name) => page.getByRole("heading", { name, exact: true });

test("one drag replays the write at each latency, the keys go on from there, and a reload keeps the value", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&story=one-write&at=366");
  const slider = page.getByRole("slider", { name: "Minimum latency" });
  const { x, y, width, height } = await slider.boundingBox();
  await page.mouse.move(x + 2, y + height / 2);
  await page.mouse.down();
  await page.getByRole("img", { name: /Reply at 2\.80?\ss/ }).waitFor();
  await page.mouse.move(x + width, y + height / 2, { steps: 4 });
  await page.getByRole("img", { name: /Reply at 3\.05\ss/ }).waitFor();
  await page.mouse.up();
  await page.keyboard.press("ArrowLeft");
  await page.waitForURL(/delay-min=9&delay-mean=9/);
  await page.reload();
  await expect(slider).toHaveAttribute("aria-valuetext", /^90\sms$/);
  await person.close();
});

test("on a phone, a typed seed runs, and a word gets an error", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  const { page } = person;
  await person.open("v=1&story=your-seed&at=1", "?speed=100");
  const field = page.getByRole("textbox", { name: "Seed" });
  await field.fill("pear");
  await page.getByRole("alert").getByText("Type a whole number").waitFor();
  await field.clear();
  await field.pressSequentially("4433");
  await person.button("Run this seed").tap();
  await heading(person, "The simulator takes over").waitFor();
  await person.button("Next").tap();
  await person.button("Run it again").tap();
  await page.getByRole("img", { name: /^Seed 4433: .*Seed 4433 again: .*same hash/ }).waitFor();
  await page.waitForFunction(() => history.state.pausedCard === 4);
  await page.reload();
  await heading(person, "The same seed, the same run").waitFor();
  await expect(field).toHaveValue("4433");
  await person.close();
});

test("an author's story has its slider in an embed and in the editor, also at a setting's default", async () => {
  const markdown = await readFile(new URL("../../../engine/stories/restart-lesson.md", import.meta.url), "utf8");
  const { link } = (await storyParser(dist)).read(markdown);
  const person = await Person.calm(site);
  const { page } = person;
  for (const query of ["embed.html", ""]) {
    await page.goto(`${site.url}${query}#${link}&at=318&text=${await packStory(markdown)}`);
    if (query === "") {
      await person.stands();
      await person.menu("Edit this story");
      await page.locator("vsr-guided[preview]").waitFor();
      await page.locator(".cm-content").press("Control+End");
    } else {
      await person.button(/Play/).first().click();
      await person.steps.press("End");
    }
    const slider = page.getByRole("slider", { name: "Downtime" });
    await slider.press("ArrowRight");
    await page.getByRole("img", { name: /RequestStartView at 3\.8/ }).waitFor();
    await slider.press("ArrowLeft");
    await page.getByRole("img", { name: /RequestStartView at 3\.3/ }).waitFor();
    await expect(slider).toHaveAttribute("aria-valuetext", /^3\ss$/);
  }
  await person.close();
});

test("the fuzzer finds a rare bug, shrinks it and retests it, within its lesson", async () => {
  const person = await Person.calm(site);
  const fuzzer = person.page.getByRole("region", { name: "Fuzzer" });
  await person.page.addInitScript(() => {
    const { postMessage } = Worker.prototype;
    const released = new Promise((resolve) => addEventListener("release-seeds", resolve));
    Worker.prototype.postMessage = async function (order) {
      if (order?.kind === "sweep") await released;
      postMessage.call(this, order);
    };
  });
  await person.open("v=1&story=fuzz-it&at=129", "?card=4");
  await person.button("About 1%").click();
  await person.button("Fuzz 1,000 seeds").click();
  await person.page.getByText("No failure yet.").waitFor();
  await expect(person.button("Shrink a failure")).toBeDisabled();
  await person.page.evaluate(() => dispatchEvent(new Event("release-seeds")));
  // The quiz says about 1%.
  await fuzzer.getByText(/^\s*([5-9]|1\d) of 1\s000 seeds failed\./).waitFor(FUZZING);
  await expect(person.button("Invariants hold")).toHaveCount(0);
  await person.button("Shrink a failure").click();
  await fuzzer.getByText(/Shrunk: \d faults are enough/).waitFor(FUZZING);
  // The card says that an assertion failed.
  await fuzzer.getByText("A replica halted on a failed assertion").first().waitFor();
  await person.button("Fix it, and fuzz again").click();
  await heading(person, "The same seeds, with the fix").waitFor();
  await fuzzer.getByText(/\d{3} seeds passed/).waitFor(FUZZING);
  await person.close();
});

test("a card that waits for a failure lets the reader go on if the search ends without one", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (order) {
      if (order?.kind !== "sweep") return postMessage.call(this, order);
      this.dispatchEvent(new MessageEvent("message", { data: { kind: "refused", text: "The search was refused." } }));
    };
  });
  await person.open("v=1&story=fuzz-it&at=129", "?card=5");
  await person.page.getByRole("region", { name: "Fuzzer" }).getByText("The search was refused.").waitFor();
  await person.button("Next").click();
  await heading(person, "Shrink: keep only what matters").waitFor();
  await person.close();
});

test("a card does not wait for a search that its view does not show", async () => {
  const person = await Person.calm(site);
  await person.open("v=1&story=fuzz-it&at=129", "?view=messages&card=5");
  await heading(person, "Fuzz: try seed after seed").waitFor();
  await person.button("Next").click();
  await heading(person, "Shrink: keep only what matters").waitFor();
  await person.close();
});

test("an author's card lists the steps of the shrunk failure", async () => {
  const markdown = "# Steps\n\n## The shrunk run\n\n    1.warm.1\n\nFuzz: M06, steps\n";
  const { link } = (await storyParser(dist)).read(markdown);
  const person = await Person.calm(site);
  await person.open(`${link}&text=${await packStory(markdown)}`);
  await person.button("Next").click();
  const fuzzer = person.page.getByRole("region", { name: "Fuzzer" });
  await fuzzer.getByRole("listitem").locator(".decision").waitFor(FUZZING);
  await person.close();
});
