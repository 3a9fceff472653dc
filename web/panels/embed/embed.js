/** The layout of an embed: the controls and views that its author chose, the story card, the playback bar and the caption. */

import { html, nothing } from "lit";
import "../data/send.js";
import "../data/requests.js";
import "../timeline/groups.js";
import "../shell/overlays.js";
import "../stage/pair.js";
import "../share/leave.js";
import "../stage/active-faults.js";
import "../stage/fault-tools.js";
import "../logs/logs.js";
import "../stage/narration.js";
import "../stage/tool-prompt.js";
import "../details/account.js";
import "../timeline/run-bar.js";
import "../timeline/transport.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { EmbedController } from "../../browser/embed/controller.js";
import { hasCardPictures } from "../../browser/embed/opening.js";
import { preferredHeight, report, runInUrl } from "../../browser/embed/parent.js";
import { failureOf, lacksDownload } from "../../browser/embed/reports.js";
import { openInNewTab } from "../../browser/new-tab.js";
import { controlsIn, isFreeRun, unknownControls } from "../../pure/embed-options.js";
import { writtenLabel } from "../../pure/rule/written.js";
import { VIEWS } from "../../pure/share/embed-views.js";
import { pictureText } from "../../pure/share/picture.js";
import { clusterOf } from "../../pure/share/still.js";
import { embedControls, outlineOf } from "../../pure/share/story-embed.js";
import { languageOf } from "../../pure/story/language.js";
import { branchOf, cardFuzz, openCard, showsCardPicture, showsTable } from "../../state/store.js";
import { cardExercise } from "../../state/story/exercise.js";
import { cardEditor, guidedScreen, guidedStyles, hasDecision, lessonClass, scrubber } from "../guided/screen.js";
import { cardSheet } from "../details/sheet.js";
import { insetClass, insetStyles, isInset } from "../details/inset.js";
import { cardPicture, experiment, plant, timeline, writeRule } from "../shell/secondary.js";
import { RENDER } from "../shell/views.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import "./crashes.js";
import { FIGURE_ICONS } from "./figure-steps.js";
import { embedStyles } from "./styles.js";

/** @typedef {Readonly<import("../../state/store.js").State>} State */

/** The names in `PICTURES`, which only a figure downloads. */
const PICTURE_VIEWS = ["clients", "charts", "messages", "executor", "logs"];
const figureView = lazy("the figure", () => import("./figure-views.js"));
const adjustView = lazy("the figure", () => import("../fault-edit/adjust-view.js"));
const whatHappened = lazy("What happened", () => import("./what-happened-view.js"));
/** @type {Record<string, typeof figureView | undefined>} */
const LAZY_VIEWS = {
  messages: timeline,
  charts: timeline,
  executor: timeline,
  clients: timeline,
  experiment,
  bug: plant,
  rule: writeRule,
  "what-happened": whatHappened,
};

export class Embed extends Panel {
  /** @override */
  static styles = [shared, embedStyles, insetStyles, guidedStyles];

