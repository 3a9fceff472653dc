/** Test support: checks the action that a control appends to the run. */

import assert from "node:assert/strict";

/**
 * Presses a control once, and waits for its action.
 * @param {import("../person.mjs").Person} person
 * @param {import("playwright-core").Locator} control
 * @param {string | RegExp} expected the action, with its tick
 */
export async function expectAct(person, control, expected) {
  const act = await person.acts(control);
  if (typeof expected === "string") assert.equal(act, expected);
  else assert.match(act, expected);
}
