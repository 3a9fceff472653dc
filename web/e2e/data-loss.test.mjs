/** The verdict reports a write that `replicated` durability was allowed to lose, a violation ahead, and a suspended check. */

import { after, before, test } from "node:test";
import { expect } from "./expect.mjs";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

/** Every replica loses power after the reply and before the write reaches a disk. */
const POWER_LOSS =
  "v=1&load=0&delay-mean=1&durability=replicated&do=0.warm.3_a100.slow.0.1000_a0.slow.1.1000_a0.slow.2.1000_a0.write.c0" +
  "_when-replied-c0-4.crash.0_a0.crash.1_a0.crash.2_a0.slow.0.1_a0.slow.1.1_a0.slow.2.1_a10.restart.0_a0.restart.1_a0.restart.2";

test("a lost acknowledged op is shown under the cluster and named in the verdict's card", async () => {
  const person = await Person.shared(site);
  await person.open(`${POWER_LOSS}&at=2000`);
  await expect(person.page.locator("vsr-narration .line")).toHaveText(/1 acknowledged op lost/, { useInnerText: true });
  await person.button("Data lost").click();
  await person.page.locator("vsr-verdict-card li", { hasText: "Durability" }).getByText("data lost outside the fault model").waitFor();
  await person.whatHappened.locator("li .harm").waitFor();
  await person.details();
  await person.page.getByText("Acknowledged but lost: op 5 in g0").waitFor();
  await person.page.getByRole("button", { name: /crashed without having fsynced op 5/ }).waitFor();
  await person.close();
});

test("an embed shows the account of its run", async () => {
  const { page, close } = await site.open();
  await page.goto(`${site.url}embed.html?autoplay=1&show=summary#${POWER_LOSS}&at=2000`);
  await page.getByRole("definition").getByText("Acknowledged but lost: op 5 in g0").waitFor();
  await close();
});

test("a run that is rewound to before its violation does not say that the invariants hold", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&story=spin&mutations=M72&at=100");
  await person.button("1 invariant violated").waitFor();
  await person.page.keyboard.press("Home");
  await person.button("No violation yet").click();
  await person.page.getByText("An invariant is violated later, at 0.02 s.").waitFor();
  await person.close();
});

test("a timeout that is too short is named in the status line and the verdict's card", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&regions=3&region-latency=100&view-change-wait=3&act=500.crash.0_600.restart.0&at=1500");
  const reason = "view-change-wait=3 is below the checks' minimum of 79 for a round trip of 2.1 seconds";
  await person.page.locator("vsr-narration .line", { hasText: `The timeout ${reason}` }).waitFor();
  await person.panel("Invariants");
  await person.page.locator("vsr-verdict-card li", { hasText: "Availability" }).locator(".suspended", { hasText: reason }).scrollIntoViewIfNeeded();
  await person.close();
});
