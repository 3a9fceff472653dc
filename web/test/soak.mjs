/** Marks the work that only `cargo xtask soak` does. The soak runs each test file that imports more than `test` from this module, with `VSR_SOAK=1`. */

import { existsSync, readFileSync } from "node:fs";
import { test as sweep } from "node:test";
import { dist } from "../tools/server.mjs";

export const isSoak = Boolean(process.env.VSR_SOAK);

/** The size of a sweep: `full` in the soak, and otherwise `short`. */
export const sized = (short, full) => (isSoak ? full : short);

/** Defines a test that runs in both tiers, and so may use `sized`. */
export { sweep };
/** Defines a test that the soak does not repeat. */
export const test = sized(sweep, () => {});
/** Defines a test that only the soak runs. */
export const soakTest = sized(() => {}, sweep);

const released = readFileSync(new URL("../../engine/epochs.txt", import.meta.url), "utf8")
  .match(/^\d+/gm)
  .map(Number);
export const NEWEST_EPOCH = released.at(-1);
/** The earlier epochs that this tier builds into `dist/v/`. */
export const BUILT_EPOCHS = sized([NEWEST_EPOCH], released);

/** Starts the reason for a skip that a copy without the git history is allowed, as in `xtask/src/test/history.rs`. */
export const NO_HISTORY = "no-history: ";

/** A test that needs the archived builds of these epochs. */
export function epochTest(epochs, name, body) {
  if (!epochs.every((epoch) => BUILT_EPOCHS.includes(epoch))) return;
  const missing = epochs.find((epoch) => !existsSync(`${dist}v/${epoch}/index.html`));
  sweep(name, { skip: missing !== undefined && `${NO_HISTORY}dist/v/${missing} is not built` }, body);
}
