/** A tab keeps its branches and Undo across a reload, and what is stored never changes the run that a URL opens. */

import { makeParts, named, openPage } from "./node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { rulesOf } from "../../pure/story/consequences.js";
import { decide } from "../../state/story/answers.js";
import { goToCard } from "../../state/story/moves.js";
import { keepBranches } from "../../state/run/stored-branches.js";
import { branchOf } from "../../state/store.js";
import { openTab } from "../orderings/tab.mjs";

const RUN = "v=1&seed=1&load=0.1&at=100";
const at = (tick) => ({ tick, step: 0 });

/** A tab's session storage, with room for so many characters in an item. */
function newStorage(quota = Infinity) {
  const items = new Map();
  const setItem = (key, value) => {
    if (value.length > quota) throw new DOMException("full", "QuotaExceededError");
    items.set(key, value);
  };
  return { items, setItem, getItem: (key) => items.get(key) ?? null };
}

/** Loads the page at a URL, as `app.js` does. */
async function load(storage, link, { release = "1", note = null } = {}) {
  openTab(link);
  const { app } = makeParts();
  app.store.preferences.setCalm(true);
  keepBranches(app, () => storage, release);
  assert.ok(await app.commands.open(link, { isCalm: true, reusesBranch: true, note }));
  return app;
}

function reload(app, storage, how) {
  dispatchEvent(new Event("pagehide"));
  return load(storage, app.now.link(), how);
}

/** Crashes R0, rewinds, and crashes R2. */
async function forked(storage) {
  const app = await load(storage, RUN);
  await app.commands.actAndFinishTick("crash.0");
  await app.commands.seek(at(800));
  const first = app.now.link();
  await app.commands.seek(at(50));
  await app.commands.actAndFinishTick("crash.2");
  await app.commands.seek(at(200));
  return { app, first };
}

const branchesOf = ({ store }) => store.state.run.branches.map(({ telling, storedStory, ...rest }) => rest);
const reset = ({ commands }) => commands.send("rerun", ({ runs }) => runs.start({}, { isPaused: true }));

test("a reload keeps both versions of a run, and Undo leads to the first", async () => {
  const storage = newStorage();
  const { app, first } = await forked(storage);
  const again = await reload(app, storage);
  assert.equal(again.now.link(), app.now.link());
  assert.deepEqual(branchesOf(again), branchesOf(app));
  assert.ok(branchesOf(again)[0].marks.length > 0, "the first version has a view change");
  assert.equal(again.commands.undoable.words, "crash R2");
  await again.commands.undo();
  assert.deepEqual(branchOf(again.store.state).acts, ["101.crash.0"]);
  await again.commands.returnToLive();
  assert.equal(again.now.link(), first);

  const third = await reload(again, storage);
  await third.commands.redo();
  assert.equal(third.now.link(), app.now.link());
});

test("an action is stored at once, in case the tab is discarded without an event", async () => {
  const storage = newStorage();
  const { app } = await forked(storage);
  assert.equal(branchesOf(await load(storage, app.now.link())).length, 2);
});

test("runs that Reset or another URL replaced stay, and new branches do not take their ids", async () => {
  const storage = newStorage();
  const { app, first } = await forked(storage);
  await reset(app);
  const other = await load(storage, "v=1&seed=9&at=30");
  await other.commands.actAndFinishTick("crash.1");
  const ids = branchesOf(other).map(({ id, run }) => `${id} in ${run}`);
  assert.deepEqual(ids, ["1 in 1", "2 in 1", "3 in 2", "4 in 3"]);
  await other.commands.switchBranch(1);
  assert.equal(other.now.link(), first);
  assert.equal(other.commands.undoable.words, "crash R0");
});

test("of several branches with the same URL, a reload returns to the one that was shown", async () => {
  const storage = newStorage();
  const app = await load(storage, RUN);
  await app.commands.actAndFinishTick("crash.0");
  await app.commands.undo();
  await reset(app);
  await app.commands.switchBranch(2);
  assert.equal((await reload(app, storage)).commands.redoable.words, "crash R0");
});

test("the branches of stories and lessons get their cards back", async () => {
  const custom = "# Mine\n\nSettings: `seed=1&load=0`\n\n## A\n\n    100.crash.2\n\nIt is down.\n";
  for (const source of [custom, named("one-write").link, "challenge=fix-commit"]) {
    const storage = newStorage();
    const app = await load(storage, RUN);
    await app.commands.open(source, { isCalm: true, isGiven: true });
    await app.commands.actAndFinishTick("crash.1");
    const { id, telling } = branchOf(app.store.state);
    const link = app.now.link();

    const same = await reload(app, storage);
    assert.equal(branchOf(same.store.state).id, id);
    assert.equal(branchOf(same.store.state).telling.title, telling.title);

    await load(storage, RUN);
    const other = await load(storage, RUN);
    await other.commands.switchBranch(id);
    assert.equal(other.now.link(), link);
    assert.deepEqual(branchOf(other.store.state).telling.cards, telling.cards);
    assert.equal(Boolean(branchOf(other.store.state).telling.challenge), Boolean(telling.challenge));
  }
});

