/** Presenter mode, driven by keys alone. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../test/soak.mjs";
import { isClean } from "./axe.mjs";
import { poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const PROJECTOR = { width: 1024, height: 768 };
const WIDE = { width: 1920, height: 1080 };
const STORIES = /** @type {const} */ ([
  ["raft", PROJECTOR],
  ["a26", WIDE],
]);

/** @param {Page} page @returns {Promise<string[]>} the elements that scroll, cut their content off or reach beyond the screen */
function overflows(page) {
  return page.locator("vsr-presenter").evaluate(async (presenter) => {
    for (let frame = 0; frame < 4; frame += 1) await new Promise(requestAnimationFrame);
    /** @type {(root: ShadowRoot | null) => Element[]} */
    const within = (root) => [...(root?.querySelectorAll("*") ?? [])].flatMap((element) => [element, ...within(element.shadowRoot)]);
    const found = within(presenter.shadowRoot).filter((element) => {
      const { right, bottom, height } = element.getBoundingClientRect();
      if (!(element instanceof HTMLElement) || height < 5 || !element.checkVisibility({ visibilityProperty: true })) return false;
      const { overflowY, textOverflow } = getComputedStyle(element);
      const isCut = element.scrollHeight > element.clientHeight + 3 || (element.scrollWidth > element.clientWidth + 3 && textOverflow !== "ellipsis");
      return (overflowY !== "visible" && isCut) || right > innerWidth + 1 || bottom > innerHeight + 1;
    });
    return found.map((element) => `${/** @type {ShadowRoot} */ (element.getRootNode()).host.localName} ${element.localName}.${element.className}`);
  });
}

/** @param {Page} page @returns {Promise<{ step: string, number: number, chosen: number | null }>} */
function storyState(page) {
  return page.locator("vsr-presenter").evaluate((/** @type {any} */ { state: { story } }) => ({ step: story.caption.step, ...story.caption.told }));
}

for (const [story, viewport] of sized(STORIES.slice(1), STORIES)) {
  sweep(`Page Down alone presents ${story}, and every card fits ${viewport.width} × ${viewport.height}`, async () => {
    const person = await Person.hasty(site, { reducedMotion: "no-preference", viewport });
    const { page } = person;
    await person.open(`v=1&story=${story}`, "?present=1");
    const numbers = new Set();
    const problems = new Set();
    for (let presses = 0; presses < 60; presses += 1) {
      await page.waitForFunction(
        (presenter) => !(/** @type {any} */ (presenter).state.playback.isPlaying),
        await page.locator("vsr-presenter").elementHandle(),
        // Playback slows down with the frame rate.
        { timeout: 120_000 },
      );
      await person.idle();
      const { step, number } = await storyState(page);
      numbers.add(number);
      for (const element of await overflows(page)) problems.add(`card ${number}: ${element}`);
      await page.keyboard.press("PageDown");
      if (step === "end") break;
    }
    assert.deepEqual([...problems], []);
    await person.idle();
    const { step, number } = await storyState(page);
    assert.equal(step, "end", "a press too many leaves the last card up");
    numbers.add(0);
    assert.equal(numbers.size, number + 1, "every card waited for a key");
    await page.keyboard.press("PageUp");
    await page
      .locator("vsr-card")
      .getByText(number > 1 ? `${number - 1} of ${number}` : /./)
      .first()
      .waitFor();
    await person.close();
  });
}

test("Page Down answers a card that waits for the reader, and Page Up returns to it", async () => {
  const person = await Person.hasty(site, { viewport: PROJECTOR });
  const { page } = person;
  await person.open("v=1&story=survive", "?present=1");
  const answer = page.locator("vsr-card").getByRole("heading", { name: "It survived" });
  for (let presses = 0; (await storyState(page)).step !== "outcome"; presses += 1) {
    assert.ok(presses < 20, "the card is answered");
    await page.keyboard.press("PageDown");
    await person.idle();
    await poll(() => overflows(page)).toEqual([]);
  }
  // This press waits for the search for outcomes, which may outlast any number of further presses.
  await page.keyboard.press("PageDown");
  await answer.waitFor();
  await poll(() => overflows(page)).toEqual([]);
  await isClean(person, "presenter mode");
  await page.keyboard.press("PageUp");
  await person.button("Crash the primary").waitFor();
  await person.close();
});

test("without a story, keys inject faults and step through milestones, and Escape keeps the run", async () => {
  const person = await Person.calm(site, { viewport: PROJECTOR });
  const { page } = person;
  const line = page.locator("vsr-presenter vsr-narration");
  const press = async (/** @type {string[]} */ ...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await person.open("v=1&load=1&at=200");
  await press("f");
  await line.waitFor();
  await page.waitForURL(/\?present=1/);
  await press("?");
  await page.getByRole("dialog").getByText("Page Down").waitFor();
  // The dialog's close event can arrive after the next key.
  await page.getByRole("dialog").evaluate((dialog) => dialog.addEventListener("close", (event) => event.stopImmediatePropagation(), true));
  await press("Escape");
  await page.getByRole("dialog").waitFor({ state: "hidden" });

  await press("c", "1");
  await person.replica(0, "crashed").waitFor();
  await press("PageDown");
  await line.getByText("voted to leave view 0").waitFor();
  await press("PageDown");
  await line.getByText("Votes:").waitFor();
  await press("PageUp");
  await line.getByText("voted to leave view 0").waitFor();
  await press("p", "2", "p");
  await page.getByRole("group", { name: /partitioned/ }).waitFor();

  // The pointer finds a replica on the magnified stage.
  await person.replica(2).click();
  await page.getByRole("button", { name: /^Replica 2/, pressed: true }).waitFor();
  await press("Escape");
  await line.waitFor();
  const { link, hash } = await person.place();
  await press("Escape");
  await page.locator("vsr-header").waitFor();
  await page.waitForURL((url) => url.search === "");
  await poll(() => person.place()).toMatchObject({ link, hash });
  await person.close();
});
