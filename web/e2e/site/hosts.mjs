/** Static hosts for the tests: two real servers, and mocks of two that cannot run here. Each serves a folder on the loopback address. */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, isAbsolute, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { serve } from "../../tools/server.mjs";

const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml", ".json": "application/json" };

/** @param {(path: string) => Promise<{ status: number, body?: Buffer, path?: string }>} answer */
async function mock(answer) {
  const server = createServer(async (request, response) => {
    const { pathname } = new URL(request.url, "http://host");
    const { status, body, path = pathname } = await answer(pathname);
    // Neither sets a lifetime, so browsers work one out from the file's age.
    response.writeHead(status, { "Content-Type": TYPES[extname(path)] ?? "application/octet-stream", "Last-Modified": new Date(0).toUTCString() }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { url: `http://127.0.0.1:${server.address().port}/`, close: () => server.close().closeAllConnections() };
}

const read = (root, path, missing) =>
  readFile(join(root, path)).then(
    (body) => ({ status: 200, body, path }),
    () => ({ status: missing, path: "error.xml" }),
  );

/** Starts a server on a free port, and waits until it answers. @param {(port: number) => Promise<[string, string[]]>} command */
async function start(command) {
  const free = await serve();
  await free.close();
  const child = spawn(...(await command(free.port)), { stdio: ["ignore", "ignore", "inherit"], env: { ...process.env, NO_UPDATE_CHECK: "1" } });
  while (!(await fetch(free.url).catch(() => null))) {
    if (child.exitCode !== null) throw new Error(`${child.spawnfile} ended with ${child.exitCode}`);
    await sleep(50);
  }
  return { url: free.url, close: () => child.kill() };
}

/** By name: a function of the folder to serve and a scratch folder. `invalidate` is what a deployment must do besides uploading. */
export const HOSTS = {
  async "a CDN that ignores queries"(root) {
    const cache = new Map();
    const host = await mock(async (path) => {
      const answer = cache.get(path) ?? (await read(root, path.replace(/\/$/, "/index.html"), 404));
      if (answer.status === 200) cache.set(path, answer);
      return answer;
    });
    // A deployment invalidates the pages. Of the other old files it keeps only the main chunk, as an edge drops what is rarely used.
    const invalidate = () => [...cache.keys()].filter((path) => !/app-main/.test(path)).map((path) => cache.delete(path));
    return { ...host, invalidate };
  },

  "a host without folder indexes": (root) => mock((path) => read(root, path, 403)),

  async serve(root, scratch) {
    execFileSync("npm", ["install", "--prefix", scratch, "--no-audit", "--loglevel=error", "serve@14"]);
    const program = join(scratch, "node_modules/serve/build/main.js");
    return start(async (port) => [process.execPath, [program, "--no-clipboard", "--listen", `tcp://127.0.0.1:${port}`, root]]);
  },

  nginx: (root, scratch) =>
    start(async (port) => {
      const { stderr } = spawnSync("nginx", ["-V"], { encoding: "utf8" });
      const [prefix, configuration] = ["prefix", "conf-path"].map((name) => new RegExp(`--${name}=(\\S+)`).exec(stderr)?.[1] ?? "");
      const types = join(isAbsolute(configuration) ? "" : prefix, configuration, "../mime.types");
      if (!existsSync(types)) throw new Error(`nginx has no ${types}`);
      const own = await mkdtemp(join(scratch, "nginx-"));
      const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${own}/${name};`).join("");
      // Only its files are moved out of the system's folders. How it answers is left to its defaults.
      const server = `include ${types}; default_type application/octet-stream; access_log off; ${folders} server { listen 127.0.0.1:${port}; root ${root}; }`;
      // As root, it would look for a group that not every system has.
      const user = process.getuid?.() === 0 ? "user root;" : "";
      await writeFile(join(own, "nginx.conf"), `${user} daemon off; master_process off; pid ${own}/pid; error_log stderr crit; events {} http { ${server} }`);
      return ["nginx", ["-e", "stderr", "-c", join(own, "nginx.conf")]];
    }),
};