  /** @type {EmbedController | null} */
  #controller = null;
  #sizes = new ResizeObserver(() => {
    this.#reportHeight();
    if (this.#hasCard) requestAnimationFrame(() => this.#measureBar());
  });
  #reported = { key: "", needed: 0 };

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    if (this.#controller) return;
    this.#controller = new EmbedController(this.app, () => this.requestUpdate());
    this.#controller.start();
    // Their code downloads beside the engine. If that fails, the view tries again.
    for (const view of this.#controller.views) {
      const code = this.#controller.isFigure && PICTURE_VIEWS.includes(view) ? figureView : LAZY_VIEWS[view];
      code?.preload().catch(() => {});
    }
    if (this.#controller.options.has("adjust")) adjustView.preload().catch(() => {});
    hasCardPictures(runInUrl())
      .then((isNeeded) => (isNeeded ? cardPicture.preload() : undefined))
      .catch(() => {});
  }

  /** @override @param {State} state */
  watched(state) {
    const { phase, earlier, beside, frame, seeking } = state.run;
    return [
      phase,
      earlier,
      beside,
      openCard(state),
      isInset(state) && insetClass(state),
      showsCardPicture(state),
      cardFuzz(state),
      showsTable(state, false),
      seeking?.isLong,
      state.story.caption?.step,
      frame?.replica_count,
      branchOf(state)?.telling,
      state.playback.figure,
      hasDecision(state),
      lessonClass(state),
      cardExercise(state)?.id,
      writtenLabel(frame),
      state.notices.broken,
      state.playback.figure && figureButton(state),
    ];
  }

  /** @override */
  render() {
    const { app, state } = this;
    const controller = this.#controller;
    if (lacksDownload(state) && document.querySelector("#still")) return nothing;
    if (state.run.phase === "failed") return html`<p class="note" role="alert">${failureOf(state)}</p>`;
    if (state.run.earlier) return state.run.earlier.address ? nothing : html`<p class="note" role="status">${state.run.earlier.text}</p>`;
    if (state.run.phase === "loading" || !controller || this.#isCovered) return nothing;
    const { options, exactReplay } = controller;
    const views = this.#views();
    if (options.has("adjust") && !state.notices.broken) {
      const view = html`<vsr-adjust-view .app=${app} .query=${String(options)} .opened=${controller.opened}></vsr-adjust-view>`;
      return html`<main class="views">${adjustView(view)}</main>${this.#writtenRules()}`;
    }
    if (controller.isFigure) return this.#figure(controller);
    const isFree = isFreeRun(state.story.caption, state.run.beside !== null);
    const { controls, faults: named, hasSend } = embedControls(options, outlineOf(branchOf(state)?.telling), isFree);
    const hasCluster = controller.views.includes("cluster");
    const unknown = state.run.frame ? unknownControls(controls, state.run.frame) : [];
    const faults = named.filter((name) => !unknown.includes(name));
    const inPicture = controls.includes("send") ? [...faults, "send"] : faults;
    const panes = views.filter(({ height }) => height);
    const inset = isInset(state) ? html`<vsr-details class=${insetClass(state)} .app=${app} .controls=${controls}></vsr-details>` : nothing;
    const caption = options.get("caption") ?? (state.story.caption?.step === "challenge" ? "" : branchOf(state)?.telling?.title);
    const { lang, dir } = languageOf(caption ?? "", branchOf(state)?.telling?.language);
    if (controller.hidesRun) {
      // These views do not play the run, so omit the tools, the timeline and the story's title.
      return html`<vsr-banners .app=${app}></vsr-banners>
        <main class="views">${views[0].render(app, [])}</main>
        <footer><span class="credit" lang=${lang} dir=${dir}>${options.get("caption")}</span><vsr-leave .app=${app} .views=${controller.views}></vsr-leave></footer>`;
    }
    const hasNarration = (isFree || (state.story.caption?.step === "broke" && !state.run.beside)) && hasCluster;
    const chips = faults.length > 0 ? html`<vsr-active-faults .app=${app} .controls=${faults}></vsr-active-faults>` : nothing;
    const requests = html`<vsr-latest-requests .app=${app} .hasWrites=${hasSend} .hasCluster=${hasCluster}></vsr-latest-requests>`;
    const hasRequests = hasSend || state.story.caption !== null;
    // A row of their own would move the cluster at the first write.
    const sharesRow = hasSend && faults.length > 0 && !state.story.caption;
    const parts = {
      sheet: this.#details(controls),
      tools: html`${faults.length > 0 ? html`<vsr-fault-tools .app=${app} .controls=${faults}></vsr-fault-tools>` : nothing}
        ${hasSend ? html`<vsr-send .app=${app}></vsr-send>` : nothing}`,
      picture: html`<main class="views ${panes.length > 1 || state.run.beside ? "crowded" : ""}" ?hidden=${panes.length === 0}>${panes.map((view) => view.render(app, inPicture, controller.views.includes("logs")))}${panes.length > 0 ? inset : nothing}</main>`,
      table: html`<div class="rows" ?hidden=${views.every(({ height }) => height)}>${views.map((view) => (view.height ? nothing : view.render(app, faults)))}${panes.length === 0 ? inset : nothing}</div>`,
      reaction: html`<div class="reaction" ?hidden=${state.story.caption?.step === "end"}>
        ${sharesRow ? html`<div class="chips">${chips}${requests}</div>` : chips}
        ${hasNarration ? html`<vsr-narration .app=${app}></vsr-narration>` : nothing}
      </div>`,
      writes: hasRequests && !sharesRow ? requests : nothing,
      steps: html`<vsr-transport .app=${app}></vsr-transport>
        ${controller.views.includes("clients") ? html`<span class="credit"></span>` : scrubber(app)}
        ${controls.includes("reset") ? html`<button @click=${() => controller.enqueue({ type: "reset" })}>Reset</button>` : nothing}
        <vsr-leave .app=${app} .views=${controller.views}></vsr-leave>`,
    };
    const screen = state.story.caption
      ? guidedScreen(app, "embed", { ...parts, status: html`<vsr-groups .app=${app}></vsr-groups>${parts.reaction}${parts.writes}` })
      : html`<div class="tools" ?hidden=${faults.length === 0 && !hasSend}>${parts.tools}</div>
          ${parts.picture}<vsr-tool-prompt .app=${app}></vsr-tool-prompt>${parts.reaction}${parts.table}${parts.writes}
          ${parts.sheet}<footer>${parts.steps}</footer>`;
    return html`
      <vsr-banners .app=${app}></vsr-banners>
      ${exactReplay ? olderVersionNote(exactReplay) : nothing}
      ${controller.isEmpty ? html`<p class="note" role="note">This embed is empty: it has no link, story or settings, so it shows the built-in introduction.</p>` : nothing}
      ${unknown.length > 0 ? html`<p class="note" role="note">This embed has no control named ${unknown.join(" or ")}. Use a tool such as crash, kill, partition or send.</p>` : nothing}
      ${this.#writtenRules()}${screen}
      ${caption ? html`<p class="caption" lang=${lang} dir=${dir}>${caption}</p>` : nothing}
      <vsr-notices .app=${app}></vsr-notices>
    `;
  }

  #writtenRules() {
    const label = writtenLabel(this.state.run.frame);
    return label ? html`<p class="note written" role="note">${label}</p>` : nothing;
  }

  /** The poster stays until the run stands at its first tick, unless there is something to report. */
  get #isCovered() {
    const { phase, earlier, seeking } = this.state.run;
    const hasNews = phase === "failed" || earlier || seeking?.isLong;
    return !this.#controller?.hasOpened && !hasNews && document.querySelector("#still") !== null;
  }

  get #hasCard() {
    return openCard(this.state) !== null && !isInset(this.state);
  }

  /** A card floats over a cluster, whose replicas must stay put. Other views make room. @param {string[]} controls */
  #details(controls) {
    if (!this.#hasCard) return null;
    const isGuided = this.state.story.caption !== null && !this.#controller?.isFigure;
    if (isGuided || this.#controller?.views.includes("cluster")) return cardSheet(this.app, controls);
    return html`<vsr-details .app=${this.app} .controls=${controls}></vsr-details>`;
  }

  /** A floating card ends above the playback bar, which a caption or scrolling can move. */
  #measureBar() {
    const bar = this.renderRoot.querySelector("footer, vsr-figure-steps, .guided-steps");
    const height = bar ? Math.max(0, innerHeight - bar.getBoundingClientRect().top) : 0;
    this.style.setProperty("--bar-height", `${height}px`);
  }

  /** @param {EmbedController} controller */
  #figure(controller) {
    const { app, state } = this;
    const { options, views } = controller;
    // The run that opened in its place would contradict the text around it.
    if (state.notices.broken && !state.notices.broken.isRunKept) return html`<p class="note" role="alert">${failureOf(state)}</p>`;
    const controls = controlsIn(options.get("controls"), false).filter((name) => name !== "decide");
    const hasSteps = Boolean(state.playback.figure?.hasSteps && (state.story.caption || state.playback.figure.decides));
    const isPlayed = !options.has("poll") && !controller.hidesRun && state.playback.figure?.from !== state.playback.figure?.to;
    const label = figureButton(state);
    const editor = cardEditor(app);
    const pictures = this.#views().map((view) => view.render(app, controls, views.includes("logs")));
    // A picture takes no press, key or swipe from its host.
    const isPicture = !controller.hidesRun && !editor && controls.length === 0 && !views.includes("what-happened");
    const description = options.get("caption") || (isPicture && state.run.frame ? pictureText(clusterOf(state.run.frame)) : "");
    return html`<vsr-banners .app=${app}></vsr-banners>
      ${state.playback.figure?.error ? html`<p class="note" role="alert">${failureOf(state)}</p>` : nothing}
      <p class="unseen">${isPicture || views.includes("what-happened") ? description : nothing}</p>
      <main class="views" ?inert=${isPicture}>${editor ?? pictures}</main>
      ${controller.hidesRun ? nothing : this.#writtenRules()}
      ${this.#details(controls)}
      <button class="toggle" ?hidden=${!isPlayed || hasSteps} aria-label=${label} title=${label} @click=${() => controller.enqueue({ type: state.playback.isPlaying ? "pause" : "play" })}>
        <svg viewBox="0 0 16 16" aria-hidden="true"><path d=${FIGURE_ICONS[label]} /></svg>
      </button>
      ${hasSteps ? html`<vsr-figure-steps .app=${app} @command=${(/** @type {CustomEvent<"play" | "pause">} */ { detail }) => controller.enqueue({ type: detail })}></vsr-figure-steps>` : nothing}
      <vsr-notices .app=${app}></vsr-notices>`;
  }

  /** @override */
  updated() {
    this.toggleAttribute(
      "with-card",
      [...this.renderRoot.children].some((child) => child.matches("vsr-details")),
    );
    document.documentElement.classList.toggle("figure", this.#controller?.isFigure ?? false);
    if (!this.#isCovered && !lacksDownload(this.state)) document.querySelector("#still")?.remove();
    this.style.setProperty("--replicas", String(this.state.run.frame?.replica_count ?? 3));
    if (this.#hasCard) this.#measureBar();
    this.#sizes.disconnect();
    for (const child of [...this.renderRoot.children, ...this.renderRoot.querySelectorAll(".guided-picture")]) this.#sizes.observe(child);
  }

  /** While a comparison is open, it takes the place of the cluster. */
  #views() {
    const names = (this.#controller?.views ?? []).filter((name) => name !== "compare");
    const { beside } = this.state.run;
    const { figure } = this.state.playback;
    const shown = beside && names.includes("cluster") ? /** @type {const} */ (["compare", ...names.filter((name) => name !== "cluster")]) : names;
    // The cards of a story with a decision each choose one picture.
    const followsCards = !figure && !names.includes("logs") && branchOf(this.state)?.telling?.alternatives?.length;
    return shown.map((name) => {
      const { height } = VIEWS[name];
      if (name === "what-happened") return this.#whatHappened();
      if (name === "cluster" && followsCards && showsTable(this.state, false)) return { height, render: RENDER.logs };
      /** @type {(typeof RENDER)[typeof name]} */
      const picture = (app) => figureView(html`<vsr-figure-view .app=${app} view=${name}></vsr-figure-view>`);
      return { height, render: figure && PICTURE_VIEWS.includes(name) ? picture : RENDER[name] };
    });
  }

  /** Its height is known once it has been drawn. */
  #whatHappened() {
    const { options, opened } = /** @type {EmbedController} */ (this.#controller);
    const view = html`<vsr-what-happened-view .app=${this.app} .query=${String(options)} .opened=${opened}
      @measured=${() => this.#reportHeight()}></vsr-what-happened-view>`;
    /** @type {import("./what-happened-view.js").WhatHappenedView | null} */
    const drawn = this.renderRoot.querySelector("vsr-what-happened-view");
    return { height: () => drawn?.neededHeight ?? 0, render: () => whatHappened(view) };
  }

  /** Reports the minimum height to the host. Within one run it never shrinks, so the host's text does not jump with each card. */
  #reportHeight() {
    const grid = this.renderRoot.querySelector(".views, .guided-editor");
    // Other figures fit any height.
    const isFixed = this.#controller?.isFigure && !this.#controller.views.includes("what-happened");
    if (!grid || innerWidth === 0 || this.#hasCard || isFixed) return;
    const rows = new Set([...grid.querySelectorAll(":scope > :not(.inset)")].map((view) => view.getBoundingClientRect().top)).size;
    const views = cardExercise(this.state) ? [VIEWS.rule] : this.#views();
    const rowHeight = Math.max(...views.map(({ height }) => height?.(this.state.run.frame?.replica_count ?? 0, innerWidth) ?? 0));
    const table = this.renderRoot.querySelector(".rows:not([hidden])");
    const heightOf = (/** @type {Element | null} */ element) => element?.getBoundingClientRect().height ?? 0;
    const whole = [...this.renderRoot.children].reduce((sum, child) => sum + (child.matches("vsr-notices, .unseen, .toggle") ? 0 : heightOf(child)), 0);
    const fixed = whole - heightOf(grid) - heightOf(table);
    // Fractions of a pixel must not round the sum up.
    const needed = Math.ceil(fixed - 0.1 + rows * rowHeight + (table ? Number.parseFloat(getComputedStyle(table).minHeight) : 0));
    const isStill = `${this.#controller?.views}` === "what-happened";
    const key = [innerWidth, branchOf(this.state)?.cluster, this.#controller?.options, isStill && needed].join();
    if (key === this.#reported.key && needed <= this.#reported.needed) return;
    this.#reported = { key, needed };
    report({ type: "height", height: Math.max(needed, preferredHeight()), needed });
  }
}

/** @param {State} state */
function figureButton({ playback: { isPlaying, figure }, run: { shown } }) {
  return isPlaying ? "Pause" : figure && shown.tick >= figure.to ? "Replay" : "Play";
}

/** @param {string} link */
function olderVersionNote(link) {
  return html`<p class="note" role="note">
    This run was recorded with an older version and may play differently here.
    <a href="${FRONT_PAGE}#${link}" target="_blank" rel="noopener" @click=${openInNewTab}>Open the exact replay</a>
  </p>`;
}

customElements.define("vsr-embed", Embed);
