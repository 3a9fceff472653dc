/** A crowded screen: the timeline moves no replica, no label is cut, and every fault can be ended. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { inspect } from "../../test/stage/covered.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const FREE = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const DESKTOP = { width: 1440, height: 900 };
const LAPTOP = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 844 };
const SHORT = { width: 844, height: 390 };
const EMBED = { width: 720, height: 420 };
const WINDOWS = [DESKTOP, LAPTOP, PHONE, SHORT];

const MIXES = {
  mixed: "67.cut.0678-12345_120.clog.1to2.0_160.pause.3_200.lie.4_240.slow.6.100_300.crash.7&at=553",
  crashes: "100.crash.0_150.crash.1_200.crash.2_250.crash.3_300.crash.4_350.crash.5&at=900",
  links: "67.mute.01-2345678_90.clog.2to3.0_110.clog.c1to0.0_130.hold.4to5.Commit_150.delay.6to7.50_170.pause.8&at=1500",
  disks: "50.send.c0.milk_100.hang.1_120.lie.2_140.slow.3.20_160.pause.4_180.kill.5_400.crash.0&at=1500",
};
const crowded = (mix) => `${FREE}&replicas=9&act=${MIXES[mix]}`;

const site = await openSite();
const person = await Person.calm(site, { hasTouch: true });
const { page } = person;
after(() => person.close().finally(() => site.close()));

const faults = page.getByRole("group", { name: "Active faults" });
const list = faults.getByRole("dialog", { name: "All active faults" });
const more = faults.getByRole("button", { name: /^\d+ (more|faults?)$/ });
const boxesOf = (locator) => locator.evaluateAll((all) => all.map((each) => each.getBoundingClientRect().toJSON()));
const clusterBoxes = () => boxesOf(page.locator("vsr-stage :is(.node, .log)"));

/** A resize is observed, and then drawn. */
async function settle() {
  await page.evaluate(() => document.querySelector("vsr-app")?.idle());
  await person.loaded();
  await page.waitForFunction(() => document.fonts.size > 0);
  await page.evaluate(async () => {
    await document.fonts.ready;
    for (let frame = 0; frame < 6; frame += 1) await new Promise(requestAnimationFrame);
  });
}

async function show(viewport, link) {
  await page.setViewportSize(viewport);
  if (viewport === EMBED) {
    await page.goto("about:blank");
    await page.goto(`${site.url}embed.html#${link}`);
    await person.button(/Play/).click();
    await person.replica(1).waitFor();
    await person.button("Pause").evaluateAll(([button]) => button?.click());
  } else {
    await person.open(link);
  }
  await settle();
}

/** @returns {Promise<string[]>} the labels of the drawings that are shortened, clipped or covered */
async function cutLabels(selector) {
  const drawings = await page
    .locator(selector)
    .filter({ visible: true })
    .evaluateAll((hosts) =>
      hosts.map(({ shadowRoot }) => {
        const layers = [...shadowRoot.querySelectorAll(".drawing")];
        const { width, height } = (layers[0].closest(".surface") ?? layers[0].closest("svg")).getBoundingClientRect();
        return { markup: layers.map((layer) => layer.innerHTML).join(""), width, height };
      }),
    );
  assert.ok(drawings.length > 0, selector);
  return drawings.flatMap(({ markup, ...size }) => {
    const { labels, faults: covered } = inspect(markup, size);
    assert.ok(labels.length >= 9, `${selector} has ${labels.length} labels`);
    return [...covered, ...labels.filter((label) => /.…/.test(label))];
  });
}

/** @returns {Promise<string[]>} the visible labels and buttons that are not whole on the screen, without scrolling */
function cutControls(within) {
  const isCut = (element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const [x, y] = [(left + right) / 2, (top + bottom) / 2];
    const edges = [
      [left + 2, y],
      [right - 2, y],
      [x, top + 2],
      [x, bottom - 2],
    ];
    const isHit = (point) => element.contains(element.getRootNode().elementFromPoint(...point));
    return element.scrollWidth > element.clientWidth + 1 || !edges.every(isHit) ? element.textContent : [];
  };
  const visible = within.locator("button, b").filter({ visible: true });
  return visible.all().then(async (all) => (await Promise.all(all.map((each) => each.evaluate(isCut)))).flat());
}

const PRESSES = {
  mouse: (control) => control.click(),
  touch: (control) => control.tap(),
  async keyboard(control) {
    for (let stops = 0; !(await control.evaluate((element) => element.matches(":focus"))); stops += 1) {
      assert.ok(stops < 20, `Tab does not reach ${control}`);
      await page.keyboard.press("Tab");
    }
    await page.keyboard.press("Enter");
  },
};

