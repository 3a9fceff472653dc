/** Challenges, solved through visible controls. `engine/src/judge/tests.rs` has the failing attempts for all of them. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before } from "node:test";
import { REPLACED_BY } from "../../pure/story/topics.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openHost, pressPlay, replica } from "../host-page.mjs";
import { Person } from "../person.mjs";

/** @type {import("../host-page.mjs").Host} */
let host;
before(async () => {
  host = await openHost();
});
after(() => host?.close());

const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
const SKIP = "Skip 5 s";

/** Each solution is a list of clicks: button names, nodes, and `from C1` to choose the client. The test then skips to the verdict. */
const SOLUTIONS = {
  failover: "Crash, R0",
  "view-change": "Clog, R0, R1, Clog, R0, R2",
  "two-primaries": "Partition, Isolate primary",
  "choose-primary": `Crash, R0, ${SKIP}, ${SKIP}, Restart, R0, Crash, R1, ${SKIP}, ${SKIP}, Restart, R1`,
  "duplicate-write": "One-way cut, R0, C0, Send",
  "disruptive-backup": "One-way cut, R0, R2",
  "stale-read": `Partition, Isolate primary, Send, ${SKIP}, ${SKIP}, from C1, Read`,
  "lost-write": `Send, ${SKIP}, Crash, R0, Crash, R1, Crash, R2`,
  "fewest-cuts": "One-way cut, R0, R1, One-way cut, R1, R2, One-way cut, R2, R0",
  "forget-view": `Kill, R1, Hang disk, R1, Restart, R1, ${SKIP}, Crash, R1`,
  "repair-loop": `Crash, R2, Send, Send, Send, Send, Send, ${SKIP}, Restart, R2`,
};

/** @param {Person} person @returns the card, once the judge has finished */
const cardOf = ({ page }) => page.locator('article[aria-label="Challenge"][aria-busy="false"]');

/** @param {Person} person @param {string | RegExp} text */
const shows = (person, text) => cardOf(person).getByText(text).waitFor();

/** @param {Person} person @param {string} steps @param {"click" | "tap"} how */
async function press(person, steps, how = "click") {
  for (const step of steps.split(", ")) {
    const [, kind, id] = /^([RC])(\d)$/.exec(step) ?? [];
    if (step.startsWith("from ")) await person.page.getByLabel("Send from").selectOption({ label: step.slice(5) });
    else await person.button(kind ? new RegExp(`^${kind === "R" ? "Replica" : "Client"} ${id}, `) : step)[how]();
    if ([SKIP, "Undo", "Try again", "Next challenge"].includes(step)) await person.stands();
  }
}

/** @param {Person} person */
async function skipToSolution(person) {
  for (let skips = 0; skips < 8; skips += 1) {
    await person.idle();
    if (/solved\./i.test(await cardOf(person).innerText())) break;
    await press(person, SKIP);
  }
  await expect(cardOf(person)).toContainText("Solved.", { useInnerText: true });
}

/** @param {Person} person @returns {Promise<string>} the fragment */
async function copySolution(person) {
  await press(person, "Copy solution URL");
  await person.page.getByText("Solution URL copied.").waitFor();
  return new URL(await person.page.evaluate(() => navigator.clipboard.readText())).hash.slice(1);
}

sweep(`${sized("the first three", "all")} built-in challenges are solved in order, starting from the header`, async () => {
  const person = await Person.calm(host.site);
  await person.open("");
  await press(person, "Course");
  await person.button("All stories").click();
  await person.button("Challenges").click();
  await person.button(/Trigger a failover/).click();
  for (const [id, steps] of Object.entries(SOLUTIONS).slice(0, sized(3, undefined))) {
    if (id in REPLACED_BY) await person.visit(`challenge=${id}`);
    else if (id !== "failover") await press(person, "Next challenge");
    await shows(person, /^at most \d+ \w+, 0 used$/);
    await poll(() => person.place()).toMatchObject({ link: expect.stringMatching(`&challenge=${id}$`) });
    await press(person, steps);
    await skipToSolution(person);
  }
  await person.button("Next challenge").waitFor();
  await person.close();
});

