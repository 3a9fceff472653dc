/** Embeds where they cannot run as usual: on paper, in a feed, and with a wrong id. */

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { frameOf, openHost, pressPlay, replica } from "../host-page.mjs";

const host = await openHost();
after(() => host.close());

const repository = new URL("../../../", import.meta.url);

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

test("a dark embed prints light, before and after Play", async () => {
  const { page, embed, close } = await host.post('<vsr-playground id="v" seed="7" theme="dark" height="240" width="320"></vsr-playground>');
  /** @returns {Promise<number>} the embed's mean brightness, from 0 to 255 */
  const brightness = async (/** @type {"screen" | "print"} */ media) => {
    await page.emulateMedia({ media });
    await embed.locator("html").evaluate(() => new Promise(requestAnimationFrame));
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
      await pressPlay(embed);
      await replica(embed, 0).waitFor();
      await page.evaluate("v.pause()");
    }
    assert.ok((await brightness("screen")) < 80);
    assert.ok((await brightness("print")) > 175);
  }
  await close();
});

test("every element in the documentation has content for readers without scripts", async () => {
  const manual = (await readdir(new URL("docs/", repository))).filter((name) => name.endsWith(".md")).map((name) => `docs/${name}`);
  let count = 0;
  for (const path of ["README.md", "web/README.md", ...manual]) {
    // Code spans only name the element.
    const text = (await readFile(new URL(path, repository), "utf8")).replace(/`<vsr-playground[^`]*`/g, "");
    for (const [example] of text.matchAll(/<vsr-playground.*?(<\/vsr-playground>|\/>)/gs)) {
      assert.match(example, /slot="fallback"|<pre>|<p>/, path);
      count += 1;
    }
  }
  assert.ok(count > 10);
});
