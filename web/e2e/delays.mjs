/** `VSR_DELAYS=SEED` delays downloads, engine starts and time slices at random, to expose a test that reads the page too early. */

const seed = Number(process.env.VSR_DELAYS ?? 0);

/** One in four events is delayed, by up to this many milliseconds. */
const DELAY_MS_MAX = { download: 200, engineStart: 200, slice: 20 };

/** Also runs in the page, so it uses nothing from this module. @param {number} state @returns {(max: number) => number} */
function delaysFrom(state) {
  const random = () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
  return (max) => (random() < 0.25 ? random() * max : 0);
}

/** Runs in the page, before a test can replace its clock. @param {(max: number) => number} draw @param {typeof DELAY_MS_MAX} max */
function delayPage(draw, max) {
  const later = setTimeout.bind(globalThis);
  const { instantiate } = WebAssembly;
  WebAssembly.instantiate = async (/** @type {any[]} */ ...input) => {
    const ms = draw(max.engineStart);
    if (ms > 0) await new Promise((resolve) => later(resolve, ms));
    return Reflect.apply(instantiate, WebAssembly, input);
  };
  const { postMessage } = MessagePort.prototype;
  MessagePort.prototype.postMessage = function (/** @type {any[]} */ ...message) {
    // Only `nextSlice` posts null.
    const ms = message[0] === null ? draw(max.slice) : 0;
    const post = () => Reflect.apply(postMessage, this, message);
    if (ms > 0) later(post, ms);
    else post();
  };
}

const draw = delaysFrom(seed);

/** @returns {number} how long the server waits before a response */
export const downloadDelayMs = () => (seed ? draw(DELAY_MS_MAX.download) : 0);

/** @param {import("playwright-core").Browser} browser whose pages get delays from now on */
export function injectDelays(browser) {
  if (!seed) return;
  const newContext = browser.newContext.bind(browser);
  let contexts = 0;
  browser.newContext = async (options) => {
    const context = await newContext(options);
    contexts += 1;
    await context.addInitScript(`(${delayPage})((${delaysFrom})(${seed * 7919 + contexts * 104729}), ${JSON.stringify(DELAY_MS_MAX)})`);
    return context;
  };
}
