/** Downloads, verifies and compiles the engine. The boot script starts this before the page's own bundle has arrived. */

/** A cached page must not run with the engine of a later deployment. */
export const OUTDATED = "The site was updated since this page was loaded. Reload the page.";

/**
 * @param {string} base the URL of any file beside the engine
 * @param {(fraction: number) => void} onProgress
 * @returns {Promise<WebAssembly.Module>}
 */
export async function downloadEngine(base, onProgress = () => {}) {
  if (typeof WebAssembly === "undefined") throw new Error("WebAssembly is unavailable. Enable it, or use a browser from 2023 or later.");
  const url = new URL(ENGINE.file, base).href;
  // An integrity fetch reports no progress, so it is used only over plain HTTP, which has no Web Crypto.
  const canHash = crypto.subtle !== undefined;
  const response = await fetch(url, canHash ? {} : { integrity: ENGINE.integrity }).catch(async () => {
    const exists = !canHash && (await fetch(url).then(({ ok }) => ok, () => false));
    throw new Error(exists ? OUTDATED : "The download failed. Check your connection and reload the page.");
  });
  if (!response.ok) throw new Error(`The download failed with HTTP ${response.status} for ${url}.`);
  const canStream = response.headers.get("Content-Type") === "application/wasm";
  const streamed = canStream ? WebAssembly.compileStreaming(response.clone()).catch(() => null) : null;
  const bytes = await readBody(response, onProgress);
  if (canHash) {
    const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
    if (`sha256-${btoa(String.fromCharCode(...digest))}` !== ENGINE.integrity) throw new Error(OUTDATED);
  }
  return (await streamed) ?? WebAssembly.compile(bytes);
}

/**
 * @param {Response} response
 * @param {(fraction: number) => void} onProgress
 */
async function readBody(response, onProgress) {
  // Content-Length would be the compressed size.
  const bytes = new Uint8Array(ENGINE.bytes);
  const reader = response.body?.getReader();
  let length = 0;
  for (;;) {
    const chunk = (await reader?.read())?.value;
    if (!chunk) return bytes.subarray(0, length);
    if (length + chunk.length > bytes.length) throw new Error(OUTDATED);
    bytes.set(chunk, length);
    length += chunk.length;
    onProgress(length / bytes.length);
  }
}
