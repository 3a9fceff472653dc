/** Sharing a lesson or the finale without its answer, what the recipient sees, and handing in a teacher's lesson. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { packStory } from "../../pure/story/url.js";
import { builtCli } from "../../test/tools/shell.mjs";
import { dist } from "../../tools/server.mjs";
import { storyParser } from "../../tools/story-files.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { editorIn } from "../rule/editor.mjs";

const CLI = process.env.WORKLOAD_FUZZ ?? builtCli("ci");
const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const CHECK = { timeout: 300_000 };
const SITE_LINE = "VSR Playground simulates a Viewstamped Replication cluster.";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {Person} person */
const urlField = ({ page }) => page.getByRole("textbox", { name: "URL", exact: true });

/** @param {Person} person @param {(string | RegExp)[]} names of buttons */
async function press(person, ...names) {
  for (const name of names) {
    await person.page.locator("article[aria-busy=false]").waitFor({ state: "attached" });
    await person.button(name).click();
    await person.stands();
  }
}

/** @param {Person} person */
async function copySolution(person) {
  const clipboard = () => person.page.evaluate(() => navigator.clipboard.readText());
  await person.page.evaluate(() => navigator.clipboard.writeText(""));
  await press(person, "Copy solution URL");
  await poll(clipboard).toMatch(/^http/);
  return clipboard();
}

test("a teacher hands out a lesson, and a student's solution is graded with its fix", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "homework-"));
  t.after(() => rm(folder, { recursive: true }));
  const file = join(folder, "homework.md");
  const builtIn = await readFile(new URL("../../../engine/challenges/fix-commit.md", import.meta.url), "utf8");
  const text = builtIn.replace(/^# .*/, "# Homework 1").replace(/^Tools:/m, "Budget: 2 actions\n\nTools:");
  await writeFile(file, text);
  const grade = (/** @type {string} */ url) => {
    const { stdout } = spawnSync(CLI, ["challenge", file, "--json", url], { encoding: "utf8" });
    const { outcome, fix, is_show_me: isShowMe } = JSON.parse(stdout);
    return [outcome, fix, isShowMe];
  };

  const person = await Person.calm(site, CLIPBOARD);
  const gradeCopied = async () => grade(await copySolution(person));
  const { page } = person;
  const card = page.locator("vsr-card");
  await person.open(`${(await storyParser(dist)).read(text).link}&text=${await packStory(text)}`);
  await expect(page.getByText(SITE_LINE)).toHaveText(`${SITE_LINE} Try its own course`);
  await expect(card.getByText("at most 2 actions, 0 used")).toBeVisible();
  await expect(page.getByText("It can be done in"), "the par is not the budget").toHaveCount(0);
  await press(person, "Show me", "Skip the wait");
  await poll(gradeCopied).toEqual(["not-fixed", null, true]);
  await expect(page.getByText("It has your attack, but no fix.").first()).toBeVisible();
  await person.share();
  await expect(urlField(person)).toHaveValue(/^(?!.*&act=).*&text=/);
  const handedOut = await urlField(person).inputValue();
  assert.deepEqual(grade(handedOut), ["no-actions", null, false]);

  await person.open(new URL(handedOut).hash.slice(1));
  await press(person, "Partition", /^Replica 0, /, /^(Client 0|Your client)\b/, "Apply partition");
  await expect(person.button("Copy solution URL")).toHaveCount(0);
  await press(person, "Send", "Crash", /^Replica 2, /);
  await card.getByRole("heading", { name: "Over budget" }).waitFor();
  await expect(card.getByText("You used 3 actions, and the limit is 2. Undo your last move")).toBeVisible();
  await press(person, "Undo", "Skip the wait", "Now fix it");
  await poll(gradeCopied).toEqual(["not-fixed", null, false]);
  const fix = { is_right: true, text: "acks > replicas / 2" };
  await editorIn(page).check(fix.text);
  await person.button("Replay your attack").waitFor(CHECK);
  await poll(gradeCopied).toEqual(["solved", fix, false]);
  await poll(() => grade(page.url())).toEqual(["solved", fix, false]);
  const passed = page.url();
  await press(person, "Replay your attack");
  await page.goBack();
  await press(person, "Replay your attack", "Skip the wait");
  await page.getByText("Your attack no longer works.").waitFor();
  const solution = await copySolution(person);
  assert.deepEqual(grade(solution), ["solved", fix, false]);
  await poll(() => grade(page.url())).toEqual(["solved", fix, false]);

  const dialog = await person.share();
  await expect(urlField(person)).toHaveValue(handedOut);
  await expect(person.button("Copy as Markdown")).toHaveCount(0);
  await isClean(person, "Share in a lesson");
  const code = dialog.getByLabel("Code", { exact: true });
  for (const part of ["Playground", "Figure"]) {
    await person.share(part);
    await expect(code).toHaveValue(/^(?!.*(act=|rule-commit|hello)).*mutations=M01/s);
  }
  await person.share("Command line");
  await expect(dialog.getByLabel("Command", { exact: true })).toHaveValue(/^(?!.*cut)workload-fuzz/);
  await person.share("Clip");
  await dialog.getByText("so it gives the answer away").waitFor();
  await person.share("Image");
  const [download] = await Promise.all([page.waitForEvent("download"), person.button("Save as SVG").click()]);
  const image = await readFile(await download.path(), "utf8");
  assert.doesNotMatch(image, /hello|replicas \/ 2/);
  await dialog.getByRole("radio", { name: "My solution" }).check();
  await person.share("Playground");
  await expect(code).toHaveValue(/rule-commit/);
  await person.share();
  await expect(dialog.getByRole("radio", { name: "My solution: the URL to hand in" })).toBeChecked();
  await expect(urlField(person)).toHaveValue(solution);
  await person.button("Close").click();
  await person.share();
  await expect(urlField(person), "each opening starts with the puzzle").toHaveValue(handedOut);

  await page.goto("about:blank");
  await page.goto(passed);
  await press(person, "Skip the wait");
  await page.getByText("Your attack no longer works.").waitFor();

  await page.goto(`${site.url}embed.html${new URL(solution).hash}`);
  await person.button(/Play/).click();
  await poll(() => copySolution(person)).toBe(solution);
  await expect(page.getByText(SITE_LINE)).toHaveCount(0);
  await person.close();
});