test("a shared run still opens as one, and its note returns with Undo", async () => {
  const storage = newStorage();
  const shared = await load(storage, "v=1&seed=1&act=50.crash.0&at=100", { note: "Look" });
  const app = await reload(shared, storage, { note: "Look" });
  assert.ok(app.store.state.whatHappened.isOpen);
  await app.commands.actAndFinishTick("crash.1");
  const again = await reload(app, storage, { note: "" });
  await again.commands.undo();
  assert.equal(again.store.state.senderNote, "Look");
});

test("with storage that is blocked, full, damaged or of another release, the URL's run opens alone", async () => {
  const storage = newStorage();
  const { app } = await forked(storage);
  const link = app.now.link();
  const [[key, record]] = storage.items;
  const holding = (text) => {
    const copy = newStorage();
    copy.setItem(key, text);
    return copy;
  };
  const refuse = () => {
    throw new DOMException("blocked", "SecurityError");
  };
  const laterFork = record.replace('"fork":{"tick":50', '"fork":{"tick":150');
  assert.notEqual(laterFork, record);
  const damaged = ["", "null", "0 {}", record.slice(0, -9), laterFork].map((text) => [holding(text)]);
  const unusable = [[{ getItem: refuse, setItem: refuse }], [newStorage(0)], [holding(record), { release: "2" }]];
  for (const [each, how] of [...damaged, ...unusable]) {
    const opened = await load(each, link, how);
    assert.equal(opened.now.link(), link);
    assert.equal(branchesOf(opened).length, 1);
  }
  assert.equal((await openPage(link)).now.link(), link);
});

test("when storage is nearly full, older runs give way to the shown one", async () => {
  const storage = newStorage(1500);
  const { app } = await forked(storage);
  for (let count = 0; count < 6; count++) await reset(app);
  await app.commands.switchBranch(2);
  const again = await reload(app, storage);
  const ids = branchesOf(again).map(({ id }) => id);
  assert.deepEqual(ids.slice(0, 2), [1, 2]);
  assert.ok(ids.length < 8, `${ids}`);
  assert.equal(again.commands.undoable.words, "crash R2");
});

test("a long run's undo steps do not each repeat its actions", async () => {
  const storage = newStorage();
  const app = await load(storage, `v=1&seed=1&load=0&act=${Array(2000).fill("1.heal").join("_")}&at=5`);
  for (let count = 0; count < 20; count++) await app.commands.actAndFinishTick("heal");
  const [record] = storage.items.values();
  assert.ok(record.length < 30_000, `${record.length} characters`);
  assert.deepEqual((await reload(app, storage)).commands.undoable, app.commands.undoable);
});

test("a reload keeps Redo of a story's answer", async () => {
  const storage = newStorage();
  const app = await load(storage, "v=1&story=when-to-reply");
  const { alternatives } = branchOf(app.store.state).telling;
  const { card, answer } = alternatives.find((each) => rulesOf(each).length > 0);
  await app.commands.send("edit", (controls) => goToCard(controls, card + 1));
  await app.commands.send("rerun", (controls) => decide(controls, card, answer));
  const answered = branchOf(app.store.state).acts;
  assert.ok(answered.length > 0);
  await app.commands.undo();
  const again = await reload(app, storage);
  assert.equal(again.store.state.run.branch, app.store.state.run.branch);
  await again.commands.redo();
  assert.deepEqual(branchOf(again.store.state).acts, answered);
});

test("a page that Back revives reloads instead of discarding a later page's branches", async (t) => {
  const storage = newStorage();
  await load(storage, RUN);
  const dispatch = dispatchEvent;
  const revive = () => dispatch(Object.assign(new Event("pageshow"), { persisted: true }));
  dispatch(new Event("pagehide"));
  const reloadPage = t.mock.fn();
  location.reload = reloadPage;
  revive();
  assert.equal(reloadPage.mock.callCount(), 0);

  dispatch(new Event("pagehide"));
  const { app } = await forked(storage);
  location.reload = reloadPage;
  revive();
  dispatch(new Event("pagehide"));
  assert.equal(reloadPage.mock.callCount(), 1);
  assert.equal(branchesOf(await load(storage, app.now.link())).length, branchesOf(app).length);
});
