/** URLs as people type them, and as other programs damage them. */

import { openPage } from "./state/node-page.mjs";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { hasRun, withRestoredHash } from "../pure/link.js";
import { Engine } from "../sim/engine.js";
import { renderPoster } from "../sim/poster.js";
import { branchOf } from "../state/store.js";

const SITE = "https://vsr.test/vsr/";
const RUN = "v=1&load=0.2&act=200.crash.0";

test("a time with a unit opens where its tick does", async () => {
  for (const at of ["3s", "3 s", "3%20s", "3000ms", "0.05min"]) {
    const { store } = await openPage(`v=1&load=0.2&act=2s.crash.0&at=${at}`);
    assert.deepEqual(store.state.run.shown, { tick: 300, step: 0 }, at);
    assert.deepEqual(branchOf(store.state).acts, ["200.crash.0"], at);
  }
});

test("a wrong position is an error", async () => {
  for (const at of ["soon", "-5", "3 parsecs", "1ms"]) {
    const { store } = await openPage(`${RUN}&at=${at}`);
    assert.match(JSON.stringify(store.state.notices.broken), /at: /, at);
  }
});

test("a poster reads its position as a URL does", async () => {
  const engine = await Engine.make();
  const run = { link: RUN, at: null, story: null };
  const poster = (at) => engine.use((glue) => renderPoster(glue, run, new URLSearchParams({ at }), ""));
  assert.equal(poster("3s"), poster("300"));
  assert.throws(() => poster("3 parsecs"), /at: /);
});

test("a pasted URL whose # became %23 opens its run", async () => {
  const redirect = `https://r.test/?url=${encodeURIComponent(`${SITE}%23${RUN}&at=300`)}&data=05`;
  for (const text of [`${SITE}%23${RUN}&at=300`, `See ${SITE}?x%23${RUN}&at=300.`, redirect]) {
    assert.ok(hasRun(text), text);
    assert.match((await openPage(text)).now.link(), /&act=200\.crash\.0&at=300&/, text);
  }
});

test("the page and the 404 page restore a # that became %23, and change no other address", () => {
  const [, script] = /<script>(.*)<\/script>/s.exec(readFileSync(new URL("../404.html", import.meta.url), "utf8"));
  const after404 = (href) => {
    const { origin, pathname, search } = new URL(href);
    const location = { href, origin, pathname, search, replace: (href) => Object.assign(location, { href }) };
    runInNewContext(script, { location });
    return location.href;
  };
  for (const [given, expected = given] of [
    [`%23${RUN}`, `#${RUN}`],
    [`%2523${RUN}`, `#${RUN}`],
    [`?note=No%20%231%3F%23${RUN}`, `?note=No%20%231%3F#${RUN}`],
    ["?view=messages%23seed=7&v=1", "?view=messages#seed=7&v=1"],
    ["%23v%3D1%26seed%3D7", "#v%3D1%26seed%3D7"],
    ["%23challenge=failover", "#challenge=failover"],
    [`?note=%23v%3D1#${RUN}`],
    ["?rule=log&expr=view%20%23first"],
  ]) {
    assert.equal(withRestoredHash(SITE + given), SITE + expected);
    assert.equal(after404(SITE + given), SITE + expected);
  }
  const withUser = "https://other.test%23v=1@vsr.test/missing";
  assert.equal(after404(withUser), withUser);
  assert.equal(after404(`https://vsr.test//other.test/%23${RUN}`), `https://vsr.test//other.test/#${RUN}`);
});
