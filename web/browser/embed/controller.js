/** Runs an embed: opens the run in the frame's URL with the build for its engine epoch, and turns the host page's messages into commands. */

import { LEVELS, parseView } from "../../pure/routes.js";
import { parseFollow } from "../../pure/analysis/history.js";
import { parseTable } from "../../pure/table/choice.js";
import { controlsIn, EDITING_CONTROLS, FIGURE_THEME, isOn, optionsOf } from "../../pure/embed-options.js";
import { VIEWS } from "../../pure/share/embed-views.js";
import { figureOf } from "../../pure/share/figure.js";
import { embedViews, outlineOf } from "../../pure/share/story-embed.js";
import { mergeLink, pairsOf, valueIn } from "../../pure/link.js";
import { readCommand } from "../../pure/messages.js";
import { speedIn } from "../../pure/speed.js";
import { parseRange } from "../../pure/timeline/range.js";
import { setModuleLoader } from "../../sim/compile.js";
import { preparsed } from "../../sim/stories.js";
import { branchOf, challengeOf } from "../../state/store.js";
import { cardFollow } from "../../state/story/cued-history.js";
import { goOn, goToCard } from "../../state/story/moves.js";
import { runLink } from "../../state/what-happened/shown.js";
import { showExercise, showExperiment, showPlanted } from "../view-query.js";
import { actForHost } from "./act.js";
import { ArchivedEmbed, FIRST_EMBED_EPOCH } from "./archived.js";
import { openComparison } from "./comparison.js";
import { FigurePlayer, storyForSteps } from "./figure.js";
import { Inbox, isRepeatable } from "./inbox.js";
import { listenToEmbedKeys } from "./keys.js";
import { isChallenge, posterTick, showPoll } from "./opening.js";
import { leaveSwipesToHost } from "./paging.js";
import { LISTENING, report, optionsInUrl, runInUrl } from "./parent.js";
import { positionForHost } from "./position.js";
import { sourceText } from "./rendered-story.js";
import { reportFailures, reportState, reportStatus } from "./reports.js";
import { Reveal } from "./reveal.js";
import { sharedModule, sharedModuleForFigure } from "./shared-modules.js";

/** @typedef {import("../../pure/messages.js").Command} Command */
/** @typedef {import("../../state/run/commands.js").Controls} Controls */

/** The messages that reveal.js posts to a slide's iframes, and the commands that they map to. @type {Map<unknown, Command>} */
const SLIDE_MESSAGES = new Map([
  ["slide:start", { type: "visible", isVisible: true }],
  ["slide:stop", { type: "visible", isVisible: false }],
]);

/** The messages that may open a run, or download something. */
const LOADS = ["load", "start", "restore", "reset", "configure"];

export class EmbedController {
  /** The original link, if the run's epoch has no embeddable build and it plays on the current engine instead. */
  exactReplay = "";
  /** Whether the first run has opened with its views, or has failed to. */
  hasOpened = false;
  /** The run as its author gave it, and the tick at which it opened. @type {{ link: string, tick: number } | null} */
  opened = null;

