/** Test support: pages on another origin that embed the built site. */

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { serve } from "../tools/server.mjs";
import { eventually, poll } from "./expect.mjs";
import { openSite } from "./harness.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {Awaited<ReturnType<typeof openHost>>} Host */

/** The documentation's stand-in for the URL of the site. */
const EXAMPLE_SITE = "https://example.org/vsr/";

export const STORY = `# Slow backup

One replica replies late.

Settings: \`load=0&delay-mean=1\`

## A write

    0.warm.1
    a0.write.c0

C0 sends a request.

## Committed

    when-replied-c0-2.expect-primary

How many replicas were needed?

- [x] Two of three
- [ ] All three`;

export const CHALLENGE =
  "# Quick\n\nMake R1 the primary.\n\nSettings: `load=0`\n\nGoal: `r1-primary`\n\nTools: crash\n\nTime limit: 10 s\n\n## Setup\n\n    0.warm.1\n";

/** @param {{ site?: Record<string, string>, post?: Record<string, string> }} headers what each server adds to its responses */
export async function openHost(headers = {}) {
  const root = await mkdtemp(join(tmpdir(), "vsr-host-"));
  const [site, server] = await Promise.all([openSite({ headers: headers.site }), serve({ root, headers: headers.post })]);

  /** @param {string} file @param {string} body */
  async function writePost(file, body) {
    const head = `<!doctype html><html lang="en"><meta charset="utf-8"><title>A post</title><link rel="icon" href="data:,"><script src="${site.url}embed.js"></script>`;
    await writeFile(join(root, file), `${head}<h1>A post</h1>${body.replaceAll(EXAMPLE_SITE, site.url)}`);
  }

  /** @param {import("playwright-core").BrowserContextOptions} options */
  async function openTab(options) {
    const context = await site.browser.newContext({ viewport: { width: 820, height: 900 }, ...options });
    const page = await context.newPage();
    /** Responses of the site, with their compressed size. @type {{ address: string, bytes: Promise<number> }[]} */
    const answers = [];
    /** @type {string[]} */
    const complaints = [];
    page.on("console", (message) => message.type() === "error" && complaints.push(message.text()));
    page.on("pageerror", ({ message }) => complaints.push(message));
    page.on("response", (answer) => {
      if (!answer.url().startsWith(site.url)) return;
      answers.push({
        address: answer.url(),
        get bytes() {
          return answer.body().then((bytes) => gzipSync(bytes).length);
        },
      });
    });
    const close = async () => {
      await context.close();
      assert.deepEqual(complaints, []);
    };
    return { page, context, answers, complaints, close, embed: page.locator("body iframe").first().contentFrame() };
  }

  /**
   * Opens a post in a new browser context.
   * @param {string} body
   * @param {import("playwright-core").BrowserContextOptions} options
   */
  async function post(body, options = {}) {
    await writePost("index.html", body);
    const tab = await openTab(options);
    await tab.page.goto(server.url);
    return tab;
  }

  /** The tabs that no test is using, by their options. @type {Map<string, Awaited<ReturnType<typeof openTab>>>} */
  const idleTabs = new Map();
  let sharedPosts = 0;

  /**
   * Opens a post in the tab of the last such post with the same options, which saves a renderer and the downloads.
   * Use `post` to count requests, or to change routes, media, storage or the viewport. A failed test's tab is not reused.
   * @param {string} body
   * @param {import("playwright-core").BrowserContextOptions} options
   */
  async function shared(body, options = {}) {
    const key = JSON.stringify(options);
    const tab = idleTabs.get(key) ?? (await openTab(options));
    idleTabs.delete(key);
    sharedPosts += 1;
    const file = `post-${sharedPosts}.html`;
    await writePost(file, body);
    await tab.page.goto(server.url + file);
    const close = async () => {
      // The embeds of an idle tab would play on.
      await tab.page.evaluate(() => document.body.replaceChildren());
      assert.deepEqual(tab.complaints, []);
      idleTabs.set(key, tab);
    };
    return { page: tab.page, embed: tab.embed, close };
  }

  const close = async () => {
    await Promise.all([site.close(), server.close()]);
    await rm(root, { recursive: true });
  };
  return { site, post, shared, close };
}

/** @param {Page} page */
export const frameOf = (page, selector = "vsr-playground") => page.locator(selector).locator("iframe").contentFrame();

/** @param {import("playwright-core").FrameLocator} embed */
export const pressPlay = (embed) => embed.locator("#still").getByRole("button", { name: "Play" }).click();

/**
 * @param {import("playwright-core").FrameLocator} embed
 * @param {number} id
 */
export const replica = (embed, id, role = "") => embed.getByRole("button", { name: new RegExp(`^Replica ${id}, ${role}`) });

/** Waits until a running embed has executed its queued commands. @param {import("playwright-core").FrameLocator} embed */
export const idle = (embed) => embed.locator("vsr-app").evaluate((app) => /** @type {any} */ (app).idle());

/**
 * Lets animation frames pass, for a check that something does not happen in them.
 * @param {Page | import("playwright-core").FrameLocator} root
 * @param {number} count
 */
export function passFrames(root, count) {
  return root.locator("html").evaluate(async (_, frames) => {
    for (let frame = 0; frame < frames; frame += 1) await new Promise(requestAnimationFrame);
  }, count);
}

/**
 * Waits until playback has stopped.
 * @param {Page} page the host, because a hidden frame may get no animation frames
 * @param {() => Promise<number>} readTick
 * @param {number} frames for how many the tick must not change
 * @returns {Promise<number>} the tick at which it stopped
 */
export async function stoppedTick(page, readTick, frames = 30) {
  const tick = await eventually(async () => {
    const before = await readTick();
    await passFrames(page, frames);
    const after = await readTick();
    assert.equal(after, before, "the run goes on");
    return after;
  });
  // One stall of the machine could pass for a stop.
  await passFrames(page, frames);
  const later = await readTick();
  assert.equal(later, tick, "the run goes on");
  return tick;
}

/**
 * Opens the Embed tab of the Share dialog.
 * @param {Page} page
 * @returns {Promise<() => Promise<string>>} reads the code that it offers
 */
export async function openEmbedTab(page) {
  await page.getByRole("button", { name: "Share", exact: true }).click();
  await page.getByRole("tab", { name: "Embed" }).click();
  return () => page.getByLabel("Code", { exact: true }).inputValue();
}

/**
 * Waits until each button in a card's button row can be pressed without scrolling the frame.
 * @param {import("playwright-core").FrameLocator} embed
 */
export async function buttonsInView(embed) {
  const row = embed.locator("vsr-card article .row");
  const coveredButtons = (/** @type {Element} */ element) => {
    const isCovered = (/** @type {Element} */ button) => {
      const { left, top, width, bottom } = button.getBoundingClientRect();
      const root = /** @type {ShadowRoot} */ (button.getRootNode());
      return width > 0 && [top + 2, bottom - 2].some((y) => !button.contains(root.elementFromPoint(left + width / 2, y)));
    };
    return [...element.querySelectorAll("button")].filter(isCovered).map(({ textContent }) => textContent);
  };
  await row.waitFor();
  await poll(() => row.evaluate(coveredButtons)).toEqual([]);
}
