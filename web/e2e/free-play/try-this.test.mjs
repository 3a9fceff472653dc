/** “Try this”: a goal is reached through visible controls, and Undo, Reset and rewinding take it back. */

import { after } from "node:test";
import { freePlayLink } from "../../pure/new-run.js";
import { FREE_PLAY_SEED } from "../../pure/routes.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const FREE = freePlayLink(FREE_PLAY_SEED);
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };
const WAYS = [
  ["mouse", {}, (control) => control.click()],
  ["touch", PHONE, (control) => control.tap()],
  ["keyboard", {}, (control) => control.press("Enter")],
];

for (const [way, options, use] of WAYS.slice(0, sized(1, WAYS.length))) {
  sweep(`by ${way}, a goal is reached, and Undo takes it back`, async () => {
    const person = await Person.calm(site, options);
    const { page } = person;
    const press = async (...controls) => {
      for (const control of controls) await use(typeof control === "string" ? person.button(control) : control);
    };
    const play = async (ticks) => {
      const { tick } = await person.place();
      await press("Play");
      await page.waitForFunction((end) => document.querySelector("vsr-app").tick >= end, tick + ticks);
      await press("Pause");
    };
    const see = async (name) => {
      if (way === "touch") await press(person.button(/^Try this/));
      await person.button(name).waitFor();
      if (way === "touch") await press("Close");
    };
    await person.open(`${FREE}&at=100`, "?speed=10");
    await press("Crash", person.replica(0));
    await see("Goal: replace the primary");
    await play(700);
    await see("Reached: replace the primary");
    await press(person.button(/^Undo/));
    await see("Goal: replace the primary");
    await person.at(100);
    await person.close();
  });
}

test("goals come with a URL, follow the playhead, give hints, and go with Reset", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  await person.open(`${FREE}&act=151.cut.0c0-12_151.send.c0.hi&at=800`);
  const line = person.button("Try this (2 of 6 done): stall it without a crash");
  await line.tap();
  await person.button("Goal: get your write truncated").tap();
  const hint = page.getByText("Your “hi” is on a stale primary");
  await hint.waitFor();
  await isClean(person, "Try this", { part: "vsr-try-this" });
  await page.keyboard.press("Escape");
  await hint.waitFor({ state: "hidden" });
  await person.seconds(-2);
  await person.button("Try this: replace the primary").waitFor();
  await person.seconds(2);
  await line.waitFor();
  await person.button("Reset").tap();
  await person.button("Try this: replace the primary").waitFor();
  await person.close();
});
