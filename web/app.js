/**
 * The way in: hangs the page into the document, and wires it to what stands behind it and to keyboard, address, theme and
 * fonts. The one module that knows all rooms. Must never hold state or draw.
 */

import { html, render } from "lit";
// Before any element is defined.
import "./browser/translation.js";
import { Address } from "./browser/address.js";
import { onFrame, wake } from "./browser/animation.js";
import { preventDragSelection } from "./browser/dragging.js";
import { loadFonts } from "./browser/fonts.js";
import { listenToGifts } from "./browser/given.js";
import { optionsInUrl } from "./browser/embed/parent.js";
import { followSight, isEmbed, isSmallDevice } from "./browser/host.js";
import { listenToKeys } from "./browser/keys.js";
import { guardSliders } from "./browser/slider-swipes.js";
import { isOnPlayButton, listenToTouches } from "./browser/touches.js";
import { stopWatchOnInput } from "./browser/watch-input.js";
import { SCREENS } from "./pure/routes.js";
import { limitCheckpoints, limitRunMemory } from "./sim/engine.js";
import { isReturning } from "./state/course/progress-keys.js";
import { draftBeforeReload } from "./state/editor/draft-keys.js";
import { makeParts } from "./state/parts.js";
import { keepBranches } from "./state/run/stored-branches.js";
import { goOn, goToCard } from "./state/story/moves.js";
import { keepBesideCard } from "./state/what-happened/arrivals.js";
import { followTheme } from "./browser/theme.js";
import { wide } from "./panels/controls/sizes.js";
import { lazy } from "./panels/lazy.js";
import "./panels/shell/page.js";
import { freePlayScreen } from "./panels/shell/secondary.js";
import "./panels/shell/way.js";

const earlierBuild = lazy("the earlier version", () => import("./panels/shell/earlier.js"));

/** The checkpoint budget where memory is scarce. A post may have many embeds, and a phone kills a large tab without warning. */
const SMALL_CHECKPOINT_BYTES = 16 * 1024 * 1024;
if (isEmbed || isSmallDevice()) limitCheckpoints(SMALL_CHECKPOINT_BYTES);
const SMALL_RUN_MEBIBYTES = 256;
if (isSmallDevice()) limitRunMemory(SMALL_RUN_MEBIBYTES);

// A shared run may need free play, which then downloads beside the engine. If that fails, the screen tries again.
if (!isEmbed && location.hash.length > 1) freePlayScreen.preload().catch(() => {});

/** The page's element, and the read-only door by which tests look in. */
class App extends HTMLElement {
  #parts = makeParts();
  #app = this.#parts.app;
  /** @type {(() => void)[]} */
  #leave = [];

