/**
 * Random editing in two tabs loses no story: every text left unchanged for a few seconds is still under Drafts or Versions. For a longer
 * run: `VSR_EDITOR_SEEDS=20 node --test web/e2e/story/editor-random.test.mjs`.
 */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, before } from "node:test";
import { sized, sweep } from "../../test/soak.mjs";
import { poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { chooseFile, dropFile, editor, pressAuthoring, shownText, text } from "./editor-controls.mjs";

const SEEDS = Number(process.env.VSR_EDITOR_SEEDS ?? 1);
const ROUNDS = SEEDS > 1 ? 4 : sized(1, 2);

let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @returns {Promise<Set<string>>} every draft and version, read from the page */
async function recoverAll(person) {
  const found = new Set();
  const rows = person.page.getByRole("list", { name: "Drafts" }).locator(".draft");
  await pressAuthoring(person, "Drafts");
  await rows.first().waitFor();
  for (let index = 0, count = await rows.count(); index < count; index += 1) {
    await rows.nth(index).click();
    found.add(await shownText(person));
    await person.button("Versions").click();
    for (const version of await editor(person).locator("details pre").allTextContents()) found.add(version);
    await person.button("Drafts").click();
  }
  return found;
}

for (let seed = 1; seed <= SEEDS; seed += 1) {
  sweep(`random editing loses no story, seed ${seed}`, async () => {
    let draws = 0;
    const below = (count) => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32LE() % count;
    const story = () => `# Story ${draws}\n\n## Card\n\n    ${10 + below(90)}.crash.${below(3)}\n\nCaption number ${draws}.\n`;

    const first = await Person.calm(site, { permissions: ["clipboard-read", "clipboard-write"] });
    const context = first.page.context();
    let now = Date.UTC(2030, 0);
    const pass = (ms) => {
      now += ms;
      return context.clock.setFixedTime(now);
    };
    const openTab = async () => {
      const page = await context.newPage();
      page.on("pageerror", (error) => first.complaints.push(error.message));
      const tab = new Person({ page }, site.url);
      await tab.open("v=1&at=1");
      return tab;
    };
    await pass(0);
    await first.open("v=1&at=1");
    await pressAuthoring(first, "Make a story from this run");
    await text(first).waitFor();
    const tabs = [first];
    let tab = first;

    const shows = (markdown) => text(tab).getByText(markdown.split("\n")[0], { exact: true }).waitFor();
    const opens = (give) => async () => {
      const markdown = story();
      await give(markdown);
      await shows(markdown);
      await poll(() => shownText(tab)).toBe(markdown);
    };
    const operations = {
      async type() {
        await text(tab).press("ControlOrMeta+End");
        await tab.page.keyboard.type(` w${draws}`);
      },
      async erase() {
        await text(tab).press("ControlOrMeta+End");
        for (let count = 1 + below(6); count > 0; count -= 1) await tab.page.keyboard.press("Backspace");
      },
      async typeOver() {
        await text(tab).press("ControlOrMeta+a");
        await tab.page.keyboard.type(`# T${draws}`);
      },
      pasteOver: opens(async (markdown) => {
        await text(tab).press("ControlOrMeta+a");
        await tab.page.evaluate((value) => navigator.clipboard.writeText(value), markdown);
        await tab.page.keyboard.press("ControlOrMeta+v");
      }),
      pasteBeside: opens(async (markdown) => {
        await tab.button("New").focus();
        await tab.page.evaluate((value) => navigator.clipboard.writeText(value), markdown);
        await tab.page.keyboard.press("ControlOrMeta+v");
      }),
      drop: opens((markdown) => dropFile(below(2) ? text(tab) : tab.timeline, "story.md", markdown)),
      open: opens((markdown) => chooseFile(tab, "story.md", markdown)),
      undo: () => text(tab).press("ControlOrMeta+z"),
      async new() {
        await tab.button("New").click();
        await shows("# Untitled story");
      },
      async restore() {
        await tab.button("Versions").click();
        const versions = editor(tab).locator("details");
        const count = await versions.count();
        if (count === 0) return tab.button("Versions").click();
        const version = versions.nth(below(count));
        await version.locator("summary").click();
        const wanted = await version.locator("pre").textContent();
        await version.getByRole("button", { name: "Restore" }).click();
        await poll(() => shownText(tab)).toBe(wanted);
      },
      reload: () => tab.page.reload(),
      // The newest draft is the one that the other tab is editing.
      async otherTab() {
        if (tabs.length === 1) tabs.push(await openTab());
        tab = tabs.find((other) => other !== tab);
        await tab.page.bringToFront();
        if ((await text(tab).isVisible()) && below(2)) return;
        await pressAuthoring(tab, "Drafts");
        await tab.page.locator(".draft").first().click();
      },
    };

    const stood = new Set();
    const log = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const names = [...Object.keys(operations), "type", "pasteOver", "otherTab"];
      while (names.length > 0) {
        const [name] = names.splice(below(names.length), 1);
        await operations[name]();
        await text(tab).waitFor();
        const pauses = below(3) > 0;
        if (pauses) for (const each of tabs) stood.add(await shownText(each));
        await pass(pauses ? 3000 : 50);
        log.push(pauses ? `${name}, pause` : name);
      }
    }

    const reader = await openTab();
    for (const { page } of tabs) await page.close();
    const found = await recoverAll(reader);
    assert.ok(stood.size >= 4 * ROUNDS, `only ${stood.size} texts stood`);
    assert.deepEqual(
      [...stood].filter((each) => each.trim() !== "" && !found.has(each)),
      [],
      log.join("; "),
    );
    await first.close();
  });
}
