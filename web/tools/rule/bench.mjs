/**
 * Benchmarks the check of a written rule, which runs on one worker: from the press to the result on screen.
 *
 * Usage: node web/tools/rule/bench.mjs [ROUNDS]
 */

import { fileURLToPath } from "node:url";
import { openSite } from "../../e2e/harness.mjs";
import { Person } from "../../e2e/person.mjs";
import { editorIn } from "../../e2e/rule/editor.mjs";

/** @typedef {{ rule: string, result: string, medianMs: number, worstMs: number }} Wait */

/** For each rule, one that fails a scripted case and one that passes. The third of `log` fails a seed. */
const RULES = {
  commit: ["acks == replicas", "acks > replicas / 2"],
  "new-request": ["request != last", "request > last"],
  log: ["(log.last_op_view, log.length)", "(log.view, log.length)", "(log.view, log.length != 14, log.length)"],
};

/** @param {import("../../e2e/harness.mjs").Site} site @returns {Promise<Wait[]>} each check is the first of its page */
export async function measureRules(site, rounds = 3) {
  const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
  const { root, button } = editorIn(person.page);
  const waits = [];
  for (const [rule, expr] of Object.entries(RULES).flatMap(([name, texts]) => texts.map((text) => [name, text]))) {
    const times = [];
    for (let round = 0; round < rounds; round += 1) {
      await person.open("", `?${new URLSearchParams({ rule, expr })}`);
      times.push(await button("Check my rule").evaluate(timeCheck));
    }
    times.sort((a, b) => a - b);
    const result = await root.locator("h2").first().innerText();
    waits.push({ rule: expr, result, medianMs: times[rounds >> 1], worstMs: times[rounds - 1] });
  }
  await person.close();
  return waits;
}

/** Runs in the page. @param {HTMLElement} button */
async function timeCheck(button) {
  const header = /** @type {Element} */ (button.closest("section")?.querySelector("header"));
  const start = performance.now();
  await new Promise((resolve) => {
    new MutationObserver(() => header.ariaBusy === "false" && resolve(null)).observe(header, { attributes: true });
    button.click();
  });
  // The logs are drawn once their width is known.
  for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
  return performance.now() - start;
}

/** @param {Wait[]} waits */
export function printRules(waits) {
  console.log(`\n${"checking a rule".padEnd(36)} ${"median ms".padStart(10)} ${"worst ms".padStart(10)}  result`);
  for (const { rule, result, medianMs, worstMs } of waits) {
    console.log(`${rule.padEnd(36)} ${medianMs.toFixed(0).padStart(10)} ${worstMs.toFixed(0).padStart(10)}  ${result}`);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const site = await openSite();
  printRules(await measureRules(site, Number(process.argv[2]) || undefined).finally(() => site.close()));
}
