/** Random moves between places, with Back, Forward and reload, never lose the run of free play unannounced. More seeds: pass `FIRST..LAST`. */

import { createHash } from "node:crypto";
import { after } from "node:test";
import { sized, sweep } from "../../test/soak.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const [first, last] = process.argv[2]?.split("..").map(Number) ?? [1, sized(1, 8)];
const STEPS = sized(20, 40);

const site = await openSite();
after(() => site.close());

/** Runs in the page. Back and Forward may go on to a further entry, so this sets a flag until the last has arrived. */
function watchTraversals() {
  const { go, pushState } = History.prototype;
  history.go = (delta) => {
    window.isTraversing = delta < 0 ? navigation.canGoBack : navigation.canGoForward;
    go.call(history, delta);
  };
  // A new entry cancels a traversal.
  history.pushState = (...entry) => {
    window.isTraversing = false;
    pushState.apply(history, entry);
  };
  addEventListener("popstate", () => {
    window.isTraversing = false;
  });
}

async function settle(person) {
  await person.page.waitForFunction(() => !window.isTraversing);
  await person.stands();
  await person.idle();
}

for (let seed = first; seed <= last; seed += 1) {
  sweep(`seed ${seed}: free play has the visitor's actions, or says that it replaced them and offers them back`, async () => {
    const person = await Person.calm(site, seed % 2 === 0 ? { viewport: { width: 390, height: 844 } } : {});
    const { page } = person;
    let draws = 0;
    const pick = (values) => values[createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32LE() % values.length];
    const pressIfShown = async (control) => (await control.isVisible()) && control.press("Enter");
    const back = person.button("Return to the last run");
    await page.addInitScript(watchTraversals);
    // A notice goes after a while, which a slow machine could miss.
    await page.addInitScript(() => {
      const real = setTimeout;
      window.setTimeout = (work, ms) => (ms >= 5000 ? 0 : real(work, ms));
    });
    /** The actions that the visitor has made in free play, and has not been told to have lost. */
    let own = null;
    const log = [];
    const check = async () => {
      await settle(person);
      if (own && (await page.locator("vsr-free-play").isVisible()) && (await person.place()).acts.join() !== own) {
        await expect(back.first(), `lost ${own} after ${log}`).toBeVisible();
        if (pick([true, false])) {
          log.push("return");
          await back.last().press("Enter");
          await settle(person);
          await poll(async () => (await person.place()).acts.join(), log.join()).toBe(own);
        } else own = null;
      }
      await person.button("Dismiss").evaluateAll((all) => all.map((button) => button.click()));
    };
    const moves = {
      async act() {
        await person.goTo("Free play");
        await check();
        await pressIfShown(person.button(/^Close the (panel|card)$/));
        await person.acts(person.button("Send"));
        own = (await person.place()).acts.join();
      },
      place: () => person.goTo(pick(["Learn", "Free play", "Find bugs"])),
      url: () => person.visit(pick(["v=1&story=a5&at=40", `v=1&seed=${draws}&at=50`, "challenge=failover"])),
      take: () => pressIfShown(person.button("Open in free play")),
      seed: () => pressIfShown(person.button("New run with a random seed")),
      panel: () => pressIfShown(page.locator("vsr-verdict button")),
      escape: () => page.keyboard.press("Escape"),
      back: () => page.evaluate(() => navigation.currentEntry.index > 1 && history.go(-1)),
      forward: () => page.evaluate(() => history.go(1)),
      reload: () => page.reload(),
    };
    await person.open("");
    await moves.act();
    for (let step = 0; step < STEPS; step += 1) {
      log.push(pick([...Object.keys(moves), "act", "place", "back", "back", "back", "forward"]));
      await moves[log.at(-1)]();
      await check();
    }
    await moves.act();
    await person.close();
  });
}
