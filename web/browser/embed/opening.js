/** Decides how an embed opens: its selected poll, and whether it plays when the poster is clicked. */

import { isEmbedsOnly } from "../site.js";
import { parseCursor } from "../../pure/analysis/poll-cursor.js";
import { valueIn } from "../../pure/link.js";
import { isPictureCue } from "../../pure/story/picture-cue.js";
import { isTitled } from "../../pure/story/playback.js";
import { splitChallenge, splitStory, unpackStory } from "../../pure/story/url.js";
import { parseStory } from "../../sim/stories.js";

/**
 * @param {import("../../state/run/commands.js").Controls} controls
 * @param {string | null} poll such as `65.2`; in a run that is still at its start, it also chooses the tick
 */
export async function showPoll({ store, moves }, poll) {
  const tick = Number.parseInt(poll ?? "", 10);
  if (tick > 1 && store.state.run.shown.tick === 0) await moves.seek({ tick: tick - 1, step: 0 });
  store.selection.selectPoll(parseCursor(poll, store.state.run.shown));
}

/**
 * @param {string} link
 * @returns {Promise<number>} the tick that the poster of a built-in story shows; 0 for any other run
 */
export async function posterTick(link) {
  const story = valueIn(link, "story");
  if (!story || isEmbedsOnly) return 0;
  const poster = await fetch(`assets/${STILLS.posters}/${story}.json`)
    .then((response) => response.json())
    .catch(() => null);
  return poster?.tick ?? 0;
}

/** Needs no engine. @param {string} run @returns {Promise<boolean>} whether it is Markdown with a card's own picture */
export async function hasCardPictures(run) {
  return isTitled(run) && Boolean((await parseStory(run)).cues?.some(isPictureCue));
}

/**
 * Reads the link, not the store, because the run may be open in an archived build.
 * @param {string} link
 * @returns {Promise<boolean>}
 */
export async function isChallenge(link) {
  if (splitChallenge(link).id !== null) return true;
  const { packed } = splitStory(link);
  const story = packed
    ? await unpackStory(packed)
        .then(parseStory)
        .catch(() => null)
    : null;
  return Boolean(story?.challenge_fields);
}
