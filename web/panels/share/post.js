/** Share's embedded playground: a live preview, options and the code to paste. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { timelineView, viewOf } from "../../pure/routes.js";
import { copyText } from "../../browser/clipboard.js";
import { embedUrl } from "../../browser/public-address.js";
import { shareUrl } from "../../browser/share-url.js";
import { viewQuery } from "../../browser/view-query.js";
import { writeExperiment } from "../../pure/analysis/experiment.js";
import { tableCues, writeTable } from "../../pure/table/choice.js";
import { comparisonOf } from "../../pure/comparison.js";
import { CONTROLS, controlsIn, isFreeRun } from "../../pure/embed-options.js";
import { EMBEDDABLE, VIEWS, viewsIn } from "../../pure/share/embed-views.js";
import { secondsText } from "../../pure/format.js";
import { changedKeys, mergeLink, runOf, valueIn } from "../../pure/link.js";
import { FORMATS, figureCode, intactStory } from "../../pure/figure/snippet.js";
import { splitStory } from "../../pure/story/url.js";
import { drawExercise } from "../../pure/rule/draw.js";
import { writeExercise } from "../../pure/rule/exercise.js";
import { isPicture } from "../../pure/share/pictures.js";
import { experimentCode, pictureCoder, posterCode, SKETCH_LENGTH_MAX } from "../../pure/share/poster-code.js";
import { codeFor, FILE_KINDS, frameName } from "../../pure/share/snippets.js";
import { startOfPlay } from "../../pure/share/starts.js";
import { captionedStill } from "../../pure/share/picture.js";
import { codeOf } from "../../pure/share/still-code.js";
import { PictureReader } from "../../state/analysis/picture-reader.js";
import { RuleChecker } from "../../state/analysis/rule-checker.js";
import { linkOf } from "../../state/branches.js";
import { messageOf } from "../../state/errors.js";
import { fragmentForm } from "../../pure/share/url-forms.js";
import { stillAt } from "../../state/preview-still.js";
import { branchOf, challengeOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { shownCue, shownMarks } from "../stage/pointing.js";
import { imageName } from "./portrait.js";
import "./embeds-copy.js";
import { exportStyles } from "./export-styles.js";
import { frameSource } from "./own-copy.js";
import "./public-address.js";
import { sceneOf } from "./scenes.js";

/** @typedef {import("../../pure/share/snippets.js").FileKind} FileKind */

const HEIGHT = { min: 240, usual: 420, combined: 560, max: 900 };
/** On a phone, views are under each other. */
const STACKED = { views: 3, height: 920, each: 240, below: 560 };
const CAPTION_MAX = 200;
/** The formats that can hold a story as Markdown. @type {Partial<Record<FileKind, keyof typeof FORMATS>>} */
const STORY_FORMATS = { element: "element", markdown: "element", mdbook: "element", mdx: "mdx", vue: "vue", hugo: "hugo" };
const THEMES = { auto: "Reader's setting", light: "Light", dark: "Dark" };

export class Post extends Panel {
  /** @override */
  static styles = [
    shared,
    exportStyles,
    css`
      .wide {
        flex: 1 1 100%;
      }
      input[type="number"] {
        width: 5.5em;
      }
      [role="group"] {
        gap: 0 12px;
        font-size: 14px;
      }
      [role="group"] > span {
        width: 100%;
      }
      p,
      vsr-portrait {
        margin-top: 10px;
      }
    `,
  ];

