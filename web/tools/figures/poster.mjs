/** Renders the poster of a share URL or an embed URL without a browser. The build bundles it with the engine's glue, for the npm command. */

import { comparisonOf } from "../../pure/comparison.js";
import { figureOf } from "../../pure/figure.js";
import { valueIn } from "../../pure/link.js";
import { POSTER_SIZE, posterOf } from "../../pure/share/figure-poster.js";
import { splitChallenge, splitStory } from "../../pure/story/url.js";
import { withCacheFaults } from "../../sim/frames.js";
import { packetsOf } from "../../sim/packets.js";

/**
 * @param {{ Playground: new (link: string) => import("../../pure/types.js").Playground, read_link: (text: string) => { link: string, tick: number | null } }} engine
 * @param {string} url its query may have a figure's options, and `width` and `height`
 * @returns {string} SVG of the run at `to`, or else at `from` or the URL's own tick
 */
export function renderPoster({ Playground, read_link: read }, url) {
  const [, query = "", fragment = url] = /^[^#?]*(\?[^#]*)?#(.*)/s.exec(url.replaceAll("&amp;", "&")) ?? [];
  const options = new URLSearchParams(query);
  const figure = figureOf(options);
  if (figure.error) throw new Error(figure.error);
  if (splitChallenge(fragment).id !== null && valueIn(fragment, "epoch") === null) throw new Error("a challenge needs the full URL that Share gives");
  const { link, tick: at } = read(splitStory(splitChallenge(fragment).rest).rest);
  const tick = Number.isFinite(figure.to) ? figure.to : (figure.from ?? at);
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
