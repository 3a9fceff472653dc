/** The Share dialog's tabs, and what it offers on each screen. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { eventually, expect } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { visitUrl } from "../shell/visit-url.mjs";

const site = await openSite();
after(() => site.close());

test("the three tabs stay put while a part loads, changes and scrolls, at every size", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&at=20");
  await person.share();
  await person.button("Copy URL").and(page.locator(":focus")).waitFor();
  const tabs = page.getByRole("tablist", { name: "Ways to share" });
  await expect(tabs.getByRole("tab")).toHaveText(["Link", "Picture", "Embed"], { useInnerText: true });

  const start = await tabs.boundingBox();
  const download = new Promise((resolve) => void page.route("**/app-clip-*", resolve));
  await page.getByRole("tab", { name: "Picture" }).click();
  await page.getByText("Loading the clip export").waitFor();
  const loading = await tabs.boundingBox();
  assert.deepEqual(loading, start);
  await (await download).continue();

  for (const [width, height, ...parts] of [
    [1440, 900, "Command line", "Figure"],
    [390, 844, "URL", "Playground"],
    [844, 390, "Image", "Clip"],
  ]) {
    await page.setViewportSize({ width, height });
    const before = await tabs.boundingBox();
    for (const part of parts) {
      const dialog = await person.share(part);
      await dialog.getByRole("button").last().scrollIntoViewIfNeeded();
      const scrolled = await tabs.boundingBox();
      assert.deepEqual(scrolled, before, `${part} at ${width} px`);
    }
  }
  await isClean(person, "Share");
  await page.setViewportSize({ width: 1280, height: 800 });
  await person.close();
});

test("Share offers what is on screen, and names a run that is not", async () => {
  const person = await Person.shared(site);
  const field = async (part, role, name) => (await person.share(part)).getByRole(role, { name, exact: true });
  await visitUrl(person, "?view=messages&table=disk#v=1&seed=7&at=20");
  await expect(await field("Image", "combobox", "Content")).toHaveValue("disks");
  await expect(await field("Playground", "textbox", "Code")).toHaveValue(/show=messages\+logs&amp;table=disk/);
  await person.button("Close").click();

  await person.library();
  await expect(await field("URL", "textbox", "URL")).toHaveValue(`${site.url}?view=stories`);
  await (await person.share("Image")).getByText("open last: seed 7, at 0.20 s").waitFor();

  await visitUrl(person, "?bug=early-reply&first=1");
  const urlField = await field("URL", "textbox", "URL");
  await eventually(async () => {
    const url = new URL(await urlField.inputValue());
    assert.deepEqual([url.pathname, url.searchParams.get("bug")], ["/", "early-reply"], "no story's preview page");
  });
  const code = await field("Playground", "textbox", "Code");
  await expect(code).toHaveValue(/embed\.html\?bug=early-reply&[^"]*show=bug[^"]*#[^"]*&amp;first=1&/);
  await person.close();
});

test("every part of Share gives times in seconds, and ticks only in code", async () => {
  const person = await Person.calm(site);
  await person.open("v=1&seed=7&act=200.crash.0&at=900");
  const parts = { URL: "9.00 s", "Command line": "", Image: "", Clip: "Preview at", Playground: "", Figure: "Moment of step" };
  for (const [part, loadedText] of Object.entries(parts)) {
    const dialog = await person.share(part);
    await eventually(async () => {
      const texts = await dialog.evaluate(proseOf);
      assert.ok(texts.length > 5 && texts.some((text) => text.includes(loadedText)), part);
      const inTicks = texts.filter((text) => /\bticks?\b/i.test(text));
      assert.deepEqual(inTicks, [], part);
    });
  }
  await person.close();
});

/** Runs in the page. @returns {string[]} the texts, tooltips and accessible names, without code and previews */
function proseOf(node) {
  if (node.nodeType === Node.TEXT_NODE) return node.data.trim() || [];
  if (node.nodeType !== Node.ELEMENT_NODE || node.matches("style, code, pre, textarea, [hidden]")) return [];
  const names = ["title", "aria-label", "aria-valuetext", "placeholder", "alt"].flatMap((name) => node.getAttribute(name) ?? []);
  const children = [...(node.shadowRoot?.childNodes ?? []), ...(node.assignedNodes?.() ?? []), ...node.childNodes];
  return [...names, ...children.flatMap(proseOf)];
}
