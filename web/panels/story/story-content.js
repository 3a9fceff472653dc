/** What a story puts on the card: its text, quiz and navigation buttons. The text is untrusted, so it is never rendered as HTML. */

import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { isEmbed } from "../../browser/host.js";
import { valueIn } from "../../pure/link.js";
import { isStoryText } from "../../pure/story/card-marks.js";
import { isAtEnd } from "../../pure/story/course.js";
import { languageOf } from "../../pure/story/language.js";
import { OPENING_ID, plantedBugOf } from "../../pure/story/library.js";
import { isPrediction, isWalkthrough, questionAt } from "../../pure/story/outcomes.js";
import { cardInMotion, cardsOf, decisionAt, markedAt, narratingCard } from "../../pure/story/playback.js";
import { parseSources } from "../../pure/story/sources.js";
import { branchOf, cardFuzz } from "../../state/store.js";
import { cardExercise } from "../../state/story/exercise.js";
import { explain } from "../controls/term.js";
import { InputControl, inputRoom } from "./card-input.js";
import { CardSource, paragraphs, spacer, withMain } from "./card-source.js";
import { invitedButtons } from "./invites.js";
import { isLesson, kicker, lessonExits, placeButtons, slowerStartOffer } from "./lesson.js";
import { proseOf } from "./prose.js";
import { hasUnseenEnding } from "./seen-endings.js";
import { sourceLinks } from "./sources.js";

/** @import { StoryAnswer, Telling } from "../../pure/types.js" */
/** @import { Caption, CaptionStep, Told } from "../../state/slices/story.js" */
/** @import { CardButton, CardContent, Formatted } from "./card-source.js" */

export class StoryContent extends CardSource {
  /** The answers last scrolled into view. @type {Told["answers"] | undefined} */
  #answers;
  #input = new InputControl(this.card);

  /** @override */
  watched() {
    return [this.state.run.beside, this.#awaitsRule, this.#failure];
  }

  /** @returns {"sought" | "none" | null} null unless the next card would shrink a failure that the search lacks */
  get #failure() {
    const { story, jobs } = this.state;
    const number = story.caption?.told.number ?? 0;
    const [own, next] = [number, number + 1].map((card) => markedAt(branchOf(this.state)?.telling, card).fuzz);
    const isNeeded = own && ["shrink", "steps"].includes(next?.stage ?? "");
    if (!isNeeded || jobs.plantedSweep?.found.length) return null;
    // The search starts when it is shown, which another view, or an embed's choice of views, can prevent.
    const isStarting = !isEmbed && Boolean(cardFuzz(this.state));
    return (jobs.plantedSweep?.isRunning ?? isStarting) ? "sought" : "none";
  }

