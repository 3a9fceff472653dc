/**
 * Reads what a poster needs from a story's Markdown. The story parser is several times larger than all that an
 * unstarted embed may load. `test/embed/skim.test.mjs` compares the two.
 */

import { isRightToLeft } from "../pure/story/language.js";
import { plainLines } from "./markdown-lines.js";

/** @import { StoryOutline } from "../pure/share/story-embed.js" */
/** @import { PlainLine } from "./markdown-lines.js" */
/** @typedef {typeof import("./stated-language.js").statedLanguage} LanguageParser */

const SHOW = /^(?:\[!\w+\]\W*)?show\s*[:：](.*)/i;
const SHOWS_LOGS = /^(auto|logs?|disks?|view|change|table|ops?|to|through|and|\d+)$/;
const ANSWER = /^(\w[.)])?[\s•◦·–-]*([[(［【]\s*\S?\s*[\])］】]|[☐⬜☒☑])/;
const WAITS = /^wait\s*[:：]\s*(for |the )*reader\.?$/i;
const PAUSES = /^(\[!\w+\]\W*)?pause\s*[:：]\s*(yes|true|on)\.?$/i;
const SETTINGS = /^[^\p{L}]*(?:params\.|extra\.)?settings\W*?([:：=|]|$)/iu;
const SETTINGS_AFTER_TEXT = /\s(?:Settings|SETTINGS) *[:：]/;
const LANGUAGE = /(?:^\W*lang|\bLang|\bLANG)(?:uage|UAGE)?["'*_ ]*[:：=|]+[*_]*(.*)/;
const NEXT_FIELD = /[|·]|,$| (?:#|(?:time )?\w+ *[:：])/i;
const FOOTER_START = /^([-*_]{3,}$|(settings|rules?|shelf) *[:：])/i;
const PAIR = /([a-z][a-z-]*)["' ]*[=:：|]["'“ ]*([\w-]+)/gi;

/**
 * @param {string} markdown
 * @param {LanguageParser} [parseLanguage] called only if the story has a `Language:` field
 * @returns {StoryOutline & { settings: string }} settings: as URL keys
 */
export function skimStory(markdown, parseLanguage = () => undefined) {
  const { frontMatter, lines } = plainLines(markdown);
  const frontTitle = titleIn(frontMatter);
  const heading = titleHeading(lines, frontTitle);
  const [header, ...cards] = sectionsOf(lines.filter((line) => line !== heading));
  const breakAt = cards.findIndex(([title]) => /^break it[!.:]*$/i.test(title));
  // Without a `Wait:` below it, "Break it" is an ordinary card.
  const told = breakAt >= 0 && has(cards.slice(breakAt).flat(), /^wait\s*[:：]/i) ? cards.slice(0, breakAt) : cards;
  const after = (/** @type {RegExp} */ pattern) => {
    const index = cards.findIndex((card) => has(card, pattern));
    return index < 0 ? [] : cards.slice(index + 1);
  };
  const outcomes = after(WAITS).filter((card) => has(card, /^outcome\s*[:：]/i));
  const fields = [...frontMatter.split("\n"), "", ...header];
  const shownFirst = header.map(shownWords).findLast(showsLogs) ?? [];
  const title = heading?.text ?? frontTitle;
  return {
    title,
    language: languageIn([...fields, ...footerOf(cards.at(-1) ?? [])], title, parseLanguage),
    settings: settingsIn(fields, cards.flat()),
    hasLogs: [header, ...told].some((section) => section.slice(1).map(shownWords).some(showsLogs)),
    opensWithLogs: shownFirst.some((word) => word !== "auto"),
    hasDecision: after(ANSWER).some(([title]) => /^\W*if\W*chosen\W*?[:：]/i.test(title)),
    isWalkthrough: outcomes.some((card) => has(card, PAUSES)),
    isChallenge: isChallenge(fields, cards.flat()),
  };
}

/** @param {string[]} lines @param {RegExp} pattern */
const has = (lines, pattern) => lines.some((line) => pattern.test(line));

/** @param {string} line @returns {string[]} the words of a `Show:` line; none for another line */
const shownWords = (line) => SHOW.exec(line.toLowerCase())?.[1].match(/\p{L}+|\d+/gu) ?? [];

/** @param {string[]} words */
const showsLogs = (words) => words.length > 0 && words.every((word) => SHOWS_LOGS.test(word));

/** @param {string} frontMatter YAML, TOML or JSON */
function titleIn(frontMatter) {
  const value = /^(?: *"title"|title) *[:=] *(?:[>|][+-]?\n *)?(.*)/im.exec(frontMatter)?.[1] ?? "";
  const [, double, single] = /^"((?:\\.|[^"])*)"|^'((?:''|[^'])*)'/.exec(value) ?? [];
  const title = double?.replace(/\\(.)/g, "$1") ?? single?.replaceAll("''", "'") ?? value.replace(/ #(?!\d).*/, "");
  return title.replaceAll("`", "").trim();
}

/** The last card can end with the story's fields. @param {string[]} card */
function footerOf(card) {
  const start = card.findIndex((line) => FOOTER_START.test(line));
  return start < 0 ? [] : card.slice(start);
}

/**
 * @param {string[]} lines those that may have the story's fields
 * @param {string} title gives the direction of a story that states no language
 * @param {LanguageParser} parse
 * @returns {StoryOutline["language"]}
 */
function languageIn(lines, title, parse) {
  const values = lines.flatMap((line) => LANGUAGE.exec(line)?.[1].split(NEXT_FIELD)[0] ?? []);
  // Such a title may still start with a Latin word.
  const isReversed = 2 * [...title].filter(isRightToLeft).length > (title.match(/\p{L}/gu)?.length ?? 0);
  return values.map(parse).find(Boolean) ?? (isReversed ? { tag: "", direction: "rtl" } : undefined);
}

/** @param {PlainLine[]} lines @param {string} frontTitle @returns {PlainLine | undefined} */
function titleHeading(lines, frontTitle) {
  const headings = lines.filter(({ level }) => level > 0);
  const [first, ...others] = headings;
  const isOutermost = others.length > 0 && others.every(({ level }) => level > first.level);
  if (frontTitle) return first?.level === 1 && (isOutermost || first.text === frontTitle) ? first : undefined;
  return headings.find(({ level }) => level === 1) ?? (isOutermost ? first : undefined);
}

/** @param {PlainLine[]} lines @returns {string[][]} the header and each card, with its title first */
function sectionsOf(lines) {
  const sections = [[""]];
  for (const { text, level } of lines) {
    const isField = /^(settings|rules|goal|tools|budget)\s*([:：]|$)/i.test(text);
    if (level > 0 && !isField) sections.push([]);
    sections.at(-1)?.push(text);
  }
  return sections;
}

/** @param {string[]} header @param {string[]} cards their lines @returns {string} */
function settingsIn(header, cards) {
  // A table in the header needs no label.
  const found = header.filter((line) => line.includes("|"));
  let isInField = false;
  for (const line of [...header, ...cards]) {
    const label = SETTINGS.exec(line) ?? SETTINGS_AFTER_TEXT.exec(line);
    const value = label ? line.slice(label.index + label[0].length) : line;
    isInField = (isInField || label !== null) && /^\W*([\w-]+["' ]*([=:：|]|$)|$)/.test(value);
    if (isInField) found.push(value.replace(/\([^)]*\)/g, ""));
  }
  return [...found.join("\n").matchAll(PAIR)].map(([, key, value]) => `${key}=${value}`).join("&");
}

/** In a card, "Goal:" is prose unless a condition follows. @param {string[]} header @param {string[]} cards */
function isChallenge(header, cards) {
  const hasGoal = has(header, /\bgoals?["' ]*([:：=|]|$)/i) || has(cards, /\bgoal\s*[:：]\s*\w+-\w/i);
  return hasGoal && has([...header, ...cards], /\b(tools?|budget)["' ]*([:：=|]|$)/i);
}
