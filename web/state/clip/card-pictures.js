/** Gives the shots of a story's clip the pictures that its cards show in the cluster's place. */

import { planCardPicture } from "../../pure/story/card-picture.js";
import { CardPictures } from "../story/card-pictures.js";

/**
 * @import { IsWanted, OpenRun } from "../../sim/replay.js"
 * @import { ClipRun, Shot } from "./storyboard.js"
 */

/** @param {Shot[]} shots changed in place @param {ClipRun} run @param {IsWanted} isWanted @param {OpenRun} open */
export async function addCardPictures(shots, { link, story }, isWanted, open) {
  if (!story) return;
  const pictures = new CardPictures(open);
  for (const [index, shot] of shots.entries()) {
    const { card, frame, hidesCluster } = shot;
    const { tick } = frame;
    if (hidesCluster || tick > Math.max(...story.ticks)) continue;
    const previous = shots[index - 1];
    const isRepeat = previous?.card === card && previous.frame.tick === tick;
    const plan = planCardPicture(story.telling, { link, card, tick, isAtCard: story.ticks[card] === tick });
    if (plan) shot.picture = isRepeat ? previous.picture : await pictures.read(plan, isWanted);
  }
}
