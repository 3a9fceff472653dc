/** Test support: pages on another origin that embed the built site. */

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { serve } from "../tools/server.mjs";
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

  /**
   * @param {string} body
   * @param {import("playwright-core").BrowserContextOptions} options
   */
  async function post(body, options = {}) {
    const head = `<!doctype html><html lang="en"><meta charset="utf-8"><title>A post</title><link rel="icon" href="data:,"><script src="${site.url}embed.js"></script>`;
    await writeFile(join(root, "index.html"), `${head}<h1>A post</h1>${body.replaceAll(EXAMPLE_SITE, site.url)}`);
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
    await page.goto(server.url);
    const close = async () => {
      await context.close();
      assert.deepEqual(complaints, []);
    };
    return { page, context, answers, complaints, close, embed: page.locator("body iframe").first().contentFrame() };
  }

  const close = async () => {
    await Promise.all([site.close(), server.close()]);
    await rm(root, { recursive: true });
  };
  return { site, post, close };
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
  await row.waitFor();
  const hidden = await row.evaluate(async (element) => {
    const isCovered = (/** @type {Element} */ button) => {
      const { left, top, width, bottom } = button.getBoundingClientRect();
      const root = /** @type {ShadowRoot} */ (button.getRootNode());
      return width > 0 && [top + 2, bottom - 2].some((y) => !button.contains(root.elementFromPoint(left + width / 2, y)));
    };
    const covered = () => [...element.querySelectorAll("button")].filter(isCovered).map(({ textContent }) => textContent);
    // The poster and the layout take a few frames to settle.
    for (let frames = 0; frames < 120 && covered().length > 0; frames += 1) await new Promise(requestAnimationFrame);
    return covered();
  });
  assert.deepEqual(hidden, []);
}