test("the finale is shared without its answer, and its recipient is shown the way into the course", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  const start = page.getByRole("link", { name: "Start the course" });
  await person.open("", `?${new URLSearchParams({ rule: "all", review: "7", guess: "commit", expr: "acks > 77" })}`);
  await expect(start).toBeInViewport();
  const dialog = await person.share();
  await expect(urlField(person)).toHaveValue(`${site.url}?rule=all&review=7`);
  for (const part of ["Playground", "Figure"]) {
    await person.share(part);
    await expect(dialog.getByLabel("Code", { exact: true })).toHaveValue(/^(?!.*(guess|expr)).*review="?7/s);
  }
  await person.share();
  await dialog.getByRole("radio", { name: "My solution" }).check();
  await expect(urlField(person)).toHaveValue(/review=7#(.*&)?guess=commit&expr=acks/);
  await person.button("Close").tap();
  await start.tap();
  await page.getByText(/^Lesson 1 of/).waitFor({ state: "attached" });
  await expect(page.getByText(SITE_LINE)).toHaveCount(0);
  await person.close();
});

test("only a newcomer's first lesson says what the site is, and it still fits the screen", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  const line = page.getByText(SITE_LINE);
  await person.open("challenge=fix-commit");
  for (const [width, height] of [
    [1280, 720],
    [844, 390],
    [390, 844],
  ]) {
    await page.setViewportSize({ width, height });
    const task = page.locator("vsr-card").getByRole("heading");
    for (const part of [line, task, person.button("Skip the wait"), person.button("Send")]) {
      await expect(part, `${width}×${height}`).toBeInViewport({ ratio: 1 });
    }
  }
  await isClean(person, "a recipient's lesson");
  await person.visit("challenge=fix-retry");
  await expect(line).toHaveCount(0);

  await person.open("v=1&story=rescue");
  await expect(line, "the first lesson introduces itself").toHaveCount(0);
  await person.open("v=1&story=what-to-report");
  await expect(line).toBeVisible();
  await page.evaluate(() => localStorage.setItem("vsr-course-1:rescue", "0"));
  await person.open("challenge=fix-commit");
  await person.idle();
  await expect(line, "a visitor with progress knows the site").toHaveCount(0);
  await person.close();
});
