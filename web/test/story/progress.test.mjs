/** The course's progress, in storage that fails in every way, and in URLs. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { CHALLENGES, COURSE_IDS, DEEPER, FINALE_ID, FORMER_LESSONS, LESSONS, SLOWER_START } from "../../pure/story/course.js";
import { decodeProgress, encodeProgress, lessonToContinue } from "../../pure/story/progress.js";
import { SavedProgress } from "../../state/course/saved-progress.js";
import { ALL_OF_15, ALL_OF_18, FIRST_7_OF_15, FIRST_8_OF_18 } from "./released-progress.mjs";

const progressOf = (results) => new Map(Object.entries(results));
const done = (ids) => new Map(ids.map((id) => [id, 0]));

class FakeStorage extends Map {
  isFull = false;
  getItem = (key) => this.get(key) ?? null;
  removeItem = (key) => this.delete(key);
  setItem(key, value) {
    if (this.isFull) throw new Error("QuotaExceededError");
    this.set(key, value);
  }
}

test("two tabs add to each other's progress, keep the best score, and do not revive what one has reset", () => {
  const storage = new FakeStorage();
  const [one, other] = [0, 1].map(() => new SavedProgress(() => storage));
  one.merge(progressOf({ rescue: 0, "lose-hi": 5 }));
  other.merge(progressOf({ "split-it": 0, "lose-hi": 4 }));
  one.merge(progressOf({ "lose-hi": 6 }));
  assert.deepEqual(one.reset(), progressOf({ rescue: 0, "split-it": 0, "lose-hi": 4 }));
  other.merge(done(["clog-it"]));
  assert.deepEqual(one.read(), done(["clog-it"]));
});

test("damage costs one result, and the keys of a newer version and of drafts are left alone", () => {
  const foreign = Object.entries({ "vsr-course-2:clog-it": "0", "vsr-course-1:new-lesson": "0", "vsr-draft:1": "{}" });
  for (const damage of ["", "{", "-1", "NaN", "1e99", "null"]) {
    const storage = new FakeStorage([...foreign, ["vsr-course-1:rescue", damage], ["vsr-course-1:split-it", "0"]]);
    const saved = new SavedProgress(() => storage);
    assert.deepEqual(saved.read(), done(["split-it"]));
    saved.merge(done(["rescue"]));
    assert.deepEqual(saved.reset(), done(["rescue", "split-it"]));
    assert.deepEqual([...storage], foreign);
  }
});

test("progress stays in memory while storage is full, and is saved once there is room", () => {
  const storage = Object.assign(new FakeStorage(), { isFull: true });
  const saved = new SavedProgress(() => storage);
  saved.merge(done(["rescue"]));
  assert.deepEqual([saved.read(), saved.isSaved], [done(["rescue"]), false]);
  storage.isFull = false;
  saved.merge(done(["split-it"]));
  assert.deepEqual([storage.size, saved.isSaved], [2, true]);
});

test("a progress URL carries every result, and a truncated, damaged or newer one is refused", () => {
  assert.deepEqual(decodeProgress("1.rescue.lose-hi_4.2"), progressOf({ rescue: 0, "lose-hi": 4 }));
  const all = done(COURSE_IDS).set("lose-hi", 12);
  const code = encodeProgress(all);
  assert.deepEqual(decodeProgress(code), all);
  const truncated = [...code].map((_, length) => code.slice(0, length));
  for (const bad of [...truncated, "1.unknown.1", "1.lose-hi_-1.1", "x.rescue.1"]) {
    assert.throws(() => decodeProgress(bad), /incomplete or damaged/, bad);
  }
  assert.throws(() => decodeProgress("2.anything"), /newer version/);
});

test("Continue goes on from where the visitor is, and then to the lessons that were skipped", () => {
  assert.equal(lessonToContinue(done([]), null), LESSONS[0]);
  assert.equal(lessonToContinue(done([]), LESSONS[5]), LESSONS[5]);
  assert.equal(lessonToContinue(done([LESSONS[5]]), LESSONS[0]), LESSONS[6]);
  assert.equal(lessonToContinue(done([LESSONS[0], LESSONS.at(-1)]), "a5"), LESSONS[1]);
  assert.equal(lessonToContinue(done(LESSONS), null), undefined);
});

const savedIn = (storage) => new SavedProgress(() => storage);
const unfinished = (progress, ids = LESSONS) => ids.filter((id) => !progress.has(id));

/** @param {Map<string, number>} results @returns {Map<string, number>} what the course page reads once they are saved */
function loaded(results) {
  const saved = savedIn(new FakeStorage());
  saved.merge(results);
  return saved.read();
}

