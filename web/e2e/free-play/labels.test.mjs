/** As the browser renders them, no labels of the cluster overlap under random faults, and a card's list agrees with its count. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep, test } from "../../test/soak.mjs";
import { eventually, expect } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const HEAVY = "v=1&seed=211&faults=heavy&clients=3";
/** Each has a random partition. */
const MOMENTS = [`${HEAVY}&replicas=5&at=3000`, `${HEAVY}&replicas=9&at=1006`];
const WINDOWS = [
  { width: 375, height: 553 },
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];

/** Runs in the page. @returns {string[]} the pairs of labels and buttons that overlap */
function overlapsIn(stage) {
  const labels = [...stage.shadowRoot.querySelectorAll(".drawing text, button.legend, button.sizes")].map((element) => {
    const range = document.createRange();
    range.selectNodeContents(element);
    const { left, right, top, height } = range.getBoundingClientRect();
    // A line's box is much taller than its letters.
    return { text: element.textContent, left, right, top: top + height * 0.25, bottom: top + height * 0.8 };
  });
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  return labels.flatMap((a, index) => labels.slice(index + 1).flatMap((b) => (overlap(a, b) ? `${a.text} / ${b.text}` : [])));
}

sweep("a random partition has one label, and no label covers another or the Legend button", async () => {
  for (const viewport of WINDOWS.slice(0, sized(2, 3))) {
    const person = await Person.calm(site, { viewport });
    const stage = person.page.locator("vsr-stage");
    for (const [index, link] of MOMENTS.entries()) {
      await (index === 0 ? person.open(link) : person.visit(link));
      await person.idle();
      await expect(stage.locator(".drawing .partition")).toHaveCount(1);
      await expect(stage.locator(".drawing text", { hasText: /blocked|^side/ })).toHaveCount(0);
      await eventually(async () => {
        const overlaps = await stage.evaluate(overlapsIn);
        assert.deepEqual(overlaps, [], `${link}, ${viewport.width} px`);
      });
    }
    await person.close();
  }
});

test("a link's card and the cluster's list say how many messages they leave out", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=1&act=100.clog.0to1.0_100.clog.0to2.0&at=550");
  const list = person.card.getByRole("group", { name: /^Messages in flight/ });
  const addsUp = () =>
    eventually(async () => {
      const [text, rows] = [await list.innerText(), await list.getByRole("button").count()];
      const [total, more] = [/in flight: (\d+)/i, /(\d+) more$/].map((pattern) => Number(pattern.exec(text)?.[1]));
      assert.ok(more > 0, text);
      assert.equal(rows + more, total);
    });
  await person.link(0, 1).press("Enter");
  await addsUp();
  const waiting = /(\d+) packets waiting/.exec(await person.card.locator(".fields").innerText())[1];
  await list.getByRole("heading", { name: `, ${waiting} of them waiting` }).waitFor();
  await person.page.keyboard.press("Escape");
  await person.menu("Cluster as a list");
  await person.card.getByRole("group", { name: "Replicas" }).waitFor();
  await addsUp();
  await person.close();
});
