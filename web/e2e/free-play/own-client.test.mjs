/** The visitor's own client: a write on the minority's side of a partition, its card, and its field in an embed. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { freePlayLink } from "../../pure/new-run.js";
import { FREE_PLAY_SEED } from "../../pure/routes.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const FREE = freePlayLink(FREE_PLAY_SEED);
const field = ({ page }) => page.getByRole("textbox", { name: "Message", exact: true });

const WAYS = [
  ["keyboard", {}, (control) => control.press("Enter")],
  ["mouse", {}, (control) => control.click()],
  ["touch", { viewport: { width: 390, height: 844 }, hasTouch: true }, (control) => control.tap()],
];

for (const [way, options, use] of WAYS.slice(0, sized(1, WAYS.length))) {
  sweep(`by ${way}, a word on the minority's side waits, is truncated and is acknowledged`, async () => {
    const person = await Person.clocked(site, options);
    const { page } = person;
    let presses = 0;
    const press = async (control) => {
      presses += 1;
      await use(control);
      await page.clock.runFor(500);
    };
    /** Looks twice a second, so it misses whatever the automatic speed shows only briefly. */
    const watchFor = async (...locators) => {
      const unseen = new Set(locators);
      for (let looks = 0; looks < 120; looks += 1) {
        for (const locator of unseen) if ((await locator.count()) > 0) unseen.delete(locator);
        if (unseen.size === 0) return;
        await page.clock.runFor(500);
      }
      assert.fail(`never saw ${[...unseen]}`);
    };
    const drawn = (text) => page.locator("vsr-stage .drawing").getByText(text, { exact: true });

    await person.open(FREE);
    await watchFor(person.logOf(2, "op 2[^;]*committed"));
    await press(person.button("Partition"));
    await press(person.replica(0));
    await press(person.button(/^Your client/));
    await press(person.button("Apply partition"));
    await (way === "keyboard" ? field(person).focus() : press(field(person)));
    await page.keyboard.type("hi");
    await press(way === "keyboard" ? field(person) : person.button("Send"));
    await watchFor(drawn(/^“hi” waiting/));
    await watchFor(person.replica(1, "primary, view 1"));
    await person.logOf(0, "“hi”, on disk").waitFor();
    await expect(drawn("no “hi”")).toHaveCount(2);
    await press(person.button("Heal"));
    // The retry can reach the new primary before the old one truncates.
    await watchFor(drawn(/^truncated/), drawn("“hi” acknowledged"));
    assert.equal(presses, way === "keyboard" ? 6 : 7);
    await person.close();
  });
}

test("the word opens its card, which reads it back, and the client's card has earlier writes", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open(`${FREE}&act=50.send.c0.one_100.send.c0.two&at=200`);
  await isClean(person, "the own client");
  await person.button("“two” acknowledged").click();
  await person.acts(person.button("Read it back"));
  await person.seconds(1);
  await page.getByRole("region", { name: "“two”" }).getByTestId("read-back").getByText("“one”, “two”").waitFor();
  await isClean(person, "a write's card");
  await person.button(/^Your client, /).click();
  await person.button("“one”").click();
  await page.getByRole("heading", { name: "“one”", exact: true }).waitFor();
  const before = await person.place();
  await person.button("Show its messages").click();
  await page.getByRole("tab", { name: "Messages", selected: true }).waitFor();
  await page.waitForURL(/range=\d\d?-/);
  await poll(() => person.place()).toEqual(before);
  await person.close();
});

test("without the setting, a write and a read that wait behind generated load are queued", async () => {
  const person = await Person.shared(site);
  const acts = "100.cut.0c0-12_200.send.c0.stale_220.read-back.c0";
  await person.open(`v=1&seed=211&load=0.1&retry=50&ordered=yes&act=${acts}&at=900`);
  const writes = person.page.getByRole("list", { name: "Latest writes" });
  await expect(writes).toHaveText(/stale.*queued/s, { useInnerText: true });
  await expect(person.page.getByTestId("read-back")).toHaveText(/queued/, { useInnerText: true });
  await expect(person.button(/^Your client/)).toHaveCount(0);
  await person.close();
});

test("an embed has one field, in the drawing, unless its controls leave out Send", async () => {
  const person = await Person.calm(site, { viewport: { width: 720, height: 420 }, reducedMotion: "no-preference" });
  await person.open(`${FREE}&at=100`, "embed.html?autoplay=1");
  await person.page.locator("vsr-stage").getByRole("textbox").fill("<b>");
  await person.button("Send").click();
  await person.button(/^“<b>” /).waitFor();
  await person.open(`${FREE}&at=100`, "embed.html?autoplay=1&controls=crash");
  await person.button(/^Your client/).waitFor();
  await person.idle();
  await expect(field(person)).toHaveCount(0);
  await person.close();
});