test("released progress opens whole from a URL and from storage, and survives a copy, a reset and its undo", () => {
  for (const { code, storage } of [ALL_OF_18, FIRST_8_OF_18, ALL_OF_15, FIRST_7_OF_15]) {
    const released = decodeProgress(code);
    assert.equal(released.size, Number(code.split(".").at(-1)));
    const stored = new FakeStorage(Object.entries(storage));
    const saved = savedIn(stored);
    assert.deepEqual(saved.stored(), released);

    const otherDevice = savedIn(new FakeStorage());
    otherDevice.merge(decodeProgress(encodeProgress(saved.stored())));
    assert.deepEqual(otherDevice.stored(), released);
    assert.deepEqual(otherDevice.read(), saved.read());

    const [rules, results] = [saved.rules(), saved.reset()];
    assert.equal(stored.size, 0);
    saved.merge(results, rules);
    assert.deepEqual(Object.fromEntries(stored), storage);
  }
});

test("every released result shows on the course page, as itself or as its successor", () => {
  const shown = [...LESSONS, FINALE_ID, ...SLOWER_START, ...DEEPER, ...FORMER_LESSONS, ...CHALLENGES];
  const shownAs = (old) => shown.filter((id) => loaded(done([old])).has(id));
  for (const old of decodeProgress(ALL_OF_15.code).keys()) {
    assert.equal(shownAs(old).length, old === "view-change-lesson" ? 2 : 1, old);
  }
  assert.deepEqual(shownAs("view-change-lesson"), ["what-to-report", "view-change-lesson"]);
  assert.deepEqual([shownAs("one-seed"), shownAs("your-seed")], [["your-seed"], ["your-seed"]]);
  assert.deepEqual(unfinished(loaded(decodeProgress(ALL_OF_15.code)), shown), []);
  assert.deepEqual(unfinished(loaded(decodeProgress(ALL_OF_18.code))), ["restart-lesson"]);
});

test("half-way through an earlier order, Continue skips nothing that the visitor has not done", () => {
  assert.equal(lessonToContinue(loaded(decodeProgress(FIRST_7_OF_15.code)), "rescue"), "fix-retry");
  assert.equal(lessonToContinue(loaded(decodeProgress(FIRST_8_OF_18.code)), "rescue"), "fix-read");
  for (const [{ code }, lessonCount] of [
    [ALL_OF_15, 15],
    [ALL_OF_18, 18],
  ]) {
    const order = [...decodeProgress(code).keys()];
    for (let count = 0; count <= lessonCount; count += 1) {
      const progress = loaded(done(order.slice(0, count)));
      assert.equal(lessonToContinue(progress, "rescue"), unfinished(progress)[0], `after ${order[count - 1]}`);
    }
  }
});

test("the slower start leads to the second lesson, or to the next unfinished one", () => {
  const rejoined = (ids) => {
    const saved = savedIn(new FakeStorage());
    saved.merge(done(ids));
    return saved.lessonToRejoin();
  };
  assert.equal(rejoined(SLOWER_START), LESSONS[1]);
  assert.equal(rejoined([...LESSONS.slice(0, 3), LESSONS[5]]), LESSONS[3]);
  assert.equal(rejoined(LESSONS), undefined);
});

test("the visitor's latest rules are kept, also while storage is full, until a reset", () => {
  const storage = new FakeStorage();
  const saved = new SavedProgress(() => storage);
  saved.merge([], { commit: "acks > 1", log: "log.view" });
  storage.isFull = true;
  saved.merge([], { commit: "2 * acks > replicas" });
  assert.deepEqual([saved.rules(), saved.isSaved], [{ commit: "2 * acks > replicas", log: "log.view" }, false]);
  storage.isFull = false;
  saved.merge([]);
  assert.deepEqual(new SavedProgress(() => storage).rules(), saved.rules());
  saved.reset();
  assert.deepEqual([saved.rules(), storage.size], [{}, 0]);
});
