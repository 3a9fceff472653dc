/** An author's card that waits for the reader, in the middle of a story: in the editor, an embed and a presentation. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { editor, openEditor, replaceText } from "./editor-controls.mjs";

/** @type {import("../host-page.mjs").Host} */
let host;
before(async () => {
  host = await openHost();
});
after(() => host?.close());

const STORY = `# A question

Settings: \`load=0&delay-mean=1&heartbeat-wait=60\`

## Your turn

    0.send.c0.hex.3c693e7b6f707d
    expect-replied-c0-1

[Crash one](crash.0) [Crash two](crash.0_crash.1)

Wait: reader

### Kept by {winner}

Outcome: surviving-write

*{write}* is **{op}**.

### Stalled

Outcome: no-quorum

### Electing

Outcome: no-primary

## The script goes on

    a20.crash.2
    expect-r0-primary
`;

const card = (root) => root.getByRole("article", { name: "Story" });
const heading = (root, name) => card(root).getByRole("heading", { name, exact: true }).waitFor();

test("the editor reports a button without an outcome, and its preview answers the author", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("");
  await openEditor(person, "Edit this story");
  await replaceText(person, STORY.replace("(crash.0)", "(crash.2)").replace("(crash.0_", "(restart.0_"));
  await editor(person).getByText("[Crash one]: no outcome holds within 2000 ticks").waitFor();
  await editor(person).getByText("[Crash two]: Action rejected").waitFor();
  await replaceText(person, STORY);
  await editor(person).getByText("No errors.").waitFor();
  await heading(page, "The script goes on");
  await card(page).getByRole("button", { name: "Replay" }).click();
  await card(page).getByRole("button", { name: "Next" }).click();
  await person.acts(card(page).getByRole("button", { name: "Crash two" }));
  await heading(page, "Stalled");
  await person.close();
});

test("in an embed the card waits, and the host's steps lead through its outcomes to the next card", async () => {
  const { page, embed, close } = await host.post(`<vsr-playground id="v"><pre>${STORY}</pre></vsr-playground>`);
  await pressPlay(embed);
  await heading(embed, "Your turn");
  await page.waitForFunction("v.status.title === 'Your turn' && !v.status.isPlaying");
  await page.waitForTimeout(2500);
  assert.equal(await page.evaluate("v.status.title"), "Your turn", "an ordinary card would have advanced");
  await page.evaluate("v.step()");
  await heading(embed, "Electing");
  await page.evaluate("v.step()");
  await heading(embed, "Kept by R1");
  assert.deepEqual(await card(embed).locator(".words :is(em, strong)").allInnerTexts(), ["“<i>{op}”", "op 2"]);
  await card(embed).getByRole("button", { name: "Next" }).click();
  await heading(embed, "The script goes on");
  await page.waitForFunction("v.state.includes('at=') && !v.state.includes('act=')");
  await close();
});

test("Page Down alone presents the opening to its answer, and Page Up returns to the question", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("", "?present=1");
  await heading(page, "Can a crash lose your write?");
  for (const title of [
    "You write “hi”",
    "Two of three is enough",
    "Crash R0: is “hi” lost?",
    "R0 is down",
    "R1 must first hear from a majority",
    "R2 is in both majorities",
    "It survived",
    "It survived",
  ]) {
    await page.keyboard.press("PageDown");
    await heading(page, title);
    await person.stands();
  }
  assert.deepEqual((await person.place()).acts, ["28.crash.0"]);
  await page.keyboard.press("PageUp");
  await heading(page, "Crash R0: is “hi” lost?");
  await person.close();
});
