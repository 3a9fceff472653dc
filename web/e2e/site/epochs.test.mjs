/** A URL from an earlier epoch opens in its archived build under `dist/v/`. A missing build or a newer epoch shows a notice. */

import assert from "node:assert/strict";
import { mkdir, readFile, rm, symlink } from "node:fs/promises";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { after, before } from "node:test";
import { epochTest, NEWEST_EPOCH, sized, test } from "../../test/soak.mjs";
import { epochsOnDemand } from "../../tools/epochs.mjs";
import { glueUrl } from "../../tools/glue.mjs";
import { dist } from "../../tools/server.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person, QUICK } from "../person.mjs";

const EPOCH = NEWEST_EPOCH + 1;
/** The epoch of the tests that hold for any. The soak takes the one that differs most from the current page. */
const OLD = sized(NEWEST_EPOCH, 1);
const EARLIER = join(dist, `v/${OLD}`);

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/**
 * The same page without any earlier build beside it, and a server that is to make one.
 * @param {string} name
 * @param {(place: string) => Promise<void>} make puts the build there, or rejects with the reason
 */
async function siteThatMakes(name, make) {
  const root = fileURLToPath(new URL(`../../build/${name}/`, import.meta.url));
  await rm(root, { recursive: true, force: true });
  await mkdir(join(root, "v"), { recursive: true });
  for (const file of readdirSync(dist)) if (file !== "v") await symlink(join(dist, file), join(root, file));
  return openSite({ root, bring: epochsOnDemand(root, (epoch) => make(join(root, "v", epoch))) });
}

/** @returns {Promise<string>} a link as the earlier build writes it */
async function earlierLink() {
  const glue = await import(glueUrl(EARLIER));
  glue.initSync({ module: await readFile(join(EARLIER, "sim-wasm_bg.wasm")) });
  const run = new glue.Playground(`v=1&seed=7&${QUICK}&act=101.crash.0`);
  run.advance_ticks(220);
  return run.link();
}

const PLAIN = `v=1&seed=7&${QUICK}&act=101.crash.0&at=220`;

/** @param {Person} person */
const frameOf = (person) => person.page.frameLocator("iframe");
/** @param {Person} person */
const fragment = (person) => person.page.evaluate(() => location.hash.slice(1));
/** @param {Person} person */
const pollLink = (person) => poll(async () => (await person.place()).link);

/**
 * Waits until the address says something.
 * @param {Person} person
 * @param {RegExp} pattern
 */
async function addressSays(person, pattern) {
  await person.page.waitForFunction((source) => new RegExp(source).test(location.hash), pattern.source);
}

epochTest([OLD], "a link of an earlier epoch is verified by its own build, which the address follows", async () => {
  const link = await earlierLink();
  assert.ok(link.includes(`&epoch=${OLD}&`), link);
  const person = await Person.calm(site);
  await person.page.goto(`${site.url}#${link}`);
  const frame = frameOf(person);
  await frame.getByText("verified", { exact: true }).waitFor();
  await frame.getByRole("button", { name: /^Replica 0, crashed/ }).waitFor();
  await person.page.getByText(/Made with an earlier build/).waitFor();
  await expect(person.page.getByRole("button", { name: "Share" }), "today's page keeps out of the way").toHaveCount(0);

  await frame.getByRole("button", { name: /^Replica 0, crashed/ }).click();
  await frame.getByRole("button", { name: "Restart replica 0", exact: true }).click();
  await addressSays(person, new RegExp(`221\\.restart\\.0.*epoch=${OLD}`));
  const copied = await fragment(person);
  const friend = await Person.calm(site);
  await friend.page.goto(`${site.url}#${copied}`);
  await frameOf(friend).getByText("verified", { exact: true }).waitFor();
  await friend.close();

  await person.page.getByRole("link", { name: "Open in the current build" }).click();
  await person.stands();
  await expect(person.page.locator("iframe")).toHaveCount(0);
  await pollLink(person).toMatch(new RegExp(`restart\\.0&at=221(\\.1)?&epoch=${EPOCH}`));
  await person.page.goBack();
  await frame.getByText("verified", { exact: true }).waitFor();
  await poll(() => fragment(person)).toBe(copied);
  await person.page.goForward();
  await person.stands();
  await pollLink(person).toMatch(new RegExp(`restart\\.0&at=221(\\.1)?&epoch=${EPOCH}`));
  await person.close();
});

