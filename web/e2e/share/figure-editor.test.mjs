/** Share's figure editor: its posters, what it keeps, and its code in a post. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import MarkdownIt from "markdown-it";
import { packStory } from "../../pure/story/url.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { parse } from "../../test/share/figures.mjs";
import { expect, poll } from "../expect.mjs";
import { frameOf, openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { openFigureEditor } from "./figure-editor.mjs";
import { queryForm } from "../../pure/share/url-forms.js";

const host = await openHost();
after(() => host.close());

test("each view has its own poster, which outlasts an edit, and the figure outlasts a reload", async () => {
  const { person, dialog, view, sentence, savePoster, copy } = await openFigureEditor(host.site);
  const address = dialog.getByLabel("Public address");
  const field = dialog.getByLabel("Code", { exact: true });
  await poll(async () => (await address.boundingBox()).y, "the address is above the fold").toBeLessThan(400);
  await address.fill("/vsr/");
  const first = (await savePoster()).suggestedFilename();
  await view.selectOption("messages");
  const name = (await savePoster()).suggestedFilename();
  assert.notEqual(name, first);
  await sentence.fill("The backups idle.");
  await expect(field).toHaveValue(/^## The backups idle\.$/m);
  await poll(() => field.inputValue()).toContain(`poster="${name}"`);
  await dialog.getByLabel("Height").fill("380");
  await sentence.focus();
  await dialog.getByText("Save its poster again.").waitFor();
  const code = await copy();
  assert.match(code, /^<script src="\/vsr\/embed\.js">.* height="380".*<pre hidden>.*`epoch=\d.*^## The backups idle\.$/ms);
  assert.ok(code.includes(`<img src="${name}"`), "reader modes have a picture");

  await person.page.reload();
  await person.at(900);
  await person.share("Figure");
  await expect(field).toHaveValue(code);
  await person.button("New figure").click();
  await expect(field).toHaveValue(/^(?!.*(backups idle|poster=|height=))<script /s);
  await dialog.getByRole("button", { name: "Undo" }).click();
  await expect(field).toHaveValue(code);
  await view.selectOption("crashes");
  await expect(field).toHaveValue(/ link="[^"]*epoch=\d/);
  await person.close();
});

test("the code takes its script from the author's copy and its poster from their folder, and still links to the full site", async () => {
  const { person, dialog, savePoster } = await openFigureEditor(host.site);
  const code = () => dialog.getByLabel("Code", { exact: true }).inputValue();
  const name = (await savePoster()).suggestedFilename();
  await dialog.getByText(`Put ${name} beside your page.`).waitFor();
  await dialog.getByLabel("Address of your copy").fill("/blog/vsr");
  await dialog.getByLabel("Poster folder").fill("images/");
  await dialog.getByText("Enter a path from your site’s root, such as /posters/").waitFor();
  await poll(code).toContain(`poster="${name}"`);
  await dialog.getByLabel("Poster folder").fill("/images/");
  await dialog.getByText(`Put ${name} in /images/.`).waitFor();
  const parts = ['<script src="/blog/vsr/embed.js">', `poster="/images/${name}"`, `<img src="/images/${name}"`, `href="${host.site.url}`];
  for (const part of parts) await poll(code).toContain(part);

  await person.page.reload();
  await person.at(900);
  await person.share("Figure");
  for (const part of parts) await poll(code).toContain(part);
  await person.close();
});

test("a typed write is proposed as What happened, until the author chooses a view", async () => {
  const person = await Person.calm(host.site);
  const link = "v=1&load=0&retry=50&act=100.send.c0.one_200.crash.0_260.send.c0.two";
  const told = await whatHappenedIn(link, 270, { looksAhead: true });
  assert.ok(told.outcome_at > 270, "the outcome is ahead of the playhead");
  await person.open(`${link}&at=270`);
  const dialog = await person.share("Figure");
  const [view, field] = [dialog.getByRole("combobox", { name: "View" }), dialog.getByLabel("Code", { exact: true })];
  await expect(field).toHaveValue(new RegExp(` show="what-happened" to="${told.until}" height="`));
  await expect(dialog.getByLabel("Sentence of step 1", { exact: true })).toBeHidden();
  const code = await field.inputValue();
  for (const text of [told.headline, ...told.steps.map((step) => step.text)]) assert.ok(code.includes(text), text);
  const [download] = await Promise.all([person.page.waitForEvent("download"), person.button("Save poster").click()]);
  const saved = await readFile(await download.path(), "utf8");
  assert.match(saved, />two</);

  await dialog.getByRole("combobox", { name: "Follow" }).selectOption("write.0");
  await expect(field).toHaveValue(/ subject="write\.0".*caption="“one”/);
  await view.selectOption("logs");
  await expect(field).toHaveValue(/^Marks: .*“one”/m);
  await person.button("Close").click();
  await person.share("Figure");
  await expect(view).toHaveValue("logs");
  await person.close();

  const { page, embed, close } = await host.post(`<div style="width:680px">${code}</div>`);
  await embed.getByText("two", { exact: true }).first().waitFor();
  const [, start, share] = / height="clamp\(\d+px, (\d+)px - (\d+)cqw/.exec(code);
  await poll(async () => (await page.locator("vsr-playground").boundingBox()).height).toBeCloseTo(start - share * 6.8, 0);
  await close();
});

test("on a phone, the preview of What happened grows to fit its steps", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 390, height: 844 } });
  await person.open("v=1&load=0&act=50.cut.0c0-12_70.send.c0.milk_700.heal&at=950");
  const dialog = await person.share("Figure");
  const picture = dialog.frameLocator("iframe").getByRole("region", { name: "What happened" });
  await expect(picture).toHaveAttribute("aria-busy", "false");
  await poll(() => picture.evaluate((it) => it.scrollHeight - it.clientHeight)).toBe(0);
  await expect(picture.locator("svg > g > g")).toHaveAttribute("transform", /scale\(1\.0+\)/);
  await person.close();
});

test("steps that an earlier build stored keep their view and the author's sentences", async () => {
  const person = await Person.calm(host.site);
  const link = "v=1&load=0&act=100.send.c0.one_200.crash.0";
  await person.open(`${link}&at=900`);
  const steps = [
    { tick: 150, sentence: "Mine" },
    { tick: 200, sentence: "", proposed: "R0 crashed." },
  ];
  const options = { show: "cluster", caption: "" };
  const edits = { steps: { cluster: steps }, hasSteps: true, keepsStory: true, options, posters: {}, format: "element" };
  const dialog = await person.share("Figure");
  await dialog.getByLabel("Height").fill("400");
  await dialog.getByLabel("Height").blur();
  await person.page.evaluate((edits) => {
    const { link } = JSON.parse(sessionStorage.getItem("vsr-figure"));
    sessionStorage.setItem("vsr-figure", JSON.stringify({ link, edits }));
  }, edits);
  await person.page.reload();
  await person.at(900);
  await person.share("Figure");
  await expect(dialog.getByLabel("Code", { exact: true })).toHaveValue(/show="cluster".*^## Mine$.*^## R0 crashed\.$/ms);
  await person.close();
});

/** @returns {Promise<string[]>} the code of each part of Share, rendered as a Markdown post */
async function postsOf(link, parts) {
  const person = await Person.shared(host.site);
  await person.open(link);
  await person.idle();
  await person.page.getByRole("article", { name: "Story" }).waitFor();
  const posts = [];
  for (const part of parts) {
    const field = (await person.share(part)).getByLabel("Code", { exact: true });
    await expect(field).toHaveValue(/./);
    posts.push(new MarkdownIt({ html: true }).render(await field.inputValue()));
  }
  await person.close();
  return posts;
}

