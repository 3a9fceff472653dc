/** Reads what the npm command is given, and renders its poster. The build bundles it with both wasm modules' glue, as `poster.mjs` in the site. */

import { readFileSync } from "node:fs";
import { inflateSync } from "node:zlib";
import { faceRule, SANS } from "../../pure/fonts.js";
import { actsOf, mergeLink, pairsOf, valueIn } from "../../pure/link.js";
import { withAnswerIn } from "../../pure/story/alternatives.js";
import { isTitled, narrationFor } from "../../pure/story/playback.js";
import { STORY_BYTES_MAX, splitChallenge, splitStory } from "../../pure/story/url.js";
import { cardTicks, renderPoster } from "../../sim/poster.js";
import { lacksCards } from "../../sim/violation-cards.js";
import { queryForm } from "../../pure/share/url-forms.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */

/**
 * @param {{ engine: import("../../sim/engine.js").Glue, readStory: (markdown: string) => string, site: URL }} tools
 * @param {string} url a share URL or an embed URL, whose fragment may be a story
 * @returns {string} SVG
 */
export function posterOfUrl({ engine, readStory, site }, url) {
  const [, query = "", fragment = url] = /^[^#?]*(?=[#?])(\?[^#]*)?#?(.*)/s.exec(queryForm(url.replaceAll("&amp;", "&"))) ?? [];
  const options = new URLSearchParams(query);
  const faces = SANS.map((face) => faceRule(face, readFileSync(new URL(`fonts/${face.file}`, site), "base64"))).join("");
  if (options.has("bug") || options.has("rule")) return renderPoster(engine, { link: "", at: null, story: null }, options, faces);
  if (splitChallenge(fragment).id !== null && valueIn(fragment, "epoch") === null) throw new Error("a challenge needs the full URL that Share gives");
  const { rest, packed } = splitStory(splitChallenge(fragment).rest);
  const text = rest.startsWith("%") ? decodeURIComponent(rest) : rest;
  const markdown = packed
    ? inflateSync(Buffer.from(packed.slice(0, -1), "base64url"), { maxOutputLength: STORY_BYTES_MAX }).toString()
    : isTitled(text) && text;
  const own = markdown ? /** @type {Telling} */ (JSON.parse(readStory(markdown))) : null;
  const found = engine.read_link(own && !packed ? own.link : text);
  const link = mergeLink(found.link, Object.fromEntries(pairsOf(options.get("settings") ?? "")));
  const story = own ?? builtInStory(site, valueIn(link, "story"));
  let told = story && narrationFor(story, link);
  if (told?.alternatives && options.has("steps") && !lacksCards(told, link)) {
    told = withAnswerIn(told, actsOf(link), [0, ...cardTicks(engine, mergeLink(link, { act: null }), told)]);
  }
  return renderPoster(engine, { link, at: found.tick, story: told }, options, faces);
}

/** @param {URL} site @param {string | null} name @returns {Telling | null} */
function builtInStory(site, name) {
  const stories = /** @type {Telling[]} */ (name ? JSON.parse(readFileSync(new URL("stories.json", site), "utf8")) : []);
  return stories.find((story) => story.name === name) ?? null;
}
