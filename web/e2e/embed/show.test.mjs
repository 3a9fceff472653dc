/** Every value of `show` and `controls`, in the current build: no link here names an epoch. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { CONTROLS } from "../../pure/embed-options.js";
import { parseView } from "../../pure/routes.js";
import { EMBEDDABLE, VIEWS } from "../../pure/share/embed-views.js";
import { isSoak, sweep, test } from "../../test/soak.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { idle, openHost, pressPlay } from "../host-page.mjs";
import { engine, Person, QUICK, replayer } from "../person.mjs";
import { fragmentForm } from "../../pure/share/url-forms.js";

const host = await openHost();
after(() => host.close());

const RUN = `v=1&seed=7&${QUICK}&act=60.crash.0&at=120`;
const LEAVE = { name: "Open in the playground" };

/** For each view: its element in an embed and on the page, a text that both show, and the attributes that it needs. */
const SHOWN = {
  cluster: ["vsr-stage", /crashed/],
  logs: ["vsr-logs", /R2/],
  messages: ["vsr-timeline .messages", /Prepare/],
  charts: ["vsr-timeline .overview", /latency/i],
  executor: ["vsr-timeline .executor", /pump/],
  clients: ["vsr-timeline", /view 1/],
  summary: ["vsr-account", /R0/],
  "what-happened": ["vsr-what-happened-view, vsr-what-happened", /R0.*crashed/],
  crashes: ["vsr-crashes, vsr-fuzz", /Press a cell|What crashes/],
  compare: ["vsr-pair", /diverge/],
  experiment: ["vsr-experiment", /Finished: 2 runs/, { vary: "replicas=3,5", seeds: "1", ticks: "100" }],
  bug: ["vsr-plant", /lost an acknowledged write/, { bug: "early-reply", first: "1" }],
  rule: ["vsr-write-rule", /Which log/, { rule: "log" }],
};

sweep("each view shows the same run, and its link opens that view on the page", async () => {
  assert.deepEqual(Object.keys(SHOWN).sort(), EMBEDDABLE.toSorted());
  assert.deepEqual(Object.keys(VIEWS), EMBEDDABLE);
  const hash = (await replayer())(RUN);
  const { page, embed, close } = await host.shared(`<vsr-playground id="v" link="${RUN}"></vsr-playground>`, { reducedMotion: "reduce" });
  const person = await Person.calm(host.site);
  await pressPlay(embed);
  await page.waitForFunction("v.status?.tick > 0");
  for (const [show, [element, text, attributes]] of Object.entries(SHOWN)) {
    const seenIn = (root) => root.locator(element).getByText(text).filter({ visible: true }).first().waitFor();
    await page.evaluate((values) => void Object.assign(window.v, values), { show, ...attributes });
    await seenIn(embed);
    const link = embed.locator("vsr-leave").getByRole("link", LEAVE);
    await idle(embed);
    await link.dispatchEvent("pointerdown");
    const hasScreen = parseView(show) !== null;
    const url = await eventually(async () => {
      const target = new URL(await link.getAttribute("href"), host.site.url);
      assert.ok(target.hash.includes(`hash=${hash}`), `${show}: ${target}`);
      assert.equal(target.searchParams.get("view"), hasScreen ? show : null);
      return target;
    });
    // Other tests open each value of `view`.
    if (hasScreen && !isSoak) continue;
    await person.open(url.hash.slice(1), url.search);
    await seenIn(person.page);
    await poll(() => person.place(), show).toMatchObject({ hash });
  }
  await Promise.all([close(), person.close()]);
});

test("a poster's link has its view and its experiment, and it names a bad cluster size instead of drawing another", async () => {
  const { page, close } = await host.site.open();
  for (const query of [
    "show=crashes",
    "show=rule&rule=log&expr=log.view",
    "show=bug&bug=early-reply&first=1",
    "show=experiment&vary=replicas%3D3%2C5&seeds=2",
  ]) {
    await page.goto(`${host.site.url}embed.html?${query}#v=1`);
    const target = () => page.getByRole("link", LEAVE).evaluate((link) => link.search + link.hash);
    await poll(target).toBe(fragmentForm(`?${query.replace("show", "view")}#v=1`));
  }
  for (const [key, value, max] of [
    ["replicas", "five", 9],
    ["replicas", "12", 9],
    ["clients", "0", 8],
  ]) {
    await page.goto(`${host.site.url}embed.html#v=1&${key}=${value}`);
    await page.getByText(`${key} must be 1 to ${max}, not "${value}"`).waitFor();
  }
  await close();
});

test("a story has its legend, and only the controls that are named", async () => {
  const { page, embed, close } = await host.shared('<vsr-playground id="v" story="a3" at="20" height="700"></vsr-playground>', { reducedMotion: "reduce" });
  await pressPlay(embed);
  await page.waitForFunction("v.status?.tick > 0");
  const buttons = embed.locator("vsr-embed").getByRole("button", { name: new RegExp(`^(${CONTROLS.join("|")})$`, "i") });
  const shown = async () => (await buttons.allInnerTexts()).map((text) => text.trim().toLowerCase()).sort();
  for (const [controls, expected] of [...CONTROLS.map((name) => [name, [name]]), ["none", []], ["all", CONTROLS]]) {
    await page.evaluate((value) => window.v.setAttribute("controls", value), controls);
    await poll(shown, controls).toEqual(expected.toSorted());
  }
  await embed.getByText("Legend", { exact: true }).waitFor();
  await embed.getByText("No active faults").waitFor();
  await close();
});

test("every tool gets a button and its fault a chip that undoes it, an alias works, and an unknown name gets a notice", async () => {
  const { tools } = new (await engine("controls")).Playground("v=1").frame_tables();
  const names = tools.map(({ name }) => name).join(" ");
  const { page, embed, close } = await host.post(`<vsr-playground id="v" link="v=1&at=100" height="800" controls="${names}" autoplay></vsr-playground>`, {
    viewport: { width: 1016, height: 900 },
  });
  const bar = embed.getByRole("group", { name: "Fault tools" });
  await bar.getByRole("button", { name: "Partition" }).waitFor();
  const labels = tools.filter(({ name }) => name !== "cut").map(({ label }) => label);
  await poll(() => bar.getByRole("button").allInnerTexts()).toEqual(expect.arrayContaining(labels));
  await bar.getByRole("button", { name: "Fail next read" }).click();
  await embed.locator('[data-node="1"]').click();
  await embed.getByRole("button", { name: "Disarm: R1 next read fails" }).click();
  await embed.getByText("No active faults").waitFor();

  await page.evaluate('v.controls = "kill ignore-fsync explode"');
  await embed.getByRole("note").getByText("no control named explode").waitFor();
  await expect(bar.getByRole("button")).toHaveText(["Kill", "Ignore fsync"], { useInnerText: true });
  await close();
});
