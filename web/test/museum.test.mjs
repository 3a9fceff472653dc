/**
 * Links of the museum, `engine/tests/links`, played by the very builds that handed them out: `cargo xtask dist` keeps
 * those under `dist/v/`, one for each epoch. Each link must come to its own hash there. It must never ask this build.
 */

import assert from "node:assert/strict";
import { readFile, readdir } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { glueUrl } from "../tools/glue.mjs";
import { dist } from "../tools/server.mjs";
import { epochTest, test } from "./soak.mjs";

const museum = fileURLToPath(new URL("../../engine/tests/links/", import.meta.url));

/** @returns {Promise<Map<string, [string, string][]>>} by epoch: names of pieces with their links */
async function pieces() {
  /** @type {Map<string, [string, string][]>} */
  const found = new Map();
  for (const name of (await readdir(museum)).sort()) {
    const epoch = /^e(\d+)-/.exec(name)?.[1];
    if (epoch === undefined) continue;
    const [link = ""] = (await readFile(museum + name, "utf8")).split("\n");
    found.set(epoch, [...(found.get(epoch) ?? []), [name, link]]);
  }
  return found;
}

/**
 * @param {string} epoch
 * @returns {Promise<any>} what wasm-bindgen made for the build of that epoch
 */
async function engineOf(epoch) {
  const glue = await import(glueUrl(`${dist}v/${epoch}`));
  glue.initSync({ module: await readFile(`${dist}v/${epoch}/sim-wasm_bg.wasm`) });
  return glue;
}

const museums = await pieces();

test("the museum has links of released builds", () => {
  assert.ok((museums.get("1") ?? []).length >= 84);
  assert.ok((museums.get("3") ?? []).length >= 37);
});

for (const [epoch, links] of museums) {
  epochTest([Number(epoch)], `links of epoch ${epoch} are verified in their own build`, async () => {
    const glue = await engineOf(epoch);
    /** @type {string[]} */
    const differ = [];
    for (const [name, link] of links) {
      const { tick, step, hash } = glue.read_link(link);
      const run = new glue.Playground(link);
      run.advance_to(tick, step);
      if (hash === null || run.hash() !== hash) differ.push(`${name}: ${link} has ${run.hash()}`);
      run.free();
    }
    assert.deepEqual(differ, []);
  });
}
