/** The finale's code review and the plain check of three rules, through visible controls. `test/rule/` has their logic. */

import { after } from "node:test";
import { sized, soakTest, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { Student } from "../story/student.mjs";
import { editorIn } from "./editor.mjs";

const host = await openHost({ site: { "Access-Control-Allow-Origin": "*" } });
after(() => host.close());

const CHECK = { timeout: 600_000 };
const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
/** Its wrong rule is Raft's, which has the most to withhold. */
const REVIEW = "?rule=all&review=2";
const SPOILERS = /blames the|rule’s decision|the written rule gave|Figure 8|A scripted run|Open this run|One rule that passes/;
const DEVICES = [
  { name: "keyboard", viewport: { width: 1280, height: 720 } },
  { name: "touch, upright", viewport: { width: 390, height: 844 }, hasTouch: true },
  { name: "touch, sideways", viewport: { width: 844, height: 390 }, hasTouch: true },
];

for (const { name, ...device } of DEVICES) {
  test(`by ${name}, the decision is withheld until a rule is named, and a wrong guess leads to the fix`, async () => {
    const person = await Person.calm(host.site, { ...device, ...CLIPBOARD });
    const student = new Student(person, { isTouch: Boolean(device.hasTouch), reloadsEvery: 0 });
    const { page } = person;
    const { root, field, result, button, stages } = editorIn(page);
    const press = (label) => student.press(button(label).first());
    const copied = () => poll(async () => (await page.evaluate(() => navigator.clipboard.readText())).replace(/^[^?]*/, ""));
    await person.open("", REVIEW);
    await expect(root.getByText("log.last_op_view:")).toBeVisible();
    await expect(stages).toHaveCount(0);
    await expect(root.locator("button.main:visible")).toHaveCount(0);
    await press("Run the check");
    await button("Watch it happen").waitFor(CHECK);
    if (!device.hasTouch) await expect(root.getByRole("list", { name: "The three rules" })).toBeInViewport({ ratio: 1 });
    for (const label of ["Hint", "Next hint", "Hide hint", "Watch it happen"]) {
      await press(label);
      await expect(root.getByText(SPOILERS)).toHaveCount(0);
    }
    await result.getByRole("region", { name: "Replay" }).waitFor();
    await expect(root.getByText(SPOILERS)).toHaveCount(0);
    if (device.hasTouch) await press("Name the wrong rule");
    else await isClean(person, "a review before the guess");

    await press("Blame the commit rule");
    await expect(result.getByText("You named the commit rule, but the check blames the log rule.")).toBeInViewport();
    await expect(result.locator(".body")).toBeFocused();
    await expect(result.getByRole("group", { name: "The decision" })).toBeVisible();
    await expect(result.getByText("the written rule gave")).toBeVisible();
    await press(device.hasTouch ? "Fix the log rule" : /log\.length\)$/);
    await expect(field).toBeFocused();
    await expect(field).toBeInViewport();
    await field.fill("log.view");
    await expect(root.locator("header p").first()).toHaveText("Fix the rule, and run the check.");
    await page.reload();
    await root.getByText("You named the commit rule.").waitFor();
    await button(/highest log\.view$/).waitFor();

    await press("Copy puzzle URL");
    await copied().toBe(REVIEW);
    await press("Copy solution URL");
    await copied().toMatch(/review=2#guess=commit&expr=.*log\.view$/);
    await press("Review another");
    await expect(button("Blame the log rule")).toBeVisible();
    await expect(page).toHaveURL(/review=(?!2$)\d+$/);
    await page.goBack();
    await root.getByText("You named the commit rule.").waitFor();
    await button(/highest log\.view$/).waitFor();
    await person.close();
  });
}

test("the decision in bold is the blamed rule's, and its conclusion is not left out for another rule's", async () => {
  const person = await Person.calm(host.site);
  const { result, button } = editorIn(person.page);
  await person.open("", "?rule=all&review=0");
  await button("Blame the commit rule").click();
  await result.getByText("Right: the check blames the commit rule.").waitFor(CHECK);
  await expect(result.getByRole("list", { name: "Steps" }).locator(".decision")).toHaveText([/committed/]);
  await expect(result.getByRole("group", { name: "The decision" })).toContainText("2 > 1");
  await person.close();
});

test("a review without a seed draws one that stays", async () => {
  const person = await Person.calm(host.site);
  await person.open("", "?rule=all&review");
  await expect(person.page).toHaveURL(/review=\d+/);
  const { search } = new URL(person.page.url());
  await person.open("", "?view=stories");
  await person.button("Open the finale").click();
  await expect(person.page).toHaveURL((url) => url.search === search);
  await person.close();
});

test("the finale and the check of three rules are part of the course, and Find bugs leads to neither", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  const headlines = { [REVIEW]: "Finale: a code review", "?rule=all": "Three rules together" };
  for (const [query, name] of Object.entries(headlines)) {
    const heading = page.getByRole("heading", { name });
    await person.open("", query);
    await heading.waitFor();
    await expect(page.getByRole("tab")).toHaveCount(0);
    await expect(page.getByRole("link", { name: "Learn", exact: true })).toHaveAttribute("aria-current", "page");
    await person.goTo("Find bugs");
    await expect(page.getByRole("tab", { selected: true })).toHaveText("Plant a bug");
    await page.goBack();
    await heading.waitFor();
    await person.button("Course").click();
    await person.button("Open the finale").waitFor();
    await person.findBugs("Write a rule");
    await page.getByRole("tablist", { name: "Rule" }).waitFor();
  }
  await person.close();
});

