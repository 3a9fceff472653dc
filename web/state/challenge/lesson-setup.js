/** Finds out, before a lesson opens, whether its run has a fix. */

import { mergeLink, pairsOf, runOf, valueIn } from "../../pure/link.js";
import { ruleOfKey } from "../../pure/rule/written.js";
import { markedAt } from "../../pure/story/playback.js";
import { judge } from "./referee.js";

/** @import { Fix } from "../../pure/story/attack.js" */
/** @import { Telling } from "../../pure/types.js" */

/** The replay goes on for this long after the tick at which the bug did its harm. */
const AFTERMATH_TICKS = 100;
/** The seed, the cluster, the fault profile and the script. Only a lesson's own answer may change one. */
const SCENARIO_KEYS = ["seed", "replicas", "clients", "partitions", "faults", "story", "do"];

/** @param {Telling} story @param {string} setup @param {string | null} act */
async function rulingOn(story, setup, act) {
  return (await judge({ ...story, link: setup }, mergeLink(setup, { act }), () => true))?.ruling;
}

/** @param {string} link @returns {string} equal for equal setups */
const setupKey = (link) =>
  pairsOf(mergeLink(runOf(link), { act: null }))
    .sort()
    .join("&");

/**
 * @param {Telling} story
 * @param {string} setup a link without actions
 * @returns {Pick<Fix, "kind" | "choice" | "isRight"> | null} null if it is another run
 */
function describeFix(story, setup) {
  const listed = story.lesson?.choices.find((choice) => setupKey(choice.setup) === setupKey(setup));
  if (listed) return { kind: "listed", choice: listed.text, isRight: listed.is_right };
  if (SCENARIO_KEYS.some((key) => valueIn(setup, key) !== valueIn(story.link, key))) return null;
  const { write } = markedAt(story, story.cards.length - 1);
  const [key, text] = pairsOf(setup).find(([key]) => write && ruleOfKey(key) === write.rule) ?? [];
  const withRule = key && mergeLink(story.link, { mutations: null, [key]: text ?? null });
  const isWritten = Boolean(withRule && setupKey(setup) === setupKey(withRule));
  return { kind: isWritten ? "written" : "other", choice: null, isRight: isWritten };
}

/**
 * Any change of settings or rules is a fix, so that a URL outlives the answer that it chose.
 * @param {Telling} story
 * @param {string} link
 * @returns {Promise<Fix | null>} null too if its attack never worked
 */
export async function findFix(story, link) {
  if (!story.lesson || setupKey(link) === setupKey(story.link)) return null;
  const setup = mergeLink(link, { act: null, at: null, hash: null });
  const described = describeFix(story, setup);
  if (!described) return null;
  const ruling = await rulingOn(story, story.link, valueIn(link, "act"));
  if (ruling?.outcome !== "solved") return null;
  return { setup, ...described, harmTick: ruling.tick, until: ruling.tick + AFTERMATH_TICKS };
}
