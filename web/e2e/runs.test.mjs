/** Starting, leaving, switching and sharing runs: nothing is lost, and nothing of one run leaks into the next. */

import assert from "node:assert/strict";
import { after, afterEach, before, beforeEach, test } from "node:test";
import { expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
/** @type {Person} */
let person;
before(async () => {
  site = await openSite();
});
beforeEach(async () => {
  person = await Person.shared(site);
});
afterEach(() => person.close());
after(() => site?.close());

/** Waits for the run or tick that an input leads to. @param {() => Promise<unknown>} input */
async function change(input) {
  const { link } = await person.place();
  await input();
  await person.elsewhere(link);
  return person.place();
}

const shownLink = async () => (await person.place()).link;

/** @param {string} link */
const navigate = (link) => change(() => person.page.evaluate((hash) => location.assign(`#${hash}`), link));

/** @param {number} replica */
async function crash(replica) {
  await person.page.keyboard.press(String(replica + 1));
  return change(() => person.page.keyboard.press("c"));
}

/** @param {string} text */
async function openText(text) {
  await person.panel("Runs and branches");
  await person.page.getByLabel("URL or command line").fill(text);
  await person.button("Open").click();
}

test("the header starts new runs, and each control changes only what it names", async () => {
  const { page } = person;
  await person.open("");
  await person.panel("Settings");
  const header = page.getByRole("form", { name: "Current run" });
  await expect(header.locator('option[value="heavy"]')).toContainText("no crashes; 10% packet loss");
  await expect(header.locator(".chosen")).toHaveText("random faults off");
  await person.button("More replicas").dblclick();
  const five = await change(() => person.button("Start").click());
  await page.keyboard.press("Escape");
  assert.match(five.link, /^v=1&seed=211&replicas=5&.*heartbeat-wait=18&.*at=0&/, "the opening story's timeouts stay");
  assert.doesNotMatch(five.link, /story=|ordered=/);
  const seed = page.getByLabel("seed", { exact: true });
  await seed.fill("many");
  await seed.press("Enter");
  const warning = page.getByRole("status").getByText(/many/);
  await warning.waitFor();
  await poll(() => person.place()).toEqual(five);
  await seed.fill(" 42 ");
  await change(() => seed.press("Enter"));
  // A retry would also pass once the warning had timed out.
  await person.idle();
  const warnings = await warning.count();
  assert.equal(warnings, 0, "a success clears the warning");
  const heavy = await change(() => page.getByLabel("Random faults").selectOption("heavy"));
  assert.match(heavy.link, /^v=1&seed=42&replicas=5&faults=heavy&.*heartbeat-wait=18&/);
});

test("the header names the random faults of the shown tick, a profile continues a run that has actions, and Settings shows what else differs", async () => {
  const menu = person.page.getByRole("combobox", { name: "Random faults" });
  const says = (/** @type {string} */ text) => menu.locator("option:checked", { hasText: text }).waitFor({ state: "attached" });
  await person.open("v=1&seed=7&cluster-crash=0.001&rot=0.1");
  await says("faults: custom");
  await menu.selectOption("none");
  await poll(shownLink).toMatch(/^v=1&seed=7&at=0&/);
  await says("random faults off");
  const loss = await person.setting("Packet loss");
  await loss.fill("20");
  await loss.press("Enter");
  await says("20% packet loss");
  await menu.selectOption("heavy");
  await poll(shownLink).toMatch(/act=1\.set\.loss\.200000_.*profile\.heavy/);
  await says("faults: heavy");
  await person.button("Undo: switch to fault profile heavy").click();
  await person.button("Undo: set packet loss to 20%").waitFor();
  await says("20% packet loss");
  await menu.selectOption("swarm");
  await says("faults: swarm");
  await person.button("Return to the last run").waitFor();
  await navigate("v=1&seed=7&heartbeat-wait=200");
  await person.settingsTab("Changed");
  await person.page.getByRole("region", { name: "Changed settings" }).getByText("Default: 5 s.").waitFor();
});

test("Runs and branches lists a story's steps, and Cancel the script ends them", async () => {
  await person.open("v=1&story=a1&at=650");
  await person.freePlay();
  await person.panel("Runs and branches");
  const story = person.page.getByRole("region", { name: "Story" });
  await story.getByRole("heading", { name: "Divergent logs: which one wins?" }).waitFor();
  await expect(story.getByRole("listitem")).toHaveCount(12);
  await expect(story.getByRole("listitem").first()).toHaveText(/^\s*[A-Z0-9][^_]*: [a-zRC0-9]/);
  await expect(story.locator("[aria-current='step']")).toHaveCount(1);
  await person.button("Cancel the script").click();
  await poll(() => person.place()).toMatchObject({ acts: ["651.end-story"] });
});

test("a selected replica does not carry over into a smaller cluster", async () => {
  await person.open("v=1&story=a9");
  await person.replica(3).click();
  const selection = person.page.getByRole("toolbar", { name: "Actions" });
  await selection.waitFor();
  await navigate("v=1&story=a5");
  await expect(selection).toHaveCount(0);
  await person.seconds(1);
});

test("Back and Forward add no branches, and the list of branches opens an earlier run", async () => {
  await person.open("v=1&seed=901&at=50");
  const first = await person.place();
  await navigate("v=1&seed=902&at=60");
  await change(() => person.page.goBack());
  await change(() => person.page.goForward());
  await person.panel("Runs and branches");
  await expect(person.button(/^seed 90\d, no actions/)).toHaveCount(2);
  await person.button(/^seed 901, no actions/).click();
  await poll(() => person.place()).toEqual(first);
});

test("bad input and dragged text keep the run", async () => {
  const { page } = person;
  await person.open("v=1&seed=7&at=50");
  const place = await person.place();
  await openText("v=1&seed=x");
  await page.getByRole("alert").getByText("The current run is unchanged.").waitFor();
  for (const [text, isOwn] of /** @type {const} */ ([
    ["some words", false],
    ["v=1&seed=9", true],
  ])) {
    const dataTransfer = await page.evaluateHandle(() => new DataTransfer());
    await dataTransfer.evaluate((data, value) => data.setData("text/plain", value), text);
    if (isOwn) await page.locator("h1").dispatchEvent("dragstart", { dataTransfer });
    await page.locator("vsr-stage").dispatchEvent("drop", { dataTransfer });
    await person.idle();
    await poll(() => person.place()).toEqual(place);
    await expect(page.getByRole("alert")).toHaveText(/seed=x/, { useInnerText: true });
  }
});

test("Share pauses, and its URL keeps the view and the comparison", async () => {
  const { page } = person;
  await person.open("v=1&seed=903&at=300");
  await person.seconds(-1);
  await crash(0);
  await person.view("Messages");
  await person.panel("Runs and branches");
  const before = await person.place();
  await person.button(/^Side by side with seed 903/).click();
  await page.locator("vsr-pair").waitFor();
  await poll(() => person.place()).toEqual(before);
  await person.button("Play").click();
  await page.getByRole("group", { name: "Playback" }).getByRole("button", { name: "Pause" }).waitFor();
  await person.button("Share").click();
  const field = page.getByRole("textbox", { name: "URL", exact: true });
  await expect(field).toHaveValue(/compare=/);
  const url = new URL(await field.inputValue());
  await page.keyboard.press("Escape");
  await person.button("Play").waitFor();
  const { link } = await person.place();
  assert.ok(url.hash.startsWith(`#${link}&compare=`));
  await person.open(url.hash.slice(1), url.search);
  await person.button("Close the side-by-side view").waitFor();
  await page.getByRole("tab", { name: "Messages", selected: true }).waitFor();
  await poll(shownLink).toBe(link);
  await person.open(link, "?view=nothing&compare=junk");
  await page.getByText("The side-by-side run in this URL cannot be opened").waitFor();
});

test("a pasted command line opens verified, and Share gives one that reopens the run", async () => {
  const { page } = person;
  await person.open("v=1&seed=7");
  const flags = "--seed 211 --ticks 4000 --plane metadata --faults none --journal-slots 80 --crash-prob 0.02 --restart-prob 0.08 --crash-primary";
  const { hash } = await change(() => openText(`workload-fuzz ${flags}`));
  await page.getByText("verified", { exact: true }).waitFor();
  const banner = page.getByRole("alert").filter({ hasText: "This is not Apache Iggy’s run of seed 211" });
  await banner.getByText("this page ran the command twice").waitFor();
  await page.locator("option:checked", { hasText: "faults: stopped" }).waitFor({ state: "attached" });
  await page.getByRole("tab", { name: /^metadata/, selected: true }).waitFor();
  await person.settingsTab("Changed");
  await expect(page.getByRole("region", { name: "Changed settings" }).locator("#slots")).toHaveValue("80");
  await person.share("Command line");
  await person.button("Copy command").click();
  const field = page.getByRole("textbox", { name: "Command", exact: true });
  await expect(field).toHaveValue(/^workload-fuzz replay /);
  const command = await field.inputValue();
  const real = page.getByRole("checkbox", { name: "Run on real processes" });
  await page.getByText(/^Real processes cannot play this run: .* only the simulator supports this setting/).waitFor();
  await expect(real).toBeDisabled();
  await page.keyboard.press("Escape");
  await person.open("v=1&seed=7");
  await person.share("Command line");
  await real.check();
  await page.getByText("Plays this run on real processes").waitFor();
  await expect(field).toHaveValue(/^vsr-node cluster --link 'v=1&seed=7\b.*'$/);
  await page.keyboard.press("Escape");
  await person.open("v=1&seed=8");
  await openText(command);
  await poll(() => person.place()).toMatchObject({ hash });
  await page.getByText("verified", { exact: true }).and(page.getByTitle("matches the URL")).waitFor();
  await banner.waitFor({ state: "detached" });
});
