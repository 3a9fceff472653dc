/**
 * Chooses the current story card, how long it pauses playback, and the speed until the next one. The card depends only on the position in
 * the run, so seeking and playing agree. This module never advances the run.
 */

import { answerAt } from "../../pure/figure/answer.js";
import { actsUpTo, mergeLink, tickOf } from "../../pure/link.js";
import { speedIn } from "../../pure/speed.js";
import { violationMentions } from "../../pure/stage/status-subject.js";
import { isInCourse } from "../../pure/story/course.js";
import { isLoss, isSurvival, isWalkthrough, questionAt, shownOutcome, stagesOf } from "../../pure/story/outcomes.js";
import { cardsAt, cardsOf, decisionAt, isWithoutRules, markedAt, paceBetween, playbackSetting, playsThrough, readingMs } from "../../pure/story/playback.js";
import { tableCues } from "../../pure/table/choice.js";
import { violatedProperties } from "../../pure/violations.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";
import { findOutcomes, StoryLookahead, playAhead } from "./lookahead.js";
import { hasClosedStory, hasEndedStory } from "./exit.js";

/** @typedef {import("../../pure/types.js").Frame} Frame */
/** @typedef {import("../../pure/types.js").StoryCard} StoryCard */
/** @typedef {import("../slices/story.js").Caption} Caption */
/** @typedef {import("../../sim/engine.js").Sim} Sim */
/** @typedef {{ telling: import("../../pure/types.js").Telling, isBroken: boolean, given: string[], cards: StoryCard[], lookahead: StoryLookahead }} ActiveStory
 *   isBroken: the story's rules are disabled and no cards narrate that; given: actions that came with such a run or with an answer, not from the user */

/** Long enough to see which answer was right. */
const ANSWERED_MS = 2500;
const NOTHING_READ = { card: -1, tick: -1 };
const NO_OUTCOMES = { key: "", changes: [] };
const NO_VISIT = { index: -1, acts: "", tick: 0, isRead: false };
const NO_PREDICTION = { acts: "", label: "" };
/** What can change on a card whose text stays the same. */
const SHOWN_KEYS = /** @type {const} */ (["number", "isWaiting", "isReplay", "prediction", "ahead", "isHeld", "isFinished"]);
const TRY_IT_TEXT = "Crash a replica, partition the network or clog a link, and watch the cluster react.";
const LEFT = { title: "You left the story.", text: "The rest of its script is cancelled. Faults that it already injected stay until you undo them." };
const UNANSWERED = { title: "Watch the cluster.", text: "" };
const CHANGED = { title: "You changed the run.", text: "The story’s script continues, but its outcome may differ." };

/** Drives the story card in `story.caption`. It does nothing in a run without a story. */
export class StoryPlayback {
  #store;
  #playAhead;
  /** @type {ActiveStory | null} */
  #story = null;
  /** Replaces the cards in a challenge. @type {import("../../pure/story/challenge.js").Referee | null} */
  #referee = null;
  #isDismissed = false;
  /** The user's actions up to the shown tick. @type {string[]} */
  #acts = [];
  /** The card at which playback is paused. Cards of the same tick are shown one after another. @type {number | null} */
  #card = null;
  /** The card that the user last moved on from, and its tick. */
  #read = NOTHING_READ;
  /** The index of the chosen quiz answer; -1 if the user asked to see the right one. @type {number | null} */
  #chosen = null;
  /** Milliseconds until the card auto-advances; null if it waits for the user. @type {number | null} */
  #autoAdvanceMs = null;
  /** The title of the story that the reader steps through by hand. Its answers are other runs. @type {string | undefined} */
  #steppedStory;
  /** @type {{ frame: Frame, acts: string[], sim: Sim } | null} */
  #seen = null;
  /**
   * Where the outcome changes in the run with the user's actions; null until known.
   * @type {{ key: string, changes: import("./lookahead.js").OutcomeChange[] | null }}
   */
  #outcomes = NO_OUTCOMES;
  /** Those found for earlier actions, which hold up to the latest one. @type {import("./lookahead.js").OutcomeChange[]} */
  #earlierChanges = [];
  /** The outcome on show, the actions and tick at which it was last seen, and whether the reader has moved on. */
  #visit = NO_VISIT;
  /** What the reader predicted, and the actions that it is about. */
  #prediction = NO_PREDICTION;
  /** Resolves once `nextOutcomeTick` is known. */
  outcomesFound = Promise.resolve();

