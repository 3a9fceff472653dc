/** Renders the poster of a share URL or an embed URL without a browser. The build bundles it with the engine's glue, for the npm command. */

import { BUGS, bugRun, seedCount, TICKS } from "../../pure/bugs/ladder.js";
import { comparisonOf } from "../../pure/comparison.js";
import { figureOf } from "../../pure/share/figure.js";
import { valueIn } from "../../pure/link.js";
import { orderPosterOf, POSTER_SIZE, posterOf, seedsPosterOf } from "../../pure/share/figure-poster.js";
import { choicesIn } from "../../pure/share/poll-order.js";
import { splitChallenge, splitStory } from "../../pure/story/url.js";
import { withCacheFaults } from "../../sim/frames.js";
import { packetsOf } from "../../sim/packets.js";

/**
 * @param {{ Errand: Job, Playground: new (link: string) => import("../../pure/types.js").Playground, read_link: (text: string) => { link: string, tick: number | null } }} engine
 * @param {string} url its query may have a figure's options, and `width` and `height`
 * @returns {string} SVG of the run at `to`, or else at `from` or the URL's own tick
 */
export function renderPoster({ Errand, Playground, read_link: read }, url) {
  const [, query = "", fragment = url] = /^[^#?]*(?=[#?])(\?[^#]*)?#?(.*)/s.exec(url.replaceAll("&amp;", "&")) ?? [];
  const options = new URLSearchParams(query);
  const figure = figureOf(options);
  if (figure.error) throw new Error(figure.error);
  if (options.has("bug")) return seedsPosterOf(failuresOf(Errand, options), POSTER_SIZE.width, options.get("theme"));
  if (splitChallenge(fragment).id !== null && valueIn(fragment, "epoch") === null) throw new Error("a challenge needs the full URL that Share gives");
  const { link, tick: at } = read(splitStory(splitChallenge(fragment).rest).rest);
  const polled = Number.parseInt(options.get("poll") ?? "", 10);
  const tick = polled || (Number.isFinite(figure.to) ? figure.to : (figure.from ?? at));
  if (!tick) throw new Error("the URL names no moment to draw. Add one, such as &at=90");
  const size = { ...POSTER_SIZE };
  for (const key of /** @type {const} */ (["width", "height"])) {
    size[key] = Number(options.get(key) ?? size[key]);
    if (!(size[key] >= 120 && size[key] <= 4000)) throw new Error(`${key} must be 120 to 4000 pixels`);
  }
  const runs = [new Playground(link)];
  const [theirs, ours] = [link, new Playground("v=1").link()].map((it) => valueIn(it, "epoch"));
  if (theirs !== null && theirs !== ours)
    throw new Error(`the URL is from epoch ${theirs}, and this engine is epoch ${ours}. Save an image from Share instead`);
  if (polled) {
    runs[0].advance_ticks(polled - 1);
    const schedule = runs[0].trace_tick();
    if (schedule) return orderPosterOf(choicesIn(schedule), size, options.get("theme"));
  }
  const comparison = options.has("compare") ? comparisonOf(runs[0].link(), options.get("compare") ?? "", []) : null;
  if (comparison) runs.push(new Playground(comparison.other));
  const scenes = runs.map((run, index) => {
    run.advance_ticks(tick);
    if (options.has("group")) run.select_group(options.get("group") ?? "");
    const frame = withCacheFaults(run.frame());
    const still = figure.draw(frame, packetsOf(run.packets(), frame.groups), tick);
    run.free();
    return { frame, still, ...(comparison && { name: `${comparison.names[index]}: hash ${frame.hash.slice(0, 8)}` }) };
  });
  return posterOf(scenes, size, options.get("theme"));
}

/** @typedef {new (order: object) => { go_on: (ms: number, report: (it: { found?: { seed: number }[] }) => void) => boolean }} Job */

/** @param {Job} Errand @param {URLSearchParams} options @returns {boolean[]} which seeds fail with the planted bug */
function failuresOf(Errand, options) {
  const bug = BUGS.find(({ id }) => id === options.get("bug"));
  if (!bug) throw new Error(`bug must be one of ${BUGS.map(({ id }) => id).join(", ")}`);
  const first = Number(options.get("first") ?? 1);
  if (!Number.isSafeInteger(first) || first < 0) throw new Error("first must be a seed, such as 500");
  const run = bugRun(bug, options.get("fixed") === "1");
  const seeds = seedCount(bug, true);
  const job = new Errand({ kind: "sweep", run, first, last: first + seeds - 1, step: 1, ticks: TICKS, isSingle: false });
  /** @type {{ seed: number }[]} */
  const failures = [];
  while (!job.go_on(1000, ({ found = [] }) => failures.push(...found)));
  return Array.from({ length: seeds }, (_, index) => failures.some(({ seed }) => seed === first + index));
}
