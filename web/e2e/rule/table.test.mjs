/** Every rule of the engine's table gets the same verdict in the page, at the same stage. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep } from "../../test/soak.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";
import { editorIn, ruleTable, TABS } from "./editor.mjs";

const site = await openSite();
after(() => site.close());

const FEW = ["commit case", "new-request case", "new-request pass", "log case", "log seeds"];

sweep("wrong rules fail, and right ones pass", async (context) => {
  const table = ruleTable();
  const few = FEW.map((kind) => table.find(({ name, verdict }) => `${name} ${verdict}` === kind));
  const person = await Person.calm(site);
  await person.open("", "?view=rule");
  const editor = editorIn(person.page);
  for (const { name, verdict, text } of sized(few, table)) {
    await context.test(`${name}: ${text}`, async () => {
      await editor.root.getByRole("tab", { name: TABS[name] }).click();
      const headline = await editor.check(text);
      const states = await editor.states();
      assert.equal(states.at(-1), { pass: "passed", seeds: "failed", case: "waiting" }[verdict], headline);
      assert.equal(states.includes("failed"), verdict !== "pass", headline);
      if (verdict === "pass") assert.match(await editor.result.innerText(), /seeds.*proof/s);
      else assert.ok(await editor.result.getByRole("list", { name: "What your rule read and gave" }).isVisible());
    });
  }
  await person.close();
});
