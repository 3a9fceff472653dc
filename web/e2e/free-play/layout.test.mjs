/** The screen around the cluster: how much room it takes, and that nothing in it moves or covers a replica. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const FREE = "v=1&seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const SPLIT = `${FREE}&act=151.cut.0c0-12_151.send.c0.hi&at=900`;
const DESKTOP = { width: 1440, height: 900 };
const LAPTOP = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 844 };
const SHORT = { width: 844, height: 390 };
const EMBED = { width: 720, height: 420 };

const site = await openSite();
const person = await Person.calm(site);
const { page } = person;
after(() => person.close().finally(() => site.close()));

const boxesOf = (locator) => locator.evaluateAll((all) => all.map((each) => each.getBoundingClientRect().toJSON()));
const isApart = (a, b) => a.right <= b.left || b.right <= a.left || a.bottom <= b.top || b.bottom <= a.top;
const replicas = person.button(/^Replica \d, /);

/** A resize is observed, and then drawn. */
async function settle() {
  await person.idle();
  await page.waitForFunction(() => document.fonts.size > 0);
  await page.evaluate(async () => {
    await document.fonts.ready;
    for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  });
}

async function show(viewport, link) {
  await page.setViewportSize(viewport);
  if (link) await person.visit(link);
  await settle();
}

async function assertCardMovesNothing(opener, where) {
  const before = await boxesOf(replicas);
  assert.ok(before.length >= 3, where);
  await opener.click();
  await person.card.waitFor();
  await settle();
  const now = await boxesOf(replicas);
  const moved = Math.max(...before.map(({ x, y }, id) => Math.hypot(now[id].x - x, now[id].y - y)));
  assert.ok(moved <= 2, `${where} at ${page.viewportSize().width} px: a replica moved by ${moved} px`);
  await person.button(/^Close the (card|panel)$/).click();
}

/** Nothing clips or covers its lower edge. */
async function assertInSight(target) {
  const isHit = (element) => {
    const { x, width, bottom } = element.getBoundingClientRect();
    return element.contains(element.getRootNode().elementFromPoint(x + width / 2, bottom - 2));
  };
  await poll(() => target.evaluate(isHit), `${target} is out of sight`).toBe(true);
}

test("an idle cluster has at most 33 controls around it", async () => {
  await show(DESKTOP, `${FREE}&at=100`);
  const controls = "button, a[href], input, select, summary, [role=slider], [role=separator], [role=listbox]";
  const count = (within) => page.locator(within).locator(controls).filter({ visible: true }).count();
  await eventually(async () => {
    const around = (await count("vsr-page")) - (await count("vsr-stage")) - (await count("vsr-try-this"));
    assert.ok(around >= 20 && around <= 33, `${around} controls`);
  });
});

test("a small screen gives the cluster half of its height, and five replicas targets of 44 px", async () => {
  await person.visit(`${FREE}&replicas=5&at=100`);
  for (const viewport of [SHORT, { width: 360, height: 640 }, PHONE]) {
    await show(viewport);
    await eventually(async () => {
      const { height } = await page.locator("vsr-stage").boundingBox();
      assert.ok(height >= viewport.height / 2, `${height} of ${viewport.height} px`);
    });
    await assertInSight(person.button("Play"));
  }
  await assertInSight(person.button("Send"));
  await eventually(async () => {
    const targets = await boxesOf(page.locator("vsr-stage .node"));
    assert.equal(targets.length, 7);
    for (const { width, height } of targets) assert.ok(Math.min(width, height) >= 44, `${width}×${height} px`);
  });
});

test("the headline is above the picture, and its length does not move it", async () => {
  const headline = page.locator("vsr-headline p");
  for (const viewport of [LAPTOP, PHONE, SHORT]) {
    await show(viewport, `${FREE}&act=100.crash.0&at=50`);
    const [stage] = await boxesOf(page.locator("vsr-stage"));
    await show(viewport, `${FREE}&act=100.crash.0_200.hold.2to1.DoViewChange&at=680`);
    await expect(headline).toHaveText("The view is changing, with R1 as the next primary.", { useInnerText: true });
    const [stages, [text]] = [await boxesOf(page.locator("vsr-stage")), await boxesOf(headline)];
    assert.deepEqual(stages, [stage]);
    assert.ok(text.bottom <= stage.top);
  }
});

