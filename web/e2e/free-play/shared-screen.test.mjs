/** After random use of the visible controls, the shared URL opens the sender's screen. More seeds: pass `FIRST..LAST`. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep } from "../../test/soak.mjs";
import { poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { RandomInput } from "../random-input.mjs";

const [first, last] = process.argv[2]?.split("..").map(Number) ?? [1, sized(3, 12)];
const STARTS = ["", "v=1&story=rescue&at=36", "v=1&faults=chaos&at=700", "v=1&story=a5&at=40"];
const PANELS =
  "card span-card events cluster-card replica-card client-card link-card message-card faults settings runs verdict-card entry-card write-card logs send stage diagram charts poll-card guided free-play library find-bugs";
const STEPS = 10;

const site = await openSite();
after(() => site.close());

async function screenOf(person) {
  const { page } = person;
  const panels = page.locator(PANELS.replace(/\S+/g, "vsr-$&").replaceAll(" ", ","));
  return {
    hash: (await person.place()).hash,
    card: (await page.locator("vsr-card .words > :is(h2, .title)").allInnerTexts()).join(),
    panels: await panels.evaluateAll((all) => all.map(({ localName }) => localName)),
  };
}

/** Returns the shared URL and the screen behind the dialog. */
async function share(person, loading) {
  const { page } = person;
  // The last press may have asked for a dialog whose code is still loading.
  for (let presses = 0; ; presses += 1) {
    await person.idle();
    await poll(() => loading.size).toBe(0);
    await person.idle();
    if ((await page.locator("dialog[open], vsr-presenter").count()) === 0) break;
    assert.ok(presses < 100, "Escape closes no dialog");
    await page.keyboard.press("Escape");
  }
  if (await page.getByRole("group", { name: "Menu" }).isVisible()) await person.button(/^Menu/).click();
  // A draft is not shared. The editor loads in two stages, with no request pending between them.
  await person.loaded();
  if ((await page.locator("vsr-editor").count()) > 0) {
    // A card closes by itself when the draft's run opens, so find and press its button in one step.
    await person.button(/^Close the (panel|card)$/).evaluateAll(([button]) => button?.click());
    await person.button("Close the editor").click();
  }
  await person.stands();
  await page.locator("vsr-header").getByRole("button", { name: "Share" }).press("Enter");
  await page.getByRole("dialog").getByRole("tab").first().press("Enter");
  // In a lesson, Share first offers its start.
  const own = page.getByRole("radiogroup", { name: "What to share" }).getByRole("radio").last();
  if (await own.isVisible()) await own.check();
  const url = await page.getByRole("dialog").getByRole("textbox", { name: "URL", exact: true }).inputValue();
  await person.idle();
  // The visitor may have typed a public address.
  return { url: url.replace(/^\w+:\/\/[^/]+\//, site.url), screen: await screenOf(person) };
}

for (let seed = first; seed <= last; seed += 1) {
  sweep(`seed ${seed}: the recipient sees the sender's hash, card and panels`, async (context) => {
    const viewport = seed % 3 === 0 ? { width: 390, height: 844 } : { width: 1366, height: 768 };
    const person = await Person.calm(site, { viewport, hasTouch: true });
    const { page } = person;
    context.after(() => person.close());
    const loading = new Set();
    page.on("request", (request) => /\/app-/.test(request.url()) && loading.add(request));
    for (const event of ["requestfinished", "requestfailed"]) page.on(event, (request) => loading.delete(request));
    await person.open(STARTS[seed % STARTS.length]);
    await page.evaluate(() => addEventListener("click", (event) => event.composedPath().some((it) => it.href) && event.preventDefault(), true));
    const [input, log] = [new RandomInput(page, seed, []), []];
    for (let step = 0; step < STEPS; step += 1) log.push(await input.useControl());
    const { url, screen } = await share(person, loading);
    await page.evaluate(() => [localStorage, sessionStorage].map((storage) => storage.clear()));
    await page.goto("about:blank");
    await page.goto(url);
    await person.stands();
    // The card and the panels follow the run.
    await poll(() => screenOf(person), [url, ...log].join("\n")).toEqual(screen);
  });
}
