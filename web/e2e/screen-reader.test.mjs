/** What a visitor can do and learn with only a keyboard and the accessibility tree. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openSite } from "./harness.mjs";
import { Person } from "./person.mjs";

/** @type {import("./harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const TAB_STOPS_MAX = 30;

for (const [name, link] of [
  ["the opening", ""],
  ["a plain run", "v=1&load=1"],
]) {
  test(`in ${name}, a visitor crashes two replicas and hears that there is no quorum`, async () => {
    const person = new Person(await site.open(), site.url);
    const { page } = person;
    await person.open(link);
    const session = await page.context().newCDPSession(page);
    const tree = async () => (await session.send("Accessibility.getFullAXTree")).nodes;
    /** @typedef {Awaited<ReturnType<typeof tree>>[number]} Node */
    const has = (/** @type {Node} */ node, /** @type {string} */ property) => node.properties?.some(({ name, value }) => name === property && value.value);

    /** @param {RegExp} label @param {string} key */
    const activate = async (label, key) => {
      for (let stops = 0; !label.test((await tree()).findLast((node) => has(node, "focused"))?.name?.value ?? ""); stops += 1) {
        assert.ok(stops < TAB_STOPS_MAX, `${label} is within ${TAB_STOPS_MAX} tab stops`);
        await page.keyboard.press(key);
      }
      await page.keyboard.press("Enter");
    };
    const liveText = async () => {
      const nodes = await tree();
      /** @type {(node: Node) => string} */
      const textOf = (node) =>
        node.role?.value === "StaticText" ? node.name?.value : nodes.flatMap((child) => (child.parentId === node.nodeId ? textOf(child) : [])).join(" ");
      return nodes.flatMap((node) => (has(node, "live") ? textOf(node) : [])).join("\n");
    };

    for (const replica of [/^Replica 0/, /^Replica 1/]) {
      await activate(/^Crash$/, "Tab");
      await activate(replica, "Tab");
    }
    const deadline = Date.now() + 20_000;
    for (let heard = ""; !/no quorum/i.test(heard); heard = await liveText()) {
      assert.ok(Date.now() < deadline, `last heard: ${heard}`);
      await page.waitForTimeout(200);
    }
    await person.close();
  });
}

test("stepping announces the events of the shown group only", async () => {
  const person = await Person.hasty(site);
  const { page } = person;
  await person.open("v=1&load=0&act=100.crash.0&at=101");
  const said = await page.locator("vsr-notices").evaluate(async (/** @type {any} */ { app: { store, time } }) => {
    /** @type {{ text: string, groups: string[] }[]} */
    const all = [];
    store.notices.say = (/** @type {string} */ text) => {
      const rows = store.state.run.rows.filter((/** @type {any} */ row) => row.big && row.tick === store.state.run.shown.tick && text.endsWith(row.text));
      all.push({ text, groups: rows.map((/** @type {any} */ row) => row.group) });
    };
    while (store.state.run.frame.groups.some((/** @type {any} */ { view, primary }) => view === 0 || primary === null)) await time.stepEvent();
    return all.filter(({ groups }) => groups.length > 0);
  });
  assert.ok(said.length > 0);
  for (const { text, groups } of said) assert.ok(groups.includes("g0"), text);
  await person.close();
});

test("a log of which a lesson draws no entry is not called empty", async () => {
  const person = await Person.calm(site);
  await person.open("v=1&story=when-to-reply");
  await person.logOf(0, "no entries shown").waitFor();
  await person.close();
});
