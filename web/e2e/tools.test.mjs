/** The analysis views work by mouse, touch and keyboard at every screen size that has them. Their results are tested elsewhere. */

import { after, before } from "node:test";
import { sized, sweep } from "../test/soak.mjs";
import { isClean } from "./axe.mjs";
import { expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @typedef {import("playwright-core").Locator} Locator */

/** @type {Record<string, (control: Locator) => Promise<void>>} */
const WAYS = {
  mouse: (control) => control.click(),
  finger: (control) => control.tap(),
  keys: async (control) => {
    await poll(() => control.evaluate((element) => element.tabIndex), "Tab comes to it").toBeGreaterThanOrEqual(0);
    await control.press("Enter");
  },
};

const SIZES = [
  { width: 1440, height: 900 },
  { width: 1280, height: 720 },
  { width: 820, height: 1180 },
  { width: 390, height: 844 },
];

for (const viewport of sized(SIZES.slice(-1), SIZES)) {
  sweep(
    `charts, messages, estimates, fuzzing and comparisons by ${sized("", "mouse, ")}finger and keys at ${viewport.width} by ${viewport.height}`,
    async () => {
      const person = await Person.calm(site, { viewport, hasTouch: true });
      const { page } = person;
      for (const [way, press] of Object.entries(WAYS).slice(sized(1, 0))) {
        await person.open("v=1&seed=7&clients=2&load=0.2&at=300&act=200.crash.1");
        await page.keyboard.press("Shift+ArrowLeft");
        await person.at(200);
        await page.keyboard.press("1");
        await person.acts(person.button("Crash replica 0"));
        await person.seconds(1);
        const see = (/** @type {Locator} */ found) => found.describe(`${found}, by ${way}`).waitFor();
        const view = async (/** @type {string} */ name, list = "Timeline level") => {
          const tabs = page.getByRole("tablist", { name: list });
          if (way !== "keys") return press(tabs.getByRole("tab", { name }));
          const selected = tabs.getByRole("tab", { selected: true });
          await selected.waitFor();
          for (let left = await tabs.getByRole("tab").count(); left > 0; left -= 1) {
            const current = await selected.innerText();
            if (current === name) break;
            await selected.press("ArrowRight");
            await expect(selected).not.toHaveText(current, { useInnerText: true });
          }
          await expect(selected).toHaveText(name, { useInnerText: true });
        };
        const menu = async (/** @type {string} */ name) => {
          const place = page.getByRole("link", { name });
          if (await place.isVisible()) return press(place);
          await press(person.button(/^Menu/));
          await press(place.or(person.button(name)));
        };
        await person.timelineMenu("Charts", press);
        await see(
          page
            .getByRole("region", { name: "Overview" })
            .getByText(/latency/i)
            .first(),
        );
        await person.timelineMenu("Charts", press);
        await view("Messages");
        await see(page.getByRole("region", { name: "Messages" }).getByText("R1", { exact: true }));
        await view("Overview");
        await see(person.replica(0));

        await menu("Runs and branches");
        await press(person.card.getByRole("button", { name: /^Side by side with/ }).last());
        await see(person.button("Close the side-by-side view"));
        await press(person.button("Close the side-by-side view"));
        await person.button("Close the side-by-side view").waitFor({ state: "detached" });
        await page.keyboard.press("Escape");

        // Only a failing run has a failure probability. This one is long enough to stop its estimate.
        await person.visit("v=1&mutations=M25&load=1&act=6000.cut.0c0-12_6800.heal&at=7000");
        await page.keyboard.press("Escape");
        await menu("Find bugs");
        await view("Fuzz this run", "Find bugs");
        await press(person.button("Failure probability"));
        const estimate = page.getByRole("region", { name: "Failure probability" });
        await press(estimate.getByRole("button", { name: "Stop" }));
        await see(estimate.getByText("The estimate is incomplete."));
        if (way === "finger") await isClean(person, `Fuzz at ${viewport.width}`);
        await press(person.button("Close the estimate"));

        const hunt = page.getByRole("region", { name: "Fuzz seeds" });
        await press(hunt.getByRole("button", { name: "Fuzz" }));
        await press(hunt.getByRole("button", { name: "Stop" }));
        await see(hunt.getByRole("button", { name: "Fuzz" }));
        await menu("Free play");
      }
      await person.close();
    },
  );
}