epochTest([OLD], "the sender's note is shown above an earlier build, until the visitor acts there", async () => {
  const person = await Person.calm(site);
  await person.page.goto(`${site.url}?note=Look%20at%20R0#${await earlierLink()}`);
  const [frame, note] = [frameOf(person), person.page.getByText("Look at R0")];
  await frame.getByText("verified", { exact: true }).waitFor();
  await note.waitFor();
  await expect(person.page.locator("iframe")).not.toHaveAttribute("src", /note/);
  await frame.getByRole("button", { name: /^Replica 0, crashed/ }).click();
  await frame.getByRole("button", { name: "Restart replica 0", exact: true }).click();
  await addressSays(person, /restart\.0/);
  await expect(note).toHaveCount(0);
  await expect(person.page).not.toHaveURL(/note=/);
  await person.close();
});

epochTest([3], "a solution URL from 74866c6 is judged by that build, and by the current one", async () => {
  const person = await Person.calm(site);
  await person.page.goto(`${site.url}#v=1&seed=211&delay-mean=1&load=0&retry=100&do=0.warm.1&epoch=3&act=53.crash.0&at=564&challenge=failover`);
  const card = 'article[aria-label="Challenge"]';
  await frameOf(person).locator(card).getByText("Solved.").waitFor();
  await person.page.getByRole("link", { name: "Open in the current build" }).click();
  await person.stands();
  await person.page.locator(card).getByText("Trigger a failover").waitFor();
  await poll(() => person.place()).toMatchObject({ acts: ["53.crash.0"] });
  await person.close();
});

epochTest([3], "a story URL from 74866c6 can be edited in that build, and in the current one", async () => {
  const snippets = JSON.parse(await readFile(new URL("../data/embeds-74866c6.json", import.meta.url), "utf8"));
  const link = /#([^"]*)/.exec(snippets.find(({ name }) => name === "own story").html)[1].replaceAll("&amp;", "&");
  const person = await Person.calm(site, { viewport: { width: 1280, height: 1200 } });
  const showsEditor = async (root) => {
    await root.getByRole("textbox", { name: "Story Markdown" }).getByText("How many replicas were needed?").waitFor();
    await root.getByText("No errors.").waitFor();
  };
  await person.page.goto(`${site.url}#${link}`);
  await frameOf(person).getByRole("button", { name: "Edit this story" }).click();
  await showsEditor(frameOf(person));
  await person.page.getByRole("link", { name: "Open in the current build" }).click();
  await person.stands();
  await person.menu("Edit this story");
  await showsEditor(person.page);
  await person.close();
});

epochTest([4], "an experiment URL from 990ed43c runs in that build, and in the current one", async () => {
  const person = await Person.calm(site);
  await person.page.goto(`${site.url}?view=experiment&vary=replicas%3D3%2C5&seeds=2&ticks=300#v=1&seed=7&epoch=4`);
  await frameOf(person).getByText("Finished: 4 runs").waitFor();
  await frameOf(person).locator("body").evaluate(() => history.replaceState(null, "", "#v=1&seed=7&at=5&epoch=4"));
  await addressSays(person, /at=5/);
  await person.page.getByRole("link", { name: "Open in the current build" }).click();
  await person.page.getByText("Finished: 4 runs").waitFor();
  await person.close();
});

epochTest([1], "a link of today opened inside an earlier build comes back to today's page", async () => {
  const person = await Person.calm(site);
  await person.page.goto(`${site.url}#${await earlierLink()}`);
  const frame = frameOf(person);
  await frame.getByRole("tab", { name: "Run" }).click();
  await frame.getByRole("textbox", { name: "Link of a run" }).fill(`v=1&seed=99&at=40&epoch=${EPOCH}`);
  await frame.getByRole("button", { name: "Open", exact: true }).click();
  await frame.getByRole("link", { name: `epoch ${EPOCH}` }).click();
  await person.at(40);
  await expect(person.page.locator("iframe")).toHaveCount(0);
  await pollLink(person).toMatch(/seed=99&/);
  // The earlier build points below itself, where nothing is.
  assert.match(person.complaints.splice(0).join("\n"), /404/);
  await person.close();
});

