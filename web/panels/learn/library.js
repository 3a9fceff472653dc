/** Learn's own screen: the course, and under it the search, the listed stories by topic, the articles and the editor. */

import { html, nothing } from "lit";
import { READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { pictureOf } from "../../pure/share/picture.js";
import { readStill } from "../../pure/share/still-code.js";
import { lessonNumber, lessonTitle } from "../../pure/story/course.js";
import { ARTICLES, FINALE } from "../../pure/story/course-texts.js";
import { searchEntry, StorySearch } from "../../pure/story/search.js";
import { isListedChallenge, sectionsOf } from "../../pure/story/topics.js";
import { withSource } from "../../pure/story/url.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import "../editor/authoring.js";
import { openReady } from "../bugs/open-ready.js";
import { sourceLinks } from "../story/sources.js";
import "./course.js";
import { libraryStyles } from "./styles.js";

/** @import { Telling } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const THUMB = { width: 264, height: 176 };
/** The lists, by their `view` in the URL. */
const LISTS = { topics: "Stories", challenges: "Challenges" };
const FLAG = html`<svg class="blank" viewBox="0 0 48 32" aria-hidden="true"><path d="M18 25V8h14l-3 4.5 3 4.5H18" fill="none" stroke="currentColor" stroke-linejoin="round" /></svg>`;
const BARS = html`<svg class="blank" viewBox="0 0 48 32" aria-hidden="true"><path d="M14 7v18m0-14h9m-9 5h20m-20 5h14" fill="none" stroke="currentColor" /></svg>`;
const EXPERIMENTS = READY_EXPERIMENTS.map((ready) => searchEntry(ready, "Experiments"));
const ARTICLE_ENTRIES = ARTICLES.map((article) => searchEntry(article, "Articles"));
const FINALE_ENTRY = searchEntry(FINALE, "");
const OTHER_ENTRIES = [FINALE_ENTRY, ...EXPERIMENTS, ...ARTICLE_ENTRIES];

/** Where the visitor is in the library. It outlives the screen, so that Back from a story returns there. */
const place = { view: "", extra: "", query: "", scrollTop: 0 };

/** On a touch screen, a focused search box raises the keyboard over the list. */
const isTouch = () => matchMedia("(pointer: coarse)").matches;

export class Library extends Panel {
  /** @override */
  static styles = [shared, libraryStyles];

  /** @type {Telling[]} */
  #stories = [];
  /** @type {Telling[]} */
  #challenges = [];
  /** @type {"idle" | "pending" | "done" | Error} */
  #download = "idle";
  /** @type {StorySearch | null} built on the first search */
  #search = null;
  /** @type {Record<string, string> | null} the poster code of each story's thumbnail, loaded with the first list */
  #stills = null;
  /** @type {Map<string, string>} */
  #drawn = new Map();

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.route.section, state.preferences.theme];
  }

  /** @override */
  willUpdate() {
    if (this.#download === "idle") void this.#loadStories();
    // An earlier search must not hide the section that a button or a URL asks for.
    const view = this.state.route.section;
    if (view !== place.view) Object.assign(place, { view, extra: "", query: "", scrollTop: 0 });
    if (!this.#stills && (view !== "stories" || place.query !== "")) void this.#loadStills();
  }

  /** @override */
  firstUpdated() {
    const isAtCourse = place.view === "stories" && place.scrollTop === 0;
    if (isAtCourse) /** @type {HTMLElement} */ (this.renderRoot.querySelector("vsr-course")).focus();
    if (isAtCourse || isTouch()) return;
    const input = this.renderRoot.querySelector("input");
    input?.focus({ preventScroll: true });
    input?.select();
  }

  /** @override */
  render() {
    const found = this.#find();
    const clear = html`<p class="all"><button @click=${() => this.#replaceQuery("")}>Clear the search</button></p>`;
    return html`<vsr-course .app=${this.app}></vsr-course>
      <div class="reference ${this.#hasList ? "tall" : ""}">
        <div class="find">
          <input
            type="search"
            aria-label="Search the stories"
            placeholder="Search all stories: fsync, split brain…"
            .value=${place.query}
            @input=${(/** @type {Event} */ { target }) => this.#setQuery(/** @type {HTMLInputElement} */ (target).value)}
          />
          ${found ? nothing : this.#shortcuts()}
        </div>
        <p class="soft" role="status" tabindex="-1">${found ? summaryOf(found) : nothing}</p>
        ${found ? [this.#list(found.stories, { hasSources: true }), clear] : this.#openPart()}
      </div>`;
  }

  get #hasList() {
    return place.view !== "stories" || place.query.trim() !== "";
  }

  #shortcuts() {
    const open = this.#hasList ? "topics" : place.extra;
    const toggle = (/** @type {string} */ part, /** @type {string} */ label) => {
      const press = () => this.#showPart(part === open ? "" : part);
      return html`<button class="quiet" aria-expanded=${part === open} @click=${press}>${label}</button>`;
    };
    return html`<div class="shortcuts">
      <button class="quiet" @click=${() => this.app.course.open("from-raft")}>I know Raft</button>
      ${toggle("topics", "All stories")} ${toggle("articles", "Articles")} ${toggle("write", "Write your own")}
    </div>`;
  }

  /** @param {string} part empty for none */
  #showPart(part) {
    const view = part in LISTS ? /** @type {keyof typeof LISTS} */ (part) : "stories";
    Object.assign(place, { view, extra: part });
    this.app.store.route.showView(view);
    void this.#reveal();
  }

  /** The course fills the screen, so what opens under it would go unseen. */
  async #reveal() {
    this.requestUpdate();
    await this.updateComplete;
    this.renderRoot.querySelector(".reference")?.scrollIntoView();
  }

  #openPart() {
    if (this.#hasList) return this.#sections();
    if (place.extra === "write") return this.#authoring();
    if (place.extra !== "articles") return nothing;
    return html`<section aria-label="Articles">
      ${ARTICLES.map(({ url, title, hook }) => html`<p><a href=${url}>${title}</a><br /><span class="hook">${hook}</span></p>`)}
    </section>`;
  }

  #authoring() {
    const title = branchOf(this.state)?.telling?.title;
    return html`<section aria-label="Write your own">
      <p class="hook">
        A <a href="docs/stories.html" target="_blank">story</a> or a
        <a href="docs/challenges.html" target="_blank">challenge</a> is a Markdown file that fits into a URL.
        Start from a template, or from your last run${title ? ` (${title})` : ""}.
      </p>
      <div class="row">
        <button @click=${() => this.app.store.route.openEditor({ kind: "new" })}>New story</button>
        <vsr-authoring .app=${this.app}></vsr-authoring>
      </div>
    </section>`;
  }

  #find() {
    if (place.query.trim() === "" || this.#download !== "done") return null;
    const { frame } = this.state.run;
    // Rule and invariant names come with the first frame. An index without them is not kept.
    const search = this.#search ?? new StorySearch([...this.#stories, ...this.#challenges, ...OTHER_ENTRIES], frame ?? { mutations: [], checks: [] });
    if (frame) this.#search = search;
    return search.find(place.query);
  }

  /** @param {string} query */
  #setQuery(query) {
    place.query = query;
    void this.#reveal();
  }

  /**
   * The pressed button disappears with the old list, so focus moves to the search box, or on a touch screen to the result count.
   * @param {string} query
   */
  #replaceQuery(query) {
    this.#setQuery(query);
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(isTouch() ? "[role=status]" : "input"))?.focus();
  }

  #sections() {
    if (this.#download instanceof Error) return html`<p class="lazy" role="alert">${this.#download.message} <button @click=${this.#retry}>Retry</button></p>`;
    if (this.#download !== "done") return html`<p class="lazy" aria-busy="true">Loading the story library…</p>`;
    const button = (/** @type {string[]} */ [view, label]) =>
      html`<button aria-pressed=${view === place.view} @click=${() => this.#showPart(view)}>${label}</button>`;
    return html`<nav aria-label="Library sections">${Object.entries(LISTS).map(button)}</nav>
      ${place.view === "challenges" ? this.#challengeList() : this.#storyList()}`;
  }

  #storyList() {
    const sections = sectionsOf(this.#stories);
    const listedCount = sections.flatMap(({ stories }) => stories).length;
    return html`<p class="soft intro">${listedCount} stories, one for each idea. Search finds all ${this.#stories.length}.</p>
      ${sections.map(({ title, stories }) => html`<h3>${title}</h3>${this.#list(stories)}`)}`;
  }

  #challengeList() {
    return html`<p class="soft intro">Reach a goal with a few tools and a limited number of actions. Easiest first.</p>
      ${this.#list(this.#challenges.filter(isListedChallenge))}`;
  }

  /** A search also matches sources, so its results show them. @param {Telling[]} stories */
  #list(stories, { hasSources = false } = {}) {
    return html`<ol>
      ${stories.map(
        (story) => html`<li>
          <button class="story" @click=${() => this.#open(story)}>
            ${this.#picture(story)}<b>${titleOf(story)}</b><span class="hook">${story.hook}</span>
          </button>
          <p class="level">${kindOf(story)}</p>
          ${hasSources && story.sources.length > 0 ? html`<p class="sources">Source: ${sourceLinks(story.sources)}</p>` : nothing}
        </li>`,
      )}
    </ol>`;
  }

  async #loadStories() {
    this.#download = "pending";
    try {
      [this.#stories, this.#challenges] = await Promise.all([this.app.audience.library(), this.app.audience.challenges()]);
      this.#download = "done";
    } catch (error) {
      this.#download = /** @type {Error} */ (error);
    }
    this.requestUpdate();
    await this.updateComplete;
    if (place.scrollTop > 0) this.scrollTop = place.scrollTop;
    else if (place.view !== "stories") void this.#reveal();
    place.scrollTop = 0;
  }

  #retry = () => {
    this.#download = "idle";
    this.#stills = null;
    this.#replaceQuery(place.query);
  };

  async #loadStills() {
    this.#stills = {};
    const response = await fetch(new URL(STILLS.thumbnails, import.meta.url)).catch(() => null);
    // Thumbnails are optional.
    if (!response?.ok) return;
    this.#stills = await response.json();
    this.requestUpdate();
  }

  /** @param {Telling} story */
  #picture(story) {
    if (story.challenge_fields || story === FINALE_ENTRY) return FLAG;
    if (EXPERIMENTS.includes(story)) return BARS;
    const name = story.name ?? "";
    const look = document.documentElement.dataset.theme === "dark" ? "dark" : "light";
    const key = `${look} ${name}`;
    if (!this.#drawn.has(key)) {
      const still = readStill(this.#stills?.[name] ?? "");
      if (!still) return html`<span class="blank"></span>`;
      this.#drawn.set(key, `data:image/svg+xml,${encodeURIComponent(pictureOf(still, { ...THUMB, look }))}`);
    }
    return html`<img alt="" loading="lazy" src=${this.#drawn.get(key) ?? ""} />`;
  }

  /** @param {Telling} story */
  #open(story) {
    place.scrollTop = this.scrollTop;
    const ready = READY_EXPERIMENTS[EXPERIMENTS.indexOf(story)];
    const article = ARTICLES[ARTICLE_ENTRIES.indexOf(story)];
    if (ready) void openReady(this.app, ready);
    else if (article) location.assign(article.url);
    else if (story === FINALE_ENTRY) void this.app.course.open(FINALE.name);
    else void this.app.audience.open({ ...story, link: withSource(story.link, story) });
  }
}

/** @param {Telling} story */
function kindOf(story) {
  if (EXPERIMENTS.includes(story)) return "experiment";
  return ARTICLE_ENTRIES.includes(story) ? "article" : story.level;
}

/** @param {Telling} story */
function titleOf(story) {
  if (lessonNumber(story) > 0) return `Lesson ${lessonNumber(story)}: ${lessonTitle(story)}`;
  return story.challenge_fields ? `Challenge: ${story.title}` : story.title;
}

/** @param {ReturnType<StorySearch["find"]>} found */
function summaryOf({ stories, isPartial }) {
  if (stories.length === 0) return "No stories match. Try a broader term, such as partition, crash or disk.";
  if (isPartial) return "No story matches every word. These match some of them.";
  return stories.length === 1 ? "1 story" : `${stories.length} stories, best match first`;
}

customElements.define("vsr-library", Library);
