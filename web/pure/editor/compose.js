/** Writes the Markdown of a story from the recorded samples of a run. */

import { valueIn } from "../link.js";
import { ruleOfKey, writtenKeys } from "../rule/written.js";
import { marksAt } from "../story/card-marks.js";
import { mergeMarks } from "../story/marks.js";
import { subjectAt } from "../story/playback.js";
import { captionOf, changesBetween } from "./captions.js";
import { marksLine, marksLineFor } from "./marks-line.js";

/**
 * @typedef {object} Sample a tick that may become a card
 * @property {number} tick
 * @property {{ action: string, words: string, tick: number }[]} actions
 * @property {string} expectation an `expect-` action that fixes the card's tick if there are no other actions
 * @property {import("./captions.js").Summary} summary
 * @property {{ title: string, body: string }[]} cards Markdown of the original story's cards at this tick
 */

const CARDS_MAX = 24;
/** The engine reads URLs of up to 16 KiB. The margin is for expectations, position and hash. */
const SCRIPT_BYTES_MAX = 15_400;
const ACTIONS_PER_LINE = 3;
const GENERATED_SUMMARY = /^[\d.]+ s of Viewstamped Replication, with \w+ actions?( and [\w, ]+ disabled)?\.$/m;

/** @param {string} text */
export const escapeMarkdown = (text) => text.replace(/[\p{Cc}\u2028\u2029]/gu, " ").replace(/[\\`*_[\]<>&~|${}]|#(?!\d)|%(?=%)/g, "\\$&");

/**
 * @param {string} settings URL keys
 * @param {Sample[]} recorded the recorded samples, starting at tick 0
 * @param {string} keptHeader the Markdown header of the story that the run continues, if any
 * @returns {{ markdown: string, end: number }} end: the last tick, which is earlier than recorded if the script would not fit a URL
 */
export function composeStory(settings, [start, ...recorded], keptHeader = "") {
  const budget = SCRIPT_BYTES_MAX - settings.length;
  const isCompact = fitting(recorded, budget, false).length < recorded.length;
  const samples = thinOut(start, fitting(recorded, budget, isCompact));
  if (samples.length === 0) throw new Error("This run has too many actions in one tick to fit in a story.");
  const write = actionWriter(isCompact);
  const cards = samples.flatMap((sample, index) => {
    const { tick, actions, expectation, summary } = sample;
    const { title, text } = captionOf(
      actions.map(({ words }) => words),
      (samples[index - 1] ?? start).summary,
      summary,
    );
    const isTimed = actions.at(-1)?.tick === tick || expectation === "";
    const script = [...actions, ...(isTimed ? [] : [{ tick, action: expectation }])].map(write);
    const body = [text, marksLineFor({ title, text }, summary)].filter(Boolean).map(escapeMarkdown).join("\n\n");
    const draft = { title: escapeMarkdown(title || `After ${tick / 100} s`), body };
    return (sample.cards.length > 0 ? sample.cards : [draft]).flatMap((card, place) => [`## ${card.title}`, place === 0 ? codeBlock(script) : "", card.body]);
  });
  const [title, summary, fields] = header(settings, start, samples);
  const blocks = [...(keptHeader ? [keptHeader.replace(GENERATED_SUMMARY, () => summary)] : [title, summary, fields]), ...cards];
  return { markdown: `${blocks.filter(Boolean).join("\n\n")}\n`, end: samples[samples.length - 1].tick };
}

/** @param {string} settings @param {Sample} start @param {Sample[]} samples */
function header(settings, start, samples) {
  const { summary, tick } = samples[samples.length - 1];
  const actions = samples.flatMap((sample) => sample.actions);
  const [outcome] = changesBetween(start.summary, summary);
  const title =
    outcome?.title ??
    (captionOf(
      actions.slice(0, 1).map(({ words }) => words),
      summary,
      summary,
    ).title ||
      "A cluster at work");
  const count = actions.length === 1 ? "one action" : `${actions.length || "no"} actions`;
  const written = Object.keys(writtenKeys(settings)).map((key) => ` It has a written ${ruleOfKey(key)} rule.`);
  const rules = valueIn(settings, "mutations")?.replaceAll("-", ", ");
  return [
    `# ${escapeMarkdown(title)}`,
    `${tick / 100} s of Viewstamped Replication, with ${count}${rules ? ` and ${rules} disabled` : ""}.${written.join("")}`,
    `Settings: \`${settings}\``,
  ];
}

/**
 * @param {boolean} isCompact use delays, which are shorter than ticks
 * @returns {(action: { tick: number, action: string }) => string} a formatter that must be called in script order
 */
