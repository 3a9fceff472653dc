/** Moving private parameters between a URL's query and its fragment. */

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { optionsOf } from "../../pure/embed-options.js";
import { PRIVATE_PARAMETERS } from "../../pure/share/private-parameters.js";
import { fragmentForm, queryForm } from "../../pure/share/url-forms.js";
import { codeFor } from "../../pure/share/snippets.js";
import { comparisonOf } from "../../pure/comparison.js";

test("each form has the private parameters in its own place", () => {
  for (const [query, fragment] of [
    ["/?view=messages&note=Hi%21x#v=1&seed=7", "/?view=messages#v=1&seed=7&note=Hi%21x"],
    ["embed.html?compare=abc&name=A&name=B#v=1&text=az", "embed.html#v=1&text=az&compare=abc&name=A&name=B"],
    ["?rule=log&expr=view", "?rule=log#expr=view"],
    ["?vary=load%3D1&seeds=5#v=1", "#v=1&vary=load%3D1&seeds=5"],
    ["https://vsr.test/", "https://vsr.test/"],
  ]) {
    assert.deepEqual([query, fragment].map(fragmentForm), [fragment, fragment]);
    assert.deepEqual([query, fragment].map(queryForm), [query, query]);
  }
});

test("a mistyped key stays in the run, for the engine to refuse", () => {
  assert.equal(queryForm("#v=1&seeds=7&ticks=400"), "#v=1&seeds=7&ticks=400");
});

test("the fragment wins over a query that an edit of the address left behind", () => {
  assert.equal(fragmentForm("?note=old&name=A#note=new&v=1"), "#v=1&name=A&note=new");
});

test("a whole URL in an embed's fragment keeps its query", () => {
  const url = "embed.html#https://vsr.test/?view=experiment&vary=load&seeds=5#v=1";
  assert.equal(queryForm(url), url);
});

test("an embed takes the options of its link from either form, and none from a story", () => {
  const compare = (run) => optionsOf("", run).get("compare");
  const runs = ["https://vsr.test/?compare=seed%3D8#v=1", " https://vsr.test/#v=1&compare=seed%3D8", "v=1&compare=seed%3D8"];
  assert.deepEqual(runs.map(compare), ["seed=8", "seed=8", "seed=8"]);
  assert.equal(optionsOf("compare=own", runs[1]).get("compare"), "own");
  assert.equal(compare("# A story\n\nSee #v=1&compare=seed%3D8"), null);
});

test("any value survives both moves, never reaches the query, and leaves no final punctuation", () => {
  const property = fc.property(fc.constantFrom(...PRIVATE_PARAMETERS), fc.string({ unit: "grapheme-ascii" }), (key, value) => {
    const url = new URL(fragmentForm(`https://vsr.test/?${new URLSearchParams({ vary: "x", [key]: value })}#v=1&seed=7`));
    assert.equal(url.search, "");
    assert.match(url.href, /[A-Za-z\d=+]$/);
    const { searchParams, hash } = new URL(queryForm(url.href));
    assert.deepEqual([searchParams.get(key), hash], [value, "#v=1&seed=7"]);
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test("an iframe for the author's own copy has its options in the name, where 0.1.11 reads them too", () => {
  const embed = { address: "/vsr/embed.html?theme=dark#v=1&caption=Hi", page: "/", image: "", caption: "Hi", height: 420 };
  assert.match(codeFor("html", { ...embed, isOwnCopy: true }), /src="\/vsr\/embed\.html#v=1" name="\?theme=dark&amp;caption=Hi"/);
  assert.match(codeFor("html", embed), /src="\/vsr\/embed\.html\?theme=dark#v=1&amp;caption=Hi" name="\?theme=dark"/);
});

test("a share URL to compare with counts without its note", () => {
  const compared = (url) => comparisonOf("v=1&seed=7", url, []);
  assert.deepEqual(compared("https://vsr.test/#v=1&seed=8&note=Look"), compared("v=1&seed=8"));
});
