/** Takes the README's screenshot of the README's share URL. Run `node web/tools/screenshot.mjs` after a build. */

import { readFile, writeFile } from "node:fs/promises";
import { openSite } from "../e2e/harness.mjs";

const readme = await readFile(new URL("../../README.md", import.meta.url), "utf8");
const [, fragment, tick] = /^http:\S+(#v=1\S+at=(\d+))$/m.exec(readme) ?? [];
if (!fragment) throw new Error("README.md has no share URL that ends in at=TICK");

const site = await openSite();
const { page, close } = await site.open({ viewport: { width: 1440, height: 800 }, reducedMotion: "reduce" });
await page.goto(site.url + fragment, { waitUntil: "networkidle" });
await page
  .getByText(`tick ${tick}`)
  .or(page.getByText(`tick ${Number(tick).toLocaleString("en")}`))
  .first()
  .waitFor();
await writeFile(new URL("../../docs/screenshot.png", import.meta.url), await page.screenshot());
await close();
await site.close();