function actionWriter(isCompact) {
  let previous = 0;
  return ({ tick, action }) => {
    const trigger = isCompact ? `a${tick - previous}` : tick;
    previous = tick;
    return `${trigger}.${action}`;
  };
}

/** @param {Sample[]} samples @param {number} budget @param {boolean} isCompact */
function fitting(samples, budget, isCompact) {
  const write = actionWriter(isCompact);
  let bytes = 0;
  return samples.filter(({ actions }) => {
    for (const action of actions) bytes += write(action).length + 1;
    return bytes <= budget;
  });
}

/**
 * Merges the least notable samples into their successors until the story is short enough to read.
 * @param {Sample} start
 * @param {Sample[]} samples
 * @returns {Sample[]}
 */
function thinOut(start, samples) {
  const weighted = samples.map((sample, index) => {
    const change = changesBetween((samples[index - 1] ?? start).summary, sample.summary)[0]?.weight ?? 0;
    return { ...sample, weight: sample.cards.length > 0 || change > 5 ? Number.MAX_SAFE_INTEGER : Math.max(change, sample.actions.length > 0 ? 20 : 0) };
  });
  while (weighted.length > CARDS_MAX) {
    // Weighting by the gap that a merge would leave spreads the cards over the run.
    const costs = weighted.slice(0, -1).map(({ weight }, index) => weight * (weighted[index + 1].tick - (weighted[index - 1]?.tick ?? 0)));
    const index = costs.indexOf(Math.min(...costs));
    const [{ actions }] = weighted.splice(index, 1);
    weighted[index].actions = [...actions, ...weighted[index].actions];
  }
  return weighted;
}

/** @param {string[]} script */
export function codeBlock(script) {
  const perLine = script.length > 6 ? ACTIONS_PER_LINE : 1;
  return script
    .map((action, index) => (index % perLine === 0 ? `\n    ${action}` : ` ${action}`))
    .join("")
    .slice(1);
}

/**
 * @param {import("../types.js").Telling} story
 * @returns {Sample["cards"]} the story's cards as Markdown, without their actions
 */
export function cardsAsMarkdown(story) {
  return story.cards.map(({ title, text, answers, invites = [] }, index) => {
    const write = (/** @type {string} */ plain) => markdownOf(story, index + 1, plain);
    const quiz = answers.map((answer) => `- [${answer.is_right ? "x" : " "}] ${write(answer.text)}`).join("\n");
    const links = invites.map((invite) => `[${write(invite.text)}](${invite.act})`);
    const marks = escapeMarkdown(marksLine(mergeMarks(subjectAt(story, index + 1), marksAt(story, index + 1))));
    const paragraphs = [...text.split("\n").map(write), quiz, ...links, marks];
    return { title: write(title), body: paragraphs.filter(Boolean).join("\n\n") };
  });
}

/**
 * @param {import("../types.js").Telling} story
 * @param {string} settings URL keys
 * @returns {string} its title, summary and fields, without those of a challenge
 */
export function headerAsMarkdown(story, settings) {
  const { title, hook, shelf, level, tags, rules, sources, language, terms } = story;
  const fields = [
    ["Topic", escapeMarkdown(shelf)],
    ["Level", level],
    ["Tags", escapeMarkdown(tags.join(", "))],
    ["Language", language?.tag],
    ["Terms", terms?.join(", ")],
    ["Settings", `\`${settings}\``],
    ["Rules", rules.join(", ")],
    ...sources.map((source) => ["Source", source]),
  ];
  const summary = hook.split("\n").map((paragraph) => markdownOf(story, 0, paragraph));
  return [`# ${markdownOf(story, 0, title)}`, ...summary, ...fields.map(([name, value]) => value && `${name}: ${value}`)].filter(Boolean).join("\n\n");
}

/** @param {import("../types.js").Telling} story @param {number} index the card's index; 0 is the cover @param {string} plain one of its texts */
function markdownOf({ formatted = [] }, index, plain) {
  const found = formatted.find(({ card, spans }) => card === index && spans.map((span) => span.text).join("") === plain);
  return found ? found.spans.map(spanMarkdown).join("") : escapeMarkdown(plain);
}

/** @param {import("../types.js").Span} span */
function spanMarkdown({ text, styles, url }) {
  const marks = { em: "*", strong: "**", del: "~~", code: "" };
  const inner = styles.includes("code") && !text.includes("`") ? `\`${text}\`` : escapeMarkdown(text);
  const styled = styles.reduce((all, style) => all.replace(/\S(.*\S)?/, `${marks[style]}$&${marks[style]}`), inner);
  return url ? `[${styled}](<${url}>)` : styled;
}
