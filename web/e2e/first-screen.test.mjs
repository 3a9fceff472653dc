/** The first screen stays small, and everything that it leaves out is one press away. */

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { sized, sweep, test } from "../test/soak.mjs";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

const LAPTOP = { viewport: { width: 1366, height: 768 } };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const CONTROLS_MAX = 24;
const WORDS_MAX = 100;

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** @param {{ width: number, height: number }} viewport */
async function sharedAt(viewport) {
  const person = await Person.shared(site);
  await person.page.setViewportSize(viewport);
  return person;
}

/** Runs in the page. Records the packet labels, which are on a canvas. */
function recordCanvasText() {
  const { prototype } = CanvasRenderingContext2D;
  const { fillText, clearRect } = prototype;
  prototype.clearRect = function (...rect) {
    this.canvas.texts = [];
    clearRect.apply(this, rect);
  };
  prototype.fillText = function (text, ...place) {
    this.canvas.texts?.push(text);
    fillText.call(this, text, ...place);
  };
}

/**
 * Runs in the page. The drawing is one control, and so is the logs picture, since their parts all do the same.
 * A word is any run of characters with a letter or digit in it, so `op 3` is two.
 */
function census() {
  const [controls, texts] = [[], []];
  const isOnScreen = ({ width, height, top, bottom }) => width + height > 2 && bottom > 0 && top < innerHeight;
  const visit = (element) => {
    if (element.matches(".unseen, option, optgroup")) return;
    if (element.checkVisibility({ visibilityProperty: true }) && isOnScreen(element.getBoundingClientRect())) {
      if (element.matches("button, a[href], input, select, textarea, summary, [role=button]:not(.targets *), .targets, [role=slider], table:has([data-op])"))
        controls.push(element.ariaLabel ?? (element.textContent.trim() || element.name));
      const own = [...element.childNodes].filter(({ nodeType }) => nodeType === Node.TEXT_NODE).map(({ data }) => data);
      // The menu of random faults draws a short name in place of its option, and that name is counted as text.
      const option = element.matches("select:has(+ .chosen)") ? "" : element.selectedOptions?.[0].text;
      const field = element.matches("input") ? element.value || element.placeholder : option;
      texts.push(own.join(""), field ?? "", element.dataset.view ? `v${element.dataset.view}` : "", ...(element.texts ?? []));
    }
    for (const child of [...(element.shadowRoot?.children ?? []), ...element.children]) visit(child);
  };
  visit(document.body);
  return { controls, words: texts.flatMap((text) => text.split(/\s+/)).filter((word) => /[\p{L}\p{N}]/u.test(word)) };
}

const SAMPLE_MS = sized(500, 100);

for (const [name, crashesFromMs] of [["crashes the primary", 15_000], ...sized([], [["watches", Number.POSITIVE_INFINITY]])]) {
  sweep(`for 30 s, a visitor who ${name} sees at most ${CONTROLS_MAX} controls and ${WORDS_MAX} words at once`, async (context) => {
    const person = await Person.clocked(site, LAPTOP);
    const { page } = person;
    await page.addInitScript(recordCanvasText);
    await person.open("");
    const primary = page.getByRole("button", { name: /^Replica \d, primary/ });
    let hasCrashed = false;
    const most = { controls: [], words: [] };
    // The story starts once its lookahead has, which takes real time.
    for (let ms = 0; ms < 30_000; ms += (await person.place()).tick > 0 ? SAMPLE_MS : 0) {
      await page.clock.runFor(SAMPLE_MS);
      if (!hasCrashed && ms >= crashesFromMs && (await primary.count()) > 0) {
        hasCrashed = true;
        await person.button("Crash").click();
        await primary.click();
      }
      const seen = await page.evaluate(census);
      for (const kind of ["controls", "words"]) if (seen[kind].length > most[kind].length) most[kind] = seen[kind];
    }
    context.diagnostic(`${most.controls.length} controls, ${most.words.length} words`);
    await poll(async () => (await person.place()).tick).toBeGreaterThan(0);
    assert.equal(hasCrashed, Number.isFinite(crashesFromMs));
    assert.ok(most.words.includes("hi") && most.words.includes("view"), "the census sees the logs and the replicas");
    assert.ok(most.controls.length <= CONTROLS_MAX, `${most.controls.length}: ${most.controls.join(" | ")}`);
    assert.ok(most.words.length <= WORDS_MAX, `${most.words.length}: ${most.words.join(" ")}`);
    await person.close();
  });
}

sweep("at every size, the first screen has the fault tools and Share, and the card is an early tab stop", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  for (const [width, height] of [
    [1366, 768],
    [390, 844],
    [360, 640],
    [844, 390],
    [667, 375],
  ].filter((_, index) => index % sized(2, 1) === 0)) {
    await page.setViewportSize({ width, height });
    await person.open("");
    const buttons = ["Crash", "Partition", "Clog", "Heal", "Course", "Share", "Open in free play"].map((name) => person.button(name));
    await eventually(async () => {
      for (const control of buttons) {
        const box = await control.boundingBox();
        const isInside = box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height;
        assert.ok(isInside, `${control} at ${width}`);
      }
    });
    await expect(person.logOf(0), `the logs are shown at ${width}`).toHaveCount(1);
    await expect(person.logs, `the logs are shown once at ${width}`).toHaveCount(0);
    let stops = 0;
    for (; (await page.locator("vsr-card .row button:focus").count()) === 0; stops += 1) {
      assert.ok(stops < 13, `tab stops at ${width}`);
      await page.keyboard.press("Tab");
    }
  }
  await person.close();
});

