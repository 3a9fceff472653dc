/** Only a slice's owner writes it. Every other module calls a named action. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const WEB = new URL("../../", import.meta.url);

/** Besides the slice's own class. A clip plays its run in a store of its own. */
const OWNERS = {
  run: /^state\/(run\/\w+|reader|recorder|forecaster|now|beside|errors|clip\/storyboard)\.js$/,
  playback: /^state\/player\.js$/,
  story: /^state\/(story|challenge)\//,
  route: /^$/,
  selection: /^state\/(tools|analysis\/history-replay)\.js$/,
  whatHappened: /^state\/what-happened\//,
  faultEdit: /^state\/fault-edit\/session\.js$/,
  jobs: /^state\/analysis\//,
  notices: /^state\/run\/runs\.js$/,
  preferences: /^$/,
  notes: /^$/,
};

test("each slice of the state is written only by its owner", () => {
  const listed = (folder) => readdirSync(new URL(folder, WEB), { recursive: true }).map((name) => folder + name.replaceAll("\\", "/"));
  const files = ["app.js", ...["state/", "browser/", "panels/"].flatMap(listed)].filter((file) => file.endsWith(".js"));
  const pattern = new RegExp(`(?<![#\\w])(${Object.keys(OWNERS).join("|")})\\.(?:set|update)\\(`, "g");
  const writes = files.flatMap((file) => [...readFileSync(new URL(file, WEB), "utf8").matchAll(pattern)].map(([, slice]) => ({ file, slice })));
  assert.ok(writes.length > 20, "the pattern no longer finds the writes");
  assert.deepEqual(
    writes.filter(({ file, slice }) => !OWNERS[slice].test(file)),
    [],
  );
});
