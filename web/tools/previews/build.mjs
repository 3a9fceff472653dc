/**
 * Writes a link preview for every built-in story, challenge and experiment: `KIND/NAME.html` and its image. Chat apps run no script and
 * never send a URL's fragment, so each needs a page of its own. The front page's image is `preview.png`.
 */

import { join } from "node:path";
import { writeExperiment } from "../../pure/analysis/experiment.js";
import { READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { actsOf, tickOf } from "../../pure/link.js";
import { captionedStill, detailedPictureOf, pictureText } from "../../pure/share/picture.js";
import { previewPath } from "../../pure/share/preview-page.js";
import { slideOf } from "../../pure/share/slide.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { withCacheFaults } from "../../sim/frames.js";
import { packetsOf } from "../../sim/packets.js";
import { writePage } from "../site/assets.mjs";
import { cached } from "../site/cache.mjs";
import { rasterise } from "./rasterise.mjs";
import { builtInChallenges, builtInStories } from "../story-files.mjs";
import { drawStory, loadEngine } from "./story-picture.mjs";

/** @typedef {{ alt: string, draw: Parameters<typeof slideOf>[0]["draw"] }} Drawing */
/** @typedef {{ path: string, title: string, text: string, run: string, drawing: Drawing }} Preview run: the query and fragment to open */

const FRONT_PAGE = {
  story: "a1",
  title: "VSR Playground",
  text: "A real Viewstamped Replication cluster in your browser. Break it, go back in time, share the run.",
};
const ARTICLES = {
  "article.png": { story: "a9", title: "How not to lose a write", text: "Consensus from one machine up, in figures that really run." },
  "simulation.png": { story: "iggy4433", title: "How to test it", text: "Deterministic simulation testing, in figures that really run." },
};
/** The size that LinkedIn asks for. */
const IMAGE = { width: 1200, height: 627 };
/** The tick that the image of a run without actions shows. */
const WARM_TICK = 100;
/** The first card only sets the scene. */
const SHOWN_CARD = 2;

/**
 * @param {string} folder the built site, with its stories and `fonts/`
 * @param {Record<string, string>} assets the names of `forward.js` and `style.css`
 */
export async function writePreviews(folder, assets) {
  const { images, pages } = await cached({ name: "previews", folder, module: import.meta.url }, () => drawPreviews(folder));
  for (const [path, html] of Object.entries(pages)) await writePage(folder, path, html, assets);
  const files = new Map(Object.entries(images).map(([path, svg]) => [join(folder, path), svg]));
  await rasterise(files, IMAGE.width, join(folder, "fonts"));
}

/** @param {string} folder @returns {Promise<Record<"images" | "pages", Record<string, string>>>} SVG and HTML, by path in the site */
async function drawPreviews(folder) {
  const Playground = await loadEngine(folder);
  const drawings = Object.fromEntries((await builtInStories(folder)).map((story) => [story.name, drawStory(Playground, story, SHOWN_CARD)]));
  const slide = (/** @type {{ title: string, text: string }} */ { title, text }, /** @type {Drawing} */ { draw }) =>
    centred(slideOf({ title, text, look: "light", size: "post", faces: "", draw }));
  /** @type {Record<string, string>} */
  const images = { "preview.png": slide(FRONT_PAGE, drawings[FRONT_PAGE.story]) };
  /** @type {Record<string, string>} */
  const pages = {};
  for (const [file, article] of Object.entries(ARTICLES)) images[file] = slide(article, drawings[article.story]);
  for (const preview of await listPreviews(folder, Playground, drawings)) {
    const image = preview.path.replace(/html$/, "png");
    images[image] = slide(preview, preview.drawing);
    pages[preview.path] = pageOf(preview, image);
  }
  return { images, pages };
}

/** @param {ReturnType<typeof slideOf>} slide which is taller than the image @returns {string} SVG of the image's size */
function centred({ svg, width, height }) {
  const scale = IMAGE.height / height;
  const size = `width="${IMAGE.width}" height="${IMAGE.height}"`;
  const slide = `<g transform="translate(${(IMAGE.width - width * scale) / 2} 0) scale(${scale})">${svg}</g>`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size}><rect ${size} fill="${PALETTES.light.stage}"/>${slide}</svg>`;
}

/**
 * @param {string} folder
 * @param {import("./story-picture.mjs").Engine} Playground
 * @param {Record<string, Drawing>} drawings by story
 * @returns {Promise<Preview[]>}
 */
async function listPreviews(folder, Playground, drawings) {
  const stories = (await builtInStories(folder)).map(({ name, title, hook, link }) => {
    return { path: previewPath("story", name), title, text: hook, run: `#${link}`, drawing: drawings[name] };
  });
  const challenges = (await builtInChallenges(folder)).map(({ name, title, hook, link }) => {
    return { path: previewPath("challenge", name), title: `Challenge: ${title}`, text: hook, run: `#challenge=${name}`, drawing: drawRun(Playground, link) };
  });
  const experiments = READY_EXPERIMENTS.map(({ name, title, hook, request }) => {
    const query = new URLSearchParams({ view: "experiment" });
    writeExperiment(request, request.base, query);
    const run = `?${query}#${request.base}&at=0`;
    return { path: previewPath("experiment", name), title: `Experiment: ${title}`, text: hook, run, drawing: drawRun(Playground, request.base) };
  });
  return [...stories, ...challenges, ...experiments];
}