test("the front page names the site, says that it finds bugs by simulation, and leads to Plant a bug", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  const link = page.getByRole("link", { name: "Plant a bug" });
  await person.open("");
  for (const [width, height] of [
    [1440, 900],
    [1040, 720],
    [844, 390],
    [360, 640],
    [375, 553],
  ]) {
    await page.setViewportSize({ width, height });
    const name = page.getByRole("heading", { name: /^VSR Playground/ });
    await poll(async () => (await name.boundingBox()).width).toBeGreaterThan(100);
    for (const part of [name, page.locator("vsr-welcome").getByText("bugs by deterministic simulation"), link, person.button("Heal")]) {
      await expect(part, `${width}×${height}`).toBeInViewport({ ratio: 1 });
    }
  }
  await link.tap();
  await expect(page.getByRole("tab", { name: "Plant a bug", selected: true })).toBeVisible();
  await expect(link).toHaveCount(0);
  await person.close();
});

test("a URL that names a view opens it under the story’s card, and a later visit starts small again", async () => {
  const person = await sharedAt(LAPTOP.viewport);
  const { page } = person;
  const views = page.getByRole("tablist", { name: "View", exact: true });
  await person.open("v=1&story=a1", "?view=messages");
  await page.getByRole("region", { name: "Messages" }).waitFor();
  await person.replica(0).waitFor();
  await views.getByRole("tab", { name: "Cluster" }).click();
  for (const part of [person.replica(0), person.button("Next")]) await part.waitFor();
  await person.idle();
  await expect(views, "the tabs stay under the pointer").toBeVisible();
  await person.open("v=1&at=50", "?group=meta");
  await page.getByRole("tab", { name: /^metadata/, selected: true }).waitFor();
  await person.open("v=1&story=a5&at=40", "?table=disk");
  await page.getByRole("button", { name: "Disks", pressed: true }).waitFor();

  await person.view("Messages");
  await person.listEvents();
  await person.open("");
  await expect(person.steps).toHaveCount(1);
  await person.idle();
  for (const part of [page.getByRole("tab"), person.log]) await expect(part).toHaveCount(0);
  await person.close();
});

test("the events list decisions, and routine and lost messages are a filter away", async () => {
  const person = await sharedAt(LAPTOP.viewport);
  await person.open("v=1&seed=7&load=0&act=1.warm.1_100.crash.2_101.write.c0&at=130");
  await person.listEvents();
  await person.log.getByText(/^committed op 3/).waitFor();
  const routine = person.log.getByText(/could not deliver|appended op 3/);
  await expect(routine).toHaveCount(0);
  await person.listEvents("replication", "lost packets");
  for (const text of ["could not deliver", "appended op 3"]) await routine.filter({ hasText: text }).first().waitFor();
  await person.close();
});

test("Settings lists the changed settings, and Runs and branches counts the shown group's view changes", async () => {
  const person = await sharedAt(LAPTOP.viewport);
  const { page } = person;
  await person.open("v=1&heartbeat-wait=200&act=100.crash.0&at=600");
  await person.settingsTab("Changed");
  const changed = page.getByRole("region", { name: "Changed settings" });
  await expect(changed.locator("label")).toHaveText(["Heartbeat timeout"], { useInnerText: true });
  await expect(changed.getByRole("textbox")).toHaveValue("2 s");
  await changed.getByText("Default: 5 s.").waitFor();
  await person.view("Logs");
  await person.panel("Runs and branches");
  await person.timelineMenu("Metadata group");
  await page.getByRole("tab", { name: /^metadata\s+view 1/ }).waitFor();
  await page.getByRole("tab", { name: /^topic partition/ }).click();
  await page.getByRole("tab", { name: /^topic partition/, selected: true }).waitFor();
  await expect(page.locator("dt:has-text('view changes') + dd")).toHaveText("1", { useInnerText: true });

  await person.timelineMenu("Run until…");
  await person.button("Commit").click();
  await eventually(async () => {
    const [notice, header] = [await page.locator(".notice").boundingBox(), await page.locator("vsr-header").boundingBox()];
    assert.ok(notice.y > header.y + header.height, "the notice leaves the header free");
  });
  await person.close();
});

test("on a phone, a replica's card closes after an action, and the library opens without the keyboard", async () => {
  const person = await Person.calm(site, PHONE);
  const { page } = person;
  await person.open(`v=1&seed=7&${QUICK}&at=204`);
  await person.replica(0).tap();
  await person.button("Crash replica 0").tap();
  await person.replica(0, "crashed").waitFor();
  await expect(page.getByRole("toolbar", { name: "Actions" })).toHaveCount(0);
  await person.library();
  await page.getByRole("heading", { name: "Writes and reads" }).waitFor();
  await person.idle();
  await expect(page.locator("input:focus")).toHaveCount(0);
  await person.close();
});

test("at 150% zoom, a story keeps the status line and the view numbers", async () => {
  const person = await sharedAt({ width: 911, height: 430 });
  await person.open("v=1&story=opening&at=137");
  await person.page.locator("vsr-narration").waitFor();
  const views = person.page.locator("vsr-stage .drawing").getByText(/^(view |[a-z ]+ v)1$/);
  await expect(views).toHaveCount(3);
  await person.close();
});
