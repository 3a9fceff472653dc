/**
 * Ranked search over stories. Phrases are indexed with their words joined, so "split-brain", "Split Brain" and "splitbrain"
 * are one key, and a phrase scores on top of its separate words.
 */

import { byLevel, PATHS } from "./library.js";
import { SYNONYMS } from "./synonyms.js";

/** @typedef {import("../types.js").Telling} Telling */
/** @typedef {Pick<import("../types.js").Frame, "mutations" | "checks">} Catalog the engine's rules and invariants */
/** @typedef {{ key: string, from: number, to: number }} Phrase */

const PHRASE_WORDS_MAX = 4;
const QUERY_WORDS_MAX = 24;
const TYPO_LETTERS_MIN = 5;
const WEIGHT = { id: 20, title: 8, tag: 6, firstTag: 4, source: 4, invariant: 3, section: 2, summary: 2, text: 1 };
const SYNONYM_FACTOR = 0.9;
const GUESS_FACTOR = 0.5;
const STOP_WORDS = new Set(
  "a an and are about at by can do does for from happens how i if in is it of on or pr story stories the to vs what when why with".split(" "),
);

/** An index over a fixed list of stories. */
export class StorySearch {
  #stories;
  /** @type {Map<string, Map<Telling, number>>} phrase key → weight in each story */
  #index = new Map();
  /** @type {Map<string, string[]>} */
  #synonyms = new Map();
  /** @type {Set<string>} unstemmed words, for completing and correcting a query */
  #vocabulary = new Set();

  /**
   * @param {Telling[]} stories
   * @param {Catalog} catalog
   */
  constructor(stories, catalog) {
    this.#stories = stories;
    for (const story of stories) {
      for (const [weight, texts] of fieldsOf(story, catalog)) {
        const keys = texts.flatMap((text) => phrasesOf(this.#learn(text))).map(({ key }) => key);
        for (const key of new Set(keys)) {
          const weights = this.#index.get(key) ?? new Map();
          this.#index.set(key, weights.set(story, (weights.get(story) ?? 0) + weight));
        }
      }
    }
    for (const [term, queries] of Object.entries(SYNONYMS)) {
      for (const query of queries.split(",")) {
        const key = keyOf(this.#learn(query));
        this.#synonyms.set(key, [...(this.#synonyms.get(key) ?? []), keyOf(wordsOf(term))]);
      }
    }
  }

  /**
   * @param {string} query
   * @returns {{ stories: Telling[], isPartial: boolean }} best first; `isPartial` if none matches every word
   */
  find(query) {
    const words = wordsOf(query).slice(0, QUERY_WORDS_MAX);
    const required = words.flatMap((word, index) => (STOP_WORDS.has(word) ? [] : [index]));
    if (words.length > 0 && required.length === 0) return { stories: this.#stories, isPartial: false };
    const phrases = phrasesOf(words)
      .filter(({ from, to }) => required.some((index) => from <= index && index < to))
      .map((phrase) => ({ ...phrase, scores: this.#scores(phrase, words) }));
    const hits = this.#stories.map((story) => {
      const matched = phrases.filter(({ scores }) => scores.has(story));
      return {
        story,
        score: matched.reduce((sum, { scores, from, to }) => sum + (scores.get(story) ?? 0) * (to - from), 0),
        isComplete: required.every((index) => matched.some(({ from, to }) => from <= index && index < to)),
      };
    });
    const ranked = hits.filter(({ score }) => score > 0).sort((a, b) => b.score - a.score || byLevel(a.story, b.story));
    const complete = ranked.filter(({ isComplete }) => isComplete);
    const isPartial = complete.length === 0 && ranked.length > 0;
    return { stories: (isPartial ? ranked : complete).map(({ story }) => story), isPartial };
  }

  /** @param {string} text */
  #learn(text) {
    const words = wordsOf(text);
    for (const word of words) this.#vocabulary.add(word);
    return words;
  }

  /**
   * @param {Phrase} phrase
   * @param {string[]} words the whole query
   * @returns {Map<Telling, number>} each story's best match for the phrase or a synonym; rare phrases score higher
   */
  #scores({ key, from, to }, words) {
    const isKnown = this.#index.has(key) || this.#synonyms.has(key);
    const keys = isKnown ? [key] : this.#guesses(words[to - 1] ?? "").map((guess) => keyOf([...words.slice(from, to - 1), guess]));
    /** @type {Map<Telling, number>} */
    const best = new Map();
    for (const typed of keys) {
      for (const term of [typed, ...(this.#synonyms.get(typed) ?? [])]) {
        const factor = (isKnown ? 1 : GUESS_FACTOR) * (term === typed ? 1 : SYNONYM_FACTOR);
        for (const [story, weight] of this.#index.get(term) ?? []) best.set(story, Math.max(best.get(story) ?? 0, weight * factor));
      }
    }
    const rarity = Math.log(1 + this.#stories.length / best.size);
    return new Map([...best].map(([story, weight]) => [story, weight * rarity]));
  }

  /**
   * @param {string} word
   * @returns {string[]} known words that start with it, or else those one typo away
   */
  #guesses(word) {
    const known = [...this.#vocabulary];
    const completions = known.filter((other) => other.startsWith(word));
    if (completions.length > 0 || word.length < TYPO_LETTERS_MIN) return completions;
    return known.filter((other) => isOneEditApart(word, other));
  }
}

/**
 * @param {Telling} story
 * @param {Catalog} catalog
 * @returns {[number, string[]][]} the searchable texts, by weight
 */
function fieldsOf(story, { mutations, checks }) {
  const name = story.name ?? "";
  const rules = mutations.filter(({ id }) => story.rules.includes(id));
  const invariants = checks.filter(({ id }) => rules.some(({ oracles }) => oracles.includes(id)));
  const paths = PATHS.filter(({ ids }) => ids.includes(name));
  return [
    [WEIGHT.id, [name, ...story.rules]],
    [WEIGHT.title, [story.title]],
    [WEIGHT.tag, story.tags],
    [WEIGHT.firstTag, story.tags.slice(0, 1)],
    [WEIGHT.source, story.sources],
    [WEIGHT.invariant, invariants.flatMap((invariant) => [`invariant ${invariant.id}`, invariant.name])],
    [WEIGHT.section, [story.shelf, story.level ?? ""]],
    [WEIGHT.section, paths.map(({ title }) => title)],
    [WEIGHT.summary, [story.hook, story.broken?.hook ?? ""]],
    [WEIGHT.text, [...story.cards, ...(story.broken?.cards ?? [])].flatMap((card) => [card.title, card.text, ...card.answers.map(({ text }) => text)])],
    [WEIGHT.text, rules.flatMap(({ id, rule, instead }) => [`rule ${id}`, `mutation ${id}`, rule, instead])],
  ];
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

/**
 * @param {string} a
 * @param {string} b
 * @returns {boolean} whether one insertion, deletion, substitution or swap makes them equal
 */
function isOneEditApart(a, b) {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at += 1;
  const matchesAfter = (/** @type {number} */ skipA, /** @type {number} */ skipB) => a.slice(at + skipA) === b.slice(at + skipB);
  return matchesAfter(1, 1) || matchesAfter(1, 0) || matchesAfter(0, 1) || (a[at] === b[at + 1] && a[at + 1] === b[at] && matchesAfter(2, 2));
}
