/**
 * A way out of a figure, into a tab of its own. A page may box its frames in so that they open none: then the address is there to
 * be copied. Must never lead anywhere but where its link does.
 */

/**
 * @param {MouseEvent} event a press on a link that opens a new tab
 */
export function goOut(event) {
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
