/** The “Break it, fix it, check it” lessons, through visible controls. `test/state/lessons` repeats them. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before } from "node:test";
import { packStory } from "../../pure/story/url.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { storyParser } from "../../tools/story-files.mjs";
import { dist } from "../../tools/server.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { editorIn } from "../rule/editor.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const SKIP = "Skip the wait";
const CHECK = { timeout: 300_000 };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const CUT_OFF = "Partition, R0, C0, Apply partition";
const ATTACKS = {
  "fix-commit": `${CUT_OFF}, Send, ${SKIP}`,
  "fix-retry": `One-way cut, R0, C0, Send, ${SKIP}`,
  "fix-read": `${CUT_OFF}, from C1, Send, ${SKIP}, from C0, Read, ${SKIP}`,
  "fix-fsync": `Send, ${SKIP}, Crash, R0, Crash, R1, Crash, R2`,
  "fix-log": `Restart, R2, Partition, R2, Apply partition, ${SKIP}`,
  "seed-144": `${CUT_OFF}, from C0, Send, from C1, Send, ${SKIP}, Heal, ${SKIP}`,
};

/** @param {Person} person @param {string} name */
const heading = ({ page }, name) => page.locator("article[aria-busy=false]").getByRole("heading", { name }).waitFor();

/** @param {Person} person */
const whatHappened = ({ page }) => page.locator("vsr-attack").getByRole("region", { name: "What happened" });

/** @param {Person} person @param {string} steps @param {"click" | "tap" | "keyboard"} how */
async function press(person, steps, how = "click") {
  for (const step of steps.split(", ")) {
    const [, kind, id] = /^([RC])(\d)$/.exec(step) ?? [];
    const node = new RegExp(kind === "R" ? `^Replica ${id}, ` : `^(Client ${id}|Your client)\\b`);
    const button = person.button(kind ? node : step);
    await person.page.locator("article[aria-busy=false]").waitFor({ state: "attached" });
    if (step.startsWith("from ")) await person.page.getByLabel("Send from").selectOption({ label: step.slice(5) });
    else await (how === "keyboard" ? button.press("Enter") : button[how]());
    await person.stands();
  }
}

/** @param {Person} person */
async function checkToolsUncovered(person) {
  await eventually(async () => {
    const builder = await person.page.getByRole("group", { name: "Partition builder" }).boundingBox();
    const tool = await person.button("Crash").boundingBox();
    assert.ok(builder.y + builder.height <= tool.y, "the partition builder covers the tools");
  });
}

for (const how of /** @type {const} */ (["tap", "keyboard"])) {
  sweep(`the attacks work by ${how}`, async () => {
    const person = await Person.calm(site, how === "tap" ? PHONE : {});
    for (const [id, steps] of Object.entries(ATTACKS).slice(0, how === "tap" ? undefined : sized(1, undefined))) {
      await person.visit(`challenge=${id}`);
      const [first, ...rest] = steps.split(", ");
      await press(person, first, how);
      if (how === "tap" && id === "fix-commit") await checkToolsUncovered(person);
      await press(person, rest.join(", "), how);
      await heading(person, "You broke it");
      await expect(person.page.getByText(/\b(M\d\d|I\d+)\b/).filter({ visible: true }), id).toHaveCount(0);
    }
    await person.close();
  });
}

test("on a phone, the first attack follows its card, and the course page and Back both return to it", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  await person.open("challenge=fix-commit");
  await expect(page.locator("vsr-attack .terms p")).toHaveText([/\bop\b/, /\back\b/, /\bcommit\b/]);
  await press(person, `Partition, Primary + your client, Send, ${SKIP}`, "tap");
  await heading(person, "You broke it");
  /** @param {RegExp} title */
  const openLesson = async (title) => {
    await person.button("Course").tap();
    await person.button(title).last().tap();
    await person.stands();
  };
  await openLesson(/A payment, retried/);
  await press(person, `Show me, ${SKIP}`, "tap");
  await openLesson(/When to commit/);
  await page.getByText("“hello” was acknowledged, and is lost.").waitFor();
  await page.goBack();
  await page.locator("vsr-course").waitFor();
  await page.goBack();
  await page.locator("vsr-attack .met", { hasText: "The same request is executed again" }).waitFor();
  await person.close();
});

test("on a phone, a wrong fix shows what happened, which stays while its steps are visited", async () => {
  const person = await Person.calm(site, PHONE);
  await person.open("challenge=fix-read");
  await press(person, `Show me, ${SKIP}, Now fix it`, "tap");
  await person.button(/stalls at the primary/).tap();
  await press(person, SKIP, "tap");
  const steps = whatHappened(person).getByRole("button", { name: /^Go to/ });
  await expect(steps.nth(2)).toBeInViewport();
  await expect(person.page.locator(".lesson-steps .passed")).toHaveText(["Break it"], { useInnerText: true });
  await isClean(person, "what happened on a wrong fix");
  const panel = person.page.getByRole("region", { name: "Your goal" });
  await poll(() => panel.evaluate((it) => getComputedStyle(it, "::after").visibility), "the scroll cue").toBe("visible");
  await steps.first().tap();
  await heading(person, "Your attack, against your fix");
  await expect(steps.first()).toHaveAttribute("aria-current", "step");
  await person.page.setViewportSize({ width: 1280, height: 720 });
  await expect(steps.last()).toBeInViewport({ ratio: 1 });
  await person.close();
});

