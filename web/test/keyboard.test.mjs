/** Keys mean the same on every keyboard. What is told here is what browsers report of real ones. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { keyOf } from "../pure/keyboard.js";

/**
 * @param {string} key
 * @param {string} code
 * @param {string[]} held modifiers
 */
function pressed(key, code, ...held) {
  return keyOf({
    key,
    code,
    altKey: held.includes("Alt"),
    ctrlKey: held.includes("Control"),
    metaKey: held.includes("Meta"),
    isComposing: false,
    getModifierState: (name) => held.includes(name),
  });
}

test("brackets work where they need AltGr, however the system reports it", () => {
  assert.equal(pressed("[", "BracketLeft"), "[", "American");
  assert.equal(pressed("[", "Digit8", "Control", "Alt", "AltGraph"), "[", "German, Windows");
  assert.equal(pressed("]", "Digit9", "AltGraph"), "]", "German, Linux");
  assert.equal(pressed("[", "Digit5", "Alt"), "[", "German, macOS");
  assert.equal(pressed("[", "BracketLeft", "Control"), null, "a command of the browser");
  assert.equal(pressed("[", "BracketLeft", "Meta"), null, "back, on macOS");
});

test("the second way to change the pace needs no AltGr, and is no digit's key", () => {
  assert.equal(pressed(",", "Comma"), ",");
  assert.equal(pressed(".", "Period"), ".");
  assert.equal(pressed(".", "Comma", "Shift"), ".", "French");
  assert.equal(pressed(",", "KeyM"), ",", "French");
});

test("digits go by their place, with Shift and without", () => {
  assert.equal(pressed("1", "Digit1"), "1");
  assert.equal(pressed("!", "Digit1", "Shift"), "1", "American");
  assert.equal(pressed("&", "Digit1"), "1", "French");
  assert.equal(pressed("+", "Digit1"), "1", "Czech");
  assert.equal(pressed("3", "Numpad3"), "3");
});

test("letters are those typed, and go by their place in another script", () => {
  assert.equal(pressed("C", "KeyC", "Shift"), "c");
  assert.equal(pressed("x", "KeyB"), "x", "Dvorak");
  assert.equal(pressed("с", "KeyC"), "c", "Russian");
  assert.equal(pressed("י", "KeyH"), "h", "Hebrew");
});

test("signs go by their place where another script has letters there", () => {
  const places = ["Comma", "Period", "BracketLeft", "BracketRight"];
  for (const letters of ["бюхъ", "وزجد"]) {
    assert.equal(places.map((code, index) => pressed(letters[index], code)).join(""), ",.[]", letters);
  }
  assert.equal(pressed("?", "Digit7", "Shift"), "?", "Russian");
  assert.equal(pressed("؟", "Slash", "Shift"), "?", "Arabic");
  assert.equal(pressed("،", "KeyK", "Shift"), ",", "the Arabic comma kills no replica");
  assert.equal(pressed("w", "Comma"), "w", "Dvorak");
});

test("what the system or the browser means is left to them", () => {
  assert.equal(pressed("c", "KeyC", "Control"), null);
  assert.equal(pressed("c", "KeyC", "Meta"), null);
  assert.equal(pressed("ć", "KeyC", "AltGraph"), null, "Polish");
  assert.equal(pressed("h", "KeyH", "Alt"), null);
  assert.equal(pressed("ArrowLeft", "ArrowLeft", "Alt"), null, "back");
});
