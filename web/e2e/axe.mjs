/**
 * Looks at a page with axe, whole or in part, and fails on what is serious or critical, or breaks a rule that the test names.
 * It must never excuse a rule.
 */

import { AxeBuilder } from "@axe-core/playwright";
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

/** @typedef {import("./person.mjs").Person} Person */

const SOURCE = await readFile(new URL(import.meta.resolve("axe-core/axe.min.js")), "utf8");

/**
 * @param {Person} person
 * @param {string} state
 * @param {{ part?: string, rules?: string[] }} [look] part: the element of the page that this state changed, where it is
 *   not the whole; rules: all, if none are named
 */
export async function isClean(person, state, { part, rules } = {}) {
  await person.loaded();
  // AxeBuilder would evaluate its 1.3 MB of source twice for every analysis. Once per document is enough.
  if (!(await person.page.evaluate(() => "axe" in window))) await person.page.evaluate(SOURCE);
  // No page here has another's frame in it: a second page, in which to gather what is found in frames, only costs time.
  const axe = new AxeBuilder({ page: person.page, axeSource: "undefined" }).setLegacyMode().options({ resultTypes: ["violations"] });
  if (part !== undefined) {
    const hosts = await person.page.locator(part).first().evaluate((element) => {
      const names = [];
      for (let { host } = element.getRootNode(); host; { host } = host.getRootNode()) names.unshift(host.localName);
      return names;
    });
    axe.include({ fromShadowDom: [...hosts, part] });
  }
  if (rules !== undefined) axe.withRules(rules);
  const { violations, passes } = await axe.analyze();
  assert.ok(passes.length > 0, `${state}: nothing was looked at`);
  const grave = violations
    .filter(({ impact }) => rules !== undefined || impact === "serious" || impact === "critical")
    .map(({ id, help, nodes }) => `${id} (${help}): ${nodes.map(({ target, failureSummary }) => `${target} ${failureSummary}`).join("; ")}`);
  assert.deepEqual(grave, [], state);
}

/** The panels beside the stage. */
export const PANELS = { part: "vsr-details" };
/** Themes differ in colours alone. */
export const COLOURS = ["color-contrast", "link-in-text-block"];
/** Rules that axe leaves out by default or rates as moderate. */
export const NAMES = ["label-content-name-mismatch", "heading-order"];
