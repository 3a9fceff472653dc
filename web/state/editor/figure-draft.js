/** The figure that an author is making in Share. It outlives the dialog, until another run opens. */

import { defaultRange, ordered, proposeSteps, STEPS_MAX, storyOfSteps } from "../../pure/figure/steps.js";
import { mergeLink, tickOf } from "../../pure/link.js";
import { figureOf } from "../../pure/share/figure.js";
import { codeOf } from "../../pure/share/still-code.js";
import { packStory, withStory } from "../../pure/story/url.js";
import { Engine } from "../../sim/engine.js";
import { renderPoster } from "../../sim/poster.js";
import { callParser, parseStory } from "../../sim/stories.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";
import { recordSamples } from "./record.js";

/**
 * @typedef {import("../../pure/figure/steps.js").Step} Step
 * @typedef {{ link: string, query: URLSearchParams, story: import("../../pure/types.js").Telling | null }} Made link: with the text of its story
 */

/** How far the range can reach from the shown tick, and past the last action. */
const REACH = { shown: 3000, action: 1100 };
const STRIP_COLUMNS = 250;

/** @type {WeakMap<object, FigureDraft>} */
const drafts = new WeakMap();

export class FigureDraft {
  /** @type {import("../../pure/figure/steps.js").Recording | null} */
  recording = null;
  /** @type {Step[]} */
  steps = [];
  /** Without steps, it plays from the first step's tick to the last's. */
  hasSteps = true;
  /** The element's attributes, apart from those of the range. @type {Record<string, string>} */
  options = { show: "cluster", caption: "A Viewstamped Replication cluster" };
  /** @type {import("../../pure/share/snippets.js").FileKind} */
  format = "element";

  #run;
  #link = "";
  #group = "";
  #isEdited = false;

  /** @param {import("../store.js").Store} store */
  static of(store) {
    const [run, known] = [branchOf(store.state)?.run ?? 0, drafts.get(store)];
    const draft = known && known.#run === run ? known : new FigureDraft(run);
    drafts.set(store, draft);
    return draft;
  }

  /** @param {number} run */
  constructor(run) {
    this.#run = run;
  }

  /**
   * Records the shown branch, which may have new actions since the dialog was last open. Edited steps stay.
   * @param {Pick<import("../parts.js").App, "store" | "copies">} app
   * @param {() => boolean} isWanted
   */
  async record({ store: { state }, copies }, isWanted) {
    const [branch, shown] = [branchOf(state), state.run.shown.tick];
    if (!branch || !state.run.frame) return;
    const { cluster, acts, live } = branch;
    const kept = this.#isEdited ? this.steps.map(({ tick }) => tick) : [];
    const ahead = Math.max(live.tick, Math.max(0, ...acts.map(tickOf)) + REACH.action);
    const axis = { from: Math.max(1, Math.min(shown - REACH.shown, ...kept)), to: Math.max(Math.min(ahead, shown + REACH.shown), ...kept) };
    const copyAt = (/** @type {number} */ tick) => copies.open(linkOf(branch, null), tick, isWanted);
    const source = { copyAt, acts, from: axis.from, end: axis.to, group: state.run.frame.group, cards: [], stops: "" };
    const [settings, recorded] = await Promise.all([callParser("story_settings", cluster), recordSamples(source, isWanted)]);
    if (!recorded || !isWanted()) return;
    const { samples, sim } = recorded;
    this.recording = { settings, samples, axis, strip: sim.strip(axis.from, axis.to, STRIP_COLUMNS) };
    [this.#link, this.#group] = [mergeLink(linkOf(branch, null), { at: null, hash: null }), state.run.group ?? ""];
    if (!this.#isEdited) this.steps = proposeSteps(this.recording, defaultRange(this.recording, shown), []);
  }

  /** @returns {import("../../pure/figure/forms.js").Range} */
  get range() {
    return { from: this.steps[0]?.tick ?? 0, to: this.steps.at(-1)?.tick ?? 0 };
  }

  /** @param {import("../../pure/figure/forms.js").Range} range */
  setRange(range) {
    if (this.recording) this.setSteps(proposeSteps(this.recording, range, this.steps));
  }

  /** @param {Step[]} steps */
  setSteps(steps) {
    if (steps.length === 0 || steps.length > STEPS_MAX) return;
    this.steps = ordered(steps);
    this.#isEdited = true;
  }

  /**
   * @param {Record<string, string>} more options that the draft does not hold
   * @param {import("../../sim/replay.js").OpenRun} open
   * @returns {Promise<Made>} rejects with a message for the user
   */
  async make(more, open) {
    const query = new URLSearchParams(Object.entries({ figure: "1", ...this.options, group: this.#group, ...more }).filter(([, value]) => value));
    const { from, to } = this.range;
    if (this.options.show === "experiment") return { link: this.#link, query, story: null };
    const markdown =
      this.recording && this.hasSteps && this.options.show !== "crashes" && storyOfSteps(this.recording, this.steps, this.options.caption || "Figure");
    const story = markdown ? await parseStory(markdown) : null;
    const problem = story?.problems.find(({ warning }) => !warning);
    if (problem) throw new Error(`The steps do not make a story: ${problem.found}; expected ${problem.expected}.`);
    if (story) query.delete("loop");
    for (const [key, value] of Object.entries(story ? { steps: 1 } : { from, to })) query.set(key, String(value));
    const first = this.options.show === "cluster" && (await open(story?.link ?? this.#link, from, () => true));
    if (first) query.set("still", stillOf(first, query, story?.cards[0].title));
    return { link: story ? withStory(story.link, await packStory(story.words)) : this.#link, query, story };
  }

  /** @param {Made} made @param {string} faces @returns {Promise<string>} its first picture, as SVG */
  async poster({ query, story }, faces) {
    const options = new URLSearchParams({ ...Object.fromEntries(query), at: String(this.range.from) });
    return (await Engine.make()).use((glue) => renderPoster(glue, { link: story?.link ?? this.#link, at: null, story }, options, faces));
  }
}

/** @param {import("../../sim/engine.js").Sim} sim @param {URLSearchParams} query @param {string | undefined} sentence */
function stillOf(sim, query, sentence) {
  if (query.has("group")) sim.selectGroup(query.get("group") ?? "");
  const frame = sim.frame();
  return codeOf(figureOf(query).draw(frame, sim.packets(frame.groups), frame.tick, sentence));
}
