/** Downloads and parses what an open needs. It reads and writes no state, so it can run beside the queue. */

import { actsOf, valueIn } from "../../pure/link.js";
import { withNote } from "../../pure/share/note.js";
import { isOfStory, isWithoutRules, narrationFor } from "../../pure/story/playback.js";
import { withSource } from "../../pure/story/url.js";
import { Engine, EngineTrap } from "../../sim/engine.js";
import { builtInStory, prefetchStory } from "../../sim/stories.js";
import { nameAfterActions } from "../branches.js";
import { findBuild, siteAbove } from "../builds.js";
import { findRun, fitStory, loadAnswers } from "../find-run.js";

/** @import { Telling } from "../../pure/types.js" */
/** @import { Sim } from "../../sim/engine.js" */

/**
 * @typedef {object} Source
 * @property {boolean} [isGiven] the visitor asked for it, so it gets an entry in the browser's history
 * @property {string | null} [words] the Markdown of the link's story, if it is known
 * @property {Record<string, string | null>} [changes] link keys to override
 * @property {string | null} [note] the sender's, if the text is only the fragment of its URL
 * @property {((story: Telling, run: string) => Promise<Telling>) | null} [retell] replaces the story's cards
 */

/**
 * @typedef {{ kind: "run", source: string, found: Awaited<ReturnType<typeof findRun>>, sim: Sim, name: string,
 *   telling: Telling | null, epoch: import("../store.js").State["notices"]["epoch"], note: string | null }} LoadedRun
 *   source: its link, with the text of its story; epoch: set if it was made for an epoch whose build is missing
 * @typedef {{ kind: "earlier", source: string, earlier: import("../slices/run.js").Earlier, retryMs: number }} Archived
 *   retryMs: when to ask again for a build that the site is still making; else 0
 * @typedef {{ kind: "elsewhere", url: string }} Elsewhere this page is an archived build, and the run is for another
 * @typedef {{ kind: "rejected", error: unknown, engine: Engine }} Rejected bad input, or a story that did not download
 * @typedef {{ kind: "failed", error: unknown }} Failed the engine did not start, or it trapped
 * @typedef {LoadedRun | Archived | Elsewhere | Rejected | Failed} Loaded
 */

/** Earlier builds refuse a link that has the `text` key. */
const FIRST_EPOCH_WITH_TEXT = 3;

/**
 * @param {string} text a link, pasted text or a story's Markdown; if empty, the opening story
 * @param {Source} source
 * @returns {Promise<Loaded>} never rejects
 */
export async function loadRun(text, source) {
  prefetchStory(text);
  /** @type {Engine | undefined} */
  let engine;
  try {
    engine = await Engine.make();
    return await load(engine, text, source);
  } catch (error) {
    return engine && !(error instanceof EngineTrap) ? { kind: "rejected", error, engine } : { kind: "failed", error };
  }
}

/** @param {Engine} engine @param {string} text @param {Source} source @returns {Promise<Loaded>} */
async function load(engine, text, { isGiven = false, words = null, changes = {}, note: given, retell }) {
  const found = await findRun(engine, text, { isGiven, words, changes });
  // With other settings, it is no longer the sender's run.
  const note = Object.keys(changes).length > 0 ? null : (given ?? found.note ?? null);
  const { link, story } = found;
  const builtIn = await builtInStory(valueIn(link, "story"));
  const source = withSource(link, story);
  const ours = engine.epoch;
  const theirs = Number(valueIn(link, "epoch") ?? ours);
  const epoch = theirs === ours ? null : { theirs, ours, text: "" };
  if (epoch) {
    const theirLink = theirs >= FIRST_EPOCH_WITH_TEXT ? source : link;
    const above = siteAbove(location.href, ours);
    const page = location.pathname.endsWith(".html") ? "index.html" : "";
    if (above !== null) return { kind: "elsewhere", url: withNote(`${above}${page}#${theirLink}`, note ?? "") };
    const build = theirs < ours ? await findBuild(location.href, theirs) : null;
    if (build && build.is !== "missing") {
      const address = build.is === "there" ? build.address : null;
      const earlier = { epoch: theirs, link: theirLink, now: theirLink, address, text: build.text, note: note ?? "" };
      return { kind: "earlier", source, earlier, retryMs: build.retryMs };
    }
    epoch.text = build?.text ?? "";
  }
  const sim = engine.start(link);
  const written = await storyOf(sim.link(), story, builtIn);
  const telling = written && retell ? await retell(written, sim.link()) : written;
  if (telling?.given && telling !== written && actsOf(link).length === 0) {
    // The new cards describe a run that has actions.
    const withActions = { ...changes, act: telling.given.join("_") };
    return load(await Engine.make(), text, { isGiven, words, changes: withActions, retell: async () => telling });
  }
  return { kind: "run", source, found, sim, name: nameOf(sim, link, telling), telling, epoch, note };
}

/**
 * @param {string} run in canonical form
 * @param {Telling | null} given the story that came with the input
 * @param {Telling | null} builtIn the story that the link names
 * @returns {Promise<Telling | null>} the story as this run tells it
 */
async function storyOf(run, given, builtIn) {
  // A challenge stays with a run that differs from its own, so that the judge can say what differs.
  if (given?.challenge) return given;
  const candidate = given ? fitStory(given, run) : builtIn;
  const story = candidate && isOfStory(candidate, run) ? narrationFor(candidate, run) : null;
  return story?.alternatives ? (await loadAnswers()).findAnswer(story, run) : story;
}

/** @param {Sim} sim @param {string} link @param {Telling | null} story @returns {string} for its first branch */
function nameOf(sim, link, story) {
  const run = sim.link();
  if (story) return isWithoutRules(story, run) ? `without ${valueIn(run, "mutations")}` : story.title;
  const acts = actsOf(link);
  if (acts.length === 0) return `seed ${valueIn(run, "seed")}, no actions`;
  return nameAfterActions(acts, (action) => sim.describeAction(action));
}
