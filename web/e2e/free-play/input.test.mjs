/** Space after a click, Auto's speed between actions, and leaving What happened on a phone. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { frameOf, openHost } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
const { site } = host;
after(() => host.close());

const FREE_PLAY = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const CONTROLS = "button, summary, [role=button], [role=slider]";
const CLICKS_MAX = 45;

/** Presses Space twice, which must play and pause in either order, and click nothing. */
async function assertSpaceToggles({ page }, name, root = page) {
  const shell = root.locator("vsr-page, vsr-embed");
  const read = () =>
    shell.evaluate(async ({ app }) => {
      await app.commands.idle();
      const { playback, selection } = app.store.state;
      return { isPlaying: playback.isPlaying, clicks: window.clicks, tool: selection.tool, target: selection.target };
    });
  await shell.evaluate(() => {
    if (window.clicks === undefined) addEventListener("click", () => (window.clicks += 1), true);
    window.clicks = 0;
  });
  const before = await read();
  for (const isPlaying of [!before.isPlaying, before.isPlaying]) {
    await page.keyboard.press("Space");
    await poll(read, name).toEqual({ ...before, isPlaying });
  }
}

test("after a click on any control of free play, Space plays and pauses", async () => {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  const { page } = person;
  const run = `${FREE_PLAY}&act=200.crash.2&at=300`;
  await person.open(run, "?speed=0.005&idle=play");
  const controls = page.locator("vsr-free-play").locator(CONTROLS).filter({ visible: true });
  await person.whatHappened.waitFor();
  const look = (all) =>
    all.flatMap((control) => {
      const { left, top, width, height } = control.getBoundingClientRect();
      const [x, y] = [left + width / 2, top + height / 2];
      // Without its numbers, a name stays the same while time passes.
      const name = (control.ariaLabel ?? control.textContent).replace(/[\d.\s]+/g, " ").trim();
      return control.contains(control.getRootNode().elementFromPoint(x, y)) ? { name, x, y } : [];
    });
  const clicked = new Set();
  while (clicked.size < CLICKS_MAX) {
    // A click may have changed the screen.
    const next = (await controls.evaluateAll(look)).find(({ name }) => !clicked.has(name));
    if (!next) break;
    const { name, x, y } = next;
    clicked.add(name);
    await page.mouse.click(x, y);
    await person.idle();
    const dialog = page.getByRole("dialog");
    if (await dialog.isVisible()) await dialog.getByRole("button", { name: "Close" }).click();
    // Watch ends at the first Space, as another test checks.
    await page.locator("vsr-page").evaluate(({ app }) => app.store.playback.pause());
    await assertSpaceToggles(person, name);
    await page.keyboard.press("Escape");
    await person.idle();
  }
  assert.ok(clicked.size >= 25, [...clicked].join("; "));
  await person.close();
});

test("Space does not press again a clicked replica, menu or checkbox, or what a click moved the focus to", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open(`${FREE_PLAY}&at=300`, "?speed=0.005&idle=play");
  for (const control of [person.button("Send"), person.button("Crash"), person.replica(0), person.button("Heal")]) {
    await control.click();
    await assertSpaceToggles(person, `${control}`);
  }
  await person.button("Send").click();
  await page.keyboard.press("ArrowRight");
  await assertSpaceToggles(person, "after a key that leaves the focus in place");
  await person.speed.click();
  await page.keyboard.press("Enter");
  await assertSpaceToggles(person, "Speed");
  await person.button("Share").click();
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await expect(person.button("Share")).toBeFocused();
  await assertSpaceToggles(person, "Share");
  await person.button("Clog").click();
  await page.locator("vsr-tool-prompt label:has([type=checkbox])").click();
  await assertSpaceToggles(person, "a checkbox's label");
  await person.goTo("Free play");
  await assertSpaceToggles(person, "a link");
  await person.close();
});

