/** The width of text in the page's sans-serif font, without a browser. A test compares it with the font files. */

const ASCII = String.fromCharCode(...Array.from({ length: 95 }, (_, index) => 32 + index));
export const MEASURED_CHARACTERS = `${ASCII}‘’“”–—…×·µ−`;

/** The advance widths of those characters, in hundredths of an em. */
const REGULAR = widthsOf(`
  20 29 43 50 50 82 61 25 30 30 42 50 25 31 25 35 50 50 50 50 50 50 50 50 50 50 25 25 50 50 50 43 85 54 59 57
  62 53 49 62 65 26 48 58 49 73 65 66 57 66 57 53 54 65 52 79 51 48 54 30 35 30 50 50 54 50 55 46 56 50 29 50
  54 25 25 50 26 83 55 54 56 56 35 42 34 54 47 72 45 47 43 30 24 30 50 25 25 43 43 48 80 95 50 25 56 50`);
const SEMIBOLD = widthsOf(`
  20 32 48 51 51 84 64 28 32 32 44 51 28 32 28 34 51 51 51 51 51 51 51 51 51 51 28 28 51 51 51 44 88 56 60 58
  63 54 51 63 66 28 49 60 50 75 66 67 58 67 59 55 55 66 54 80 54 50 54 32 34 32 51 50 55 52 56 46 56 51 32 52
  56 26 26 52 27 84 56 55 56 56 37 43 36 56 50 75 48 50 44 32 26 32 51 28 28 48 48 48 80 96 51 28 58 51`);

/** @param {string} list */
function widthsOf(list) {
  const widths = list.trim().split(/\s+/);
  return new Map([...MEASURED_CHARACTERS].map((character, index) => [character, Number(widths[index]) / 100]));
}

/** The reader's own fonts draw the rest. @param {string} character @returns {number} in em */
function estimate(character) {
  if (/[\p{Mn}\p{Cf}\p{Emoji_Modifier}]/u.test(character)) return 0;
  if (/\p{Extended_Pictographic}/u.test(character)) return 1.25;
  if (/\s/.test(character)) return 0.2;
  return /[\u1100-\u11ff\u2e80-\ud7ff\uff00-\uffef\u{20000}-\u{3ffff}]/u.test(character) ? 1 : 0.58;
}

/** @param {string} content @param {number} size @param {boolean} [isBold] */
export function measure(content, size, isBold = false) {
  const widths = isBold ? SEMIBOLD : REGULAR;
  // An accent takes no room, and joined emoji are one picture.
  const plain = content.replace(/[À-ɏ]/g, (letter) => letter.normalize("NFD")).replace(/\u200d\p{So}/gu, "");
  return size * [...plain].reduce((sum, character) => sum + (widths.get(character) ?? estimate(character)), 0);
}
