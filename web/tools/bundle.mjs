/** Bundles the page and the embed. Each is one main chunk, plus chunks for its dynamic imports. */

import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { basename, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build, transformSync } from "esbuild";

/** @import { Plugin } from "esbuild" */
/** @typedef {{ isRelease: boolean, define: Record<string, string> }} Options */

const web = fileURLToPath(new URL("../", import.meta.url));
/** Lazy modules that an embed never loads. */
const PAGE_ONLY =
  /(free-play\/free-play|editor\/editor(-screen)?|share\/(share-dialog|clip|run-figure|task-figure)|timeline\/list|bugs\/(find-bugs|probability-strip)|(learn|presenter|settings|faults)\/[\w-]+|details\/runs|shell\/(earlier|help-dialog)|panel-query)\.js$/;

/**
 * An embed's lazy modules share a few chunks, so that a figure needs few requests and the copy for embeds only has few
 * files. A module goes to the first chunk that matches, or else to `views`.
 */
const EMBED_CHUNKS = {
  code: /history\/code\.js$/,
  focus: /focus\/drawing\.js$/,
  card: /story\/card-picture\.js$/,
  story: /(challenge\/open|figure-answers|stage\/(quorums|pair)|data\/send|logs\/logs|story\/[\w-]+)\.js$/,
  rule: /write-rule\.js$/,
  figures: /(figure-views|what-happened-view)\.js$/,
  adjust: /adjust-view\.js$/,
  messages: /timeline\/messages\.js$/,
  tasks: /timeline\/tasks\.js$/,
};
const EMBED_MAIN = 'import "./app.js"; import "./panels/embed/embed.js";';

/**
 * esbuild makes one chunk per set of entry points that share a module, which would scatter the first download over dozens of
 * files. Making every lazy entry point import the whole app keeps it in one. Default exports are not forwarded.
 * @type {Plugin}
 */
const oneMainChunk = {
  name: "one-main-chunk",
  setup(plugin) {
    plugin.onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) =>
      kind === "dynamic-import" ? { namespace: "lazy", path: relative(web, resolve(resolveDir, path)) } : null,
    );
    plugin.onLoad({ filter: /./, namespace: "lazy" }, ({ path }) => ({
      contents: `import "./app.js"; export * from ${JSON.stringify(`./${path}`)};`,
      resolveDir: web,
    }));
  },
};

/**
 * To esbuild, a component's styles are a string, so it keeps their comments and indentation.
 * @type {Plugin}
 */
const compactStyles = {
  name: "compact-styles",
  setup(plugin) {
    plugin.onLoad({ filter: /panels.*\.js$/, namespace: "file" }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(/(?<=\bcss`)[^`]*/g, minifyTemplate),
    }));
  },
};

/** @param {string} template the text of a `css` template. Placeholders stand for its expressions while esbuild reads it */
function minifyTemplate(template) {
  // esbuild reads style sheets, which start with a rule. Other templates are values, media queries or declarations.
  if (!/^[^;]*(?<!\$)\{/.test(template)) return template;
  /** @type {string[]} */
  const expressions = [];
  const sheet = template
    .replace(/\$\{[^}]*\}/g, (expression) => `__${expressions.push(expression) - 1}__`)
    // On a line of its own, an expression inserts rules or declarations.
    .replace(/^ *(__\d+__)$/gm, "@$1;");
  const { code } = transformSync(sheet, { loader: "css", minifyWhitespace: true, charset: "utf8", logLevel: "warning" });
  return code.trim().replace(/@__(\d+)__;?|__(\d+)__/g, (_, rules, value) => expressions[rules ?? value]);
}

/**
 * Redirects each dynamic import to a module that exports everything in its chunk.
 * @param {Set<string>} lazy the paths of the lazy modules. Those that the build meets are added
 * @returns {Plugin}
 */
function fewChunks(lazy) {
  const chunkOf = (/** @type {string} */ path) => Object.entries(EMBED_CHUNKS).find(([, test]) => test.test(path))?.[0] ?? "views";
  return {
    name: "few-chunks",
    setup(plugin) {
      plugin.onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) => {
        if (kind === "entry-point") return { namespace: "chunk", path: "main" };
        if (kind !== "dynamic-import") return null;
        const module = relative(web, resolve(resolveDir, path)).replaceAll("\\", "/");
        if (PAGE_ONLY.test(module)) return { external: true };
        lazy.add(module);
        return { namespace: "chunk", path: chunkOf(module) };
      });
      // An embed never renders the page's header and screens.
      plugin.onLoad({ filter: /panels.shell.page\.js$/ }, () => ({ contents: "" }));
      plugin.onLoad({ filter: /./, namespace: "chunk" }, ({ path }) => {
        const modules = [...lazy].filter((module) => chunkOf(module) === path).sort();
        checkExports(modules);
        return { contents: EMBED_MAIN + modules.map((module) => `export * from "./${module}";`).join(""), resolveDir: web };
      });
    },
  };
}

/** `export *` silently omits a name that two modules export. @param {string[]} modules of one chunk */
function checkExports(modules) {
  const exported = /(?<=^export (?:class|const|(?:async )?function) )\w+/gm;
  const names = modules.flatMap((module) => readFileSync(join(web, module), "utf8").match(exported) ?? []);
  const clash = names.find((name, index) => names.indexOf(name) < index);
  if (clash) throw new Error(`two lazy modules export ${clash}. Rename one, or give it a row in EMBED_CHUNKS`);
}

/** @param {string} folder @param {Options} options */
export async function bundleApp(folder, options) {
  return writeChunks(folder, await split("app", oneMainChunk, options));
}

/** @param {string} folder @param {Options} options */
export async function bundleEmbed(folder, options) {
  const lazy = new Set();
  // A lazy module may have dynamic imports of its own, so repeat until a build finds no new one.
  for (;;) {
    const known = lazy.size;
    const result = await split("app-embed", fewChunks(lazy), options);
    if (lazy.size === known) return writeChunks(folder, result);
  }
}

/** @param {string} prefix of the chunks' names @param {Plugin} plugin @param {Options} options */
function split(prefix, plugin, { isRelease, define }) {
  return build({
    absWorkingDir: web,
    entryPoints: { stub: "./app.js" },
    outdir: "build",
    chunkNames: `${prefix}-[name]-[hash]`,
    bundle: true,
    splitting: true,
    format: "esm",
    target: "es2022",
    define,
    plugins: isRelease ? [plugin, compactStyles] : [plugin],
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
}

/**
 * Chunks lie beside each other, so that `import.meta.url` resolves alike in all of them.
 * @param {string} folder
 * @param {Awaited<ReturnType<typeof split>>} result
 * @returns {Promise<{ main: string, chunks: string[] }>} the name of the chunk to load, and the names of all
 */
async function writeChunks(folder, { outputFiles, metafile }) {
  const shared = basename(Object.entries(metafile.outputs).find(([, { inputs }]) => "app.js" in inputs)?.[0] ?? "");
  if (!shared.includes("-chunk-")) throw new Error(`expected the app in a shared chunk, but found it in "${shared}"`);
  const main = shared.replace("chunk", "main");
  const chunks = [];
  for (const { path, text } of outputFiles) {
    const name = basename(path).replace(shared, main);
    // The entry stub only imports the main chunk, so the page loads that itself, and saves a round trip.
    if (name === "stub.js") continue;
    await writeFile(join(folder, name), text.replaceAll(shared, main));
    chunks.push(name);
  }
  return { main, chunks };
}
