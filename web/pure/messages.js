/**
 * The `postMessage` protocol between a host page and an embed. Both sides validate incoming messages here, and ignore any with the wrong
 * app name, version, shape or size.
 */

export const APP = "vsr-playground";
const VERSION = 1;
/** Above the engine's own limits, so that oversized input reaches it and gets its error message. */
export const RUN_MAX = 110_000;
const TICK_MAX = 1_000_000_000;
const STEP_MAX = 1000;
const HEIGHT_MAX = 10_000;
const TEXT_MAX = 4000;

/**
 * @typedef {object} Status
 * @property {boolean} isRunning whether the engine has loaded; until then the embed shows only its poster
 * @property {boolean} isPlaying
 * @property {number} tick
 * @property {number | null} step the index of the current or most recent story card; null without a story
 * @property {number} steps the number of cards in the story
 * @property {string} title of the current card
 * @property {boolean} isViolated whether an invariant is violated
 * @property {number | null} primary this and the rest are missing in archived builds; `embed.d.ts` describes them
 * @property {number} view
 * @property {number | null} acknowledged
 * @property {number | null} lost
 * @property {number | null} latency
 */

/**
 * @typedef {{ type: "prepare" } | { type: "start" } | { type: "play" } | { type: "pause" } | { type: "seek", tick: number | string, step?: number } | { type: "step", to: number | null }
 *   | { type: "load", run: string, settings?: string | null } | { type: "act", action: string } | { type: "reset" }
 *   | { type: "restore", link: string } | { type: "configure", query: string } | { type: "visible", isVisible: boolean }
 *   | { type: "theme", theme: "auto" | "light" | "dark" }} Command a message from the host page to the embed
 * @typedef {{ type: "ready" } | { type: "height", height: number, needed?: number | null } | { type: "status", status: Status, link?: string | null, isDrawing?: boolean }
 *   | { type: "pressed" } | { type: "drawn" }
 *   | { type: "key", key: string, code: string, keyCode: number, shiftKey: boolean, altKey: boolean, ctrlKey: boolean, metaKey: boolean }
 *   | { type: "state", link: string } | { type: "refused", action: string, reason: string } | { type: "failed", reason: string, isDownload?: boolean | null }} Report a message from the embed to the host page
 */

/** @typedef {(value: unknown) => boolean} Validator */

// The annotations let the bundler drop the tables below from scripts that only send messages.
const isStringUpTo = /* @__NO_SIDE_EFFECTS__ */ (/** @type {number} */ max) => (/** @type {unknown} */ value) =>
  typeof value === "string" && value.length <= max;
const isIntegerUpTo = /* @__NO_SIDE_EFFECTS__ */ (/** @type {number} */ max) => (/** @type {unknown} */ value) =>
  Number.isInteger(value) && Number(value) >= 0 && Number(value) <= max;
const isBoolean = (/** @type {unknown} */ value) => typeof value === "boolean";
const isNullOr = /* @__NO_SIDE_EFFECTS__ */ (/** @type {Validator} */ is) => (/** @type {unknown} */ value) => value === null || is(value);

/** @type {Record<string, Validator>} */
const STATUS = {
  isRunning: isBoolean,
  isPlaying: isBoolean,
  tick: isIntegerUpTo(TICK_MAX),
  step: isNullOr(isIntegerUpTo(STEP_MAX)),
  steps: isIntegerUpTo(STEP_MAX),
  title: isStringUpTo(TEXT_MAX),
  isViolated: isBoolean,
};

/** The validator of each field, by message type. @type {Record<string, Record<string, Validator>>} */
const COMMANDS = {
  start: {},
  play: {},
  pause: {},
  seek: { tick: (value) => isIntegerUpTo(TICK_MAX)(value) || isStringUpTo(TEXT_MAX)(value) },
  step: { to: isNullOr(isIntegerUpTo(STEP_MAX)) },
  load: { run: isStringUpTo(RUN_MAX), settings: isNullOr(isStringUpTo(RUN_MAX)) },
  act: { action: isStringUpTo(TEXT_MAX) },
  reset: {},
  restore: { link: isStringUpTo(RUN_MAX) },
  configure: { query: isStringUpTo(RUN_MAX) },
  visible: { isVisible: isBoolean },
  theme: { theme: (value) => value === "auto" || value === "light" || value === "dark" },
};

/** @type {Record<string, Record<string, Validator>>} */
const REPORTS = {
  ready: {},
  pressed: {},
  drawn: {},
  height: { height: isIntegerUpTo(HEIGHT_MAX), needed: isNullOr(isIntegerUpTo(HEIGHT_MAX)) },
  status: { status: (value) => pickValidFields(value, STATUS) !== null, link: isNullOr(isStringUpTo(RUN_MAX)) },
  key: {
    key: isStringUpTo(TEXT_MAX),
    code: isStringUpTo(TEXT_MAX),
    keyCode: isIntegerUpTo(255),
    shiftKey: isBoolean,
    altKey: isBoolean,
    ctrlKey: isBoolean,
    metaKey: isBoolean,
  },
  refused: { action: isStringUpTo(TEXT_MAX), reason: isStringUpTo(RUN_MAX) },
  state: { link: isStringUpTo(RUN_MAX) },
  failed: { reason: isStringUpTo(RUN_MAX), isDownload: isNullOr(isBoolean) },
};

/**
 * @param {unknown} data of an untrusted message
 * @returns {Command | null}
 */
export function readCommand(data) {
  return /** @type {Command | null} */ (read(data, COMMANDS));
}

/**
 * @param {unknown} data of an untrusted message
 * @returns {Report | null}
 */
export function readReport(data) {
  return /** @type {Report | null} */ (read(data, REPORTS));
}

/**
 * @param {Command | Report} message
 * @returns {Record<string, unknown>} the message with the app name and protocol version added
 */
export function written(message) {
  return { app: APP, version: VERSION, ...message };
}

/**
 * @param {unknown} data
 * @param {Record<string, Record<string, Validator>>} schemas
 * @returns {Record<string, unknown> | null}
 */
function read(data, schemas) {
  if (typeof data !== "object" || data === null) return null;
  const { app, version, type } = /** @type {Record<string, unknown>} */ (data);
  if (app !== APP || version !== VERSION || typeof type !== "string" || !Object.hasOwn(schemas, type)) return null;
  const taken = pickValidFields(data, schemas[type] ?? {});
  return taken && { type, ...taken };
}

/**
 * @param {unknown} value
 * @param {Record<string, Validator>} form
 * @returns {Record<string, unknown> | null} only the fields that `form` lists; null if one is missing or invalid
 */
function pickValidFields(value, form) {
  if (typeof value !== "object" || value === null) return null;
  const given = /** @type {Record<string, unknown>} */ (value);
  const keys = Object.entries(form);
  return keys.every(([key, is]) => is(given[key] ?? null)) ? Object.fromEntries(keys.map(([key]) => [key, given[key] ?? null])) : null;
}
