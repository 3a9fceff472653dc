/** What can be made into a clip of the run on screen: its actions or last fault, or its whole story. */

import { mergeLink, tickOf } from "../../pure/link.js";
import { isWalkthrough } from "../../pure/story/outcomes.js";
import { replayRun } from "../../sim/replay.js";
import { cardsAt, isWithoutRules } from "../../pure/story/playback.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";
import { END_STORY } from "../story/exit.js";
import { findOutcomes, playAhead, StoryLookahead } from "../story/lookahead.js";
import { walkThrough } from "../story/walkthrough.js";
import { suggestRange } from "./range.js";

/**
 * @typedef {{ run: import("./storyboard.js").ClipRun, range: import("./range.js").TickRange }} Clip
 * @typedef {{ suggested: Clip & { range: import("./range.js").SuggestedRange }, story: Clip | null, best: "suggested" | "story" }} ClipChoices
 */

/** A story that the visitor took further than this is too long to be the default clip. */
const BRIEF_TICKS = 1000;

/**
 * @param {Pick<import("../parts.js").App, "store" | "now" | "copies">} app
 * @param {() => boolean} isWanted
 * @returns {Promise<ClipChoices | null>} null if cancelled
 */
export async function clipChoices({ store, now, copies }, isWanted) {
  const { frame } = store.state.run;
  const { caption } = store.state.story;
  const branch = branchOf(store.state);
  if (!frame || !branch) return null;
  const actions = branch.acts.map(tickOf);
  const shown = { tick: frame.tick, faults: now.faultHistory(0) ?? frame.active_faults, actions, violation: frame.violations[0]?.tick };
  const run = { link: linkOf(branch, null), group: frame.group };
  const story = caption && (await storyOf(branch, isWanted));
  const range = await suggestRange(run, shown, isWanted, copies.open);
  if (!range || !isWanted()) return null;
  const picture = store.state.selection.table;
  if (!story) return { suggested: { run: { ...run, picture }, range }, story: null, best: "suggested" };
  const { given } = story.telling;
  if (given) {
    const told = await storyClip(story, { link: branch.cluster, group: run.group, acts: [] }, isWanted);
    const answer = { ...told, run: { ...told.run, link: mergeLink(branch.cluster, { act: given.join("_") }) } };
    const isUnchanged = answer.run.link === run.link;
    return { suggested: { run: isUnchanged ? answer.run : run, range }, story: answer, best: isUnchanged ? "story" : "suggested" };
  }
  const narrated = narration(story, branch.acts);
  const whole = await storyClip(story, { link: branch.cluster, group: run.group, acts: branch.acts }, isWanted);
  if (!isWanted()) return null;
  const hasVisitorsAnswer = branch.acts.length > 0 && whole.run.link === mergeLink(branch.cluster, { act: branch.acts.join("_") });
  const isBest = range.ending === "no-fault" || (hasVisitorsAnswer ? whole.range.to <= BRIEF_TICKS : branch.acts.length === 0 && range.ending !== "violation");
  return { suggested: { run: { ...run, title: story.telling.title, ...narrated }, range }, story: whole, best: isBest ? "story" : "suggested" };
}

/**
 * The whole story. A card that waits for the reader is answered by the visitor's actions if they began there, or else by its first button.
 * @param {import("./storyboard.js").Story} story
 * @param {{ link: string, group: string | null, acts: string[] }} shown link: without the visitor's actions
 * @param {() => boolean} isWanted
 * @returns {Promise<Clip>}
 */
export async function storyClip(story, { link, group, acts }, isWanted) {
  const { telling, ticks } = story;
  const choosesGroups = telling.playback.some(({ setting }) => setting.kind === "group");
  const run = { link, group: choosesGroups ? null : group, title: telling.title, story };
  const actedAt = acts.length > 0 ? cardsAt(ticks, tickOf(acts[0]) - 1).before : -1;
  const answers = [];
  for (const question of telling.questions.filter(({ card }) => card < ticks.length)) {
    const { card, conditions } = question;
    const [button] = telling.cards[card - 1].invites;
    const pressed = button ? [...(card < telling.cards.length ? [END_STORY] : []), ...button.act.split("_")] : [];
    const answer = card === actedAt ? acts : await buttonActs(link, ticks[card], question, pressed, isWanted);
    if (answer.length === 0) continue;
    const answered = mergeLink(link, { act: answer.join("_") });
    const changes = await findOutcomes(answered, conditions, isWanted);
    const asked = { telling, question, askedAt: ticks[card], ticks: changes.map(({ tick }) => tick) };
    if (asked.ticks.length > 0) answers.push({ ...run, link: answered, story: { ...story, ticks: ticks.slice(0, card + 1) }, asked });
  }
  const last = answers.at(-1)?.asked.question.card === ticks.length - 1 ? answers.pop() : undefined;
  return { run: { ...(last ?? run), detours: answers }, range: { from: 0, to: (last?.asked.ticks ?? ticks).at(-1) ?? 0 } };
}

/**
 * @param {string} link
 * @param {number} tick of the card that waits
 * @param {import("../../pure/types.js").StoryQuestion} question
 * @param {string[]} pressed the actions of its button
 * @param {() => boolean} isWanted
 * @returns {Promise<string[]>} those and the actions of its later steps, with their ticks
 */
async function buttonActs(link, tick, question, pressed, isWanted) {
  const sim = isWalkthrough(question) && (await replayRun(link, tick, isWanted));
  if (!sim) return pressed.map((act) => `${tick + 1}.${act}`);
  return (await walkThrough(sim, question, pressed, isWanted)).acts;
}

/**
 * Once the visitor has acted, the cards no longer describe the run, but the one that waited for the action has an outcome.
 * @param {import("./storyboard.js").Story} story
 * @param {string[]} acts
 * @returns {Pick<Clip["run"], "story" | "asked">}
 */
function narration(story, [first]) {
  if (first === undefined) return { story };
  const { before } = cardsAt(story.ticks, tickOf(first) - 1);
  const question = story.telling.questions.find(({ card }) => card >= before);
  return question ? { asked: { telling: story.telling, question, askedAt: story.ticks[question.card] ?? 0 } } : {};
}

/**
 * @param {import("../branches.js").Branch} branch
 * @param {() => boolean} isWanted
 * @returns {Promise<import("./storyboard.js").Story | null>} null unless cards narrate the run
 */
async function storyOf({ telling, cluster }, isWanted) {
  if (!telling || telling.challenge || (isWithoutRules(telling, cluster) && !telling.isBrokenRun)) return null;
  const lookahead = new StoryLookahead(
    (link, ticksMax, onTick) => playAhead(link, ticksMax, (sim, tick) => isWanted() && onTick(sim, tick)),
    () => {},
  );
  await lookahead.findCards(cluster, telling);
  return { telling, ticks: lookahead.ticks, quietUntil: lookahead.quietUntil };
}
