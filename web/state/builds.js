/**
 * Where the builds of other epochs are: below the site's own folder, each under `v/` and its number. An earlier build is
 * itself such a folder one day, and then leaves every other epoch to the site above it. Must never know what a run is.
 */

/**
 * @typedef {object} Build
 * @property {"there" | "coming" | "missing"} is coming: the site is making it
 * @property {string} address of its page
 * @property {string} text what the site says of it, if it says anything
 * @property {number} retryMs when to ask again
 */

const RETRY_SECONDS = 5;
const RETRY_SECONDS_MAX = 60;
/** Shorter is a host's own "not found", longer is a page of its own. */
const TEXT = { min: 30, max: 400 };

/**
 * @param {string} page the address of this page
 * @param {number} epoch its own
 * @returns {string | null} the site that holds this page as its build of an earlier epoch
 */
export function siteAbove(page, epoch) {
  const folder = new URL(".", page);
  return folder.pathname.endsWith(`/v/${epoch}/`) ? new URL("../../", folder).href : null;
}

/**
 * @param {string} page the address of this page
 * @param {number} epoch
 * @returns {Promise<Build>}
 */
export async function findBuild(page, epoch) {
  const address = new URL(`v/${epoch}/`, new URL(".", page)).href;
  /** @type {Build} */
  const missing = { is: "missing", address, text: "", retryMs: 0 };
  try {
    // A script whose name has no hash. Epoch 1 had no embeds.
    const response = await fetch(`${address}${epoch === 1 ? "app.js" : "embed.js"}`);
    // Some hosts answer with their start page whatever they are asked for.
    const isScript = response.headers.get("Content-Type")?.includes("javascript") ?? false;
    if (response.ok) {
      await response.body?.cancel();
      return isScript ? { ...missing, is: "there" } : missing;
    }
    const text = await textOf(response);
    if (response.status !== 503) return { ...missing, text };
    const seconds = Number(response.headers.get("Retry-After")) || RETRY_SECONDS;
    return { is: "coming", address, text, retryMs: Math.min(seconds, RETRY_SECONDS_MAX) * 1000 };
  } catch {
    return missing;
  }
}

/**
 * @param {Response} response
 * @returns {Promise<string>} its sentence; nothing where it has none
 */
async function textOf(response) {
  const text = response.headers.get("Content-Type")?.startsWith("text/plain") ? (await response.text()).trim() : "";
  if (text.length < TEXT.min || text.length > TEXT.max) return "";
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?]$/.test(text) ? "" : "."}`;
}
