/** The course: finishing it by touch and by keyboard, and what happens to its progress. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { LESSONS } from "../../pure/story/course.js";
import { encodeProgress } from "../../pure/story/progress.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { Student } from "./student.mjs";

const host = await openHost();
after(() => host.close());

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

const withDone = (ids) => `?view=stories&progress=${encodeProgress(new Map(ids.map((id) => [id, 0])))}`;
const hasDone = (page, count) => page.getByText(`${count} of ${LESSONS.length} done`, { exact: true }).waitFor();
const isMain = (button) => button.evaluate(({ classList }) => classList.contains("main"));

/** The two take opposite answers, so the soak plays both of every decision. */
const STUDENTS = [
  { name: "touch", isTouch: true, answer: 0, sample: LESSONS.slice(3, 5) },
  { name: "keyboard", isTouch: false, answer: 1, sample: [LESSONS.at(-1)] },
];

for (const { name, isTouch, answer, sample } of STUDENTS) {
  sweep(`the course is finished by ${name}, with reloads on the way`, async () => {
    const lessons = sized(sample, LESSONS);
    const person = await Person.hasty(host.site, isTouch ? PHONE : {});
    const student = new Student(person, { isTouch, reloadsEvery: sized(5, 3) });
    const { page } = person;
    const skipped = LESSONS.filter((id) => !lessons.includes(id));
    await person.open("", `${withDone(skipped)}&speed=1`);
    await student.press(person.button(/^(Start|Continue): /));
    for (const id of lessons) {
      await page.getByText(`Lesson ${LESSONS.indexOf(id) + 1} of ${LESSONS.length}`).waitFor({ state: "attached" });
      await student.finish(answer);
      await person.loaded();
      const hasOtherEnding = await person.button(/^(Rewind|Now see it break)/).isVisible();
      assert.equal(await isMain(student.exit), !hasOtherEnding, `${id} ends with one main button`);
      const isLastOfSample = id === lessons.at(-1) && id !== LESSONS.at(-1);
      await student.press(isLastOfSample ? person.button("Course") : student.exit);
    }
    await page.getByRole("heading", { name: "You finished the course" }).waitFor();
    await page.reload();
    await hasDone(page, LESSONS.length);
    await person.close();
  });
}

test("progress merges from a URL, shows in another tab, and comes back after a reset", async () => {
  const person = await Person.calm(host.site, { permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await person.open("", withDone(LESSONS.slice(0, 2)));
  await person.button("Copy progress URL").click();
  await page.getByText("URL copied.").waitFor();
  const url = await page.evaluate(() => navigator.clipboard.readText());
  assert.equal(url, host.site.url + withDone(LESSONS.slice(0, 2)));
  assert.doesNotMatch(page.url(), /progress/);
  await isClean(person, "the course");
  const other = await page.context().newPage();
  await other.goto(host.site.url + withDone(LESSONS.slice(1, 3)));
  await hasDone(page, 3);
  await person.button("Reset").click();
  await hasDone(other, 0);
  await person.button("Undo reset").click();
  await hasDone(other, 3);
  await page.goto(url.slice(0, -4));
  await page.getByRole("alert").getByText("incomplete or damaged").waitFor();
  await hasDone(page, 3);
  await person.close();
});

test("with storage blocked, a unit leads to its challenge and back, and only the visitor's own work counts", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await page.addInitScript(() => {
    const get = () => {
      throw new DOMException("denied", "SecurityError");
    };
    Object.defineProperties(window, { localStorage: { get }, sessionStorage: { get } });
  });
  await person.open(`v=1&story=${LESSONS.at(-1)}&at=9000`);
  await person.button("Finish").waitFor();
  await person.visit("challenge=two-primaries&replicas=5&act=100.cut.04-123&at=2000");
  await person.button("Back to the course").click();
  await hasDone(page, 0);
  assert.equal(await person.button(/Done:/).count(), 0);

  await person.button(/^15 /).click();
  await person.steps.press("End");
  await person.button("Try a challenge").click();
  await person.button(/^Reply too early/).click();
  await page.getByRole("heading", { name: /^\d+ of [\d,]+ clusters?/ }).waitFor({ timeout: 60_000 });
  await person.button("Course").click();
  await hasDone(page, 1);
  await person.button("Challenge: Plant a bug Done: Found").waitFor();
  assert.equal(await person.button(/^16 /).getAttribute("aria-current"), "step");
  await page.getByRole("alert").getByText("not saving your progress").waitFor();
  await person.close();
});

test("an embedded lesson stores nothing, and does not lead into the course", async () => {
  const { embed, close } = await host.post(`<vsr-playground id="v" story="${LESSONS[5]}"></vsr-playground>`);
  await pressPlay(embed);
  await embed.getByRole("slider", { name: "Steps" }).press("End");
  await embed.getByRole("button", { name: "Replay" }).waitFor();
  assert.equal(await embed.getByText(/Next lesson|Lesson \d/).count(), 0);
  const isProgressLoaded = () => performance.getEntriesByType("resource").some(({ name }) => /saved-progress/.test(name));
  assert.equal(await embed.locator("body").evaluate(isProgressLoaded), false);
  await close();
});
