/** Downloads and verifies a compressed module. The boot script starts on the engine before the page's own bundle has arrived. */

import { BROWSERS } from "../pure/browsers.js";

const WRONG_FILE = "The host sent a wrong file for the simulator. Reload the page.";
const FAILED = "The download failed. Check your connection and reload the page.";

/** A module that only declares a function type with a `v128` parameter. */
const SIMD_PROBE = [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, 1, 5, 1, 0x60, 1, 0x7b, 0];

/** @typedef {{ body: ReadableStream<Uint8Array>, verified: Promise<void> }} Download the body must not be executed until `verified` resolves */

/**
 * An integrity fetch reports no progress, and logs an error if its frame is removed first. So it is used only over plain HTTP, which has no
 * Web Crypto.
 */
const canHash = crypto.subtle !== undefined;

/** Rejects if Web Crypto finds another hash. @param {BufferSource} bytes @param {string} integrity */
async function checkHash(bytes, integrity) {
  if (!canHash) return;
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  if (`sha256-${btoa(String.fromCharCode(...digest))}` !== integrity) throw new Error(WRONG_FILE);
}

/** Throws if this browser cannot run the engine. */
export function checkBrowser() {
  if (typeof WebAssembly === "undefined")
    throw new Error(`The simulator needs WebAssembly, which is disabled or missing in this browser. Enable it, or use at least ${BROWSERS}.`);
  if (!WebAssembly.validate(new Uint8Array(SIMD_PROBE))) {
    throw new Error(
      `The simulator needs WebAssembly SIMD, which this browser or processor lacks. Use at least ${BROWSERS}, on a processor with SSE4.1 or ARM64.`,
    );
  }
}

/**
 * @param {WasmFile} module
 * @param {string} base the URL of any file beside it
 * @param {RequestCache} cache the URL names the content, so by default any cached copy will do, whatever the host's headers
 * @param {(fraction: number) => void} onProgress
 * @returns {Promise<Download>} resolves as soon as the response begins
 */
export async function downloadModule(module, base, cache = "force-cache", onProgress = () => {}) {
  checkBrowser();
  const url = new URL(module.file, base).href;
  const response = await fetch(url, { cache, integrity: canHash ? "" : module.integrity }).catch(async () => {
    const exists =
      !canHash &&
      (await fetch(url).then(
        ({ ok }) => ok,
        () => false,
      ));
    throw new Error(exists ? WRONG_FILE : FAILED);
  });
  if (!response.ok || !response.body) throw new Error(`The download failed with HTTP ${response.status} for ${url}.`);
  const [body, copy] = response.body.tee();
  const verified = readBody(copy, module.bytes, onProgress).then((bytes) => checkHash(bytes, module.integrity));
  // Suppress an unhandled rejection. The page reports the failure when it awaits `verified`.
  verified.catch(() => {});
  return { body, verified };
}

/**
 * @param {ReadableStream<Uint8Array>} body
 * @param {number} size
 * @param {(fraction: number) => void} onProgress
 */
async function readBody(body, size, onProgress) {
  // Content-Length is of no use if the host compresses the file again.
  const bytes = new Uint8Array(size);
  const reader = body.getReader();
  let length = 0;
  for (;;) {
    const { value: chunk } = await reader.read().catch(() => Promise.reject(new Error(FAILED)));
    if (!chunk) return bytes.subarray(0, length);
    if (length + chunk.length > bytes.length) throw new Error(WRONG_FILE);
    bytes.set(chunk, length);
    length += chunk.length;
    onProgress(length / bytes.length);
  }
}
