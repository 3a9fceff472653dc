/**
 * When the browser or the engine gives out: a trap, a hidden tab, a refused clipboard, no storage, no wasm. It must never
 * pretend: the trap is one of the machine's own, in the page's own instance.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually, expect, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person, QUICK } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const RUNNING = `v=1&seed=7&${QUICK}&act=205.crash.0&at=240`;

test("after a trap the page says so, keeps the link, and reloads just before", async () => {
  const person = await Person.calm(site);
  // As over plain http.
  await person.page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
  // The real module, with a switch: once thrown, the next advance runs into an unreachable instruction.
  await person.page.addInitScript(() => {
    // (module (func (export "trap") unreachable))
    const bytes = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0, 1, 4, 1, 96, 0, 0, 3, 2, 1, 0, 7, 8, 1, 4, 116, 114, 97, 112, 0, 0, 10, 5, 1, 3, 0, 0, 11]);
    const trap = /** @type {() => void} */ (new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports.trap);
    const whole = WebAssembly.instantiate;
    const instantiate = async (/** @type {WebAssembly.Module} */ module, /** @type {WebAssembly.Imports} */ imports) => {
      const made = await whole(module, imports);
      // The xz decoder is instantiated from bytes.
      if (!(module instanceof WebAssembly.Module)) return made;
      const exports = { ...made.exports };
      let calls = 0;
      for (const [name, value] of Object.entries(made.exports)) {
        if (typeof value !== "function" || !/advance|frame|hash|link|act|plan|tick|events|packets/.test(name)) continue;
        exports[name] = (/** @type {unknown[]} */ ...args) => {
          if (/** @type {any} */ (window).hasTrapped === made) calls += 1;
          if (/** @type {any} */ (window).trapNext && /advance/.test(name)) {
            /** @type {any} */ (window).trapNext = false;
            /** @type {any} */ (window).hasTrapped = made;
            trap();
          }
          return value(...args);
        };
      }
      Object.defineProperty(window, "callsAfterTrap", { configurable: true, get: () => calls });
      return { module, instance: { exports } };
    };
    Object.assign(WebAssembly, { instantiate });
  });
  await person.open(RUNNING);
  const before = await person.place();
  await person.page.evaluate(() => {
    /** @type {any} */ (window).trapNext = true;
  });
  await person.timelineMenu("Step one tick");
  const banner = person.page.getByRole("alert").filter({ hasText: "The engine crashed after 2.40 s." });
  await banner.waitFor();
  await expect(banner).toHaveText(/unreachable/, { useInnerText: true });
  await expect(banner).toHaveText(/#v=1&seed=7&.*act=205\.crash\.0&at=240/, { useInnerText: true });
  await poll(async () => (await person.place()).link).toMatch(/act=205\.crash\.0&at=240/);
  await banner.getByRole("button", { name: "Copy URL" }).click();
  await person.page.getByRole("status").getByText("URL copied.").waitFor();
  await person.timelineMenu("Step one tick");
  await person.button("Step one event").click();
  await person.page.keyboard.press("Home");
  await person.idle();
  const calls = await person.page.evaluate(() => /** @type {any} */ (window).callsAfterTrap);
  assert.equal(calls, 0, "a trapped instance is never called again");
  await banner.getByRole("button", { name: "Reload before the crash" }).click();
  await banner.waitFor({ state: "detached" });
  await person.at(240);
  await poll(() => person.place()).toMatchObject({ hash: before.hash });
  await person.replica(0, "crashed").waitFor();
  await person.seconds(1);
  await person.close();
});

test("a hidden tab stands still, and does not catch up afterwards", async () => {
  const person = new Person(await site.open(), site.url);
  await person.page.clock.install();
  // Playwright keeps every tab visible; a hidden one gets no animation frames, and this is all that the page may go by.
  await person.page.addInitScript(() => {
    /** @type {FrameRequestCallback[]} */
    let kept = [];
    const real = requestAnimationFrame;
    Object.assign(window, {
      requestAnimationFrame: (/** @type {FrameRequestCallback} */ work) =>
        real((time) => {
          if (/** @type {any} */ (window).isHidden) kept.push(work);
          else work(time);
        }),
      show: () => {
        Object.assign(window, { isHidden: false });
        for (const work of kept) real(work);
        kept = [];
      },
    });
  });
  await person.open(`v=1&seed=7&${QUICK}`, "?speed=0.05&idle=play");
  await person.page.clock.pauseAt(Date.now() + 60_000);
  await person.page.clock.runFor(3000);
  await person.page.evaluate(() => Object.assign(window, { isHidden: true }));
  const before = await person.place();
  assert.ok(before.tick > 0);
  await person.page.clock.runFor(60_000);
  const hidden = await person.place();
  assert.equal(hidden.tick, before.tick);
  await person.page.evaluate(() => /** @type {any} */ (window).show());
  await person.page.clock.runFor(200);
  const shown = await person.place();
  assert.ok(shown.tick <= before.tick + 2, "what was missed is let go");
  await person.page.clock.runFor(3000);
  await poll(async () => (await person.place()).tick).toBeGreaterThan(before.tick);
  await person.close();
});

test("the page works where storage throws, and a refused or missing clipboard leaves the link selected", async () => {
  const person = await Person.calm(site);
  const { page } = person;
  await page.addInitScript(() => {
    const refuse = () => {
      throw new DOMException("refused", "SecurityError");
    };
    for (const storage of ["localStorage", "sessionStorage"]) Object.defineProperty(window, storage, { get: refuse });
    const writeText = () => Promise.reject(new DOMException("no", "NotAllowedError"));
    Object.defineProperty(navigator, "clipboard", { configurable: true, value: { writeText } });
    document.execCommand = () => false;
  });
  await person.open(RUNNING);
  await person.goTo("Find bugs");
  await person.goTo("Free play");
  await person.replica(0, "crashed").waitFor();
  await person.menu("Dark");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await page.keyboard.press("Escape");

  const selected = () =>
    page.evaluate(() => {
      let element = document.activeElement;
      while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
      const field = /** @type {HTMLTextAreaElement} */ (element);
      return field.value?.slice(field.selectionStart, field.selectionEnd) ?? "";
    });
  const dialog = page.getByRole("dialog");
  const denied = dialog.getByText("Clipboard access was denied. The text is selected");
  for (const clipboard of ["refused", "missing"]) {
    if (clipboard === "missing") await page.evaluate(() => void Object.defineProperty(navigator, "clipboard", { value: undefined }));
    await person.button("Share").click();
    const copy = dialog.getByRole("button", { name: "Copy URL" });
    await copy.waitFor();
    await expect(denied).toHaveCount(0);
    await copy.click();
    await expect(denied, clipboard).toBeVisible();
    await eventually(async () => {
      const text = await selected();
      assert.ok(text.startsWith(`${site.url}#v=1&seed=7`), `${clipboard}: ${text}`);
    });
    await page.keyboard.press("Escape");
    await expect(dialog).toBeHidden();
  }
  await person.close();
});

test("without wasm the page says what is missing", async () => {
  const person = await Person.calm(site);
  await person.page.addInitScript(() => Reflect.deleteProperty(window, "WebAssembly"));
  await person.page.goto(site.url);
  const alert = person.page.getByRole("alert");
  await alert.getByText("The playground cannot start.").waitFor();
  await expect(alert).toHaveText(/WebAssembly/, { useInnerText: true });
  await person.close();
});
