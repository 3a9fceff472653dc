/** Tells an address that only its author can reach from a public one. */

const LOCAL_NAME = /^[^.:]*$|\.(localhost|local|internal|lan|test|home\.arpa)$/;
const PRIVATE_IPV4 = /^(?=[\d.]+$)(0|10|127|169\.254|172\.(1[6-9]|2\d|3[01])|192\.168)\./;
const PRIVATE_IPV6 = /^\[(::1?\]|f[cd]\w\w:|fe80:)/;

/** @param {string} url */
export function isLocal(url) {
  const host = new URL(url).hostname.replace(/\.$/, "");
  return [LOCAL_NAME, PRIVATE_IPV4, PRIVATE_IPV6].some((pattern) => pattern.test(host));
}

/**
 * @param {string} text a site's address, with or without its scheme, its path, or any URL that the site has made
 * @returns {string | null} the URL or path of the site's folder; null if the text is not a web address
 */
export function parseSiteAddress(text) {
  const typed = text.trim().replace(/^["'<](.*)["'>]$/, "$1");
  if (/^\/(?![/\\])/.test(typed)) return parseSiteAddress(`https://host${typed}`)?.replace(/^https:\/\/host\/+/, "/") ?? null;
  if (/\s|^[/.]|^https?(?!:\/\/)[:/]/i.test(typed)) return null;
  try {
    const { protocol, origin, pathname } = new URL(typed.includes("://") ? typed : `https://${typed}`);
    const folder = pathname.replace(/\/(((story|challenge|experiment|docs)\/)?[\w-]+\.html|embed\.js)$/, "").replace(/\/*$/, "/");
    return /^https?:$/.test(protocol) ? origin + folder : null;
  } catch {
    return null;
  }
}

/**
 * As `parseSiteAddress`, for a folder of the author's own site. There, `images/` is a relative path and not a host.
 * @param {string} text
 * @returns {string | null} null for a relative path too, since it would depend on each post's URL
 */
export function parseFolder(text) {
  const isRelative = /^[^/.:]+(\/|$)/.test(text.trim());
  return isRelative ? null : parseSiteAddress(text);
}
