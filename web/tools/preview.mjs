/**
 * Regenerates `web/preview.png`, the link preview for chats and search engines. After changing the cluster drawing, build the site and run
 * `node web/tools/preview.mjs`. It is not part of the build, because it needs a browser.
 */

import { readFile, writeFile } from "node:fs/promises";
import { openSite } from "../e2e/harness.mjs";
import { pictureOf } from "../pure/share/picture.js";
import { slideOf } from "../pure/share/slide.js";
import { readStill } from "../pure/share/still.js";
import { dist } from "./server.mjs";

const STORY = "a1";

const { still: code } = JSON.parse(await readFile(`${dist}stills/${STORY}.json`, "utf8"));
const still = readStill(code);
if (!still) throw new Error(`the picture of story ${STORY} cannot be read`);
const site = await openSite();
const { page, close } = await site.open();
await page.goto(site.url);
await page.waitForFunction(() => document.fonts.size >= 3);
const { svg, width, height } = slideOf({
  title: "VSR Playground",
  text: "A real Viewstamped Replication cluster in your browser. Break it, go back in time, share the run.",
  look: "light",
  size: "post",
  faces: "",
  draw: (form) => pictureOf(still, form),
});
await page.setViewportSize({ width, height });
// Render inside the page, which has loaded the fonts that the image uses.
await page.evaluate((drawn) => {
  document.body.innerHTML = drawn;
  document.body.style.margin = "0";
}, svg);
await writeFile(new URL("../preview.png", import.meta.url), await page.screenshot());
await close();
await site.close();
