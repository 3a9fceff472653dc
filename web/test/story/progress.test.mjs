/** The course's progress, in storage that fails in every way, and in URLs. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { LESSONS } from "../../pure/story/course.js";
import { COURSE_IDS, decodeProgress, encodeProgress, lessonToContinue } from "../../pure/story/progress.js";
import { SavedProgress } from "../../state/course/saved-progress.js";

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
  assert.equal(lessonToContinue(done([LESSONS[0], LESSONS[17]]), "a5"), LESSONS[1]);
  assert.equal(lessonToContinue(done(LESSONS), null), undefined);
});
