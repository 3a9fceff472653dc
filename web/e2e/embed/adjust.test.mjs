/** A figure with `adjust`, as Share makes it and as its reader drags it. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { centreOf, Editing, FREE_PLAY } from "../free-play/editing.mjs";
import { openHost } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());

const PARTITION = `${FREE_PLAY}&act=300.cut.0-12_450.join.0-12`;
const PHONE = { viewport: { width: 360, height: 640 }, hasTouch: true };
const isDrawn = (page) => page.locator("vsr-playground iframe:not(.loading)").waitFor();

test("Share proposes the fault that was edited last, and its reader drags it by touch and by key", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1440, height: 900 } });
  await person.open(`${PARTITION}&at=1200`);
  const editing = new Editing(person);
  await editing.select("300.cut.0-12");
  await editing.type("Lasts", "4.2");
  await person.idle();
  const dialog = await person.share("Figure");
  const codeField = dialog.getByLabel("Code", { exact: true });
  await expect(dialog.getByLabel("Let the reader adjust")).toBeChecked();
  await expect(codeField).toHaveValue(/<vsr-playground figure [^>]*adjust="300\.length=0\.1s\.\.10s"/);
  await expect(dialog.frameLocator("iframe").getByRole("slider")).toHaveAttribute("aria-busy", "false");
  await person.picture("adjust-share");
  await isClean(person, "a figure to adjust");

  const type = async (name, text) => {
    await dialog.getByRole("textbox", { name, exact: true }).fill(text);
    await person.page.keyboard.press("Tab");
  };
  await type("To", "0.05");
  await expect(dialog.getByRole("alert")).toContainText("a lower value to a higher one");
  await expect(person.button("Copy code")).toBeDisabled();
  await type("To", "30");
  await expect(codeField).toHaveValue(/ to="4000"/);
  await type("To", "8,5");
  await expect(codeField).toHaveValue(/adjust="300\.length=0\.1s\.\.8\.5s"/);
  const code = await codeField.inputValue();
  const [download] = await Promise.all([person.page.waitForEvent("download"), person.button("Save poster").click()]);
  const poster = await readFile(await download.path(), "utf8");
  assert.match(poster, /Partition of 4\.2 s.*class="values"|class="values".*Partition of 4\.2 s/s);

  await dialog.getByLabel("What the reader adjusts").selectOption({ label: "Heartbeat timeout" });
  await expect(codeField).toHaveValue(/adjust="heartbeat-wait=1s\.\.10s"/);
  await dialog.getByLabel("Let the reader adjust").uncheck();
  await expect(dialog.getByRole("combobox", { name: "View" })).toBeVisible();
  await person.close();

  const { page, embed, close } = await host.post(code.replace(/<script.*<\/script>/, ""), PHONE);
  await page.evaluate(() => addEventListener("state", ({ detail }) => Object.assign(window, { link: detail.link })));
  await isDrawn(page);
  const slider = embed.getByRole("slider", { name: "Length of the partition" });
  await expect(slider).toHaveAttribute("aria-valuetext", /^Partition of 4\.2 s: the longest wait is 6\.9\d? s\. .*no view change/);
  await expect(slider).toHaveAttribute("aria-busy", "false");
  const finger = new Editing({ page }, true);
  await finger.drag(await centreOf(slider), 200);
  await expect(slider).toHaveAttribute("aria-valuetext", /^Partition of 8\.5 s: .*1 view change/);
  await poll(() => page.evaluate(() => window.link)).toMatch(/act=300\.cut\.0-12_1150\.join\.0-12/);
  await expect(embed.getByRole("link", { name: "Open in the playground" })).toHaveAttribute("href", /_1150\.join/);
  await finger.drag(await centreOf(embed.locator(".target.grip").first()), -200);
  await expect(slider).toHaveAttribute("aria-valuetext", /^Partition of 100 ms/);
  await slider.press("ArrowRight");
  await slider.press("Shift+ArrowRight");
  await expect(slider).toHaveAttribute("aria-valuetext", /^Partition of 1\.2 s/);
  await slider.press("Space");
  await page.locator("vsr-playground").evaluate((it) => [it.play(), it.reset()]);
  await expect(slider).toHaveAttribute("aria-valuetext", /^Partition of 4\.2 s/);
  await poll(() => page.locator("vsr-playground").evaluate((it) => it.status)).toMatchObject({ tick: 0, isPlaying: false });
  await close();
});

test("a wrong adjust fires failed, and a corrected one opens", async () => {
  const { page, embed, close } = await host.post(`<vsr-playground figure adjust="300.length=1s..2s" to="900" link="${PARTITION}"></vsr-playground>`);
  await isDrawn(page);
  await page.evaluate(() => addEventListener("failed", ({ detail }) => Object.assign(window, { reason: detail.reason })));
  const set = (name, value) => page.locator("vsr-playground").evaluate((it, pair) => Reflect.set(it, ...pair), [name, value]);
  const failsWith = async (pattern) => {
    await poll(() => page.evaluate(() => window.reason)).toMatch(pattern);
    await expect(embed.getByRole("alert")).toHaveText(pattern);
  };
  await set("adjust", "300.length=5s..1s");
  await failsWith(/a lower value to a higher one/);
  await set("adjust", "heartbeat-wait=1s..6s");
  await expect(embed.getByRole("slider", { name: "Heartbeat timeout" })).toHaveAttribute("aria-valuenow", "500");
  await set("to", null);
  await failsWith(/needs the last tick/);
  await close();
});
