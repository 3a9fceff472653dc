/** A visitor sends messages, breaks the cluster and reads them back, with background load running. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { isClean } from "./axe.mjs";
import { openSite } from "./harness.mjs";
import { Person, replayer } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {Person} person */
const box = (person) => person.page.getByRole("textbox", { name: "Message", exact: true });
/** @param {Person} person @param {RegExp} text */
const write = (person, text) => person.page.getByRole("list", { name: "Latest writes" }).getByRole("listitem").filter({ hasText: text });
/** @param {Person} person @param {string} text */
const read = (person, text) => person.page.getByTestId("read-back").filter({ hasText: text });

/** @param {Person} person @param {string} text */
async function send(person, text) {
  await box(person).fill(text);
  return person.acts(person.button("Send"));
}

/** @param {Person} person */
async function crashPrimary(person) {
  await person.button("Crash").click();
  assert.match(await person.acts(person.replica(0)), /crash\.0$/);
}

/** Opens the run's URL in a fresh browser context and in Node. @param {Person} person */
async function reopen(person) {
  const { link, hash } = await person.place();
  await person.close();
  const fresh = await Person.calm(site);
  await fresh.open(link);
  assert.equal((await fresh.place()).hash, hash);
  assert.equal((await replayer())(link), hash);
  return fresh;
}

test("a message is read back after the primary crashes", async () => {
  const person = await Person.hasty(site);
  await person.open("v=1&at=200");
  assert.equal(await send(person, "hello"), "201.send.c0.hello");
  await write(person, /hello.*pending/s).waitFor();
  assert.equal(await box(person).inputValue(), "");
  await person.playUntil(person.logOf(2, "“hello”, committed"));
  await crashPrimary(person);
  await person.acts(person.button("Read"));
  await person.playUntil(read(person, "“hello”"));
  await person.replica(1, "primary, view 1").waitFor();
  const fresh = await reopen(person);
  await read(fresh, "“hello”").waitFor();
  await write(fresh, /hello.*acknowledged/s).waitFor();
  await fresh.close();
});

test("without the quorum rule, an acknowledged message is marked lost", async () => {
  const person = await Person.hasty(site);
  await person.open("v=1&mutations=M01&act=200.cut.0-12&at=200");
  await send(person, "hello");
  await person.seconds(1);
  await write(person, /hello.*acknowledged/s).waitFor();
  await crashPrimary(person);
  await person.speed.selectOption("0.5×");
  await person.button("Play").click();
  await write(person, /hello.*lost/s).waitFor();
  await person.button("Play").waitFor();
  const fresh = await reopen(person);
  await write(fresh, /hello.*lost/s).waitFor();
  await isClean(fresh, "a lost message");
  await fresh.close();
});

test("on a phone, an old message stays in the logs, markup stays text, and long text is kept with an error", async () => {
  const person = await Person.hasty(site);
  await person.page.setViewportSize({ width: 390, height: 844 });
  await person.open("v=1&act=100.send.c0.old&at=12000");
  for (const id of [0, 1, 2]) await person.logOf(id, "“old”").waitFor();
  const long = "é".repeat(51);
  await box(person).fill(long);
  await box(person).press("Enter");
  await person.page.getByText("Message too long: 102 bytes. The limit is 100.").waitFor();
  assert.equal(await box(person).inputValue(), long);
  const text = "<b>Hi</b> & 你好_🦀.";
  await send(person, text);
  await person.acts(person.button("Read"));
  await person.playUntil(read(person, `“old”, “${text}”`));
  await person.close();
});

test("a read says what it returned, and is red only if it lacks an acknowledged write", async () => {
  const person = await Person.calm(site);
  await person.open("v=1&seed=3&act=200.read-back.c0&at=300");
  await read(person, "no messages")
    .filter({ hasNot: person.page.locator("strong") })
    .waitFor();
  await person.visit("v=1&load=0&act=50.send.c0.a_150.cut.2-01_160.send.c0.b_250.read-local.c0.to2&at=300");
  await read(person, "“a”").locator("strong", { hasText: "acknowledged “b” is missing" }).waitFor();
  await person.close();
});
