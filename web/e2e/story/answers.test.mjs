/** A story's decision: in the page, an embed and the editor. */

import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { expect } from "../expect.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { editor, openEditor, replaceText } from "./editor-controls.mjs";

/** @type {import("../host-page.mjs").Host} */
let host;
before(async () => {
  host = await openHost();
});
after(() => host?.close());

const DECISION = "v=1&story=two-logs&at=1683";
const heading = (root, name) => root.getByRole("article", { name: "Story" }).getByRole("heading", { name }).waitFor();
const press = (root, name) => root.getByRole("button", { name, exact: true }).click();
const panel = (root) => root.getByRole("region", { name: "Your decision" });
/** Skips to the first card of an answer, once that is playing. */
async function skipAnswer(root, answer) {
  await panel(root).getByRole("paragraph").getByText(answer).waitFor();
  await root.getByRole("slider", { name: "Steps" }).fill("5");
}
const knowsLogs = (root) => root.getByRole("row", { name: "R0’s log pear lime view 0" }).waitFor();

test("each answer plays its own cards, survives a reload and a detour, and leads to the other", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open(DECISION);
  await knowsLogs(page);
  await press(page, /^Keep mine/);
  await skipAnswer(page, "Keep mine");
  await heading(page, "You kept “plum”");
  await page.getByRole("slider", { name: "Steps" }).press("End");
  await page.locator("button.main", { hasText: "Now see it break" }).click();
  await page.locator("vsr-card .words").getByText("You lost “plum”").waitFor();
  await skipAnswer(page, "Keep R0");
  await heading(page, "You lost “plum”");
  await page.waitForURL(/act=1684\.mutate\.M06.*at=1748/);
  await page.reload();
  await heading(page, "You lost “plum”");
  await knowsLogs(page);
  await press(page, /^Heal/);
  await press(page, "Back to the story");
  await heading(page, "You lost “plum”");
  await page.getByRole("slider", { name: "Steps" }).press("End");
  await press(page, "Rewind, and choose again");
  await heading(page, "Which log do you keep?");
  await page.waitForURL((url) => !url.hash.includes("act="));
  await person.close();
});

test("a wrong answer shows its harm and its code, and leads to the search for that bug", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("v=1&story=two-logs&act=1684.mutate.M06&at=1760");
  await panel(page)
    .getByText(/^An acknowledged write was lost \(seen after 0\.56\ss\)/)
    .waitFor();
  await person.idle();
  await expect(page.getByRole("button", { name: /^(Violated at|Rule disabled)/ })).toHaveCount(0);
  await press(page, "The real code");
  await page.getByRole("group", { name: "Source code" }).getByText("LongestLogWins").first().waitFor();
  await page.getByRole("slider", { name: "Steps" }).press("End");
  await press(page, "Would fuzzing have found this?");
  await page.getByRole("button", { name: /^The longest log wins/, pressed: true }).waitFor();
  await page.goBack();

  await page.getByRole("button", { name: /^Rewind/ }).press("Enter");
  await page.getByRole("group", { name: "Answers" }).waitFor();
  await page.keyboard.press("Tab");
  await page.locator("button:focus", { hasText: "Keep mine" }).waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("article", { name: "Story" }).locator("button:focus").waitFor();
  await press(page, "The real code");
  const code = page.getByRole("group", { name: "Source code" });
  await code.locator("[aria-current]", { hasText: "(log.log_view, log.head)" }).waitFor();
  await expect(code).not.toContainText("Mutation");
  await person.picture("real-rule");
  await person.close();
});

test("a decision before the lesson on fuzzing mentions neither invariants nor fuzzing", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  const steps = page.getByRole("slider", { name: "Steps" });
  await person.open("v=1&story=what-to-report", "?card=3");
  await press(page, "Every op that I have stored on disk");
  await panel(page).getByRole("paragraph").getByText("stored on disk").waitFor();
  await steps.press("End");
  await panel(page).getByText("Nothing was lost.").waitFor();
  await press(page, "Now see it break");
  await panel(page).getByRole("paragraph").getByText("I know is committed").waitFor();
  await steps.press("End");
  await panel(page).getByRole("button", { name: "Rewind, and choose again" }).waitFor();
  await expect(panel(page).getByText(/invariant|fuzzing/i)).toHaveCount(0);
  await person.close();
});

test("an embed runs the reader's answer", async () => {
  const { embed, close } = await host.post('<vsr-playground id="v" story="two-logs"></vsr-playground>');
  await pressPlay(embed);
  await embed.getByRole("slider", { name: "Steps" }).fill("4");
  await knowsLogs(embed);
  await press(embed, /^Keep R0/);
  await embed.getByRole("button", { name: "Rewind, and choose again" }).or(embed.getByText("You lost “plum”")).first().waitFor();
  await close();
});

test("the editor previews an answer's card at the cursor", async () => {
  const story = await readFile(new URL("../../../engine/stories/two-logs.md", import.meta.url), "utf8");
  const person = await Person.calm(host.site);
  await person.open(DECISION);
  await openEditor(person, "Edit this story");
  await replaceText(person, story);
  await heading(person.page, "“plum” is gone");
  await press(person.page, "Rewind, and choose again");
  await heading(person.page, "Which log do you keep?");
  await expect(editor(person)).toBeVisible();
  await person.close();
});
