/**
 * Finds generated captions that no longer match the run. They are recognised by their wording, so this also works for files and
 * share URLs. The author's own sentences are not checked.
 */

import { capitalised } from "../format.js";
import { marksAt } from "../story/card-marks.js";
import { countWords, markedAt } from "../story/playback.js";
import { captionOf, changesBetween, pendingWrites, WORDS_MAX } from "./captions.js";
import { escapeMarkdown } from "./compose.js";
import { marksLine, marksLineFor } from "./marks-line.js";

/** @typedef {import("./captions.js").Summary} Summary */
/**
 * @typedef {{ summary: Summary, actions: string[] | null }} Observation
 *   the state at a card, and the descriptions of its actions (null if unknown)
 */
/**
 * @typedef {object} StaleCaption
 * @property {number} line the line of the card's heading
 * @property {string} title the title if it is stale, otherwise empty
 * @property {string[]} sentences the stale ones
 * @property {{ title: string, text: string }} fresh the regenerated caption
 * @property {[stale: string, fresh: string]} [marks] its `Marks:` line, if that was generated too
 */

/**
 * Patterns for the sentences that the page generates. # is a number, and LIST a list of replicas or clients.
 */
const STATE_WORDING = [
  "Invariant \\w#\\w? is violated",
  "An acknowledged write is lost",
  "C#’s .+ was acknowledged, but the log went on without it",
  "(The write|“.*”) is acknowledged",
  "C# has the reply: its write is op #",
  "The read returns",
  "C# read (“.*”|(#|no) messages)",
  "View change: R# takes over",
  "A quorum of replicas compared logs, and R# started view #",
  "R# (rejoins|crashes|is killed|is now a backup in view #)",
  "The quorum is lost",
  "(One write is waiting for its reply|# writes are waiting for replies)",
  "The log is committed up to op #",
  "The replicas are starting",
  "# packets? (is|are) queued on clogged links",
];
/**
 * Phrases that earlier releases generated and stored drafts may contain, each with a test of whether it is still true.
 * @type {[string, (summary: Summary) => boolean][]}
 */