sweep("no step of a lesson hides its words or its buttons", async () => {
  const sizes = [
    [1280, 800],
    [844, 390],
    [1280, 720],
    [390, 844],
  ];
  for (const [width, height] of sizes.slice(0, sized(2, undefined))) {
    const person = await Person.calm(site, { viewport: { width, height } });
    const { page } = person;
    const isAllShown = async (/** @type {string} */ step) => {
      const hidden = () => page.locator("vsr-card .stack").evaluate((it) => it.scrollHeight - it.clientHeight);
      await poll(hidden, `${step} at ${width}×${height}`).toBeLessThanOrEqual(1);
      for (const button of await page.locator("vsr-attack :is(.help, .choices) button").all()) {
        await expect(button, `${step} at ${width}×${height}`).toBeInViewport({ ratio: 0.95 });
      }
    };
    for (const id of sized(["fix-retry", "fix-read"], Object.keys(ATTACKS))) {
      await person.visit(`challenge=${id}`);
      await person.button("Show me").waitFor();
      await isAllShown(`${id}'s task`);
      if (width > 1000) {
        await press(person, "R0");
        await person.card.waitFor();
        await person.button("Hint").click({ trial: true });
      }
      await press(person, `Show me, ${SKIP}`);
      await heading(person, "You broke it");
      await isAllShown(`${id}'s explanation`);
      await press(person, "Now fix it");
      await page.locator("vsr-attack .choices, vsr-write-rule").first().waitFor();
      await isAllShown(`${id}'s fix`);
    }
    await person.close();
  }
});

test("the editor does not cover an instruction whose code takes another line", async () => {
  const original = await readFile(new URL("../../../engine/challenges/fix-retry.md", import.meta.url), "utf8");
  const text = original.replace(/^In your rule.*/m, "`till it fills` ".repeat(9));
  const { link, lesson } = (await storyParser(dist)).read(text);
  const person = await Person.calm(site, { viewport: { width: 1280, height: 800 } });
  await person.open(`${link}&act=${lesson.attack}&text=${await packStory(text)}`, "?step=fix");
  await editorIn(person.page).field.waitFor();
  await expect(person.page.locator("vsr-card code").last()).toBeInViewport({ ratio: 0.95 });
  await person.close();
});

test("a reload at any step keeps the attack and a half-typed rule", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  const editor = editorIn(page);
  const attack = async () => /act=[^&]+/.exec((await person.place()).link)?.[0];
  await person.open("challenge=fix-commit");
  await press(person, `Hint, ${CUT_OFF}, Send`);
  await isClean(person, "a lesson's attack");
  const original = await attack();
  const reload = async () => {
    await page.reload();
    await person.stands();
    await poll(attack).toBe(original);
  };
  await reload();
  await page.locator("article[aria-busy=false]").waitFor({ state: "attached" });
  await person.button(SKIP).dblclick({ delay: 100 });
  await heading(person, "You broke it");
  await expect(page.locator("vsr-verdict"), "invariants are not taught yet").toHaveCount(0);
  await press(person, "Now fix it");
  await editor.field.fill("acks > repl");
  await reload();
  await expect(editor.field).toHaveValue("acks > repl");
  await editor.check("acks > 0");
  await poll(async () => (await editor.states())[0]).toBe("failed");
  await editor.check("acks > replicas / 2");
  await page.waitForFunction(() => Object.values(localStorage).includes("acks > replicas / 2"), null, CHECK);
  await person.button("Replay your attack").click(CHECK);
  await heading(person, "Your attack, against your fix");
  await reload();
  await press(person, SKIP);
  await heading(person, "A commit needs a quorum");
  await person.button("Next lesson").waitFor();
  await press(person, "Fix it");
  await expect(editor.field).toHaveValue("acks > replicas / 2");
  await person.close();
});

test("a teacher's own lesson plays in an embed, where a wrong fix fails, and its mistakes are reported", async () => {
  const text = await readFile(new URL("../../../engine/challenges/fix-fsync.md", import.meta.url), "utf8");
  const { link } = (await storyParser(dist)).read(text);
  const person = await Person.calm(site);
  await person.open(`${link}&text=${await packStory(text.replace(" 190.crash.0", ""))}`);
  await person.page
    .getByText(/^Line \d+: an attack that does not reach the goal/)
    .first()
    .waitFor();
  await person.page.goto(`${site.url}embed.html#${link}&text=${await packStory(text)}`);
  await person.button(/Play/).click();
  await press(person, `Show me, ${SKIP}, Now fix it`);
  await person.button(/each replica.s ack/).click();
  await press(person, SKIP);
  await heading(person, "Your attack still works");
  await expect(whatHappened(person).getByRole("heading", { name: /“pear” was acknowledged/ })).toBeInViewport();
  await press(person, "Try another fix");
  await person.button(/runs fsync/).click();
  await press(person, SKIP);
  await heading(person, "An ack means");
  await person.close();
});
