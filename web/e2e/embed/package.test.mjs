/**
 * The recipes and the npm package, run with the commands and files that the documentation gives.
 *
 * `cargo xtask test hosting` puts Hugo and mdBook on PATH.
 */

import assert from "node:assert/strict";
import { exec, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { appendFile, cp, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { build } from "esbuild";
import { figureCode } from "../../pure/figure/snippet.js";
import { codeFor } from "../../pure/share/snippets.js";
import { isSoak, NO_HISTORY, soakTest, sweep, test } from "../../test/soak.mjs";
import { NOTICES, notices } from "../../tools/notices.mjs";
import { dist } from "../../tools/server.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { frameOf, passFrames, pressPlay, replica, STORY, stoppedTick } from "../host-page.mjs";
import { assertSharedFiguresWork, takeFromHostedShare } from "./hosted-share.mjs";
import { checkPostFromShare, READER_MODE } from "./post-from-share.mjs";

/** @typedef {import("playwright-core").Page} Page */

const repositoryUrl = new URL("../../../", import.meta.url);
const repository = fileURLToPath(repositoryUrl);
const hosting = await readFile(join(repository, "docs/hosting.md"), "utf8");
const embedding = await readFile(join(repository, "docs/embedding.md"), "utf8");
const [PACK = "", INSTALL = "", INSTALL_FROM_GIT = ""] = [...hosting.matchAll(/```sh\n(.*npm .*)\n/g)].map(([, command]) => command);
const recipes = embedding.slice(embedding.indexOf("## Recipes"));
const documented = (/** @type {RegExp} */ pattern, /** @type {string} */ text) => pattern.exec(text)?.[1] ?? assert.fail(`the manual lacks ${pattern}`);
const COPY = documented(/`(npx vsr-playground copy .*?)`/, recipes);
const POSTER_FOLDER = documented(/put the file into `(\S+)` in the static folder/, recipes);
const STEPS_EXAMPLE = documented(/^### Steps$.*?```html\n(.*?)```/ms, embedding);
const SCRIPT = '<script src="/vsr/embed.js"></script>\n\n';
const TSC = `"${join(repository, "web/node_modules/.bin/tsc")}" --strict --noEmit --module esnext --moduleResolution bundler`;
const FENCED_STORY = `<vsr-playground at="64">\n\n\`\`\`markdown\n${STORY}\n\`\`\`\n\n</vsr-playground>\n`;
const FIGURE = { address: "/vsr/embed.html?figure=1&steps=1#", page: "/vsr/", image: "", caption: "A {b} <c>", markdown: STORY };
const MKDOCS = "mkdocs==1.6.1 markdown==3.11.5";
const needs = (/** @type {string} */ program) => ({ skip: spawnSync(program, ["--help"]).status !== 0 && `${program} is not on PATH` });
const needsPython = needs("python3");
const scratch = await mkdtemp(join(tmpdir(), "vsr-package-"));

/** @param {string} command @param {string} cwd */
async function sh(command, cwd, env = {}) {
  const quiet = { npm_config_audit: "false", npm_config_update_notifier: "false", npm_config_prefer_offline: "true", ASTRO_TELEMETRY_DISABLED: "1" };
  const { stdout } = await promisify(exec)(command, { cwd, env: { ...process.env, ...quiet, ...env }, maxBuffer: 1 << 26 }).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout;
}

after(() => rm(scratch, { recursive: true }));

/** @type {Promise<void> | undefined} */
let packing;

/** Installs the npm package, which is packed once. @param {string} folder of a project */
async function installPackage(folder) {
  packing ??= sh(PACK, repository).then(async (output) => {
    const tarball = output.trim().split("\n").at(-1) ?? "";
    await cp(join(repository, "web", tarball), join(scratch, tarball));
    await rm(join(repository, "web", tarball));
  });
  await packing;
  await sh(INSTALL.replace("path/to", ".."), folder);
}

/** @param {string} folder @param {Record<string, string | Uint8Array>} files */
async function writeFiles(folder, files) {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), content);
  }
}

/** Like a project from `npm init`, it is not an ES module. @param {Record<string, string>} files */
async function newProject(files, dependencies = {}) {
  const folder = await mkdtemp(join(scratch, "project-"));
  await writeFiles(folder, { "package.json": JSON.stringify({ private: true, dependencies }), ...files });
  return folder;
}

/** @param {string} name the recipe's heading */
function recipeOf(name) {
  const section = recipes.split(/^### /m).find((each) => each.startsWith(`${name}\n`)) ?? assert.fail(`no recipe for ${name}`);
  const files = [...section.matchAll(/^`(\S+)`:\n\n```\w+\n(.*?)```/gms)].map(([, path, text]) => [path, text]);
  return { files: Object.fromEntries(files), staticFolder: documented(/^Static folder: `(.+)`$/m, section) };
}

/**
 * Follows a recipe with the zip and the posters from a hosted playground.
 * @param {string} name the recipe's heading
 * @param {Record<string, string>} files what the project has besides the recipe's files
 * @returns {Promise<string>} the project's folder
 */
async function followRecipe(name, files = {}, dependencies = {}) {
  const recipe = recipeOf(name);
  const folder = await newProject({ ...files, ...recipe.files }, dependencies);
  const { unzipped, posters } = await fromShare();
  await writeFiles(join(folder, recipe.staticFolder), unzipped);
  await writeFiles(join(folder, recipe.staticFolder, POSTER_FOLDER), posters);
  if (Object.keys(dependencies).length > 0) await sh("npm install", folder);
  return folder;
}

/** As `followRecipe`, with the npm package in place of the zip. @param {string} name @param {Record<string, string>} files */
async function followRecipeWithPackage(name, files = {}, dependencies = {}) {
  const recipe = recipeOf(name);
  const folder = await newProject({ ...recipe.files, ...files }, dependencies);
  await installPackage(folder);
  await sh(COPY.replace("STATIC_FOLDER", recipe.staticFolder), folder);
  return folder;
}

/** @type {ReturnType<typeof takeFromHostedShare> | undefined} */
let sharing;

/** What an author has taken from Share, by the recipes' steps. */
function fromShare() {
  const fields = [...recipes.matchAll(/`(\S+)` as \*\*(.+?)\*\*/g)].map(([, value, label]) => ({ label, value }));
  sharing ??= takeFromHostedShare(fields);
  return sharing;
}

/** @param {string} format as Share names it @returns {Promise<string>} a post with Share's figures */
async function postIn(format = "HTML or Markdown") {
  const { codes } = await fromShare();
  return `${codes[format].join("\n\nThe same run again:\n\n")}\n`;
}

/** @param {Page} page @param {string | null} url of a page with the text of `postIn`; null if it is open */
async function assertPostWorks(page, url) {
  if (url) await page.goto(url);
  await assertSharedFiguresWork(page, await fromShare());
}

/**
 * @param {string} packages pinned, as pip takes them
 * @returns {Promise<string>} the folder of their commands, in a new virtual environment
 */
async function pipInstall(packages) {
  const venv = await mkdtemp(join(scratch, "venv-"));
  await sh("python3 -m venv --without-pip .", venv);
  const findWheel = `python3 -c "import ensurepip, glob, sysconfig; print(*glob.glob((sysconfig.get_config_var('WHEEL_PKG_DIR') or ensurepip.__path__[0] + '/_bundled') + '/pip-*.whl')[-1:])"`;
  // pip runs from its wheel. Debian's Python comes without it, and downloading the package needs no root.
  const wheel =
    (await sh(findWheel, venv).catch(() => "")) ||
    (await sh("apt-get download python3-pip-whl >&2 && dpkg -x *.deb deb && ls deb/usr/share/python-wheels/pip-*.whl", venv));
  await sh(`bin/python "${wheel.trim()}/pip" install --no-compile --disable-pip-version-check ${packages}`, venv);
  return join(venv, "bin");
}

/**
 * Plays the embed on a site's front page and crashes the primary.
 * @param {string} root
 * @param {(page: Page, url: string) => Promise<unknown>} more
 */
async function crashReplicaIn(root, more = async () => {}) {
  await writeFile(join(root, "favicon.ico"), "");
  const site = await openSite({ root });
  try {
    const { page, close } = await site.open();
    await page.goto(site.url);
    const embed = frameOf(page);
    await pressPlay(embed);
    await embed.getByRole("button", { name: "Crash", exact: true }).click();
    await replica(embed, 0).click();
    await replica(embed, 0, "crashed").waitFor();
    await page.evaluate('void (window.v = document.querySelector("vsr-playground"))');
    await more(page, site.url);
    await close();
  } finally {
    await site.close();
  }
}

/** Adds the manual's figure with steps to a page that has the element. @param {Page} page */
async function assertStepsPlay(page) {
  await page.evaluate((html) => document.body.insertAdjacentHTML("afterbegin", html), STEPS_EXAMPLE);
  await assertReachesLastStep(page);
}

/** @param {Page} page @param {string} url of a page with `STEPS_EXAMPLE` */
async function assertStepsExamplePlays(page, url) {
  await page.goto(url);
  await assertReachesLastStep(page);
}

/** @param {Page} page */
async function assertReachesLastStep(page) {
  await frameOf(page, "[steps]").getByRole("slider", { name: "Steps" }).press("End");
  await frameOf(page, "[steps]").getByText("The clog clears").waitFor();
}

/** @param {Page} page */
async function assertLoadIsSettingAndMethod(page) {
  await page.evaluate("v.pause()");
  await page.waitForFunction('v.state.includes("&load=0&")');
  await page.evaluate('v.load("v=1&replicas=5")');
  await replica(frameOf(page), 4).waitFor();
}

/** @param {Page} page @param {string} url */
async function assertStoryPlays(page, url) {
  await page.goto(url);
  await frameOf(page).getByText("Slow backup").waitFor();
  await page.evaluate('window.v = document.querySelector("vsr-playground"); v.step(2)');
  await page.waitForFunction('v.status?.title === "Committed" && /load=0.*do=0.warm.1_a0.write.c0_when/.test(v.state)');
  await frameOf(page).getByRole("button", { name: "Two of three" }).waitFor();
}

/** @param {Page} page @param {string} url of a page with the code of `FIGURE` */
async function assertFigurePlays(page, url) {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto(url);
  await page.waitForFunction(() => document.querySelector("vsr-playground").status?.title === "A write");
}

sweep("plain HTML: the package has its licences, imports without a DOM, and has DOM types", async () => {
  const script = /```js\n(.*?)```/s.exec(embedding)?.[1]?.replace('playground");', 'playground")!;');
  const folder = await followRecipeWithPackage("Plain HTML", { "script.ts": `import "vsr-playground";\n${script}` });
  for (const file of ["LICENSE", "README.md", "THIRD-PARTY-NOTICES.txt"]) assert.ok(existsSync(join(folder, "node_modules/vsr-playground", file)), file);
  await sh(`node -e "import('vsr-playground')"`, folder);
  await sh(`${TSC} script.ts`, folder);
  await writeFile(join(folder, "clog.md"), `\ufeff${STORY.replaceAll("\n", "\r\n")}`, "utf16le");
  await sh('npx vsr-playground poster "clog.md?steps&step=2" clog.svg', folder);
  const poster = await readFile(join(folder, "clog.svg"), "utf8");
  assert.match(poster, /Committed/);
  await writeFile(join(folder, "vsr/assets/boot-0123456789.js"), "");
  await sh("npx vsr-playground copy vsr", folder);
  assert.ok(!existsSync(join(folder, "vsr/assets/boot-0123456789.js")), "an earlier release's file stays");
  const manual = await readFile(join(folder, "vsr/docs/embedding.html"), "utf8");
  assert.match(manual, /&#123;\{ path_to_root/, "the manual has no template tags");
  await assert.rejects(sh("npx vsr-playground copy .", folder), /index.html would be overwritten/);
  await assert.rejects(sh("npx vsr-playground copy --embeds-only vsr", folder), /holds a full copy/);
  await crashReplicaIn(folder, async (page) => {
    await page.evaluate(`document.body.innerHTML = '<vsr-playground site="/vsr" caption="No trailing slash"></vsr-playground>'`);
    await frameOf(page).getByText("No trailing slash").waitFor();
    await assertStepsPlay(page);
  });
});

test("packing fails without a built site", async () => {
  await assert.rejects(sh(PACK, repository, { VSR_SITE: join(scratch, "empty") }), /Run `cargo xtask dist` first/);
});

test("the third-party notices match the dependencies", async () => {
  const committed = await readFile(NOTICES, "utf8");
  assert.ok(committed === notices(), "run `node web/tools/notices.mjs`");
});

const needsGit = { skip: !existsSync(join(repository, ".git")) && `${NO_HISTORY}this is not a git checkout` };

// The soak installs it as users do, which compiles the site. The short case packs `dist/` instead.
sweep(`the package installs from a git URL${isSoak ? ", and builds the site" : ", given a built site"}`, needsGit, async (t) => {
  const folder = await newProject(
    { "index.html": '<!doctype html><script src="vsr/embed.js"></script><vsr-playground seed="7"></vsr-playground>' },
    isSoak ? READER_MODE : {},
  );
  // Without history, it does not build the earlier epochs again.
  await sh(`git clone --quiet --depth 1 "${repositoryUrl.href}" shallow`, scratch);
  await sh(INSTALL_FROM_GIT.replace("REPOSITORY_URL", pathToFileURL(join(scratch, "shallow")).href), folder, { VSR_SITE: isSoak ? "" : dist });
  await sh("npx vsr-playground copy vsr", folder);
  await crashReplicaIn(folder, assertStepsPlay);
  if (isSoak) await checkPostFromShare(t, folder);
});

soakTest("a post with three figures from Share can be corrected, printed and read in three browsers", async (t) => {
  await checkPostFromShare(t, await followRecipeWithPackage("Plain HTML", {}, READER_MODE));
});

soakTest("plain HTML plays embeds, and a post from Share", async () => {
  const folder = await followRecipe("Plain HTML", { "posts/one.html": `<!doctype html><meta charset="utf-8">${await postIn()}` });
  await crashReplicaIn(folder, (page, url) => assertPostWorks(page, `${url}posts/one.html`));
});

soakTest("Next.js renders on the server, and plays a figure", async () => {
  const files = {
    "next.config.mjs": 'export default { output: "export" };',
    "app/layout.jsx": "export default ({ children }) => <html><body>{children}</body></html>;",
    "app/page.jsx": 'import { Cluster } from "./Cluster"; export default () => <Cluster />;',
  };
  const folder = await followRecipe("Next.js", files, { next: "16", react: "19.3.1", "react-dom": "19.3.1" });
  await sh("npx next build", folder, { NEXT_TELEMETRY_DISABLED: "1" });
  await crashReplicaIn(join(folder, "out"), assertStepsPlay);
});

soakTest("VitePress renders on the server, and plays a post from Share and the author's stories", async () => {
  const files = { "story.md": FENCED_STORY, "steps.md": `${STEPS_EXAMPLE}\n[Read on](posts/one.md)\n`, "posts/one.md": await postIn("VitePress") };
  const folder = await followRecipe("VitePress", files, { vitepress: "1.6.4" });
  await sh("npx vitepress build", folder);
  await crashReplicaIn(join(folder, ".vitepress/dist"), async (page, url) => {
    await assertLoadIsSettingAndMethod(page);
    await assertStoryPlays(page, `${url}story.html`);
    await assertPostWorks(page, `${url}posts/one.html`);
    await assertStepsExamplePlays(page, `${url}steps.html`);
    // After a link, Vue makes the elements in the browser.
    await page.getByRole("link", { name: "Read on" }).click();
    await assertPostWorks(page, null);
  });
});

const REACT = { react: "19.3.1", "react-dom": "19.3.1", "@types/react": "19.3.5" };
const REACT_APP = {
  "public/index.html": '<!doctype html><main></main><script type="module" src="main.js"></script>',
  "src/main.jsx":
    'import { createRoot } from "react-dom/client"; import { Cluster } from "./Cluster"; createRoot(document.querySelector("main")).render(<Cluster />);',
};

soakTest("React compiles under strict TypeScript and passes its props", async () => {
  await checkReact(await followRecipe("React", REACT_APP, REACT));
});

test("React can bundle the package's element instead of loading the script", async () => {
  const component = recipeOf("React").files["src/Cluster.tsx"];
  const bundled = component
    .replace(/^import .*/, 'import "vsr-playground";')
    .replace(/<script .*/, "")
    .replace("<vsr-playground", '$& site="/vsr/"');
  await checkReact(await followRecipeWithPackage("React", { ...REACT_APP, "src/Cluster.tsx": bundled }, REACT));
});

/** @param {string} folder */
async function checkReact(folder) {
  await sh(`${TSC} --jsx react-jsx src/Cluster.tsx`, folder);
  await build({ absWorkingDir: folder, entryPoints: ["src/main.jsx"], outdir: "public", bundle: true, jsx: "automatic" });
  await crashReplicaIn(join(folder, "public"), assertLoadIsSettingAndMethod);
}

soakTest("reveal.js keeps its layout and its keys, and a hidden slide pauses", async () => {
  await crashReplicaIn(await followRecipe("reveal.js", {}, { "reveal.js": "6.0.2" }), async (page) => {
    const height = await page.evaluate("v.offsetHeight");
    assert.equal(height, 520, "the height that it has before it loads");
    await page.keyboard.press("ArrowRight");
    await page.waitForFunction('Reveal.getIndices().h === 1 && getComputedStyle(v.parentElement).opacity === "0"');
    const reportedTick = () => page.evaluate("v.status.tick");
    const tick = await stoppedTick(page, reportedTick, 60);
    await passFrames(page, 60);
    await poll(reportedTick).toBe(tick);
    await page.keyboard.press("PageUp");
    await page.waitForFunction(`v.status.tick > ${tick}`);
  });
});

/** @param {string} packages @param {string} settings added to `mkdocs.yml` */
async function checkMkDocs(packages, settings = "") {
  const files = {
    "docs/fenced.md": FENCED_STORY,
    "docs/pre.md": documented(/^### Your own story$.*?```html\n(.*?)```/ms, embedding),
    "docs/steps.md": STEPS_EXAMPLE,
    "docs/post.md": await postIn(),
  };
  const [folder, bin] = await Promise.all([followRecipe("MkDocs", files), pipInstall(packages)]);
  await appendFile(join(folder, "mkdocs.yml"), settings);
  await sh(`"${bin}/mkdocs" build --strict`, folder);
  await crashReplicaIn(join(folder, "site"), async (page, url) => {
    for (const path of ["story/", "pre/"]) {
      await page.goto(url + path);
      await frameOf(page).getByText("Failover", { exact: true }).waitFor();
      await expect(page.getByText("a10.crash.0"), "the source is not shown beside the embed").toBeHidden();
      await pressPlay(frameOf(page));
      await page.evaluate('document.querySelector("vsr-playground").step(1)');
      await frameOf(page).getByRole("paragraph").filter({ hasText: "Which replica is next?" }).waitFor();
      await replica(frameOf(page), 0, "crashed").waitFor();
    }
    await assertStoryPlays(page, `${url}fenced/`);
    await assertStepsExamplePlays(page, `${url}steps/`);
    await assertPostWorks(page, `${url}post/`);
  });
}

// The default theme loads its highlighter from another host, which tests must not contact.
soakTest("MkDocs plays the author's story, in every documented form", needsPython, () => checkMkDocs(MKDOCS, "theme: { name: mkdocs, highlightjs: false }\n"));

soakTest("Material for MkDocs plays the author's story, in every documented form", needsPython, () =>
  checkMkDocs(
    `${MKDOCS} mkdocs-material==9.8.4`,
    "theme: { name: material, font: false, features: [content.code.copy] }\nmarkdown_extensions: [pymdownx.superfences]\n",
  ),
);

soakTest("Sphinx plays embeds, a wrapped story and a post from Share", needsPython, async () => {
  const raw = (/** @type {string} */ html) => `:orphan:\n\n.. raw:: html\n\n${html.replace(/^(?=.)/gm, "   ")}\n`;
  const files = { "story.rst": raw(`${SCRIPT}<vsr-playground at="64"><pre>\n${STORY}\n</pre></vsr-playground>`), "posts/one.rst": raw(await postIn()) };
  const [folder, bin] = await Promise.all([followRecipe("Sphinx", files), pipInstall("sphinx==9.0.4")]);
  await sh(`"${bin}/sphinx-build" --fail-on-warning . _build`, folder);
  await crashReplicaIn(join(folder, "_build"), async (page, url) => {
    await assertStoryPlays(page, `${url}story.html`);
    await assertPostWorks(page, `${url}posts/one.html`);
  });
});

const ELEVENTY = { "@11ty/eleventy": "3.1.8" };

soakTest("Eleventy plays embeds, a post from Share and the author's stories", async () => {
  // Without a layout, Eleventy's pages would have no character set.
  const layout = { "_data/layout.json": '"page.html"', "_includes/page.html": '<!doctype html><meta charset="utf-8">{{ content }}' };
  const files = { ...layout, "story.md": SCRIPT + FENCED_STORY, "steps.md": SCRIPT + STEPS_EXAMPLE, "posts/one.md": await postIn() };
  const folder = await followRecipe("Eleventy", files, ELEVENTY);
  await sh("npx @11ty/eleventy", folder);
  await crashReplicaIn(join(folder, "_site"), async (page, url) => {
    await assertStoryPlays(page, `${url}story/`);
    await assertStepsExamplePlays(page, `${url}steps/`);
    await assertPostWorks(page, `${url}posts/one/`);
  });
});

soakTest("Eleventy builds even if it takes the package's manual for templates", async () => {
  const folder = await followRecipeWithPackage("Eleventy", {}, ELEVENTY);
  await rm(join(folder, "eleventy.config.mjs"));
  await sh("npx @11ty/eleventy --dryrun", folder);
});

soakTest("Astro plays embeds, stories in MDX, and posts from Share", async () => {
  const files = {
    "astro.config.mjs": 'import mdx from "@astrojs/mdx"; export default { integrations: [mdx()] };',
    "src/pages/shared.mdx": codeFor("mdx", {
      address: "/vsr/embed.html#v=1&seed=7",
      page: "/vsr/#v=1&seed=7",
      image: "",
      caption: "A *b* {c} <d>",
      height: 420,
    }),
    "src/pages/figure.mdx": figureCode("mdx", FIGURE),
    "src/pages/fenced.mdx": SCRIPT + FENCED_STORY,
    "src/pages/posts/md.md": await postIn(),
    "src/pages/posts/mdx.mdx": await postIn("MDX"),
    "src/pages/pre.mdx": `${SCRIPT}<vsr-playground>\n\n<pre>\n${STORY}\n</pre>\n\n</vsr-playground>\n`,
  };
  const folder = await followRecipe("Astro", files, { astro: "7", "@astrojs/mdx": "8" });
  await sh("npx astro build", folder);
  await crashReplicaIn(join(folder, "dist"), async (page, url) => {
    for (const path of ["fenced/", "pre/"]) await assertStoryPlays(page, url + path);
    await page.goto(`${url}shared/`);
    await page.getByRole("link", { name: "A *b* {c} <d>" }).waitFor();
    await assertFigurePlays(page, `${url}figure/`);
    for (const path of ["posts/md/", "posts/mdx/"]) await assertPostWorks(page, url + path);
  });
});

soakTest("mdBook plays embeds, a post from Share and the author's stories", needs("mdbook"), async () => {
  const folder = await followRecipe("mdBook", {
    "book.toml": "",
    "src/SUMMARY.md": "- [One](chapter.md)\n- [Two](story.md)\n- [Three](steps.md)\n- [Four](posts/one.md)\n",
    "src/story.md": FENCED_STORY,
    "src/steps.md": STEPS_EXAMPLE,
    "src/posts/one.md": await postIn(),
  });
  await sh("mdbook build", folder);
  await crashReplicaIn(join(folder, "book"), async (page, url) => {
    await assertStoryPlays(page, `${url}story.html`);
    await assertStepsExamplePlays(page, `${url}steps.html`);
    await assertPostWorks(page, `${url}posts/one.html`);
  });
});

soakTest("Hugo plays embeds and a post from Share, and keeps a caption as typed", needs("hugo"), async () => {
  const caption = 'A "quote", &amp; `code` >}} and C:\\';
  const [shortcode = "", call] = codeFor("hugo", {
    address: `/vsr/embed.html?${new URLSearchParams({ caption })}#v=1&seed=7`,
    page: "/vsr/#v=1&seed=7",
    image: "",
    caption,
    height: 420,
  }).split("\n\n");
  const [, figureShortcode, figure] = /(.*?)\n(.*)/s.exec(figureCode("hugo", FIGURE));
  const post = await postIn("Hugo");
  const layout = '<!doctype html><meta charset="utf-8">{{ .Content }}';
  const files = {
    "hugo.toml": "",
    "layouts/index.html": layout,
    "layouts/_default/single.html": layout,
    "layouts/shortcodes/vsr.html": shortcode,
    "layouts/shortcodes/vsr-figure.html": figureShortcode,
    "content/figure.md": `---\n---\n${figure}`,
    "content/posts/one.md": `---\n---\n${post.replaceAll(`${figureShortcode}\n`, "")}`,
    "content/shared.md": `---\n---\n${call}`,
  };
  const folder = await followRecipe("Hugo", files);
  await sh("hugo", folder);
  await crashReplicaIn(join(folder, "public"), async (page, url) => {
    await page.goto(`${url}shared/`);
    await page.getByTitle(caption, { exact: true }).contentFrame().getByText(caption).waitFor();
    await expect(page.getByRole("link", { name: caption })).toHaveAttribute("href", "/vsr/#v=1&seed=7");
    await assertFigurePlays(page, `${url}figure/`);
    await assertPostWorks(page, `${url}posts/one/`);
  });
});
