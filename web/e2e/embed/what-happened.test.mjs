/** What happened as an embed's view: its size, its words for screen readers, its errors and its poster. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { MEASURED_CHARACTERS, measure } from "../../pure/draw/measure.js";
import { whatHappenedHeight } from "../../pure/what-happened/picture.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import "../../test/sim/node-engine.mjs";
import { test } from "../../test/soak.mjs";
import { MILK } from "../../test/what-happened/runs.mjs";
import { expect, poll } from "../expect.mjs";
import { openHost, pressPlay, replica } from "../host-page.mjs";

const host = await openHost();
after(() => host.close());

const milk = await whatHappenedIn(MILK, 0, { looksAhead: true });
const element = (attributes, link = MILK) => `<vsr-playground id="v" link="${link}" ${attributes}></vsr-playground>`;
const headline = (embed, { headline: name }) => embed.getByRole("heading", { name, exact: true });
const set = (page, values) => page.evaluate((all) => void Object.assign(window.v, all), values);

test("a figure is as high as its steps at each width, has them in words, and follows `to` and `subject`", async () => {
  const { page, embed, close } = await host.shared(element('figure show="what-happened" width="680"'));
  await headline(embed, milk).waitFor();
  for (const width of [680, 340, 680]) {
    await set(page, { width });
    await poll(() => page.evaluate("v.offsetHeight"), `${width} px`).toBe(whatHappenedHeight(milk, width));
    await expect(embed.locator("svg > g > g")).toHaveAttribute("transform", /scale\(1\.0000\)/);
  }
  const words = await embed.getByRole("list", { name: "Steps" }).textContent();
  for (const { text, waits, cells } of milk.steps) {
    for (const part of [text, ...waits, ...cells.map((cell) => cell.text)]) assert.ok(words.includes(part), part);
  }
  await expect(embed.locator("[inert]")).toHaveCount(0);
  await expect(embed.getByRole("button")).toHaveCount(0);

  await set(page, { to: 700 });
  await headline(embed, await whatHappenedIn(MILK, 700)).waitFor();
  await poll(() => page.evaluate("v.status")).toMatchObject({ isPlaying: false, tick: 0 });
  await page.evaluate(() => {
    window.reasons = [];
    window.v.addEventListener("failed", ({ detail }) => window.reasons.push(detail.reason));
  });
  for (const [index, subject] of ["milk", "I4"].entries()) {
    await set(page, { subject });
    await expect(embed.getByRole("alert")).toHaveText([new RegExp(`subject.{1,2}"?${subject}`)]);
    await poll(() => page.evaluate("reasons.length")).toBe(index + 1);
    await expect(embed.getByRole("heading")).toHaveCount(0);
  }
  await set(page, { subject: "outage.500", to: 900 });
  await headline(embed, await whatHappenedIn(MILK, 900, { question: "outage.500", group: milk.group })).waitFor();
  await close();
});

test("a frame that is too short says that there is more, and the keyboard scrolls to it", async () => {
  const frame = `<iframe src="${host.site.url}embed.html?figure=1&show=what-happened#${MILK}" width="340" height="300"></iframe>`;
  const { embed, close } = await host.shared(frame);
  await embed.getByText("Scroll down for more").waitFor();
  await embed.getByRole("region", { name: "What happened" }).press("End");
  await embed.getByText("Scroll up for the start").waitFor();
  await expect(embed.locator("svg text").last()).toBeInViewport();
  await close();
});

test("a player tells its author's run, and then the reader's", async () => {
  const link = "v=1&load=0&act=20.send.c0.fig&at=100";
  const { page, embed, close } = await host.shared(element('show="cluster what-happened" height="700"', link));
  await pressPlay(embed);
  await headline(embed, await whatHappenedIn(link, 100, { looksAhead: true })).waitFor();
  await page.evaluate('v.act("crash.2")');
  await replica(embed, 2, "crashed").waitFor();
  await expect(embed.getByRole("list", { name: "Steps" })).toContainText("R2: down");
  await close();
});

test("the widths by which lines are broken are those of the font files", async () => {
  const { page, close } = await host.site.open();
  await page.goto(`${host.site.url}embed.html#v=1`);
  for (const weight of [400, 600]) {
    const widths = await page.evaluate(
      async ([weight, characters]) => {
        document.fonts.add(await new FontFace(`w${weight}`, `url(fonts/source-sans-3-latin-${weight}-normal.woff2)`).load());
        const context = Object.assign(document.createElement("canvas").getContext("2d"), { font: `1000px w${weight}` });
        return [...characters].map((character) => context.measureText(character).width);
      },
      [weight, MEASURED_CHARACTERS],
    );
    const wrong = [...MEASURED_CHARACTERS].filter((character, index) => Math.abs(measure(character, 1000, weight === 600) - widths[index]) > 6);
    assert.deepEqual(wrong, []);
  }
  await close();
});
