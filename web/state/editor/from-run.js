/** Makes a story from a run, and verifies that it reproduces the run. */

import { cardsAsMarkdown, composeStory } from "../../pure/editor/compose.js";
import { tickOf } from "../../pure/link.js";
import { isWithoutRules } from "../../pure/story/playback.js";
import { violatedProperties } from "../../pure/violations.js";
import { Engine } from "../../sim/engine.js";
import { callParser, parseStory } from "../../sim/stories.js";
import { Pacer } from "./pacer.js";
import { recordMoments } from "./record.js";

/** A run that has not started yet still gets something to show. */
const UNSTARTED_TICKS = 100;

/**
 * @param {Pick<import("../branches.js").Branch, "cluster" | "acts" | "live" | "telling">} branch
 * @param {string} group the one that the captions describe
 * @returns {Promise<{ markdown: string, warning: string }>}
 */
export async function storyFromRun({ cluster, acts, live, telling }, group) {
  const last = Math.max(live.tick, ...acts.map(tickOf)) || UNSTARTED_TICKS;
  const cards = telling && !telling.challenge_fields && !isWithoutRules(telling, cluster) ? cardsAsMarkdown(telling) : [];
  const [settings, sim] = await Promise.all([callParser("story_settings", cluster), start(cluster, acts)]);
  const { markdown, end } = composeStory(settings, await recordMoments(sim, { acts, end: last, group, cards }));
  if (end < last) return { markdown, warning: `The story ends at tick ${end} of ${last}, because more actions would not fit in a URL.` };

  const replay = await start((await parseStory(markdown)).link, []);
  for (const pacer = new Pacer(); replay.tick() < end; ) {
    replay.advanceTicks(1);
    if (pacer.isDue) await pacer.pause();
  }
  const isSame = stateOf(replay, group) === stateOf(sim, group);
  return { markdown, warning: isSame ? "" : "The story ends in a different state than your run. Check its captions, or go back to share the run itself." };
}

/** @param {string} link @param {string[]} acts planned separately, since they may exceed the URL limit */
async function start(link, acts) {
  const sim = (await Engine.make()).start(link);
  sim.plan(acts);
  return sim;
}

/**
 * The run hash cannot be compared, because it covers expectations too.
 * @param {import("../../sim/engine.js").Sim} sim
 * @param {string} group
 */
function stateOf(sim, group) {
  sim.selectGroup(group);
  const { schedule_hash, replicas, clients, links, violations } = sim.frame();
  // Any action, even an expectation, makes the checkers report a lasting violation again.
  return JSON.stringify([schedule_hash, replicas, clients, links, violatedProperties(violations).map(({ first }) => first)]);
}
