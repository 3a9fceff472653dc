/**
 * Ranked search over stories, with MiniSearch. Phrases are indexed with their words joined, so "split-brain", "Split Brain" and "splitbrain"
 * are one term, and a phrase scores on top of its separate words.
 */

import MiniSearch from "minisearch";
import { LESSONS, lessonTitle, SLOWER_START } from "./course.js";
import { COURSE_SECTIONS, LESSON_TEXTS } from "./course-texts.js";
import { SYNONYMS } from "./synonyms.js";
import { byLevel, REAL_BUGS, replacementOf } from "./topics.js";

/** @typedef {import("../types.js").Telling} Telling */
/** @typedef {Pick<import("../types.js").Frame, "mutations" | "checks">} Catalog the engine's rules and invariants */
/** @typedef {{ key: string, from: number, to: number }} Phrase */

const PHRASE_WORDS_MAX = 4;
const QUERY_LENGTH_MAX = 200;
const TYPO_LETTERS_MIN = 5;
const WEIGHT = { id: 20, title: 8, tag: 6, firstTag: 4, source: 4, invariant: 3, section: 2, summary: 2, text: 1 };
const STOP_WORDS = new Set(
  "a an and are about at by can do does for from happens how i if in is it of on or pr story stories the to vs what when why with".split(" "),
);

/** A term counts almost once in a field, however often it occurs and however long the field is. */
const BM25 = { k: 0.2, b: 0, d: 0 };

const NUMBERS = "one two three four five six seven eight nine ten eleven".split(" ");
const ORDINALS = "first second third fourth fifth sixth seventh eighth ninth tenth eleventh".split(" ");
/** A lesson's number, as in "lesson 6 of 11", "L6", "6th lesson" or "slower start 2", and the words after it. */
const POSITION = /^(?:the )?(lesson|chapter|l|slower start)? ?(?:no |number )?(\d+)(?:st|nd|rd|th)?(?: (?:of )?\d+)?( lesson)?(?: (.*))?$/;

/**
 * Makes something other than a story searchable, with only the fields that the search and its results read.
 * @param {{ name?: string, title: string, hook: string, tags?: string[] }} entry
 * @param {string} shelf
 */
export function searchEntry({ name, title, hook, tags = [] }, shelf) {
  return /** @type {Telling} */ (/** @type {unknown} */ ({ name, title, hook, tags, shelf, rules: [], sources: [], cards: [] }));
}