test("Back returns to a review that was left for Find bugs, Reset forgets it, and Undo restores it", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("", REVIEW);
  await person.button("Blame the log rule").click();
  await person.findBugs("Write a rule");
  await page.getByRole("tablist", { name: "Rule" }).waitFor();
  await expect(page).not.toHaveURL(/review=/);
  await page.goBack();
  await page.getByText("You named the log rule.").waitFor();
  await person.open("", "?view=stories&progress=1.rescue.1");
  for (const label of ["Reset", "Undo reset", "Open the finale"]) await person.button(label).click();
  await page.getByText("You named the log rule.").waitFor();
  await page.goBack();
  for (const label of ["Reset", "Open the finale"]) await person.button(label).click();
  await person.button("Blame the log rule").waitFor();
  await person.close();
});

test("an embedded review blames a rule, and draws another", async () => {
  const element = `<vsr-playground rule="all" review="1" link="v=1" height="600"></vsr-playground>`;
  const { embed, close } = await host.post(`<script type="module" src="${host.site.url}embed.js"></script>${element}`);
  await pressPlay(embed);
  const { root, button, field } = editorIn(embed);
  await button("Blame the new-request rule").click();
  await root.getByText("Right: the check blames the new-request rule.").waitFor(CHECK);
  await button("Fix the new-request rule").click();
  await expect(field).toHaveValue("request - last == 1");
  await button("Review another").click();
  await expect(root.getByRole("list", { name: "The three rules" })).not.toContainText("request - last == 1");
  await close();
});

soakTest("a finished review counts for its reviewer, and not for whoever opens its solution", async () => {
  const person = await Person.calm(host.site, CLIPBOARD);
  const { page } = person;
  await person.open("", "?rule=all&review=3");
  await new Student(person, { isTouch: false, reloadsEvery: 0 }).review();
  await person.picture("finale");
  await person.button("Copy solution URL").click();
  await page.getByText("with your answer").first().waitFor();
  const solution = await page.evaluate(() => navigator.clipboard.readText());
  await person.button("See the recap").click();
  await page.getByRole("heading", { name: "You passed the finale" }).waitFor();
  await person.close();

  const friend = await Person.calm(host.site);
  await friend.open(new URL(solution).hash.slice(1), new URL(solution).search);
  await friend.page.getByText("It does not count for your course.").waitFor();
  await friend.button("Run the check").click();
  await friend.page.getByRole("heading", { name: "Review done" }).waitFor(CHECK);
  await friend.page.getByText(/^The wrong rule was .*four acks of five/).waitFor();
  await friend.open("", "?view=stories");
  await friend.page.getByRole("heading", { name: "Learn consensus by breaking it" }).waitFor();
  await friend.close();
});

sweep("without a review, three rules are checked together, and a URL carries them", async () => {
  const person = await Person.calm(host.site, CLIPBOARD);
  const { page } = person;
  const { field, result } = editorIn(page);
  await person.open("", `?${new URLSearchParams({ rule: "all", expr: "acks > replicas / 2\nrequest > last" })}`);
  await page.getByRole("heading", { name: "Three rules together" }).waitFor();
  await person.button("Check my rules").click();
  await field.fill("log.length");
  await page.reload();
  await person.button("Check my rules").click();
  await result.getByRole("group", { name: "The decision" }).waitFor(CHECK);
  if (sized(false, true)) {
    await person.button(/highest log\.length$/).click();
    await field.fill("log.view, log.length");
    await person.button("Check my rules").click();
    await page.getByRole("heading", { name: /^Your rules survived 1.000 seeds/ }).waitFor(CHECK);
    await person.button("Copy URL").click();
    await page.getByText("URL copied.").first().waitFor();
    await page.evaluate(() => sessionStorage.clear());
    await page.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await person.button(/\(log\.view, log\.length\)$/).waitFor();
  }
  await person.close();
});
