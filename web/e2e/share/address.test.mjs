/** Opening many URLs in one tab without a reload: browser history works, and the memory of closed runs is freed. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { eventually, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {Person} person */
const fragment = (person) => person.page.evaluate(() => location.hash.slice(1));

/**
 * Puts a link into the address, as a press on a link does, and waits until its run is there.
 * @param {Person} person
 * @param {string} link
 */
async function goTo(person, link) {
  await person.page.evaluate((hash) => {
    location.hash = hash;
  }, link);
  const seed = /seed=(\d+)/.exec(link)?.[1] ?? "";
  await person.page.waitForFunction((wanted) => {
    const app = /** @type {any} */ (document.querySelector("vsr-app"));
    return app.link.includes(`seed=${wanted}&`) && !app.isSeeking;
  }, seed);
}

sweep("every link that is put into the address opens, also when the page is about to write there", async () => {
  const person = await Person.hasty(site, { reducedMotion: "no-preference" });
  await person.open(`v=1&seed=1&${QUICK}`);
  await person.write();
  for (let seed = 2; seed <= sized(4, 13); seed += 1) {
    // The address is changed and the tab is busy until the page's next writing is due: that comes first then.
    await person.page.evaluate((hash) => {
      location.hash = hash;
      const end = performance.now() + 600;
      while (performance.now() < end);
    }, `v=1&seed=${seed}&${QUICK}`);
    await person.page.waitForFunction((wanted) => {
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      return app.link.includes(`seed=${wanted}&`) && !app.isSeeking;
    }, seed);
    await poll(() => fragment(person)).toMatch(new RegExp(`seed=${seed}&`));
    await person.write();
  }
  await person.close();
});

test("the address carries a run once something was done in it, and steps back lead to the one before", async () => {
  const person = await Person.shared(site);
  const links = [`v=1&seed=3&${QUICK}&at=50`, `v=1&seed=4&${QUICK}&at=60`];
  await person.open(links[0] ?? "");
  await goTo(person, links[1] ?? "");
  await person.idle();
  await poll(() => fragment(person)).toBe(links[1]);
  await person.write();
  await person.page.waitForFunction(() => /\.send\.c0\.hello&at=61\.1&epoch=\d+&hash=/.test(location.hash));
  const acted = await fragment(person);
  await person.page.goBack();
  await person.card.waitFor({ state: "detached" });
  await person.page.goBack();
  await person.at(50);
  await poll(() => fragment(person)).toBe(links[0]);
  await person.page.goForward();
  await person.at(61);
  await person.page.getByText("verified", { exact: true }).waitFor();
  await poll(() => fragment(person)).toBe(acted);

  await person.panel("Runs and branches");
  await person.page.getByRole("textbox", { name: "URL or command line" }).fill(`${site.url}#v=1&seed=5&${QUICK}&at=70`);
  await person.button("Open").click();
  await person.at(70);
  await poll(() => fragment(person), "a link opened by hand can be copied, too").toBe(`v=1&seed=5&${QUICK}&at=70`);
  await person.page.goBack();
  await person.at(61);
  await person.close();
});

sweep("the memory of runs that were left comes back", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=1&at=300");
  const devtools = await person.page.context().newCDPSession(person.page);
  /** Every memory of the engine that anything still holds. What packs images has one as well, small and for all runs. */
  const held = async () => {
    const { result: prototype } = await devtools.send("Runtime.evaluate", { expression: "WebAssembly.Memory.prototype" });
    // Asking for objects collects what nobody holds first.
    const { objects } = await devtools.send("Runtime.queryObjects", { prototypeObjectId: prototype.objectId ?? "" });
    const { result } = await devtools.send("Runtime.callFunctionOn", {
      objectId: objects.objectId ?? "",
      functionDeclaration: "function () { return this.map((memory) => memory.buffer.byteLength); }",
      returnByValue: true,
    });
    await devtools.send("Runtime.releaseObject", { objectId: objects.objectId ?? "" });
    return /** @type {number[]} */ (result.value).filter((bytes) => bytes > 2 ** 20);
  };
  await eventually(async () => {
    const { length } = await held();
    // The run, the copy that runs ahead of it, and the xz decoder.
    assert.ok(length >= 1 && length <= 3, `${length} memories`);
  });
  for (let seed = 2; seed <= sized(9, 41); seed += 1) await goTo(person, `v=1&seed=${seed}&at=300`);
  await person.idle();
  await eventually(async () => {
    const after = await held();
    const mebibytes = Math.round(after.reduce((sum, bytes) => sum + bytes, 0) / 2 ** 20);
    assert.ok(after.length <= 3, `${after.length} memories, ${mebibytes} MiB`);
  });
  await person.close();
});

test("a reload returns to the story's card, also if another card has the same tick", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  const card = page.getByRole("article", { name: "Story" });
  await person.open("v=1&story=raft");
  for (const [index, title] of [/^Difference 1/, /^Both are safe/, /^Difference 2/].entries()) {
    await card.getByRole("button", { name: "Next" }).click();
    await card.getByRole("button", { name: "Skip ahead" }).evaluateAll(([button]) => button?.textContent.includes("Skip ahead") && button.click());
    await card.getByRole("heading", { name: title }).waitFor();
    const { link } = await person.place();
    await page.waitForFunction(([link, card]) => location.hash === `#${link}` && history.state.pausedCard === card, [link, index + 1]);
    await page.reload();
    await person.stands();
    await card.getByRole("heading", { name: title }).waitFor();
  }
  await person.close();
});
