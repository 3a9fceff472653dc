/** The page says which liveness checks are suspended, and why. */

import { after, before, test } from "node:test";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

test("a timeout that is too short is named in the status line and the verdict's card", async () => {
  const person = await Person.calm(site);
  await person.open("v=1&regions=3&region-latency=100&view-change-wait=3&act=500.crash.0_600.restart.0&at=1500");
  const reason = "view-change-wait=3 is below the checks' minimum of 79 for a round trip of 2.1 seconds";
  await person.page.locator("vsr-narration .line", { hasText: `The timeout ${reason}` }).waitFor();
  await person.panel("Invariants");
  await person.page.locator("vsr-verdict-card li", { hasText: "Availability" }).locator(".suspended", { hasText: reason }).scrollIntoViewIfNeeded();
});
