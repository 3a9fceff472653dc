/**
 * Which run is shown: opens links, each in the build of its epoch, and starts runs. A run is shown where its link says,
 * never on the way there. Must never know the DOM, or what is done inside a run.
 */

import { actsOf, comparePositions, mergeLink, parsePosition, valueIn } from "../pure/link.js";
import { commandLink, newRunLink } from "../pure/new-run.js";
import { proofText } from "../pure/proof.js";
import { Engine, EngineTrap } from "../sim/engine.js";
import { builtInStory, prefetchStory, StoryLoadError, storyIndex } from "../sim/stories.js";
import { isAboutExecutor, isOfStory, isWithoutRules, narrationFor } from "../pure/story/playback.js";
import { withSource } from "../pure/story/url.js";
import { branchOf, challengeOf } from "./store.js";
import { findBranch, nameAfterActions, rootBranch } from "./branches.js";
import { findBuild, siteAbove } from "./builds.js";
import { messageOf, tellTrap } from "./errors.js";
import { findRun, fitStory, loadAnswers } from "./find-run.js";

/** @typedef {import("../sim/engine.js").Sim} Sim */
/** @typedef {import("../pure/types.js").Telling} Telling */

/** Earlier builds refuse a link that has the `text` key. */
const FIRST_EPOCH_WITH_TEXT = 3;

/** @param {Sim} sim @param {string} link @param {Telling | null} telling */
function nameOfOpened(sim, link, telling) {
  const run = sim.link();
  if (telling) return isWithoutRules(telling, run) ? `without ${valueIn(run, "mutations")}` : telling.title;
  const acts = actsOf(link);
  if (acts.length === 0) return `seed ${valueIn(run, "seed")}, no actions`;
  return nameAfterActions(acts, (action) => sim.describeAction(action));
}

/** One for the page. */
export class Opener {
  #store;
  #travel;
  #runs = 0;
  #turns = 0;
  #opening = 0;

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./travel.js").Travel} travel
   */
  constructor(store, travel) {
    this.#store = store;
    this.#travel = travel;
  }

  /** @returns {boolean} whether another run is on its way */
  get isBusy() {
    return this.#opening > 0;
  }

  /**
   * Opens what a person gives as a link or as a story; an empty text is the opening. Bad input is reported, and the current
   * run stays; without one, the default cluster opens.
   * @param {string} text
   * @param {{ isCalm: boolean, isGiven?: boolean, reusesBranch?: boolean, words?: string | null, changes?: Record<string, string | null>, onShown?: () => void }} how isCalm: nothing moves until asked; isGiven:
   *   by hand, so that the address is still another; words: the story that the link is of, where it is known; changes: link keys to override;
   *   reusesBranch: return to the branch with this run if there is one, as Back and Forward should; onShown: chooses the screen, as part of
   *   the same navigation. Without it, a run that the visitor opens is shown
   * @returns {Promise<boolean>} whether it is what is shown now
   */
  async open(text, { isCalm, isGiven = false, reusesBranch = false, words = null, changes = {}, onShown }) {
    let isRejected = false;
    const { screen } = this.#store.state.route;
    prefetchStory(text);
    const isShown = await this.#take(text, async (isLast) => {
      const engine = await Engine.make();
      if (!isLast()) return;
      try {
        if (this.#store.state.story.stories.length === 0) this.#store.story.setIndex(storyIndex());
        const found = await findRun(engine, text, { isGiven, words, changes });
        const { link, notes, story, warning, isFromFlags, isHashComputed = false } = found;
        const builtIn = await builtInStory(valueIn(link, "story"));
        if (!isLast()) return;
        if (builtIn) this.#store.story.setIndex(storyIndex());
        if (isGiven) this.#store.run.set({ given: { link: withSource(link, story) } });
        const epoch = await this.#openElsewhere(link, story, engine.epoch, isLast);
        if (epoch === "elsewhere") return;
        const sim = engine.start(link);
        const run = sim.link();
        const candidate = story ? fitStory(story, run) : builtIn;
        // A challenge stays with a run that differs from its own, so that the judge can say what differs.
        let telling = story?.challenge ? story : candidate && isOfStory(candidate, run) ? narrationFor(candidate, run) : null;
        if (telling?.alternatives) telling = await (await loadAnswers()).findAnswer(telling, run);
        if (!isLast()) return;
        const name = nameOfOpened(sim, link, telling);
        // A story goes on by itself, once its first card was read.
        const isStill = isCalm && (telling === null || this.#store.state.preferences.isCalm);
        const how = { isCalm: isStill, name, isForeign: epoch !== null, telling, reusesBranch, isHashComputed };
        await this.#begin(sim, link, how);
        if (!isLast()) return;
        if (onShown) onShown();
        else if (isGiven) this.#showGiven(screen, telling);
        this.#store.notices.set({ epoch, problems: words === null ? (telling?.problems.filter(({ warning }) => !warning) ?? []) : [] });
        if (isFromFlags) this.#store.notices.set({ commandSeed: valueIn(run, "seed") });
        if (warning !== null) this.#store.notices.notify(warning, "warn");
        for (const note of notes) this.#store.notices.notify(`Note: ${note}.`);
      } catch (error) {
        if (error instanceof EngineTrap || !isLast()) throw error;
        const retry = error instanceof StoryLoadError ? () => this.open(text, { isCalm, isGiven: true, words, changes }) : null;
        isRejected = this.#travel.sim !== null && !this.#store.state.run.trap;
        if (isRejected) {
          this.#store.notices.set({ broken: { link: text, text: messageOf(error), isRunKept: true, retry } });
          return;
        }
        // Another run would replace the URL in the address bar, and a reload could not retry it.
        if (retry && !isGiven) throw error;
        const cluster = newRunLink(engine.defaultLink, { faults: "none" });
        await this.#begin(engine.start(cluster), cluster, { isCalm, name: "default cluster" });
        if (isLast()) this.#store.notices.set({ broken: { link: text, text: messageOf(error), retry } });
      }
    });
    if (isRejected) return false;
    if (isShown) this.#store.run.set({ hasActed: false });
    return isShown;
  }

