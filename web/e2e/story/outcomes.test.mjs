/** An author's card that waits for the reader, in the middle of a story: in the editor, an embed and a presentation. */

import { after, before, test } from "node:test";
import { WAITING_STORY } from "../../test/guided/sample-stories.mjs";
import { expect, poll } from "../expect.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { editor, openEditor, replaceText } from "./editor-controls.mjs";

/** @type {import("../host-page.mjs").Host} */
let host;
before(async () => {
  host = await openHost();
});
after(() => host?.close());

const card = (root) => root.getByRole("article", { name: "Story" });
const heading = (root, name) => card(root).getByRole("heading", { name, exact: true }).waitFor();

test("the editor's preview answers the author", async () => {
  const person = await Person.calm(host.site);
  const { page } = person;
  await person.open("");
  await openEditor(person, "Edit this story");
  await replaceText(person, WAITING_STORY);
  await editor(person).getByText("No errors.").waitFor();
  await heading(page, "The script goes on");
  await card(page).getByRole("button", { name: "Replay" }).click();
  await card(page).getByRole("button", { name: "Next" }).click();
  await person.acts(card(page).getByRole("button", { name: "Crash two" }));
  await heading(page, "Stalled");
  await person.close();
});

test("in an embed the card waits, and the host's steps lead through its outcomes to the next card", async () => {
  const { page, embed, close } = await host.post(`<vsr-playground id="v"><pre>${WAITING_STORY}</pre></vsr-playground>`);
  await pressPlay(embed);
  await heading(embed, "Your turn");
  await page.waitForFunction("v.status.title === 'Your turn' && !v.status.isPlaying");
  // A retry would also pass once a countdown had ended.
  const countdowns = await card(embed).locator(".row button i").count();
  expect(countdowns, "an ordinary card would count down").toBe(0);
  await page.evaluate("v.step()");
  await heading(embed, "Electing");
  await page.evaluate("v.step()");
  await heading(embed, "Kept by R1");
  await expect(card(embed).locator(".words :is(em, strong)")).toHaveText(["“<i>{op}”", "op 2"]);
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
  await poll(() => person.place()).toMatchObject({ acts: ["28.crash.0"] });
  await page.keyboard.press("PageUp");
  await heading(page, "Crash R0: is “hi” lost?");
  await person.close();
});
