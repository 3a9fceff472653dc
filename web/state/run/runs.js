/** Replaces the shown run with one that was loaded, or with a new one. The old run stays as a branch. */

import { actsOf, comparePositions, mergeLink, parsePosition, valueIn } from "../../pure/link.js";
import { commandLink, newRunLink } from "../../pure/new-run.js";
import { proofText } from "../../pure/proof.js";
import { isNoteTooLong } from "../../pure/share/note.js";
import { isAboutExecutor } from "../../pure/story/playback.js";
import { withSource } from "../../pure/story/url.js";
import { Engine, EngineTrap } from "../../sim/engine.js";
import { StoryLoadError, storyIndex } from "../../sim/stories.js";
import { branchWith, findBranch, rootBranch, storyKey } from "../branches.js";
import { messageOf, tellTrap } from "../errors.js";
import { branchOf, challengeOf } from "../store.js";
import { loadRun } from "./load.js";

/** @import { Screen } from "../../pure/routes.js" */
/** @import { Telling } from "../../pure/types.js" */
/** @import { Sim } from "../../sim/engine.js" */
/** @import { Loaded, LoadedRun, Rejected, Source } from "./load.js" */

/**
 * @typedef {object} Display
 * @property {boolean} isCalm stay paused
 * @property {boolean} [reusesBranch] return to the branch with this run if there is one, as Back and Forward should
 * @property {boolean} [isOwn] the visitor made this run, so it does not open as a shared one
 * @property {number} [toldUntil] the end of the sender's account, if the text is only the fragment of its URL
 * @property {() => void} [onShown] chooses the screen, as part of the same navigation. Without it, a given run is shown
 * @typedef {Source & Display} OpenOptions
 */

export class Runs {
  #store;
  #seeker;
  #wait;
  #openAgain;
  #count = 0;
  /** The branch that was shown before a reload. Other branches may have the same URL. @type {number | null} */
  #lastShown = null;

  /**
   * @param {import("../store.js").Store} store
   * @param {import("./seeker.js").Seeker} seeker
   * @param {import("./queue.js").CommandQueue["wait"]} wait
   * @param {(text: string, how: OpenOptions) => Promise<unknown>} openAgain for the button after a failed download
   */
  constructor(store, seeker, wait, openAgain) {
    this.#store = store;
    this.#seeker = seeker;
    this.#wait = wait;
    this.#openAgain = openAgain;
  }

  /**
   * Lists the branches from before a reload, so that the page's URL returns to one of them.
   * @param {import("../branches.js").Branch[]} branches
   * @param {number} shown
   */
  restore(branches, shown) {
    this.#count = Math.max(0, ...branches.map(({ run }) => run));
    this.#lastShown = shown;
    this.#store.run.restore(branches);
  }

  /**
   * Loads the story of a branch from before a reload, if it has one.
   * @param {number} id
   * @returns {Promise<boolean>} whether the branch can be shown
   */
  async loadStoredStory(id) {
    const { run, notices } = this.#store;
    const branch = run.value.branches.find((other) => other.id === id);
    if (!branch?.storedStory) return true;
    const loaded = await this.#wait(loadRun(branch.storedStory.link, {}));
    if (loaded.kind === "run") run.reviseStory(branch.run, loaded.telling);
    if ("error" in loaded) notices.notify(`The branch was not opened. ${messageOf(loaded.error)}`, "warn");
    return loaded.kind === "run";
  }