test("where the earlier build cannot be had, today's plays the run, and says so with the reason", async () => {
  const bare = await siteThatMakes("bare", async () => {
    throw new Error("the page of epoch 1 is built from a commit that this shallow clone lacks");
  });
  const person = await Person.calm(bare);
  await person.open(`${PLAIN}&epoch=1`);
  const banner = person.page.getByRole("alert").filter({ hasText: "made with an earlier build, which this site does not host" });
  await banner.getByText("The page of epoch 1 is built from a commit that this shallow clone lacks.").waitFor();
  await person.replica(0, "crashed").waitFor();
  await pollLink(person).toMatch(new RegExp(`at=220&epoch=${EPOCH}`));
  await banner.getByRole("button", { name: "Close" }).click();
  await banner.waitFor({ state: "detached" });
  await expect(person.page.getByRole("alert")).toHaveCount(0);
  assert.match(person.complaints.splice(0).join("\n"), /^console error: .*404[^\n]*$/);
  await person.close();
  await bare.close();
});

epochTest([OLD], "the site says that it is making the earlier build, then opens the run, and takes its theme", async () => {
  /** @type {() => void} */
  let finish = () => {};
  const slow = await siteThatMakes("slow", async (place) => {
    await new Promise((resolve) => (finish = () => resolve(undefined)));
    await symlink(EARLIER, place);
  });
  const person = await Person.calm(slow);
  await person.page.goto(`${slow.url}#${await earlierLink()}`);
  await person.page.getByText(`The page of epoch ${OLD} is being built, which takes a few minutes the first time.`).waitFor();
  await expect(person.page.getByRole("link", { name: "Open in the current build" })).toHaveCount(1);
  finish();
  await frameOf(person).getByText("verified", { exact: true }).waitFor();
  assert.match(person.complaints.splice(0).join("\n"), /503/);

  const frame = frameOf(person);
  /** Epoch 1 has one button that cycles through the themes, and the newest has one for each in its menu. */
  const choose = async (current, next) => {
    if (OLD === 1) return frame.getByRole("button", { name: `Theme: ${current}` }).click();
    const button = frame.getByRole("group", { name: "Theme" }).getByRole("button", { name: next });
    if (!(await button.isVisible())) await frame.getByRole("button", { name: "Menu", exact: true }).click();
    await button.click();
  };
  await choose("system", "light");
  await choose("light", "dark");
  await person.page.waitForFunction(() => document.documentElement.dataset.theme === "dark");
  await choose("dark", "system");
  await person.page.waitForFunction(() => document.documentElement.dataset.theme === "light");
  await person.close();
  await slow.close();
});

test("a link of no epoch or the current one plays without a notice; a newer one offers to reload", async () => {
  const person = await Person.calm(site);
  for (const link of [PLAIN, `${PLAIN}&epoch=${EPOCH}`]) {
    await person.visit(link);
    await person.idle();
    await person.replica(0, "crashed").waitFor();
    await expect(person.page.getByRole("alert")).toHaveCount(0);
    await expect(person.page.locator("iframe")).toHaveCount(0);
  }

  await person.visit(`${PLAIN}&epoch=77&hash=0123456789abcdef`);
  const banner = person.page.getByRole("alert").filter({ hasText: "made with a newer build" });
  await banner.waitFor();
  await person.replica(0, "crashed").waitFor();
  await person.idle();
  await expect(person.page.getByRole("alert"), "that the hash is another goes without saying").toHaveCount(1);
  const [response] = await Promise.all([person.page.waitForResponse(site.url), banner.getByRole("button", { name: "Reload" }).click()]);
  assert.equal(response.status(), 200);
  await banner.waitFor();
  await person.close();
});
