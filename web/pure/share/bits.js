/** Bit streams as base64url text, for the codes of posters. */

const BASE64URL = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/**
 * @template T
 * @param {number} count
 * @param {() => T} make
 * @returns {T[]} the results of `count` calls, in order
 */
export function repeat(count, make) {
  const made = [];
  while (made.length < count) made.push(make());
  return made;
}

/** Writes a bit stream as base64url, six bits per character. */
export class BitWriter {
  #text = "";
  #letter = 0;
  #filled = 0;

  /**
   * @param {number} value
   * @param {number} width in bits
   */
  put(value, width) {
    for (let bit = width - 1; bit >= 0; bit -= 1) {
      this.#letter = (this.#letter << 1) | ((value >> bit) & 1);
      this.#filled += 1;
      if (this.#filled < 6) continue;
      this.#text += BASE64URL[this.#letter];
      this.#letter = 0;
      this.#filled = 0;
    }
  }

  /** @param {boolean} value */
  flag(value) {
    this.put(Number(value), 1);
  }

  /** Writes a varint: three bits at a time, lowest first, each group with a continuation bit. @param {number} value */
  number(value) {
    this.put((value >= 8 ? 8 : 0) | (value % 8), 4);
    if (value >= 8) this.number(Math.floor(value / 8));
  }

  /** @param {string} value */
  string(value) {
    const letters = [...value];
    for (const number of [letters.length, ...letters.map((letter) => letter.codePointAt(0) ?? 0)]) this.number(number);
  }

  /** @returns {string} */
  text() {
    return this.#filled === 0 ? this.#text : this.#text + BASE64URL[this.#letter << (6 - this.#filled)];
  }
}

/** Reads a bit stream from `BitWriter`. Throws a `RangeError` on malformed input. */
export class BitReader {
  #text;
  #at = 0;

  /** @param {string} text */
  constructor(text) {
    this.#text = text;
  }

  /**
   * @param {number} width
   * @returns {number}
   */
  take(width) {
    let value = 0;
    for (let bit = 0; bit < width; bit += 1) {
      const letter = BASE64URL.indexOf(this.#text.charAt(Math.floor(this.#at / 6)) || " ");
      if (letter < 0) throw new RangeError();
      value = (value << 1) | ((letter >> (5 - (this.#at % 6))) & 1);
      this.#at += 1;
    }
    return value;
  }

  hasMore() {
    return this.#at < this.#text.length * 6;
  }

  /** @returns {boolean} */
  flag() {
    return this.take(1) === 1;
  }

  /**
   * @param {number} least
   * @param {number} most
   * @param {number} width
   * @returns {number}
   */
  within(least, most, width) {
    const value = this.take(width);
    if (value < least || value > most) throw new RangeError();
    return value;
  }

  /**
   * @template T
   * @param {readonly T[]} words
   * @param {number} width
   * @returns {T}
   */
  one(words, width) {
    return /** @type {T} */ (words[this.within(0, words.length - 1, width)]);
  }

  /** @returns {number} */
  number() {
    let value = 0;
    for (let scale = 1; scale < 2 ** 48; scale *= 8) {
      const part = this.take(4);
      value += (part & 7) * scale;
      if (part < 8) return value;
    }
    throw new RangeError();
  }

  string() {
    return repeat(this.number(), () => String.fromCodePoint(this.number())).join("");
  }
}
