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
/** @typedef {{ status: number, headers: Headers, bytes: Buffer }} Answer */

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
  const isLimited = status === 429 || (retryAfter !== "" && (status === 403 || status === 503));
  if (!isLimited) return null;
  const waitMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - Date.now();
  return Number.isNaN(waitMs) ? 0 : Math.max(waitMs, 0);
}

export class Host {
  #options;
  /** A query that no CDN has cached an answer for. */
  #query = `?fresh=${randomUUID()}`;
  /** A rate limit holds for all requests, so they wait together. */
  #pausedUntil = 0;
  #lastServed = Date.now();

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
    const { status, bytes } = await this.#request(this.#urlOf(path), "follow", [200, 404], check);
    return status === 404 ? null : bytes;
  }

  /**
   * Whether a missing page gets a 404, and not a request to log in or another page.
   * @param {string} folder one that does not exist, with a final slash
   */
  async reportsMissing(folder) {
    let url = new URL(this.#urlOf(`${folder}index.html`));
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
      const expected = [200, 404, ...LOGIN_REQUIRED, ...REDIRECTS];
      const { status, headers } = await this.#request(url.origin + url.pathname, "manual", expected);
      if (!REDIRECTS.includes(status)) return status === 404;
      // A move to HTTPS or to another domain keeps the folder, and a login page does not.
      url = new URL(headers.get("Location") ?? "/", url);
      if (
        !url.pathname
          .replace(/index(\.html)?$/, "")
          .replace(/\/?$/, "/")
          .endsWith(`/${folder}`)
      )
        return false;
    }
    return false;
  }

  /** @param {string} path */
  #urlOf(path) {
    return this.root + path.split("/").map(encodeURIComponent).join("/");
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
    for (let refusals = 0; ; refusals += 1) {
      while (Date.now() < this.#pausedUntil) await sleep(this.#pausedUntil - Date.now());
      const options = { redirect, headers: { "Cache-Control": "no-cache" }, signal: AbortSignal.timeout(timeoutMs) };
      const response = await fetch(url + this.#query, options);
      const bytes = Buffer.from(await response.arrayBuffer());
      const answer = { status: response.status, headers: response.headers, bytes };
      const askedMs = rateLimitWaitMs(answer);
      if (askedMs === null) {
        this.#lastServed = Date.now();
        return answer;
      }
      const waitMs = askedMs || retryDelaysMs[Math.min(refusals, retryDelaysMs.length - 1)];
      if (Date.now() + waitMs > this.#lastServed + rateLimitMs) {
        throw new RateLimitError(`the host's rate limit lasts over ${rateLimitMs / 1000} s`);
      }
      if (this.#pausedUntil <= Date.now()) log?.(`the host limits the rate: waiting ${Math.ceil(waitMs / 1000)} s ...`);
      this.#pausedUntil = Math.max(this.#pausedUntil, Date.now() + waitMs);
    }
  }
}

/** The host refuses requests for too long, so another attempt is useless. */
class RateLimitError extends Error {}
