/** Keyboards differ; what a key means to the page does not. Pure: must never know what is done then. */

/** The signs of an American keyboard, by their place. @type {Record<string, string | undefined>} */
const SIGNS = { Comma: ",", Period: ".", BracketLeft: "[", BracketRight: "]" };
/** Arabic has signs of its own. @type {Record<string, string | undefined>} */
const ARABIC_SIGNS = { "؟": "?", "،": "," };
const OTHER_SCRIPT = /^(?!\p{Script=Latin})[\p{L}\p{M}]$/u;

/**
 * What a key stands for, whatever keyboard it is on. Signs are taken as they were typed. Digits go by their place, since
 * some keyboards need Shift for them; so do letters and signs where the keyboard writes another script.
 * @param {Pick<KeyboardEvent, "key" | "code" | "altKey" | "ctrlKey" | "metaKey" | "isComposing"> & { getModifierState: (key: string) => boolean }} event
 * @returns {string | null} nothing where it is the browser's or the system's
 */
export function keyOf(event) {
  const { key, code, altKey, ctrlKey, metaKey, isComposing } = event;
  if (metaKey || isComposing) return null;
  // Many keyboards have them on AltGr, which reads as Alt, as Ctrl and Alt, or as neither.
  if (key === "[" || key === "]") return ctrlKey && !altKey ? null : key;
  if (ctrlKey || altKey || event.getModifierState("AltGraph")) return null;
  const sign = OTHER_SCRIPT.test(key) ? SIGNS[code] : ARABIC_SIGNS[key];
  if (sign) return sign;
  if (key.length > 1 || [" ", ",", ".", "?"].includes(key)) return key;
  const [, digit, letter] = /^(?:Digit|Numpad)(\d)$|^Key([A-Z])$/.exec(code) ?? [];
  if (digit !== undefined) return digit;
  return (/^[a-z]$/i.test(key) ? key : (letter ?? key)).toLowerCase();
}

/**
 * @param {Pick<KeyboardEvent, "key" | "code" | "altKey" | "ctrlKey" | "metaKey" | "shiftKey">} event
 * @returns {"undo" | "redo" | null}
 */
export function undoCommandOf({ key, code, altKey, ctrlKey, metaKey, shiftKey }) {
  const letter = /^[a-z]$/i.test(key) ? key.toUpperCase() : code?.replace("Key", "");
  if (altKey) return null;
  if (ctrlKey && letter === "Y") return "redo";
  if (!(ctrlKey || metaKey) || letter !== "Z") return null;
  return shiftKey ? "redo" : "undo";
}
