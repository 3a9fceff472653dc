/** Writes the Markdown of a story from the actions of a run, and the engine's What happened. */

import { marksAt } from "../story/card-marks.js";
import { mergeMarks } from "../story/marks.js";
import { subjectAt } from "../story/playback.js";
import { cardsOf, closingCard, coverOf, thinOut } from "./cards.js";
import { hashOf, statementsOf, withGenerated } from "./generated.js";
import { marksLine, marksLineFor } from "./marks-line.js";

/**
 * @import { WhatHappened } from "../types.js"
 * @import { Card } from "./cards.js"
 * @typedef {object} Sample a tick with actions, or with cards of the run's story
 * @property {number} tick by which its actions have completed
 * @property {{ action: string, words: string, tick: number }[]} actions
 * @property {{ title: string, body: string }[]} cards Markdown of the original story's cards at this tick
 * @typedef {object} Script
 * @property {{ tick: number, line: string, words: string }[]} actions tick: by which it has completed
 * @property {number | null} cutAt the last tick that it reproduces, if later actions would not fit in a URL
 * @typedef {object} Material
 * @property {string} settings URL keys
 * @property {Script["actions"]} actions
 * @property {Sample[]} samples for the original story's cards
 * @property {WhatHappened[]} answers about the whole run, and then about its other writes
 * @property {string[]} expectations an `expect-` action for each invariant that the run violates
 * @property {{ id: number, name: string }[]} groups
 * @property {string} keptHeader the Markdown header of the story that the run continues, or empty
 * @property {import("./generated.js").Generated} generated in that story
 */

/** The engine reads URLs of up to 16 KiB. The margin is for expectations, position and hash. */
const SCRIPT_BYTES_MAX = 15_400;
const ACTIONS_PER_LINE = 3;
/** The summary that earlier releases generated. It counts the actions, so it is untrue once there are more. */
const OLD_SUMMARY = /^[\d.]+ s of Viewstamped Replication, with \w+ actions?( and [\w, ]+ disabled)?\.$/m;

/** @param {string} text */
export const escapeMarkdown = (text) => text.replace(/[\p{Cc}\u2028\u2029]/gu, " ").replace(/[\\`*_[\]<>&~|${}]|#(?!\d)|%(?=%)/g, "\\$&");

/** @param {string} settings URL keys @param {Sample[]} samples @returns {Script} */
export function scriptOf(settings, samples) {
  const budget = SCRIPT_BYTES_MAX - settings.length;
  const withTicks = fittingScript(samples, budget, false);
  const script = withTicks.cutAt === null ? withTicks : fittingScript(samples, budget, true);
  if (script.cutAt !== null && script.actions.length === 0) {
    throw new Error("This run has too many actions in one tick to fit in a story.");
  }
  return script;
}

/** @param {Sample[]} samples @param {number} budget @param {boolean} isCompact use delays, which are shorter than ticks */
function fittingScript(samples, budget, isCompact) {
  /** @type {Script["actions"]} */
  const actions = [];
  let [previous, bytes] = [0, 0];
  for (const sample of samples) {
    const written = sample.actions.map(({ tick, action, words }) => {
      const line = `${isCompact ? `a${tick - previous}` : tick}.${action}`;
      previous = tick;
      bytes += line.length + 1;
      return { tick: sample.tick, line, words };
    });
    if (bytes > budget) return { actions, cutAt: (sample.actions[0]?.tick ?? sample.tick) - 1 };
    actions.push(...written);
  }
  return { actions, cutAt: null };
}

/** @param {Material} material @returns {string} Markdown */
export function composeStory({ settings, actions, samples, answers, expectations, groups, keptHeader, generated }) {
  const [run] = answers;
  const original = samples.flatMap(({ tick, cards }) => cards.map((card) => ({ ...card, tick })));
  const originalEnd = original.at(-1)?.tick ?? 0;
  const cards = thinOut(cardsOf(answers, actions).filter(({ tick }) => tick > originalEnd));
  const last = cards.at(-1);
  const lastTick = last?.tick ?? originalEnd;
  // A story does not stop at an action whose effect the run went on to show.
  const isOpen = lastTick === 0 || lastTick < (actions.at(-1)?.tick ?? 0) || (last?.isOptional && lastTick < run.until);
  const expectsLater = expectations.length > 0 && (!last || lastTick < run.until);
  if (isOpen || expectsLater) cards.push(closingCard(run));

  let shownGroup = "g0";
  const written = cards.map((card) => {
    const group = groups.find(({ id }) => id === card.group)?.name ?? shownGroup;
    const groupLine = group === shownGroup ? "" : `\n\nGroup: ${group}`;
    shownGroup = group;
    const { title, body } = markdownOfCard(card);
    return { tick: card.tick, title, body: body + groupLine };
  });
  // Even an expectation changes the run's hash, so they come just after its end.
  const expected = expectations.map((action) => ({ tick: run.until + 1, line: `${run.until + 1}.${action}` }));
  if (expected.length > 0) written[written.length - 1].tick = run.until + 1;
  const script = [...actions, ...expected];
  const sections = [...original, ...written].map((card, index, all) => {
    const previous = all[index - 1]?.tick ?? -1;
    const own = script.filter(({ tick }) => tick > previous && tick <= card.tick);
    return section(card, own);
  });

  const cover = coverOf(run);
  const header = keptHeader ? withCover(keptHeader, cover, generated) : newHeader(cover, settings);
  const statements = [...statementsOf(cover), ...cards.flatMap(generatedFor)];
  return withGenerated([header, ...sections].join("\n\n"), generated, run.until, statements);
}

/** @param {{ title: string, text: string }} cover @param {string} settings */
const newHeader = ({ title, text }, settings) => [`# ${escapeMarkdown(title)}`, escapeMarkdown(text), `Settings: \`${settings}\``].join("\n\n");

/**
 * A title that the author has left as it was generated follows the longer run.
 * @param {string} header
 * @param {{ title: string, text: string }} cover
 * @param {import("./generated.js").Generated} generated
 */
function withCover(header, cover, { hashes }) {
  const retitled = header.replace(/^# (.*)/, (line, title) => {
    return hashes.has(hashOf(title.replace(/\\(.)/g, "$1"))) ? `# ${escapeMarkdown(cover.title)}` : line;
  });
  return retitled.replace(OLD_SUMMARY, () => escapeMarkdown(cover.text));
}

/** @param {Card} card @returns {string[]} what the story's comment lists for it */
export const generatedFor = (card) => [...statementsOf(card), marksLineFor(card, card.followed)];

/** @param {Card} card @returns {Sample["cards"][number]} */
export function markdownOfCard(card) {
  const paragraphs = [card.text, marksLineFor(card, card.followed)].filter(Boolean);
  return { title: escapeMarkdown(card.title), body: paragraphs.map(escapeMarkdown).join("\n\n") };
}

/**
 * @param {Sample["cards"][number] & { tick: number }} card
 * @param {{ tick: number, line: string }[]} actions those since the previous card
 * @returns {string} Markdown
 */
export function section({ tick, title, body }, actions) {
  const wait = actions.at(-1)?.tick === tick ? "" : `Wait: tick ${tick}`;
  return [`## ${title}`, codeBlock(actions.map(({ line }) => line)), wait, body].filter(Boolean).join("\n\n");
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
