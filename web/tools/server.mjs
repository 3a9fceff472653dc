/**
 * The one static server: `cargo xtask serve`, the golden table, the benchmark and the browser tests all use it.
 *
 * It does what any plain web host does and no more, so that a page which works here works there. It must never send a
 * header or rewrite an address that such a host would not.
 */

import { once } from "node:events";
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { createServer } from "node:http";
import { basename, extname, join, normalize, relative, resolve, sep } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createGzip } from "node:zlib";
import { buildWith, epochsOnDemand } from "./epochs.mjs";

/** Hyper-V reserves ports in blocks of 100, often several in a row. */
const portAttempts = 2000;

/** @type {Record<string, string>} */
const mediaTypes = {
  ".css": "text/css; charset=utf-8",
  ".gif": "image/gif",
  ".html": "text/html; charset=utf-8",
  ".ico": "image/x-icon",
  ".js": "text/javascript; charset=utf-8",
  ".json": "application/json",
  ".map": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
  ".wasm": "application/wasm",
  ".woff2": "font/woff2",
  ".xz": "application/x-xz",
};

const COMPRESSED = [".gif", ".png", ".woff2", ".xz"];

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
  const server = createServer(async (request, response) => {
    const ms = delayMs();
    if (ms > 0) await sleep(ms);
    response.setHeaders(new Map(Object.entries(headers)));
    answer({ root, bring, compresses }, request, response).catch((error) => {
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
 * @param {{root: string, bring: (path: string) => Promise<Refusal | null>, compresses: boolean}} site
 * @param {import("node:http").IncomingMessage} request
 * @param {import("node:http").ServerResponse} response
 */
async function answer({ root, bring, compresses }, request, response) {
  if (request.method !== "GET" && request.method !== "HEAD") {
    response.writeHead(405, { Allow: "GET, HEAD" }).end();
    return;
  }
  const path = pathWithin(root, request.url ?? "/");
  if (path === null) return refuse(response, notFound);
  let file = await fileAt(path);
  if (file === null) {
    const refusal = await bring(relative(root, path).split(sep).join("/"));
    file = refusal === null ? await fileAt(path) : null;
    if (file === null) return refuse(response, refusal ?? notFound);
  }
  if (file.path !== path && !path.endsWith(sep)) {
    // The page's addresses are relative to its folder.
    const { search } = new URL(request.url ?? "/", "http://localhost");
    response.writeHead(301, { Location: `./${encodeURIComponent(basename(path))}/${search}` }).end();
    return;
  }
  const isGzipped = compresses && !COMPRESSED.includes(extname(file.path)) && acceptsGzip(request);
  response.writeHead(200, {
    "Content-Type": mediaTypes[extname(file.path)] ?? "application/octet-stream",
    ...(isGzipped ? { "Content-Encoding": "gzip" } : { "Content-Length": file.bytes }),
    ...(compresses && { Vary: "Accept-Encoding" }),
    // What is being worked on must never be shown as it was.
    "Cache-Control": "no-cache",
  });
  if (request.method === "HEAD") response.end();
  else if (isGzipped) createReadStream(file.path).pipe(createGzip()).pipe(response);
  else createReadStream(file.path).pipe(response);
}

/** @param {import("node:http").IncomingMessage} request */
function acceptsGzip({ headers }) {
  return /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/i.test(String(headers["accept-encoding"]));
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
 * @param {string} root
 * @param {string} target
 * @returns {string | null} null for what cannot be read as an address, or lies outside `root`
 */
function pathWithin(root, target) {
  try {
    const path = normalize(join(root, decodeURIComponent(new URL(target, "http://localhost").pathname)));
    return path === normalize(root) || path.startsWith(normalize(root + sep)) ? path : null;
  } catch {
    return null;
  }
}

/**
 * @param {string} path
 * @returns {Promise<{path: string, bytes: number} | null>}
 */
async function fileAt(path) {
  for (const candidate of [path, join(path, "index.html")]) {
    const found = await stat(candidate).catch(() => null);
    if (found?.isFile()) return { path: candidate, bytes: found.size };
  }
  return null;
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
