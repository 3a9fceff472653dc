/**
 * Text into the clipboard, also where the browser has no interface for it, as over plain http. Must never say that it
 * copied where it did not.
 */

/**
 * @param {string} text
 * @param {ParentNode} near where a field may stand for a moment: inside the dialog that is open, since nothing else
 *   can be selected then
 * @returns {Promise<boolean>} whether the clipboard has it now
 */
export async function copyText(text, near) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copySelected(text, near);
  }
}

/**
 * Copies a text that is still being made. Call it within the click, since Safari refuses a write that starts later.
 * @param {Promise<string>} text
 * @param {ParentNode} near as for `copyText`
 * @returns {Promise<boolean>} whether the clipboard has it now; rejects if the text does
 */
export async function copyWhenReady(text, near) {
  const blob = text.then((ready) => new Blob([ready], { type: "text/plain" }));
  // A browser that refuses the write does not look at the text.
  blob.catch(() => {});
  try {
    await navigator.clipboard.write([new ClipboardItem({ "text/plain": blob })]);
    return true;
  } catch {
    return copyText(await text, near);
  }
}

/**
 * The way before there was an interface: select it, and give the browser the command.
 * @param {string} text
 * @param {ParentNode} near
 * @returns {boolean}
 */
function copySelected(text, near) {
  const root = /** @type {Document | ShadowRoot} */ (near.getRootNode());
  const held = root.activeElement;
  const field = document.createElement("textarea");
  field.readOnly = true;
  field.value = text;
  // Out of sight, and yet where selecting it scrolls nothing.
  for (const [name, value] of [["position", "fixed"], ["top", "0"], ["left", "0"], ["opacity", "0"]]) {
    field.style.setProperty(name ?? "", value ?? "");
  }
  near.append(field);
  field.select();
  let isCopied = false;
  try {
    isCopied = document.execCommand("copy");
  } catch {
    // Refused: whoever asked says so.
  }
  field.remove();
  if (held instanceof HTMLElement) held.focus();
  return isCopied;
}
