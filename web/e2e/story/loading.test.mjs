/** Stories, the library and the parser load on demand, and a failed or slow download loses nothing. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const STORY = `---
title: \x93Caf\xe9\x94
settings: load=0
source: docs/protocol.md, section 4
---
See ***this*** [paper](http://example.org/a), [not this](javascript:alert(1)) <script>alert(1)</script>

## R0 is down
\`0.crash.0\`
[Bring R0 back](restart.0)
`;

test("story downloads are lazy, can be retried, and never replace a later choice", async (context) => {
  const site = await openSite();
  context.after(() => site.close());
  const person = await Person.calm(site);
  const { page } = person;
  const card = page.getByRole("article", { name: "Story" });
  const heading = (/** @type {string} */ name) => card.getByRole("heading", { name }).waitFor();
  const shownLink = async () => (await person.place()).link;
  const navigate = (/** @type {string} */ link) => page.evaluate((hash) => location.assign(`#${hash}`), link);
  /** @type {string[]} */
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  let isCaptivePortal = true;
  await page.route(/\/(stories-\w+\.json|story-wasm-\w+\.js)/, (route) =>
    isCaptivePortal ? route.fulfill({ contentType: "text/javascript", body: "<html>" }) : route.continue(),
  );
  const retry = async (/** @type {string} */ message, /** @type {() => Promise<void>} */ succeeds) => {
    const alert = page.getByRole("alert").filter({ hasText: message });
    await alert.waitFor();
    await person.picture(`retry-${message.length}`);
    isCaptivePortal = false;
    await alert.getByRole("button", { name: "Retry" }).click();
    await succeeds();
    await alert.waitFor({ state: "detached" });
    isCaptivePortal = true;
  };

  await person.open("");
  await heading("Can a crash lose your write?");
  assert.deepEqual(
    requests.filter((url) => /\/stor(ies|y-wasm)/.test(url)),
    [],
  );

  await navigate("v=1&story=a1");
  await page.getByRole("alert").getByText("Could not load the stories.").waitFor();
  /** @type {Promise<import("playwright-core").Route>} */
  const slow = new Promise((resolve) => void page.route("**/stories-*.json", resolve, { times: 1 }));
  await page.getByRole("alert").getByRole("button", { name: "Retry" }).click();
  await slow;
  await navigate("v=1&story=a5");
  await (await slow).continue();
  await heading("Split brain");
  await poll(shownLink).toMatch(/story=a5/);
  assert.deepEqual(
    requests.filter((url) => url.includes("story-wasm")),
    [],
  );

  const dataTransfer = await page.evaluateHandle(
    (bytes) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([new Uint8Array(bytes)], "windows-1252.md"));
      return transfer;
    },
    [...Buffer.from(STORY, "latin1")],
  );
  await page.dispatchEvent("vsr-app", "drop", { dataTransfer });
  await retry("Could not load the story parser.", () => heading("“Café”"));
  const links = () => card.getByRole("link").evaluateAll((all) => all.map((link) => link.getAttribute("href")));
  await poll(links).toEqual(["http://example.org/a", "docs/protocol.html#4-starting-a-view-change"]);
  await expect(card.locator("strong em")).toHaveText("this");
  await expect(card).toContainText("not this <script>alert(1)</script>", { useInnerText: true });
  await person.picture("story-formatting");
  await card.getByRole("button", { name: "Next" }).click();
  await heading("R0 is down");
  await person.picture("story-button");
  await person.acts(card.getByRole("button", { name: "Bring R0 back" }));
  await poll(shownLink).toMatch(/act=\d+\.restart\.0/);

  await page.goto("about:blank");
  await page.goto(`${site.url}#v=1&story=a5`);
  await page.getByText("Could not load the stories.").waitFor();
  await person.picture("story-failed");
  await expect(page, "a reload can retry the same URL").toHaveURL(/#v=1&story=a5$/);
  await person.close();
});
