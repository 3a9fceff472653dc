/** Reading the epochs of a live site for `cargo xtask dist --epochs-from`, from loopback hosts with made-up files. */

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { serve } from "../../tools/server.mjs";
import { EMBEDS_ZIP, FILE_ARCHIVE, FILE_LIST, sha256 } from "../../tools/site/file-list.mjs";
import { LiveSite } from "../../tools/site/live.mjs";

const TOOL = fileURLToPath(new URL("../../tools/site/live.mjs", import.meta.url));
const scratch = mkdtempSync(join(tmpdir(), "vsr-live-"));
after(() => rmSync(scratch, { recursive: true }));

const newFolder = () => mkdtempSync(join(scratch, "site-"));
const runTool = async (...words) => (await promisify(execFile)(process.execPath, [TOOL, ...words])).stdout;
const status = (code) => (response) => response.writeHead(code).end("<html>Error</html>");
const under = (folder, files) => Object.fromEntries(Object.entries(files).map(([path, it]) => [folder + path, it]));

/** The files by which a site from before the lists is recognised. */
const unlisted = (epoch) => ({
  "index.html": `epoch ${epoch}`,
  "sim-wasm.js": "glue",
  ...(epoch >= 2 && { "embed.js": "element" }),
  ...(epoch >= 3 && { "stories.json": JSON.stringify([{ link: `v=1&seed=1&story=a1&epoch=${epoch}` }]) }),
});

function listed(epoch, moreHashes = {}) {
  const hashes = Object.entries(unlisted(epoch)).map(([path, text]) => [path, sha256(text)]);
  const files = { ...Object.fromEntries(hashes), ...moreHashes };
  return { ...unlisted(epoch), [FILE_LIST]: JSON.stringify({ epoch, patches: 0, files }) };
}

