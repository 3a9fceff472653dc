/** What a visitor can do and learn with only a keyboard and the accessibility tree. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { poll } from "./expect.mjs";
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
    await poll(liveText).toMatch(/no quorum/i);
    await person.close();
  });
}
