/** Share URLs open and verify elsewhere. An invalid URL shows its error beside a working cluster. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK, replayer } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {Person} person */
const alert = (person) => person.page.getByRole("alert");
/** @param {Person} person */
const pollLink = (person) => poll(async () => (await person.place()).link);

/** @returns {Promise<string>} a fragment that a person made by clicks and copied from the share dialog */
async function copied() {
  const person = await Person.calm(site, { permissions: ["clipboard-read", "clipboard-write"] });
  await person.open(`v=1&seed=7&${QUICK}&at=204`);
  await person.replica(0, "primary").click();
  await person.acts(person.button("Crash replica 0"));
  await person.speed.selectOption("0.5×");
  await person.seconds(1);
  await person.replica(1, "primary, view 1").waitFor();
  await person.button("Share").click();
  const dialog = person.page.getByRole("dialog", { name: "Share this run" });
  await dialog.getByRole("button", { name: "Copy URL" }).click();
  await dialog.getByText("Copied.").waitFor();
  const address = await person.page.evaluate(() => navigator.clipboard.readText());
  await expect(dialog.getByRole("textbox", { name: "URL" })).toHaveValue(address);
  assert.ok(address.startsWith(`${site.url}?speed=0.5&select=0#v=1&`), address);
  assert.match(address, /[A-Za-z0-9]$/);
  await dialog.getByText(`${address.length} characters`).waitFor();
  await dialog.getByRole("button", { name: "Close" }).click();
  await person.close();
  return new URL(address).hash.slice(1);
}

test("a copied link replays elsewhere and is verified; a changed one differs", async () => {
  const link = await copied();
  const replay = await replayer();
  assert.equal(/hash=([0-9a-f]{16})/.exec(link)?.[1], replay(link));

  const friend = await Person.shared(site);
  await friend.open(link);
  await friend.page.getByText("verified", { exact: true }).waitFor();
  await friend.replica(0, "crashed").waitFor();
  await friend.replica(1, "primary, view 1").waitFor();
  await poll(() => friend.place()).toMatchObject({ link });
  await expect(alert(friend)).toHaveCount(0);

  const other = link.replace(/hash=(.)/, (_, digit) => `hash=${digit === "0" ? "1" : "0"}`);
  await friend.open(other);
  await alert(friend).getByText("The replay differs.").waitFor();
  await expect(friend.page.getByText("verified", { exact: true })).toHaveCount(0);
  await friend.close();
});

/** The full list of errors is tested in web/test/url-errors.test.mjs. @type {[string, string, RegExp][]} */
const BROKEN = [
  ["an act on a replica that does not exist", "v=1&act=9.crash.7", /act, action 9\.crash\.7: replica 7; expected .*0 to 2/],
  ["more than 16 KiB", `v=1&act=${"9.heal_".repeat(2500)}9.heal`, /URL: \d+ bytes; expected at most 16384/],
  ["another form", "v=2&seed=1", /v: 2; expected v=1/],
  ["a mistyped key", "v=1&sede=5", /sede: unknown URL key; expected seed/],
  ["no link at all", "hello", /hello/],
].slice(0, sized(1, undefined));

sweep("each broken link has its own message, beside a default cluster that works", async () => {
  const person = await Person.calm(site);
  /** @type {Set<string>} */
  const messages = new Set();
  for (const [what, link, words] of BROKEN) {
    await person.open(link);
    const banner = alert(person).filter({ hasText: "This run cannot be opened." });
    const text = await eventually(async () => {
      const shown = (await banner.innerText()).replace(/\s+/g, " ");
      assert.match(shown, words, what);
      return shown;
    });
    messages.add(text.replace(link, ""));
    await person.replica(0, "primary, view 0").waitFor();
    await person.replica(2, "backup, view 0").waitFor();
    const act = await person.write();
    assert.match(act, /\.send\.c0\.hello$/, what);
    await banner.getByRole("button", { name: "Close" }).click();
    await banner.waitFor({ state: "detached" });
  }
  assert.equal(messages.size, BROKEN.length);
  await person.close();
});

test("the address bar opens a URL whose # became %23, with its note and a time in seconds", async () => {
  const person = await Person.calm(site);
  await person.open("", "?note=Why%20so%20slow%3F%23v=1&load=0.2&act=200.crash.0&at=3%20s");
  await person.at(300);
  await person.replica(0, "crashed").waitFor();
  await person.page.getByText("Why so slow?").waitFor();
  await person.close();
});

