/** An embed shows what its author chose, and leaves a link to it where it cannot run. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { CHALLENGE, frameOf, idle, openEmbedTab, openHost, pressPlay, replica } from "../host-page.mjs";

const host = await openHost();
after(() => host.close());

const POLL = "?view=executor&poll=7.2#v=1&seed=7&at=7";
const CAPTION = "Poll *2* & <more>";

/**
 * Clicks the poster, and checks that the embed starts paused. Commands run in order, so a later caption change proves that it has started.
 */
async function assertOpensPaused(page, id) {
  const embed = frameOf(page, `#${id}`);
  await pressPlay(embed);
  await page.waitForFunction(`${id}.status`);
  await page.evaluate(`${id}.caption = "Opened"`);
  await embed.getByText("Opened", { exact: true }).waitFor();
  await idle(embed);
  const isPlaying = await page.evaluate(`${id}.status.isPlaying`);
  assert.equal(isPlaying, false, id);
}

/** Reads every format from one visit to Share. */
const shared = await (async () => {
  const { page, close } = await host.site.open({ reducedMotion: "reduce" });
  await page.goto(host.site.url + POLL);
  const code = await openEmbedTab(page);
  await page.getByLabel("Caption").fill(CAPTION);
  await page.getByLabel("Caption").press("Tab");
  const codes = {};
  const formats = { html: /<iframe .*Poll/s, element: /<vsr-playground .*Poll/s, url: /^http/, "image-html": /^<a / };
  for (const [kind, pattern] of Object.entries(formats)) {
    await page.getByLabel("Format").selectOption(kind);
    await poll(code).toMatch(pattern);
    codes[kind] = await code();
  }
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Save as PNG" }).click()]);
  const image = { name: download.suggestedFilename(), bytes: readFileSync(await download.path()) };
  await close();
  return { codes, image };
})();

test("a poll opens paused at that poll: from Share, from a whole share URL, and from the attribute", async () => {
  const { page, close } = await host.shared(`${shared.codes.element.replace("<vsr-playground", '<vsr-playground id="a"')}
    <vsr-playground id="b" link="${host.site.url}${POLL}"></vsr-playground>
    <vsr-playground id="c" seed="7" poll="7.2" show="cluster executor"></vsr-playground>`);
  for (const id of ["a", "b", "c"]) {
    const embed = frameOf(page, `#${id}`);
    const leave = embed.getByRole("link", { name: "Open in the playground" });
    await expect(leave, id).toHaveAttribute("href", /\?view=executor&poll=7\.2#/);
    await assertOpensPaused(page, id);
    await embed
      .locator("vsr-timeline")
      .getByText(/poll 2 of/i)
      .first()
      .waitFor();
    await leave.focus();
    await expect(leave, id).toHaveAttribute("href", /\?view=executor&poll=7\.2#v=1&seed=7/);
  }
  await close();
});

test("the embed URL, and a share URL pointed at embed.html, open the poll too", async () => {
  const { page, close } = await host.site.open();
  for (const url of [shared.codes.url, `${host.site.url}embed.html${POLL}`]) {
    await page.goto(url);
    await page.getByRole("button", { name: "Play" }).click();
    await page
      .locator("vsr-timeline")
      .getByText(/poll 2 of/i)
      .first()
      .waitFor();
  }
  await close();
});

test("a challenge waits for the student's first action, also after Reset", async () => {
  const { page, embed, close } = await host.shared(
    `<vsr-playground id="v"><pre>${CHALLENGE}</pre></vsr-playground><vsr-playground id="w" challenge="view-change" autoplay></vsr-playground>`,
  );
  await assertOpensPaused(page, "v");
  await embed.getByText("within 10 s").waitFor();
  await embed.getByRole("button", { name: "Crash", exact: true }).click();
  await replica(embed, 2).click();
  await page.waitForFunction("v.status.isPlaying");
  await page.evaluate("v.reset()");
  await page.waitForFunction('!v.status.isPlaying && v.state && !v.state.includes("act=")');

  await page.locator("#w").scrollIntoViewIfNeeded();
  await page.waitForFunction("w.state");
  const isPlaying = await page.evaluate("w.status.isPlaying");
  assert.equal(isPlaying, false);
  await close();
});

test("an empty element warns, until it is given a run", async () => {
  const { page, embed, close } = await host.shared('<vsr-playground id="v"></vsr-playground>');
  await embed.getByText("This embed is empty").waitFor();
  await pressPlay(embed);
  await embed.getByRole("note").getByText("built-in introduction").waitFor();
  await page.evaluate('v.load("v=1&replicas=5")');
  await embed.getByRole("note").waitFor({ state: "detached" });
  await close();
});

test("Share's code leaves the caption and a link to the run without JavaScript or frames", async () => {
  const noFrames = `<script>document.head.append(Object.assign(document.createElement("meta"), { httpEquiv: "Content-Security-Policy", content: "frame-src 'none'" }))</script>`;
  const { html, element } = shared.codes;
  for (const [body, javaScriptEnabled] of [
    [html + element, false],
    [noFrames + html + element, true],
  ]) {
    const { page, context, embed } = await host.post(body, { javaScriptEnabled });
    const links = page.getByRole("link", { name: CAPTION });
    await expect(links).toHaveCount(2);
    for (const link of await links.all()) {
      await link.click({ trial: true });
      await expect(link).toHaveAttribute("href", /\/\?view=executor&poll=7\.2#v=1&seed=7&at=7&epoch=/);
    }
    if (!javaScriptEnabled) await expect(embed.getByRole("link"), "the frame has no link to another run").toHaveCount(0);
    await context.close();
  }
  // Markdown puts the element alone in a paragraph, where it must not be taken for a self-closed tag.
  const { page, close } = await host.shared(`<p>${element}</p>`);
  await page.getByRole("link", { name: CAPTION }).waitFor({ state: "hidden" });
  await close();
});

test("the linked image names the file that is saved", () => {
  assert.match(shared.codes["image-html"], new RegExp(`^<a href="[^"]*#v=1&amp;seed=7[^"]*"><img src="${shared.image.name}"`));
  assert.equal(shared.image.bytes.toString("latin1", 1, 4), "PNG");
});

test("a moment that the poster cannot show opens paused, and the host's shortcuts do not fire while the reader works on a replica", async () => {
  const { page, embed, close } = await host.shared('<vsr-playground id="v" seed="7" at="300"></vsr-playground>');
  await assertOpensPaused(page, "v");
  await poll(() => page.evaluate("v.status.tick")).toBe(300);
  await page.evaluate("v.play()");
  await page.waitForFunction("v.status.tick > 300");

  await page.evaluate('addEventListener("keydown", ({ key }) => keys.push(key)); v.pause()');
  await page.waitForFunction("!v.status.isPlaying");
  const assertHostHears = async (expected, message) => {
    await page.evaluate("window.keys = []");
    for (const key of ["n", "ArrowRight", "PageDown"]) await page.keyboard.press(key);
    await poll(() => page.evaluate("keys"), message).toEqual(expected);
  };
  await replica(embed, 0).focus();
  await assertHostHears(["PageDown"], "focused by keyboard");
  await replica(embed, 1).click();
  await assertHostHears(["PageDown"], "selected");
  await embed.getByRole("button", { name: "Play", exact: true }).click();
  await assertHostHears(["n", "ArrowRight", "PageDown"], "outside the diagram");
  await close();
});
