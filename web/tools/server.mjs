/**
 * The one static server: `cargo xtask serve`, the golden table, the benchmark and the browser tests all use it.
 *
 * It does what any plain web host does and no more, so that a page which works here works there. It must never send a
 * header or rewrite an address that such a host would not.
 */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import { basename, join, resolve, sep } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { buildWith, epochsOnDemand } from "./epochs.mjs";

/** Hyper-V reserves ports in blocks of 100, often several in a row. */
const portAttempts = 2000;

/** The built site: the folder that `cargo xtask` builds into, unless `VSR_SITE` names another. */
export const dist = process.env.VSR_SITE ? resolve(process.env.VSR_SITE) + sep : fileURLToPath(new URL("../../dist/", import.meta.url));

/** @typedef {{status: number, text: string, headers?: import("node:http").OutgoingHttpHeaders}} Refusal */

/**
 * @typedef {object} Options
 * @property {string} [root] the folder to serve
 * @property {number} [port] 0 takes any free one; any other port that is taken gives way to the next
 * @property {((path: string) => Promise<Refusal | null>) | undefined} [bring] asked where no file is, with the path below `root`: it
 *   may make the file, or say what to answer
 * @property {boolean} [compresses] gzips for clients that accept it; tests leave this off to save time
 * @property {Record<string, string>} [headers] added to every response, as a host that reads `_headers` does
 * @property {() => number} [delayMs] the latency of the next response
 */

/**
 * Serves a folder on the loopback address.
 * @param {Options} [options]
 * @returns {Promise<{url: string, port: number, close: () => Promise<void>}>}
 */
export async function serve({ root = dist, port = 0, bring = async () => null, compresses = false, headers = {}, delayMs = () => 0 } = {}) {
  // `package.mjs` imports this module in a fresh clone, before the build has installed any package.
  const [{ default: sirv }, { default: compression }] = await Promise.all([import("sirv"), import("@polka/compression")]);
  // `dev` looks for a file at each request. Without `extensions`, /page would be rewritten to /page.html.
  const files = sirv(root, { dev: true, extensions: [], setHeaders: setType });
  const gzip = compression({ threshold: 0 });
  const server = createServer(async (request, response) => {
    const ms = delayMs();
    if (ms > 0) await sleep(ms);
    // What is being worked on must never be shown as it was.
    response.setHeaders(new Map(Object.entries({ ...headers, "Cache-Control": "no-cache" })));
    if (compresses) gzip(request, response);
    answer({ root, bring, files }, request, response).catch((error) => {
      if (!response.headersSent) response.writeHead(500);
      response.end(String(error));
    });
  });
  const taken = await listen(server, port);
  return {
    url: `http://127.0.0.1:${taken}/`,
    port: taken,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/**
 * @param {import("node:http").Server} server
 * @param {number} wanted
 * @returns {Promise<number>} the port taken
 */
async function listen(server, wanted) {
  for (let attempt = 0; ; attempt++) {
    try {
      await once(server.listen(wanted === 0 ? 0 : wanted + attempt, "127.0.0.1"), "listening");
      const address = server.address();
      return typeof address === "object" && address !== null ? address.port : wanted;
    } catch (error) {
      // A reserved port gives EACCES.
      const isTaken = ["EADDRINUSE", "EACCES"].includes(/** @type {NodeJS.ErrnoException} */ (error).code ?? "");
      if (!isTaken || wanted === 0 || attempt === portAttempts || wanted + attempt === 65535) throw error;
    }
  }
}

/**
 * @param {{root: string, bring: (path: string) => Promise<Refusal | null>, files: import("sirv").RequestHandler}} site
 * @param {import("node:http").IncomingMessage} request
 * @param {import("node:http").ServerResponse} response
 */
async function answer({ root, bring, files }, request, response) {
  if (request.method !== "GET" && request.method !== "HEAD") {
    response.writeHead(405, { Allow: "GET, HEAD" }).end();
    return;
  }
  const { pathname, search } = new URL(`http://localhost${request.url}`);
  // The privacy test reads the request's own URL, so that must not change.
  const forFile = Object.create(request, { url: { value: pathname.endsWith("/") ? `${pathname}index.html` : pathname } });
  // sirv returns the result of its callback, which it calls where no file is.
  await files(forFile, response, async () => {
    const refusal = await bring(pathname.slice(1));
    if (refusal) return refuse(response, refusal);
    if (!pathname.endsWith("/") && existsSync(join(root, pathname, "index.html"))) {
      // The page's addresses are relative to its folder.
      response.writeHead(301, { Location: `./${basename(pathname)}/${search}` }).end();
    } else files(forFile, response, () => refuse(response, notFound));
  });
}

/**
 * sirv does not know xz, which would then be gzipped again, and gives plain text no charset.
 * @param {import("node:http").ServerResponse} response
 * @param {string} path
 */
function setType(response, path) {
  if (path.endsWith(".xz")) response.setHeader("Content-Type", "application/x-xz");
  if (path.endsWith(".txt")) response.setHeader("Content-Type", "text/plain; charset=utf-8");
}

/** @type {Refusal} */
const notFound = { status: 404, text: "Not found" };

/**
 * @param {import("node:http").ServerResponse} response
 * @param {Refusal} refusal
 */
function refuse(response, { status, text, headers }) {
  response.writeHead(status, { "Content-Type": "text/plain; charset=utf-8", ...headers }).end(`${text}\n`);
}

/**
 * As a program: `node web/tools/server.mjs PORT [XTASK]`. XTASK builds the pages of earlier epochs when they are asked for. It
 * ends when its standard input does, so it never outlives its parent.
 */
async function main() {
  const [wanted = "8080", xtask] = process.argv.slice(2);
  const bring = xtask === undefined ? undefined : epochsOnDemand(dist, buildWith(xtask));
  const { url, port } = await serve({ port: Number(wanted), bring, compresses: true });
  if (port !== Number(wanted) && wanted !== "0") console.log(`port ${wanted} is taken, so this is the next free one`);
  console.log(`serving ${url}`);
  process.stdin.resume().on("end", () => process.exit(0));
}

// A top-level `await` would delay the modules that import this one until after their siblings.
if (process.argv[1] === fileURLToPath(import.meta.url)) void main();
