/** Makes a story from a run, and verifies that it reproduces the run. */

import { countText, secondsText } from "../../pure/format.js";
import { cardsAsMarkdown, composeStory, headerAsMarkdown, scriptOf } from "../../pure/editor/compose.js";
import { generatedIn, NOTHING_GENERATED } from "../../pure/editor/generated.js";
import { mergeLink, tickOf } from "../../pure/link.js";
import { STORY_TICKS_MAX } from "../../pure/story/limits.js";
import { isWithoutRules } from "../../pure/story/playback.js";
import { violatedProperties } from "../../pure/violations.js";
import { replayTo, startRun } from "../../sim/replay.js";
import { callParser, parseStory } from "../../sim/stories.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { linkOf } from "../branches.js";
import { storyDeadline } from "../story/lookahead.js";
import { CHECK_TICKS_MAX } from "./check-budget.js";
import { currentEpoch, statedEpoch, withEpoch } from "./epoch.js";
import { askWhatHappened } from "./narration.js";
import { recordSamples } from "./record.js";

/** The length of the story if the run is still at tick 0. */
const UNSTARTED_TICKS = 100;
/** Appended to a header so that it parses as a story. */
const SAMPLE_CARD = "\n\n## Sample card\n";
/** Expectations take one more tick. */
const END_MAX = CHECK_TICKS_MAX - 1;
const CANCELLED = { markdown: "", warning: "" };

/**
 * @param {import("../branches.js").Branch} branch
 * @param {string} group the one on screen
 * @param {() => boolean} isWanted once false, it stops early and its result is meaningless
 * @param {import("../../sim/replay.js").OpenRun} open
 * @returns {Promise<{ markdown: string, warning: string }>}
 */
export async function storyFromRun(branch, group, isWanted, open) {
  const { cluster, acts, live } = branch;
  const telling = branch.telling?.answered?.story ?? branch.telling;
  const last = Math.max(live.tick, ...acts.map(tickOf)) || UNSTARTED_TICKS;
  const cards = telling && !telling.challenge_fields && !isWithoutRules(telling, cluster) ? cardsAsMarkdown(telling) : [];
  const settings = await callParser("story_settings", cluster);
  // Keep the header only of a custom story. Changing a built-in one makes a new story.
  const header = telling?.words ? await headerOf(telling, settings) : "";
  const stops = cards.length > 0 && telling ? telling.stops : "";
  const copyAt = (/** @type {number} */ tick) => open(linkOf(branch, null), tick, isWanted);
  const recorded = await recordSamples({ copyAt, acts, from: 1, end: Math.min(last, END_MAX), group, cards, stops }, isWanted);
  if (!recorded) return CANCELLED;
  const { actions, cutAt } = scriptOf(settings, recorded.samples);

  // The engine is asked about the story's own run, as it will be when the editor checks the captions.
  const link = mergeLink(`v=1&${settings}`, { do: actions.map(({ line }) => line).join("_") || null });
  const deadline = Math.min(storyDeadline(link), END_MAX);
  const end = Math.min(cutAt ?? last, deadline);
  const replay = await startRun(link);
  await replayTo(replay, end, isWanted);
  const isSame = stateOf(replay, group) === stateOf(recorded.sim, group);
  const { data, groups } = replay.frame();
  const isWriteOpen = end === last && data.writes.some(({ state }) => state === "pending");
  const ahead = isWriteOpen ? await whatHappenedIn(link, end, { looksAhead: true }, isWanted) : null;
  const answers = await askWhatHappened(link, Math.min(ahead?.until ?? end, deadline), data.writes, isWanted);
  if (!answers) return CANCELLED;
  await replayTo(replay, answers[0].until, isWanted);

  const markdown = composeStory({
    settings,
    actions,
    samples: recorded.samples.filter(({ tick }) => tick <= end),
    answers,
    expectations: expectationsOf(replay, group),
    groups: [...groups, ...(await deletedGroups(answers, groups, copyAt))],
    keptHeader: header,
    generated: telling?.words ? generatedIn(telling) : NOTHING_GENERATED,
  });
  if (end < (cutAt ?? last)) return { markdown, warning: lengthWarning(end, last) };
  if (cutAt !== null)
    return { markdown, warning: `The story ends at ${secondsText(end)} of ${secondsText(last)}, because more actions would not fit in a URL.` };
  return { markdown, warning: isSame ? "" : "The story ends in a different state than your run. Check its captions, or go back to share the run itself." };
}