test("a story's figure keeps its decision, the rules that were disabled, and the cards that tell of it", async () => {
  const { rules, broken } = parse(await readFile(new URL("../../../engine/stories/a3.md", import.meta.url), "utf8"));
  const [decision] = await postsOf("v=1&story=late-prepare", ["Figure"]);
  const [mutation] = await postsOf(`v=1&story=a3&mutations=${rules.join("-")}`, ["Figure"]);
  assert.match(mutation, new RegExp(`<vsr-playground [^>]* mutations="${rules.join("-")}"`));
  const { page, embed, close } = await host.post(decision + mutation, { reducedMotion: "reduce" });
  await embed.getByRole("slider").press("End");
  await embed.getByRole("button", { name: "Store it" }).click();
  await embed.getByRole("button", { name: "Store it", pressed: true }).waitFor();

  await page.locator("vsr-playground").last().scrollIntoViewIfNeeded();
  const second = frameOf(page, "vsr-playground >> nth=1");
  await second.getByRole("slider").press("End");
  await second.getByText(broken.cards.at(-1).title).first().waitFor();
  await close();
});

test("both kinds of embed hold a story once, as Markdown, and its rule can be written", async () => {
  const story = "# Mine\n\nSettings: `load=0`\n\n## Teh fix\n\n    0.warm.1\n\nWrite: commit\n\n## Done\n\nWait: 20 ticks";
  const posts = await postsOf(`${parse(story).link}&text=${await packStory(story)}`, ["Playground", "Figure"]);
  for (const [index, post] of posts.entries()) {
    assert.deepEqual(post.match(/Teh|text=/g), ["Teh"]);
    const { page, embed, close } = await host.post(post.replace("Teh", "The"), { reducedMotion: "reduce" });
    if (index === 0) await pressPlay(embed);
    await page.locator("vsr-playground").evaluate((element) => element.step(1));
    await embed.getByText("The fix").first().waitFor();
    await embed.getByRole("button", { name: "Check my rule" }).waitFor();
    await close();
  }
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
  const packed = `<vsr-playground link="${new URL(queryForm(await copy())).hash.slice(1)}" figure="1" steps="1"></vsr-playground>`;
  await person.close();

  const watch = '<script>addEventListener("failed", ({ detail }) => console.error(detail.reason))</script>';
  const { page, close } = await host.post(watch + new MarkdownIt({ html: true }).render(source) + packed, { reducedMotion: "reduce" });
  await frameOf(page, "[show]").getByText(typed.replace("Teh", "The")).waitFor();
  await frameOf(page, "[link]").getByText(typed).waitFor();
  await close();
});