/**
 * @param {import("./story-picture.mjs").Engine} Playground
 * @param {string} link
 * @returns {Drawing} the cluster just after the run's first action
 */
function drawRun(Playground, link) {
  const run = new Playground(link);
  const [first] = actsOf(link);
  run.advance_ticks(first ? tickOf(first) + 10 : WARM_TICK);
  const frame = withCacheFaults(run.frame());
  const still = captionedStill(frame, packetsOf(run.packets(), frame.groups), run.tick(), { marks: null });
  run.free();
  return { alt: pictureText(still), draw: (form) => detailedPictureOf(frame, still, form) };
}

/**
 * The image's URL starts at the site's root, so that one replacement of `content="../` makes it absolute. There is no `og:url` and no
 * refresh: a crawler would follow either to a page without this preview, or without the sender's position.
 * @param {Preview} preview
 * @param {string} url of the image
 */
function pageOf(preview, url) {
  const escaped = (/** @type {string} */ words) => words.replace(/[&<>"{]/g, (letter) => `&#${letter.charCodeAt(0)};`);
  const [title, text, run, alt] = [preview.title, preview.text, preview.run, preview.drawing.alt].map(escaped);
  return `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'" />
    <title>${title} · VSR Playground</title>
    <meta name="description" content="${text}" />
    <meta property="og:type" content="website" />
    <meta property="og:site_name" content="VSR Playground" />
    <meta property="og:title" content="${title}" />
    <meta property="og:description" content="${text}" />
    <meta property="og:image" content="../${url}" />
    <meta property="og:image:width" content="${IMAGE.width}" />
    <meta property="og:image:height" content="${IMAGE.height}" />
    <meta property="og:image:alt" content="${alt}" />
    <meta name="twitter:card" content="summary_large_image" />
    <link rel="icon" href="../favicon.svg" type="image/svg+xml" />
    <script src="forward.js" data-run="${run}"></script>
    <link rel="stylesheet" href="style.css" />
  </head>
  <body>
    <main id="preview">
      <h1>${title}</h1>
      <p>${text}</p>
      <img src="../${url}" width="${IMAGE.width}" height="${IMAGE.height}" alt="${alt}" loading="lazy" />
      <p><a href="../index.html${run}">Open in VSR Playground</a>, which needs JavaScript.</p>
    </main>
  </body>
</html>
`;
}