/** An index over a fixed list of stories. A story that a lesson replaces gives its rank to that lesson, and comes last. */
export class StorySearch {
  #stories;
  #index = new MiniSearch({
    fields: Object.keys(WEIGHT),
    idField: "number",
    tokenize: (text) => text.split("\n").flatMap((line) => phrasesOf(wordsOf(line)).map(({ key }) => key)),
    searchOptions: { boost: WEIGHT, bm25: BM25, tokenize: (term) => [term] },
  });
  /** The terms that each synonym stands for. @type {Map<string, string[]>} */
  #synonyms = new Map();

  /**
   * @param {Telling[]} stories
   * @param {Catalog} catalog
   */
  constructor(stories, catalog) {
    this.#stories = stories;
    for (const [number, story] of stories.entries()) {
      const fields = Object.entries(fieldsOf(story, catalog)).map(([field, texts]) => [field, texts.join("\n")]);
      this.#index.add({ number, ...Object.fromEntries(fields) });
    }
    for (const [term, queries] of Object.entries(SYNONYMS)) {
      for (const key of queries.split(",").map((query) => keyOf(wordsOf(query))))
        this.#synonyms.set(key, [...(this.#synonyms.get(key) ?? []), keyOf(wordsOf(term))]);
    }
  }

  /**
   * @param {string} query
   * @returns {{ stories: Telling[], isPartial: boolean }} best first; `isPartial` if none matches every word
   */
  find(query) {
    const words = wordsOf(query.slice(0, QUERY_LENGTH_MAX));
    const phrases = phrasesOf(words);
    const queries = words.flatMap((word, index) =>
      STOP_WORDS.has(word) ? [] : { queries: phrases.filter(({ from, to }) => from <= index && index < to).map((phrase) => this.#queryOf(phrase)) },
    );
    const named = idsNamedBy(words).flatMap((id) => this.#stories.find(({ name }) => name === id) ?? []);
    if (words.length > 0 && queries.length === 0) return { stories: this.#ranked(this.#stories, words, named), isPartial: false };
    const complete = this.#index.search({ queries: queries.map((each) => ({ ...each, combineWith: "OR" })), combineWith: "AND" });
    const hits = complete.length > 0 ? complete : this.#index.search({ queries });
    // MiniSearch multiplies a score by the number of terms that matched, which would favour a story that mentions everything.
    for (const hit of hits) hit.score /= hit.queryTerms.length;
    hits.sort((a, b) => b.score - a.score || byLevel(this.#stories[a.id], this.#stories[b.id]));
    const found = hits.map(({ id }) => this.#stories[id]);
    return { stories: this.#ranked(found, words, named), isPartial: hits.length > complete.length && named.length === 0 };
  }

  /** @param {Telling[]} found best first @param {string[]} words of the query @param {Telling[]} named by it on the course page */
  #ranked(found, words, named) {
    const current = found.map((story) => {
      const lesson = replacementOf(story);
      return this.#stories.find(({ name }) => lesson && name === lesson) ?? story;
    });
    const all = [...current, ...found];
    // A whole title outranks the story's replacement, and another story's id that has the same words.
    const titled = all.filter((story) => [story.title, lessonTitle(story)].some((title) => keyOf(wordsOf(title)) === keyOf(words)));
    return [...new Set([...named, ...titled, ...all])];
  }

  /** Only an unknown term is completed, or corrected. @param {Phrase} phrase @returns {import("minisearch").QueryCombination} */
  #queryOf({ key, from, to }) {
    const synonyms = this.#synonyms.get(key) ?? [];
    if (synonyms.length > 0 || this.#index.search(key).length > 0) return { queries: [key, ...synonyms] };
    const completed = [...this.#synonyms].flatMap(([synonym, terms]) => (synonym.startsWith(key) ? terms : []));
    const isCompleted = completed.length > 0 || this.#index.search(key, { prefix: true }).length > 0;
    if (isCompleted || to > from + 1 || key.length < TYPO_LETTERS_MIN) return { queries: [{ queries: [key], prefix: true }, ...completed] };
    // To MiniSearch, two swapped letters are two typos.
    const swapped = [...key.slice(1)].map((letter, at) => key.slice(0, at) + letter + key[at] + key.slice(at + 2));
    return { queries: [{ queries: [key], fuzzy: 1 }, ...swapped] };
  }
}

/** @param {string[]} words of a query @returns {string[]} the ids that the course page shows under that number, heading or title */
function idsNamedBy(words) {
  const inDigits = words.map((word) => Math.max(NUMBERS.indexOf(word), ORDINALS.indexOf(word)) + 1 || word);
  const [, before, number, after, rest] = POSITION.exec(inDigits.join(" ")) ?? [];
  // "Two primaries" is not the second lesson.
  if (number && (before || after || (!rest && /^\d/.test(words[0])))) {
    return (before === "slower start" ? SLOWER_START : LESSONS).filter((_, index) => index + 1 === Number(number));
  }
  const isQuery = (text = "") => words.length > 0 && wordsOf(text).join("") === words.join("");
  const titled = Object.keys(LESSON_TEXTS).filter((id) => isQuery(LESSON_TEXTS[id]?.title));
  return [...titled, ...COURSE_SECTIONS.flatMap(([heading, ids]) => (isQuery(heading) ? ids : []))];
}

/**
 * @param {Telling} story
 * @param {Catalog} catalog
 * @returns {Record<keyof typeof WEIGHT, string[]>} the searchable texts
 */
function fieldsOf(story, { mutations, checks }) {
  const name = story.name ?? "";
  const rules = mutations.filter(({ id }) => story.rules.includes(id));
  const invariants = checks.filter(({ id }) => rules.some(({ oracles }) => oracles.includes(id)));
  const others = [story.broken, ...(story.alternatives ?? [])].flatMap((run) => run?.cards ?? []);
  const cards = [...story.cards, ...others].flatMap((card) => [card.title, card.text, ...card.answers.map(({ text }) => text)]);
  const { title = "", recap = "" } = LESSON_TEXTS[name] ?? {};
  const headings = COURSE_SECTIONS.flatMap(([heading, ids]) => (ids.includes(name) ? heading : []));
  return {
    id: [name, ...story.rules],
    title: [story.title, lessonTitle(story), title],
    tag: story.tags,
    firstTag: story.tags.slice(0, 1),
    source: story.sources,
    invariant: invariants.flatMap((invariant) => [`invariant ${invariant.id}`, invariant.name]),
    section: [story.shelf, story.level ?? "", REAL_BUGS.includes(name) ? "Real bugs" : "", ...headings],
    summary: [story.hook, story.broken?.hook ?? "", recap],
    text: [...cards, ...rules.flatMap(({ id, rule, instead }) => [`rule ${id}`, `mutation ${id}`, rule, instead])],
  };
}

/**
 * @param {string} text
 * @returns {string[]} lower-case words, without possessives or the zero padding in codes such as M08
 */
function wordsOf(text) {
  const plain = text
    .normalize("NFKC")
    .toLowerCase()
    .replace(/['’]s\b/g, "")
    .replace(/\b([mi])0(?=\d)/g, "$1");
  return plain.match(/[\p{L}\p{N}]+/gu) ?? [];
}

/**
 * @param {string[]} words
 * @returns {Phrase[]} every short run of consecutive words
 */
function phrasesOf(words) {
  return words.flatMap((_, from) =>
    words.slice(from, from + PHRASE_WORDS_MAX).map((_word, extra) => ({ key: keyOf(words.slice(from, from + extra + 1)), from, to: from + extra + 1 })),
  );
}

/**
 * @param {string[]} words
 * @returns {string} the words joined and lightly stemmed: "clogged" matches "clogs", and "durable" "durability"
 */
function keyOf(words) {
  return words
    .join("")
    .replace(/is(?=ab|ation)/, "iz")
    .replace(/(?<=..)ie[sd]$/, "y")
    .replace(/(?<=.[^s])s$/, "")
    .replace(/bility$/, "ble")
    .replace(/(?<=....)enc[ey]$/, "ent")
    .replace(/(?<=...)(?:ing|ed|(?<=t)ion|e)$/, "")
    .replace(/([bgmnpt])\1$/, "$1");
}
