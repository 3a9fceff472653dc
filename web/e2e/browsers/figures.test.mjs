/** Figures on another origin share one engine in Firefox and WebKit too, under a strict content security policy. */

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "../../test/soak.mjs";
import { serve } from "../../tools/server.mjs";
import { STORY } from "../host-page.mjs";
import { FIREFOX, WEBKIT } from "./launchers.mjs";
import { Visitor } from "./visitor.mjs";

async function listen(t, respond) {
  const server = createServer(respond).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}/`;
}

for (const browser of [FIREFOX, WEBKIT]) {
  test(`${browser.name}: a post's figures and workers use the modules of a figure that has gone`, { skip: browser.skip }, async (t) => {
    const files = await serve();
    t.after(files.close);
    const modules = [];
    let release;
    const released = new Promise((resolve) => (release = resolve));
    const site = await listen(t, async ({ url }, response) => {
      if (url.includes(".wasm")) await released.then(() => modules.push(url));
      const file = await fetch(files.url + url.slice(1));
      response.writeHead(file.status, { "Content-Type": file.headers.get("Content-Type") ?? "", "Cache-Control": "no-store" });
      response.end(Buffer.from(await file.arrayBuffer()));
    });
    const figure = (attributes) => `<vsr-playground figure poster="${site}favicon.svg" ${attributes}><pre>${STORY}</pre></vsr-playground>`;
    const post = await listen(t, (_, response) => {
      const policy = `default-src 'none'; script-src ${site}; frame-src ${site}; img-src ${site}`;
      response.writeHead(200, { "Content-Type": "text/html", "Content-Security-Policy": policy });
      response.end(`<!doctype html><script src="${site}embed.js"></script>${figure("steps")}${figure('vary="replicas=3,5" seeds="2" ticks="100" hidden')}`);
    });
    const visitor = await Visitor.start(browser, t);
    const isLive = () => {
      const { status, shadowRoot } = document.querySelector("vsr-playground");
      const covers = [...shadowRoot.querySelectorAll("img, label")];
      return Boolean(status && shadowRoot.querySelector("iframe:not(.loading)") && covers.every((it) => !it.checkVisibility()));
    };
    await visitor.open(post);
    await visitor.sees(/^Loading…/, "label");
    await visitor.sees(/^$/, "img");
    release();
    await visitor.until(isLive);
    await visitor.evaluate(() => {
      document.querySelector("vsr-playground").remove();
      document.querySelector("vsr-playground").hidden = false;
    });
    await visitor.until(isLive);
    await visitor.picture(`shared-engine-${browser.name}`);
    assert.equal(modules.length, 2, `${modules}`);
  });
}