  /**
   * Opens a variant of the shown run, whose story has been downloaded. `Commands.open` is for any other run.
   * @param {string} link
   * @param {OpenOptions} how
   */
  async open(link, how) {
    const loaded = await this.#wait(loadRun(link, how));
    return this.show(link, loaded, how, this.#store.state.route.screen);
  }

  /**
   * Bad input is reported, and the current run stays. Without a current run, the default cluster opens.
   * @param {string} text what was loaded
   * @param {Loaded} loaded
   * @param {OpenOptions} how
   * @param {Screen} screen on which the visitor asked for it
   * @returns {Promise<boolean>} false if the current run stays
   */
  async show(text, loaded, how, screen) {
    const { run, playback, notices } = this.#store;
    if (loaded.kind !== "failed") this.#listStories();
    if (loaded.kind === "rejected" && this.#seeker.sim && !run.value.trap) {
      notices.set({ broken: { ...this.#brokenLink(text, loaded.error, how), isRunKept: true } });
      return false;
    }
    await this.#replace(false, async () => {
      if (how.isGiven && "source" in loaded) run.set({ given: { link: loaded.source } });
      switch (loaded.kind) {
        case "run":
          return this.#showRun(loaded, how, screen);
        case "earlier":
          this.#seeker.close();
          playback.pause();
          return run.set({ earlier: loaded.earlier });
        case "elsewhere":
          return location.assign(loaded.url);
        case "rejected":
          return this.#showDefault(text, loaded, how);
        case "failed":
          return this.#fail(text, loaded.error);
      }
    });
    return true;
  }

  /**
   * Starts again with other settings or another seed.
   * @param {Record<string, string | number | null>} changes
   * @param {{ isPaused?: boolean, leavesStory?: boolean }} how leavesStory: a story keeps only its seed and fault profile
   * @returns {Promise<boolean>} whether it began; if not, the store says why
   */
  async start(changes, { isPaused = false, leavesStory = false } = {}) {
    const store = this.#store;
    const branch = branchOf(store.state);
    const cluster = branch?.cluster ?? "v=1";
    const telling = challengeOf(store.state) && (branch?.telling ?? null);
    const isStory = !telling && Boolean(branch?.telling ?? valueIn(cluster, "story") ?? valueIn(cluster, "do"));
    const fail = (/** @type {unknown} */ error) => this.#fail(newRunLink(cluster, changes), error);
    const engine = await this.#wait(Engine.make().catch(fail));
    if (!engine) return false;
    let link = "";
    /** @type {Sim} */
    let sim;
    try {
      const { settings } = engine.read(cluster);
      const chosen = (/** @type {string} */ key) => changes[key] ?? valueIn(settings, key);
      const keepsOnlySeed = leavesStory && isStory;
      link = keepsOnlySeed ? commandLink(chosen("seed") ?? "", chosen("faults") ?? "none") : newRunLink(settings, changes);
      sim = engine.start(link);
    } catch (error) {
      if (error instanceof EngineTrap) fail(error);
      else store.notices.set({ runError: { message: messageOf(error), refusal: link ? engine.linkRefusal(link) : null } });
      return false;
    }
    const changed = Object.entries(changes).flatMap(([key, value]) => (value === null ? [] : [`${key} ${value}`]));
    await this.#replace(true, async () => {
      store.run.set({ given: { link: withSource(link, telling) } });
      await this.#begin(sim, link, { isCalm: isPaused, name: changed.join(", ") || "reset", telling });
    });
    return true;
  }

