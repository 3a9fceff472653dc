/** Reads files from the host of a live site, past its caches, brief outages and rate limit. */

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * @typedef {object} HostOptions
 * @property {number[]} [retryDelaysMs] the waits after each failure of one request
 * @property {number} [timeoutMs] for one request
 * @property {number} [rateLimitMs] how long the host may go on refusing every request
 * @property {(message: string) => void} [log] is told of each wait
 */
/** @typedef {{ url: string, status: number, headers: Headers, bytes: Buffer }} Answer */

const RETRY_DELAYS_MS = [1000, 5000, 15_000, 40_000];
const TIMEOUT_MS = 120_000;
const RATE_LIMIT_MS = 15 * 60_000;
const REDIRECTS_MAX = 5;
const REDIRECTS = [301, 302, 303, 307, 308];
const LOGIN_REQUIRED = [401, 403];

/** @param {unknown} error @returns {string} */
export function messageOf(error) {
  if (!(error instanceof Error)) return String(error);
  // `fetch` has the reason, such as a refused connection, only in the cause.
  return (error.cause ? messageOf(error.cause) : "") || error.message;
}

/** @param {Answer} answer @returns {number | null} the wait that a rate limit asks for, or null if this is none */
function rateLimitWaitMs({ status, headers }) {
  const retryAfter = headers.get("Retry-After") ?? "";
  // nginx's limit answers 503, without a wait.
  const isLimited = status === 429 || status === 503 || (status === 403 && retryAfter !== "");
  if (!isLimited) return null;
  const waitMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - Date.now();
  return Number.isNaN(waitMs) ? 0 : Math.max(waitMs, 0);
}

/**
 * A move to HTTPS, to another domain or to a shorter name keeps the path. A login page does not.
 * @param {string} url where a redirect leads
 * @param {string} path the file that was requested, from the site's root
 */
function leadsTo(url, path) {
  const shorten = (/** @type {string} */ it) => it.replace(/(\/index)?(\.html)?\/?$/, "");
  return shorten(new URL(url).pathname).endsWith(shorten(`/${encodePath(path)}`));
}

/** @param {string} path */
function encodePath(path) {
  return path.split("/").map(encodeURIComponent).join("/");
}

export class Host {
  #options;
  /** A query that no CDN has cached an answer for. */
  #query = `?fresh=${randomUUID()}`;
  /** A rate limit holds for all requests, so they wait together. */
  #pausedUntil = 0;
  #lastServed = Date.now();
  /** The pauses since then. Each is longer, unless the host states its length. */
  #pauses = 0;

  /** @param {string} address @param {HostOptions} [options] */
  constructor(address, options = {}) {
    const { origin, pathname } = new URL(address);
    this.root = origin + pathname.replace(/\/(index\.html)?$/, "").concat("/");
    const { retryDelaysMs = RETRY_DELAYS_MS, timeoutMs = TIMEOUT_MS, rateLimitMs = RATE_LIMIT_MS, log } = options;
    this.#options = { retryDelaysMs, timeoutMs, rateLimitMs, log };
  }

  /**
   * @param {string} path
   * @param {(bytes: Buffer) => void} [check] throws to have the file read again
   * @returns {Promise<Buffer | null>} null only for a 404
   */
  async read(path, check) {
    const requested = this.root + encodePath(path);
    const { url, status, bytes } = await this.#request(requested, "follow", [200, 404], check);
    if (status === 200) return bytes;
    if (!leadsTo(url, path)) throw new Error(`cannot read ${requested}: the host redirects to another page.`);
    return null;
  }

  /**
   * Requests a file from a host that may need a login.
   * @param {string} path
   * @returns {Promise<Answer | null>} null if the host redirects to another page
   */
  async probe(path) {
    const expected = [200, 404, ...LOGIN_REQUIRED, ...REDIRECTS];
    let url = new URL(this.root + encodePath(path));
    for (let redirects = 0; redirects <= REDIRECTS_MAX && leadsTo(url.href, path); redirects += 1) {
      const answer = await this.#request(url.origin + url.pathname, "manual", expected);
      if (!REDIRECTS.includes(answer.status)) return answer;
      url = new URL(answer.headers.get("Location") ?? "/", url);
    }
    return null;
  }

  /**
   * Repeats a request until it gets an expected status.
   * @param {string} url
   * @param {"follow" | "manual"} redirect
   * @param {number[]} expected
   * @param {(bytes: Buffer) => void} [check]
   */
  async #request(url, redirect, expected, check) {
    const { retryDelaysMs, log } = this.#options;
    for (let failures = 0; ; failures += 1) {
      try {
        const answer = await this.#fetchWithinRateLimit(url, redirect);
        if (!expected.includes(answer.status)) throw new Error(`the host answers ${answer.status}`);
        if (answer.status === 200) check?.(answer.bytes);
        return answer;
      } catch (error) {
        const problem = `cannot read ${url}: ${messageOf(error)}.`;
        if (failures === retryDelaysMs.length || error instanceof RateLimitError) throw new Error(problem);
        log?.(`${problem} Trying again in ${retryDelaysMs[failures] / 1000} s ...`);
        await sleep(retryDelaysMs[failures]);
      }
    }
  }

  /** @param {string} url @param {"follow" | "manual"} redirect @returns {Promise<Answer>} */
  async #fetchWithinRateLimit(url, redirect) {
    const { retryDelaysMs, timeoutMs, rateLimitMs, log } = this.#options;
    for (;;) {
      while (Date.now() < this.#pausedUntil) await sleep(this.#pausedUntil - Date.now());
      const options = { redirect, headers: { "Cache-Control": "no-cache" }, signal: AbortSignal.timeout(timeoutMs) };
      const response = await fetch(url + this.#query, options);
      const bytes = Buffer.from(await response.arrayBuffer());
      const answer = { url: response.url, status: response.status, headers: response.headers, bytes };
      const askedMs = rateLimitWaitMs(answer);
      if (askedMs === null) {
        this.#lastServed = Date.now();
        this.#pauses = 0;
        return answer;
      }
      const isPaused = Date.now() < this.#pausedUntil;
      if (isPaused && askedMs === 0) continue;
      const waitMs = askedMs || retryDelaysMs[Math.min(this.#pauses, retryDelaysMs.length - 1)];
      if (Date.now() + waitMs > this.#lastServed + rateLimitMs) {
        throw new RateLimitError(`the host's outage or rate limit lasts over ${rateLimitMs / 1000} s`);
      }
      if (!isPaused) log?.(`the host answers ${answer.status}: waiting ${Math.ceil(waitMs / 1000)} s ...`);
      this.#pauses += 1;
      this.#pausedUntil = Math.max(this.#pausedUntil, Date.now() + waitMs);
    }
  }
}

/** The host refuses requests for too long, so another attempt is useless. */
class RateLimitError extends Error {}