test("a link opens as people paste, save and drop it, what was left out is told, and a broken one is refused", async () => {
  const person = await Person.shared(site);
  await person.open("v=1%26SEED%3D7%26at%3D50&fbclid=IwAR0x");
  await person.page.getByText("ignored fbclid").waitFor();
  await pollLink(person).toMatch(/seed=7&at=50/);

  await person.panel("Runs and branches");
  const field = person.page.getByRole("textbox", { name: "URL or command line" });
  await field.fill(`see <https://example.org/playground/#v=1&amp;seed=8&amp;at=60>, it is odd.`);
  await person.button("Open").click();
  await person.at(60);

  /** As a shell of Windows saves it. */
  const file = (/** @type {string} */ link) => Buffer.from(`\ufeff${site.url}#${link}\r\n`, "utf16le");
  const input = person.page.getByLabel("Run or story file");
  await input.setInputFiles({ name: "run.txt", mimeType: "text/plain", buffer: file("v=1&seed=9&at=70") });
  await person.at(70);

  const dropped = await person.page.evaluateHandle((bytes) => {
    const data = new DataTransfer();
    data.items.add(new File([new Uint8Array(bytes)], "run.txt", { type: "text/plain" }));
    return data;
  }, [...file("v=1&seed=10&at=80")]);
  await person.page.locator("vsr-stage").dispatchEvent("drop", { dataTransfer: dropped });
  await person.at(80);
  for (const [seed, tick] of [[10, 80], [9, 70], [8, 60], [7, 50]]) {
    await person.at(tick);
    await pollLink(person).toContain(`seed=${seed}&`);
    if (tick > 50) await person.page.goBack();
  }

  await person.panel("Runs and branches");
  await field.fill("v=1&seed=x");
  await person.button("Open").click();
  await alert(person).filter({ hasText: "seed: x; expected" }).waitFor();
  await person.close();
});

test("Settings refuses a bad number in words, starts nothing before Start, and then one run", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=5&at=40");
  await person.panel("Settings");
  const before = await person.place();
  for (const [name, value, words] of /** @type {const} */ ([
    ["Seed", "18446744073709551616", /2\^64/],
    ["Seed", "seven", /2\^64/],
    ["Replicas", "10", /1 to 9/],
    ["Clients", "0", /1 to 8/],
  ])) {
    await (await person.setting(name)).fill(value);
    await person.page.keyboard.press("Enter");
    await alert(person).filter({ hasText: words }).waitFor();
    await person.button("Discard changes").click();
    await alert(person).waitFor({ state: "detached" });
  }
  await pollLink(person).toMatch(/seed=5&/);

  for (const [name, value] of /** @type {const} */ ([["Seed", "77"], ["Replicas", "5"], ["Clients", "3"]])) {
    await (await person.setting(name)).fill(value);
    await person.page.keyboard.press("Tab");
  }
  await person.card.getByRole("searchbox").fill("shell");
  await person.page.locator("#shell").selectOption("yes");
  await person.button("Start").focus();
  await person.seconds(1);
  await expect(await person.setting("Seed"), "an edit outlives what goes on meanwhile").toHaveValue("77");
  await pollLink(person).toMatch(/^v=1&seed=5&at=140&/);
  await person.button("Start").click();
  await person.at(0);
  await pollLink(person).toMatch(/^v=1&seed=77&replicas=5&clients=3&.*shell=1/);
  await person.panel("Runs and branches");
  const branches = person.page.getByRole("button", { name: /^seed 5, no actions|^replicas 5, clients 3, seed 77/ });
  await expect(branches, "the run before, and this one").toHaveCount(2);
  await person.button("Close the panel").click();
  await person.page.goBack();
  await person.at(before.tick + 100);

  await (await person.setting("Seed")).fill("6");
  await person.button("Discard changes").click();
  await expect(await person.setting("Seed")).toHaveValue("5");
  const { link } = await person.place();
  await person.button("New run with a random seed").click();
  await person.elsewhere(link);
  const [, seed] = /seed=(\d+)&/.exec((await person.place()).link) ?? [];
  assert.notEqual(seed, "5");
  await expect(await person.setting("Seed")).toHaveValue(seed);

  await (await person.setting("Seed")).fill("18446744073709551615");
  await person.button("Start").click();
  await pollLink(person).toMatch(/seed=18446744073709551615&/);
  await expect(alert(person)).toHaveCount(0);
  await person.close();
});
