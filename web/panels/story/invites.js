/** The buttons with which a card invites its reader to act, for the page and for figures. */

import { languageOf } from "../../pure/story/language.js";
import { isPrediction } from "../../pure/story/outcomes.js";

/**
 * @param {import("../../state/parts.js").App} app
 * @param {import("../../pure/types.js").Telling | null | undefined} story
 * @param {Pick<import("../../state/slices/story.js").Told, "number" | "isWaiting" | "outcome">} told
 * @returns {import("./card-source.js").CardButton[]} all predictions, or all actions
 */
export function invitedButtons({ audience, tools }, story, { number, isWaiting, outcome }) {
  const asked = isWaiting ? (story?.cards[number - 1]?.invites ?? []) : [];
  const worded = (/** @type {string} */ text) => ({ label: text, language: languageOf(text, story?.language) });
  if (isPrediction(asked)) return asked.map((button) => ({ ...worded(button.text), work: () => audience.predict(button), kind: "choice" }));
  return [...asked, ...(outcome?.invites ?? [])].map(({ text, act }) => ({
    ...worded(text),
    work() {
      // The button takes the place of a tool that the reader had begun to use.
      tools.cancel();
      return audience.perform(act);
    },
  }));
}
