/** Test support: the controls of “Write a rule”, and the table of rules that the engine's tests check too. */

import { readFileSync } from "node:fs";

/** @import { FrameLocator, Page } from "playwright-core" */

export const TABS = { commit: "Commit", "new-request": "New request", log: "Log" };
const CHECK_MS = 180_000;

/** @returns {{ name: string, verdict: string, text: string }[]} verdict: `pass`, or the stage that fails it */
export function ruleTable() {
  const table = readFileSync(new URL("../../../engine/tests/rules.txt", import.meta.url), "utf8");
  return [...table.matchAll(/^([\w-]+) +\| +(\w+) +\| +(.+)$/gm)].map(([, name, verdict, text]) => ({ name, verdict, text }));
}

/** @param {Page | FrameLocator} page */
export function editorIn(page) {
  const root = page.getByRole("region", { name: "Write a rule" });
  const button = (/** @type {string | RegExp} */ name) => root.getByRole("button", { name, exact: true });
  const field = root.getByRole("textbox");
  const result = root.getByRole("group", { name: "Result" });
  const stages = root.getByRole("list", { name: "Stages" }).getByRole("listitem");

  /** @param {string} [text] @returns {Promise<string>} the headline of the result */
  async function check(text) {
    if (text !== undefined) await field.fill(text);
    await button("Check my rule").click();
    const headline = root.locator("header[aria-busy=false] h2").filter({ hasNotText: "?" });
    return (await headline.textContent({ timeout: CHECK_MS })) ?? "";
  }

  /** @returns {Promise<(string | null)[]>} the state of each stage */
  const states = () => stages.getByRole("img").evaluateAll((icons) => icons.map(({ ariaLabel }) => ariaLabel));
  return { root, button, field, result, stages, states, check };
}
