/** Code for posts: whatever a caption says, it stays a caption. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { codeFor, FILE_KINDS } from "../pure/share/snippets.js";

const FIGURE = { address: "https://example.org/embed.html?theme=dark&still=1AB#v=1&seed=7", caption: 'It says "<b>{no}</b>"\nand goes on', height: 420 };
const KINDS = /** @type {import("../pure/share/snippets.js").FileKind[]} */ (Object.keys(FILE_KINDS).filter((kind) => kind !== "element"));

test("each kind of file gets the address, the height and the caption, and nothing of the caption is code", () => {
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
  assert.match(codeFor("mdx", FIGURE), /style=\{\{ border: 0, borderRadius: 8 \}\}.* \/>$/);
});

test("a backslash cannot escape the closing quote of a Hugo parameter", () => {
  assert.match(codeFor("hugo", { ...FIGURE, caption: "C:\\" }), /title="C:&#92;" height/);
});

test("the element gets the frame's options as attributes", () => {
  assert.equal(
    codeFor("element", { ...FIGURE, address: "https://example.org/vsr/embed.html?caption=%22%3E&show=cluster+logs#v=1&seed=7" }),
    '<script src="https://example.org/vsr/embed.js"></script>\n<vsr-playground link="v=1&amp;seed=7" caption="&quot;&gt;" show="cluster logs"></vsr-playground>',
  );
});
