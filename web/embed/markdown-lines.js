/** Reduces a story's Markdown to plain lines and headings, in the dialects of `engine/src/scenario/story/`. */

/** @typedef {{ text: string, level: number }} PlainLine level: of a heading, or 0 */

/** Several patterns take quadratic time on a line. */
const LINE_LENGTH_MAX = 1000;
const FRONT_MATTER = /^\s*(?:---\n([\s\S]*?\n)??(?:---|\.\.\.)|\+\+\+\n([\s\S]*?\n)??\+\+\+|\{\n([\s\S]*?\n)\})$/m;
const FENCED = /^ {0,3}(`{3,}(?!.*`)|~{3,}).*\n([\s\S]*?)^ {0,3}\1.*/gm;
const LITERAL = /\\([!-/:-@[-`{-~])|(`+) ?(.+?) ?\2/g;
const HIDDEN = /<!--.*?-->|(?<!\d)%%.*?%%|\{\/\*.*?\*\/\}|\{\{[<%].*?[>%]\}\}|\{%.*?%\}/gs;
const WRAPPERS = "aside|b|blockquote|center|code|details|div|em|font|hr|i|ins|kbd|mark|p|pre|section|small|span|strong|sub|summary|sup|u";
const TAGS = new RegExp(`</?(${WRAPPERS})( [^>]*|/)?>|</h[1-6]>|<a [^>]*></a>`, "g");
const ATTRIBUTES = /\{(-|:[^}]*| *[#.]\p{L}[^}]*)\}/gu;
const LINK = /!?\[\[(?:[^\]|]*\|)?([^\]]*)\]\]|!?\[([^\]]*)\]\(([^)]*)\)|<(https?:[^>]*)>/g;
const EMPHASIS = /(\*{1,3}|~~?|(?<![\p{L}\d])_{1,3})(?=[^\s*_]|_\S)(.*?[^\s*])\1(?!(?<=\p{P}\1|_)[\p{L}\d])/gu;
const LIST_MARKERS = /^(\s*([-+*]|\d+[.)])\s+)*/;

/**
 * @param {string} markdown
 * @returns {{ frontMatter: string, lines: PlainLine[] }}
 */
export function plainLines(markdown) {
  const cleaned = markdown.replace(/[\ufeff\u200b]/g, "").split(/\r\n|[\n\r\v\u2028\u2029]/);
  const text = cleaned.map((line) => line.slice(0, LINE_LENGTH_MAX).trimEnd()).join("\n");
  const [frontMatter, body] = splitFrontMatter(text);
  const source = body
    .replace(/^ {0,3}(> ?)+/gm, "")
    .replace(FENCED, (_block, _fence, code) => `\n${code.replace(/^\s*(#|\/\/).*/gm, "")}`)
    .replace(LITERAL, (_literal, escaped, _ticks, code) => asEntities(escaped ?? code))
    .replace(HIDDEN, "")
    .replace(/^ *<h([1-6])\b[^>]*>/gm, (_tag, level) => `${"#".repeat(Number(level))} `)
    .replace(/<br ?\/?>|\\$/gm, (tag) => (tag === "\\" ? "" : "\n"))
    .replace(TAGS, "")
    .replace(ATTRIBUTES, "")
    // Only the first line can be Pandoc's title, or lack the space after one `#`.
    .replace(/^(% |#(?=[\p{L}\d][^=\n]*\n))/u, "# ")
    .split("\n");
  return { frontMatter, lines: source.map((line, index) => plainLine(line, source[index + 1] ?? "")) };
}

/** @param {string} text @returns {[string, string]} its front matter, and the rest */
function splitFrontMatter(text) {
  const match = FRONT_MATTER.exec(text);
  if (match?.index !== 0) return ["", text];
  const [frontMatter, body] = [match[1] ?? match[2] ?? match[3] ?? "", text.slice(match[0].length)];
  const hasTitle = (/** @type {string} */ part) => /^(# |==)/m.test(part);
  // A story may also start with a horizontal rule.
  const isRule = hasTitle(match[1] ?? "") && !hasTitle(body) && !/^title:/im.test(frontMatter);
  return isRule ? ["", text] : [frontMatter, body];
}

/** @param {string} line @param {string} next @returns {PlainLine} */
function plainLine(line, next) {
  const [, hashes, title] = /^ {0,3}(#{1,6}(?=\s)|#{2,6}(?=[\p{L}\d]))(.*?)( #+)? *$/u.exec(line) ?? [];
  if (hashes) return { text: plainText(title), level: hashes.length };
  const text = plainText(line.replace(LIST_MARKERS, ""));
  if (text && /^ {0,3}=+$/.test(next)) return { text, level: 1 };
  // Below a field or a sentence, dashes are a separator.
  const isUnderlined = /^\w[^:=]*[^.。]$/.test(line) && /^ {0,3}-{2,}$/.test(next);
  return { text, level: isUnderlined ? 2 : 0 };
}

/** @param {string} markup of one line */
function plainText(markup) {
  const unlinked = markup.replace(LINK, (_link, page, label, target, url) => (target?.includes("v=") ? target : (page ?? label ?? url)));
  // Emphasis can be nested once.
  const text = unlinked.replace(EMPHASIS, "$2").replace(EMPHASIS, "$2");
  return text.replace(/&#?\w+;/g, decodeEntity).trim();
}

/** Hides punctuation from the patterns that come later. @param {string} text */
const asEntities = (text) => text.replace(/[!-/:-@[-`{-~]/g, (character) => `&#${character.charCodeAt(0)};`);

/** @param {string} entity */
const decodeEntity = (entity) => Object.assign(document.createElement("textarea"), { innerHTML: entity }).value;