  /** The first lesson's card has room for three controls, so the offer takes the place of Try again. */
  get #offersSlowerStart() {
    const { caption } = this.state.story;
    const isOpening = !isEmbed && branchOf(this.state)?.telling?.name === OPENING_ID;
    return Boolean(isOpening && caption?.told.hasSurvived && isAtEnd(caption));
  }

  /** Whether the card asks for a rule, and none has passed yet. Its editor then has the main button. */
  get #awaitsRule() {
    const exercise = cardExercise(this.state);
    return exercise !== null && this.state.jobs.ruleChecks.get(exercise.id)?.outcome?.kind !== "passed";
  }

  /** @override @param {Telling} story @param {Caption} caption @returns {CardContent} */
  content(story, caption) {
    const { told, step } = caption;
    const narrating = narratingCard(caption, story);
    const formatted = told.outcome?.formatted ?? story.formatted?.filter(({ card }) => card === narrating) ?? [];
    // Each glossary term is a button, and the first screen has no room for more.
    const seen = story.name === OPENING_ID ? null : new Set();
    const buttons = this.#buttons(step, told);
    const choices = buttons.filter(({ kind }) => kind === "choice");
    const isWaiting = choices.length > 0 || buttons[0]?.isGuarded;
    const awaited = this.#failure ? "No failure yet." : "Choose an answer above.";
    const moving = cardInMotion(caption, story);
    const { title, text } = moving ?? caption;
    // A decision has its answers in its own panel.
    const isQuiz = decisionAt(story, told.number) !== told.number;
    const verdict = told.verdict ? html`<strong>${told.verdict}</strong>` : nothing;
    return {
      head: head(story, caption, narrating),
      headline: title && proseOf(title, formatted, null),
      isInMotion: Boolean(moving),
      language: isStoryText(caption) ? languageOf(`${title} ${text}`, story.language) : undefined,
      text: step === "broke" ? html`<p>${explain(text, new Set())}</p>` : paragraphs(text, formatted, seen),
      body: html`${isAtEnd(caption) ? placeButtons(story, this.app) : nothing}
        ${this.#offersSlowerStart ? slowerStartOffer(this.app) : nothing}
        ${this.#input.render(story, ["card", "end"].includes(step) ? told.number : -1)}
        ${told.out.map(({ rule, instead }) => html`<p><del>${rule}</del> ${instead}</p> `)}
        ${answersOf(isQuiz ? told.answers : [], formatted, told.chosen, (answer) => this.app.audience.answer(answer))}
        ${predictions(choices)} ${this.#offers(caption)} ${this.#sources(caption)}`,
      spacers: guard([story], () => spacers(story)),
      buttons: choices.length > 0 ? [] : buttons,
      note: isWaiting ? html`<span class="soft">${awaited}</span>` : verdict,
    };
  }

  /**
   * The card's action links. Those of a card that waits for the reader are its main buttons instead.
   * @param {Caption} caption
   */
  #offers({ step, told }) {
    const story = branchOf(this.state)?.telling;
    const offers = story?.cards[told.number - 1]?.invites ?? [];
    if (offers.length === 0 || told.isWaiting || !["card", "end", "over"].includes(step)) return nothing;
    return html`<div class="answers" role="group" aria-label="Suggested actions">
      ${offers.map(({ text, act }) => html`<button @click=${() => this.app.audience.perform(act)}>${text}</button>`)}
    </div>`;
  }

  /**
   * Shown at the end, and on the cover except in lessons and embeds, where room is scarce.
   * @param {Caption} caption
   */
  #sources({ step, title, told }) {
    const story = branchOf(this.state)?.telling;
    const sources = story?.sources ?? [];
    const isShown = ["end", "over", "broke"].includes(step) || (title === told.story && !isEmbed && !isLesson(story));
    return isShown && sources.length > 0 ? html`<p class="sources" lang="en" dir="ltr">Source: ${sourceLinks(sources)}</p>` : nothing;
  }

  /** @override */
  updated() {
    const answers = this.state.story.caption?.told.answers;
    if (answers === this.#answers || (answers?.length === 0 && this.#answers?.length === 0)) return;
    this.#answers = answers;
    // A long quiz overflows a small screen.
    this.scrollTo(answers?.length ? "end" : "start");
  }

  /** @returns {CardButton[]} where the end of this story leads */
  #onward() {
    const story = branchOf(this.state)?.telling;
    if (story && isLesson(story)) return lessonExits(this.app, story);
    return [{ label: "Next story", work: () => this.app.audience.next() }];
  }

  /** @returns {CardButton[] | null} where the end of a found bug's replay leads */
  #afterBug() {
    const { audience } = this.app;
    const story = branchOf(this.state)?.telling;
    const bug = plantedBugOf(story);
    if (!story || !bug || isEmbed) return null;
    const replay = (/** @type {string | null} */ rule) => () => audience.replayBug(story.words, rule);
    const search = (/** @type {boolean} */ isFixed) => () => audience.plantBug({ bug, isFixed });
    return withMain(
      story.isBrokenRun
        ? [
            { label: "Play it with the fix", work: replay(null) },
            { label: "Back to the search", work: search(false) },
          ]
        : [
            { label: "Run all seeds with the fix", work: search(true) },
            { label: "See the bug again", work: replay(story.rules[0]) },
          ],
    );
  }

  /**
   * @param {CaptionStep} step
   * @param {Told} told
   * @returns {CardButton[]} the card's buttons, the main one first
   */
  #buttons(step, { number, count, answers, chosen, hasRules, isWaiting, isReplay, outcome, isLost, isHeld, isFinished, ahead }) {
    const { audience } = this.app;
    const { beside } = this.state.run;
    const { isPlaying } = this.state.playback;
    const goOn = () => audience.goOn();
    const back = number > 0 ? [{ label: "Back", work: () => audience.back() }] : [];
    const story = branchOf(this.state)?.telling;
    const again = { label: "Replay", work: () => audience.again() };
    const rules = valueIn(branchOf(this.state)?.cluster ?? "", "mutations")?.includes("-") ? "rules" : "rule";
    const mend = { label: `Restore the ${rules}`, work: () => audience.mend(), isMain: step === "broke" };
    // An embed shows only its author's story, so it has no "Next story" button.
    const next = isEmbed ? [] : this.#onward();
    const breakIt = hasRules && !isLesson(story) ? [{ label: "Break it", work: () => audience.breakIt() }] : [];
    const compare = { label: "Show side by side", hint: `With and without the ${rules}`, work: () => this.app.beside.openRules(), isMain: true };
    const broke = withMain(beside ? [mend, ...next] : [compare, mend, ...next]);
    const closing = [...breakIt, ...next, again];
    const hasMainElsewhere = step === "end" && story && hasUnseenEnding(story);
    const usualEnd = hasMainElsewhere ? closing : withMain(closing);
    /** @type {CardButton[]} */
    const endButtons = this.#afterBug() ?? (story?.isBrokenRun ? broke : usualEnd);
    const isQuizOpen = answers.length > 0 && chosen === null;
    if (isWaiting && isReplay)
      return withMain([
        { label: "Watch what happened", work: goOn },
        { label: "Try it yourself", work: () => audience.showCard(number) },
      ]);
    const choices = invitedButtons(this.app, story, { number, isWaiting, outcome });
    // Neither prediction is the main button, which would suggest an answer.
    if (choices[0]?.kind === "choice") return choices;
    if (choices.length > 0 && step !== "outcome") return withMain([...choices, ...back]);
    const clip = isLost && !isEmbed ? [{ label: "Save the clip", work: () => this.app.store.route.share("clip") }] : null;
    const exits = isLesson(story) && choices.length > 0 ? [] : next;
    const ending = clip ? [...clip, ...(isLesson(story) ? exits.slice(0, 1) : [])] : [...breakIt, ...exits];
    const onward = number < count ? [...(clip ?? []), { label: "Next", work: () => audience.showCard(number + 1) }] : ending;
    const tryAgain = { label: "Try again", work: () => audience.comeBack() };
    const retry = choices.length > 0 || this.#offersSlowerStart ? [] : [tryAgain];
    if (step === "outcome" && !isFinished && story && isWalkthrough(questionAt(story, number))) {
      if (choices.length > 0) return withMain(outcome?.pauses ? [...choices, ...back] : [tryAgain, ...choices]);
      if (isHeld) return withMain([{ label: "Next", work: goOn }, ...back]);
      if (ahead === "nothing") return withMain([...retry, ...back]);
    }
    const forward = { label: isPlaying ? "Skip ahead" : "Next", work: goOn, isMain: !isPlaying };
    // A search that ends without a failure, or never starts, must not trap the reader.
    const button = this.#failure === "none" ? undefined : markedAt(story, number).button;
    // A button such as “Apply the fix” acts on the answer, so it waits for one.
    const isGuarded = (isQuizOpen || this.#failure === "sought") && Boolean(button);
    const label = button ?? (isQuizOpen ? "Show me" : "Next");
    const onCard = { label, work: goOn, isMain: !isQuizOpen && !isGuarded, isGuarded };
    /** @type {Record<CaptionStep, CardButton[]>} */
    const buttons = {
      card: [onCard, ...back],
      way: [isPlaying ? { ...forward, work: () => audience.skip() } : forward, ...back],
      challenge: [],
      end: story?.given || isLesson(story) ? [...next, ...back] : endButtons,
      outcome: ahead === "nothing" ? withMain([...choices, ...onward, ...retry]) : [...choices, forward, ...retry],
      over: endButtons,
      stuck: [again, ...back, ...next],
      aside: [{ label: "Back to the story", work: () => audience.comeBack(), isMain: true }],
      // "Skip ahead" is disabled, not hidden, until its target is known, so that a click does not hit the next button instead.
      without: ahead === "nothing" ? [mend] : [{ label: "Skip ahead", work: () => audience.skip(), isOff: ahead === "sought" }, mend],
      broke,
    };
    return this.#awaitsRule ? buttons[step].map((button) => ({ ...button, isMain: false })) : buttons[step];
  }
}