  /**
   * Starts again with another cluster or other dice; the old run stays as a branch.
   * @param {Record<string, string | number | null>} changes
   * @param {{ isPaused?: boolean, leavesStory?: boolean }} how leavesStory: a story keeps only its seed and fault profile
   * @returns {Promise<boolean>} whether it began; if not, the store says why
   */
  async start(changes, { isPaused = false, leavesStory = false } = {}) {
    const branch = branchOf(this.#store.state);
    const cluster = branch?.cluster ?? "v=1";
    const name = Object.entries(changes).flatMap(([key, value]) => (value === null ? [] : [`${key} ${value}`]));
    const telling = challengeOf(this.#store.state) && (branch?.telling ?? null);
    let hasBegun = false;
    await this.#take(newRunLink(cluster, changes), async (isLast) => {
      const engine = await Engine.make();
      if (!isLast()) return;
      let link = "";
      try {
        const { settings } = engine.read(cluster);
        const isStory = !telling && Boolean(branch?.telling ?? valueIn(cluster, "story") ?? valueIn(cluster, "do"));
        const chosen = (/** @type {string} */ key) => changes[key] ?? valueIn(settings, key);
        link = leavesStory && isStory ? commandLink(chosen("seed") ?? "", chosen("faults") ?? "none") : newRunLink(settings, changes);
        const sim = engine.start(link);
        hasBegun = true;
        this.#store.run.set({ given: { link: withSource(link, telling) } });
        await this.#begin(sim, link, { isCalm: isPaused, name: name.join(", ") || "reset", telling });
      } catch (error) {
        if (error instanceof EngineTrap) throw error;
        const refusal = link && !hasBegun ? engine.linkRefusal(link) : null;
        this.#store.notices.set({ runError: { message: messageOf(error), refusal } });
      }
    });
    if (hasBegun) this.#store.run.set({ hasActed: true });
    return hasBegun;
  }

