/** Figures with steps, and figures that cannot be shown. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { openHost, replica } from "../host-page.mjs";

const host = await openHost();
after(() => host.close());

const CALM = { reducedMotion: "reduce" };
const manual = await readFile(new URL("../../../docs/embedding.md", import.meta.url), "utf8");
const EXAMPLE = /<vsr-playground figure steps.*?<\/vsr-playground>/s.exec(manual)[0];
const SENTENCES = [...EXAMPLE.matchAll(/## (.*)/g)].map(([, sentence]) => sentence);

const slider = (embed) => embed.getByRole("slider", { name: "Steps" });
const says = (embed, text) => embed.locator("vsr-figure-steps").getByText(text).waitFor({ timeout: 60_000 });
const drawn = (embed, text) => embed.locator("vsr-stage .drawing").getByText(text, { exact: true });

test("the manual's figure plays to its last step by itself", async () => {
  const { embed, close } = await host.post(EXAMPLE.replace("figure steps", 'figure steps speed="1"'));
  await says(embed, SENTENCES[2]);
  await embed.getByRole("button", { name: "Replay" }).waitFor();
  await close();
});

test("on a phone with reduced motion, the slider shows each step's moment, and the picture keeps its size", async () => {
  const { embed, close } = await host.post(EXAMPLE, { ...CALM, viewport: { width: 390, height: 844 }, hasTouch: true });
  await says(embed, SENTENCES[0]);
  await says(embed, "1 of 3");
  const box = await embed.locator("vsr-stage").boundingBox();
  await slider(embed).press("ArrowRight");
  await says(embed, SENTENCES[1]);
  await drawn(embed, "no “hi”").waitFor();
  await slider(embed).press("End");
  await says(embed, SENTENCES[2]);
  await drawn(embed, "no “hi”").waitFor({ state: "detached" });
  assert.deepEqual(await embed.locator("vsr-stage").boundingBox(), box);
  await embed.getByRole("button", { name: "Replay" }).tap();
  await says(embed, SENTENCES[0]);
  await embed.getByRole("button", { name: "Play" }).tap();
  await says(embed, SENTENCES[1]);
  await close();
});

test("the reader crashes a replica of a built-in story, and the slider leads back", async () => {
  const { embed, close } = await host.post('<vsr-playground figure steps story="a3" controls="crash"></vsr-playground>', CALM);
  await says(embed, "1 of");
  await replica(embed, 2, "backup").click();
  await embed.getByRole("button", { name: "Crash" }).click();
  await replica(embed, 2, "crashed").waitFor();
  await slider(embed).press("End");
  await replica(embed, 1, "primary").waitFor();
  await replica(embed, 2, "backup").waitFor();
  await close();
});

test("a figure that is taller than the window starts", async () => {
  const { embed, close } = await host.post('<vsr-playground figure seed="7" to="5" height="900"></vsr-playground>', {
    ...CALM,
    viewport: { width: 700, height: 400 },
  });
  await embed.locator("vsr-stage").waitFor();
  await close();
});

test("a figure that cannot be shown says why above its poster, shows no other run, and tells the host", async () => {
  const { page, embed, close } = await host.post("", CALM);
  for (const [attributes, reason] of [
    ['seed="7" act="10.crahs.0"', /crahs/],
    ['seed="7" steps', /steps need a story/],
    ['story="a3" steps to="9"', /steps cannot be combined/],
  ]) {
    const heard = await page.evaluate((html) => {
      document.body.innerHTML = html;
      return new Promise((resolve) => document.body.firstChild.addEventListener("failed", ({ detail }) => resolve(detail.reason)));
    }, `<vsr-playground figure poster="${host.site.url}favicon.svg" ${attributes}></vsr-playground>`);
    assert.match(heard, reason);
    await embed.getByRole("alert").filter({ hasText: reason }).waitFor();
    await page.locator("iframe:not(.loading)").waitFor();
    if (attributes.includes("act")) assert.equal(await embed.locator("vsr-stage").count(), 0);
  }
  await close();
});

test("a figure's theme goes by the lightness of the host's text", async () => {
  const { page, close } = await host.post("", CALM);
  const themes = await page.evaluate(() =>
    ["rgb(160, 0, 0)", "rgb(90, 255, 255)", "color(display-p3 0.1 0.9 0.9)", "oklch(0.9 0.1 200)", "lab(20 60 0)"].map((color) => {
      const figure = Object.assign(document.createElement("vsr-playground"), { figure: true, seed: 7 });
      figure.style.color = color;
      document.body.append(figure);
      const theme = new URL(figure.shadowRoot.querySelector("iframe").src).searchParams.get("theme");
      figure.remove();
      return theme;
    }),
  );
  assert.deepEqual(themes, ["light", "dark", "dark", "dark", "light"]);
  await close();
});
