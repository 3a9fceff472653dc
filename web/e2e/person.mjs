/**
 * A person at the page: opens links, finds things by role and name, presses and types, and looks at where the run stands
 * through the read-only door of the page's element. It must never reach into a panel, wait for a length of time, or
 * change a run in a way that a person cannot.
 */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { glueUrl } from "../tools/glue.mjs";
import { dist } from "../tools/server.mjs";

/** Timers short enough that a view change is a matter of half a virtual second. */
export const QUICK =
  "load=0.2&retry=30&delay-min=2&delay-mean=2&heartbeat=6&heartbeat-wait=18&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=20&abdicate=120&probe=20&repair-retry=20";

/**
 * @typedef {object} Place where the page stands
 * @property {number} tick
 * @property {number} live the farthest tick of the shown branch
 * @property {string} hash
 * @property {string} link
 * @property {string[]} acts
 */

/** @typedef {import("playwright-core").Locator} Locator */

/** The shared page of each site, while no test is using it. @type {WeakMap<object, Person>} */
const idle = new WeakMap();

/** Runs in the page, so that the next one starts without this one's branches. */
function forgetBranchesOnLeaving() {
  addEventListener("pagehide", () => {
    try {
      for (const key of Object.keys(sessionStorage)) if (key.startsWith("vsr-branches")) sessionStorage.removeItem(key);
    } catch {
      // Some tests block storage.
    }
  });
}

/** One visit to the page, in a browser context of its own. */
export class Person {
  #isShared = false;
  #isCalm = false;
  /** On a small screen, a shared URL opens with What happened. Unless this is set, the person leaves it. */
  readsWhatHappened = false;

  /**
   * @param {import("./harness.mjs").WatchedPage} watched
   * @param {string} url
   */
  constructor(watched, url) {
    this.page = watched.page;
    this.complaints = watched.complaints;
    this.picture = watched.picture;
    this.close = watched.close;
    this.url = url;
    this.page.setDefaultTimeout(20_000);
  }

  /**
   * A visit with reduced motion, so that nothing moves until it is told to.
   * @param {import("./harness.mjs").Site} site
   * @param {import("playwright-core").BrowserContextOptions} [options]
   */
  static async calm(site, options = {}) {
    const person = new Person(await site.open({ reducedMotion: "reduce", ...options }), site.url);
    person.#isCalm = options.reducedMotion !== "no-preference";
    return person;
  }

  /**
   * The same, on the page that the last such test of the file closed, where `open` saves the page load. Panels, filters, branches
   * and the speed are as that test left them, so use it only if the result does not depend on those. A failed test's page is not reused.
   * @param {import("./harness.mjs").Site} site
   */
  static async shared(site) {
    const person = idle.get(site) ?? (await Person.calm(site));
    idle.delete(site);
    person.#isShared = true;
    // With progress, the bare address would open the course.
    if (person.page.url().startsWith(person.url)) await person.page.evaluate(() => localStorage.clear());
    person.close = async () => {
      await person.page.keyboard.press("Escape");
      assert.deepEqual(person.complaints, [], "the page complained");
      // An idle page would otherwise play on, and finish its lesson.
      await person.page.evaluate(() => /** @type {any} */ (document.querySelector("vsr-page"))?.app.store.playback.pause());
      await idle.get(site)?.page.context().close();
      idle.set(site, person);
    };
    return person;
  }

  /**
   * The same, for whom the page's time passes five times as fast: who waits for what plays at a pace of its own is there sooner.
   * @param {import("./harness.mjs").Site} site
   * @param {import("playwright-core").BrowserContextOptions} [options]
   */
  static async hasty(site, options = {}) {
    const person = await Person.calm(site, options);
    await person.page.addInitScript(() => {
      const speed = 5;
      const now = performance.now.bind(performance);
      const [frame, timeout] = [window.requestAnimationFrame.bind(window), window.setTimeout.bind(window)];
      performance.now = () => now() * speed;
      window.requestAnimationFrame = (draw) => frame((at) => draw(at * speed));
      window.setTimeout = /** @type {any} */ ((/** @type {() => void} */ then, ms = 0) => timeout(then, ms / speed));
    });
    return person;
  }

