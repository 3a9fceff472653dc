/** Free play: reaching it, sizing the cluster, what a crash cost, replacing a machine, and sleeping. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

for (const [name, options, press] of [
  ["touch", { viewport: { width: 390, height: 844 }, hasTouch: true }, (control) => control.tap()],
  ...sized([], [["keyboard", {}, (control) => control.press("Enter")]]),
]) {
  sweep(`by ${name}, free play opens from the header, keeps its load when resized, and says what a crash cost`, async () => {
    const person = await Person.calm(site, options);
    const { page } = person;
    await person.open("");
    if (options.hasTouch) await press(person.button(/^Menu/));
    await press(page.getByRole("link", { name: "Free play" }));
    await press(person.button("Settings · 3 replicas"));
    await eventually(async () => {
      const [card, last] = [await person.card.boundingBox(), await page.getByLabel("Packet loss").boundingBox()];
      assert.ok(last.y + last.height < card.y + card.height, "the common settings need no scrolling");
    });
    const load = page.getByRole("textbox", { name: "Load" });
    await (options.hasTouch ? load.tap() : load.focus());
    await page.keyboard.type("100\n");
    await poll(async () => (await person.place()).acts.at(-1)).toBe("1.load.1000000");
    await press(person.button("More replicas"));
    await person.setting("Topic partitions");
    await press(person.button("More topic partitions"));
    await press(person.button("Start"));
    await person.replica(3).waitFor();
    await person.openTimeline();
    await page.getByRole("tab", { name: /^topic partition 1/ }).waitFor();
    const resized = /replicas=4&clients=2&partitions=2&load=1&.*ordered=yes&own-client=yes/;
    await poll(async () => (await person.place()).link).toMatch(resized);
    await press(person.button("Settings · 4 replicas"));
    await person.seconds(1);
    await press(person.replica(0));
    await press(person.button("Crash replica 0"));
    await person.lastAct("");
    await person.seconds(7);
    await page.getByRole("heading", { name: /^[1-9]\d+ writes acknowledged, 0 lost$/ }).waitFor();
    await isClean(person, "free play");
    await person.timelineMenu("As a list", press);
    await press(person.button(/Outage: no reply to C1 for [4-7]/));
    await page.getByText("Cause: R0 crashed.").waitFor();
    await person.close();
  });
}

test("in a story's run, replacing a dead machine keeps the write and the crash, and a closed story stays closed", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&story=rescue&act=37.crash.0&at=200");
  await person.replica(0, "crashed").click();
  await person.acts(person.button("Replace with R3"));
  await person.seconds(3);
  await person.replica(0, "crashed, safe to switch off").waitFor();
  await person.logOf(3, "“hi”, in the snapshot").waitFor();

  await person.open("v=1&story=rescue&act=5.end-story_357.cut.0-12&at=450");
  await person.button("Send").waitFor();
  await person.idle();
  await expect(person.page.getByRole("article", { name: "Story" })).toHaveCount(0);
  await person.close();
});

test("a paused page or embed asks for no frames, and still follows the system's theme", async () => {
  const person = await Person.clocked(site);
  const { page } = person;
  const framesIn = async (ms) => {
    await page.evaluate(() => {
      const request = window.requestAnimationFrame;
      window.frameCount = 0;
      window.requestAnimationFrame = (step) => ++window.frameCount && request(step);
    });
    await page.clock.runFor(ms);
    return page.evaluate(() => window.frameCount);
  };
  for (const query of ["", "embed.html?autoplay=1&show=cluster,clients"]) {
    await page.emulateMedia({ colorScheme: "light" });
    await person.open("v=1&faults=heavy&load=1", query);
    const frames = await framesIn(3000);
    assert.ok(frames > 20, `${frames} frames`);
    await page.getByRole("heading", { name: /acknowledged, \d+ lost/ }).waitFor();
    await person.button("Pause").click();
    for (let tries = 1; (await framesIn(3000)) > 0; tries += 1) {
      assert.ok(tries < 10, "it never sleeps");
    }
    const drawing = () => page.locator("vsr-stage .drawing").last().innerHTML();
    const light = await drawing();
    await page.emulateMedia({ colorScheme: "dark" });
    await page.locator("html[data-theme=dark]").waitFor({ state: "attached" });
    await page.clock.runFor(300);
    await poll(drawing).not.toBe(light);
  }
  await person.close();
});