  /** @type {FileKind} */
  #kind = "html";
  #theme = "auto";
  #caption = "";
  /** Null until the author sets it. @type {number | null} */
  #height = null;
  /** Null until the author sets it. @type {string | null} */
  #controls = null;
  /** @type {import("../../pure/share/embed-views.js").ViewName[]} */
  #views = [];
  /** Whether Play starts at the shown tick. Null until the author chooses. @type {boolean | null} */
  #startsHere = null;
  #compare = "";
  #second = { still: "", error: "" };
  #message = "";
  /** By view. @type {Record<string, PictureReader>} */
  #readers = {};

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    const { beside } = this.state.run;
    const other = beside && branchOf(beside.app.store.state);
    const task = this.#task;
    this.#caption = this.#defaultCaption().slice(0, CAPTION_MAX);
    this.#views = task ? [task] : viewsIn(this.#shownViews(), other !== null);
    if (this.#ownStory) this.#kind = "element";
    this.#compare = other ? linkOf(other, null) : "";
    void this.#loadSecondRun();
  }

  /** A story that the author wrote. A built-in one needs only its id. */
  get #ownStory() {
    const story = intactStory(branchOf(this.state));
    return story?.packed && !this.#task ? story : null;
  }

  /** The open tab of Find bugs, if an embed can show it. */
  get #task() {
    const view = viewOf(this.state.route);
    if (view === "experiment" && !this.state.jobs.experimentState) return undefined;
    return EMBEDDABLE.find((name) => name === view && VIEWS[name].hidesRun);
  }

  /** @returns {string} the run's picture and level, as a value of `show` */
  #shownViews() {
    const level = timelineView(this.state.route);
    const { table } = this.state.selection;
    if (level !== "overview") return table ? `${level} logs` : level;
    return table || this.#storyShowsLogs ? "cluster logs" : "cluster";
  }

  #defaultCaption() {
    const task = this.#task;
    const variants = this.state.jobs.experimentState?.summaries ?? [];
    if (task === "experiment") return variants.map(({ label }) => label).join(" vs ");
    if (task) return VIEWS[task].label;
    return branchOf(this.state)?.telling?.title ?? "A Viewstamped Replication cluster";
  }

  /** @override */
  render() {
    const address = this.#address();
    if (address === null) return nothing;
    const isTall =
      this.#views.length > 1 || this.#views.some((view) => view === "executor" || VIEWS[view].hidesRun) || this.state.story.caption?.step === "challenge";
    const height = this.#height ?? (isTall ? HEIGHT.combined : HEIGHT.usual);
    // A story fits on one screen, whatever its views.
    const isStacked = this.#height === null && this.#views.length >= STACKED.views && !branchOf(this.state)?.telling;
    const preview = fragmentForm(address);
    const embed = {
      ...frameSource(address),
      page: embedUrl(shareUrl(this.app)),
      image: imageName(this.state, "png"),
      caption: this.#caption,
      height,
      ...(isStacked && { fluidHeight: stackedHeight(this.#views.length, height) }),
    };
    const story = this.#ownStory;
    const format = story && STORY_FORMATS[this.#kind];
    // The hash would no longer match once the author edits the script.
    const changes = story ? changedKeys(story.link, mergeLink(this.#link(), { epoch: null, hash: null, text: null })) : {};
    const readable = { ...embed, page: splitStory(embed.page).rest, image: "", markdown: story?.words ?? "", changes };
    const code = format ? figureCode(format, readable) : codeFor(this.#kind, embed);
    return html`<vsr-public-address @change=${this.#edit(() => {})}></vsr-public-address>
      ${this.#isImage ? nothing : keyed(preview, html`<iframe class="preview" name=${frameName(preview)} src=${preview} title="Preview" height=${height}></iframe>`)}
      ${this.#fields(height)}
      <p class="soft">${format ? FORMATS[format].hint : FILE_KINDS[this.#kind].hint}</p>
      <vsr-embeds-copy ?hidden=${this.#isImage} @change=${this.#edit(() => {})}></vsr-embeds-copy>
      <textarea class="code" readonly aria-label="Code" .value=${code} @focus=${(/** @type {Event} */ event) => /** @type {HTMLTextAreaElement} */ (event.target).select()}></textarea>
      <div class="row copy">
        <button class="main" @click=${() => this.#copy(code)}>Copy code</button>
        <span role="status">${this.#message}</span>
      </div>
      ${this.#isImage ? html`<vsr-portrait png-only .app=${this.app}></vsr-portrait>` : nothing}`;
  }

  /** An embed of such a story has the logs unless `show` says otherwise. */
  get #storyShowsLogs() {
    return tableCues(branchOf(this.state)?.telling?.cues).length > 0;
  }

  get #isImage() {
    return this.#kind.startsWith("image");
  }

  /** @param {number} height */
  #fields(height) {
    const isCompared = this.#views.includes("compare");
    const controls = controlsIn(this.#controls, isFreeRun(this.state.story.caption, isCompared));
    const setViews = (/** @type {string} */ list) => {
      this.#views = viewsIn(list, false);
      void this.#loadSecondRun();
    };
    const setCompare = (/** @type {string} */ value) => {
      this.#compare = value;
      void this.#loadSecondRun();
    };
    return html`<div class="fields">
      <label>Format
        <select @change=${this.#edit((value) => (this.#kind = /** @type {FileKind} */ (value)))}>
          ${Object.entries(FILE_KINDS).map(([kind, { name }]) => html`<option value=${kind} ?selected=${kind === this.#kind}>${name}</option>`)}
        </select>
      </label>
      <label class="wide">Caption
        <input type="text" dir="auto" maxlength=${CAPTION_MAX} .value=${this.#caption} @change=${this.#edit((value) => (this.#caption = value))} />
      </label>
      ${this.#checkboxes(
        "Show",
        EMBEDDABLE.filter((view) => (view === "experiment" ? this.state.jobs.experimentState : view === this.#task || !VIEWS[view].hidesRun)),
        this.#views,
        (view) => VIEWS[view].label,
        setViews,
      )}
      <label class="wide" ?hidden=${!isCompared || this.#isImage}>Second run
        <input type="text" placeholder="A share URL, or settings such as seed=8" .value=${this.#compare} @change=${this.#edit(setCompare)} />
        ${this.#second.error ? html`<span role="alert">${this.#second.error}</span>` : nothing}
      </label>
      ${this.#checkboxes(
        "Controls",
        [CONTROLS[0], "kill", ...CONTROLS.slice(1)],
        controls,
        (name) => name.charAt(0).toUpperCase() + name.slice(1),
        (list) => (this.#controls = list || "none"),
      )}
      ${this.#startField()}
      <label ?hidden=${this.#isImage}>Theme
        <select @change=${this.#edit((value) => (this.#theme = value))}>
          ${Object.entries(THEMES).map(([theme, label]) => html`<option value=${theme}>${label}</option>`)}
        </select>
      </label>
      <label ?hidden=${["element", "vue", "url"].includes(this.#kind) || this.#isImage}>Height
        <input type="number" min=${HEIGHT.min} max=${HEIGHT.max} step="10" .value=${live(String(height))}
          @change=${this.#edit((value) => (this.#height = Math.min(HEIGHT.max, Math.max(HEIGHT.min, Number(value) || HEIGHT.usual))))} />
      </label>
    </div>`;
  }

  #startField() {
    const earlier = this.#earlierStart;
    if (earlier === null || this.#isImage) return nothing;
    const isHere = this.#start === null;
    return html`<label>Start at
      <select @change=${this.#edit((value) => (this.#startsHere = value === "here"))}>
        <option value="earlier" .selected=${!isHere}>${earlier === 0 ? "The beginning" : `Before anything happens: ${secondsText(earlier)}`}</option>
        <option value="here" .selected=${isHere}>This moment: ${secondsText(this.state.run.shown.tick)}</option>
      </select>
    </label>`;
  }

  /** @returns {number | null} the tick from which Play shows all that the author did; null unless that is before the shown one */
  get #earlierStart() {
    const branch = branchOf(this.state);
    const isStill = this.#views.every((view) => VIEWS[view].hidesRun || view === "what-happened");
    if (!branch || isStill || this.#views.includes("crashes") || challengeOf(this.state)) return null;
    const tick = branch.telling ? 0 : startOfPlay(branch.acts, this.app.now.faultHistory(0) ?? []);
    return tick !== null && tick < this.state.run.shown.tick ? tick : null;
  }

  /** @returns {number | null} where Play starts; null for the shown tick */
  get #start() {
    const { caption } = this.state.story;
    // An author who has selected a poll, zoomed in or stopped in the middle of a story means that moment.
    const isInStory = caption !== null && !isFreeRun(caption, false) && branchOf(this.state)?.acts.length === 0;
    const isMomentMeant = isInStory || Object.keys(this.#momentOptions()).length > 0;
    return (this.#startsHere ?? isMomentMeant) ? null : this.#earlierStart;
  }

  /** @returns {Record<string, string>} the options that name something at the shown tick */
  #momentOptions() {
    const poll = this.#views.includes("executor") && new URLSearchParams(viewQuery(this.state, "executor")).get("poll");
    const { follow, range, view = "clients" } = Object.fromEntries(new URLSearchParams(viewQuery(this.state)));
    return { ...(poll && { poll }), ...(range && this.#views.some((name) => name === view) && { range }), ...(follow && { follow }) };
  }

  /**
   * @template {string} Name
   * @param {string} title
   * @param {readonly Name[]} names
   * @param {Name[]} checked
   * @param {(name: Name) => string} label
   * @param {(list: string) => void} set
   */
  #checkboxes(title, names, checked, label, set) {
    const toggle = (/** @type {Name} */ name) => set(names.filter((each) => checked.includes(each) !== (each === name)).join(" "));
    return html`<div class="wide row" role="group" aria-label=${title} ?hidden=${this.#isImage}>
      <span class="soft">${title}</span>
      ${names.map((name) => html`<label class="check"><input type="checkbox" .checked=${live(checked.includes(name))} @change=${this.#edit(() => toggle(name))} />${label(name)}</label>`)}
    </div>`;
  }

  /**
   * @param {(value: string) => void} set
   * @returns {(event: Event) => void} the change handler of a field
   */
  #edit(set) {
    return (event) => {
      set(/** @type {HTMLInputElement} */ (event.target).value);
      this.#message = "";
      this.requestUpdate();
    };
  }

  /** @returns {string} the run that the embed opens */
  #link() {
    const link = this.app.now.link();
    const show = this.#views.join(" ");
    const { crashes } = this.state.jobs;
    // A planted bug or a rule has its own runs, so the reader need not wait for a replay of this one.
    if (show === "bug" || show === "rule") return mergeLink("v=1", { epoch: valueIn(link, "epoch") });
    // An embed tries the crashes from its tick on.
    const hasCrashes = show === "crashes" && crashes?.branch === this.state.run.branch;
    const start = hasCrashes ? crashes.range.from : this.#start;
    return start === null ? link : mergeLink(link, { at: start || null, hash: null });
  }

  /** @returns {string | null} the URL of the frame */
  #address() {
    const { frame, packets, group, forecast } = this.state.run;
    const { now } = this.app;
    if (!frame) return null;
    const experiment = this.#views.includes("experiment") ? this.state.jobs.experimentState : null;
    const branch = branchOf(this.state);
    const isOtherRun = experiment && branch && runOf(linkOf(branch, null)) !== runOf(experiment.request.base);
    const link = isOtherRun ? experiment.request.base : this.#link();
    const address = new URL(`embed.html#${link}`, location.href);
    const query = address.searchParams;
    const measure = this.state.jobs.forms.experiment?.distribution;
    if (experiment) writeExperiment(experiment.request, experiment.request.base, query, measure);
    if (this.#views.includes("bug")) {
      const planted = new URLSearchParams(viewQuery(this.state, "bug"));
      for (const [key, value] of planted) if (key === "bug" || key === "first") query.set(key, value);
    }
    if (this.#views.includes("rule")) writeExercise(this.state.jobs.exercise, this.state.jobs.ruleDrafts, query);
    const cluster = captionedStill(frame, packets, now.ticks, { marks: shownMarks(this.state), cue: shownCue(this.state), forecast });
    const compare = this.#views.includes("compare") ? this.#second.still : "";
    const others = { compare, experiment: experimentCode(experiment, measure), rule: this.#ruleSketch(), ...this.#sketches() };
    query.set("still", posterCode(codeOf(cluster), others));
    if (this.#theme !== "auto") query.set("theme", this.#theme);
    query.set("caption", this.#caption);
    if (this.#views.join(" ") !== "cluster" || this.#storyShowsLogs) query.set("show", this.#views.join(" "));
    if (this.#views.includes("compare") && this.#compare !== "") query.set("compare", this.#compare);
    if (this.#start === null) for (const [key, value] of Object.entries(this.#momentOptions())) query.set(key, value);
    // Without actions, What happened would end where Play starts.
    else if (this.#views.includes("what-happened") && !branch?.acts.length) query.set("to", String(frame.tick));
    if (this.#views.includes("logs")) writeTable(this.state.selection.table, query);
    if (group !== null) query.set("group", group);
    if (this.#controls !== null) query.set("controls", this.#controls);
    return address.href;
  }

  /** @returns {Record<string, string>} the poster's code for each picture that has been read */
  #sketches() {
    const views = this.#views.filter(isPicture);
    const codes = views.map((view) => {
      this.#readers[view] ??= new PictureReader(() => this.requestUpdate());
      const paint = this.#readers[view].painter(this.app, view, sceneOf(this.state, view));
      return [view, paint ? pictureCoder(view, paint)(SKETCH_LENGTH_MAX / views.length) : ""];
    });
    return Object.fromEntries(codes);
  }

  #ruleSketch() {
    const { exercise } = this.state.jobs;
    const checker = this.app.jobs.get(RuleChecker);
    const info = this.#views.includes("rule") && checker.infoOf(exercise);
    if (!info) return "";
    const draft = checker.draftOf(exercise);
    // The code separates its views with asterisks, and its marks with underscores.
    const coder = pictureCoder("rule", (form) => drawExercise(info, draft, form).replaceAll("_", "ˍ").replaceAll("*", "×"));
    return coder(SKETCH_LENGTH_MAX);
  }

  async #loadSecondRun() {
    const branch = branchOf(this.state);
    if (!branch || !this.#views.includes("compare")) return;
    const second = { still: "", error: "" };
    this.#second = second;
    const comparison = comparisonOf(linkOf(branch, null), this.#compare, branch.telling?.rules ?? []);
    try {
      if (comparison) second.still = await stillAt(comparison.other, this.state.run.shown.tick, () => this.isConnected && this.#second === second);
      else second.error = "Enter how the second run differs from this one.";
    } catch (error) {
      second.error = messageOf(error);
    }
    this.requestUpdate();
  }

  /** @param {string} code */
  async #copy(code) {
    const isCopied = await copyText(code, this.renderRoot);
    if (!isCopied) this.renderRoot.querySelector("textarea")?.focus();
    this.#message = isCopied ? "Copied." : "Clipboard access was denied. The code is selected, so you can copy it yourself.";
    this.requestUpdate();
  }
}

/** @param {number} views @param {number} height in a wide column @returns {string} a CSS length */
function stackedHeight(views, height) {
  const stacked = STACKED.height + (views - STACKED.views) * STACKED.each;
  // The factor makes it a step.
  return `clamp(${height}px, (${STACKED.below + 1}px - 100cqw) * ${stacked}, ${stacked}px)`;
}

customElements.define("vsr-post", Post);