test("on a laptop, a replica's card shows its disk, and a message's card its arrival", async () => {
  await show(LAPTOP, SPLIT);
  await person.replica(0).click();
  await assertInSight(person.card.getByRole("group", { name: "Disk", exact: true }));
  await show(LAPTOP, "v=1&seed=7&replicas=5&load=0&delay-min=20&delay-mean=20&act=100.send.c0.plum&at=145");
  await person.menu("Cluster as a list");
  const prepares = person.button(/^Select packet/).filter({ hasText: /Prepare \d/ });
  await prepares.first().click();
  await assertInSight(person.card.getByRole("group", { name: "On arrival" }).getByRole("list"));
});

sweep("opening a card moves no replica, in free play or in a story", async () => {
  const links = [3, 5, 9].map((count) => `${FREE}&replicas=${count}&at=100`);
  for (const link of [...links, "v=1&story=rescue&at=36", ...sized([], ["v=1&story=a9&at=40", "v=1&story=a1&at=640"])]) {
    await person.visit(link);
    for (const viewport of [LAPTOP, PHONE, SHORT, ...sized([], [DESKTOP, { width: 900, height: 700 }])]) {
      await show(viewport);
      await assertCardMovesNothing(person.replica(1), link);
      await assertCardMovesNothing(person.button("More faults"), link);
    }
  }
});

test("Reset offers the way back in a notice that covers no replica, and keeps the run as a branch", async () => {
  for (const viewport of [PHONE, SHORT, LAPTOP]) {
    await show(viewport, `${FREE}&act=100.crash.0_150.crash.1&at=200`);
    await person.button("Dismiss").evaluateAll((all) => all.map((button) => button.click()));
    const before = await person.place();
    await person.button("Reset").click();
    await person.at(0);
    await poll(() => person.place()).toMatchObject({ acts: [] });
    await person.button("Return to the last run").waitFor();
    await eventually(async () => {
      const [notice] = await boxesOf(page.locator("vsr-notices .notice"));
      const covered = (await boxesOf(replicas)).filter((replica) => !isApart(notice, replica));
      assert.deepEqual(covered, [], `${viewport.width} px`);
    });
    await person.button("Return to the last run").click();
    await person.at(200);
    await poll(() => person.place()).toMatchObject({ hash: before.hash });
  }
  await person.panel("Runs and branches");
  await person.button(/^crash R1 at 1\.50 s, after crash R0/).waitFor();
  await person.acts(person.button(/^Restart: R0/));
  await person.button(/^restart R0 at 2\.01 s, after 2 actions/).waitFor();
  await person.button("Close the panel").click();
});

test("in a very low window, the answers cover no row of a decision", async () => {
  await show({ width: 683, height: 325 }, "v=1&story=two-logs");
  const answers = page.getByRole("group", { name: "Answers" });
  for (let presses = 0; (await page.locator("vsr-decision").count()) === 0; presses += 1) {
    assert.ok(presses < 100);
    await person.button(/^(Next|Skip ahead)$/).evaluateAll(([button]) => button?.click());
    await person.idle();
  }
  await page.locator("vsr-decision table").waitFor();
  await settle();
  await assertInSight(page.locator("vsr-decision td").last());
  await assertInSight(answers.getByRole("button").last());
});

test("on paper that is narrower than the window, every replica is printed", async () => {
  await show(DESKTOP, `${FREE}&replicas=5&at=100`);
  // As in printing, the picture gets no frame in which to draw itself again.
  const margins = await page.locator("vsr-stage").evaluate((stage) => {
    dispatchEvent(new Event("beforeprint"));
    stage.style.width = "500px";
    const labels = [...stage.shadowRoot.querySelectorAll(".drawing text")];
    const found = labels.map((label) => stage.getBoundingClientRect().right - label.getBoundingClientRect().right);
    stage.style.width = "";
    dispatchEvent(new Event("afterprint"));
    return found;
  });
  assert.ok(margins.length >= 5 && Math.min(...margins) >= 0, margins.join());
  const pdf = await page.pdf({ format: "A4" });
  assert.match(pdf.toString("latin1"), /\/Count 1\b/, "on one sheet");
});

sweep("opening a card moves no replica in an embed", async () => {
  for (const link of [...sized([5], [3, 5, 9]).map((count) => `${FREE}&replicas=${count}&at=100`), "v=1&story=rescue&at=36"]) {
    await page.goto("about:blank");
    await page.goto(`${site.url}embed.html#${link}`);
    await person.button(/Play/).click();
    await person.replica(1).waitFor();
    await person.button("Pause").evaluateAll(([button]) => button?.click());
    for (const viewport of [EMBED, PHONE]) {
      await show(viewport);
      await assertCardMovesNothing(person.replica(1), link);
    }
  }
});
