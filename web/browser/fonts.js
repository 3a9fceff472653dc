/**
 * Swaps the page's own type in after the first paint; until then, and where it does not come, the system's serves.
 * Must never delay anything.
 */

import { FACES, faceRule } from "../pure/fonts.js";

/** @returns {Promise<string>} rules that carry the type in themselves, for a picture that leaves the page; none where it does not come */
export async function facesInline(faces = FACES) {
  const rules = faces.map(async (face) => {
    const response = await fetch(new URL(`../fonts/${face.file}`, import.meta.url));
    const bytes = new Uint8Array(await response.arrayBuffer());
    return faceRule(face, btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join("")));
  });
  return (await Promise.all(rules).catch(() => [])).join("");
}

/** @type {Promise<void> | undefined} */
let loading;

/** Loads them all at once, so that the page is set anew only once. */
export function loadFonts() {
  loading ??= addFaces();
  return loading;
}

async function addFaces() {
  const faces = FACES.map(({ family, file, weight }) => {
    const address = new URL(`../fonts/${file}`, import.meta.url).href;
    return new FontFace(family, `url(${address}) format("woff2")`, { weight, display: "swap" });
  });
  try {
    const loaded = await Promise.all(faces.map((face) => face.load()));
    for (const face of loaded) document.fonts.add(face);
  } catch {
    // Without them the page is set in the system's type.
  }
}
