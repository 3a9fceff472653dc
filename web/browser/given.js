/**
 * Runs and stories that a person gives by hand: a file that is opened, and what is dropped or pasted on the page. Must never
 * judge them.
 */

import { hasRun } from "../pure/link.js";
import { isTitled } from "../pure/story/playback.js";
import { decodeText } from "../pure/text-encoding.js";

/** The engine looks through no longer text, and says so; a film is not read to its end for that. */
const BYTES_MAX = 16 * 1024 * 1024;
/** Marks a drag that began on this page, such as a slip while selecting text. */
const OWN_DRAG = "application/x-vsr-playground";

/**
 * @param {Blob} file
 * @returns {Promise<string>}
 */
export async function textOfFile(file) {
  // Decoded as UTF-16, a truncated file would shrink below the limit.
  if (file.size > BYTES_MAX) return file.slice(0, BYTES_MAX + 1).text();
  return decodeText(new Uint8Array(await file.arrayBuffer()));
}

/**
 * Opens what is dropped on the page or pasted there: a file of a run or a story, a link dragged from elsewhere, a text.
 * @param {(text: string) => void} open
 * @returns {() => void} lets go of it
 */
export function listenToGifts(open) {
  const isField = (/** @type {Event} */ event) => {
    const target = event.composedPath()[0];
    return target instanceof Element && target.matches("input, textarea");
  };
  const start = (/** @type {DragEvent} */ event) => event.dataTransfer?.setData(OWN_DRAG, "1");
  const over = (/** @type {DragEvent} */ event) => {
    // Without this the browser leaves the page for the file.
    if (!isField(event)) event.preventDefault();
  };
  const drop = async (/** @type {DragEvent} */ event) => {
    if (isField(event) || !event.dataTransfer) return;
    event.preventDefault();
    if (event.dataTransfer.types.includes(OWN_DRAG)) return;
    const isFile = event.dataTransfer.files.length > 0;
    const text = await textOf(event.dataTransfer);
    if (isFile ? text.trim() !== "" : isTitled(text) || hasRun(text)) open(text);
  };
  const paste = async (/** @type {ClipboardEvent} */ event) => {
    if (isField(event) || !event.clipboardData) return;
    const text = await textOf(event.clipboardData);
    // Whatever else is pasted beside a field does nothing on any page.
    if (isTitled(text) || hasRun(text)) open(text);
  };
  window.addEventListener("dragstart", start);
  window.addEventListener("dragover", over);
  window.addEventListener("drop", drop);
  window.addEventListener("paste", paste);
  return () => {
    window.removeEventListener("dragstart", start);
    window.removeEventListener("dragover", over);
    window.removeEventListener("drop", drop);
    window.removeEventListener("paste", paste);
  };
}

/**
 * @param {DataTransfer} data
 * @returns {Promise<string>}
 */
async function textOf(data) {
  const [file] = data.files;
  return file ? textOfFile(file) : data.getData("text/plain");
}
