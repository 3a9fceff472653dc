/**
 * Lets the frames of one host page compile each wasm module once. They keep it in a window of their own origin, which
 * no other origin can write to. A module must never be taken from a message, since any host could send one.
 */

import { compileModule } from "../../sim/compile.js";
import { downloadEarly } from "../early-download.js";
import { loadFonts } from "../fonts.js";

/**
 * A compiled module, or the callbacks of the frames that wait for it. A promise would never settle once its frame is removed.
 * @typedef {Window & Record<symbol, WebAssembly.Module | (() => void)[] | undefined>} Holder
 */

/** About how long the first figure of a page takes from the compiled engine to its picture. */
const HEAD_START_MS = 700;

/**
 * Figures that wait for one download would all start at once, on one thread. Those on screen go first.
 * @param {WasmFile} wasm
 */
export async function sharedModuleForFigure(wasm) {
  const found = entryOf(wasm);
  if (found && !Array.isArray(found)) return found;
  const onScreen = new Promise((resolve) => {
    const observer = new IntersectionObserver((entries) => entries.some((each) => each.isIntersecting) && resolve(null));
    observer.observe(document.documentElement);
  });
  const module = await sharedModule(wasm);
  await Promise.race([onScreen, new Promise((resolve) => setTimeout(resolve, HEAD_START_MS))]);
  return module;
}

/** @param {WasmFile} wasm @returns {Promise<WebAssembly.Module>} */
export async function sharedModule(wasm) {
  for (;;) {
    const found = entryOf(wasm);
    if (!found) return compileForAll(wasm, sameOriginWindows()[0], keyOf(wasm));
    if (!Array.isArray(found)) return found;
    await new Promise((resolve) => found.push(() => resolve(null)));
  }
}

/** The name has a hash, so frames of different builds do not mix. @param {WasmFile} wasm */
const keyOf = (wasm) => Symbol.for(wasm.file);

/** @param {WasmFile} wasm */
function entryOf(wasm) {
  const key = keyOf(wasm);
  return sameOriginWindows().find((holder) => holder[key])?.[key];
}

/** The host itself, its plain iframes, or the element's `shared.html`. Frames in a shadow root are not listed. */
function sameOriginWindows() {
  const frames = Array.from({ length: parent.length }, (_, index) => parent[index]);
  // Another origin's window has no prototype. Reading one of its properties would throw, and log an error in Safari.
  return /** @type {Holder[]} */ ([parent, ...frames, window].filter((each) => Object.getPrototypeOf(each) !== null));
}

/** If this frame fails or is removed, one that waits takes over. @param {WasmFile} wasm @param {Holder} holder @param {symbol} key */
async function compileForAll(wasm, holder, key) {
  /** @type {(() => void)[]} */
  const waiting = [];
  const release = () => {
    removeEventListener("pagehide", release);
    for (const wake of waiting) wake();
    if (holder[key] === waiting) delete holder[key];
  };
  holder[key] = waiting;
  addEventListener("pagehide", release);
  try {
    const module = await compileModule(wasm, wasm.file === ENGINE.file ? downloadEngine() : undefined);
    holder[key] = module;
    return module;
  } finally {
    release();
  }
}

/** The fonts use the connection while the engine compiles. */
function downloadEngine() {
  const download = downloadEarly();
  download.then(({ verified }) => verified).then(loadFonts, () => {});
  return download;
}
