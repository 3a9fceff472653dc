/** Bundles the page into `app.js`, plus an `app-NAME-HASH.js` chunk for each dynamic `import()`. */

import { readdir, rm, writeFile } from "node:fs/promises";
import { basename, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const web = fileURLToPath(new URL("../", import.meta.url));
/** The entry point of `embed.html`, which the full page never loads. */
const EMBED = "./panels/embed/embed.js";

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
      contents: `import "./app.js"; export * from ${JSON.stringify(`./${path}`)};`,
      resolveDir: web,
    }));
  },
};

/**
 * Chunks lie beside `app.js`, so that `import.meta.url` resolves alike in all of them.
 * @param {string} folder
 * @param {{ isRelease: boolean, define: Record<string, string> }} options
 * @returns {Promise<{ app: string, embed: string }>} URLs of the entry points. Under any other URL, `app.js` would be loaded twice.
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
  const main = basename(Object.entries(metafile.outputs).find(([, { inputs }]) => "app.js" in inputs)?.[0] ?? "");
  const hash = /^app-chunk-(\w+)\.js$/.exec(main)?.[1];
  if (!hash) throw new Error(`expected the app in a shared chunk, but found it in "${main}"`);
  const url = `./app.js?${hash}`;

  for (const name of await readdir(folder)) if (/^app-.*\.js$/.test(name)) await rm(join(folder, name));
  // The entry stub only imports the main chunk, so write that chunk as `app.js` to save a round trip.
  for (const { path, text } of outputFiles) {
    const name = basename(path);
    if (!name.startsWith("app-stub-")) await writeFile(join(folder, name === main ? "app.js" : name), text.replaceAll(`"./${main}"`, `"${url}"`));
  }
  return { app: url, embed: `./${outputFiles.map(({ path }) => basename(path)).find((name) => /^app-embed-\w+\.js$/.test(name))}` };
}
