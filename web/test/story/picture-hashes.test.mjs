/**
 * Compares the SVG of every built-in card and poster, at two widths, with the hashes in `picture-hashes.txt`.
 * `UPDATE_EXPECT=1` records them again, and `VSR_PICTURES=FOLDER` saves the images.
 */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { renderPoster } from "../../sim/poster.js";
import { figuresIn } from "../../tools/figures/article.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInChallenges, builtInStories, storyParser } from "../../tools/story-files.mjs";
import { FORMS, glue, picturesOf } from "./card-pictures.mjs";

/** @import { Telling } from "../../pure/types.js" */

const HASHES = new URL("picture-hashes.txt", import.meta.url);
const ARTICLES = ["article", "simulation"];

/** @param {Telling} story @param {Record<string, string>} attributes of a figure @returns {string[]} */
function postersOf(story, attributes) {
  return FORMS.map(({ width }) => {
    const options = new URLSearchParams({ ...attributes, steps: "", words: "no", theme: "light", width: `${width}` });
    return renderPoster(glue, { link: story.link, at: null, story }, options, "");
  });
}

/** @returns {AsyncGenerator<[string, string[]]>} each name with its SVG documents */
async function* allPictures() {
  for (const story of await builtInStories(dist)) yield* picturesOf(story, story.name);
  for (const story of await builtInChallenges(dist)) yield* picturesOf(story, `challenge-${story.name}`);
  const { read } = await storyParser(dist);
  for (const article of ARTICLES) {
    const html = await readFile(new URL(`../../article/${article}.html`, import.meta.url), "utf8");
    for (const { attributes, run, sentences } of figuresIn(html).filter((figure) => figure.sentences.length > 0)) {
      const [name, story] = [`${article}-${attributes.id}`, read(run)];
      yield* picturesOf(story, name);
      for (let step = 1; step <= sentences.length; step++) {
        yield [`${name}/poster-${step}`, postersOf(story, { ...attributes, step: `${step}` })];
      }
    }
  }
}

/** @param {string} path without an ending @param {string[]} drawn */
async function save(path, drawn) {
  await mkdir(dirname(path), { recursive: true });
  for (const [index, svg] of drawn.entries()) await writeFile(`${path}_${index}.svg`, svg);
}

test("the pictures of the built-in cards and posters have their recorded hashes", async () => {
  const lines = [];
  for await (const [name, drawn] of allPictures()) {
    lines.push(`${name} ${createHash("sha256").update(drawn.join("\n")).digest("hex").slice(0, 12)}`);
    if (process.env.VSR_PICTURES) await save(join(process.env.VSR_PICTURES, name), drawn);
  }
  if (process.env.UPDATE_EXPECT) await writeFile(HASHES, `${lines.join("\n")}\n`);
  const recorded = (await readFile(HASHES, "utf8")).trim().split(/\r?\n/);
  const [now, before] = [new Set(lines), new Set(recorded)];
  const differing = [...lines.filter((line) => !before.has(line)), ...recorded.filter((line) => !now.has(line))];
  const names = [...new Set(differing.map((line) => line.split(" ")[0]))];
  assert.ok(names.length === 0, `Look at these pictures, then run with UPDATE_EXPECT=1:\n${names.join("\n")}`);
});
