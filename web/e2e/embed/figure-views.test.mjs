/** Each view as a figure with its poster, and making a figure in Share. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { dist } from "../../tools/server.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { frameOf, openHost } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { drawnWords } from "./drawn.mjs";

const host = await openHost();
after(() => host.close());
const { poster } = await import(pathToFileURL(`${dist}poster.mjs`));

const CALM = { reducedMotion: "reduce" };
const RUN = "v=1&load=0&delay-mean=1&act=20.send.c0.hi_23.crash.2";
const wordsOf = (svg) => [...svg.matchAll(/<text[^>]*>([^<]+)</g)].map(([, words]) => words).sort();

test("the poster of each view has the words that the live figure draws", async () => {
  const { page, close } = await host.shared("", CALM);
  for (const [attributes, expected] of [
    [{ show: "cluster", to: 40 }, "crashed"],
    [{ show: "cluster", to: 700, act: "30.cut.0c0-12" }, "has quorum"],
    [{ show: "clients", from: 10, to: 300 }, "1 write acknowledged, 0 lost"],
    [{ show: "charts", to: 300 }, "Throughput"],
    [{ show: "logs", table: "disk", to: 40 }, "superblock"],
    [{ show: "messages", from: 20, to: 40 }, "PrepareOk 2"],
    [{ show: "executor", from: 21, to: 24 }, "crashed: 2 tasks dropped"],
    [{ show: "crashes", from: 20, to: 22 }, "writing op 2 prepare"],
    [{ vary: "replicas=3,5", seeds: 4, ticks: 300 }, "5 replicas"],
  ]) {
    const { act, ...options } = { ...attributes, width: 480, height: 320, theme: "light" };
    const link = act ? `v=1&load=0&act=${act}` : RUN;
    const wanted = wordsOf(poster(`?${new URLSearchParams(options)}#${link}`));
    assert.ok(wanted.includes(expected), `${wanted}`);
    await page.evaluate((all) => document.body.replaceChildren(Object.assign(document.createElement("vsr-playground"), all)), {
      ...options,
      link,
      figure: true,
    });
    await frameOf(page).locator("main.views").getByText(expected, { exact: true }).first().waitFor({ state: "attached" });
    const drawn = async () => (await frameOf(page).locator("html").evaluate(drawnWords)).all.sort();
    // The results of a worker arrive in parts.
    await poll(drawn, expected).toEqual(wanted);
  }
  await close();
});

test("a figure of two runs' messages has no clusters, and one of the charts is not cropped", async () => {
  const { page, close } = await host.shared(
    '<vsr-playground id="a" figure seed="7" to="50" show="messages" compare="seed=8"></vsr-playground><vsr-playground id="b" figure seed="7" to="500" show="charts"></vsr-playground>',
    CALM,
  );
  await frameOf(page, "#a").locator("vsr-picture").getByText("R2", { exact: true }).nth(1).waitFor();
  await expect(frameOf(page, "#a").locator("vsr-stage")).toHaveCount(0);
  const charts = frameOf(page, "#b").locator("vsr-picture svg > g");
  for (const name of ["Throughput", "Latency"]) await charts.getByText(name, { exact: true }).waitFor();
  await poll(() => charts.evaluate((it) => it.getBoundingClientRect().bottom - innerHeight)).toBeLessThanOrEqual(0);
  await close();
});

test("a cell of the crash grid opens its case, which replays in the playground", async () => {
  const { embed, context, close } = await host.post(
    `<vsr-playground figure show="crashes" height="440" from="20" to="22" mutations="M17" link="${RUN}"></vsr-playground>`,
    CALM,
  );
  await embed.getByText(/crashes: \d+ failed/).waitFor();
  const { x, y } = await embed.locator("g.failed").first().boundingBox();
  await context.pages()[0].mouse.click(x + 5, y + 5);
  await embed.getByText(/R0 is killed .writing op 2 prepare.. The run violates the invariant “Durable acks”/).waitFor();
  const [tab] = await Promise.all([context.waitForEvent("page"), embed.getByRole("link", { name: "Replay it" }).click()]);
  await tab.waitForFunction(() => document.querySelector("vsr-app")?.tick === 21);
  await expect(tab).toHaveURL(/22\.kill\.0/);
  for (const key of ["End", "ArrowLeft"]) await embed.getByRole("slider").press(key);
  await embed.getByText(/R0 loses power .*write is kept. The cluster recovers/).waitFor();
  await close();
});

test("in dark mode, a figure in a plain iframe is transparent on a light page, and an element goes by the host's text", async () => {
  const { page, embed, close } = await host.post(
    `<script>addEventListener("message", ({ data }) => (window.isDrawn ||= data.type === "drawn"))</script>
    <iframe src="${host.site.url}embed.html?figure=1&to=5#v=1" height="320"></iframe>`,
    { ...CALM, colorScheme: "dark" },
  );
  await page.waitForFunction("window.isDrawn");
  await embed.locator("vsr-stage").waitFor();
  await expect(embed.locator("html")).toHaveCSS("color-scheme", "light");
  const themes = await page.evaluate(() =>
    ["rgb(160, 0, 0)", "rgb(90, 255, 255)", "color(display-p3 0.1 0.9 0.9)", "oklch(0.9 0.1 200)", "lab(20 60 0)"].map((color) => {
      const figure = Object.assign(document.createElement("vsr-playground"), { figure: true, seed: 7 });
      figure.style.color = color;
      document.body.append(figure);
      const theme = new URLSearchParams(figure.shadowRoot.querySelector("iframe").name).get("theme");
      figure.remove();
      return theme;
    }),
  );
  assert.deepEqual(themes, ["light", "dark", "dark", "dark", "light"]);
  await close();
});

test("a side of a partition keeps its label through a view change", async () => {
  const { page, embed, close } = await host.post(
    '<vsr-playground figure load="0" heartbeat="6" heartbeat-wait="18" act="20.cut.0c0-12" from="21" to="90" speed="0.3" idle="play"></vsr-playground>',
  );
  const labels = await embed.locator("vsr-stage").evaluate(async (stage) => {
    const seen = new Set();
    while (stage.state.run.shown.tick < 90) {
      for (const { textContent } of stage.shadowRoot.querySelectorAll("text")) if (/quorum|running/.test(textContent)) seen.add(textContent);
      await new Promise(requestAnimationFrame);
    }
    return [...seen].sort();
  });
  assert.deepEqual(labels, ["has quorum", "no quorum"]);
  await poll(() => page.locator("vsr-playground").evaluate((it) => it.status.view)).toBe(1);
  await close();
});

test("from the front page, nine actions and some sentences make a stepped figure of a clogged link, and it outlives the dialog", async () => {
  const person = await Person.calm(host.site, { permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await person.open("");
  const openTab = async () => {
    const dialog = await person.share("Figure");
    await dialog.getByRole("radio", { name: "This moment" }).check();
  };
  await person.button("Clog").click();
  await page.getByRole("button", { name: /^Link/ }).first().press("Enter");
  await openTab();
  await expect(page.getByLabel("Sentence of step 1", { exact: true })).toHaveValue(/clog/i);
  const strip = page.locator("vsr-range-strip");
  const { width } = await strip.boundingBox();
  await strip.dragTo(strip, { sourcePosition: { x: 10, y: 50 }, targetPosition: { x: width / 3, y: 50 } });
  await page.getByRole("group", { name: "Emphasise" }).getByRole("button", { name: "R1" }).click();
  const sentences = ["Break it", "<b>R1</b> *catches* up: 5 < 6 & `so` on"];
  const fields = page.getByLabel(/^Sentence of step/);
  await fields.first().fill(sentences[0]);
  await fields.last().fill(sentences[1]);
  await person.button("Copy code").click();
  await page.getByText("Copied.").waitFor();
  const code = await page.evaluate(() => navigator.clipboard.readText());
  await page.frameLocator("iframe.preview").getByText(sentences[1]).waitFor();
  await isClean(person, "the Figure tab");

  await person.button("Close").click();
  await openTab();
  await expect(fields.last()).toHaveValue(sentences[1]);
  const [download] = await Promise.all([page.waitForEvent("download"), person.button("Save poster").click()]);
  await page.getByLabel("Format").selectOption("url");
  await expect(page.getByLabel("Code", { exact: true })).toHaveValue(/^http/);
  const url = await page.getByLabel("Code", { exact: true }).inputValue();
  const saved = await readFile(await download.path(), "utf8");
  const posterAt = (index) => poster(url.replace("#", `&words=no&step=${index + 1}#`));
  await eventually(async () => {
    const steps = await fields.all();
    assert.ok(
      steps.some((_, index) => posterAt(index) === saved),
      "the npm command draws the same poster",
    );
  });
  assert.match(saved, />(clogged|\d+ queued)/);

  assert.match(code, /highlight="R1"/);
  const { embed, close } = await host.shared(code, CALM);
  await embed.getByText(sentences[0]).waitFor();
  const clogLabel = embed.getByText(/^(clogged|\d+ queued)/);
  await clogLabel.waitFor();
  await embed.getByRole("slider").press("End");
  await embed.getByText(sentences[1]).waitFor();
  await clogLabel.waitFor({ state: "detached" });
  await Promise.all([close(), person.close()]);
});
