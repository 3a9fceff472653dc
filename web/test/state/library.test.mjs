/** Every built-in story opens by its URL and leads on to the list, whether or not All stories has it. */

import { openPage } from "./node-page.mjs";
import assert from "node:assert/strict";
import { sectionsOf } from "../../pure/story/topics.js";
import { branchOf } from "../../state/store.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep } from "../soak.mjs";

sweep("every story opens by its URL, and Next story opens a listed one", async () => {
  const stories = await builtInStories(dist);
  const listed = sectionsOf(stories).flatMap((section) => section.stories.map(({ name }) => name));
  assert.ok(stories.length > listed.length);
  const app = await openPage("v=1");
  const shown = () => branchOf(app.store.state).telling?.name;
  for (const { name } of stories.filter((_, index) => index % sized(6, 1) === 0)) {
    await app.commands.open(`v=1&story=${name}`, { isCalm: true, isGiven: true });
    assert.equal(shown(), name);
    await app.audience.next();
    assert.ok(listed.includes(shown()) && shown() !== name, `${shown()} after ${name}`);
  }
});
