/** The manual, hosted under a sub-path: links, search, embeds, and the page's links into it. */

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { dist } from "../../tools/server.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const CORE_PAGES = ["Overview", "First ten minutes", "Guide to the page", "Protocol", "Share URLs", "Embedding", "Building and hosting"];

let site, root, base;
before(async () => {
  root = await mkdtemp(join(tmpdir(), "vsr-manual-"));
  await symlink(dist, join(root, "vsr"));
  site = await openSite({ root });
  base = `${site.url}vsr/`;
});
after(async () => {
  await site?.close();
  await rm(root, { recursive: true });
});

/** Opens the tutorial, whose first Play must need no scrolling. */
async function openTutorial(page) {
  await page.goto(`${base}docs/tutorial.html`);
  const play = page.locator("vsr-playground").first().frameLocator("iframe").getByRole("button", { name: /^Play/ });
  const { width, height } = page.viewportSize();
  await eventually(async () => {
    const box = await play.boundingBox();
    assert.ok(box.y + box.height <= height, `at ${width} × ${height}, Play ends at ${box.y + box.height}`);
  });
}

test("on a phone, navigation and search work by touch, and the tutorial's Play is in view", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  const { page, close } = person;
  await page.goto(`${base}docs/`);
  await isClean(person, "the manual");
  await page.getByText("Contents", { exact: true }).first().tap();
  const navigation = page.getByRole("navigation");
  const pageLinks = navigation.locator('a[href$=".html"]:visible');
  await expect(pageLinks).toHaveText(CORE_PAGES);
  await expect(navigation.locator("summary")).toHaveText(["Contents", "Reference", "Extras", "The project"]);
  await navigation.getByText("Reference", { exact: true }).tap();
  await navigation.getByRole("link", { name: "Glossary" }).tap();
  await page.waitForURL(/glossary/);
  await page.waitForLoadState();
  await navigation.getByText("Contents", { exact: true }).tap();
  await expect(navigation.locator("[aria-current]:visible")).toHaveText("Glossary");
  await expect(navigation.getByRole("link", { name: "Command line" })).toBeHidden();
  await isClean(person, "the manual's navigation");
  await page.getByRole("searchbox").fill("<b>zzzz");
  await page.getByText("No results for “<b>zzzz”").waitFor();
  await page.getByRole("searchbox").fill("Clogs");
  await page.getByRole("region", { name: "Search results" }).getByRole("link").first().filter({ hasText: "Glossary: clog" }).tap();
  await expect(page.locator("tr:target")).toBeInViewport();
  await page.getByRole("searchbox").fill("Crash-recovry");
  await page.getByRole("region", { name: "Search results" }).getByRole("link").first().tap();
  await page.waitForURL(/protocol\.html#6-crash-recovery/);
  await page.waitForLoadState();
  await eventually(async () => {
    const overflows = await page.locator("code.diagram").evaluateAll((all) => all.map((code) => code.scrollWidth > code.clientWidth));
    assert.deepEqual([...new Set(overflows)], [false], "diagrams are whole");
  });
  await openTutorial(page);
  await close();
});

test("the manual opens with a running cluster, and assumes no checkout", async () => {
  const { page, close } = await site.open();
  await page.goto(`${base}docs/`);
  await poll(() => page.locator("article").innerText()).not.toMatch(/rustup|cargo|localhost|127\.0\.0\.1/);
  const embed = page.locator("vsr-playground");
  await page.waitForFunction((element) => element.status?.isPlaying, await embed.elementHandle());
  const frame = embed.frameLocator("iframe");
  await frame.getByRole("button", { name: "Crash", exact: true }).click();
  await frame.getByRole("button", { name: /^Replica 0, primary/ }).click();
  await frame.getByRole("button", { name: /^Replica 0, crashed/ }).waitFor();
  await close();
});

test("the guide shows one picture of each mark, in the reader's theme", async () => {
  const source = await readFile(new URL("../../../docs/page.md", import.meta.url), "utf8");
  for (const colorScheme of ["light", "dark"]) {
    const { page, close } = await site.open({ colorScheme });
    await page.goto(`${base}docs/page.html`);
    await poll(() => page.locator("article").innerText()).not.toMatch(/<!--|<vsr-/);
    const pictures = () =>
      page.locator(".mark svg:visible").evaluateAll((all) => all.map((svg) => ({ theme: svg.classList[0], isDrawn: svg.getBBox().width > 5 })));
    const marks = source.match(/<!-- mark=/g);
    await poll(pictures).toEqual(Array(marks.length).fill({ theme: colorScheme, isDrawn: true }));
    await close();
  }
});