  /** @param {import("../pure/routes.js").Screen} from the screen on which the run was asked for @param {Telling | null} telling */
  #showGiven(from, telling) {
    const { route } = this.#store;
    // The visitor may have gone to another screen while it was loading.
    if (route.value.screen === from) route.showRun();
    if (telling) route.closePanel();
    if (route.value.screen !== from) route.setLevel(isAboutExecutor(telling) ? "executor" : "overview");
  }

  /** After a trap: a new instance, run to the last place that was good. */
  async reloadBefore() {
    const { trap } = this.#store.state.run;
    if (trap) await this.open(mergeLink(trap.link, { at: Math.max(0, trap.tick) }), { isCalm: true });
  }

  /**
   * Of several that are opened at once the last one counts.
   * @param {string} link
   * @param {(isLast: () => boolean) => Promise<void>} work
   * @returns {Promise<boolean>}
   */
  async #take(link, work) {
    this.#turns += 1;
    const turn = this.#turns;
    const isLast = () => turn === this.#turns;
    this.#opening += 1;
    try {
      await work(isLast);
      return isLast();
    } catch (error) {
      if (!isLast()) return false;
      if (error instanceof EngineTrap) tellTrap(this.#store, error, link);
      else this.#store.run.set({ phase: "failed", failure: messageOf(error) });
      return true;
    } finally {
      this.#opening -= 1;
    }
  }

  /**
   * Shows a run of another epoch in its own build, where the site has it.
   * @param {string} run
   * @param {Telling | null} story
   * @param {number} ours
   * @param {() => boolean} isLast
   * @returns {Promise<"elsewhere" | import("./store.js").State["notices"]["epoch"]>} what there is to say where it is played here
   */
  async #openElsewhere(run, story, ours, isLast) {
    const theirs = Number(valueIn(run, "epoch") ?? ours);
    if (theirs === ours) return null;
    const link = theirs >= FIRST_EPOCH_WITH_TEXT ? withSource(run, story) : run;
    const above = siteAbove(location.href, ours);
    if (above !== null) {
      location.assign(`${above}${location.pathname.endsWith(".html") ? "index.html" : ""}#${link}`);
      return "elsewhere";
    }
    if (theirs > ours) return { theirs, ours, text: "" };
    for (;;) {
      const { is, address, text, retryMs } = await findBuild(location.href, theirs);
      if (!isLast()) return "elsewhere";
      if (is === "missing") return { theirs, ours, text };
      this.#travel.letGo();
      this.#store.playback.pause();
      this.#store.run.set({ earlier: { epoch: theirs, link, now: link, address: is === "there" ? address : null, text } });
      if (is === "there") return "elsewhere";
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  }

  /**
   * @param {Sim} sim
   * @param {string} link
   * @param {{ isCalm: boolean, name: string, isForeign?: boolean, reusesBranch?: boolean, telling?: Telling | null,
   *   isHashComputed?: boolean }} how isForeign: of another epoch, whose hash is no proof
   */
  async #begin(sim, link, how) {
    this.#runs += 1;
    const cluster = mergeLink(sim.link(), { act: null, at: null, hash: null });
    const { branches, earlier } = this.#store.state.run;
    const at = parsePosition(valueIn(link, "at") ?? "");
    const known = how.reusesBranch ? findBranch(branches, cluster, actsOf(link), how.telling ?? null) : undefined;
    const root = known ?? rootBranch(this.#store.run.nextBranch(), this.#runs, cluster, actsOf(link), how.name, how.telling);
    this.#store.run.set({ branches: known ? branches : [...branches, root], ...(earlier ? { earlier: null, phase: "loading" } : {}) });
    this.#travel.open(sim, root);
    const isThere = await this.#travel.go(root.id, at ?? { tick: 0, step: 0 });
    if (!isThere) {
      // Nobody saw it. One that trapped is told of by its branch.
      if (!sim.isDead && !known) this.#store.run.set({ branches: this.#store.state.run.branches.filter(({ id }) => id !== root.id) });
      return;
    }
    if (!how.isForeign) this.#prove(sim, link, how.isHashComputed);
    if (!how.isCalm && !at) this.#store.playback.play();
  }

  /**
   * @param {Sim} sim
   * @param {string} link
   * @param {boolean} isHashComputed
   */
  #prove(sim, link, isHashComputed = false) {
    const at = valueIn(link, "at");
    const hash = valueIn(link, "hash");
    const place = parsePosition(at ?? "");
    if (at === null || place === null || hash === null || sim.isDead || comparePositions(place, sim.place()) !== 0) return;
    /** @type {import("../pure/proof.js").Proof} */
    const proof = { is: sim.hash() === hash ? "verified" : "differs", at, isHashComputed };
    this.#store.run.set({ proof });
    this.#store.notices.say(proofText(proof));
  }
}