/** @param {Telling} telling @param {Caption} caption @param {number} number of the narrating card */
function head(telling, { title, step, told: { story, count, prediction } }, number) {
  if (isLesson(telling)) return kicker(telling, { number, prediction });
  if (prediction) return html`<span>You predicted: <bdi>${prediction}</bdi></span>`;
  if (step === "outcome") return nothing;
  const position = number === 0 ? nothing : html`<span class="num">${number} of ${count}</span>`;
  if (title === story) return html`<span>Story</span>${position}`;
  const { lang, dir } = languageOf(story, telling.language);
  return html`<span lang=${lang} dir=${dir}>${story}</span>${position}`;
}

/** One for each card and outcome. @param {Telling} story */
function spacers(story) {
  const cards = cardsOf(story);
  const sources = `Source: ${story.sources
    .flatMap(parseSources)
    .map(({ label }) => label)
    .join(" · ")}`;
  return [...cards, ...story.questions.flatMap(({ outcomes }) => outcomes)].map(({ title, text, answers, invites }, index) => {
    const isInRow = index >= cards.length || questionAt(story, index) !== undefined;
    const isLast = index === cards.length - 1 && !isInRow;
    const arePredictions = index < cards.length && isPrediction(invites);
    const buttons = [decisionAt(story, index) === index ? [] : answers, isInRow && !arePredictions ? [] : invites].filter(({ length }) => length > 0);
    const body = html`
      ${isLast || (index >= cards.length && invites.length === 0) ? placeButtons(story) : nothing}
      ${inputRoom(story, index)}
      ${buttons.map((each) => html`<div class="answers ${isInRow && arePredictions ? "choices" : ""}">${each.map(({ text }) => html`<button data-text=${text}></button>`)}</div>`)}
      ${story.sources.length > 0 && (isLast || (index === 0 && !isEmbed && !isLesson(story))) ? html`<p class="sources" data-text=${sources}></p>` : nothing}`;
    return spacer(title, text, body);
  });
}

/**
 * @param {StoryAnswer[]} answers
 * @param {Formatted} formatted
 * @param {number | null} chosen -1 shows the right answer
 * @param {(answer: number) => void} take
 */
function answersOf(answers, formatted, chosen, take = () => {}) {
  if (answers.length === 0) return nothing;
  const markOf = (/** @type {number} */ index) => (answers[index]?.is_right ? "right" : index === chosen ? "wrong" : "");
  return html`<div class="answers" role="group" aria-label="Answers">
    ${answers.map(({ text }, index) => html`<button class=${chosen === null ? "" : markOf(index)} aria-disabled=${chosen !== null} @click=${() => take(index)}>${proseOf(text, formatted, null)}</button>`)}
  </div>`;
}

/** @param {CardButton[]} choices */
function predictions(choices) {
  if (choices.length === 0) return nothing;
  return html`<div class="answers choices" role="group" aria-label="Predictions">
    ${choices.map(({ label, work }) => html`<button @click=${work}>${label}</button>`)}
  </div>`;
}