  connectedCallback() {
    const app = this.#app;
    const { store, commands } = app;
    if (isEmbed) commands.keepLaterActions();
    const query = new URLSearchParams(isEmbed ? optionsInUrl() : location.search);
    const calm = matchMedia("(prefers-reduced-motion: reduce)");
    const pressNextIfAsked = async () => {
      if (!document.documentElement.hasAttribute("data-next")) return;
      document.documentElement.removeAttribute("data-next");
      await commands.send("edit", async (controls) => {
        if (store.state.run.hasActed) return;
        await goToCard(controls, 1);
        if (!calm.matches) await goOn(controls);
      });
    };
    const onOpened = () => {
      keepBesideCard(store);
      void pressNextIfAsked();
    };
    // embed.html loads the chunk that defines vsr-embed before it creates this element.
    const draw = () => {
      const { earlier } = store.state.run;
      render(html`${isEmbed ? html`<vsr-embed .app=${app}></vsr-embed>` : earlier ? earlierBuild(html`<vsr-earlier .app=${app}></vsr-earlier>`) : html`<vsr-page .app=${app}></vsr-page>`}<vsr-way .app=${app}></vsr-way>`, this);
    };
    const draft = isEmbed ? null : draftBeforeReload();
    if (draft) store.route.openEditor({ kind: "restore", id: draft });
    else if (!isEmbed && isReturning()) history.replaceState(null, "", "?view=stories");
    let wasEarlier = false;
    const redraw = store.subscribe(({ run: { earlier } }) => {
      if ((earlier !== null) === wasEarlier) return;
      wasEarlier = earlier !== null;
      draw();
    });
    draw();
    const uncover = store.subscribe(({ run: { phase, earlier } }) => {
      if (phase === "loading" && !earlier) return;
      document.querySelector("#loading")?.remove();
      uncover();
      // Any earlier, the fonts would take bandwidth from the engine.
      requestAnimationFrame(() => setTimeout(() => loadFonts().then(wake)));
    });
    this.#leave = [
      followMedia(calm, (isCalm) => store.preferences.setCalm(isCalm)),
      followMedia(matchMedia(wide.cssText), (isWide) => store.preferences.setWide(isWide)),
      redraw,
      listenToTouches((event) => isOnPlayButton(event) || app.audience.touch()),
      stopWatchOnInput(app),
      ...(isEmbed ? [] : [listenToTouches(() => app.course.touch()), app.course.follow()]),
      guardSliders(),
      preventDragSelection(),
      followTheme(store, query.get("theme")),
      listenToGifts(store, (text) => {
        void commands.open(text, { isCalm: true, isGiven: true });
      }),
      ...(isEmbed ? [] : [keepBranches(app, () => sessionStorage, VERSION)]),
      ...(isEmbed ? [] : [listenToKeys(app), app.places.follow(), new Address(app).follow(onOpened)]),
      store.subscribe(wake),
      animate(this.#parts),
    ];
  }

  disconnectedCallback() {
    for (const leave of this.#leave) leave();
  }

  /** @returns {string} the run hash at the shown place */
  get runHash() {
    return this.#app.store.state.run.frame?.hash ?? "";
  }

  /** @returns {number} the shown tick */
  get tick() {
    return this.#app.store.state.run.shown.tick;
  }

  /** @returns {number} the farthest tick of the shown branch */
  get liveTick() {
    const { branches, branch } = this.#app.store.state.run;
    return branches.find(({ id }) => id === branch)?.live.tick ?? 0;
  }

  /** @returns {boolean} whether it is on its way to another run or place */
  get isSeeking() {
    return !this.#app.commands.isIdle;
  }

  /** Resolves once every command has run. */
  idle() {
    return this.#app.commands.idle();
  }

  /** @returns {string} the link of what is shown */
  get link() {
    return this.#app.now.link();
  }

  /** @returns {{ memory: number, checkpoints: number, lastMs: number } | null} bytes that the run holds */
  get footprint() {
    return this.#parts.seeker.sim?.footprint ?? null;
  }

  /** @returns {number[]} ticks at which a memory checkpoint stands */
  get checkpointTicks() {
    return this.#parts.seeker.sim?.checkpointTicks ?? [];
  }

  /**
   * @param {number} tick
   * @returns {string | null} the hash that was seen there
   */
  hashAt(tick) {
    return this.#parts.recorder.hashAt(tick, this.#app.store.state.run.branch);
  }
}

/**
 * @param {MediaQueryList} media
 * @param {(matches: boolean) => void} report called now, and at each change
 * @returns {() => void} stops it
 */
function followMedia(media, report) {
  const listener = () => report(media.matches);
  listener();
  media.addEventListener("change", listener);
  return () => media.removeEventListener("change", listener);
}

/**
 * @param {ReturnType<typeof makeParts>} parts
 * @returns {() => void} stops it
 */
function animate({ app, recorder }) {
  const isSeen = followSight();
  let isMoving = false;
  return onFrame((time) => {
    recorder.fade(time);
    const isShown = isSeen() && (isEmbed || SCREENS[app.store.state.route.screen].hasRun);
    if (isShown) app.commands.animate(time, !isMoving);
    const { isPlaying } = app.store.state.playback;
    const { caption } = app.store.state.story;
    const { dialog } = app.store.state.route;
    isMoving = isShown && (isPlaying || (dialog === null && Boolean(caption?.told.restMs)));
    return isMoving;
  });
}

customElements.define("vsr-app", App);
