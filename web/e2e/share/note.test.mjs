/** The sender's note in Share, in the address bar and in the browser's history. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const RUN = `v=1&seed=7&${QUICK}&act=20.crash.0&at=60`;

/** Waits until the page and its address both have this note. @param {Person} person @param {string} note */
async function expectNote(person, note) {
  const read = () => ({
    shown: document.querySelector("vsr-page")?.app.store.state.senderNote,
    inAddress: new URLSearchParams(location.hash).get("note") ?? "",
  });
  await person.stands();
  await poll(() => person.page.evaluate(read)).toMatchObject({ shown: note, inAddress: note });
}

test("Share adds a note to the URL, refuses a long one, and passes a received one on only when asked", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  const field = page.getByRole("textbox", { name: "Note" });
  const url = page.getByRole("textbox", { name: "URL", exact: true });
  await person.open(RUN);
  const { hash } = await person.place();
  await person.share();
  const plain = await url.inputValue();

  await field.fill("x".repeat(281));
  await page.getByRole("alert").getByText("too long to share").waitFor();
  await page.getByText("281 of 280 characters").waitFor();
  await expect(person.button("Copy URL")).toBeDisabled();
  await page.keyboard.press("Escape");
  await person.share();
  await expect(field, "closing Share loses no text").toHaveValue("x".repeat(281));
  await expect(field).toBeFocused();

  const note = "<b>چرا</b> (R0)? 🙂.";
  await field.fill(note);
  await expect(url).toHaveValue(/#v=1.*&note=%3Cb%3E[A-Za-z\d%]+%2E$/);
  const noted = await url.inputValue();
  assert.equal(noted.split("&note=")[0], plain);

  await person.leave();
  await page.goto(noted);
  await expectNote(person, note);
  await poll(async () => (await person.place()).hash).toBe(hash);
  await person.share();
  await expect(url).toHaveValue(plain);
  await person.button("Include it").click();
  await expect(url).toHaveValue(noted);
  await person.close();
});

test("a note stays with its run through a reload, Back, a paste and an edit of the fragment", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  // An edit of the run in the address bar leaves the note behind it.
  const setFragment = (/** @type {string} */ fragment) => page.evaluate((to) => location.assign(`#${to}&note=First+note`), fragment);
  await person.open("v=1&seed=nonsense", "?note=First+note");
  await page.getByText("This run cannot be opened.").waitFor();
  await page.waitForFunction(() => history.state !== null);
  await setFragment(RUN);
  await expectNote(person, "First note");
  await page.reload();
  await expectNote(person, "First note");
  await setFragment(RUN.replace("at=60", "at=50"));
  await poll(() => person.place()).toMatchObject({ tick: 50 });
  await expectNote(person, "First note");

  await setFragment(RUN.replace("seed=7", "seed=8"));
  await expectNote(person, "");
  await page.goBack();
  await expectNote(person, "First note");

  await page.evaluate(
    (text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", text);
      dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
    },
    `See https://vsr.test/?note=Second#${RUN.replace("seed=7", "seed=9")}.`,
  );
  await expectNote(person, "Second");
  await page.evaluate(() => document.querySelector("vsr-page").app.commands.act("crash.1"));
  await expectNote(person, "");
  await page.goBack();
  await expectNote(person, "First note");
  await person.close();
});

test("a story shows its note as text, a long note is refused, and an embed shows neither", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  const note = '<a href="https://vsr.test/">Look</a>';
  await page.goto(`${site.url}story/a1.html?note=${encodeURIComponent(note)}`);
  await expectNote(person, note);
  await expect(page.getByRole("note").locator("bdi")).toHaveText(note);
  await person.button("Close the note").click();
  await expect(page.getByText(note)).toHaveCount(0);

  const long = `?note=${"x".repeat(281)}`;
  await person.open(RUN, long);
  await page.getByRole("alert").getByText("it has 281 characters, and the limit is 280").waitFor();
  await poll(() => person.place()).toMatchObject({ tick: 60, acts: ["20.crash.0"] });

  await page.goto(`${site.url}embed.html#${encodeURIComponent(`https://vsr.test/${long}#${RUN}`)}`);
  await page.getByRole("button", { name: /^Play/ }).click();
  await person.stands();
  await poll(() => person.place()).toMatchObject({ acts: ["20.crash.0"] });
  await expect(page.getByText(/sender’s note|xxx/)).toHaveCount(0);
  await person.close();
});