  #app;
  #onChange;
  #figure;
  #reveal = new Reveal();
  #inbox = new Inbox(
    (command) => this.#execute(command),
    () => this.#finishOpening(),
  );
  #query = optionsInUrl();
  /** The run that Reset reopens. */
  #source = { run: runInUrl(), settings: "" };
  /** The run was just opened, so Play must not skip its first card. */
  #isFresh = true;
  /** Play was pressed on a challenge's poster. It takes effect with the first action, even under reduced motion. */
  #isPlayDeferred = false;
  /** Whether the host page is stepping through the cards, which then must not auto-advance. */
  #isHostStepping = false;
  /** @type {ArchivedEmbed | null} */
  #archived = null;

  /**
   * @param {import("../../state/parts.js").App} app
   * @param {() => void} onChange called when the run or the options change
   */
  constructor(app, onChange) {
    this.#app = app;
    this.#onChange = onChange;
    this.#figure = new FigurePlayer(app);
  }

  /**
   * The author's options: `caption`, `controls`, `show`, `range`, `group`, `poll`, `table`, `ops`, `follow`, `speed`, `compare` and those of an
   * experiment.
   */
  get options() {
    return optionsOf(this.#query, this.#source.run);
  }

  /** Whether the author named no run, in which case the opening story is shown. */
  get isEmpty() {
    return this.#source.run === "";
  }

  get isFigure() {
    return isOn(this.options, "figure");
  }

  get views() {
    return embedViews(this.options, outlineOf(branchOf(this.#app.store.state)?.telling));
  }

  get #hasSecondRun() {
    return this.views.includes("compare") || this.options.has("compare");
  }

  /** Whether its only view is about many runs or is What happened, so that it does not play the run. */
  get hidesRun() {
    const { views } = this;
    return this.#isAdjusted || (views.length === 1 && (VIEWS[views[0]].hidesRun === true || views[0] === "what-happened"));
  }

  /** Such a figure replays runs of its own, so the author's run must stay at rest. */
  get #isAdjusted() {
    return this.options.has("adjust");
  }

  /** An embed runs for as long as its document exists, so nothing is unsubscribed. */
  start() {
    const { store, audience } = this.#app;
    setModuleLoader(this.isFigure ? sharedModuleForFigure : sharedModule);
    for (const story of JSON.parse(ARTICLE_STORIES)) preparsed.set(story.words, story);
    if (this.isFigure) this.#reveal.begin();
    if (this.isFigure && !this.options.get("theme")) store.preferences.setTheme(FIGURE_THEME);
    window.addEventListener("message", ({ source, data }) => {
      const command = source === window.parent ? (SLIDE_MESSAGES.get(data) ?? readCommand(data)) : null;
      if (command) this.enqueue(command);
    });
    window.addEventListener("hashchange", () => this.enqueue({ type: "load", run: runInUrl() }));
    store.subscribe(({ story: { caption } }) => {
      if (this.#isHostStepping && (caption?.told?.restMs ?? null) !== null) queueMicrotask(() => audience.touch());
    });
    store.subscribe((state) => {
      if (!this.#isPlayDeferred || !branchOf(state)?.acts.length) return;
      this.#isPlayDeferred = false;
      queueMicrotask(() => store.playback.play());
    });
    listenToEmbedKeys(this.#app, () => !this.#isAdjusted);
    reportStatus(this.#app, () => this.#reveal.isDrawing);
    reportState(this.#app);
    reportFailures(this.#app, () => this.#reveal.isDrawing);
    leaveSwipesToHost();
    const at = this.options.get("at") || "0";
    this.enqueue({ type: "load", run: runInUrl(), settings: at === "0" ? this.options.get("settings") : `at=${at}` });
    window.dispatchEvent(new Event(LISTENING));
  }

  /** @param {Command} command */
  enqueue(command) {
    this.#inbox.receive(command);
  }

  async #finishOpening() {
    await this.#app.commands.idle();
    if (this.hasOpened) return;
    this.hasOpened = true;
    this.#onChange();
    if (this.#reveal.isDrawing && !this.#archived) await this.#reveal.finish(this.#app.store, () => this.views);
    this.#reveal.hold("drawing", false);
  }

  /** @param {Command} command @returns {Promise<void>} resolves once the host's next message may follow it into the queue */
  async #execute(command) {
    const { store, commands } = this.#app;
    // These decide by the state, so the commands before them must have run.
    if (LOADS.includes(command.type)) await commands.send("edit", () => {});
    switch (command.type) {
      case "load": {
        const source = { run: sourceText(command.run), settings: command.settings ?? "" };
        const kept = this.#source;
        this.#source = source;
        const playsOn = store.state.playback.isPlaying && isOn(this.options, "autoplay");
        if (!(await this.#open(source))) this.#source = kept;
        else if (playsOn && !(await this.#waitsForReader())) await commands.send("edit", () => store.playback.play());
        return this.#onChange();
      }
      case "start":
        if (store.state.playback.figure) {
          // Without reduced motion, it is playing already.
          if (store.state.preferences.isCalm && !(await this.#waitsForReader())) await this.#send({ type: "play" });
          return;
        }
        if (!(await this.#waitsForReader()) && !this.#isMomentUnseen()) await this.#playFromPoster();
        this.#isFresh = false;
        this.#isPlayDeferred = Boolean(challengeOf(store.state)) && branchOf(store.state)?.acts.length === 0;
        return;
      case "restore":
        await this.#open({ run: command.link, settings: "" }, true);
        return;
      case "reset": {
        const { isPlaying } = store.state.playback;
        await this.#open(this.#source);
        if (isPlaying && !(await this.#waitsForReader())) await this.#send({ type: "play" });
        return;
      }
      case "configure": {
        const comparison = () => this.#hasSecondRun && this.options.get("compare");
        const mode = () => `${this.isFigure} ${isOn(this.options, "steps")} ${this.#isAdjusted}`;
        const before = { comparison: comparison(), poll: this.options.get("poll"), speed: JSON.stringify(speedIn(this.options)), mode: mode() };
        this.#query = command.query;
        this.#showView();
        this.#onChange();
        if (comparison() !== before.comparison || this.options.get("poll") !== before.poll || mode() !== before.mode) {
          await this.#open(this.#source);
          return;
        }
        if (JSON.stringify(speedIn(this.options)) !== before.speed) store.playback.setSpeed(speedIn(this.options));
        if (store.state.playback.figure && !this.#isAdjusted) await commands.send("edit", (controls) => this.#figure.configure(controls, this.options));
        break;
      }
      case "seek": {
        const position = await positionForHost(command.tick);
        if (position && this.#archived) this.#archived.send({ type: "seek", tick: position.tick });
        else if (position) this.#send({ type: "seek", ...position }).catch(reportError);
        return;
      }
      case "theme":
        store.preferences.setTheme(command.theme === "auto" ? "system" : command.theme);
        break;
      case "visible":
        this.#reveal.hold("host", !command.isVisible);
        break;
      default:
        if (!this.#archived) this.#send(command).catch(reportError);
    }
    this.#archived?.send(command);
  }

  async #playFromPoster() {
    const { store, commands } = this.#app;
    const { earlier, shown } = store.state.run;
    const tick = earlier || shown.tick > 0 || this.options.get("still") ? 0 : await posterTick(branchOf(store.state)?.cluster ?? "");
    // An empty embed's poster does not show the story, so there is no tick to match.
    if (tick === 0 || this.isEmpty) return this.#archived ? this.#archived.send({ type: "play" }) : this.#send({ type: "play" });
    await commands.send("edit", async (controls) => {
      await this.#control(controls, { type: "seek", tick });
      // Playback first holds the card at that tick for its reading time, and then continues.
      store.playback.play();
    });
  }

  /**
   * Whether to start paused: a challenge has a time limit, a selected poll lasts only one tick, and an experiment does not play its run.
   */
  async #waitsForReader() {
    const { state } = this.#app.store;
    if (this.options.has("poll") || this.hidesRun) return true;
    return state.run.earlier ? isChallenge(state.run.earlier.link) : Boolean(challengeOf(state));
  }

  /** Whether the author chose a tick that the poster could not show. The embed then starts paused at it. */
  #isMomentUnseen() {
    const { earlier, shown } = this.#app.store.state.run;
    const tick = earlier ? Number(valueIn(earlier.link, "at")) : shown.tick;
    return tick > 0 && !this.options.has("autoplay") && (!this.options.get("still") || this.views.includes("executor"));
  }

  /** Applies the view options. The route has the most detailed level of the timeline that is shown. */
  #showView() {
    const level = this.views.findLast((name) => name in LEVELS) ?? this.views.find((name) => name === "charts");
    // Find bugs pauses the run, so it is the screen only if no other view plays it.
    const view = level ?? this.views.find((name) => !VIEWS[name].hidesRun) ?? this.views[0];
    this.#app.store.route.showView(parseView(view) ?? "overview");
    this.#app.store.route.setRange(parseRange(this.options.get("range")));
    this.#app.store.selection.showTable(parseTable(this.options));
    this.#app.store.selection.showHistory(parseFollow(this.options) ?? cardFollow(this.#app.store.state), true);
    showExperiment(this.#app.store, this.options);
    showPlanted(this.#app.store, this.options);
    showExercise(this.#app.store, this.options, false);
  }

  /** @param {boolean} isRestored the run has the reader's actions, which must not become steps */
  #reteller(isRestored) {
    if (!this.isFigure || !isOn(this.options, "steps")) return null;
    const shown = branchOf(this.#app.store.state)?.telling;
    return isRestored && shown?.isBrokenRun ? async () => shown : storyForSteps;
  }

  /** @param {{ run: string, settings: string }} source @param {boolean} isRestored @returns whether it is shown */
  async #open({ run, settings }, isRestored = false) {
    const { store, commands, beside, now } = this.#app;
    const retell = this.#reteller(isRestored);
    const how = { isCalm: true, isGiven: run !== "", changes: Object.fromEntries(pairsOf(settings)), retell };
    this.#archived?.close();
    this.#archived = null;
    this.exactReplay = "";
    this.#isFresh = true;
    this.#isPlayDeferred = false;
    this.#isHostStepping = false;
    const { figure } = store.state.playback;
    // The actions of the last run were its author's, or are discarded on purpose, so the reader gets no offer to return to them.
    store.playback.setFigure(null);
    store.run.setActed(false);
    if (!(await commands.open(run, how))) {
      store.playback.setFigure(figure);
      return false;
    }
    beside.close();
    const controls = controlsIn(this.options.get("controls"), true);
    store.preferences.allowEditing(EDITING_CONTROLS.every((name) => controls.includes(name)));
    store.playback.setSpeed(speedIn(this.options));
    const { earlier } = store.state.run;
    const { theme } = store.state.preferences;
    if (earlier?.address && earlier.epoch >= FIRST_EMBED_EPOCH) {
      const query = new URLSearchParams(this.options);
      for (const key of ["autoplay", "at", "settings"]) query.delete(key);
      query.set("theme", theme);
      this.#archived = new ArchivedEmbed(earlier.address, earlier.link, query);
      if (this.isFigure && !this.hasOpened && !isRestored) await this.#execute({ type: "start" });
    } else {
      if (earlier) {
        this.exactReplay = earlier.link;
        await commands.open(mergeLink(earlier.link, { epoch: null, hash: null }), { isCalm: true });
      }
      if (!isRestored || !this.opened) this.opened = { link: runLink(store.state), tick: store.state.run.shown.tick };
      const group = store.state.run.frame?.groups.find(({ name }) => name === this.options.get("group"));
      if (group) now.showGroup(group.name);
      if (this.#hasSecondRun) await openComparison(this.#app, this.options.get("compare") ?? "");
      await commands.send("edit", async (controls) => {
        this.#showView();
        if (this.isFigure) await this.#figure.open(controls, this.options, isRestored);
        else if (`${this.views}` === "what-happened") await this.#seekToEnd(controls);
        await showPoll(controls, this.options.get("poll"));
        if (this.isFigure && !isRestored && !(await this.#waitsForReader())) await this.#figure.playOn(controls);
      });
    }
    this.#onChange();
    return true;
  }

  /** So that the link to the full page opens the run that was told. @param {Controls} controls */
  async #seekToEnd({ moves }) {
    const { to } = figureOf(this.options);
    if (Number.isFinite(to)) await moves.seek({ tick: to, step: 0 });
  }

  /** @param {Command} command that needs no download */
  async #send(command) {
    if (this.#isAdjusted) return;
    // A host that seeks or steps on scroll sends many, and only the last one matters.
    const key = isRepeatable(command) ? undefined : command.type;
    await this.#app.commands.send("edit", (controls) => this.#control(controls, command), key);
  }

  /** @param {Controls} controls @param {Command} command */
  async #control(controls, command) {
    const { store, moves, story } = controls;
    const { caption } = store.state.story;
    const { isPlaying } = store.state.playback;
    const isAtCard = caption?.step === "card" || caption?.step === "end";
    const isFresh = this.#isFresh;
    this.#isFresh = false;
    this.#isHostStepping = command.type === "step";
    switch (command.type) {
      case "play":
        this.#reveal.hold("reader", false);
        if (store.state.playback.figure) await this.#figure.play(controls);
        else if (!isAtCard) store.playback.play();
        else if (!isFresh) moves.togglePlay();
        return;
      case "pause":
        story.touch();
        if (isPlaying) store.takeOver();
        return;
      case "seek":
        return moves.seek({ tick: Number(command.tick), step: command.step ?? 0 });
      case "act": {
        const reason = await actForHost(controls, command.action);
        if (reason) report({ type: "refused", action: command.action, reason });
        return;
      }
      case "step":
        if (caption === null || caption.step === "challenge") return moves.stepEvent();
        // Jump straight to a numbered card, because it belongs to the text that the reader is looking at now.
        if (command.to === null) return goOn(controls);
        return goToCard(controls, Math.min(command.to, caption.told.count));
    }
  }
}
