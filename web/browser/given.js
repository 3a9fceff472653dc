/**
 * Runs and stories that a person gives by hand: a file that is opened, and what is dropped or pasted on the page. Must never
 * judge them.
 */

import { hasRun } from "../pure/link.js";
import { isTitled } from "../pure/story/playback.js";
import { decodeText } from "../pure/text-encoding.js";

/** @typedef {import("../state/store.js").Store} Store */

/** The engine looks through no longer text, and says so; a film is not read to its end for that. */
const BYTES_MAX = 16 * 1024 * 1024;
/** Marks a drag that began on this page, such as a slip while selecting text. */
export const OWN_DRAG = "application/x-vsr-playground";

/**
 * @param {File} file
 * @param {Store} store
 * @returns {Promise<string | null>} null if it is not text, which a notice then says
 */
export async function textOfFile(file, store) {
  // Decoded as UTF-16, a truncated file would shrink below the limit.
  if (file.size > BYTES_MAX) return file.slice(0, BYTES_MAX + 1).text();
  const notice = `${file.name} is not UTF-8, so it was read as Windows-1252. If letters look wrong, save it as UTF-8.`;
  // A warning would be dismissed as soon as the file had opened.
  const text = decodeText(new Uint8Array(await file.arrayBuffer()), () => store.notices.notify(notice));
  if (text === null) store.notices.notify(`${file.name} was not opened: it is not text, or it is damaged. Save it as UTF-8 text.`, "bad");
  return text;
}

/**
 * Opens what is dropped on the page or pasted there: a file of a run or a story, a link dragged from elsewhere, a text.
 * @param {Store} store
 * @param {(text: string) => void} open
 * @returns {() => void} lets go of it
 */
export function listenToGifts(store, open) {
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
    const text = await textOf(event.dataTransfer, store);
    if (isFile ? text.trim() !== "" : isTitled(text) || hasRun(text)) open(text);
  };
  const paste = async (/** @type {ClipboardEvent} */ event) => {
    if (isField(event) || !event.clipboardData) return;
    const text = await textOf(event.clipboardData, store);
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
 * @param {Store} store
 * @returns {Promise<string>}
 */
async function textOf(data, store) {
  const [file] = data.files;
  return file ? ((await textOfFile(file, store)) ?? "") : data.getData("text/plain");
}
