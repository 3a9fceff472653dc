/** Finds the errors in a story's text: parses it, then runs its script in a separate engine. */

import { valueIn } from "../../pure/link.js";
import { Engine } from "../../sim/engine.js";
import { parseStory } from "../../sim/stories.js";
import { messageOf } from "../errors.js";
import { STORY_TICKS_MAX, storyDeadline } from "../story/lookahead.js";
import { Pacer } from "./pacer.js";

/** @typedef {{ line: number, message: string }} Problem */
/** @typedef {{ story: import("../../pure/types.js").Telling, ticks: number[] }} Playable ticks: of the cover and each card */
/** @typedef {{ ticks: number[], failure: { action: number, message: string } | null }} Trial ticks: when 0, 1, 2, ... actions were done */

const FRAME_TICKS = 256;

export class StoryChecker {
  /** Most edits change only captions. @type {{ link: string, trial: Trial } | null} */
  #cached = null;

  /**
   * @param {string} markdown
   * @param {() => boolean} isWanted once false, the check stops early and its result is meaningless
   * @returns {Promise<{ problems: Problem[], playable: Playable | null }>}
   */
  async check(markdown, isWanted) {
    try {
      const story = await parseStory(markdown);
      const problems = story.problems.map(({ line, found, expected }) => ({ line, message: `${found}: expected ${expected}` }));
      if (problems.length > 0) return { problems, playable: null };
      const trial = this.#cached?.link === story.link ? this.#cached.trial : await runScript(story.link, isWanted);
      if (isWanted()) this.#cached = { link: story.link, trial };
      const { ticks, failure } = trial;
      if (failure) return { problems: [{ line: story.action_lines?.[failure.action] ?? 1, message: failure.message }], playable: null };
      return { problems, playable: { story, ticks: [0, ...story.cards.map((card) => ticks[card.after_actions])] } };
    } catch (error) {
      const message = messageOf(error);
      return { problems: [{ line: Number(/\bline (\d+)/i.exec(message)?.[1] ?? 1), message }], playable: null };
    }
  }
}

/**
 * @param {string} link
 * @param {() => boolean} isWanted
 * @returns {Promise<Trial>}
 */
async function runScript(link, isWanted) {
  const script = valueIn(link, "do")?.split("_") ?? [];
  const sim = (await Engine.make()).start(link);
  const [pacer, deadline, ticks] = [new Pacer(), storyDeadline(link), [0]];
  for (let tick = 1; ticks.length <= script.length && tick <= deadline && isWanted(); tick += 1) {
    sim.advanceTicks(1);
    while (ticks.length <= sim.storyDone()) ticks.push(tick);
    if (tick % FRAME_TICKS === 0 && sim.frame().story.stuck) break;
    if (pacer.isDue) await pacer.pause();
  }
  const { done, stuck } = sim.frame().story;
  if (stuck) return { ticks, failure: { action: failedAction(stuck, script.slice(0, done)), message: stuck } };
  return { ticks, failure: done < script.length ? { action: done, message: `${script[done]} did not complete within ${STORY_TICKS_MAX} ticks` } : null };
}

/**
 * @param {string} reason the engine's message
 * @param {string[]} done the actions that were run
 * @returns {number} the index of the action to blame
 */
function failedAction(reason, done) {
  const rejected = /^action (\d+) /.exec(reason);
  if (rejected) return Number(rejected[1]) - 1;
  const never = /violating (never-\S+)/.exec(reason);
  return never ? done.findLastIndex((action) => action.endsWith(`.${never[1]}`)) : done.length;
}
