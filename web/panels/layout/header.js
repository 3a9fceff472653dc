/** The page header: title, path, run controls, invariant status and the page-wide buttons. */

import { css, html, nothing, svg } from "lit";
import { screenOf } from "../../pure/screens.js";
import { Panel, shared } from "../panel.js";
import "./path.js";
import "./run-controls.js";
import { short } from "./sizes.js";
import "./verdict.js";

/** @typedef {import("../../state/store.js").Theme} Theme */

/** @type {Record<Theme, Theme>} */
const NEXT_THEME = { system: "light", light: "dark", dark: "system" };

export class Header extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      header {
        display: flex;
        gap: 6px;
        align-items: center;
        flex-wrap: wrap;
        min-height: 58px;
        padding: 0 16px 0 20px;
        border-bottom: 1px solid var(--rule);
      }
      hgroup {
        margin-right: 18px;
        white-space: nowrap;
      }
      h1 {
        margin: 0;
        font: 600 20px/1.15 var(--serif);
        letter-spacing: -0.01em;
      }
      hgroup p {
        color: var(--soft);
        font-size: 12.5px;
      }
      vsr-path {
        align-self: stretch;
      }
      .tools {
        display: flex;
        gap: inherit;
        align-items: center;
        margin-left: auto;
      }
      button.quiet {
        padding-inline: 7px;
      }
      button.icon {
        display: grid;
        place-items: center;
        width: 28px;
        padding: 0;
      }
      a {
        padding: 4px;
        color: var(--soft);
        font-size: 14px;
        text-decoration: none;
      }
      svg {
        width: 16px;
      }
      @media (width < 1260px) {
        hgroup p {
          font-size: min(11px, 2.6vw);
          line-height: 1;
        }
      }
      @media ${short} {
        hgroup p {
          display: none;
        }
      }
      @media (width < 1380px) {
        header {
          gap: 4px;
        }
        hgroup {
          margin-right: 6px;
        }
        button {
          padding-inline: 8px;
        }
      }
      @media (width < 960px), ${short} {
        header {
          gap: 6px 3px;
          min-height: 0;
          padding: 6px 10px;
        }
        h1 {
          font-size: 17px;
        }
        button {
          padding-inline: 9px;
          font-size: 14px;
        }
      }
      @media (width < 520px), (760px <= width < 900px) and (height >= 520px) {
        .present {
          display: none;
        }
      }
      @media (width < 440px) {
        h1 {
          font-size: min(17px, 4vw);
        }
        header {
          column-gap: 2px;
          padding-inline: clamp(4px, 15vw - 44px, 10px);
        }
        button.icon {
          width: 24px;
        }
        a {
          padding-inline: 2px;
        }
        hgroup {
          margin: 0;
        }
        button {
          padding-inline: 6px;
        }
      }
      @media (width < 760px) {
        vsr-run-controls,
        .exploring vsr-path {
          order: 1;
        }
        vsr-run-controls {
          flex: 1 1 75%;
          min-width: 0;
        }
      }
      /* A story needs the room. Explore has them all. */
      @media (width < 900px) {
        .guided vsr-run-controls {
          display: none;
        }
      }
      @media (width < 480px) {
        :is(.guided, .search) a {
          display: none;
        }
      }
      /* Beside a card and a full table, a small screen has no room for a second row. The Settings panel has the same fields. */
      @media (width < 600px) and (height < 760px) {
        :host([compact]) :is(vsr-run-controls, vsr-path) {
          display: none;
        }
      }
      @media ${short} and (width < 760px) {
        hgroup {
          margin: 0;
        }
        h1 {
          font-size: 14px;
        }
        vsr-run-controls {
          order: 0;
          flex: 0 1 auto;
        }
        .exploring vsr-run-controls {
          display: none;
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.theme, state.isExploring, screenOf(state)];
  }

  /** @override */
  render() {
    const screen = screenOf(this.state);
    // The search is about many runs, so the settings and the verdict of the last one would mislead.
    const hasRun = screen !== "search";
    const isExploring = hasRun && this.state.isExploring;
    const { store } = this.app;
    return html`<header class="${screen} ${isExploring ? "exploring" : ""}">
      <hgroup>
        <h1>VSR Playground</h1>
        <p>Viewstamped Replication</p>
      </hgroup>
      <vsr-path .app=${this.app}></vsr-path>
      ${hasRun ? html`<vsr-run-controls .app=${this.app}></vsr-run-controls>` : nothing}
      <div class="tools">
        ${hasRun ? html`<vsr-verdict .app=${this.app}></vsr-verdict>` : nothing}
        ${isExploring ? this.#secondary() : nothing}
        ${
          screen === "guided"
            ? html`<a href="article.html" title="An illustrated introduction to consensus and deterministic simulation">Article</a>`
            : html`<a href="docs/index.html" target="_blank">Docs</a>`
        }
        <button @click=${() => store.showDialog("shelf")}>Stories</button>
        <button class="main" @click=${() => store.showDialog("share")}>Share</button>
      </div>
    </header>`;
  }

  /** The page-wide buttons that Explore adds. */
  #secondary() {
    const { theme } = this.state;
    const { store } = this.app;
    return html`<button class="quiet icon" aria-label="Theme: ${theme}" title="Theme: ${theme}" @click=${() => store.setTheme(NEXT_THEME[theme])}>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <circle cx="8" cy="8" r="6.2" fill=${theme === "dark" ? "currentColor" : "none"} stroke="currentColor" stroke-width="1.5" />
          ${theme === "system" ? svg`<path d="M8 1.8a6.2 6.2 0 0 1 0 12.4z" fill="currentColor"/>` : nothing}
        </svg>
      </button>
      <button class="quiet icon" aria-label="Help" title="Keyboard shortcuts and legend" @click=${() => store.showDialog("keys")}>?</button>
      <button class="quiet present" title="Present in full screen (F)" @click=${() => store.setPresenting(true)}>Present</button>`;
  }
}

customElements.define("vsr-header", Header);
