/** The course: finishing it by touch and by keyboard, and what happens to its progress. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { DEEPER, LESSONS, SLOWER_START } from "../../pure/story/course.js";
import { encodeProgress } from "../../pure/story/progress.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { ALL_OF_15, FIRST_7_OF_15 } from "../../test/story/released-progress.mjs";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { Student } from "./student.mjs";

const host = await openHost();
after(() => host.close());

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

const withDone = (ids) => `?view=stories&progress=${encodeProgress(new Map(ids.map((id) => [id, 0])))}`;
const hasDone = (page, count) => page.getByText(`${count} of ${LESSONS.length} done`, { exact: true }).waitFor();
const expectMain = (button) => expect(button).toContainClass("main");

/** The run of an answer opens at its decision, which would undo an earlier seek. */
async function goToEnd(person) {
  await person.stands();
  await person.steps.press("End");
  await person.button("Next lesson").waitFor();
}

/** The fix of each lesson that has an attack. */
const FIXES = {
  "fix-commit": { rule: "2 * acks > replicas" },
  "fix-retry": { rule: "last < request" },
  "fix-read": { choice: /^A read that reaches/ },
  "fix-fsync": { choice: /runs fsync/ },
  "fix-log": { rule: "(log.view, log.length)" },
  "seed-144": { choice: /^A backup throws away/ },
};

/** The two take opposite answers, so the soak plays both of every decision. */
const STUDENTS = [
  { name: "touch", isTouch: true, answer: 0, sample: ["fix-retry", "fix-read"] },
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
      await (FIXES[id] ? student.breakAndFix(FIXES[id]) : student.finish(answer));
      await person.loaded();
      const mains = page.locator("vsr-card, vsr-decision").locator("button.main");
      await expect(mains, `${id} ends with one main button`).toHaveCount(1);
      await student.press(student.exit);
    }
    const following = LESSONS.indexOf(lessons.at(-1)) + 2;
    const opened = following > LESSONS.length ? "Finale: a code review" : `Lesson ${following} of`;
    await page.getByText(opened).waitFor({ state: "attached" });
    await student.press(person.button("Course"));
    await hasDone(page, LESSONS.length);

    await page.goto(host.site.url);
    const rules = lessons.flatMap((id) => FIXES[id]?.rule ?? []);
    await expect(page.locator("vsr-course code")).toHaveText(rules);
    await student.press(person.button("Continue: The finale"));
    await page.getByRole("heading", { name: "Finale: a code review" }).waitFor();
    if (sized(false, true)) {
      await student.review();
      await student.press(person.button("See the recap"));
      await page.getByRole("heading", { name: "You finished the course" }).waitFor();
    }
    await person.close();
  });
}

sweep("the optional lessons lead to each other and back to the course, after either answer", async () => {
  for (const { isTouch, answer } of STUDENTS.slice(0, sized(1, 2))) {
    const lessons = sized(DEEPER.slice(-1), DEEPER);
    const person = await Person.hasty(host.site, isTouch ? PHONE : {});
    const student = new Student(person, { isTouch, reloadsEvery: sized(5, 3) });
    await person.open(`v=1&story=${lessons[0]}`, "?speed=1");
    for (const id of lessons) {
      await person.page.waitForURL(new RegExp(`story=${id}`));
      await person.stands();
      await student.finish(answer);
      await student.press(student.exit);
    }
    // The longer lesson on view changes counts for the course's own.
    const counted = lessons.includes("view-change-lesson") ? 1 : 0;
    await hasDone(person.page, counted);
    await expect(person.button(/Done:/)).toHaveCount(lessons.length + counted);
    await person.close();
  }
});

sweep("the first lesson's end offers the slower start, which leads to the next unfinished lesson", async () => {
  const person = await Person.hasty(host.site, PHONE);
  const student = new Student(person, { isTouch: true, reloadsEvery: sized(50, 3) });
  const { page } = person;
  await person.open("", `${withDone([LESSONS[1]])}&speed=1`);
  await student.press(person.button(/^1\s+Crash it/));
  await student.finish(0);
  await expectMain(person.button("Next lesson"));
  await student.press(person.button("Take the slower start"));
  await page.getByText("Slower start 1 of 3").waitFor();
  const lessons = sized(SLOWER_START.slice(-1), SLOWER_START);
  if (lessons.length === 1) await person.visit(`v=1&story=${lessons[0]}`);
  for (const id of lessons) {
    await page.getByText(`Slower start ${SLOWER_START.indexOf(id) + 1} of 3`).waitFor();
    await student.finish(0);
    await student.press(student.exit);
  }
  await page.getByText("Lesson 3 of").waitFor({ state: "attached" });
  await student.press(person.button("Course"));
  await hasDone(page, 2);
  const finished = page.getByRole("region", { name: "Slower start" }).getByRole("img", { name: "Done:" });
  await expect(finished).toHaveCount(lessons.length);
  await person.close();
});