test("the verdict follows hints, undo, rewind, reload and cheating", async () => {
  const person = await Person.calm(host.site, CLIPBOARD);
  const { page } = person;
  await person.open("challenge=failover");
  await press(person, "Hint");
  await shows(person, "Hint 1 of 2.");
  await expect(page.getByText("Hint 2 of").or(person.button("Partition")).or(person.button("Send"))).toHaveCount(0);
  await press(person, "Crash, R0, Crash, R1");
  await cardOf(person).getByRole("heading", { name: "Not solved." }).waitFor();
  await shows(person, /Over budget .* 2 actions used, 1 allowed/);
  await isClean(person, "a failed challenge", { part: "vsr-card" });
  await press(person, "Undo");
  await skipToSolution(person);
  await shows(person, /^Goal reached at [\d.]+ s with 1 action\.$/);
  const solution = await copySolution(person);

  await person.seconds(-1);
  await shows(person, "Goal not reached yet.");
  await page.waitForURL(`${person.url}#${(await person.place()).link}`);
  await page.reload();
  await shows(person, "at most 1 action, 1 used");
  await page.goto(`${person.url}#${solution}`);
  await shows(person, /^Solved\.$/);
  await page.goto(`${person.url}#${solution.replace("crash.0", "pause.0")}`);
  await shows(person, "not allowed: pause R0");

  await press(person, "Try again, Crash, R1");
  await shows(person, "at most 1 action, 1 used");
  await page.keyboard.press("ControlOrMeta+z");
  await shows(person, "at most 1 action, 0 used");
  await press(person, "Open in free play");
  await person.button("Partition").waitFor();
  await page.goBack();
  await shows(person, "at most 1 action, 0 used");
  await person.close();
});

test("at every size, a player can step, a prompt leaves the task in view, the result is the headline, and nothing moves", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("challenge=failover");
  const boxes = (...selectors) => Promise.all(selectors.map((selector) => page.locator(selector).boundingBox()));
  const layout = () => boxes("vsr-stage", "vsr-fault-tools", "vsr-card .row");
  for (const [width, height, size] of [
    [1280, 720, "wide"],
    [390, 844, "upright"],
    [844, 390, "short"],
  ]) {
    await page.setViewportSize({ width, height });
    await page.locator(`.guided-screen.${size}`).waitFor();
    await person.idle();
    const [before, { tick }] = [await layout(), await person.place()];
    await press(person, size === "wide" ? "Step one tick" : "Step and speed…, Step one tick");
    await person.at(tick + 1);
    for (const control of [person.speed, person.button("Run until…")]) await expect(control, size).toBeVisible();
    await page.keyboard.press("Escape");
    await press(person, "Hint, Crash");
    await eventually(async () => {
      const [task, prompt] = await boxes("vsr-card .stack", "vsr-tool-prompt .bar");
      assert.ok(prompt.y >= task.y + task.height || prompt.x >= task.x + task.width, size);
    });
    await press(person, "R0");
    await shows(person, "Goal not reached yet.");
    const afterAction = await layout();
    assert.deepEqual(afterAction, before, size);
    await skipToSolution(person);
    await cardOf(person).getByRole("heading", { name: "Solved." }).waitFor();
    const afterVerdict = await layout();
    assert.deepEqual(afterVerdict, before, size);
    await press(person, "Try again");
  }
  await person.close();
});

test("a teacher's file is checked, shared by URL and solved on a phone", async () => {
  const manual = await readFile(new URL("../../../docs/challenges.md", import.meta.url), "utf8");
  const homework = /```markdown\n(.*?)```/s.exec(manual)?.[1] ?? "";
  const person = await Person.calm(host.site, { ...CLIPBOARD, viewport: { width: 390, height: 844 }, hasTouch: true });
  const paste = async (/** @type {string} */ markdown) => {
    await person.page.evaluate((text) => navigator.clipboard.writeText(text), markdown);
    await person.page.keyboard.press("ControlOrMeta+v");
  };
  await person.open("v=1&at=1");
  await paste(homework.replace("r2-primary", "r0-primary"));
  await shows(person, "solved by doing nothing");
  const longCard = `## Setup\n\n${"word ".repeat(31)}`;
  await paste(`${homework.replace("too.", "too.\n\nSee *the* [paper](https://example.org/vr).")}\n${longCard}`);
  await shows(person, "R2 is primary");
  const paper = person.page.getByRole("link", { name: "paper" });
  await person.idle();
  await expect(paper.or(person.page.getByText("1 problem"))).toHaveCount(0);
  await press(person, "Hint", "tap");
  await expect(paper).toHaveAttribute("href", "https://example.org/vr");
  await person.open((await person.place()).link);
  await press(person, "Crash, R3, Try again, Partition, R0, R1, Apply partition", "tap");
  await skipToSolution(person);
  const solution = await copySolution(person);
  assert.match(solution, /&act=\d+\.cut\.01-234&.*text=/);
  await person.close();
});

test("an embedded challenge is solved on another origin", async () => {
  const { embed, close } = await host.post(`<vsr-playground challenge="disruptive-backup"></vsr-playground>`, { reducedMotion: "reduce" });
  await pressPlay(embed);
  await embed.getByRole("button", { name: "One-way cut" }).click();
  await replica(embed, 0).click();
  await replica(embed, 2).click();
  await embed.getByRole("button", { name: SKIP }).click();
  await embed.getByRole("button", { name: "Copy solution URL" }).waitFor();
  await close();
});
