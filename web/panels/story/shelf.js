/** The library: a dialog that lists the built-in stories, challenges and experiments one section at a time, or ranked by a search. */

import { css, html, nothing } from "lit";
import { READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { pictureOf } from "../../pure/share/picture.js";
import { readStill } from "../../pure/share/still-code.js";
import { sectionsOf } from "../../pure/story/library.js";
import { StorySearch } from "../../pure/story/search.js";
import { withSource } from "../../pure/story/url.js";
import { Dialog } from "../share/dialogs.js";
import { shared } from "../panel.js";
import "../editor/authoring.js";
import { openReady } from "../experiment/open-ready.js";
import { sourceLinks } from "./sources.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */

const THUMB = { width: 264, height: 176 };
const TAGS_SHOWN = 3;
const CHALLENGES = { title: "Challenges", description: "Reach a goal with a few tools and a limited number of actions. Easiest first.", isNumbered: true };
const CHALLENGES_INDEX = 1;
const FLAG = html`<svg class="blank" viewBox="0 0 48 32" aria-hidden="true"><path d="M18 25V8h14l-3 4.5 3 4.5H18" fill="none" stroke="currentColor" stroke-linejoin="round" /></svg>`;
const BARS = html`<svg class="blank" viewBox="0 0 48 32" aria-hidden="true"><path d="M14 7v18m0-14h9m-9 5h20m-20 5h14" fill="none" stroke="currentColor" /></svg>`;
const EXPERIMENTS = {
  title: "Experiments",
  description: "Each runs hundreds of seeds in your browser, and compares the values of one setting.",
  isNumbered: false,
  // Experiments are listed as stories, with only the fields that the list and the search read.
  stories: READY_EXPERIMENTS.map(
    ({ title, hook, tags }) => /** @type {Telling} */ (/** @type {unknown} */ ({ title, hook, tags, shelf: "Experiments", rules: [], sources: [], cards: [] })),
  ),
};

/** On a touch screen, a focused search box raises the keyboard over the list. */
const isTouch = () => matchMedia("(pointer: coarse)").matches;

export class ShelfDialog extends Dialog {
  /** @override */
  static styles = [
    shared,
    Dialog.dialogStyles,
    css`
      .row:has(vsr-authoring) {
        margin-bottom: 10px;
      }
      dialog {
        width: min(1160px, calc(100vw - 24px));
        height: calc(100dvh - 40px);
      }
      input {
        width: 100%;
        margin: 2px 0 8px;
        padding: 8px 12px;
        font: inherit;
        color: inherit;
        background: none;
        border: 1px solid var(--edge);
        border-radius: 8px;
      }
      nav {
        display: flex;
        flex-wrap: wrap;
        gap: 6px;
      }
      nav button {
        padding: 2px 9px;
        font-size: 13.5px;
      }
      nav button[aria-pressed="true"] {
        background: var(--ink);
        color: var(--on);
      }
      h3 {
        font: 600 19px/1.3 var(--serif);
        margin: 22px 0 2px;
      }
      ol {
        list-style: none;
        margin: 8px 0 0;
        padding: 0;
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(min(380px, 100%), 1fr));
        gap: 8px;
      }
      li {
        display: grid;
        grid-template: 1fr auto auto / minmax(0, 1fr);
        border: 1px solid var(--rule);
        border-radius: 8px;
      }
      .story {
        display: grid;
        grid-template: auto 1fr / 88px minmax(0, 1fr);
        gap: 2px 12px;
        align-content: start;
        text-align: left;
        white-space: normal;
        padding: 10px 12px 6px;
        border: 0;
        font-weight: 400;
      }
      img,
      .blank {
        grid-row: 1 / 3;
        width: 88px;
        aspect-ratio: 3 / 2;
        border-radius: 5px;
        background: var(--stage);
      }
      b {
        font-weight: 600;
      }
      .hook {
        color: var(--soft);
        font-size: 13.5px;
        line-height: 1.4;
        text-wrap: pretty;
      }
      .tags,
      .sources {
        margin: 2px 12px 6px;
        color: var(--soft);
        font-size: 12.5px;
        overflow-wrap: anywhere;
      }
      .tags {
        display: flex;
        flex-wrap: wrap;
        align-items: center;
        gap: 4px;
      }
      .tags button {
        min-height: 24px;
        padding: 0 8px;
        border-color: var(--rule);
        border-radius: 12px;
        font: inherit;
      }
      .level {
        width: 96px;
        text-transform: capitalize;
      }
      .all {
        margin-top: 12px;
      }
      a {
        color: inherit;
      }
      @media (max-width: 560px) {
        dialog {
          padding: 14px 12px;
        }
        nav {
          flex-wrap: nowrap;
          overflow-x: auto;
          padding: 3px;
        }
        nav button {
          flex: none;
        }
        .level {
          width: auto;
          margin-right: 4px;
        }
      }
    `,
  ];

  #query = "";
  /** @type {Telling[]} */
  #stories = [];
  /** @type {Telling[]} */
  #challenges = [];
  /** @type {"idle" | "pending" | "done" | Error} */
  #download = "idle";
  /** @type {StorySearch | null} built on the first search */
  #search = null;
  /** @type {Record<string, string> | null} the poster code of each story's thumbnail, loaded when the library first opens */
  #stills = null;
  /** @type {Map<string, string>} */
  #drawn = new Map();

  /** The section that the user chose. @type {number | null} */
  #section = null;

  /** As "challenges", the library opens at that section. @override @returns {"shelf" | "challenges"} */
  get dialogName() {
    return this.state.dialog === "challenges" ? "challenges" : "shelf";
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.dialog === this.dialogName, state.frame === null];
  }

  /** @override */
  render() {
    if (this.state.dialog !== this.dialogName) {
      this.#query = "";
      this.#section = null;
      if (this.#download instanceof Error) this.#download = "idle";
      return this.frame("Stories", nothing);
    }
    if (!this.#stills) void this.#loadStills();
    if (this.#download === "idle") void this.#loadStories();
    const found = this.#find();
    return this.frame(
      "Stories",
      html`<div class="row">
          <button @click=${() => this.#leave(() => this.app.audience.dare())}>Lose a write</button>
          <button @click=${() => this.#leave(() => this.app.audience.plantBug())}>Plant a bug</button>
          <vsr-authoring .app=${this.app}></vsr-authoring>
        </div>
        <input
          type="search"
          aria-label="Search the stories"
          placeholder="Search: split brain, fsync, leader election, M08 …"
          ?autofocus=${!isTouch()}
          .value=${this.#query}
          @input=${(/** @type {Event} */ event) => this.#setQuery(/** @type {HTMLInputElement} */ (event.target).value)}
        />
        <p class="soft" role="status" tabindex="-1">${found ? summaryOf(found) : nothing}</p>
        ${found ? html`${this.#list(found.stories, false)}<p class="all"><button @click=${() => this.#replaceQuery("")}>Clear the search</button></p>` : this.#sections()}`,
    );
  }

  #find() {
    if (this.#query.trim() === "" || this.#download !== "done") return null;
    const { frame } = this.state;
    // Rule and invariant names come with the first frame. An index without them is not kept.
    const search = this.#search ?? new StorySearch([...this.#stories, ...this.#challenges, ...EXPERIMENTS.stories], frame ?? { mutations: [], checks: [] });
    if (frame) this.#search = search;
    return search.find(this.#query);
  }

  /** @param {string} query */
  #setQuery(query) {
    this.#query = query;
    this.requestUpdate();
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
    const sections = sectionsOf(this.#stories);
    sections.splice(CHALLENGES_INDEX, 0, { ...CHALLENGES, stories: this.#challenges });
    sections.splice(3, 0, EXPERIMENTS);
    const shown = this.#section ?? (this.dialogName === "challenges" ? CHALLENGES_INDEX : 0);
    const { title, description, stories, isNumbered } = sections[shown];
    const choose = (/** @type {number} */ index) => {
      this.#section = index;
      this.requestUpdate();
    };
    return html`<nav aria-label="Library sections">
        ${sections.map((section, index) => html`<button aria-pressed=${index === shown} @click=${() => choose(index)}>${section.title}</button>`)}
      </nav>
      <h3>${title}</h3>
      <p class="soft">${description} ${stories === this.#challenges ? html`<a href="docs/challenges.html" target="_blank">Write your own</a>` : nothing}</p>
      ${this.#list(stories, isNumbered)}`;
  }

  /**
   * Tags are left out of the tab order: typing one does the same, and they would more than double the tab stops.
   * @param {Telling[]} stories
   * @param {boolean} isNumbered
   */
  #list(stories, isNumbered) {
    return html`<ol>
      ${stories.map(
        (story, index) => html`<li>
          <button class="story" @click=${() => this.#open(story)}>
            ${story.challenge_fields ? FLAG : EXPERIMENTS.stories.includes(story) ? BARS : this.#picture(story.name ?? "")}<b>${isNumbered ? `${index + 1}. ` : story.challenge_fields ? "Challenge: " : ""}${story.title}</b><span class="hook">${story.hook}</span>
          </button>
          <div class="tags">
            <span class="level">${story.level ?? (EXPERIMENTS.stories.includes(story) ? "experiment" : "")}</span>
            ${story.tags.slice(0, TAGS_SHOWN).map((tag) => html`<button tabindex="-1" aria-label="Search for ${tag}" @click=${() => this.#replaceQuery(tag)}>${tag}</button>`)}
          </div>
          ${story.sources.length > 0 ? html`<p class="sources">Source: ${sourceLinks(story.sources)}</p>` : nothing}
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
  }

  #retry = () => {
    this.#download = "idle";
    this.#stills = null;
    this.#replaceQuery(this.#query);
  };

  async #loadStills() {
    this.#stills = {};
    const response = await fetch(new URL(STILLS.thumbnails, import.meta.url)).catch(() => null);
    // Thumbnails are optional.
    if (!response?.ok) return;
    this.#stills = await response.json();
    this.requestUpdate();
  }

  /** @param {string} name */
  #picture(name) {
    const look = document.documentElement.dataset.theme === "dark" ? "dark" : "light";
    const key = `${look} ${name}`;
    if (!this.#drawn.has(key)) {
      const still = readStill(this.#stills?.[name] ?? "");
      if (!still) return html`<span class="blank"></span>`;
      this.#drawn.set(key, `data:image/svg+xml,${encodeURIComponent(pictureOf(still, { ...THUMB, look }))}`);
    }
    return html`<img alt="" loading="lazy" src=${this.#drawn.get(key) ?? ""} />`;
  }

  /** @param {() => unknown} open */
  #leave(open) {
    this.close();
    open();
  }

  /** @param {Telling} story */
  #open(story) {
    this.close();
    const ready = READY_EXPERIMENTS[EXPERIMENTS.stories.indexOf(story)];
    if (ready) void openReady(this.app, ready);
    else void this.app.audience.open({ ...story, link: withSource(story.link, story) });
  }
}

/** @param {ReturnType<StorySearch["find"]>} found */
function summaryOf({ stories, isPartial }) {
  if (stories.length === 0) return "No stories match. Try a broader term, such as partition, crash or disk.";
  if (isPartial) return "No story matches every word. These match some of them.";
  return stories.length === 1 ? "1 story" : `${stories.length} stories, best match first`;
}

customElements.define("vsr-shelf-dialog", ShelfDialog);
