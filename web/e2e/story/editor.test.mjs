/** Making a story from a run, and editing it. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { sendAction } from "../../pure/data.js";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person, QUICK } from "../person.mjs";
import { download, editor, openEditor, pressAuthoring, replaceText, text } from "./editor-controls.mjs";

/** @type {import("../host-page.mjs").Host} */
let host;
before(async () => {
  host = await openHost();
});
after(() => host?.close());

/** @param {Person} person */
const card = ({ page }) => page.getByRole("article", { name: "Story" });

test("partition, send, heal, make a story, edit a caption, and play its embed on another origin", async () => {
  const person = await Person.calm(host.site, { permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await person.open(`v=1&seed=7&${QUICK}&at=30`);
  await person.button("Partition").click();
  await person.replica(0).click();
  await person.acts(person.button("Apply partition"));
  await person.acts(person.button("Send"));
  await person.seconds(2);
  await person.acts(person.button("Heal"));
  await person.seconds(1);
  const { hash } = await person.place();
  await openEditor(person);
  const generated = await download(person);
  assert.match(generated, /\.cut\..*\.send\..*\nWait: tick \d+\n.*\.heal\n/s);
  const [, title, caption] = /^## (.*)\n(?:\n| {4}.*\n|Wait: .*\n)+(?!Marks:|Wait:|\s)(.{20})/m.exec(generated);

  await text(person)
    .getByText(caption)
    .first()
    .click({ position: { x: 20, y: 8 } });
  await card(person).getByRole("heading", { name: title }).waitFor();
  await page.keyboard.press("Home");
  // Each of these keys is also a page shortcut.
  await page.keyboard.type("1 chx? ");
  await card(person).getByText(`1 chx? ${caption}`).waitFor();
  await poll(() => person.place()).toMatchObject({ acts: [] });
  await person.button("Embed").click();
  await person.button("Copy code").click();
  const code = await page.evaluate(() => navigator.clipboard.readText());
  await person.button("Close").click();
  await page.goBack();
  await page.locator("vsr-free-play").waitFor();
  await person.stands();
  await poll(() => person.place()).toMatchObject({ hash });
  await person.close();

  const post = await host.post(code);
  await pressPlay(post.embed);
  await post.embed.getByRole("article", { name: "Story" }).getByText(`1 chx? ${caption}`).waitFor();
  await post.close();
});

test("errors are marked by line, words complete, and drafts survive", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("");
  await openEditor(person, "Edit this story");
  await replaceText(person, "# Mine\n\n## One\n\n    50.crash.0\n    ");
  await page.keyboard.type("expect-r0-do");
  await page.getByRole("option", { name: /r0-down.*R0 is down/ }).click();
  await page.waitForURL(/expect-r0-down/);
  await person.at(50);
  const good = await person.place();
  await replaceText(person, "# Mine\n\n## One\n\n    heal\n    expect-view-3.20\n");
  await person.button(/^Line 6: .*timed out/).waitFor();
  await expect(page.locator(".cm-lintRange-error")).toHaveText("expect-view-3.20");
  await person.button("Share URL").click();
  await page.getByText("Fix the error on line 6 first.").waitFor();
  await poll(() => person.place()).toEqual(good);
  await isClean(person, "editor");

  await page.reload();
  await person.button(/^Line 6: .*timed out/).waitFor();
  await page.goto(`${person.url}#v=1&seed=9&at=70`);
  await person.at(70);
  await pressAuthoring(person, "Drafts");
  await openEditor(person);
  await person.button("Drafts").click();
  await person.button("Delete Mine").click();
  await person.button("Undo").click();
  await person.button(/^Mine /).click();
  await text(person).getByText("expect-view-3.20").waitFor();
  await person.close();
});

test("on a phone with blocked storage, the editor warns and keeps the draft", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 390, height: 844 }, hasTouch: true });
  await person.page.addInitScript(() => {
    const get = () => {
      throw new DOMException("Access is denied", "SecurityError");
    };
    Object.defineProperties(window, { localStorage: { get }, sessionStorage: { get } });
  });
  await person.open("v=1&act=20.crash.2&at=50");
  await openEditor(person);
  await editor(person).getByText("Not saved: this browser blocks storage.").waitFor();
  await replaceText(person, "# Mine\n\n## One\n\n    9.heal\n\nStill here.");
  await person.button("Close the editor").tap();
  await person.menu("Drafts");
  await person.button(/^Mine Not saved/).tap();
  await text(person).getByText("Still here.").tap();
  await card(person).getByText("Still here.").waitFor();
  await person.button("Enlarge the preview").tap();
  await person.acts(person.button("Send"));
  for (const name of ["More faults", "Close the panel", "Back to the editor"]) await person.button(name).tap();
  await person.button("Add my actions").waitFor();
  await person.close();
});