test("Space still presses what the keyboard focused, types in a field, and works in a dialog", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  const press = async (...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  const sends = async () => (await person.place()).acts.filter((act) => act.includes(".send.")).length;
  await person.open(`${FREE_PLAY}&at=300`);
  const field = page.getByRole("textbox", { name: "Message" });
  await field.click();
  await page.keyboard.type("a b");
  await expect(field).toHaveValue("a b");
  await press("Tab", "Space");
  await poll(sends).toBe(1);
  await person.button("Send").click();
  await press("Shift+Tab", "Tab", "Space");
  await poll(sends).toBe(3);

  await page.getByRole("tab", { name: "Cluster" }).click();
  await press("ArrowRight", "ArrowLeft", "Space");
  await person.idle();
  await expect(person.button("Play")).toBeVisible();

  await person.menu("Help");
  const checkbox = page.getByRole("checkbox", { name: "Enable keyboard shortcuts" });
  await checkbox.click();
  await press("Space");
  await expect(checkbox).toBeChecked();
  await checkbox.click();
  await press("Escape");
  await person.button("Send").click();
  await press("Space");
  await poll(sends, "without shortcuts, Space is the browser's").toBe(5);
  await person.close();
});

test("Space plays and pauses after a tap, in a story and in an embed", async () => {
  const person = await Person.calm(site, PHONE);
  await person.open(`${FREE_PLAY}&at=300`);
  await person.button("Heal").tap();
  await assertSpaceToggles(person, "a tap");
  await person.visit("v=1&story=rescue");
  await person.button("Crash").tap();
  await assertSpaceToggles(person, "a story");
  await person.close();

  const { page, context } = await host.post('<vsr-playground seed="7" height="500"></vsr-playground>');
  const embed = frameOf(page);
  await embed.getByRole("button", { name: /^Play/ }).click();
  await embed.getByRole("button", { name: "Heal", exact: true }).click();
  await assertSpaceToggles({ page }, "an embed", embed);

  // The embed does not see this Tab go down.
  await page.evaluate(() => document.querySelector("vsr-playground").after(document.createElement("input")));
  await page.locator("vsr-playground + input").click();
  await page.keyboard.press("Shift+Tab");
  await embed.locator("vsr-embed").evaluate(() => {
    addEventListener("keydown", (event) => (window.spaceEvent = event), true);
  });
  await page.keyboard.press("Space");
  const isTaken = await embed.locator("vsr-embed").evaluate(() => window.spaceEvent.defaultPrevented);
  assert.equal(isTaken, false, "Space belongs to the control that Tab reached from the host page");
  await context.close();
});

test("three crashes within four seconds of playback land within one simulated second", async () => {
  const person = await Person.clocked(site);
  await person.open(`${FREE_PLAY}&at=200`);
  await person.button("Play").click();
  for (const id of [0, 1, 2]) {
    await person.button("Crash").press("Enter");
    await person.page.clock.runFor(700);
    await person.replica(id).press("Enter");
    await person.page.clock.runFor(1200);
  }
  const ticks = (await person.place()).acts.map((act) => Number.parseInt(act, 10));
  assert.equal(ticks.length, 3);
  assert.ok(ticks[2] - ticks[0] > 20 && ticks[2] - ticks[0] <= 100, `${ticks}`);
  await person.close();
});

test("on a phone, Back and Escape close What happened", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  const leave = person.button("Show the controls");
  await person.open(`${FREE_PLAY}&at=300`);
  await person.acts(person.button("Send"));
  for (const close of [() => page.goBack(), () => page.keyboard.press("Escape"), () => page.goBack()]) {
    await person.button("What happened").tap();
    await leave.waitFor();
    await close();
    await expect(leave).toHaveCount(0);
    await poll(async () => (await person.place()).acts).toHaveLength(1);
  }

  person.readsWhatHappened = true;
  await person.open(`${FREE_PLAY}&act=200.crash.0&at=300`);
  await leave.waitFor();
  await page.goBack();
  await expect(page, "Back leaves a shared URL's first screen").toHaveURL("about:blank");
  await person.close();
});
