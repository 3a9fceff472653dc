/** What a challenge puts on the card: its task, budget, hints and verdict. The author's text is never treated as HTML. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { solutionUrl } from "../../browser/solution-url.js";
import { writeState } from "../../pure/data.js";
import { counted } from "../../pure/format.js";
import { actsUpTo, mergeLink, tickOf } from "../../pure/link.js";
import { progressAt, ticksToVerdict } from "../../pure/story/challenge.js";
import { exceededLimit, limitsAt } from "../../pure/story/challenge-limits.js";
import { CHALLENGES } from "../../pure/story/course.js";
import { languageOf } from "../../pure/story/language.js";
import { withSource } from "../../pure/story/url.js";
import { branchOf } from "../../state/store.js";
import { CardSource, paragraphs, spacer, withMain } from "./card-source.js";
import { proseOf } from "./prose.js";
import { sourceLinks } from "./sources.js";
import { termsLine, termsRoom } from "./terms.js";
import { UrlCopier } from "./url-copier.js";

/** @import { Challenge, Ruling } from "../../pure/story/challenge.js" */
/** @import { Telling } from "../../pure/types.js" */
/** @import { CardButton, CardContent } from "./card-source.js" */

const SKIP_TICKS = 500;
const NOT_REACHED = "Goal not reached yet.";
const PAUSED = `${NOT_REACHED} Play or skip to let time pass.`;

/** The number of the hint on show, by title. It outlives the card, which another screen removes. @type {Map<string, number>} */
const shownHints = new Map();

export class ChallengeContent extends CardSource {
  #copier = new UrlCopier(this.card);
  /** @type {Ruling | null} */
  #announced = null;

  /** @override */
  watched() {
    return [this.#acts.length, this.#write, this.#terms.join(), ...Object.values(this.#progress)];
  }

  get #terms() {
    const story = branchOf(this.state)?.telling;
    return story?.challenge ? termsOf(story, this.state.story.ruling, this.state.run.shown) : [];
  }

