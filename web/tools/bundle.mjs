/** Bundles the page into one chunk, plus an `app-NAME-HASH.js` chunk for each dynamic `import()`. */

import { writeFile } from "node:fs/promises";
import { basename, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const web = fileURLToPath(new URL("../", import.meta.url));
/** The entry point of `embed.html`, which the full page never loads. */
const EMBED = "./panels/embed/embed.js";
/** The chunks that only the full page loads. The copy for embeds only has neither them, nor what they alone import. */
const PAGE_ONLY =
  /(free-play\/free-play|editor\/editor(-screen)?|share\/(share-dialog|clip|figure-maker)|timeline\/list|bugs\/(find-bugs|probability-strip)|(learn|presenter|settings|faults)\/[\w-]+|details\/runs|shell\/(earlier|help-dialog)|panel-query)\.js$/;

/** Small modules of the timeline, each of which would be a chunk. They share one if all their users import them all. */
const LANE_PARTS = [
  ...["bar", "lane", "marks", "spans"].map((name) => `pure/strip/${name}`),
  ...["axis", "charts", "latency"].map((name) => `pure/analysis/${name}`),
  "state/scale",
  "state/strip",
];
const LANE_USERS = /^panels.(bugs|details|editor|embed|free-play|logs|presenter|share|timeline|stage.pair)\b/;

/** @param {string} path of a lazy entry point */
function importsOf(path) {
  const modules = LANE_USERS.test(path) ? ["app", ...LANE_PARTS] : ["app"];
  return modules.map((name) => `import "./${name}.js";`).join("");
}

/**
 * esbuild makes one chunk per set of entry points that share a module, which would scatter the first download over dozens of
 * files. Making every lazy entry point import the whole app keeps it in one. Default exports are not forwarded.
 * @type {import("esbuild").Plugin}
 */
const oneMainChunk = {
  name: "one-main-chunk",
  setup(plugin) {
    plugin.onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) =>
      kind === "dynamic-import" || (kind === "entry-point" && path === EMBED) ? { namespace: "lazy", path: relative(web, resolve(resolveDir, path)) } : null,
    );
    plugin.onLoad({ filter: /./, namespace: "lazy" }, ({ path }) => ({
      contents: `${importsOf(path)} export * from ${JSON.stringify(`./${path}`)};`,
      resolveDir: web,
    }));
  },
};

/**
 * Chunks lie beside each other, so that `import.meta.url` resolves alike in all of them.
 * @param {string} folder
 * @param {{ isRelease: boolean, define: Record<string, string> }} options
 * @returns {Promise<{ app: string, embed: string, embedChunks: string[] }>} the names of the entry points, and of all chunks that an embed can load
 */
export async function bundleApp(folder, { isRelease, define }) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: web,
    entryPoints: { stub: "app.js", embed: EMBED },
    entryNames: "app-[name]-[hash]",
    outdir: resolve(folder),
    chunkNames: "app-[name]-[hash]",
    bundle: true,
    splitting: true,
    format: "esm",
    target: "es2022",
    define,
    plugins: [oneMainChunk],
    charset: "utf8",
    minify: isRelease,
    sourcemap: isRelease ? false : "inline",
    // Lit's production build is the default condition; its development build warns on the console.
    conditions: isRelease ? [] : ["development"],
    legalComments: "none",
    logLevel: "warning",
    metafile: true,
    write: false,
  });
  const outputs = Object.entries(metafile.outputs);
  const [main] = outputs.find(([, { inputs }]) => "app.js" in inputs) ?? [""];
  if (!basename(main).startsWith("app-chunk-")) throw new Error(`expected the app in a shared chunk, but found it in "${main}"`);
  const app = basename(main).replace("chunk", "main");
  // The entry stub only imports the main chunk, so the page loads that itself, and saves a round trip.
  for (const { path, text } of outputFiles) {
    const name = basename(path);
    if (!name.startsWith("app-stub-")) await writeFile(join(folder, name.replace(basename(main), app)), text.replaceAll(basename(main), app));
  }
  const [embed] = outputs.find(([, { entryPoint }]) => entryPoint?.replaceAll("\\", "/").endsWith(EMBED.slice(2))) ?? [""];
  const reached = new Set([embed]);
  for (const path of reached) {
    for (const { path: next, kind } of metafile.outputs[path].imports) {
      const output = metafile.outputs[next];
      if (output && !(kind === "dynamic-import" && PAGE_ONLY.test(output.entryPoint?.replaceAll("\\", "/") ?? ""))) reached.add(next);
    }
  }
  return { app, embed: basename(embed), embedChunks: [...reached].map((path) => (path === main ? app : basename(path))) };
}
