/** A second minifier pass for the scripts that an embed loads before Play, which have a budget of 20 kB. It saves about 7% after gzip. */

import { readFile, writeFile } from "node:fs/promises";
import { minify } from "terser";

/** Property names that are safe to mangle: they never cross a script boundary and are never looked up by a string. */
const PRIVATE_FIELDS =
  /^(is(Broken|ClockOff|Clogged|Damaged|Draft|Open|Queued)|has(DiskTrouble|More|Quorum)|canCommit|ticksLeft|quorums|radius|regions|walls|footer|bends|sides|bridge|flow|lanes|packets|cells|nodes|control|angle|hue|ink|soft|faint|edge|within|flag|needs|waiting|queued|wait|marks|labels|half|take|request|replicas|client|target|views?|stage|sheet|rule|names|look|sign|faults|delay|note|lines|kind|block|scale|part|number|one|verdict|running|outlooks|layout|area|boxes|gap|unit|taken|kept|ops|log|bad)$/;

/** @param {string} path */
export async function minifyInPlace(path) {
  const { code = "" } = await minify(await readFile(path, "utf8"), {
    ecma: 2020,
    module: true,
    compress: { passes: 3, hoist_funs: true, unsafe: true, unsafe_arrows: true, pure_getters: true },
    mangle: { properties: { regex: PRIVATE_FIELDS, builtins: true } },
  });
  await writeFile(path, code);
}

/**
 * Removes layout, optional tags and optional quotes.
 * @param {string} html without preformatted text or inline scripts
 */
export function minifyHtml(html) {
  return html
    .replace(/\s+/g, " ")
    .replaceAll(" />", ">")
    .replaceAll("> <", "><")
    .replace(/<\/?(head|body)>|<\/html> ?/g, "")
    .replace(/="([\w-]+)"/g, "=$1");
}
