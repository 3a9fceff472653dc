/** `<vsr-playground>` behaves as HTML authors expect of a built-in element, also on paper and with a wrong id. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";
import MarkdownIt from "markdown-it";
import { sized, sweep, test } from "../../test/soak.mjs";
import { expect, poll } from "../expect.mjs";
import { frameOf, openHost, pressPlay, passFrames, replica, STORY, stoppedTick } from "../host-page.mjs";

const host = await openHost();
after(() => host.close());

test("it follows its attributes before and after Play, and keeps its place when moved", async () => {
  const { page, embed, answers, close } = await host.post('<vsr-playground id="v" story="a1"></vsr-playground><div id="elsewhere"></div>');
  await embed.getByRole("img").first().waitFor();
  await page.evaluate('v.story = "a3"');
  await embed.getByText("The new primary lacks a committed op").waitFor();
  await page.evaluate("v.story = null; v.replicas = 5");
  await embed.getByRole("img", { name: /(Replica |R)4/ }).waitFor();
  assert.ok(!answers.some(({ address }) => /app\.js|wasm/.test(address)), "a change does not start it");

  await pressPlay(embed);
  await replica(embed, 4).waitFor();
  await page.evaluate('v.setAttribute("seed", "9"); v.load = 0; v.seek(200); v.act("crash.0"); v.act("crash.1")');
  await page.waitForFunction("/seed=9&replicas=5.*load=0&act=201.crash.0_202.crash.1&at=202/.test(v.state)");
  await page.evaluate('v.caption = "שלום"; v.controls = "reset"; v.className = "wide"');
  await expect(embed.getByText("שלום")).toHaveCSS("direction", "rtl");
  await replica(embed, 1, "crashed").waitFor();

  await page.evaluate("elsewhere.append(v)");
  await replica(embed, 1, "crashed").waitFor();
  await page.waitForFunction("v.status.tick === 202");
  await page.evaluate('v.load("v=1&replicas=99")');
  await embed.getByRole("alert").waitFor();
  await replica(embed, 1, "crashed").waitFor();
  await embed.getByRole("button", { name: "Reset" }).click();
  await page.waitForFunction('v.status.tick === 0 && v.state.includes("seed=9") && !v.state.includes("act=")');
  await close();
});

test("sizes, global and foreign attributes, an empty caption and a self-closed tag work as in HTML, and autoplay outlasts a new setting", async () => {
  const { page, embed, close } = await host.shared(`
    <vsr-playground id="v" site="${host.site.url.slice(0, -1)}" seed="7" width="600" caption="" v-cloak _ngcontent-a1 translate="no" autoplay="false">Fallback</vsr-playground>
    <vsr-playground id="styled" seed="7" style="height: 300px"></vsr-playground>
    <vsr-playground id="gone" seed="7" hidden></vsr-playground>
    <div><vsr-playground seed="8" /><p>Text after the tag</p></div>`);
  const measured = await page.evaluate("[v.offsetWidth, styled.offsetHeight, gone.offsetHeight, v.autoplay, v.innerText]");
  assert.deepEqual(measured, [600, 300, 0, false, ""]);
  await poll(() => page.locator("#styled iframe").boundingBox()).toMatchObject({ height: 300 });
  await page.getByText("Text after the tag").waitFor();
  await expect(embed.locator("#caption")).toHaveText("");
  await page.evaluate("v.autoplay = true");
  await replica(embed, 0).waitFor();
  await page.waitForFunction("v.status?.tick > 0");
  await expect(embed.getByRole("alert")).toHaveCount(0);
  await page.evaluate("v.replicas = 1; v.act = '1.crash.0'");
  await page.waitForFunction("v.status.primary === null && v.status.tick > 3 && v.status.isPlaying");
  await close();
});

test("a wrapped story takes overrides, follows edits, and keeps its cards in the playground", async () => {
  const { page, context, embed, close } = await host.post(`<vsr-playground id="v" at="64" seed="5"><pre>${STORY}</pre></vsr-playground>`, {
    reducedMotion: "reduce",
  });
  await embed.getByText("Press Play to open the run at 0.64 s").waitFor();
  await expect(embed.getByRole("img"), "no cluster is passed off as that moment").toHaveCount(0);
  await page.evaluate("v.play(); v.pause()");
  await page.waitForFunction("v.status?.steps === 2 && /seed=5&.*at=64&epoch=/.test(v.state)");
  await page.evaluate('v.firstChild.textContent = v.textContent.replace("Committed", "Acknowledged"); v.step(2)');
  await page.waitForFunction('v.status.title === "Acknowledged"');
  const [tab] = await Promise.all([context.waitForEvent("page"), embed.getByRole("link", { name: "Open in the playground" }).click()]);
  await tab.getByRole("heading", { name: "Acknowledged" }).waitFor();
  await tab.goto(tab.url().slice(0, -20));
  await tab.getByText("damaged or cut off").first().waitFor();
  await close();
});

test("a story that MDX rendered to HTML plays", async () => {
  const rendered =
    '<h1 id="mine">Mine</h1><p>Settings: <code>load=0&amp;retry=100</code></p><h2>Crash<a href="#crash">\u200b</a></h2><p>0.warm.1\na10.crash.0</p><p>R0 is down.</p>';
  const { page, embed, close } = await host.shared(`<vsr-playground id="v"><pre>${rendered}</pre></vsr-playground>`);
  await page.evaluate("v.step(1)");
  await replica(embed, 0, "crashed").waitFor();
  await page.waitForFunction('v.status.title === "Crash" && v.state.includes("retry=100")');
  await close();
});

test("a story plays although Markdown rendered all of its <pre> after the first blank line", async () => {
  const cases = ["", "    "].flatMap((indent) => [
    { indent, renderer: new MarkdownIt({ html: true }) },
    // As Eleventy configures it.
    { indent, renderer: new MarkdownIt({ html: true }).disable("code") },
  ]);
  for (const { indent, renderer } of cases) {
    const post = renderer.render(`<vsr-playground id="v">\n<pre>\n${STORY.replace(/^(?=.)/gm, indent)}\n</pre>\n</vsr-playground>`);
    assert.match(post, /Slow backup\n<p/);
    const { page, embed, close } = await host.shared(post);
    await embed.getByText("Slow backup", { exact: true }).waitFor();
    await page.evaluate("v.step(2)");
    await page.waitForFunction('v.status?.title === "Committed" && /load=0.*do=0.warm.1_a0.write.c0_when/.test(v.state)');
    await embed.getByRole("button", { name: "Two of three" }).waitFor();
    await close();
  }
});

test("an unknown story or challenge is reported before Play", async () => {
  const runs = ['story="kill-9"', 'challenge="lost-writes"', 'story="KILL9"', 'challenge="lost-write"'];
  const { page, context } = await host.post(runs.map((run, index) => `<vsr-playground id="v${index}" ${run}></vsr-playground>`).join(""));
  const texts = [
    'Could not find the story "kill-9"',
    'Could not find the challenge "lost-writes"',
    "kill -9 hides a missing fsync",
    "Lose an acknowledged write",
  ];
  for (const [index, text] of texts.entries()) await frameOf(page, `#v${index}`).getByText(text).waitFor();
  await page.evaluate('v0.story = "kill9"');
  await frameOf(page, "#v0")
    .getByRole("img", { name: /Replica 0/ })
    .waitFor();
  await context.close();
});

test("a dark embed prints light, before and after Play, and one that was never scrolled to prints its poster", async () => {
  const { page, embed, close } = await host.post(`
    <vsr-playground id="v" seed="7" theme="dark" height="240" width="320"></vsr-playground>
    <div style="height: 20000px"></div><vsr-playground id="far" story="a3" caption="Printed"></vsr-playground>`);
  await page.emulateMedia({ media: "print" });
  await expect(frameOf(page, "#far").locator("#caption")).toHaveText("Printed");
  await expect(frameOf(page, "#far").locator("#picture svg").first()).toHaveText(/primary/);

  /** @returns {Promise<number>} the embed's mean brightness, from 0 to 255 */
  const brightness = async () => {
    await passFrames(embed, 1);
    const png = await page.locator("#v").screenshot();
    return page.evaluate(
      async (bytes) => {
        const image = await createImageBitmap(new Blob([new Uint8Array(bytes)]));
        const canvas = /** @type {OffscreenCanvasRenderingContext2D} */ (new OffscreenCanvas(image.width, image.height).getContext("2d"));
        canvas.drawImage(image, 0, 0);
        const green = canvas.getImageData(0, 0, image.width, image.height).data.filter((_, index) => index % 4 === 1);
        return green.reduce((sum, value) => sum + value, 0) / green.length;
      },
      [...png],
    );
  };
  await embed.getByRole("img").waitFor();
  for (const isRunning of [false, true]) {
    if (isRunning) {
      await page.emulateMedia({ media: "screen" });
      await pressPlay(embed);
      await replica(embed, 0).waitFor();
      await page.evaluate("v.pause()");
    }
    await page.emulateMedia({ media: "screen" });
    await poll(brightness).toBeLessThan(80);
    await page.emulateMedia({ media: "print" });
    await poll(brightness).toBeGreaterThan(175);
  }
  await close();
});

