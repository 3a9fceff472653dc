/** Bundles the script that draws an unstarted embed. It is most of the 30 kB that an embed may load before Play. */

import { transform } from "esbuild";
import { minify } from "terser";
import { viewLayout } from "../../panels/embed/view-layout.js";
import { bundleOne, readSource } from "./assets.mjs";

/** Fields of the drawing, whose names are shortened. None may be used as a string, in JSON or by a browser API. */
const PRIVATE_FIELDS = `replicas client lanes packets packet quorums outlooks verdict running subject mentions
  decision dimmed tiles tile cells cell kept hue request lag standing awaits bands taken memo layout colours radius nodes
  regions walls bends footer sides bridge flow field smaller faults waiting ticksLeft kinds control angle points boxes
  centre room sprite arrow members labels stage sheet soft faint edge rule ink gap own word words under over clogs stem
  take flag within number clients ops block scale delay wait result names area unit marks lines draw look
  hints terms sideBase isFocused quorumTerm
  hides[A-Z].* canSend has(DiskTrouble|Quorum|Strips|OwnClient|More|View|Read)
  is(Draft|Damaged|Broken|Down|Missed|ClockOff|Predicting|Clogged|InFirstView|Next|Guided|Queued|Open)`;

/** @param {Record<string, string>} define @param {boolean} isRelease */
export async function bundlePosterScript(define, isRelease) {
  if (!isRelease) return bundleOne("embed/still.js", { define, minify: false });
  const mangleProps = new RegExp(`^(${PRIVATE_FIELDS.split(/\s+/).join("|")})$`);
  const script = await bundleOne("embed/still.js", { define, mangleProps });
  // Terser inlines functions and reuses names, which saves another 5% after gzip.
  const options = { passes: 2, pure_getters: true, unsafe_arrows: true, hoist_funs: true };
  const { code = "" } = await minify(script, { ecma: 2020, compress: options });
  return code;
}

/** The player's layout of views, and the poster's own rules. */
export async function posterStyles() {
  const source = viewLayout.cssText + (await readSource("embed/embed.css"));
  return (await transform(source, { loader: "css", minify: true })).code;
}