test("the preview is the guided screen, and a draft survives presenting, another place and Back", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("v=1&at=1", "?view=charts");
  await person.library();
  await person.button("Write your own").click();
  await openEditor(person, "New story");
  await replaceText(person, "# Mine\n\n## One\n\n    50.crash.0\n\nTyped");
  await page.locator("vsr-guided").getByRole("heading", { name: "One" }).waitFor();
  await person.replica(0, "crashed").waitFor();
  await person.timeline.press("ArrowLeft");
  await person.at(49);
  await person.menu("Present");
  await person.button("Exit").click();

  for (const [word, leave] of Object.entries({ away: () => person.goTo("Find bugs"), back: () => page.goBack() })) {
    await text(person).press("ControlOrMeta+End");
    await page.keyboard.insertText(` ${word}`);
    await leave();
    await openEditor(person, "Continue editing");
  }
  await text(person).getByText("Typed away back").waitFor();
  await person.button("Close the editor").press("Enter");
  await page.locator("vsr-card :focus").waitFor();
  await person.menu("Drafts");
  await person.button("Close the editor").press("Enter");
  await person.button("Menu").and(page.locator(":focus")).waitFor();
  await person.close();
});

test("the editor shows a message as text, adds actions, updates captions, and shares despite warnings", async () => {
  const person = await Person.calm(host.site);
  const url = person.page.getByRole("textbox", { name: "URL" });
  const message = "<b>*a*</b> [x](heal) `_` &amp; 😀 #";
  await person.open(`v=1&load=0&act=50.${sendAction(0, message)}&at=100`);
  await openEditor(person);
  await text(person).getByText("50.send").click();
  await card(person).getByText(message).first().waitFor();

  await replaceText(person, "# My failover\n\n## One\n\n    30.crash.0\n\nMy own sentence.\n");
  // Act before the preview's typing debounce has fired.
  await person.button("Send").dispatchEvent("click");
  await person.page.getByText("My failover").filter({ visible: true }).first().waitFor();
  await openEditor(person, "Add my actions");
  const extended = await download(person);
  assert.match(extended, /^# My failover\n.*My own sentence.*\d+\.send/s);

  await replaceText(person, "# R0 crashes\n\n## Crash R0\n\n    100.crash.2\n\nMine. R0 is down.\n");
  await editor(person).getByText("2 warnings.").waitFor();
  await expect(person.button(/^Line \d+, warning: stale caption/).first()).toBeVisible();
  await isClean(person, "editor with warnings");
  await person.button("Share URL").click();
  await expect(url).toHaveValue(/do=100\.crash\.2.*&text=/);
  await person.button("Close").click();
  await openEditor(person, "Update captions");
  await text(person)
    .getByText(/^## R2 /)
    .waitFor();
  await expect(text(person)).toContainText("Mine.");
  await expect(text(person)).not.toContainText("R0 is down");
  await person.button("Close the editor").click();

  // An edited challenge is shared without its author's attempt.
  await person.visit("v=1&challenge=failover");
  await person.page.getByRole("article", { name: "Challenge" }).waitFor();
  await openEditor(person, "Edit this story");
  await person.button("Crash").click();
  await person.acts(person.replica(0));
  await person.button("Share URL").click();
  await expect(url).toHaveValue(/^(?!.*&act=).*&text=/);
  await person.close();
});
