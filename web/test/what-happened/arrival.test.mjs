/** Which URLs open with What happened, and what acting does to their later actions. */

import { named, openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { branchOf } from "../../state/store.js";
import { isShared } from "../../state/what-happened/shown.js";
import { at, MILK, OWN_CLIENT } from "./runs.mjs";

const open = (app, link, how) => app.commands.open(link, { isCalm: true, isGiven: true, ...how });
const actsOf = ({ store }) => branchOf(store.state).acts;

test("actions, random faults and a note open with it; a plain seed, a story and a lesson do not", async () => {
  const app = await openPage("v=1&seed=3");
  const cases = [
    [`${MILK}&at=100`, true],
    ["v=1&seed=3&at=300", false],
    ["v=1&faults=chaos&at=10", true],
    [OWN_CLIENT, false],
    ["v=1&loss=0.1&at=10", true],
    [named("one-write").link, false],
    ["v=1&load=0&do=0.warm.1_a50.crash.0&at=10", true],
    ["challenge=fix-commit", false],
    ["https://example.com/?note=Look#v=1&seed=4&at=10", true],
  ];
  for (const [link, opens] of cases) {
    await open(app, link);
    assert.equal(app.store.state.whatHappened.isOpen, opens, link);
    assert.equal(isShared(app.store.state), opens, link);
  }
});

test("Back returns to a shared run as shared, and to one's own as one's own", async () => {
  const app = await openPage(`${OWN_CLIENT}&at=100`);
  await app.commands.actAndFinishTick("crash.1");
  const own = app.now.link();
  await open(app, `${MILK}&at=100`);
  await open(app, own, { reusesBranch: true });
  assert.equal(isShared(app.store.state), false);
  await open(app, `${MILK}&at=100`, { reusesBranch: true });
  assert.equal(isShared(app.store.state), true);
});

test("acting drops the later actions and says so, and Undo returns to them", async () => {
  const app = await openPage(`${MILK}&at=300`);
  const shared = actsOf(app);
  assert.equal(app.commands.droppedByActing, 2);
  await app.commands.act("crash.8");
  assert.deepEqual(actsOf(app), shared, "a refused action drops nothing");
  await app.commands.act("crash.2");
  assert.deepEqual(actsOf(app), ["272.cut.0c0-12", "301.crash.2"]);
  assert.match(app.store.state.notices.shown.at(-1).text, /^Dropped 2 later actions/);
  await app.commands.seek(at(900));
  assert.deepEqual(app.store.state.run.frame.data.writes, []);
  const replayed = await openPage(app.now.link());
  assert.equal(app.store.state.run.frame.hash, replayed.store.state.run.frame.hash);
  assert.equal(isShared(app.store.state), false);
  await app.commands.undo();
  assert.deepEqual(actsOf(app), shared);
  assert.equal(isShared(app.store.state), true);
});

test("an embed keeps the later actions", async () => {
  const app = await openPage(`${MILK}&at=300`);
  app.commands.keepLaterActions();
  await app.commands.act("crash.2");
  assert.deepEqual(actsOf(app), ["272.cut.0c0-12", "301.crash.2", "623.send.c0.milk", "797.heal"]);
  assert.deepEqual(app.store.state.notices.shown, []);
});