  /**
   * @param {import("../store.js").Store} store
   * @param {typeof playAhead} ahead
   */
  constructor(store, ahead = playAhead) {
    this.#store = store;
    this.#playAhead = ahead;
  }

  /** @returns {boolean} whether playback is paused at a card or an outcome */
  get isHolding() {
    return this.#card !== null || this.#isAtOutcome;
  }

  get #isAtOutcome() {
    return this.#store.state.story.caption?.told.isHeld ?? false;
  }

  /** The question of the outcome on show, if it has outcomes that pause. */
  get #walkthrough() {
    const { caption } = this.#store.state.story;
    if (!this.#story || caption?.step !== "outcome" || caption.told.isWaiting) return undefined;
    const question = questionAt(this.#story.telling, caption.told.number);
    return isWalkthrough(question) ? question : undefined;
  }

  /** @returns {number | undefined} the tick of the last outcome that paused before the one on show */
  get previousPauseTick() {
    const reached = this.#outcomes.changes?.filter(({ tick }) => tick <= this.#store.state.run.shown.tick) ?? [];
    return reached.slice(0, -1).findLast(({ index }) => this.#walkthrough?.outcomes[index].pauses)?.tick;
  }

  /** @returns {boolean} whether the story's rules are disabled, so that playback heads for a violation instead of a card */
  get isBroken() {
    return this.#story?.isBroken ?? false;
  }

  /** @returns {number} the current or most recent card; -1 before the first */
  get last() {
    return this.#card ?? this.lastAt(this.#store.state.run.shown.tick);
  }

  /** @returns {number[]} the ticks at which the outcome changes, as far as known */
  get outcomeTicks() {
    return this.#outcomes.changes?.map(({ tick }) => tick) ?? [];
  }

  /** @returns {number[]} those of them that are steps of the story: in a walkthrough, only its pauses */
  get stepTicks() {
    const outcomes = this.#walkthrough?.outcomes;
    const steps = this.#outcomes.changes?.filter(({ index }) => !outcomes || outcomes[index].pauses) ?? [];
    return steps.map(({ tick }) => tick);
  }

  /** @returns {number[]} the steps on the slider: in a walkthrough, where each of its stages first begins */
  get sliderTicks() {
    const question = this.#walkthrough;
    if (!this.#story || !question) return this.stepTicks;
    const changes = this.#outcomes.changes ?? this.#earlierChanges;
    const firstTickOf = (/** @type {number} */ stage) => changes.find(({ index }) => index === stage)?.tick ?? [];
    const ticks = stagesOf(this.#story.telling, question.card).flatMap(firstTickOf);
    return ticks.sort((a, b) => a - b);
  }

  /** @returns {number | undefined} the next tick at which the outcome changes, as far as known */
  get nextOutcomeTick() {
    return this.outcomeTicks.find((tick) => tick > this.#store.state.run.shown.tick);
  }

  /** @returns {string | undefined} the user's next action, if the run has one after the shown tick */
  get nextAct() {
    const acts = branchOf(this.#store.state)?.acts ?? [];
    return acts.slice(this.#seen?.acts.length).find((act) => !this.#story?.given.includes(act));
  }

  /**
   * @param {number} tick
   * @returns {number} the last card at or before the tick; -1 if none
   */
  lastAt(tick) {
    return cardsAt(this.#story?.lookahead.ticks ?? [], tick).before;
  }

  /**
   * @param {number} card
   * @returns {number | null} the card's tick; null if the lookahead has not reached it
   */
  tickOf(card) {
    return this.#story?.lookahead.ticks[card] ?? null;
  }

  /** Waits for the lookahead. @param {number} card @returns {Promise<number | null>} its tick; null if it is never reached */
  async findCard(card) {
    const { lookahead } = this.#story ?? {};
    await lookahead?.until(() => card < lookahead.ticks.length);
    return lookahead?.ticks[card] ?? null;
  }

  /** Waits until the lookahead has passed the shown tick, so that the card on show is final. */
  async caughtUp() {
    if (!this.#story || this.#story.isBroken || this.#isDismissed) return;
    const { lookahead } = this.#story;
    const { tick } = this.#store.state.run.shown;
    await lookahead.until(() => lookahead.known > tick);
  }

  /** Resolves once a challenge's ruling is up to date. */
  get judged() {
    return this.#referee?.judged ?? Promise.resolve();
  }

  /** @param {number} tick @returns {boolean} whether a later card will pause the run for a violation at that tick */
  willExplain(tick) {
    if (!this.#story || this.#isDismissed || this.isBroken || this.#acts.length > 0) return false;
    const { telling, cards, lookahead } = this.#story;
    if (telling.given) return true;
    if (telling.isBrokenRun) return !this.isHolding && this.lastAt(tick) < cards.length - 1;
    // A script that waits for a violation sees it one tick later.
    return lookahead.ticks.includes(tick + 1);
  }

  /**
   * Resets the state for a newly opened run, and starts its lookahead.
   * @param {import("../branches.js").Branch} branch
   */
  begin({ telling, cluster, acts }) {
    this.#story?.lookahead.end();
    this.#story = null;
    this.#isDismissed = !telling?.challenge && hasClosedStory(acts, telling?.given);
    this.#card = null;
    this.#read = NOTHING_READ;
    this.#seen = null;
    this.#visit = NO_VISIT;
    this.#outcomes = NO_OUTCOMES;
    this.outcomesFound = Promise.resolve();
    this.#prediction = NO_PREDICTION;
    this.#referee?.end();
    this.#referee = telling?.challenge?.makeReferee(this.#store) ?? null;
    this.#store.story.set({ caption: null });
    this.#store.route.setGuided(telling !== null && !this.#isDismissed);
    if (!telling || this.#referee) return;
    const lookahead = new StoryLookahead(this.#playAhead, () => this.#refresh());
    const isBroken = isWithoutRules(telling, cluster) && !telling.isBrokenRun;
    const cards = cardsOf(telling);
    const given = isBroken ? acts : (telling.given ?? []);
    this.#story = { telling, isBroken, given, cards, lookahead };
    void (isBroken ? lookahead.findBreak(mergeLink(cluster, { act: given.join("_") || null })) : lookahead.findCards(cluster, telling));
  }

  /** @param {import("../../pure/types.js").Telling} telling the same script and card positions, with new text */
  revise(telling) {
    if (!this.#story) return;
    this.#story = { ...this.#story, telling, cards: cardsOf(telling) };
    this.#card = null;
    this.#refresh();
  }

  /** Hides the cards until `resume`. */
  dismiss() {
    this.#isDismissed = true;
    this.#card = null;
    this.#store.batch(() => {
      this.#store.story.set({ caption: null });
      this.#store.route.setGuided(false);
    });
  }

  /** Shows the cards again after `dismiss`. */
  resume() {
    this.#isDismissed = false;
    this.#store.batch(() => {
      this.#store.route.setGuided(Boolean(this.#story ?? this.#referee));
      this.#refresh();
    });
  }

  /**
   * @param {Frame} frame
   * @param {string[]} acts the user's actions up to this frame
   * @param {Sim} sim at this frame
   */
  watch(frame, acts, sim) {
    this.#seen = { frame, acts, sim };
    // Undoing an answer changes its run as much as another action does.
    const undone = actsUpTo(this.#story?.telling.given ?? [], frame.tick).filter((act) => !acts.includes(act));
    this.#acts = [...acts.filter((act) => !this.#story?.given.includes(act)), ...undone];
    if (this.#referee && !this.#isDismissed) {
      this.#referee.watch();
      this.#show({ step: "challenge", title: branchOf(this.#store.state)?.telling?.title ?? "", text: "", told: this.#cardState(0) });
    }
    if (!this.#story || this.#isDismissed) return;
    const { isBroken, lookahead } = this.#story;
    const { tick, step } = frame;
    if (tick !== this.#read.tick) this.#read = NOTHING_READ;
    // A card stays visible while the user steps through the polls of its tick in the Tasks level.
    const showsCards = !isBroken && this.#acts.length === 0 && (step === 0 || (this.isHolding && this.#store.state.route.level === "executor"));
    const standing = showsCards ? cardsAt(lookahead.ticks, tick).standing.filter((card) => this.#pausesAt(card)) : [];
    const card = standing.find((index) => index > this.#read.card);
    if (card !== undefined && this.#card === null && this.#store.state.playback.isPlaying && this.#playsThrough(card)) {
      this.#read = { card, tick };
      this.#enter(card);
      this.#show(this.#questionCaption(this.#story, frame, sim) ?? this.#playingCaption(this.#story, frame));
      this.#store.notices.say(spoken(this.#story.cards[card]));
    } else if (card === undefined) {
      this.#card = null;
      this.#show(this.#questionCaption(this.#story, frame, sim) ?? this.#playingCaption(this.#story, frame));
    } else if (this.#card === null || !standing.includes(this.#card)) {
      this.stand(card);
    }
  }

  /**
   * Shows a card and pauses playback. If playback was running, the card auto-advances after its reading time.
   * @param {number} card
   */
  stand(card) {
    const content = this.#story?.cards[card];
    if (!this.#story || !content || this.#isDismissed || !this.#pausesAt(card)) return;
    const { isPlaying, figure } = this.#store.state.playback;
    this.#enter(card);
    this.#card = card;
    // Otherwise the next result of the lookahead would take a card off the screen that the reader has gone back to.
    if (this.#read.card >= card) this.#read = NOTHING_READ;
    this.#chosen = null;
    this.#visit = NO_VISIT;
    this.#prediction = NO_PREDICTION;
    const staysOpen = this.#waitsAt(card) ? this.nextAct === undefined : this.#isLast(card);
    const asksReader = this.#decidesAt(card) || Boolean(markedAt(this.#story?.telling, card).write);
    const { input, button, fuzz } = markedAt(this.#story?.telling, card);
    // A lesson that was shared as a puzzle plays by itself, and would reveal the answer.
    const isLessonQuiz = content.answers.length > 0 && isInCourse(this.#story?.telling);
    const hasControl = isLessonQuiz || Boolean(input ?? button ?? fuzz);
    const awaitsAnswer = figure ? asksReader && figure.decides : asksReader || hasControl;
    // A figure states the answer to a quiz, so its reader needs no time to think.
    const answer = figure ? answerAt(this.#story.telling, card) : "";
    const read = answer ? { ...content, text: `${content.text} ${answer}`, answers: [] } : content;
    this.#autoAdvanceMs = this.#waitsForPress || !isPlaying || staysOpen || awaitsAnswer ? null : readingMs(read);
    this.#store.playback.pause();
    this.#show(this.#pausedCaption(card, content));
  }

  /** A card's `Show:` directive overrides a table mode that the user chose at another tick. @param {number} card */
  #enter(card) {
    const { table } = this.#store.state.selection;
    const { shown } = this.#store.state.run;
    if (table && table.tick !== shown.tick && tableCues(this.#story?.telling.cues).some((cue) => cue.card === card)) this.#store.selection.showTable(null);
  }

  /** Whether playback continues under this card. With reduced motion or a manual speed, every card pauses. @param {number} card */
  #playsThrough(card) {
    const { isCalm } = this.#store.state.preferences;
    const { isAutoPace } = this.#store.state.playback;
    const isAlone = this.tickOf(card + 1) !== this.tickOf(card);
    return this.#story !== null && !isCalm && isAutoPace && isAlone && playsThrough(this.#story.telling, card);
  }

  /** Advances to the next card of this tick, or resumes playback. An unanswered quiz reveals its answer first. */
  goOn() {
    if (this.#isAtOutcome) {
      this.#visit = { ...this.#visit, isRead: true };
      this.#refresh();
      this.#store.playback.play();
      return;
    }
    const card = this.#card;
    if (card === null) return;
    if (this.#chosen === null && (this.#story?.cards[card]?.answers.length ?? 0) > 0 && !this.#decidesAt(card)) {
      this.answer(-1);
      return;
    }
    const { tick } = this.#store.state.run.shown;
    this.#read = { card, tick };
    this.#store.playback.play();
    if (this.tickOf(card + 1) === tick) {
      this.stand(card + 1);
      return;
    }
    this.#card = null;
    this.#refresh();
  }

  /** @param {number} answer its index; -1 reveals the right answer */
  answer(answer) {
    const card = this.#card;
    const content = card === null ? undefined : this.#story?.cards[card];
    if (card === null || !content || this.#chosen !== null) return;
    this.#chosen = answer;
    this.#autoAdvanceMs = this.#isLast(card) || this.#waitsForPress ? null : ANSWERED_MS;
    this.#show(this.#pausedCaption(card, content));
    const right = content.answers.filter((answer) => answer.is_right).map(({ text }) => text);
    this.#store.notices.say(`${verdictOf(content, answer)} ${right.join(", ")}`);
  }

  /** Call this after the button's action. @param {string} label of the button that the reader pressed */
  predict(label) {
    this.#prediction = { acts: this.#acts.join(), label };
    this.#refresh();
  }

  /** @param {boolean} isStepping whether this story's cards wait for a press from now on, or advance by themselves */
  setStepping(isStepping) {
    this.#steppedStory = isStepping ? this.#title : undefined;
    if (isStepping) this.touch();
  }

  get #title() {
    const telling = this.#story?.telling;
    return (telling?.answered?.story ?? telling)?.title;
  }

  /** A figure has no Next button. */
  get #waitsForPress() {
    const { preferences, playback } = this.#store.state;
    return preferences.isCalm || (this.#steppedStory === this.#title && !playback.figure);
  }

  /** Cancels the current card's auto-advance, because the user is interacting with the page. */
  touch() {
    if (this.#autoAdvanceMs === null) return;
    this.#autoAdvanceMs = null;
    const { caption } = this.#store.state.story;
    if (caption) this.#store.story.set({ caption: { ...caption, told: { ...caption.told, restMs: null } } });
  }

  /** @param {number} ms the time elapsed since the last call, for the auto-advance countdown */
  pass(ms) {
    if (this.#isAtOutcome && this.#store.state.playback.isPlaying) this.#store.playback.pause();
    if (this.#card === null || this.#store.state.route.dialog !== null) return;
    // If the user pressed Play at a card, pause again and start its countdown.
    if (this.#store.state.playback.isPlaying) this.stand(this.#card);
    if (this.#autoAdvanceMs === null) return;
    this.#autoAdvanceMs -= ms;
    if (this.#autoAdvanceMs <= 0) this.goOn();
  }

  /**
   * @param {import("../store.js").State} state
   * @returns {number | null} the story's speed in ticks per second; null to use the user's speed
   */
  pace({ playback: { pace, skipsQuiet, isAutoPace }, run: { shown } }) {
    if (this.#referee) return isAutoPace ? this.#challengePace() : null;
    if (this.#walkthrough) return isAutoPace ? this.#walkthroughPace(pace, shown.tick) : null;
    const left = this.ticksLeft(shown.tick);
    // Skipping idle time would hurry the reader.
    if (left === Number.POSITIVE_INFINITY && this.#store.state.story.caption?.told.isWaiting && this.nextAct === undefined) return pace;
    if (!this.#story || !skipsQuiet || left === Number.POSITIVE_INFINITY) return null;
    const { telling, cards, lookahead } = this.#story;
    const last = this.lastAt(shown.tick);
    const ticksSince = shown.tick - (this.tickOf(last) ?? 0);
    const chosen = speedIn(new URLSearchParams({ speed: playbackSetting(telling, "speed", last) ?? "" }));
    const speed = isAutoPace && !chosen.isAutoPace && !this.isBroken ? chosen.pace : paceBetween(pace, ticksSince, left);
    if (!this.isBroken && this.#playsThrough(last)) return Math.min(speed, ((ticksSince + left) * 1000) / readingMs(cards[last]));
    const [cover] = cards;
    if (!cover || shown.tick > lookahead.quietUntil) return speed;
    return Math.min(speed, Math.max(pace, (lookahead.quietUntil * 1000) / readingMs(cover)));
  }

  /** Leaves time to read an outcome that does not pause. @param {number} pace @param {number} tick */
  #walkthroughPace(pace, tick) {
    const next = this.nextOutcomeTick;
    if (next === undefined) return this.#outcomes.changes ? null : pace;
    const start = this.outcomeTicks.findLast((each) => each <= tick) ?? tick;
    const speed = paceBetween(pace, tick - start, next - tick);
    const outcome = this.#store.state.story.caption?.told.outcome;
    return outcome && !outcome.pauses ? Math.min(speed, ((next - start) * 1000) / readingMs(outcome)) : speed;
  }

  /** @returns {number | null} the speed of a challenge's last `Speed:` line, which also keeps timeouts from being skipped */
  #challengePace() {
    const telling = branchOf(this.#store.state)?.telling;
    const chosen = speedIn(new URLSearchParams({ speed: (telling && playbackSetting(telling, "speed", telling.cards.length)) ?? "" }));
    return chosen.isAutoPace ? null : chosen.pace;
  }

  /**
   * @param {number} tick
   * @returns {number} how many ticks playback may advance before the next card, or the end of the lookahead
   */
  ticksLeft(tick) {
    if (this.#referee && !this.#isDismissed) return this.#referee.ticksLeft(tick);
    // Until the search has ended, any tick may begin an outcome that pauses.
    if (this.#walkthrough && !this.#outcomes.changes) return 1;
    if (this.#walkthrough) return (this.nextOutcomeTick ?? Number.POSITIVE_INFINITY) - tick;
    if (!this.#story || this.#isDismissed || this.#acts.length > 0) return Number.POSITIVE_INFINITY;
    const { ticks, known } = this.#story.lookahead;
    return (ticks.find((at) => at > tick) ?? Math.max(tick, known)) - tick;
  }

  /**
   * Whether playback pauses at this card. The cover does so only if the story's first action comes at once.
   * @param {number} card
   */
  #pausesAt(card) {
    const { known = 0, quietUntil = 0 } = this.#story?.lookahead ?? {};
    return card > 0 || (known > 0 && quietUntil === 0);
  }

  /** @param {number} card */
  #isLast(card) {
    return card === (this.#story?.cards.length ?? 0) - 1;
  }

  /** @param {number} card */
  #waitsAt(card) {
    return this.#story !== null && questionAt(this.#story.telling, card) !== undefined;
  }

  /** @param {number} card */
  #decidesAt(card) {
    return decisionAt(this.#story?.telling, card) === card;
  }

  /** Updates the caption after the lookahead or the story has changed. */
  #refresh() {
    if (this.#seen) this.watch(this.#seen.frame, this.#seen.acts, this.#seen.sim);
  }

  /**
   * @param {number} card
   * @param {StoryCard} content
   * @returns {Caption}
   */
  #pausedCaption(card, content) {
    const isOpen = this.#chosen === null && content.answers.length > 0;
    const verdict = this.#chosen === null ? "" : verdictOf(content, this.#chosen);
    const told = {
      ...this.#cardState(card),
      answers: content.answers,
      chosen: this.#chosen,
      verdict,
      restMs: this.#autoAdvanceMs,
      isWaiting: this.#waitsAt(card),
    };
    return { step: this.#isLast(card) && !isOpen && !told.isWaiting ? "end" : "card", title: content.title, text: content.text, told };
  }

  /**
   * The outcome that holds at this frame, or else the card that waits for one. An action before that card also gets its outcomes.
   * @param {ActiveStory} story
   * @param {Frame} frame
   * @param {Sim} sim
   * @returns {Caption | null} null if no card waits for the reader
   */
  #questionCaption({ telling, isBroken, cards }, frame, sim) {
    const [first] = this.#acts;
    const before = this.lastAt(first === undefined ? frame.tick : tickOf(first) - 1);
    const isAnswerable = (/** @type {number} */ card) => card >= before || this.tickOf(card) === this.tickOf(before);
    const question = first === undefined ? questionAt(telling, before) : telling.questions.find(({ card }) => isAnswerable(card));
    if (!question || isBroken) return null;
    // The simulator has moved on from this frame, and the next `watch` is on its way.
    if (sim.isDead || sim.tick() !== frame.tick) return this.#store.state.story.caption;
    const { card, conditions } = question;
    const chosen = sim.outcome(conditions, this.tickOf(card) ?? 0);
    const outcome = chosen && shownOutcome(telling, question, chosen, frame, sim);
    if (!outcome && card > before) return null;
    const isWaiting = first === undefined;
    // Once the reader has acted, the card's own text no longer describes the run.
    const { title, text } = outcome ?? (isWaiting ? cards[card] : UNANSWERED);
    const prediction = this.#prediction.acts === this.#acts.join() ? this.#prediction.label : "";
    const [isLost, hasSurvived] = [isLoss, isSurvival].map((holds) => Boolean(chosen && holds(question, chosen)));
    const told = { ...this.#cardState(card), outcome, isWaiting, prediction, isLost, hasSurvived };
    if (isWaiting) {
      this.#outcomes = NO_OUTCOMES;
      return { step: outcome ? "outcome" : "way", title, text, told };
    }
    this.#findOutcomes(conditions);
    const ahead = this.#outcomes.changes === null ? "sought" : this.nextOutcomeTick === undefined ? "nothing" : "known";
    this.#noteVisit(chosen?.index ?? -1, frame.tick);
    // A figure has no button with which to go on.
    const isHeld = Boolean(outcome?.pauses) && !this.#visit.isRead && !this.#store.state.playback.figure;
    const canFinish = !isWalkthrough(question) || Boolean(outcome?.pauses && outcome.invites.length === 0);
    const isFinished = canFinish && ahead === "nothing";
    return { step: "outcome", title, text, told: { ...told, ahead, isHeld, isFinished } };
  }

  /** An action moves on from an outcome, and a rewind brings it back. @param {number} index @param {number} tick */
  #noteVisit(index, tick) {
    const [last, acts] = [this.#visit, this.#acts.join()];
    const isSameVisit = index === last.index && tick >= last.tick;
    this.#visit = { index, acts, tick, isRead: isSameVisit && (last.isRead || acts !== last.acts) };
  }

  /** Runs ahead, unless it has already done so for these actions. @param {string} conditions */
  #findOutcomes(conditions) {
    const branch = branchOf(this.#store.state);
    const link = branch ? linkOf(branch, null) : "";
    const key = `${link} ${conditions}`;
    if (key === this.#outcomes.key) return;
    const { shown } = this.#store.state.run;
    this.#earlierChanges = (this.#outcomes.changes ?? this.#earlierChanges).filter(({ tick }) => tick < shown.tick);
    this.#outcomes = { key, changes: null };
    const search = this.#outcomes;
    const isWanted = () => search === this.#outcomes;
    this.outcomesFound = findOutcomes(link, conditions, isWanted, this.#playAhead).then((changes) => {
      search.changes = changes;
      if (isWanted()) this.#refresh();
    });
  }

  /**
   * The caption for when playback is not paused at a card.
   * @param {ActiveStory} tale
   * @param {Frame} frame
   * @returns {Caption}
   */
  #playingCaption({ telling, isBroken, cards, lookahead }, frame) {
    const [first] = this.#acts;
    const before = this.lastAt(first === undefined ? frame.tick : tickOf(first) - 1);
    const told = this.#cardState(before);
    // After its last card or a user action, a "Break it" run gets the generic caption for disabled rules.
    if (isBroken || (telling.isBrokenRun && frame.violations.length > 0 && (first !== undefined || this.#isLast(before)))) {
      const out = frame.mutations.filter(({ on }) => on);
      const isOver = frame.violations.length > 0;
      const isHarmless = lookahead.known === Number.POSITIVE_INFINITY && lookahead.ticks.length === 0;
      const title = isOver
        ? "An invariant is violated."
        : isHarmless
          ? "No invariant is violated in this run."
          : `${out.length === 1 ? "One rule" : `${out.length} rules`} disabled`;
      const isSearching = lookahead.ticks.length === 0 && lookahead.known !== Number.POSITIVE_INFINITY;
      const isKnown = lookahead.ticks.some((tick) => tick > frame.tick);
      const ahead = isOver || first !== undefined ? "nothing" : isSearching ? "sought" : isKnown ? "known" : "nothing";
      // A violation's description already names the disabled rule.
      const [worst] = violatedProperties(frame.violations);
      const about = worst ? { text: worst.first.words, mentions: violationMentions(worst.first) } : { text: "" };
      return { step: isOver ? "broke" : "without", title, ...about, told: { ...told, out: worst ? [] : out, ahead } };
    }
    const isOver = this.#isLast(before);
    if (isOver) return { step: "over", title: "Try it yourself.", text: TRY_IT_TEXT, told };
    if (first !== undefined) return { step: "aside", ...(hasEndedStory(this.#acts) ? LEFT : CHANGED), told };
    if (lookahead.stuck !== "" && before === lookahead.ticks.length - 1) {
      return { step: "stuck", title: `“${cards[before + 1]?.title}” is never reached.`, text: lookahead.stuck, told };
    }
    const [cover] = cards;
    const isCovered = cover !== undefined && frame.tick <= lookahead.quietUntil && !this.#pausesAt(0);
    return { step: "way", title: isCovered ? cover.title : "", text: isCovered ? cover.text : "", told };
  }

  /**
   * @param {number} card
   * @returns {import("../slices/story.js").Told}
   */
  #cardState(card) {
    const { telling, cards } = this.#story ?? {};
    return {
      story: (telling?.isBrokenRun && card > 0 ? cards?.[0].title : telling?.title) ?? "",
      number: Math.max(0, card),
      count: (cards?.length ?? 1) - 1,
      hasRules: (telling?.rules.length ?? 0) > 0,
      isWaiting: false,
      isReplay: this.nextAct !== undefined,
      outcome: null,
      isHeld: false,
      isFinished: false,
      isLost: false,
      hasSurvived: false,
      prediction: "",
      ahead: "nothing",
      answers: [],
      chosen: null,
      verdict: "",
      restMs: null,
      out: [],
    };
  }

  /** @param {Caption} caption */
  #show(caption) {
    const before = this.#store.state.story.caption;
    const isSameText = before?.title === caption.title && before.text === caption.text;
    const isSame = isSameText && before.step === caption.step && SHOWN_KEYS.every((key) => before.told[key] === caption.told[key]);
    if (isSame && caption.step !== "card" && caption.step !== "end") return;
    this.#store.story.set({ caption });
    if (!isSameText && caption.title !== "") this.#store.notices.say(spoken(caption));
  }
}

/** @param {{ title: string, text: string }} card */
function spoken({ title, text }) {
  return `${title}${/[.?!]$/.test(title) ? "" : "."} ${text}`.trim();
}

/**
 * @param {StoryCard} card
 * @param {number} answer
 * @returns {string} the feedback on a quiz answer; empty if the answer was only revealed
 */
function verdictOf({ answers }, answer) {
  if (answer < 0) return "";
  return answers[answer]?.is_right ? "Correct." : "Not quite.";
}
