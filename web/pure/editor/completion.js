/** Chooses the completions for a position in a story, from the engine's vocabulary. */

import { REPLICAS_MAX } from "../stage/tools.js";

/** @typedef {import("../types.js").Term} Term */
/** @typedef {import("../types.js").Vocabulary & { invariants: Term[] }} Vocabulary */
/** @typedef {{ typed: string, options: Term[], isFinal?: boolean }} Completions typed: the text before the cursor that an option replaces;
 *   isFinal: the options are already filtered and in order */

const TRIGGERS = [
  { label: "when-", detail: "trigger: as soon as a condition holds" },
  { label: "a10.", detail: "trigger: 10 ticks after the previous action" },
];

/** The directives allowed in a card, and in the text above the first card. */
const CUES = [
  { label: "Show", detail: "logs, a view change or disks, and a range of ops" },
  { label: "Follow", detail: "open the history of an op or a violation" },
  { label: "Wait", detail: "delay the card until a condition, a tick or a delay" },
  { label: "Outcome", detail: "below a card with Wait: reader, show this card while these conditions hold" },
  { label: "Speed", detail: "the playback speed from this card on: 0.5x or auto" },
  { label: "Pause", detail: "no: keep playing under this card; yes: stop at this outcome" },
  { label: "Group", detail: "the consensus group to show: meta or g1" },
  { label: "Subject", detail: "what the picture is about: R2, ops 7 to 8, DoViewChange" },
  { label: "Marks", detail: "what the picture shows, whatever the card's words: R0, “hi”, acks, quorum" },
  { label: "Input", detail: "a value that the reader changes: seed, or heartbeat-wait, 1 s to 5 s" },
  { label: "Button", detail: "the label of Next, in quotation marks: “Crash R0”" },
  { label: "Fuzz", detail: "fuzz without a rule: M06, then optionally shrink, steps or fixed" },
  { label: "Decider", detail: "the replica that the reader decides for: R2" },
  { label: "Write", detail: "the rule that the reader writes and checks at this card: log" },
];

const NO_MARKS = { label: "none", detail: "the picture has no marks" };
const LANGUAGES = Object.entries({
  ar: "Arabic",
  de: "German",
  en: "English",
  es: "Spanish",
  fr: "French",
  ja: "Japanese",
  pt: "Portuguese",
  ru: "Russian",
  zh: "Chinese",
}).map(([label, detail]) => ({ label, detail }));
const DECIDERS = Array.from({ length: REPLICAS_MAX }, (_, id) => ({ label: `R${id}`, detail: "" }));

/** @type {(Term & { label: import("../types.js").RuleName })[]} */
const WRITABLE_RULES = [
  { label: "commit", detail: "when the primary commits an op" },
  { label: "new-request", detail: "when a request is new" },
  { label: "log", detail: "which log a new primary takes" },
];

const READER = { label: "reader", detail: "wait for the reader to act; the cards below have Outcome: lines" };

const BEFORE = { label: "before ", detail: "stop one tick before a condition holds" };
const IF_CHOSEN = { label: "If chosen: ", detail: "the actions and cards of an answer; add its first words" };

const TABLES = [
  { label: "logs", detail: "the logs, even during a view change" },
  { label: "view change", detail: "the latest view change; add a number for an earlier view" },
  { label: "disk", detail: "every WAL, superblock and snapshot" },
  { label: "auto", detail: "the logs, or a view change while it lasts" },
  { label: "tasks", detail: "the subject's tasks, in the cluster's place: tasks, poll 2" },
  { label: "seed ", detail: "runs with their hashes, in the cluster's place: seed 7, this run" },
  { label: "cluster", detail: "the cluster alone" },
];

const RANGES = [
  { label: "op ", detail: "keep one op in view: op 9" },
  { label: "ops ", detail: "keep a range in view: ops 3 to 5" },
];

/** @param {Term[]} terms @param {string} typed */
const startingWith = (terms, typed) => terms.filter(({ label }) => label.toLowerCase().startsWith(typed.toLowerCase()));

/** @param {Term[]} terms @param {string} suffix */
const suffixed = (terms, suffix) => terms.map(({ label, detail }) => ({ label: label + suffix, detail }));

/**
 * @param {string} before the line up to the cursor
 * @param {"code" | "header" | "card"} place
 * @param {Vocabulary} vocabulary
 * @returns {Completions | null}
 */
