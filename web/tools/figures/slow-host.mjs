/** A static host behind one slow link. DevTools would throttle each frame's process separately, so the server does it. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { gzipSync } from "node:zlib";

/** 1.6 Mbit/s. */
const BYTES_PER_MS = 200;
const ROUND_TRIP_MS = 150;
const CHUNK_BYTES = 4000;
/** @type {Record<string, string>} */
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };

/** Gzipped files, by path. @type {Map<string, Buffer>} */
const bodies = new Map();

/** @param {string} path */
function bodyOf(path) {
  try {
    if (!bodies.has(path)) bodies.set(path, gzipSync(readFileSync(path)));
    return bodies.get(path);
  } catch {
    return undefined;
  }
}

/** Serves a site with gzip, and lets browsers cache it for ten minutes, as GitHub Pages does. @param {string} root */
export async function serveSlowly(root) {
  /** The times are from `Date.now`. @type {{ path: string, bytes: number, start: number, end: number }[]} */
  const requests = [];
  let linkFreeAt = 0;
  const server = createServer(async (request, response) => {
    const path = new URL(request.url ?? "", "http://host").pathname;
    const entry = { path, bytes: 0, start: Date.now(), end: Number.POSITIVE_INFINITY };
    requests.push(entry);
    const [, body] = await Promise.all([setTimeout(ROUND_TRIP_MS), bodyOf(join(root, path))]);
    if (!body) return response.writeHead(404).end();
    const type = TYPES[extname(path)] ?? "application/octet-stream";
    response.writeHead(200, { "Content-Type": type, "Content-Encoding": "gzip", "Cache-Control": "max-age=600" });
    linkFreeAt = Math.max(linkFreeAt, Date.now());
    while (entry.bytes < body.length && !response.destroyed) {
      const chunk = body.subarray(entry.bytes, entry.bytes + CHUNK_BYTES);
      linkFreeAt += chunk.length / BYTES_PER_MS;
      await setTimeout(Math.max(0, linkFreeAt - Date.now()));
      response.write(chunk);
      entry.bytes += chunk.length;
    }
    entry.end = Date.now();
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  return { url: `http://127.0.0.1:${port}/`, requests, close: () => server.close().closeAllConnections() };
}
