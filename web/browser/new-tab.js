/** Opens a link from an embed in a new tab. If the host's sandbox blocks popups, it shows the URL for copying instead. */

/**
 * @param {MouseEvent} event a click on a link with `target="_blank"`
 */
export function openInNewTab(event) {
  const link = /** @type {HTMLAnchorElement} */ (event.currentTarget);
  if (self.origin !== "null") return;
  event.preventDefault();
  const tab = window.open(link.href, "_blank");
  if (tab) return;
  const address = document.createElement("input");
  address.readOnly = true;
  address.value = link.href;
  address.setAttribute("aria-label", "URL of this run");
  link.replaceWith(address);
  address.select();
}