export function completionsFor(before, place, vocabulary) {
  if (place === "code") return inAction(before.split(/[\s_]/).at(-1) ?? "", vocabulary);
  if (/^[a-z]*$/i.test(before)) {
    // Wait for a second letter, since many ordinary paragraphs start with the same letter as a directive.
    if (place === "card" && before.length === 1) return null;
    return { typed: before, options: suffixed(startingWith(place === "card" ? CUES : [...vocabulary.fields, ...CUES], before), ": ") };
  }
  const heading = /^#{2,} +(if.*)/i.exec(before)?.[1];
  if (heading) return { typed: heading, options: startingWith([IF_CHOSEN], heading), isFinal: true };
  const [, name, value = ""] = /^[-*_ ]*(\w+)[*_]*:[*_` ]*(.*)/.exec(before) ?? [];
  const field = name?.toLowerCase();
  if (field === "show" || field === "follow") return inCue(field, value, vocabulary);
  // A line with more words may be ordinary prose, where Enter must not insert a completion.
  if (field === "wait" && /^[\w-]*$/.test(value) && !/^\d/.test(value)) return inCondition(value, vocabulary, [READER, BEFORE]);
  const event = /^(?:\d+ ?\w+ )?before ([\w-]*)$/.exec(value)?.[1];
  if (field === "wait" && event !== undefined) return inCondition(event, vocabulary, []);
  if (field === "subject") return inList(value, [...RANGES, ...vocabulary.messages]);
  if (field === "marks" && !/\{\w*$/.test(value)) {
    return inList(value, [...vocabulary.marks, NO_MARKS, ...RANGES, ...vocabulary.messages]);
  }
  if (field === "write" && /^[\w-]*$/.test(value)) return inList(value, WRITABLE_RULES);
  if (field === "decider") return inList(value, DECIDERS);
  if (field === "outcome" && /^([\w.-]+, *)*[\w-]*$/.test(value)) return inCondition(value.split(/, */).at(-1) ?? "", vocabulary, vocabulary.outcomes);
  const placeholder = /\{(\w*)$/.exec(before)?.[1];
  if (place === "card" && placeholder !== undefined) return { typed: placeholder, options: suffixed(vocabulary.placeholders, "}") };
  if (place === "card") return null;
  const typed = before.split(/[^\w.-]/).at(-1) ?? "";
  switch (field) {
    case "settings": {
      const key = /([\w-]+)=[\w.-]*$/.exec(before)?.[1];
      if (key === "mutations") return lastOf(typed, vocabulary.rules);
      if (key === undefined) return { typed, options: suffixed(vocabulary.settings, "=") };
      return { typed, options: vocabulary.settings.find(({ label }) => label === key)?.values.map((label) => ({ label, detail: "" })) ?? [] };
    }
    case "rules":
      return { typed, options: vocabulary.rules };
    case "language":
      return inList(value, LANGUAGES);
    case "terms":
      return inList(value, vocabulary.story_terms);
    case "level":
      return { typed, options: vocabulary.levels };
    case "tools":
      return { typed, options: vocabulary.tools };
    case "goal":
      return inCondition(typed, vocabulary, vocabulary.goals);
    default:
      return null;
  }
}

/**
 * Completes a `Show:` or `Follow:` value. It matches only from the start, because any other line is ordinary prose.
 * @param {"show" | "follow"} cue
 * @param {string} value
 * @param {Vocabulary} vocabulary
 * @returns {Completions}
 */
function inCue(cue, value, { invariants }) {
  if (cue === "follow")
    return { typed: value, options: startingWith([{ label: "op ", detail: "the history of one op: op 9" }, ...invariants], value), isFinal: true };
  const range = /^(?:logs?|disks?|auto|view.change(?: \d+)?)[, ]+(.*)/i.exec(value)?.[1];
  return { typed: range ?? value, options: startingWith(range === undefined ? [...TABLES, ...RANGES] : RANGES, range ?? value), isFinal: true };
}

/** @param {string} list separated by commas @param {Term[]} terms @returns {Completions} for its last item */
function inList(list, terms) {
  const typed = list.split(/[,،，、] */).at(-1) ?? "";
  return { typed, options: startingWith(terms, typed), isFinal: true };
}

/** @param {string} action @param {Vocabulary} vocabulary @returns {Completions} */
function inAction(action, vocabulary) {
  const { verbs, settings, rules, messages } = vocabulary;
  const verb = action.replace(/^(a?\d+|when-[^.]+(\.(meta|g\d+))?)\./, "");
  const condition = /^(?:when|expect|never)-([^.]*)$/.exec(verb);
  if (condition) return inCondition(condition[1], vocabulary, []);
  const [name, ...words] = verb.split(".");
  if (name === "set" && words.length === 1)
    return {
      typed: words[0],
      options: suffixed(
        settings.filter(({ live }) => live),
        ".",
      ),
    };
  if ((name === "mutate" || name === "disable-rule") && words.length === 1) return { typed: words[0], options: rules };
  if ((name === "filter" || name === "hold") && words.length === 2) return lastOf(words[1], messages);
  // Once the author types arguments or a tick, Enter must not replace them with an example.
  if (words.some(Boolean) || /^a?\d/.test(verb)) return { typed: verb, options: [] };
  return { typed: verb, options: verb === action ? [...TRIGGERS, ...verbs] : verbs };
}

/**
 * The suggested conditions name the replica that the author has typed.
 * @param {string} text
 * @param {Vocabulary} vocabulary
 * @param {Term[]} goals
 * @returns {Completions}
 */
function inCondition(text, { conditions, conditions_by_replica }, goals) {
  const typed = text.replace(/^not-/, "");
  return { typed, options: [...goals, ...(conditions_by_replica[Number(/^r(\d)/.exec(typed)?.[1])] ?? conditions)] };
}

/** @param {string} list joined by hyphens @param {Term[]} options @returns {Completions} */
function lastOf(list, options) {
  return { typed: list.slice(list.lastIndexOf("-") + 1), options };
}
