/** Share's figure editor: its posters, what it keeps, and its code in a post. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import MarkdownIt from "markdown-it";
import { frameOf, openHost } from "../host-page.mjs";
import { openFigureEditor } from "./figure-editor.mjs";

const host = await openHost();
after(() => host.close());

test("each view has its own poster, which outlasts an edit, and the figure outlasts a reload", async () => {
  const { person, dialog, view, sentence, savePoster, copy } = await openFigureEditor(host.site);
  const address = dialog.getByLabel("Public address");
  assert.ok((await address.boundingBox()).y < 400, "the address is above the fold");
  await address.fill("/vsr/");
  const first = (await savePoster()).suggestedFilename();
  await view.selectOption("messages");
  const name = (await savePoster()).suggestedFilename();
  assert.notEqual(name, first);
  await sentence.fill("The backups wait.");
  assert.ok((await copy()).includes(`poster="${name}"`));
  await dialog.getByLabel("Height").fill("380");
  await sentence.focus();
  await dialog.getByText("Save its poster again.").waitFor();
  const code = await copy();
  assert.match(code, /^<script src="\/vsr\/embed\.js">.* height="380".*<pre hidden>.*`epoch=\d.*^## The backups wait\.$/ms);
  assert.ok(code.includes(`<img src="${name}"`), "reader modes have a picture");

  await person.page.reload();
  await person.at(900);
  await person.share("Figure");
  assert.equal(await copy(), code);
  await person.button("New figure").click();
  assert.doesNotMatch(await copy(), /backups wait|poster=|height=/);
  await dialog.getByRole("button", { name: "Undo" }).click();
  assert.equal(await copy(), code);
  await view.selectOption("crashes");
  assert.match(await copy(), / link="[^"]*epoch=\d/);
  await person.close();
});

test("a sentence is corrected in an indented Markdown post and stays text, as it does in a packed link", async () => {
  const { person, dialog, view, sentence, copy } = await openFigureEditor(host.site);
  const typed = "Teh </pre></vsr-playground> <b>x</b> {{y}} &text=1 %41 clients=99";
  await view.selectOption("clients");
  await sentence.fill("Settings: load=1");
  await dialog.getByRole("alert").getByText("Reword that step.").waitFor();
  await sentence.fill(typed);
  const source = (await copy()).replace("Teh", "The").replace(/^/gm, "  ");
  await dialog.getByLabel("Format").selectOption("url");
  const packed = `<vsr-playground link="${new URL(await copy()).hash.slice(1)}" figure="1" steps="1"></vsr-playground>`;
  await person.close();

  const watch = '<script>addEventListener("failed", ({ detail }) => console.error(detail.reason))</script>';
  const { page, close } = await host.post(watch + new MarkdownIt({ html: true }).render(source) + packed, { reducedMotion: "reduce" });
  await frameOf(page, "[show]").getByText(typed.replace("Teh", "The")).waitFor();
  await frameOf(page, "[link]").getByText(typed).waitFor();
  await close();
});
