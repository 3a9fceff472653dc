/** The course's progress, in storage that fails in every way, and in URLs. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { CHALLENGES, COURSE_IDS, DEEPER, LESSONS, SLOWER_START } from "../../pure/story/course.js";
import { decodeProgress, encodeProgress, isDone, lessonToContinue } from "../../pure/story/progress.js";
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
  assert.equal(lessonToContinue(done([LESSONS[0], LESSONS.at(-1)]), "a5"), LESSONS[1]);
  assert.equal(lessonToContinue(done(LESSONS), null), undefined);
});

/** The whole course of 18 lessons and six challenges, as its release wrote it. */
const RELEASED = [
  "1.rescue.split-it.clog-it.when-to-reply.what-to-report.two-logs.late-prepare.retried-payment.quick-read.when-to-ack",
  "pull-the-plug.unreadable-entry.one-seed.mid-await.sleeping-shard.same-length.endless-view-change.rolling-restart",
  "two-primaries_1.choose-primary_4.stale-read_3.lose-hi_5.plant-a-bug.repair-loop_7.24",
].join(".");

test("released progress opens whole, from a URL and from storage, and counts for the lessons that replace it", () => {
  const released = decodeProgress(RELEASED);
  const storage = new FakeStorage([...released].map(([id, moves]) => [`vsr-course-1:${id}`, `${moves}`]));
  const progress = new SavedProgress(() => storage).read();
  assert.deepEqual([progress.size, progress], [24, released]);
  const shown = [...LESSONS, ...SLOWER_START, ...DEEPER, "your-seed", ...CHALLENGES];
  const left = shown.filter((id) => !isDone(progress, id));
  assert.deepEqual(left, ["restart-lesson", "one-write", "view-change-lesson", "m13"]);
  for (const old of released.keys()) assert.equal(shown.filter((id) => isDone(done([old]), id)).length, 1, old);
  assert.equal(lessonToContinue(done([...released.keys()].slice(0, 8)), "rescue"), "fix-read");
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
