/**
 * What every browser test stands on: the built page behind the static server, the system's Chromium, and pages that
 * fail their test on anything that a person's browser console would show.
 *
 * It must never download a browser, and never reach another host than the server it started.
 */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { dist, serve } from "../tools/server.mjs";
import { downloadDelayMs, injectDelays } from "./delays.mjs";

/** `import` would first scan the whole bundle for its exports, which costs each test file half a second. @type {typeof import("playwright-core")} */
const { chromium } = createRequire(import.meta.url)("playwright-core");

/** Where pictures for a person's eye go; git ignores it. */
export const pictures = fileURLToPath(new URL("./pictures/", import.meta.url));

// Without these, a Chromium at rest looks up hosts of its maker, which a closed network refuses one by one.
const quietFlags = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/** A reserved name, which the browser resolves to the loopback address. */
const PUBLIC_NAME = "playground.example";

/** No test compares screenshots, so they are taken only on request. */
export const takesScreenshots = Boolean(process.env.VSR_SCREENSHOTS);

/** Benchmarks and the golden table use this harness too, but without `testFlags`. */
const isTest = process.argv[1]?.endsWith(".test.mjs");
const disabledFeatures = [
  // Each context would load the address bar's popups, which costs more than loading the page.
  "WebUIOmniboxPopup",
  "WebUIOmniboxAimPopup",
  "PreloadTopChromeWebUI",
  // Chromium reads only the last list, so this one repeats what the tests need of Playwright's.
  "AimEnabled",
  "AvoidCorsURLLoaderRestartOnRedirect",
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose",
  "HttpsFirstBalancedModeAutoEnable",
  "HttpsUpgrades",
  "LensOverlay",
  "MediaRouter",
  "NetworkTimeServiceQuerying",
  "OptimizationHints",
  "PaintHolding",
  "PreconnectToSearch",
  "ThirdPartyStoragePartitioning",
];
const testFlags = [
  // Most pages live for a second, which is too short for the optimising wasm compiler to pay off.
  "--js-flags=--wasm-tiering-budget=500000000",
  // Without memory for tiles, Chromium skips most rasterisation. Layout and hit testing are unaffected.
  ...(takesScreenshots ? [] : ["--force-gpu-mem-available-mb=1"]),
];

/**
 * @typedef {object} Site
 * @property {string} url the page's address
 * @property {import("playwright-core").Browser} browser
 * @property {(options?: import("playwright-core").BrowserContextOptions) => Promise<WatchedPage>} open a page in a
 *   context of its own, at no address yet
 * @property {() => Promise<void>} close
 */

/**
 * @typedef {object} WatchedPage
 * @property {import("playwright-core").Page} page
 * @property {string[]} complaints what went wrong in it so far: console errors, exceptions, requests to other hosts
 * @property {(name: string) => Promise<void>} picture saves a screenshot if `VSR_SCREENSHOTS` is set, and otherwise only lets the page render
 * @property {() => Promise<void>} close closes it, and throws if there are complaints
 */

/**
 * Serves the built page and starts the browser.
 * @param {import("../tools/server.mjs").Options & { isHosted?: boolean }} [options] what is served, where it is not the page as built.
 *   isHosted: the browser knows the same server by a public name, so that the page behaves as on a real host
 * @returns {Promise<Site>}
 */
export async function openSite({ isHosted = false, ...options } = {}) {
  if (!existsSync(join(dist, "index.html"))) {
    throw new Error("the page is not built: run `cargo xtask test site` first");
  }
  const server = await serve({ delayMs: downloadDelayMs, ...options });
  // Chromium refuses to start its sandbox as root.
  const chromiumSandbox = process.getuid?.() !== 0;
  const url = isHosted ? `http://${PUBLIC_NAME}:${server.port}/` : server.url;
  const hostedFlags = [`--host-resolver-rules=MAP ${PUBLIC_NAME} 127.0.0.1`, "--no-proxy-server"];
  const args = [...quietFlags, `--disable-features=${disabledFeatures}`, ...(isTest ? testFlags : []), ...(isHosted ? hostedFlags : [])];
  const launch = () => chromium.launch({ executablePath: findChromium(), args, chromiumSandbox });
  // The only retry in the tests: a browser that failed to start has run nothing of the page.
  const browser = await launch()
    .catch((error) => {
      console.warn(`starting the browser again after: ${error.message}`);
      return launch();
    })
    .catch(async (error) => {
      await server.close();
      throw error;
    });
  injectDelays(browser);
  browser.on("context", (context) => context.on("page", ignoreLiveRegion));
  return {
    url,
    browser,
    open: (options = {}) => openPage(browser, url, options),
    close: async () => {
      await browser.close();
      await server.close();
    },
  };
}

const patchedPrototypes = new WeakSet();

/**
 * Makes `getByText` skip the live region, which repeats visible text after a delay. A slow test would otherwise find it twice.
 * @param {import("playwright-core").Page} page
 */
function ignoreLiveRegion(page) {
  for (const prototype of [page.mainFrame(), page.frameLocator("iframe")].map(Object.getPrototypeOf)) {
    if (patchedPrototypes.has(prototype)) continue;
    patchedPrototypes.add(prototype);
    const { getByText } = prototype;
    prototype.getByText = function (/** @type {unknown[]} */ ...query) {
      return getByText.apply(this, query).locator(':scope:not([data-testid="live"])');
    };
  }
}

/**
 * @param {import("playwright-core").Browser} browser
 * @param {string} url
 * @param {import("playwright-core").BrowserContextOptions} options
 * @returns {Promise<WatchedPage>}
 */
async function openPage(browser, url, options) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
  const page = await context.newPage();
  /** @type {string[]} */
  const complaints = [];
  page.on("console", (message) => {
    if (message.type() === "error" || message.type() === "warning") {
      complaints.push(`console ${message.type()}: ${message.text()}`);
    }
  });
  page.on("pageerror", (error) => complaints.push(`exception: ${error.message}`));
  // Chromium fetches some of its own accord, so what leaves for elsewhere is stopped as well as told.
  await context.route(
    (address) => /^(https?|wss?):$/.test(address.protocol) && address.origin !== new URL(url).origin,
    async (route) => {
      complaints.push(`request to another host: ${route.request().url()}`);
      await route.abort();
    },
  );
  return {
    page,
    complaints,
    picture: async (name) => {
      if (takesScreenshots) await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true });
      else await page.evaluate(() => new Promise(requestAnimationFrame));
    },
    close: async () => {
      await context.close();
      if (complaints.length > 0) throw new Error(`the page complained:\n${complaints.join("\n")}`);
    },
  };
}

/** @returns {string} the browser that `cargo xtask` found, or the first in its list of locations */
function findChromium() {
  const named = process.env.VSR_CHROMIUM;
  if (named) return named;
  const family = process.platform === "win32" ? "windows" : "unix";
  const locations = readFileSync(new URL("../../xtask/src/setup/browsers.txt", import.meta.url), "utf8");
  const programs = [...locations.matchAll(/^(\w+) (?:\$([^/]+))?(.+)$/gm)]
    .filter(([, system]) => system === family)
    .flatMap(([, , variable, path]) => (variable ? (process.env[variable]?.split(delimiter) ?? []).map((folder) => join(folder, path)) : [path]))
    .filter(existsSync);
  // On Ubuntu a program of that name may only say how to get the browser. On Windows, `--version` opens a window.
  const found = programs.find((program) => family === "windows" || spawnSync(program, ["--version"]).status === 0);
  if (found === undefined) throw new Error("no Chromium: install one, or name it in VSR_CHROMIUM");
  return found;
}
