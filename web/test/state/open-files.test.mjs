/** Files that are opened in the story editor. */

import { makeParts } from "./node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { openFiles } from "../../panels/editor/files.js";

test("what was wrong with the files is still shown once one of them has opened", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const { app } = makeParts();
  const legacy = Buffer.from("Café: https://example.org/#v=1&seed=2&at=5", "latin1");
  await openFiles([new File([], "empty.md"), new File([legacy], "run.txt")], null, app);
  assert.equal(app.store.state.run.shown.tick, 5);
  const notices = app.store.state.notices.shown.map(({ text }) => text).join("\n");
  assert.match(notices, /^empty.md was not opened.*\nrun.txt is not UTF-8/);
});