  /** The index has a story in full once it has been downloaded. */
  #listStories() {
    const { story } = this.#store;
    const index = storyIndex();
    if (index.some((entry, position) => entry !== story.value.stories[position])) story.setIndex(index);
  }

  /** @param {boolean} hasActed afterwards @param {() => Promise<unknown>} replace */
  async #replace(hasActed, replace) {
    const { run } = this.#store;
    run.set({ isOpening: true });
    try {
      await replace();
      run.set({ hasActed, isOpening: false });
    } finally {
      if (run.value.isOpening) run.set({ isOpening: false });
    }
  }

  /** @param {LoadedRun} loaded @param {OpenOptions} how @param {Screen} screen */
  async #showRun({ found, sim, name, telling, epoch, note }, how, screen) {
    const { notices, preferences } = this.#store;
    const { isGiven, reusesBranch = false, words = null, onShown } = how;
    // A story goes on by itself, once its first card was read.
    const isCalm = how.isCalm && (telling === null || preferences.value.isCalm);
    const isShown = await this.#begin(sim, found.link, { isCalm, name, telling, reusesBranch, note });
    // The hash of another epoch is no proof.
    if (isShown && !epoch) this.#verify(sim, found.link, found.isHashComputed ?? false);
    if (onShown) onShown();
    else if (isGiven) this.#chooseScreen(screen, telling);
    const problems = words === null ? (telling?.problems.filter(({ warning }) => !warning) ?? []) : [];
    notices.set({ epoch, problems, refusedNote: note !== null && isNoteTooLong(note) ? note : null });
    if (isShown && found.isFromFlags) notices.set({ commandSeed: valueIn(sim.link(), "seed") });
    if (found.warning !== null) notices.notify(found.warning, "warn");
    for (const remark of found.notes) notices.notify(`Note: ${remark}.`);
  }

  /** @param {string} text @param {Rejected} rejected @param {OpenOptions} how */
  async #showDefault(text, { error, engine }, how) {
    // Another run would replace the URL in the address bar, and a reload could not retry the download.
    if (error instanceof StoryLoadError && !how.isGiven) return this.#fail(text, error);
    const link = newRunLink(engine.defaultLink, { faults: "none" });
    await this.#begin(engine.start(link), link, { isCalm: how.isCalm, name: "default cluster" });
    this.#store.notices.set({ broken: this.#brokenLink(text, error, how) });
  }

  /** @param {string} text @param {unknown} error @param {OpenOptions} how */
  #brokenLink(text, error, { isCalm, words = null, changes = {}, note = null }) {
    const retry = () => this.#openAgain(text, { isCalm, isGiven: true, words, changes, note });
    return { link: text, text: messageOf(error), retry: error instanceof StoryLoadError ? retry : null };
  }

  /** @param {string} link @param {unknown} error */
  #fail(link, error) {
    if (error instanceof EngineTrap) tellTrap(this.#store, error, link);
    else this.#store.run.set({ phase: "failed", failure: messageOf(error) });
  }

  /** @param {Screen} from @param {Telling | null} telling */
  #chooseScreen(from, telling) {
    const { route } = this.#store;
    // The visitor may have gone to another screen while it was loading.
    if (route.value.screen === from) route.showRun();
    if (telling) route.closePanel();
    if (route.value.screen !== from) route.setLevel(isAboutExecutor(telling) ? "executor" : "overview");
  }

  /**
   * @param {Sim} sim
   * @param {string} link
   * @param {{ isCalm: boolean, name: string, reusesBranch?: boolean, telling?: Telling | null, note?: string | null }} how
   *   note: without one, a branch that is reused keeps its own
   * @returns {Promise<boolean>} false if the engine trapped
   */
  async #begin(sim, link, { isCalm, name, reusesBranch = false, telling = null, note = null }) {
    const { run, playback, notes } = this.#store;
    this.#count += 1;
    const cluster = mergeLink(sim.link(), { act: null, at: null, hash: null });
    const at = parsePosition(valueIn(link, "at") ?? "");
    const known = reusesBranch ? await this.#findKnown(cluster, actsOf(link), telling) : undefined;
    const root = known ?? rootBranch(run.nextBranch(), this.#count, cluster, actsOf(link), name, telling);
    if (note !== null) notes.attach(root, note);
    if (run.value.earlier) run.set({ earlier: null, phase: "loading" });
    this.#seeker.open(sim, root);
    const to = at ?? { tick: 0, step: 0 };
    const isShown = await (known ? this.#seeker.go(root.id, to) : this.#seeker.goToNew(root, to));
    if (isShown && !isCalm && !at) playback.play();
    return isShown;
  }

  /** @param {string} cluster @param {string[]} acts @param {Telling | null} telling @returns the branch of that run */
  async #findKnown(cluster, acts, telling) {
    const { run } = this.#store;
    const { branches } = run.value;
    const lastShown = branches.filter(({ id }) => id === this.#lastShown);
    this.#lastShown = null;
    // After Undo of a story's answer, the URL no longer says which answer its branch belongs to.
    const [last] = lastShown;
    const hasLastStory = telling && last?.storedStory?.source === withSource("", telling);
    if (hasLastStory && last.cluster === cluster && last.acts.join() === acts.join() && last.storedStory?.key !== storyKey(telling)) {
      if (await this.loadStoredStory(last.id)) return branchWith(run.value.branches, last.id);
    }
    const known = findBranch([...branches, ...lastShown], cluster, acts, telling);
    if (!known?.storedStory) return known;
    run.reviseStory(known.run, telling);
    return branchWith(run.value.branches, known.id);
  }

  /** Compares the link's hash with the replay's. @param {Sim} sim @param {string} link @param {boolean} isHashComputed */
  #verify(sim, link, isHashComputed) {
    const at = valueIn(link, "at");
    const hash = valueIn(link, "hash");
    const position = parsePosition(at ?? "");
    if (at === null || position === null || hash === null || comparePositions(position, sim.place()) !== 0) return;
    /** @type {import("../../pure/proof.js").Proof} */
    const proof = { is: sim.hash() === hash ? "verified" : "differs", tick: position.tick, isHashComputed };
    this.#store.run.set({ proof });
    this.#store.notices.say(proofText(proof));
  }
}
