/** Making a story from a run, and editing it. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sendAction } from "../../pure/data.js";
import { splitStory } from "../../pure/story/url.js";
import { violatedProperties } from "../../pure/violations.js";
import { sized, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { engine, Person, QUICK } from "../person.mjs";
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
  assert.match(await download(person), /## Partition R0.*C0 sends.*## View change: R1 takes over.*C0 has the reply.*## Heal.*## R0 rejoins/s);

  await text(person)
    .getByText("Then: C0 sends")
    .first()
    .click({ position: { x: 20, y: 8 } });
  await card(person)
    .getByText(/^Partition R0/)
    .waitFor();
  await page.keyboard.press("Home");
  // Each of these keys is also a page shortcut.
  await page.keyboard.type("1 chx? ");
  await card(person).getByText("1 chx? Then: C0 sends").waitFor();
  assert.deepEqual((await person.place()).acts, []);
  await person.button("Embed").click();
  await person.button("Copy code").click();
  const code = await page.evaluate(() => navigator.clipboard.readText());
  await person.button("Close").click();
  await page.goBack();
  await page.locator("vsr-free-play").waitFor();
  await person.stands();
  assert.equal((await person.place()).hash, hash);
  await person.close();

  const post = await host.post(code);
  await pressPlay(post.embed);
  await post.embed.getByRole("article", { name: "Story" }).getByText("1 chx? Then: C0 sends").waitFor();
  await post.close();
});

sweep("a generated story reproduces its run", async () => {
  const { Playground } = await engine("editor");
  const outcome = (/** @type {string} */ link, /** @type {number} */ ticks) => {
    const run = new Playground(link);
    run.advance_ticks(ticks);
    const { schedule_hash, replicas, clients, violations } = run.frame();
    run.free();
    return { schedule_hash, replicas, clients, violations: violatedProperties(violations).map(({ first }) => first) };
  };
  const message = "<b>*a*</b> [x](heal) `_` &amp; 😀 #";
  const many = Array.from({ length: 300 }, (_, index) => `${index * 3 + 1}.${index % 2 ? "heal" : "cut.0-12"}`).join("_");
  const person = await Person.calm(host.site);
  await person.open("v=1&at=1");
  for (const [keys, caption] of /** @type {[string, RegExp][]} */ ([
    ["seed=3&faults=swarm&at=900", /with no actions/],
    [`act=${many}&at=1000`, /with 300 actions/],
    ["faults=heavy&mutations=M01&act=100.cut.0-12_110.send.c0.hello_120.restart.1&at=1500", /M01 disabled/],
    ["story=a3&act=90.end-story_90.crash.1&at=200.1", /- \[x\] R1.*## Crash R1/s],
    ["clients=2&do=0.warm.3_a5.crash.0&act=20.cut.2-01_90.pick.1.2&at=400", /## Partition R2/],
    [`load=0&act=50.${sendAction(0, message)}&at=100`, /is acknowledged/],
  ]).slice(sized(-3, 0))) {
    const tick = Number(/at=(\d+)/.exec(keys)?.[1]);
    await person.page.goto(`${person.url}#v=1&${keys}`);
    await person.at(tick);
    await openEditor(person);
    assert.deepEqual(await editor(person).getByRole("alert").allInnerTexts(), []);
    assert.match(await download(person), caption);
    assert.deepEqual(outcome(splitStory((await person.place()).link).rest, tick), outcome(`v=1&${keys}`, tick), keys);
    await person.button("Close the editor").click();
  }
  await openEditor(person, "Edit this story");
  await text(person).getByText("50.send").click();
  await card(person).getByText(message).waitFor();
  await person.button("Close the editor").click();

  // An edited challenge is shared without its author's attempt.
  await person.page.goto(`${person.url}#v=1&challenge=failover`);
  await card(person).getByText(message).waitFor({ state: "detached" });
  await person.stands();
  await openEditor(person, "Edit this story");
  await person.button("Crash").click();
  await person.acts(person.replica(0));
  await person.button("Share URL").click();
  assert.match(await person.page.getByRole("textbox", { name: "URL" }).inputValue(), /^(?!.*&act=).*&text=/);
  await person.close();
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
  for (const [script, error] of /** @type {[string, RegExp][]} */ ([
    ["heal\n    crsh.0", /^Line 6: .*crash/],
    ["restart.0\n    heal", /^Line 5: .*already running/],
    ["never-r0-down\n    crash.0\n    a9.heal", /^Line 5: .*violating/],
    ["heal\n    expect-view-3.20", /^Line 6: .*timed out/],
  ])) {
    await replaceText(person, `# Mine\n\n## One\n\n    ${script}\n`);
    await person.button(error).waitFor();
  }
  assert.equal(await page.locator(".cm-lintRange-error").innerText(), "expect-view-3.20");
  await person.button("Share URL").click();
  await page.getByText("Fix the error on line 6 first.").waitFor();
  assert.deepEqual(await person.place(), good);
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

test("adding an action keeps the header, and captions are flagged once they are stale", async () => {
  const person = await Person.calm(host.site);
  await person.open(`v=1&seed=7&${QUICK}&act=30.crash.0_31.send.c0.hello&at=200`);
  await openEditor(person);
  const generated = await download(person);
  const header = "# My *failover*\n\nWhy R1 takes over. <!-- check this -->\n\nTags: mine, failover\n\nSource: [A paper](https://example.org/paper)\n\n";
  const mine = generated.replace(/^.*?(?=Settings)/s, header).replace(/^R0 is down\./m, "My own sentence. $&");
  const addAction = async (markdown, title) => {
    await replaceText(person, markdown);
    // Act before the preview's typing debounce has fired.
    await person.button("Send").dispatchEvent("click");
    await person.page.getByText(title).filter({ visible: true }).first().waitFor();
    await openEditor(person, "Add my actions");
    return download(person);
  };
  const extended = await addAction(mine, "My failover");
  assert.ok(extended.startsWith(mine.slice(0, mine.indexOf("## "))), extended);
  assert.match(extended, /My own sentence.*\d+\.send.*\d+\.send/s);
  assert.match(
    await addAction(`${mine.replace("# My", "# Our")}\n---\n\nLevel: advanced\n`, "Our failover"),
    /^# Our \*failover\*\n\nWhy R1.*Level: advanced.*Tags: mine, failover.*example.org\/paper.*## Crash R0/s,
  );

  await replaceText(person, mine.replace("seed=7", "seed=8").replace("load=0.2", "load=0.05"));
  await person
    .button(/^Line \d+, warning: stale caption, not true in this run: .* op \d+/)
    .first()
    .waitFor();
  await isClean(person, "editor with warnings");
  await openEditor(person, "Update captions");
  assert.match(await download(person), /My own sentence\. R0 is down/);

  await replaceText(person, "# R0 crashes\n\n## Crash R0\n\n    100.crash.2\n\nMine. R0 is down.\n");
  await editor(person).getByText("2 warnings.").waitFor();
  await person.button("Share URL").click();
  await person.button("Close").click();
  await openEditor(person, "Update captions");
  assert.match(await download(person), /^# R2 crashes\n.*## Crash R2\n.*Mine\. R2 is down\./s);

  await replaceText(person, "# T\n\n## Crash R0\n\n    100.crash.2\n\nR0 is down.\n\nMarks: R0\n");
  await editor(person).getByText("stale caption").first().waitFor();
  await openEditor(person, "Update captions");
  assert.match(await download(person), /^Marks: R2\b/m);
  await person.close();
});

test("a long card warns and can be shared, and a misspelled challenge field is an error", async () => {
  const person = await Person.calm(host.site);
  await person.open("v=1&at=1");
  await openEditor(person);
  await replaceText(person, `# Long\n\n## One\n\n    50.crash.0\n\n${"word ".repeat(31)}\n`);
  await person.button(/^Line 3, warning: a card of 31 words/).waitFor();
  await person.button("Share URL").click();
  assert.match(await person.page.getByRole("textbox", { name: "URL" }).inputValue(), /do=50\.crash\.0.*&text=/);
  await person.button("Close").click();
  await replaceText(person, "# Task\n\nGoal: `new-view`\n\nBudget: 1 action\n\nTols: partition\n");
  await person.button(/^Line 7: .*misspelled/).waitFor();
  await person.close();
});