  /**
   * A visit on a virtual clock, which advances only through `page.clock.runFor`. Animation frames are 100 ms apart, the
   * longest interval at which the player still keeps its pace.
   * @param {import("./harness.mjs").Site} site
   * @param {import("playwright-core").BrowserContextOptions} [options]
   */
  static async clocked(site, options = {}) {
    const person = new Person(await site.open(options), site.url);
    await person.page.clock.install();
    await person.page.clock.pauseAt(Date.now() + 60_000);
    await person.page.addInitScript(() => {
      const frameMs = 100;
      window.requestAnimationFrame = (draw) => window.setTimeout(() => draw(performance.now()), frameMs - (Math.floor(performance.now()) % frameMs));
      window.cancelAnimationFrame = (handle) => window.clearTimeout(handle);
    });
    return person;
  }

  /**
   * Opens a link and waits until the page stands where the link says.
   * @param {string} fragment without `#`
   * @param {string} query
   * @returns {Promise<void>}
   */
  async open(fragment, query = "") {
    if (this.page.url() !== "about:blank") {
      if (this.#isShared && fragment !== "" && query === "") return this.visit(fragment);
      await this.leave();
    }
    await this.page.goto(`${this.url}${query}${fragment === "" ? "" : `#${fragment}`}`);
    await this.stands();
    // The fonts load after the first frame, and move the layout. A page that plays is not kept waiting for them.
    if (this.#isCalm) await this.page.waitForFunction(() => document.fonts.size > 0);
  }

  /** Leaves the site, so that the next URL opens without this tab's branches. */
  async leave() {
    await this.page.evaluate(forgetBranchesOnLeaving);
    await this.page.goto("about:blank");
  }

  /**
   * Opens a run by changing the fragment, at a fifth of the cost of a page load.
   * @param {string} fragment without `#`
   */
  async visit(fragment) {
    if (this.page.url() === "about:blank") return this.open(fragment);
    await this.page.evaluate(async (next) => {
      const changed = new Promise((resolve) => addEventListener("hashchange", resolve, { once: true }));
      // Clear the query, which would keep the last run's view and group.
      history.replaceState(null, "", location.pathname + location.hash);
      // The page ignores a fragment that has not changed, and refuses one that ends in `&`.
      location.assign(location.hash === `#${next}` ? `#&${next}` : `#${next}`);
      await changed;
    }, fragment);
    await this.stands();
  }

  /** Waits until no view or panel is still downloading its code. */
  async loaded() {
    await this.page.waitForFunction(() => {
      /** @type {(root: ParentNode) => boolean} */
      const isLoading = (root) =>
        root.querySelector(".lazy[aria-busy=true]") !== null || [...root.querySelectorAll("*")].some(({ shadowRoot }) => shadowRoot && isLoading(shadowRoot));
      return !isLoading(document);
    });
  }

  /** Waits until a run is open and no replay is under way. */
  async stands() {
    await this.page.waitForFunction(() => {
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      return Boolean(app?.runHash) && !app.isSeeking;
    });
    await this.loaded();
    if (this.readsWhatHappened) return;
    // A real click would move the pointer and the focus, which some tests are about.
    const leave = this.page.locator("vsr-free-play .leave button");
    await leave.evaluateAll(([button]) => /** @type {HTMLElement} */ (button)?.click());
  }

  /** Waits until every command has run, and the page has rendered the result. Call this before asserting that nothing changed. */
  async idle() {
    await this.page.evaluate(() => /** @type {any} */ (document.querySelector("vsr-app")).idle());
    await this.loaded();
  }

  /** @returns {Promise<Place>} once every command has run */
  async place() {
    const place = await this.page.evaluate(async () => {
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      await app.idle?.();
      return { tick: app.tick, live: app.liveTick, hash: app.runHash, link: app.link };
    });
    const acts = /[#&]act=([^&]*)/.exec(`#${place.link}`)?.[1];
    return { ...place, acts: acts ? acts.split("_") : [] };
  }

  /** @returns {Promise<number[]>} */
  checkpoints() {
    return this.page.evaluate(() => /** @type {any} */ (document.querySelector("vsr-app")).checkpointTicks);
  }

  /**
   * @param {string | RegExp} name
   * @returns {Locator}
   */
  button(name) {
    return this.page.getByRole("button", { name, exact: true });
  }

  /**
   * @param {number} id
   * @param {string} is the beginning of what its name says: `primary, view 1`
   * @returns {Locator} a replica on the stage
   */
  replica(id, is = "") {
    return this.page.getByRole("button", { name: new RegExp(`^Replica ${id}, ${is}`) });
  }

  /**
   * @param {number} a
   * @param {number} b
   * @param {string} is
   * @returns {Locator} a link on the stage
   */
  link(a, b, is = "") {
    return this.page.getByRole("button", { name: new RegExp(`^Link R${a}–R${b}${is}`) });
  }

  /** @returns {Locator} */
  get timeline() {
    return this.page.getByRole("slider", { name: "Timeline" });
  }

  /**
   * @param {number} id
   * @param {string} has a pattern for one of its entries: `“hi”, committed`
   * @returns {Locator} a replica's log on the stage
   */
  logOf(id, has = "") {
    return this.page.getByRole("img", { name: new RegExp(`^Log of R${id}: .*${has}`) });
  }

  /** @returns {Locator} the slider of a story's steps */
  get steps() {
    return this.page.getByRole("slider", { name: "Steps" });
  }

  /** @returns {Locator} the Logs picture, as a screen reader gets it */
  get logs() {
    return this.page.getByRole("table", { name: "Logs", exact: true });
  }

  /** @returns {Locator} what is drawn of Logs, View change or Disks */
  get logsDrawing() {
    return this.page.locator("vsr-logs .drawing");
  }

  /** @returns {Locator} */
  get log() {
    return this.page.getByRole("region", { name: "Event log" });
  }

  /** @returns {Locator} the speed menu */
  get speed() {
    return this.page.getByRole("combobox", { name: "Speed" });
  }

  /** Presses an item of the header's menu. @param {string} name */
  async menu(name) {
    await this.button(/^Menu/).click();
    await this.page.getByRole("group", { name: "Menu" }).getByText(name, { exact: true }).click();
    await this.loaded();
  }

  /** @param {"Learn" | "Free play" | "Find bugs"} name */
  async goTo(name) {
    const link = this.page.getByRole("navigation", { name: "Places" }).getByRole("link", { name });
    if (await link.isVisible()) await link.click();
    else await this.menu(name);
    await this.stands();
  }

  /** Opens the course page. */
  async library() {
    if (!(await this.button("Course").isVisible())) await this.goTo("Learn");
    if (await this.button("Course").isVisible()) await this.button("Course").click();
    await this.loaded();
  }

  /** Goes to free play, and takes a story's run along. */
  async freePlay() {
    if (await this.button("Open in free play").isVisible()) await this.button("Open in free play").click();
    else if (!(await this.page.locator("vsr-free-play").isVisible())) await this.goTo("Free play");
    await this.loaded();
  }

  /** On a phone, a panel or a card hides the other controls. @param {Locator} control */
  async #uncoverAndPress(control) {
    for (const close of [this.button("Close the panel"), this.button("Close the card")]) {
      if (!(await control.isVisible()) && (await close.isVisible())) await close.click();
    }
    await control.click();
    await this.loaded();
  }

  /** Opens free play's timeline, which is one line on a small screen. */
  async openTimeline() {
    const toggle = this.page.getByRole("button", { name: "Timeline", exact: true, expanded: false });
    if (await toggle.isVisible()) await this.#uncoverAndPress(toggle);
  }

  /**
   * Presses an item of the timeline's menu. The menu then closes, unless the item has opened another.
   * @param {string} name
   * @param {(control: Locator) => Promise<void>} press
   */
  async timelineMenu(name, press = (control) => control.click()) {
    await this.openTimeline();
    await press(this.button("Timeline options"));
    const menu = this.page.getByRole("group", { name: "Timeline options" });
    await press(menu.getByRole("button", { name, exact: true }));
    if (name !== "Run until…" && (await menu.isVisible())) await this.page.keyboard.press("Escape");
    await this.loaded();
  }

  /** Opens the event log, and adds kinds of event to it. @param {string[]} filters */
  async listEvents(...filters) {
    await this.panel("Events");
    const events = this.page.locator("vsr-events");
    for (const name of ["Filter", ...filters, "Filter"]) await events.getByRole("button", { name, exact: true }).click();
  }

  /** @returns {Locator} What happened, once it is about the shown run */
  get whatHappened() {
    return this.page.getByRole("region", { name: "What happened" }).and(this.page.locator('[aria-busy="false"]'));
  }

  /** @returns {Locator} the card beside the run */
  get card() {
    return this.page.locator("vsr-details");
  }

  /** Opens the facts and history behind What happened, in the card. @returns {Promise<Locator>} */
  async details() {
    await this.card.getByRole("button", { name: "Details", exact: true }).click();
    return this.card.getByRole("group", { name: "Details", exact: true });
  }

  /** Opens a panel, unless it is open. @param {string} name Events, Settings, Rules, Faults, Invariants or Runs and branches */
  async panel(name) {
    if (name === "Rules") return this.settingsTab(name);
    if (!(await this.card.locator(`section[aria-label="${name}"] > .panel`).isVisible())) await this.#openPanel(name);
    if (name === "Events") await this.card.getByRole("tab", { name: "All events" }).click();
  }

  /** @param {string} name */
  async #openPanel(name) {
    if (name === "Events" || name === "Settings") await this.freePlay();
    if (name === "Events") return this.timelineMenu("As a list");
    const header = this.page.locator("vsr-header");
    const opener = {
      Settings: header.getByRole("button", { name: /^Settings/ }),
      Faults: this.page.getByRole("group", { name: "Fault tools" }).getByRole("button", { name: "More faults" }),
      Invariants: header.locator("vsr-verdict button"),
    }[name];
    await (opener ? this.#uncoverAndPress(opener) : this.menu(name));
  }

  /** Opens the list of faults for the replica whose card is open. */
  async allFaults() {
    await this.button("More…").click();
    await this.button("All faults…").click();
  }

  /** Opens a tab of Settings. @param {string} name Common, Changed, All or Rules @returns {Promise<void>} */
  async settingsTab(name) {
    await this.panel("Settings");
    await this.card.getByRole("searchbox").fill("");
    await this.card.getByRole("tab", { name }).click();
    await this.loaded();
  }

  /** Searches Settings. @param {string} label @returns {Promise<Locator>} that setting's field */
  async setting(label) {
    await this.panel("Settings");
    await this.card.getByRole("searchbox").fill(label);
    return this.card.getByLabel(label, { exact: true });
  }

  /** Chooses a picture or a level of the timeline, in free play. @param {string} name Cluster, Logs, Disks, Overview, Messages, Tasks or Charts */
  async view(name) {
    await this.freePlay();
    if (!["Cluster", "Logs", "Disks"].includes(name)) await this.openTimeline();
    await this.#uncoverAndPress(this.page.getByRole("tab", { name: name === "Charts" ? "Overview" : name, exact: true }));
    if (name === "Charts" && !(await this.button("Percentiles").isVisible())) await this.timelineMenu(name);
  }

  /** Opens a tab of Find bugs. @param {string} name */
  async findBugs(name) {
    await this.goTo("Find bugs");
    await this.page.getByRole("tablist", { name: "Find bugs" }).getByRole("tab", { name }).click();
    await this.loaded();
  }

  /** Opens a part of Share, and the dialog if it is closed. @param {"URL" | "Command line" | "Image" | "Clip" | "Playground" | "Figure"} part */
  async share(part = "URL") {
    const tab = { URL: "Link", "Command line": "Link", Image: "Picture", Clip: "Picture", Playground: "Embed", Figure: "Embed" }[part];
    const dialog = this.page.getByRole("dialog", { name: "Share" });
    if (!(await dialog.isVisible())) await this.button("Share").click();
    for (const name of [tab, part]) {
      const control = dialog.getByRole("tab", { name, exact: true });
      if ((await control.getAttribute("aria-selected")) !== "true") await control.click();
    }
    await this.loaded();
    return dialog;
  }

  /** Has client C0 write. @returns {Promise<string>} the act, with its tick */
  async write() {
    const write = this.page.locator("vsr-client-card").getByRole("button", { name: "Send" });
    if (!(await write.isVisible())) await this.button(/^Client 0, /).press("Enter");
    return this.acts(write);
  }

  /** Plays as fast as the page can, until something is seen; then stands still. @param {Locator} seen */
  async playUntil(seen) {
    await this.openTimeline();
    await this.speed.selectOption("0.5×");
    await this.button("Play").click();
    await seen.waitFor();
    await this.button("Pause").click();
  }

  /** @param {number} count of virtual seconds to go */
  async seconds(count) {
    const { tick } = await this.place();
    await this.page.locator("body").press(count > 0 ? "Shift+ArrowRight" : "Shift+ArrowLeft");
    await this.at(tick + 100 * Math.sign(count));
    if (Math.abs(count) > 1) await this.seconds(count - Math.sign(count));
  }

  /** Waits until the page stands elsewhere than at this link. @param {string} link */
  async elsewhere(link) {
    await this.page.waitForFunction((before) => {
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      return app.link !== before && !app.isSeeking;
    }, link);
  }

  /** Waits until a tick is shown. @param {number} tick */
  async at(tick) {
    await this.page.waitForFunction((wanted) => {
      const app = /** @type {any} */ (document.querySelector("vsr-app"));
      return app.tick === wanted && !app.isSeeking;
    }, tick);
  }

  /**
   * Presses what appends an act, and waits until the link carries it.
   * @param {Locator} control
   * @returns {Promise<string>} the act, with its tick
   */
  async acts(control) {
    const before = (await this.place()).acts.join("_");
    await control.click();
    return this.lastAct(before);
  }

  /**
   * @param {string} before the acts of the link until now, joined
   * @returns {Promise<string>} the last act, once there is another
   */
  async lastAct(before) {
    await this.page.waitForFunction((known) => {
      const { link } = /** @type {any} */ (document.querySelector("vsr-app"));
      return (/[#&]act=([^&]*)/.exec(`#${link}`)?.[1] ?? "") !== known;
    }, before);
    return (await this.place()).acts.at(-1) ?? "";
  }
}

/**
 * The same engine in Node, where no page has touched it.
 * @param {string} name of the instance
 * @returns {Promise<any>} what wasm-bindgen made, with its memory
 */
export async function engine(name) {
  const glue = await import(`${glueUrl(dist)}?${name}`);
  const { memory } = glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });
  return { ...glue, memory };
}

/** @returns {Promise<(link: string) => string>} replays a link from its start to the place it names; gives the hash there */
export async function replayer() {
  const glue = await engine("replayer");
  /** Tests return to the same link often, and each replay starts at tick 0. @type {Map<string, string>} */
  const hashes = new Map();
  return (link) => {
    const known = hashes.get(link);
    if (known) return known;
    const { tick, step } = glue.read_link(link);
    const run = new glue.Playground(link);
    run.advance_to(tick, step);
    const hash = run.hash();
    run.free();
    hashes.set(link, hash);
    return hash;
  };
}
