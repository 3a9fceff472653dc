/** Embeds made by earlier releases keep playing, in the real archived builds under `dist/v/`. */

import { readFileSync } from "node:fs";
import { after } from "node:test";
import { packStory } from "../../pure/story/url.js";
import { epochTest, NEWEST_EPOCH, test } from "../../test/soak.mjs";
import { expect } from "../expect.mjs";
import { CHALLENGE, openHost, pressPlay, replica } from "../host-page.mjs";

const host = await openHost();
after(() => host.close());

/** Copied from the Share dialog of that commit. @type {{ name: string, html: string }[]} */
const snippets = JSON.parse(readFileSync(new URL("../data/embeds-ec2b105.json", import.meta.url), "utf8"));

for (const { name, html } of snippets) {
  epochTest(html.includes("epoch=2") ? [2] : [], `a snippet from ec2b105 plays: ${name}`, async () => {
    const { page, embed, close } = await host.shared(html);
    const send = (/** @type {object} */ command) =>
      page.evaluate((fields) => frames[0]?.postMessage({ app: "vsr-playground", version: 1, ...fields }, "*"), command);
    await page.evaluate('addEventListener("message", ({ data }) => (window["last_" + data.type] = data))');
    const pin = /at=(\d+)&amp;epoch=2&amp;hash=(\w+)/.exec(html);
    await embed.getByRole("img", { name: pin ? /crashed/ : /primary/ }).waitFor();
    await pressPlay(embed);
    if (pin) {
      await page.waitForFunction(`window.last_status?.status.tick > ${pin[1]}`);
      await send({ type: "seek", tick: Number(pin[1]) });
      await page.waitForFunction(`window.last_state?.link.endsWith("epoch=2&hash=${pin[2]}")`);
      await replica(embed.frameLocator("iframe"), 0, "crashed").click();
    } else {
      await page.waitForFunction('window.last_status?.status.title === "A write"');
    }
    await close();
  });
}

/** Copied from the Share dialog of that commit, by name. @type {Record<string, string>} */
const epoch3 = Object.fromEntries(
  JSON.parse(readFileSync(new URL("../data/embeds-74866c6.json", import.meta.url), "utf8")).map(({ name, html }) => [name, html]),
);
const ARCHIVE_3 = 'iframe[src*="/v/3/"]';

epochTest([3], "a run from 74866c6 plays in its archived build, with its hash", async () => {
  const { page, embed, close } = await host.shared(epoch3["free run"]);
  await page.evaluate('addEventListener("message", ({ data }) => (window["last_" + data.type] = data))');
  await embed.getByRole("img", { name: /crashed/ }).waitFor();
  await pressPlay(embed);
  await page.waitForFunction("window.last_status?.status.tick > 900");
  await page.evaluate('frames[0].postMessage({ app: "vsr-playground", version: 1, type: "seek", tick: 900 }, "*")');
  await page.waitForFunction('window.last_state?.link.endsWith("epoch=3&hash=ea67d69b453bcff0")');
  await replica(embed.frameLocator(ARCHIVE_3), 0, "crashed").waitFor();
  await close();
});

for (const [name, text] of [
  ["own story", "C0 sends a request."],
  ["challenge", "0 of 1"],
]) {
  epochTest([3], `a snippet from 74866c6 shows its cards: ${name}`, async () => {
    const { embed, close } = await host.shared(epoch3[name]);
    await pressPlay(embed);
    await embed.frameLocator(ARCHIVE_3).getByText(text).first().waitFor();
    await close();
  });
}

test("a snippet from 74866c6 without its epoch plays on the current engine", async () => {
  const { embed, close } = await host.shared(epoch3["own story"].replace(/&amp;epoch=3&amp;hash=\w+/, ""));
  await pressPlay(embed);
  await embed.getByText("C0 sends a request.").first().waitFor();
  await expect(embed.locator("iframe")).toHaveCount(0);
  await close();
});

for (const epoch of [2, NEWEST_EPOCH]) {
  epochTest([epoch], `an embed of epoch ${epoch} obeys the element, and can move on to a current run`, async () => {
    const { page, embed, close } = await host.shared(`<vsr-playground id="v" link="v=1&seed=7&epoch=${epoch}"></vsr-playground>`);
    await page.evaluate('v.seek(300); v.act("crash.0")');
    await page.waitForFunction(`v.state.includes("act=301.crash.0&at=301&epoch=${epoch}")`);
    await replica(embed.frameLocator(`iframe[src*="/v/${epoch}/"]`), 0, "crashed").waitFor();
    await page.evaluate("v.reset()");
    await page.waitForFunction('v.status.tick === 0 && !v.state.includes("act=")');
    await page.evaluate('v.load("v=1&replicas=5")');
    await replica(embed, 4).waitFor();
    await expect(embed.locator("iframe")).toHaveCount(0);
    await close();
  });
}

epochTest([1], "an embed of epoch 1 plays on the current engine and links to the exact replay", async () => {
  const { page, context, embed, close } = await host.post('<vsr-playground id="v" link="v=1&seed=7&epoch=1"></vsr-playground>');
  await pressPlay(embed);
  await page.waitForFunction("v.status?.tick > 0");
  await page.evaluate("v.seek(300)");
  await page.waitForFunction("v.status.tick === 300");
  const [tab] = await Promise.all([context.waitForEvent("page"), embed.getByRole("link", { name: "Open the exact replay" }).click()]);
  await replica(tab.frameLocator('iframe[src*="/v/1/"]'), 0).waitFor();
  await close();
});

epochTest([3], "a challenge in an archived build waits too", async () => {
  const { page, embed, close } = await host.shared(
    `<vsr-playground id="v" link="v=1&load=0&do=0.warm.1&epoch=3&text=${await packStory(CHALLENGE)}"></vsr-playground>`,
  );
  await pressPlay(embed);
  await embed.frameLocator("iframe").getByText("within 10 s").waitFor();
  await page.waitForFunction("v.state");
  // A retry would also pass once a challenge that plays had reached its time limit.
  const isPlaying = await page.evaluate("v.status.isPlaying");
  expect(isPlaying).toBe(false);
  await close();
});

epochTest([NEWEST_EPOCH], "a figure whose Markdown names an earlier epoch plays in that build", async () => {
  const story = `# Failover\nSettings: \`epoch=${NEWEST_EPOCH} load=0\`\n## R0 is gone.\n    20.crash.0\nWait: tick 20`;
  const { embed, close } = await host.shared(`<vsr-playground figure steps><pre hidden>${story}</pre></vsr-playground>`);
  await embed.frameLocator(`iframe[src*="/v/${NEWEST_EPOCH}/"]`).getByText("R0 is gone.").first().waitFor();
  await close();
});
