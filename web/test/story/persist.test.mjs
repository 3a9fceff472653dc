/** When the page asks for persistent storage, which Firefox answers with a prompt. */

import assert from "node:assert/strict";
import { test } from "node:test";

const settled = () => new Promise(setImmediate);
const define = (name, value) => Object.defineProperty(globalThis, name, { value, configurable: true });
let loads = 0;

/** A browser profile that refuses every request. */
class Browser {
  stored = new Map();
  requests = 0;
  isPersisted = false;

  /** @param {boolean} hasBeenActive whether the visitor has pressed something by the time the page saves */
  async loadAndSave(hasBeenActive) {
    this.window = new EventTarget();
    const persist = async () => {
      this.requests += 1;
      return false;
    };
    define("navigator", { userActivation: { hasBeenActive }, storage: { persist, persisted: async () => this.isPersisted } });
    define("addEventListener", this.window.addEventListener.bind(this.window));
    define("localStorage", {
      getItem: (key) => this.stored.get(key) ?? null,
      setItem: (key, value) => this.stored.set(key, value),
    });
    loads += 1;
    const { requestPersistence } = await import(`../../state/course/persist.js?load=${loads}`);
    requestPersistence();
    requestPersistence();
    await settled();
  }

  async press() {
    this.window.dispatchEvent(new Event("click"));
    await settled();
  }
}

test("it asks once, however often the page is loaded", async () => {
  const browser = new Browser();
  for (const hasBeenActive of [true, true, false]) {
    await browser.loadAndSave(hasBeenActive);
    assert.equal(browser.requests, 1);
  }
  await browser.press();
  assert.equal(browser.requests, 1);
});

test("it waits for a press", async () => {
  const browser = new Browser();
  await browser.loadAndSave(false);
  await browser.loadAndSave(false);
  assert.equal(browser.requests, 0);
  await browser.press();
  assert.equal(browser.requests, 1);
});

test("it does not ask if storage is persistent, or if the question cannot be remembered", async () => {
  const persistent = Object.assign(new Browser(), { isPersisted: true });
  const full = new Browser();
  full.stored.set = () => assert.fail("QuotaExceededError");
  for (const browser of [persistent, full]) {
    await browser.loadAndSave(true);
    assert.equal(browser.requests, 0);
  }
});