/** @param {number} end of the story @param {number} last tick of the run */
function lengthWarning(end, last) {
  const limit =
    end === END_MAX
      ? `a story can take at most ${countText(CHECK_TICKS_MAX)} ticks`
      : `a card can wait at most ${countText(STORY_TICKS_MAX)} ticks after the last action`;
  return `The story covers only the first ${secondsText(end)} of ${secondsText(last)}, because ${limit}.`;
}

/**
 * @param {import("../../pure/types.js").WhatHappened[]} answers
 * @param {import("../../pure/types.js").Frame["groups"]} alive at the end of the run
 * @param {(tick: number) => Promise<import("../../sim/engine.js").Sim | null>} copyAt
 * @returns the other groups that the answers are about, with the names that they had at the first step
 */
async function deletedGroups(answers, alive, copyAt) {
  const deleted = [];
  for (const { group, steps } of answers) {
    if (steps.length === 0 || alive.some(({ id }) => id === group)) continue;
    const copy = await copyAt(steps[0].tick);
    deleted.push(...(copy?.frame().groups.filter(({ id }) => id === group) ?? []));
  }
  return deleted;
}

/**
 * `workload-fuzz story` fails on a violation that the script does not expect.
 * @param {import("../../sim/engine.js").Sim} sim
 * @param {string} group
 */
function expectationsOf(sim, group) {
  const suffix = group === "g0" ? "" : `.${group}`;
  return violatedProperties(sim.frame().violations).map(({ property }) => `expect-violation-${property}${suffix}`);
}

/**
 * Returns the story's header as its author wrote it. It is regenerated from the parsed fields if it defines a challenge, if some fields
 * come after the cards, or if the run has other settings.
 * @param {import("../../pure/types.js").Telling} story
 * @param {string} settings the run's settings
 */
async function headerOf(story, settings) {
  const written = story.words
    .split(/\r\n?|\n/)
    .slice(0, (story.cards[0]?.line ?? 1) - 1)
    .join("\n")
    .trimEnd();
  const sample = `${written}${SAMPLE_CARD}`;
  const parsed = await parseStory(sample).catch(() => null);
  const fieldsOf = (/** @type {typeof story} */ each) =>
    JSON.stringify([each.title, each.hook, each.shelf, each.level, each.tags, each.rules, each.sources, each.terms, each.language?.tag ?? ""]);
  const isWhole = parsed && !parsed.challenge_fields && parsed.cards.length === 1 && fieldsOf(parsed) === fieldsOf(story);
  if (!isWhole || (await callParser("story_settings", parsed.link)) !== settings) return headerAsMarkdown(story, settings);
  // If the header pins an engine version (epoch), update it: the new cards describe a run on the current engine.
  return (await statedEpoch(sample)) === null ? written : (await withEpoch(sample, await currentEpoch())).replace(SAMPLE_CARD, "");
}

/**
 * The state to compare between a run and its story. The run hash also includes the `expect-` and rejected actions that the story leaves out.
 * @param {import("../../sim/engine.js").Sim} sim
 * @param {string} group
 */
function stateOf(sim, group) {
  sim.selectGroup(group);
  const { schedule_hash, replicas, clients, links, violations } = sim.frame();
  // Any action, even an expectation, makes the checkers report a lasting violation again.
  return JSON.stringify([schedule_hash, replicas, clients, links, violatedProperties(violations).map(({ first }) => first)]);
}
