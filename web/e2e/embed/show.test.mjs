/** Every value of `show` and the default `controls`, in the current build: no link here names an epoch. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { CONTROLS } from "../../pure/embed-options.js";
import { parseView } from "../../pure/routes.js";
import { EMBEDDABLE, VIEWS } from "../../pure/share/embed-views.js";
import { isSoak, sweep, test } from "../../test/soak.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person, QUICK, replayer } from "../person.mjs";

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
  crashes: ["vsr-crashes, vsr-crash-points", /Press a cell|What crashes/],
  compare: ["vsr-pair", /diverge/],
  experiment: ["vsr-experiment", /Finished: 2 runs/, { vary: "replicas=3,5", seeds: "1", ticks: "100" }],
  bug: ["vsr-plant", /lost an acknowledged write/, { bug: "early-reply", first: "1" }],
  rule: ["vsr-write-rule", /Which log/, { rule: "log" }],
};

sweep("each view shows the same run, and its link opens that view on the page", async () => {
  assert.deepEqual(Object.keys(SHOWN).sort(), EMBEDDABLE.toSorted());
  assert.deepEqual(Object.keys(VIEWS), EMBEDDABLE);
  const hash = (await replayer())(RUN);
  const { page, embed, close } = await host.post(`<vsr-playground id="v" link="${RUN}"></vsr-playground>`, { reducedMotion: "reduce" });
  const person = await Person.calm(host.site);
  await pressPlay(embed);
  await page.waitForFunction("v.status?.tick > 0");
  for (const [show, [element, text, attributes]] of Object.entries(SHOWN)) {
    const seenIn = (root) => root.locator(element).getByText(text).filter({ visible: true }).first().waitFor();
    await page.evaluate((values) => void Object.assign(window.v, values), { show, ...attributes });
    await seenIn(embed);
    const link = embed.locator("vsr-leave").getByRole("link", LEAVE);
    await link.dispatchEvent("pointerdown");
    const url = new URL(await link.getAttribute("href"), host.site.url);
    assert.ok(url.hash.includes(`hash=${hash}`), `${show}: ${url}`);
    const hasScreen = parseView(show) !== null;
    assert.equal(url.searchParams.get("view"), hasScreen ? show : null);
    // Other tests open each value of `view`.
    if (hasScreen && !isSoak) continue;
    await person.open(url.hash.slice(1), url.search);
    await seenIn(person.page);
    assert.equal((await person.place()).hash, hash, show);
  }
  await Promise.all([close(), person.close()]);
});

test("a poster's link has its view and its experiment", async () => {
  const { page, close } = await host.site.open();
  for (const query of [
    "show=crashes",
    "show=rule&rule=log&expr=log.view",
    "show=bug&bug=early-reply&first=1",
    "show=experiment&vary=replicas%3D3%2C5&seeds=2",
  ]) {
    await page.goto(`${host.site.url}embed.html?${query}#v=1`);
    const { search } = new URL(await page.getByRole("link", LEAVE).getAttribute("href"));
    assert.equal(search, `?${query.replace("show", "view")}`);
  }
  await close();
});

test("a story has its legend, and only the controls that are named", async () => {
  const { page, embed, close } = await host.post('<vsr-playground id="v" story="a3" at="20" height="700"></vsr-playground>', { reducedMotion: "reduce" });
  await pressPlay(embed);
  await page.waitForFunction("v.status?.tick > 0");
  const buttons = embed.locator("vsr-embed").getByRole("button", { name: new RegExp(`^(${CONTROLS.join("|")})$`, "i") });
  for (const [controls, expected] of [...CONTROLS.map((name) => [name, [name]]), ["none", []], ["all", CONTROLS]]) {
    await page.evaluate((value) => window.v.setAttribute("controls", value), controls);
    for (const name of CONTROLS) await buttons.filter({ hasText: name }).waitFor({ state: expected.includes(name) ? "visible" : "hidden" });
  }
  await embed.getByText("Legend", { exact: true }).waitFor();
  await embed.getByText("No active faults").waitFor();
  await close();
});