sweep("each protocol phase has an embed that plays", async () => {
  const { page, close } = await site.open();
  await page.goto(`${base}docs/protocol.html`);
  await expect(page.locator("vsr-playground")).toHaveCount(9);
  const embeds = await page.locator("vsr-playground").all();
  for (const embed of sized(await page.locator("vsr-playground[table^=view-change], vsr-playground[table^=disk]").all(), embeds)) {
    await embed.scrollIntoViewIfNeeded();
    await embed.frameLocator("iframe").getByRole("button", { name: /^Play/ }).click();
    await page.waitForFunction((element) => element.status?.tick > 0, await embed.elementHandle());
    await embed.evaluate((element) => element.pause());
  }
  const figure = (table) => page.locator(`vsr-playground[table^=${table}]`).frameLocator("iframe");
  await figure("view-change").getByRole("heading", { name: "R2's shorter log wins" }).waitFor();
  await figure("view-change").getByRole("table", { name: "View change to view 2" }).waitFor();
  await figure("disk").getByRole("heading", { name: "Recovery truncates the torn write" }).waitFor();
  await figure("disk")
    .getByRole("cell", { name: /^R2, slot 3.*torn/ })
    .waitFor();
  await close();
});

test("the tutorial's first steps work in its embeds, with the buttons that it names", async () => {
  const { page, close } = await Person.hasty(site, { viewport: { width: 1280, height: 720 } });
  await openTutorial(page);
  // story/dare.test.mjs and analysis/plant.test.mjs press these in the page.
  const inPage = ["Try to lose it", "Crash", "Find bugs", "Reply too early", "Watch it happen", "Play it with the fix"];
  const named = ["Play", "Next", "Lost", "Survives", ...inPage, "Break it"];
  await expect(page.locator("article strong")).toHaveText(named, { useInnerText: true });
  const [crash, rule] = await page.locator("vsr-playground").all();
  const start = async (embed) => {
    await embed.scrollIntoViewIfNeeded();
    await embed.frameLocator("iframe").getByRole("button", { name: /^Play/ }).click();
    return embed.frameLocator("iframe");
  };

  const stepToAndPress = async (frame, name) => {
    const onward = frame.getByRole("button", { name: /^(Next|Show me|Skip ahead)$/ });
    const goal = frame.getByRole("button", { name });
    for (let presses = 0; presses < 20; presses += 1) {
      await onward.or(goal).first().waitFor();
      if (await goal.isVisible()) break;
      await onward.evaluateAll(([button]) => button?.isConnected && button.click());
    }
    await goal.click();
  };

  const frame = await start(crash);
  await stepToAndPress(frame, "Survives");
  await frame.getByRole("heading", { name: "It survived" }).waitFor();
  await frame.getByRole("slider", { name: "Steps" }).click({ position: { x: 10, y: 10 } });
  await frame.getByRole("button", { name: /^Replica 0, primary/ }).waitFor();

  await stepToAndPress(await start(rule), "Break it");
  await page.waitForFunction((embed) => embed.status.isViolated, await rule.elementHandle());
  await rule.frameLocator("iframe").getByRole("button", { name: "Restore the rules" }).waitFor();
  await close();
});

test("the header, glossary terms, invariants and rules link to the manual", async () => {
  const person = await Person.calm(site);
  const { page, close } = person;
  await page.goto(`${base}#v=1&story=opening&at=24`);
  const follow = async (link, url) => {
    const [tab] = await Promise.all([page.context().waitForEvent("page"), link.click()]);
    await tab.waitForURL(url);
    await tab.close();
  };
  await follow(page.getByRole("link", { name: "Docs", exact: true }), `${base}docs/index.html`);
  await page.locator("vsr-card vsr-term button").first().hover();
  await follow(page.getByRole("link", { name: "Read more" }), /protocol\.html#/);
  await page.getByRole("button", { name: "Invariants hold" }).click();
  await page.getByLabel("Filter invariants").fill("I4");
  await follow(page.getByRole("link", { name: "I4 in the manual", exact: true }), `${base}docs/invariants.html#i4`);
  await person.panel("Rules");
  await page.getByLabel("Search settings and rules").fill("M03");
  await follow(page.getByRole("link", { name: "Docs for M03" }), `${base}docs/rules.html#m03`);
  await close();
});
