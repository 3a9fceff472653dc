/** The editor's drafts and files: those of earlier releases and epochs, encodings, and full storage. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { valueIn } from "../../pure/link.js";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { chooseFile, download, dropFile, editor, openEditor, pressAuthoring, replaceText, shownText, text } from "./editor-controls.mjs";

const CARD = "## One\n\n    50.crash.0\n";

let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("a draft of an earlier release or epoch stays editable, and its download states the epoch", async () => {
  // All of localStorage, captured after editing four stories on that release's site.
  const stored = JSON.parse(await readFile(new URL("../data/local-storage-74866c6.json", import.meta.url), "utf8"));
  const localStorage = Object.entries(stored).map(([name, value]) => ({ name, value }));
  const storageState = { cookies: [], origins: [{ origin: new URL(site.url).origin, localStorage }] };
  const person = await Person.calm(site, { storageState, viewport: { width: 1280, height: 1600 } });
  await person.open("v=1&at=1");
  const epoch = valueIn((await person.place()).link, "epoch");
  const [{ name, value }] = localStorage;
  const markdown = JSON.parse(value).text;
  await pressAuthoring(person, "Drafts");
  await person.button(new RegExp(`^${markdown.split("\n")[0].slice(2)} `)).click();
  await poll(() => shownText(person)).toBe(markdown);
  await editor(person).getByText("Written for engine epoch 3.").waitFor();
  await text(person).press("ControlOrMeta+End");
  await person.page.keyboard.type("!");
  const saved = () => person.page.evaluate((key) => JSON.parse(window.localStorage[key]), name);
  await poll(saved).toMatchObject({ text: `${markdown}!`, epoch: 3 });

  await chooseFile(person, "old.md", `# Old\n\nSettings: \`seed=5&epoch=2\`\n\n${CARD}`);
  await editor(person).getByText("Written for engine epoch 2.").waitFor();
  await text(person).press("ControlOrMeta+End");
  await person.page.keyboard.insertText("\nStill editable.");
  await person.page.getByRole("article", { name: "Story" }).getByText("Still editable.").waitFor();
  const archived = editor(person).getByRole("link", { name: "Play on epoch 2" });
  await expect(archived).toHaveAttribute("href", /seed=5.*epoch=2&text=/);
  const original = await download(person);
  assert.match(original, /`seed=5&epoch=2`/);
  await person.button(`Move to epoch ${epoch}`).click();
  await editor(person).getByRole("note").waitFor({ state: "detached" });
  const moved = await download(person);
  assert.ok(moved.includes(`\`seed=5&epoch=${epoch}\``));
  await person.close();
});

test("files that are not UTF-8 or not stories, Ctrl+S, and full storage", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await person.open("v=1&at=1");
  const legacy = Buffer.from(`# Café\r\n\r\n${CARD}`, "latin1");
  await dropFile(person.timeline, "word.md", legacy);
  await page.getByText("word.md is not UTF-8, so it was read as Windows-1252.").first().waitFor();
  await page.getByRole("article", { name: "Story" }).getByText("Café").first().waitFor();
  await openEditor(person, "Edit this story");
  for (const [name, content, notice] of [
    ["notepad.md", legacy, "is not UTF-8"],
    ["empty.md", "", "was not opened: it is empty"],
    ["story.docx", Buffer.from("504b030414000600080000002100", "hex"), "was not opened: it is not text"],
    ["huge.md", "# Huge\n".repeat(50_000), "was not opened: a story can have at most 64 KiB"],
  ]) {
    await chooseFile(person, name, content);
    await page.getByText(`${name} ${notice}`).first().waitFor();
  }
  await poll(() => shownText(person)).toBe(`# Café\n\n${CARD}`);
  await text(person).press("ControlOrMeta+s");
  await page.getByText("Saved in this browser.").first().waitFor();
  await person.button("Versions").click();
  await editor(person).locator("summary").click();
  await isClean(person, "versions");
  await person.button("Restore").click();

  await page.evaluate(() => {
    for (let [size, count] = [1 << 22, 0]; size >= 1; count += 1) {
      try {
        localStorage.setItem(`filler${count}`, "x".repeat(size));
      } catch {
        size >>= 1;
      }
    }
  });
  await replaceText(person, `# A second story\n\n${CARD}\n${"Long. ".repeat(20)}`);
  await editor(person).getByText("Not saved: browser storage is full.").waitFor();
  const [file] = await Promise.all([page.waitForEvent("download"), text(person).press("ControlOrMeta+s")]);
  assert.equal(file.suggestedFilename(), "a-second-story.md");
  page.once("dialog", (dialog) => dialog.accept());
  await page.reload();
  await poll(() => shownText(person)).toBe(`# Café\n\n${CARD}`);
  await person.close();
});