  get #exceeded() {
    const story = branchOf(this.state)?.telling;
    const { ruling, isJudging } = this.state.story;
    return story?.challenge && !isJudging ? exceededLimit(story, ruling, this.state.run.shown) : null;
  }

  get #progress() {
    const { ruling, isJudging } = this.state.story;
    const { shown } = this.state.run;
    const progress = progressAt(ruling, shown);
    return isJudging ? { ...progress, verdict: null } : progress;
  }

  /** The state of the user's last message. */
  get #write() {
    const write = this.state.run.frame?.data.writes.findLast(({ by, text }) => by === "person" && text !== null);
    return write ? `“${write.text}”: ${writeState(write)}.` : "";
  }

  get #acts() {
    return actsUpTo(branchOf(this.state)?.acts ?? [], this.state.run.shown.tick);
  }

  /** @override @param {Telling} story @returns {CardContent} */
  content(story) {
    const { verdict } = this.#progress;
    const prose = (/** @type {string} */ text) => {
      return paragraphs(text, story.formatted ?? [], new Set(), languageOf(text, story.language));
    };
    const sources = story.sources.length > 0 ? html`<p class="sources">Source: ${sourceLinks(story.sources)}</p>` : nothing;
    const detail = verdict ? story.title : story.level;
    const common = {
      head: html`<span>Challenge${detail ? ` · ${detail}` : ""}</span>`,
      headline: verdict ? html`<span class=${verdict.outcome}>${headlineOf(verdict)}</span>` : inLanguage(story, story.title),
      text: verdict ? html`<p><b>${verdict.reason}</b></p>` : prose(taskOf(story)),
      spacers: spacers(story),
    };
    if (verdict?.outcome === "solved") {
      const body = html`${valuesOf(story, "explanation").map(prose)}${this.#copier.field("Solution URL")}${sources}`;
      return { ...common, body, buttons: this.#solvedButtons(story) };
    }
    const body = html`${termsLine(this.#terms)}${sources}${this.#status()}${hintOf(story)}`;
    return { ...common, body, buttons: this.#buttons(story) };
  }

  /** @override */
  updated() {
    const { verdict } = this.#progress;
    if (verdict === this.#announced) return;
    this.#announced = verdict;
    this.#copier.clear();
    this.scrollTo("start");
    if (verdict) this.app.store.notices.say(`${headlineOf(verdict)} ${verdict.reason}`);
  }

  #status() {
    const { verdict, heldSeconds } = this.#progress;
    const exceeded = this.#exceeded;
    if (exceeded) return html`<p class="detail">${verdict ? "" : `${exceeded.title}. `}${exceeded.advice}</p>`;
    if (verdict || heldSeconds > 0 || this.#acts.length === 0) return nothing;
    return html`<p class="detail"><b><bdi>${this.#write}</bdi></b> ${this.state.playback.isPlaying ? NOT_REACHED : PAUSED}</p>`;
  }

  /** @param {Telling} story @returns {CardButton[]} */
  #buttons(story) {
    const last = this.#acts.at(-1);
    const undo = () => this.#open(this.#linkAt(story, tickOf(last ?? "1") - 1));
    return [
      { label: "Skip 5 s", hint: "Let five simulated seconds pass", isOff: this.state.story.isJudging, work: () => this.#skip() },
      ...(valuesOf(story, "hint").length > 0 ? [{ label: "Hint", work: () => this.#showNextHint(story) }] : []),
      { label: "Undo", hint: "Take back your last action", isOff: !last, work: undo },
      { ...this.#retry(story), isMain: this.#progress.verdict !== null },
    ];
  }

  /** @param {Telling} story */
  #solvedButtons(story) {
    const next = story.challenge?.next;
    const onward = next
      ? { label: "Next challenge", hint: next.title, work: () => this.#open(`challenge=${next.name}`) }
      : { label: "More challenges", work: () => this.app.store.route.showView("challenges") };
    const url = solutionUrl(this.state) ?? "";
    const copy = { label: "Copy solution URL", work: () => this.#copier.copy(url, "Solution URL copied.") };
    /** @type {CardButton[]} */
    const leading = next ? [onward, copy] : [copy, onward];
    const toCourse = { label: "Back to the course", work: () => this.app.course.show() };
    if (CHALLENGES.includes(story.name ?? "")) leading.unshift(toCourse);
    return withMain([...(isEmbed ? [copy] : leading), this.#retry(story)]);
  }

  /** @param {Telling} story */
  #retry(story) {
    return { label: "Try again", work: () => this.#open(withSource(story.link, story)) };
  }

  /** The first hint follows the last. @param {Telling} story */
  async #showNextHint(story) {
    const hints = valuesOf(story, "hint");
    const index = (shownHints.get(story.title) ?? 0) % hints.length;
    shownHints.set(story.title, index + 1);
    this.app.store.notices.say(hints[index]);
    this.card.requestUpdate();
    await this.card.updateComplete;
    this.scrollTo("end");
  }

  /** @param {Telling} story @param {number} tick @returns {string} this attempt, cut off after that tick */
  #linkAt(story, tick) {
    const act = actsUpTo(this.#acts, tick).join("_") || null;
    return withSource(mergeLink(branchOf(this.state)?.cluster ?? story.link, { act, at: tick }), story);
  }

  /** @param {string} link */
  #open(link) {
    return this.app.commands.open(link, { isCalm: true, isGiven: true });
  }

  #skip() {
    return this.app.commands.send("step", async ({ store, story, moves, wait }) => {
      await wait(story.judged);
      const { shown } = this.state.run;
      const { isPlaying } = this.state.playback;
      const left = ticksToVerdict(this.state.story.ruling, shown.tick);
      await moves.seek({ tick: shown.tick + Math.min(SKIP_TICKS, left), step: 0 });
      if (isPlaying && left > SKIP_TICKS) store.playback.play();
    });
  }
}

/** @param {Telling} story @param {string} field */
export function valuesOf(story, field) {
  return (story.challenge_fields ?? []).filter(({ name }) => name === field).map(({ value }) => value);
}

/** @param {Telling} story */
function taskOf({ hook, cards }) {
  return [hook, ...cards.map(({ text }) => text)].filter(Boolean).join("\n");
}

/** @param {Telling} story @param {Ruling | null} ruling @param {import("../../pure/link.js").Position} shown */
function termsOf(story, ruling, shown) {
  const { named_goal, tools, budget } = /** @type {Challenge} */ (story.challenge);
  const used = ["Used:", counted(progressAt(ruling, shown).used, budget.unit)];
  return [
    ["Goal:", named_goal],
    ["Tools:", tools.map((tool) => (tool === "one-way" ? "one-way cut" : tool)).join(", ")],
    ...(budget.max === null ? [used] : []),
    ...limitsAt(story, ruling, shown),
  ];
}

/** @param {Telling} story */
function hintOf(story) {
  const [hints, number] = [valuesOf(story, "hint"), shownHints.get(story.title) ?? 0];
  const label = html`<b>Hint ${number} of ${hints.length}.</b> `;
  const explained = new Set();
  const lines = hints[number - 1]?.split("\n") ?? [];
  return lines.map((line, index) => html`<p class="detail">${index === 0 ? label : nothing}${inLanguage(story, line, explained)}</p>`);
}

/** @param {Telling} story @param {string} text its own, among English labels @param {Set<string> | null} explained */
function inLanguage(story, text, explained = null) {
  const { lang, dir } = languageOf(text, story.language);
  return html`<bdi lang=${lang} dir=${dir}>${proseOf(text, story.formatted ?? [], explained)}</bdi>`;
}

/** Room for the task with each of its hints, and for the explanation. @param {Telling} story */
function spacers(story) {
  const terms = termsRoom(termsOf(story, null, { tick: 0, step: 0 }));
  const sources = story.sources.length > 0 ? html`<p class="sources" data-text="Source"></p>` : nothing;
  const details = html`${terms}${sources}<p class="detail" data-text=${PAUSED}></p>`;
  const hints = valuesOf(story, "hint").map((hint) => html`<p class="detail" data-text="Hint 0 of 0. ${hint}"></p>`);
  const playing = [nothing, ...hints].map((hint) => spacer(story.title, taskOf(story), [details, hint]));
  return [...playing, spacer("Solved.", [NOT_REACHED, ...valuesOf(story, "explanation")].join("\n"), sources)];
}

/** @param {Ruling} ruling */
function headlineOf({ outcome }) {
  if (outcome === "solved") return "Solved.";
  return outcome === "invalid-challenge" ? "Invalid challenge." : "Not solved.";
}
