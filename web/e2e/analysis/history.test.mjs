/** The history of an op or a violation, and expanding an event. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { frameOf, openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
const { site } = host;
after(() => host.close());

const desktop = { viewport: { width: 1440, height: 900 } };
const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

/** Returns the pairs of labels in Messages that overlap. */
const collisions = (person) =>
  person.page.locator("vsr-timeline .drawing").evaluate((svg) => {
    const labels = [...svg.querySelectorAll("text")].map((text) => ({ text: text.textContent, box: text.getBoundingClientRect() }));
    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom;
    return labels.flatMap((a, index) => labels.slice(index + 1).flatMap((b) => (overlap(a.box, b.box) ? [`${a.text} / ${b.text}`] : [])));
  });

test("an event expands in place and opens its op's history, which Messages highlights", async () => {
  const person = await Person.calm(site, desktop);
  const { page } = person;
  await person.open("v=1&seed=211&ordered=yes&act=129.crash.0&at=650");
  const { hash } = await person.place();

  await person.listEvents("replication", "ignored messages, checkpoints");
  const row = person.log.getByRole("button", { name: /R1\s*started view 1/ });
  await row.click();
  const detail = person.log.locator(".detail");
  await detail.getByText(/^Replica 1 persisted its superblock/).waitFor();
  await detail.getByText(/^vsr\/src\/protocol\/view_change\/[a-z_]+\.rs:[1-9]\d*$/).waitFor();
  await detail.locator("code[aria-current]", { hasText: "ViewStarted" }).waitFor();
  const manual = new URL(await detail.getByRole("link", { name: "5. Choosing the new view's log" }).getAttribute("href"), site.url);
  const chapter = await (await page.request.get(manual.href)).text();
  assert.ok(chapter.includes(`id="${manual.hash.slice(1)}"`));
  await expect(person.log.getByText(/its own ack|not waiting for that ack/)).toHaveCount(0);
  await isClean(person, "an expanded event", { part: "vsr-details" });

  await detail.getByRole("button", { name: "Follow op 3" }).click();
  const history = page.getByRole("region", { name: "History of op 3" });
  await history.getByRole("button", { name: /R1 started view 1 from the logs of R1 and R2 .* which kept op 3: 2 copies/ }).waitFor();
  await poll(() => person.place()).toMatchObject({ hash });
  await page.locator("vsr-timeline .followed").first().waitFor();
  await eventually(async () => {
    assert.equal(await page.locator("vsr-timeline .followed").count(), await history.getByRole("listitem").count());
  });
  await page.waitForURL(/\?follow=3#/);

  // Each picture opens an op's history, by mouse and by keyboard.
  await person.view("Logs");
  const cell = (op) => page.locator(`vsr-logs [data-op="${op}"]`).first();
  for (const mode of ["View change", "Logs", "Disks"]) {
    if (mode === "Logs") await person.button("View change").click();
    if (mode === "Disks") await person.view(mode);
    await page.getByRole("table", { name: mode }).waitFor();
    await cell(2).press("Escape");
    await history.waitFor({ state: "detached" });
    await cell(2).press("Enter");
    await page.getByRole("region", { name: "History of op 2" }).waitFor();
    await cell(3).click();
    await history.waitFor();
  }

  await person.view("Messages");
  await person.loaded();
  const { link } = await person.place();
  await history.getByRole("button", { name: /which kept op 3/ }).click();
  await person.elsewhere(link);
  const sentence = page.locator("vsr-timeline .sentence");
  await sentence.filter({ hasText: /for op 3\b/ }).waitFor();
  await person.picture("history-messages");
  await person.idle();
  await poll(() => collisions(person)).toEqual([]);
  const { link: atViewStart } = await person.place();
  // The drawing itself takes no pointer events.
  await page.locator("vsr-timeline .drawing").getByText("DoViewChange", { exact: true }).first().click({ force: true });
  await person.card.getByRole("heading", { name: /DoViewChange/ }).waitFor();
  await poll(() => person.place()).toMatchObject({ link: atViewStart });
  await sentence.filter({ hasText: /for op 3\b/ }).waitFor({ state: "detached" });
  await person.close();
});

test("on a phone, a shrunk failure is one press from the skipped rule, and a write, a cell or a packet from its history", async () => {
  const person = await Person.calm(site, phone);
  const { page } = person;
  await person.open("v=1&seed=5&mutations=M25&at=10", "?view=fuzz");
  const fuzz = page.getByRole("region", { name: "Fuzz seeds" });
  await fuzz.locator("select[name=faults]").selectOption("storm");
  await fuzz.getByLabel("Seeds", { exact: true }).fill("3");
  await fuzz.getByRole("button", { name: "Fuzz" }).tap();
  await fuzz.getByRole("button", { name: "Shrink" }).first().tap({ timeout: 120_000 });
  await page.getByRole("region", { name: "Shrink" }).getByRole("button", { name: "Open" }).tap({ timeout: 120_000 });
  await person.whatHappened.locator(".decision").waitFor();
  await person.button("Show the controls").tap();
  await page.getByRole("button", { name: /^Violated at / }).tap();
  await person.details();
  const step = page.getByRole("region", { name: /^History of op \d+/ }).getByRole("button", { name: /R\d skipped rule M25/ });
  await step.waitFor();
  await eventually(async () => {
    const [marked, panel] = [await step.boundingBox(), await person.card.boundingBox()];
    assert.ok(marked.y + marked.height <= panel.y + panel.height + 1, "the marked step is in view");
  });
  await isClean(person, "the history of a violation", { part: "vsr-details" });
  const { link } = await person.place();
  await step.tap();
  await person.elsewhere(link);
  await step.waitFor();

  const { link: shared } = await person.place();
  await page.waitForURL((url) => /^\?follow=I\d+$/.test(url.search) && url.hash.replace(/&subject=run\.\d+$/, "") === `#${shared}`);
  await person.open(shared, new URL(page.url()).search);
  await step.waitFor();

  await person.visit("v=1&seed=7&load=0&delay-min=9&delay-mean=9&act=1.send.c0.hello&at=200");
  const history = (op) => page.getByRole("region", { name: `History of op ${op}` }).getByText(/^R0 stored/);
  await person.logOf(0).tap({ position: { x: 15, y: 15 } });
  await history(1).waitFor();
  await person.button("Close the card").tap();
  await page.getByRole("list", { name: "Latest writes" }).getByRole("button", { name: "hello" }).tap();
  await person.details();
  await person.button("Follow op 2").tap();
  await history(2).waitFor();
  await isClean(person, "an entry's card");
  await person.replica(0).tap();
  await history(2).waitFor({ state: "detached" });

  await person.visit("v=1&seed=7&load=0&delay-min=9&delay-mean=9&act=1.send.c0.hello&at=15");
  await person.menu("Cluster as a list");
  await page
    .getByRole("button", { name: /^Select packet/ })
    .filter({ hasText: /Prepare 1/ })
    .first()
    .tap();
  await person.button("More…").tap();
  await person.button("Follow op 1").tap();
  await history(1).waitFor();
  await person.button("Show its messages").tap();
  await page.locator("vsr-timeline .arrow.strong").first().waitFor();
  await page.locator("vsr-timeline .sentence", { hasText: /for op 1\b/ }).waitFor();
  await person.close();
});

test("the code of a step loads on demand, also after a failed download and for a step that lies ahead", async () => {
  const person = await Person.calm(site, desktop);
  const { page } = person;
  const requests = [];
  await page.route("**/app-code-*.js*", (route) => {
    requests.push(route.request().url());
    return route.abort();
  });
  await person.open("v=1&story=a3&mutations=M08&at=10", "?follow=I4");
  const { hash } = await person.place();
  const step = person.card.getByRole("listitem").filter({ hasText: "Replayed with M08 enabled" });
  await person.button(/^\d+ earlier steps$/).click();
  await person.card.getByText("C0 sent its request #2").waitFor();
  assert.deepEqual(requests, []);
  await step.getByRole("button", { name: "The rule and its code" }).click();
  await step.getByText("Could not load the code.").waitFor();
  await page.unroute("**/app-code-*.js*");
  await step.getByRole("button", { name: "Retry" }).click();
  await step.locator("code[aria-current]", { hasText: "Mutation::" }).waitFor();
  await poll(() => person.place()).toMatchObject({ hash });
  await isClean(person, "the code of a step", { part: "vsr-details" });
  await page.close();
});

test("an op that is older than the retained events still has its history and its code", async () => {
  const person = await Person.calm(site, desktop);
  await person.open("v=1&seed=1&replicas=5&clients=4&load=1&at=4000", "?follow=9");
  await person.idle();
  const retained = await person.card.evaluate(({ app }) => app.now.opHistory(9));
  assert.equal(retained, null);
  const step = person.card.getByRole("listitem").filter({ hasText: "R0 committed op" });
  await step.getByRole("button", { name: "The rule and its code" }).click();
  await step.getByText("fn has_commit_quorum").waitFor();
  await person.close();
});

test("an embed follows what its attribute or its story's card names, and its poster draws the chosen table", async () => {
  const story = "# One write\n\nSettings: `load=0`\n\n## Done\n\n    1.warm.1 a100.expect-executed-c0-1\n\nFollow: op 2\n\n## Later\n\n    a10.crash.0\n";
  const { page, close } = await host.post(`<vsr-playground id="a" link="v=1&story=a3&mutations=M08&at=700" follow="I4"></vsr-playground>
    <vsr-playground id="b"><script type="text/markdown">${story}</script></vsr-playground>
    <vsr-playground id="c" story="a26" table="disk"></vsr-playground>`);
  const [a, b, c] = ["#a", "#b", "#c"].map((id) => frameOf(page, id));
  await c.getByRole("img", { name: "logs" }).getByText("fsynced").first().waitFor();

  await pressPlay(a);
  const step = a.getByRole("button", { name: /R1 skipped rule M08/ });
  await step.waitFor();
  await a.getByRole("button", { name: "Close the card" }).click();
  await a.getByRole("button", { name: /^Violated at / }).click();
  await a.getByRole("list", { name: "Steps" }).locator(".harm").first().waitFor();
  await a.getByRole("button", { name: "Details" }).click();
  await step.waitFor();

  await page.evaluate("b.step(1)");
  const history = b.getByRole("region", { name: "History of op 2" });
  await history.getByText(/^R0 committed op 2/).waitFor();
  await page.evaluate("b.step(2)");
  await history.waitFor({ state: "detached" });
  await close();
});