/** Serves `files` under `/vsr/`. Each is a text, or a function that answers. */
async function hostOf(context, files, otherwise = status(404)) {
  const server = createServer((request, response) => {
    const file = files[new URL(request.url, "http://localhost").pathname.replace("/vsr/", "")] ?? otherwise;
    if (typeof file === "string") response.end(file);
    else file(response, request);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}/vsr`;
}

/** Does what a deployment of epoch 11 does, and returns the epochs that it keeps. */
async function deploy(address, { target = newFolder(), ...options } = {}) {
  const site = new LiveSite(address, { retryDelaysMs: [0], ...options });
  const kept = await site.epochsToKeep(11);
  if (!kept) return "unknown";
  for (const { epoch, folder, list } of kept) if (list) await site.copy(folder, list, join(target, `${epoch}`));
  return kept.map(({ epoch, list }) => `${list ? "copy" : "build"} ${epoch}`);
}

test("a first publication keeps no epoch, also where a placeholder was", async (context) => {
  assert.deepEqual(await deploy(await hostOf(context, {})), []);
  assert.deepEqual(await deploy(await hostOf(context, { "index.html": "Coming soon" })), []);
});

test("a site without lists has its own epoch built, and each one under v/", async (context) => {
  for (const epoch of [1, 2, 3, 9]) {
    assert.deepEqual(await deploy(await hostOf(context, unlisted(epoch))), [`build ${epoch}`]);
  }
  const address = await hostOf(context, { ...unlisted(9), ...under("v/1/", unlisted(1)), ...under("v/7/", listed(7)) });
  for (const end of ["", "/", "/index.html", "/#v=1"]) {
    assert.deepEqual(await deploy(address + end), ["build 1", "copy 7", "build 9"]);
  }
});

test("the same epoch is replaced, and a newer one stops the deployment", async (context) => {
  assert.deepEqual(await deploy(await hostOf(context, { ...listed(11), ...under("v/10/", listed(10)) })), ["copy 10"]);
  for (const files of [listed(12), unlisted(12)]) {
    await assert.rejects(deploy(await hostOf(context, files)), /serves epoch 12, and these sources have epoch 11/);
  }
});

test("epochs under v/ survive a rollback by hand, and a missing front page", async (context) => {
  const files = Object.assign({}, ...[4, 11, 12, 13].map((epoch) => under(`v/${epoch}/`, listed(epoch))));
  assert.deepEqual(await deploy(await hostOf(context, files)), ["copy 4", "copy 11", "copy 12", "copy 13"]);
});

test("an error stops the deployment, whichever request gets it", async (context) => {
  const sites = [{}, unlisted(9), { ...listed(10), ...under("v/2/", listed(2)) }];
  const failures = [status(500), status(502), status(403), status(204), (response) => response.destroy()];
  for (const files of sites) {
    const asked = new Set();
    let broken = null;
    const address = await hostOf(context, {}, (response, request) => {
      const path = new URL(request.url, "http://localhost").pathname.replace("/vsr/", "");
      asked.add(path);
      if (path === broken?.path) broken.answer(response);
      else response.writeHead(path in files ? 200 : 404).end(files[path]);
    });
    await deploy(address);
    // The requests for the later epochs repeat those for epoch 3, and the archive is optional.
    const paths = [...asked].filter((path) => !/^v\/([4-9]|\d\d)\//.test(path) && !path.endsWith(FILE_ARCHIVE));
    assert.ok(paths.length >= 8, `${paths}`);
    for (const [index, path] of paths.entries()) {
      broken = { path, answer: failures[index % failures.length] };
      await assert.rejects(deploy(address), ({ message }) => message.startsWith(`cannot read ${address}/${path}:`));
    }
  }
});

test("a host that never answers stops the deployment", async (context) => {
  await assert.rejects(deploy(await hostOf(context, {}, () => {}), { timeoutMs: 50 }), /cannot read .*timeout/);
});

test("one failed request is repeated, and none can be answered from a cache", async (context) => {
  const queries = [];
  const flaky = (response, request) => {
    queries.push(new URL(request.url, "http://localhost").search);
    response.writeHead(queries.length === 1 ? 502 : 200).end("glue");
  };
  const address = await hostOf(context, { ...listed(10), "sim-wasm.js": flaky });
  assert.deepEqual([await deploy(address), await deploy(address)], [["copy 10"], ["copy 10"]]);
  assert.notEqual(queries[1], queries[2]);
});

test("the epochs are unknown behind a login, and where a missing file gets a page", async (context) => {
  const toLogin = (response) => response.writeHead(302, { Location: "/vsr/login?back=/vsr/v/0/" }).end();
  for (const answer of [status(401), status(403), toLogin, "<html>Home</html>"]) {
    // A login page that answers 404 must not pass for an empty site.
    assert.equal(await deploy(await hostOf(context, { login: status(404) }, answer)), "unknown");
  }
  assert.equal(await runTool("copy", await hostOf(context, {}, status(401)), "11", newFolder()), "unknown\n");
});

test("a login that begins midway stops the deployment", async (context) => {
  const toLogin = (response) => response.writeHead(302, { Location: "/vsr/login" }).end();
  for (const login of [status(404), status(401), "<html>Log in</html>"]) {
    const address = await hostOf(context, { "v/0/index.html": status(404), login }, toLogin);
    await assert.rejects(deploy(address), /site-files.json/);
  }
});

test("a newer epoch stops the deployment also where a missing file gets no 404", async (context) => {
  for (const answer of [status(403), "<html>Home</html>"]) {
    await assert.rejects(deploy(await hostOf(context, listed(12), answer)), /serves epoch 12/);
    assert.equal(await deploy(await hostOf(context, listed(11), answer)), "unknown");
  }
});

test("a host that lets a few requests through at a time gets only the shortest wait", async (context) => {
  const names = Array.from({ length: 24 }, (_, index) => `${index}.js`);
  const files = listed(10, Object.fromEntries(names.map((name) => [name, sha256("")])));
  // nginx refuses with 503, and states no wait.
  for (const code of [429, 503]) {
    let refusalsLeft = 0;
    const limited = (response) => {
      const isServed = refusalsLeft === 0;
      refusalsLeft = isServed ? 2 : refusalsLeft - 1;
      response.writeHead(isServed ? 200 : code).end();
    };
    const address = await hostOf(context, { ...files, ...Object.fromEntries(names.map((name) => [name, limited])) });
    // The last wait would exceed the limit.
    assert.deepEqual(await deploy(address, { retryDelaysMs: [20, 20, 20, 60_000], rateLimitMs: 30_000 }), ["copy 10"]);
  }
});

test("an archive that the host refuses is not needed", async (context) => {
  assert.deepEqual(await deploy(await hostOf(context, { ...listed(10), [FILE_ARCHIVE]: status(403) })), ["copy 10"]);
});

test("a site that has moved is read at its new address", async (context) => {
  const moved = await hostOf(context, listed(10));
  const redirect = (response, request) => response.writeHead(301, { Location: new URL(request.url, moved).href }).end();
  assert.deepEqual(await deploy(await hostOf(context, {}, redirect)), ["copy 10"]);
});

test("a rate limit is waited out, for as long as the host asks", async (context) => {
  const files = listed(10);
  const inSeconds = () => ({ "Retry-After": "1" });
  const asDate = () => ({ "Retry-After": new Date(Date.now() + 2000).toUTCString() });
  for (const [code, headers] of [
    [429, inSeconds],
    [403, inSeconds],
    [503, asDate],
  ]) {
    let [opens, refusals] = [null, 0];
    const limited = (response) => {
      opens ??= Date.now() + 900;
      refusals += Number(Date.now() < opens);
      if (Date.now() < opens) response.writeHead(code, headers()).end();
      else response.end(files["embed.js"]);
    };
    assert.deepEqual(await deploy(await hostOf(context, { ...files, "embed.js": limited })), ["copy 10"]);
    assert.equal(refusals, 1);
  }
});

test("a rate limit without a stated wait uses up no attempts, and one without end stops", async (context) => {
  let requests = 0;
  const everyFifth = (response) => response.writeHead(++requests % 5 === 0 ? 404 : 429).end();
  assert.deepEqual(await deploy(await hostOf(context, {}, everyFifth)), []);
  const tomorrow = (response) => response.writeHead(429, { "Retry-After": "86400" }).end();
  await assert.rejects(deploy(await hostOf(context, {}, tomorrow)), /rate limit lasts over 900 s/);
  await assert.rejects(deploy(await hostOf(context, {}, status(429)), { rateLimitMs: 50 }), /rate limit/);
});

test("an epoch is copied from its archive, and file by file if that is damaged or outdated", async (context) => {
  const archiveOf = async (files) => {
    const site = newFolder();
    for (const [path, text] of Object.entries(files)) writeFileSync(join(site, path), text);
    await runTool("list", site, "10", "0");
    return readFileSync(join(site, FILE_ARCHIVE));
  };
  const files = unlisted(10);
  const archive = await archiveOf(files);
  for (const [served, expected] of [
    [archive, []],
    [await archiveOf({ ...files, "embed.js": "older", "other.js": "" }), ["embed.js"]],
    [archive.subarray(0, 99), Object.keys(files)],
  ]) {
    const [asked, target] = [[], newFolder()];
    const answer = (path) => (response) => {
      asked.push(path);
      response.end(files[path]);
    };
    const host = Object.fromEntries(Object.keys(files).map((path) => [path, answer(path)]));
    await deploy(await hostOf(context, { ...listed(10), ...host, [FILE_ARCHIVE]: (it) => it.end(served) }), { target });
    assert.deepEqual(asked.sort(), expected.sort());
    assert.deepEqual(readdirSync(join(target, "10")).sort(), [...Object.keys(files), FILE_ARCHIVE, FILE_LIST].sort());
    assert.equal(readFileSync(join(target, "10/embed.js"), "utf8"), files["embed.js"]);
  }
});

test("a site of unknown epoch stops the deployment", async (context) => {
  for (const [files, error] of [
    [{ [FILE_LIST]: "<html>Home</html>" }, /site-files.json is not valid/],
    [{ [FILE_LIST]: listed(10)[FILE_LIST].slice(0, -9) }, /site-files.json is not valid/],
    [{ [FILE_LIST]: "" }, /site-files.json is not valid/],
    [{ [FILE_LIST]: "null" }, /lacks its epoch/],
    [{ [FILE_LIST]: '{"epoch":10,"patches":0,"files":{}}' }, /lacks index.html/],
    [{ ...unlisted(9), "stories.json": "[]" }, /stories.json is not valid/],
    [{ "index.html": "For embeds only", "embed.js": "element" }, /its epoch is unknown/],
    [under("v/8/", listed(9)), /has the files of epoch 9/],
  ]) {
    await assert.rejects(deploy(await hostOf(context, files)), error);
  }
});

test("a missing, changed or truncated file stops the deployment", async (context) => {
  const cutOff = (response) => response.writeHead(200, { "Content-Length": 4 }).write("gl", () => response.destroy());
  for (const [answer, error] of [
    [status(404), /sim-wasm.js is in site-files.json, but the host answers 404/],
    ["glu", /sim-wasm.js: it differs from its hash/],
    [cutOff, /cannot read .*sim-wasm.js/],
  ]) {
    await assert.rejects(deploy(await hostOf(context, { ...listed(10), "sim-wasm.js": answer })), error);
  }
});

test("a list with a path outside its folder is refused before anything is written", async (context) => {
  for (const path of ["../out", "a/../../out", "/out", "a//b", "..\\out", "C:out", ".git/config", "v/1/a", "", "a\0"]) {
    const target = newFolder();
    const address = await hostOf(context, listed(10, { [path]: sha256("") }));
    await assert.rejects(deploy(address, { target }), /the path .* is not allowed/, path);
    assert.deepEqual(readdirSync(target), []);
  }
});

test("a published site becomes an earlier epoch, and stays the same in every later deployment", async (context) => {
  const [first, second, third] = [newFolder(), newFolder(), newFolder()];
  const kept = { "index.html": "front", "assets/a b#1%.js": "script", "docs/v/ü.html": "", "e.xz": Buffer.of(0, 255) };
  const omitted = { [EMBEDS_ZIP]: "zip", _headers: "", "404.html": "", ".stage/a": "", "v/3/index.html": "" };
  for (const [path, content] of Object.entries({ ...kept, ...omitted })) {
    mkdirSync(dirname(join(first, path)), { recursive: true });
    writeFileSync(join(first, path), content);
  }
  await runTool("list", first, "10", "2");
  const hosts = await Promise.all([first, second].map((root) => serve({ root, compresses: true })));
  context.after(() => Promise.all(hosts.map((host) => host.close())));
  assert.equal(await runTool("copy", hosts[0].url, "11", join(second, "v")), "3\n10 2\n");
  assert.equal(await runTool("copy", hosts[1].url, "12", join(third, "v")), "10 2\n");
  for (const path of [...Object.keys(kept), FILE_LIST]) {
    assert.deepEqual(readFileSync(join(third, "v/10", path)), readFileSync(join(first, path)), path);
  }
  for (const path of Object.keys(omitted)) assert.ok(!existsSync(join(third, "v/10", path)), path);
});

test("the tool fails with one line, and prints no epoch", async (context) => {
  const failed = runTool("copy", await hostOf(context, listed(12)), "11", newFolder());
  await assert.rejects(failed, { code: 1, stdout: "", stderr: /^error: .*serves epoch 12.*\n$/ });
});