test("progress of an earlier course continues at the bare address, and persistence is requested once", async () => {
  const origin = new URL(host.site.url).origin;
  const localStorage = Object.entries(FIRST_7_OF_15.storage).map(([name, value]) => ({ name, value }));
  const person = await Person.calm(host.site, { storageState: { cookies: [], origins: [{ origin, localStorage }] } });
  const { page } = person;
  let requests = 0;
  await page.exposeFunction("countRequest", () => (requests += 1));
  await page.addInitScript(() => {
    if (navigator.storage) navigator.storage.persist = window.countRequest;
  });
  await person.open("");
  await hasDone(page, 4);
  for (const name of ["Done: A restart", "Split it Done:"]) await person.button(name).waitFor();
  await expect(person.button(/^One seed/)).toHaveCount(0);
  await person.button("Continue: A payment, retried").click();
  await page.getByText("Lesson 3 of").waitFor();
  await poll(() => requests).toBe(1);
  await person.open("", `?view=stories&progress=${ALL_OF_15.code}`);
  await page.getByRole("heading", { name: "You finished the course" }).click();
  for (const name of ["One seed Done:", "Lose “hi” Done: 4 moves"]) await person.button(name).waitFor();
  await isClean(person, "the ending");
  assert.equal(requests, 1);
  await person.close();
});

test("progress merges from a URL, shows in another tab, and comes back after a reset", async () => {
  const person = await Person.calm(host.site, { permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  const query = `${withDone(LESSONS.slice(0, 2))}&progress-commit=acks+%3E+1`;
  await person.open("", query);
  await person.button("Copy progress URL").click();
  await page.getByText("URL copied.").waitFor();
  const url = await page.evaluate(() => navigator.clipboard.readText());
  assert.equal(url, host.site.url + query.replace("&progress=", "#progress="));
  await expect(page).not.toHaveURL(/progress/);
  await isClean(person, "the course");
  const other = await page.context().newPage();
  await other.goto(host.site.url + withDone(LESSONS.slice(1, 3)));
  await hasDone(page, 3);
  await person.button("Reset").click();
  await hasDone(other, 0);
  await person.button("Undo reset").click();
  await hasDone(other, 3);
  await expect(other.locator("vsr-course code")).toHaveCount(1);
  await page.goto(url.slice(0, url.lastIndexOf("&") - 4));
  await page.getByRole("alert").getByText("incomplete or damaged").waitFor();
  await hasDone(page, 3);
  await person.close();
});

test("with storage blocked, an optional lesson leads to its failure, and only the visitor's own work counts", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await page.addInitScript(() => {
    const get = () => {
      throw new DOMException("denied", "SecurityError");
    };
    Object.defineProperties(window, { localStorage: { get }, sessionStorage: { get } });
  });
  await person.open(`v=1&story=${LESSONS.at(-1)}&at=9000`);
  await person.button("Go to the finale").waitFor();
  await person.visit("challenge=two-primaries&replicas=5&act=100.cut.04-123&at=2000");
  await person.button("Back to the course").click();
  await hasDone(page, 0);
  await expect(person.button(/Done:/)).toHaveCount(0);

  for (const title of ["A blank disk", "A sleeping shard"]) {
    await person.button(title).click();
    await page.locator("vsr-card").getByRole("heading", { name: title }).waitFor();
    await goToEnd(person);
    await expectMain(person.button("Now see it break"));
    await person.button("Now see it break").click();
    await person.button("Next lesson").waitFor({ state: "hidden" });
    await person.button(/^(Next|Skip ahead)$/).waitFor();
    await goToEnd(person);
    await expectMain(person.button("Next lesson"));
    const ids = page.getByText(/\bM\d\d\b/).filter({ visible: true });
    await expect(ids).toHaveText([]);
    await person.button("Course").click();
    await person.button(`${title} Done:`).waitFor();
  }
  await page.getByRole("alert").getByText("not saving your progress").waitFor();
  await person.close();
});

test("an embedded lesson stores nothing, and does not lead into the course", async () => {
  const { embed, close } = await host.post(`<vsr-playground id="v" story="${DEEPER[0]}"></vsr-playground>`);
  await pressPlay(embed);
  await embed.getByRole("slider", { name: "Steps" }).press("End");
  await embed.getByRole("button", { name: "Replay" }).waitFor();
  await expect(embed.getByText(/Next lesson|Lesson \d|Go deeper/)).toHaveCount(0);
  const isProgressLoaded = () => performance.getEntriesByType("resource").some(({ name }) => /saved-progress/.test(name));
  await poll(() => embed.locator("body").evaluate(isProgressLoaded)).toBe(false);
  await close();
});
