/** Embed snippets: a caption is escaped in every format. */

import assert from "node:assert/strict";
import { test } from "node:test";
import MarkdownIt from "markdown-it";
import { codeFor } from "../pure/share/snippets.js";

const FIGURE = {
  address: "https://example.org/embed.html?theme=dark&still=1AB#v=1&seed=7",
  page: "https://example.org/#v=1&seed=7",
  image: "vsr-7-0.png",
  caption: 'It says "<b>{no}</b>"\nand goes on',
  height: 420,
};
const KINDS = /** @type {const} */ (["html", "markdown", "mdx", "hugo", "mdbook"]);

test("each format has the URL, the height and the escaped caption", () => {
  for (const kind of KINDS) {
    const code = codeFor(kind, FIGURE);
    assert.ok(code.includes("420"), kind);
    assert.ok(kind === "hugo" || !code.includes("<b>"), kind);
    assert.ok(kind === "hugo" || !code.includes("\n"), `${kind} stands on one line`);
    const address = kind === "hugo" ? FIGURE.address : FIGURE.address.replaceAll("&", "&amp;");
    assert.ok(code.includes(address), code);
  }
});

test("a shortcode has its quotes escaped, and MDX closes its tag", () => {
  assert.match(codeFor("hugo", FIGURE), /title="It says \\"<b>\{no\}<\/b>\\" and goes on"/);
  assert.match(codeFor("mdx", FIGURE), /style=\{\{ border: 0, borderRadius: 8 \}\}[^>]* \/>/);
});

test("a backslash cannot escape the closing quote of a Hugo parameter", () => {
  assert.match(codeFor("hugo", { ...FIGURE, caption: "C:\\" }), /title="C:&#92;" height/);
});

test("the element gets the frame's options as attributes", () => {
  assert.equal(
    codeFor("element", { ...FIGURE, caption: "Plain", address: "https://example.org/vsr/embed.html?caption=%22%3E&show=cluster+logs#v=1&seed=7" }),
    '<script src="https://example.org/vsr/embed.js"></script>\n<vsr-playground link="v=1&amp;seed=7" caption="&quot;&gt;" show="cluster logs"><a slot="fallback" href="https://example.org/#v=1&amp;seed=7">Plain</a></vsr-playground>',
  );
});

test("for VitePress, the element comes without its script", () => {
  const [script, element] = codeFor("element", FIGURE).split("\n");
  assert.match(script, /^<script /);
  assert.equal(codeFor("vue", FIGURE), element);
});

test("in Markdown, the caption stays the text of the link to the run", () => {
  const markdown = new MarkdownIt({ html: true });
  const embed = { ...FIGURE, page: "https://example.org/a)/#v=1", caption: "a *b* _c_ `d` ](e) <f> &amp; \\" };
  const text = markdown.utils.escapeHtml(embed.caption);
  assert.ok(markdown.render(codeFor("element", embed)).includes(`href="${embed.page}">${text}</a>`));
  const [image] = markdown.parseInline(codeFor("image-markdown", embed), {})[0]?.children?.slice(1) ?? [];
  assert.equal(image?.children?.map(({ content }) => content).join(""), embed.caption);
  assert.match(markdown.render(codeFor("image-markdown", embed)), /^<p><a href="https:\/\/example.org\/a%29\/#v=1"><img src="vsr-7-0.png" [^<]*><\/a><\/p>/);
});

test("every iframe takes the height for a narrow column", () => {
  const fluidHeight = "clamp(420px, 900px - 50cqw, 700px)";
  for (const kind of KINDS) {
    const code = codeFor(kind, { ...FIGURE, fluidHeight });
    assert.ok(code.includes(fluidHeight) && code.includes("inline-size"), kind);
  }
});
