/** Which URLs open with What happened, and what acting does to their later actions. */

import { named, openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../pure/embed-options.js";
import { withNote } from "../../pure/share/note.js";
import { withToldUntil } from "../../pure/share/told-range.js";
import { branchOf } from "../../state/store.js";
import { untilToShare } from "../../state/what-happened/arrivals.js";
import { isShared, toldUntil } from "../../state/what-happened/shown.js";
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

test("a URL has the sender's account told from any position, however it is pasted, and changes no hash", async () => {
  const run = `${OWN_CLIENT}&faults=heavy`;
  const sender = await openPage(`${run}&at=2513`);
  const account = await sender.whatHappened.current();
  assert.equal(untilToShare(sender.store.state, 2513, ""), 0);
  await sender.commands.seek(at(100));
  const until = untilToShare(sender.store.state, 100, "");
  const url = withNote(withToldUntil(`https://vsr.test/#${sender.now.link()}`, until), "Not &subject=run.5");
  assert.match(url, /^[^?]+#v=1.*&subject=run\.2513&note=/);
  assert.equal(optionsOf("", url).get("subject"), null);
  const redirect = `https://mail.test/?url=${encodeURIComponent(url)}`;
  for (const text of [url, `See [this](${url.replaceAll("&", "&amp;")}).`, redirect]) {
    const recipient = await openPage(text);
    assert.equal(recipient.now.link(), sender.now.link());
    assert.deepEqual(await recipient.whatHappened.current(), account, text);
  }
  assert.equal((await (await openPage(sender.now.link())).whatHappened.current()).until, 100, "a URL without it");
});

test("the sender's range goes with an action, and returns with Undo or with its run", async () => {
  const link = "v=1&seed=3&at=100";
  const app = await openPage(`${link}&subject=run.900`);
  const told = () => toldUntil(app.store.state);
  assert.deepEqual([told(), app.store.state.whatHappened.isOpen], [900, true]);
  await app.commands.actAndFinishTick("crash.1");
  assert.equal(told(), 101);
  await app.commands.undo();
  assert.equal(told(), 900);
  await open(app, "v=1&seed=4&at=50");
  assert.equal(told(), 50);
  await open(app, link, { reusesBranch: true });
  assert.equal(told(), 900);
  for (const value of ["run.x", "run.", `run.${"9".repeat(20)}`, "I4"]) {
    await open(app, `${link}&subject=${value}`);
    assert.equal(told(), 100, value);
  }
});

test("a story's URL needs no range, and a plain seed's only under a note or after a violation", async () => {
  const untils = async (link) => {
    const app = await openPage("v=1");
    await open(app, link, { isOwn: true });
    await app.commands.seek(at(900));
    await app.commands.seek(at(1));
    return ["", "Look"].map((note) => untilToShare(app.store.state, 1, note));
  };
  assert.deepEqual(await untils("v=1&seed=3"), [0, 900]);
  assert.deepEqual(await untils("v=1&load=1&rule-new-request=request.lt.last"), [900, 900]);
  assert.deepEqual(await untils(named("one-write").link), [0, 0]);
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
