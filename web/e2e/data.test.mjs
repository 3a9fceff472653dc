/** A visitor sends messages, breaks the cluster and reads them back, with background load running. */

import { after, before, test } from "node:test";
import { mergeLink } from "../pure/link.js";
import { isClean } from "./axe.mjs";
import { expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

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

/** Opens the run's URL at a later tick, which is quicker than playing. @param {Person} person @param {number} ticks */
async function reopenAfter(person, ticks) {
  const { link, tick } = await person.place();
  await person.visit(mergeLink(link, { at: tick + ticks, hash: null }));
}

test("a message is read back after the primary crashes", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&at=200");
  await send(person, "hello");
  await poll(() => person.place()).toMatchObject({ acts: ["201.send.c0.hello"] });
  await write(person, /hello.*pending/s).waitFor();
  await expect(box(person)).toHaveValue("");
  await person.seconds(2);
  await person.logOf(2, "“hello”, committed").waitFor();
  await person.button("Crash").click();
  await person.replica(0).click();
  await person.replica(0, "crashed").waitFor();
  await person.acts(person.button("Read"));
  await reopenAfter(person, 1200);
  await person.replica(1, "primary, view 1").waitFor();
  await read(person, "“hello”").waitFor();
  await write(person, /hello.*acknowledged/s).waitFor();
  await person.close();
});

test("a read is red only if it lacks an acknowledged write, and a lost write is marked", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=3&act=200.read-back.c0&at=300");
  await read(person, "no messages")
    .filter({ hasNot: person.page.locator("strong") })
    .waitFor();
  await person.visit("v=1&load=0&act=50.send.c0.a_150.cut.2-01_160.send.c0.b_250.read-local.c0.to2&at=300");
  await read(person, "“a”").locator("strong", { hasText: "acknowledged “b” is missing" }).waitFor();
  await person.visit("v=1&mutations=M01&act=200.cut.0-12_201.send.c0.hello_302.crash.0&at=1200");
  await write(person, /hello.*lost/s).waitFor();
  await isClean(person, "a lost message");
  await person.close();
});

test("on a phone, an old message stays in the logs, markup stays text, and long text is kept with an error", async () => {
  const person = await Person.shared(site);
  await person.page.setViewportSize({ width: 390, height: 844 });
  await person.open("v=1&act=100.send.c0.old&at=12000");
  for (const id of [0, 1, 2]) await person.logOf(id, "“old”").waitFor();
  const long = "é".repeat(51);
  await box(person).fill(long);
  await box(person).press("Enter");
  await person.page.getByText("Message too long: 102 bytes. The limit is 100.").waitFor();
  await expect(box(person)).toHaveValue(long);
  const text = "<b>Hi</b> & 你好_🦀.";
  await send(person, text);
  await person.acts(person.button("Read"));
  await person.seconds(1);
  await read(person, `“old”, “${text}”`).waitFor();
  await person.close();
});