/** Ends six faults, and checks that the presses are on the screen and that the list's buttons stay put. */
async function endAll(press, where) {
  await poll(() => cutControls(faults), where).toEqual([]);
  await faults.focus();
  const hasList = await more.isVisible();
  if (hasList) await press(more);
  const chips = (hasList ? list : faults).locator(".chip");
  await expect(chips, where).toHaveCount(6);
  await settle();
  if (hasList) await poll(() => cutControls(list), where).toEqual([]);
  const rows = await boxesOf(chips);
  for (let ended = 1; ended <= 6; ended += 1) {
    await press(
      chips
        .nth(hasList ? ended - 1 : 0)
        .getByRole("button")
        .last(),
    );
    await expect(faults.locator(".chips > .chip"), where).toHaveCount(6 - ended);
    if (hasList) await poll(() => boxesOf(chips), where).toEqual(rows);
  }
  if (hasList) await page.keyboard.press("Escape");
  await expect(list).toBeHidden();
  await expect(faults).toContainText("No active faults.");
}

sweep("neither a change of the timeline's level nor a first fork moves a replica or its log", async () => {
  for (const replicas of sized([3], [3, 5, 9])) {
    for (const viewport of sized([DESKTOP], WINDOWS)) {
      const where = `${replicas} replicas at ${viewport.width} px`;
      await show(viewport, `${FREE}&replicas=${replicas}&act=708.crash.0&at=1465`);
      await person.openTimeline();
      await settle();
      const before = await clusterBoxes();
      for (const level of ["Messages", "Tasks", "Overview"]) {
        await person.view(level);
        await settle();
        await poll(() => clusterBoxes(), `${level}, ${where}`).toEqual(before);
      }
      const nodes = await boxesOf(page.locator("vsr-stage .node"));
      await page.locator("vsr-timeline .slider").press("ArrowLeft");
      await poll(async () => (await person.place()).tick, where).toBeLessThan(1465);
      await person.acts(person.button("Heal"));
      await page.getByRole("group", { name: "Other branches" }).waitFor();
      await settle();
      await poll(() => boxesOf(page.locator("vsr-stage .node")), `a fork, ${where}`).toEqual(nodes);
    }
  }
});

sweep("with nine replicas and six faults, no label is cut, and every fault can be ended", async () => {
  const cut = [];
  const inputs = Object.keys(PRESSES);
  for (const [index, mix] of sized(["mixed"], Object.keys(MIXES)).entries()) {
    for (const viewport of sized([LAPTOP], [...WINDOWS, EMBED])) {
      const where = `${mix} at ${viewport.width} px`;
      const check = async (view, selector) => {
        await settle();
        cut.push(...(await cutLabels(selector)).map((label) => `${where}, ${view}: ${label}`));
      };
      await show(viewport, crowded(mix));
      await check("Cluster", "vsr-stage");
      if (viewport !== EMBED) {
        for (const view of ["Logs", "Disks", "Cluster", "Messages", "Tasks", "Overview"]) {
          await person.view(view);
          await check(view, { Logs: "vsr-logs", Disks: "vsr-logs" }[view] ?? "vsr-stage, vsr-timeline");
        }
        await person.button("Timeline").evaluateAll(([toggle]) => toggle?.click());
        await settle();
      }
      await endAll(PRESSES[inputs[(index + 2) % inputs.length]], where);
    }
  }
  assert.deepEqual(cut, []);
});

test("a double click on a chip's button ends only that fault, and then the row closes up", async () => {
  await show(LAPTOP, `${FREE}&replicas=5&act=100.crash.1_150.crash.2&at=300`);
  const restarts = faults.getByRole("button", { name: /^Restart/ });
  const [first] = await boxesOf(restarts);
  // The second click comes in the frame after the chip has gone, however slow the machine is.
  const secondTarget = await restarts.first().evaluate(async (button, { x, y, width, height }) => {
    const root = button.getRootNode();
    button.click();
    while (button.checkVisibility({ visibilityProperty: true })) await new Promise(requestAnimationFrame);
    return root.elementFromPoint(x + width / 2, y + height / 2).closest("button")?.ariaLabel ?? null;
  }, first);
  assert.equal(secondTarget, null);
  await expect(restarts).toHaveCount(1);
  await poll(async () => (await boxesOf(restarts))[0].x).toBeLessThan(first.right);
});

test("Try this fits above the timeline in a low window", async () => {
  await show({ width: 1120, height: 720 }, `${FREE}&at=300`);
  const [[line], [panel]] = [await boxesOf(page.locator("vsr-try-this .cards")), await boxesOf(page.locator(".goals"))];
  assert.ok(line.bottom <= panel.bottom, `its last line ends at ${line.bottom} px, and the panel at ${panel.bottom} px`);
});