test("it plays in a cross-origin isolated page and in a sandbox, given the headers in `_headers`", async (t) => {
  const lines = await readFile(new URL("../../_headers", import.meta.url), "utf8");
  const siteHeaders = Object.fromEntries([...lines.matchAll(/^ +([\w-]+): (.*)$/gm)].map(([, name, value]) => [name, value]));
  // Real servers send them. A response that the test fulfils has no IP address, so Chromium may refuse that page's requests to loopback.
  const isolated = await openHost({ site: siteHeaders, post: { "Cross-Origin-Embedder-Policy": "require-corp" } });
  t.after(isolated.close);
  const { page, close } = await isolated.post(
    `<vsr-playground seed="7"></vsr-playground><p><iframe sandbox="allow-scripts" width="700" height="380" src="${isolated.site.url}embed.html#v=1&seed=7"></iframe></p>`,
  );
  for (const embed of [frameOf(page), frameOf(page, "p")]) {
    await pressPlay(embed);
    await replica(embed, 0).waitFor();
  }
  await close();
});

sweep("a hidden embed reports the tick at which it stopped", async () => {
  const { page, embed, close } = await host.shared('<vsr-playground id="v" seed="7" speed="1"></vsr-playground>');
  await pressPlay(embed);
  await page.waitForFunction("v.status?.tick > 100");
  const shownTick = () => embed.locator("vsr-app").evaluate((app) => app.tick);
  for (let round = 0; round < sized(1, 3); round += 1) {
    await page.evaluate('v.style.opacity = "0"');
    const tick = await stoppedTick(page, shownTick);
    await page.waitForFunction(`v.status.tick >= ${tick}`);
    await page.evaluate('v.style.opacity = "1"');
    await page.waitForFunction(`v.status.tick > ${tick + 30}`);
  }
  await close();
});
