/** The page: the header, and under it the component of the route's screen. */

import { css, html, nothing } from "lit";
import "../../browser/printing.js";
import { showsFinale } from "../../pure/rule/exercise.js";
import { short, upright, wide } from "../controls/sizes.js";
import "../guided/guided.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import "./dialog-host.js";
import "./header.js";
import "./overlays.js";
import { freePlayScreen, writeRule } from "./secondary.js";

/** @import { Screen } from "../../pure/routes.js" */
/** @import { App, State } from "../panel.js" */

const library = lazy("the course", () => import("../learn/library.js"));
const editor = lazy("the story editor", () => import("../editor/editor-screen.js"));
const findBugs = lazy("Find bugs", () => import("../bugs/find-bugs.js"));
const presenter = lazy("presenter mode", () => import("../presenter/presenter.js"));

/** @type {Record<Screen, (app: App) => unknown>} */
const COMPONENTS = {
  guided: (app) => html`<vsr-guided .app=${app}></vsr-guided>`,
  library: (app) => library(html`<vsr-library .app=${app}></vsr-library>`),
  editor: (app) => editor(html`<vsr-editor-screen .app=${app}></vsr-editor-screen>`),
  free: (app) => freePlayScreen(html`<vsr-free-play .app=${app}></vsr-free-play>`),
  bugs(app) {
    if (showsFinale(app.store.state)) return writeRule(html`<vsr-write-rule .app=${app}></vsr-write-rule>`);
    return findBugs(html`<vsr-find-bugs .app=${app}></vsr-find-bugs>`);
  },
};

export class Page extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        height: 100%;
        display: grid;
        grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
      }
      main {
        display: grid;
        grid-template: minmax(0, 1fr) / minmax(0, 1fr);
        background: var(--stage);
      }
      main:focus-visible {
        outline: none;
      }
      main > * {
        grid-area: 1 / 1;
      }
      section {
        padding: 20px;
      }
      vsr-notices {
        align-self: start;
        z-index: 8;
        margin: 8px;
        pointer-events: none;
      }
      @media ${upright}, ${short} {
        vsr-notices {
          font-size: 14px;
        }
      }
      /* A notice lies on words or on the timeline's key, and never on the cluster. */
      @media ${wide} {
        vsr-free-play + vsr-notices {
          align-self: end;
          margin-bottom: 54px;
        }
      }
      @media ${short} {
        vsr-guided + vsr-notices {
          max-width: 33%;
        }
        vsr-free-play + vsr-notices {
          justify-self: end;
          max-width: min(38%, 334px);
          margin-top: 40px;
        }
      }
      /* In a tiny window the whole page scrolls. */
      @media ${upright} {
        :host {
          min-height: 520px;
        }
      }
    `,
  ];

  /** @type {Screen | null} */
  #screen = null;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { run, route } = state;
    return [run.phase, run.frame?.replica_count, route.screen, route.isPresenting, showsFinale(state)];
  }

  /** @override */
  render() {
    const { app } = this;
    const { run, route } = this.state;
    if (run.phase === "failed") {
      return html`<section role="alert">
        <h2>The playground cannot start.</h2>
        <p>${run.failure}</p>
        <button class="link" @click=${() => location.reload()}>Reload</button>
      </section>`;
    }
    if (run.phase !== "ready") return nothing;
    if (route.isPresenting) return presenter(html`<vsr-presenter .app=${app}></vsr-presenter>`);
    return html`<vsr-header .app=${app}></vsr-header>
      <vsr-banners .app=${app}></vsr-banners>
      <main tabindex="-1">${COMPONENTS[route.screen](app)}<vsr-notices .app=${app}></vsr-notices></main>
      <vsr-dialog-host .app=${app}></vsr-dialog-host>`;
  }

  /** @override */
  updated() {
    const { run, route } = this.state;
    this.style.setProperty("--replicas", String(run.frame?.replica_count ?? 3));
    // The button that led here went with its screen. A story's card takes the focus itself.
    const hasMoved = this.#screen !== null && this.#screen !== route.screen && route.screen !== "guided";
    if (hasMoved && document.activeElement === document.body) this.renderRoot.querySelector("main")?.focus({ preventScroll: true });
    this.#screen = run.phase === "ready" ? route.screen : null;
  }
}

customElements.define("vsr-page", Page);