const EARLIER_WORDING = [
  ["LIST (is|are) cut off( from the primary)?", ({ hasBlockedLink }) => hasBlockedLink],
  ["No quorum: a (commit|view change) needs # of # connected, and the largest group has #", ({ phase }) => phase === "no-quorum"],
  // These gave a reason that nothing had checked, so they are always offered for a refresh.
  ["R# needs no quorum to commit, because (rule M# is disabled|of the written commit rule)", () => false],
  ["(The timeout|Expected stall:) [a-z-]+=# is too short for a round trip of # seconds?", () => false],
  ["Clients are evicting each other: C# lost its session, because the table holds only #", () => false],
  ...[
    "R# is starting view #",
    "View change to view #: R# has # of the # logs it needs",
    "View # cannot start without R#; (it times out in # s|voting for view #)",
    "R#’s heartbeats arrive, but too few acks return(; R# abdicates in # s)?",
    "The backups (get no heartbeat and time out in # s|timed out and are voting for view #)",
  ].map((wording) => /** @type {[string, (summary: Summary) => boolean]} */ ([wording, ({ phase }) => phase === "view-change"])),
];
/** @param {string[]} wordings */
const patternOf = (wordings) => new RegExp(`^(${wordings.join("|").replaceAll("LIST", "([RC]#(,? (and )?[RC]#)*|# replicas)")})\\.?$`);
const STATE = patternOf([...STATE_WORDING, ...EARLIER_WORDING.map(([wording]) => wording)]);
const COMMON_ACTION = /^((Crash|Restart|Pause|Resume) R#|Kill R#'s process|Partition R#.* from .*#|Heal the network|C# sends “.*”)$/;

/** @param {string} text */
const shapeOf = (text) => text.replace(/\d+(\.\d+| of configuration \d+)?/g, "#");
/** @param {string} text */
const sentencesOf = (text) =>
  text
    .replace(/\s+/g, " ")
    .trim()
    .split(/(?<=[.?!]) (?![^“]*”)/)
    .filter(Boolean);

/** @param {string} text @returns {string} the sentence without its names, numbers, settings, alternatives and plurals */
const stemOf = (text) =>
  shapeOf(text)
    .replace(/# (replica|member)s?|[RC]#(,? (and )?[RC]#)*/g, "LIST")
    .replace(/[a-z-]+=|\.$|\b(is|are)\b|s\b/g, "")
    .replace(/ or [a-z ]+$/, "");

/**
 * @param {string[]} examples of the sentences of the engine's diagnosis
 * @returns {(text: string) => boolean} whether a sentence has the wording of a generated statement about the cluster
 */
export function recognizerOf(examples) {
  const stems = new Set(examples.flatMap(sentencesOf).map(stemOf));
  return (text) => stems.has(stemOf(text)) || STATE.test(shapeOf(text));
}

/** @param {string} text @param {Summary} summary */
const fitsEarlierWording = (text, summary) => EARLIER_WORDING.some(([wording, fits]) => fits(summary) && patternOf([wording]).test(shapeOf(text)));

/**
 * Ignores the previous card, so that adding or deleting a card does not make its neighbour stale.
 * @param {Summary} summary
 * @returns {Set<string>} every statement that could be generated for this state
 */
function trueStatements(summary) {
  const texts = [
    ...summary.changes.flatMap(({ title, text }) => [title, text]),
    summary.narration,
    pendingWrites(summary),
    `The log is committed up to op ${summary.commit}.`,
  ];
  const { phase, primary, viewName: name } = summary;
  if (phase === "available") texts.push(`R${primary} still has a quorum in view ${name}. R${primary} is the primary of view ${name} and has a quorum.`);
  return new Set(texts.flatMap(sentencesOf));
}

/**
 * @param {import("../types.js").Telling} story
 * @param {Observation[]} observed the state at tick 0, then at each card
 * @param {string[]} examples of the sentences of the engine's diagnosis
 * @returns {StaleCaption[]}
 */
export function findStaleCaptions(story, observed, examples) {
  const { title, cards, words } = story;
  const isGenerated = recognizerOf(examples);
  const truths = observed.map(({ summary }) => trueStatements(summary));
  const stale = cards.flatMap((card, index) => {
    const { summary, actions } = observed[index + 1];
    const done = actions?.map((action) => capitalised(action.replace(/\s+/g, " ")));
    const isWrongAction = (/** @type {string} */ text) =>
      done !== undefined && !done.includes(text) && (COMMON_ACTION.test(shapeOf(text)) || done.some((action) => shapeOf(action) === shapeOf(text)));
    const isWrong = (/** @type {string} */ text) =>
      isGenerated(text)
        ? !truths[index + 1].has(text) && !fitsEarlierWording(text, summary)
        : /^Then: (.*)\.$/.exec(text)?.[1].split("; ").map(capitalised).some(isWrongAction);
    const isTitleStale = isWrong(card.title) || isWrongAction(card.title.replace(/, and \d+ more actions?$/, ""));
    const all = sentencesOf(card.text);
    const sentences = all.filter(isWrong);
    if (!isTitleStale && sentences.length === 0) return [];
    const fresh = captionOf(actions ?? [], observed[index].summary, summary);
    const kept = all.filter((sentence) => !sentences.includes(sentence));
    const added = sentencesOf(fresh.text).filter((sentence) => !all.includes(sentence));
    while (added.length > 0 && countWords([...kept, ...added].join(" ")) > WORDS_MAX) added.pop();
    const text = added.join(" ");
    const refreshed = { title: isTitleStale ? fresh.title : card.title, text: [...kept, ...added].join(" ") };
    const generated = marksLineFor(card, summary);
    const isGeneratedLine = markedAt(story, index + 1).marks && marksLine(marksAt(story, index + 1)) === generated;
    /** @type {Pick<StaleCaption, "marks">} */
    const marks = isGeneratedLine ? { marks: [generated, marksLineFor(refreshed, summary)] } : {};
    const found = { line: card.line ?? 1, title: isTitleStale ? card.title : "", sentences };
    return [{ ...found, fresh: { title: fresh.title || "Later", text }, ...marks }];
  });
  if (!isGenerated(title) || truths.some((truth) => truth.has(title))) return stale;
  const outcome = changesBetween(observed[0].summary, observed[observed.length - 1].summary)[0]?.title ?? "A cluster at work";
  const line = words.split("\n").findIndex((text) => text.includes(escapeMarkdown(title))) + 1 || 1;
  return [{ line, title, sentences: [], fresh: { title: outcome, text: "" } }, ...stale];
}

/**
 * @param {string} markdown
 * @param {StaleCaption[]} stale in line order
 * @returns {string} the Markdown with only the stale titles and sentences replaced
 */
export function refreshCaptions(markdown, stale) {
  /** @param {string} text @param {string} plain @param {string} replacement */
  const replace = (text, plain, replacement) => {
    const pattern = plain.replace(/[!-/:-@[-`{-~]/g, (mark) => `\\\\?\\${mark}`).replaceAll(" ", "\\s+");
    return text.replace(new RegExp(`${pattern}${replacement ? "" : " ?"}`), () => escapeMarkdown(replacement));
  };
  return stale.reduceRight((text, { line, title, sentences, fresh, marks }) => {
    const lines = text.split("\n");
    const heading = title ? replace(lines[line - 1], title, fresh.title) : lines[line - 1];
    const body = sentences.reduce((rest, sentence, index) => replace(rest, sentence, index === 0 ? fresh.text : ""), lines.slice(line).join("\n"));
    return [...lines.slice(0, line - 1), heading, marks ? replace(body, ...marks) : body].join("\n");
  }, markdown);
}
