/** Every released view parameter opens the same run, with the same information. No URL names an epoch, which would open an archived page. */

import { after, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person, replayer } from "../person.mjs";
import { CASES } from "./view-cases.mjs";
import { visitUrl } from "./visit-url.mjs";

const site = await openSite();
after(() => site.close());

test("each view parameter shows what it names", async () => {
  const [person, replay] = [await Person.calm(site, { viewport: { width: 1440, height: 900 } }), await replayer()];
  const { page } = person;
  await person.open("v=1&at=1", "?theme=dark");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  for (const [query, link, ...parts] of CASES) {
    await visitUrl(person, `?${query}#${link}`);
    for (const [selector, hasText] of parts) {
      await expect(page.locator(selector).filter({ hasText }).first(), query).toBeVisible();
    }
    if (link.includes("at=") && !query.includes("poll")) {
      await poll(() => person.place(), query).toMatchObject({ hash: replay(link) });
    }
    await page.keyboard.press("Escape");
  }
  await person.close();
});