test("a proposed sentence is text, which follows its step until one word of it is changed", async () => {
  const { person, dialog, sentence } = await openFigureEditor(host.site);
  const [field, moment] = ["Code", "Moment of step 1"].map((label) => dialog.getByLabel(label, { exact: true }));
  await expect(sentence).toHaveValue(/R0.* crashed/);
  await moment.fill("100");
  await expect(sentence).toHaveValue(/^(?!.*crashed)./);
  const proposed = await sentence.inputValue();
  await sentence.press("Home");
  await sentence.pressSequentially("So: ");
  await moment.fill("200");
  await expect(sentence).toHaveValue(`So: ${proposed}`);
  await expect(field).toHaveValue(/^## So: .*\n(?: {4}.*\n)*Wait: tick 200$/m);
  await sentence.fill("");
  await expect(field).toHaveValue(/^(?!.*So: )./s);
  await expect(sentence).toHaveValue("");
  await sentence.blur();
  await expect(sentence).toHaveValue(/./);
  await person.close();
});

test("What I see takes the range, the tick or the card's picture that is on screen, and can be undone", async () => {
  const person = await Person.calm(host.site);
  const run = "v=1&load=0.2&act=300.crash.0&at=900";
  const cases = [
    [run, "?view=messages&range=780-860", / show="messages" from="780" to="860" caption=/],
    [run, "?table=disk", / show="logs" .*table="disk" from="900" to="900"/],
    ["v=1&story=tick", "?card=5", /^Tags: .*tick phases.*^Wait: tick 62\nShow: tasks, before poll 2$/ms],
  ];
  for (const [link, query, code] of cases) {
    await person.open(link, query);
    await person.idle();
    const dialog = await person.share("Figure");
    const field = dialog.getByLabel("Code", { exact: true });
    await expect(field).toHaveValue(/./);
    const proposed = await field.inputValue();
    await person.button("What I see").click();
    await expect(field).toHaveValue(code);
    await dialog.getByRole("button", { name: "Undo" }).click();
    await expect(field).toHaveValue(proposed);
  }
  await person.close();
});

test("a story's figure answers its quiz, and has the buttons of a card that waits for its reader", async () => {
  const [[quiz], [walkthrough]] = [await postsOf("v=1&story=tick", ["Figure"]), await postsOf("v=1&story=clog-it", ["Figure"])];
  const { page, embed, close } = await host.post(quiz + walkthrough, { reducedMotion: "reduce", viewport: { width: 360, height: 740 } });
  await embed.getByRole("slider").waitFor();
  await page
    .locator("vsr-playground")
    .first()
    .evaluate((element) => element.step(5));
  await embed.getByText("A draw from the seeded PRNG").waitFor();
  await embed.locator(".phase.current").getByText("Packets arrive").waitFor();

  await page.locator("vsr-playground").last().scrollIntoViewIfNeeded();
  const second = frameOf(page, "vsr-playground >> nth=1");
  await second.getByRole("slider").press("End");
  for (const name of ["Clog R0–R1", "Write “pear”", "Clog R0–R2"]) await second.getByRole("button", { name }).click();
  await second.getByText("Both links are clogged").waitFor();
  await close();
});
