/** Reads the words that a figure has drawn, in SVG and on its canvas, and which replica or client each belongs to. */

/** Runs in every frame before its scripts. A canvas keeps no text, so this remembers what was painted since it was last cleared. */
export function rememberPaintedWords() {
  const { fillText, clearRect } = CanvasRenderingContext2D.prototype;
  window.painted = [];
  Object.assign(CanvasRenderingContext2D.prototype, {
    fillText(words, ...rest) {
      window.painted.push(words);
      fillText.call(this, words, ...rest);
    },
    clearRect(...box) {
      window.painted = [];
      clearRect.apply(this, box);
    },
  });
}

/**
 * Runs in the figure's frame.
 * @returns {Record<string, string[]>} `all` words, those `painted` on packets, and those nearest to each replica's or client's name. In lanes, only
 *   the row counts
 */
export function drawnWords() {
  const deep = (root) => [...root.querySelectorAll("*")].flatMap((it) => (it.shadowRoot ? [it, ...deep(it.shadowRoot)] : [it]));
  const elements = deep(document);
  const words = elements
    .filter((it) => it.matches("svg text, .head > *, header > *") && it.textContent !== "")
    .map((it) => ({ text: it.textContent, box: it.getBoundingClientRect() }))
    .filter(({ box }) => box.width > 0 && box.left >= -1 && box.right <= innerWidth + 1 && box.top >= -4 && box.bottom <= innerHeight + 1);
  const isRows = !elements.some((it) => it.localName === "vsr-stage");
  // A replica's name is on the first of its tasks' rows.
  const isTasks = elements.some((it) => it.matches("[view=executor]"));
  const names = words.filter(({ text }) => /^(R|(Client )?C)\d$/.test(text));
  const distance = ({ box: a }, { box: b }) => Math.hypot(isRows ? 0 : a.x + a.width / 2 - b.x - b.width / 2, a.y + a.height / 2 - b.y - b.height / 2);
  const found = { all: words.map(({ text }) => text), painted: window.painted ?? [] };
  for (const word of names.length > 0 ? words : []) {
    const above = names.filter(({ box }) => box.top < word.box.bottom);
    const candidates = isTasks && above.length > 0 ? above : names;
    // This label follows its struck-out tiles, and may reach towards another replica.
    const anchor = word.text === "truncated" ? words[words.indexOf(word) - 1] : word;
    const name = candidates.reduce((best, each) => (distance(each, anchor) < distance(best, anchor) ? each : best)).text.slice(-2);
    found[name] = [...(found[name] ?? []), word.text];
  }
  return found;
}

/**
 * @param {Record<string, string[]>} drawn
 * @param {string} claims joined by `; `, each such as `R0: hi, on disk`. A word is a pattern for a whole label, and `!` denies it
 * @returns {string[]} those that do not hold
 */
export function falseClaims(drawn, claims) {
  return claims.split("; ").flatMap((claim) => {
    const [, where, list] = /^(\w+): (.*)/.exec(claim);
    const holds = (word) => (drawn[where] ?? []).some((text) => new RegExp(`^(${word.replace(/^!/, "")})$`).test(text)) !== word.startsWith("!");
    return list.split(", ").flatMap((word) => (holds(word) ? [] : `${where}: ${word} (drawn: ${drawn[where]})`));
  });
}
