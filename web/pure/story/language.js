/** The language and direction of a story's own words. The page's labels are always English. */

/** @import { StoryLanguage } from "../engine-types.js" */

/** @typedef {{ lang: string, dir: "ltr" | "rtl" }} TextLanguage the HTML attributes. An empty `lang` means unknown */

const RIGHT_TO_LEFT = /[\p{sc=Hebrew}\p{sc=Arabic}\p{sc=Syriac}\p{sc=Thaana}\p{sc=Nko}\p{sc=Adlam}]/u;
/** These are written the same way in every language. */
const NAMES = /\b(?:[RC]|[Oo]ps? ?)\d+|“[^”]*”|«[^»]*»|"[^"]*"/g;

/** Decides by the first letter, as `dir="auto"` does, but skips names such as R0. @param {string} text */
function isRightToLeft(text) {
  const [letter = ""] = /\p{L}/u.exec(text.replace(NAMES, "")) ?? /\p{L}/u.exec(text) ?? [];
  return RIGHT_TO_LEFT.test(letter);
}

/** @param {string} text @param {StoryLanguage | undefined} language of its story @returns {TextLanguage} */
export function languageOf(text, language) {
  const lang = language?.tag ?? "en";
  if (language && language.direction !== "auto") return { lang, dir: language.direction };
  return { lang, dir: isRightToLeft(text) ? "rtl" : "ltr" };
}
