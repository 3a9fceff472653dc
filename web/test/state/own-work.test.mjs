/** Whose solution counts for the course: the visitor's, also after a reload, and never one that came in a URL. */

import assert from "node:assert/strict";
import { beforeEach } from "node:test";
import { mergeLink, valueIn } from "../../pure/link.js";
import { DEEPER, isAtEnd, LESSONS, SLOWER_START } from "../../pure/story/course.js";
import { sized, sweep, test } from "../soak.mjs";
import { makeParts, named } from "./node-page.mjs";

const { nextSlice } = await import("../../sim/replay.js");
const { Lesson } = await import("../../state/challenge/lesson.js");
const { branchOf } = await import("../../state/store.js");
const { savedProgress } = await import("../../state/course/saved-progress.js");

const CHALLENGE = "challenge=two-primaries";
const CUT = "cut.04-123";

const tickIn = (url) => Number.parseInt(valueIn(url, "at"), 10);

function openBrowser() {
  const items = new Map();
  globalThis.localStorage = { getItem: (key) => items.get(key) ?? null, setItem: items.set.bind(items), removeItem: items.delete.bind(items) };
}
beforeEach(openBrowser);

/** A page load. Every step is also an input. */
class Tab {
  app = makeParts().app;
  lesson = new Lesson(this.app);

  static async open(url) {
    const tab = new Tab();
    tab.app.store.preferences.setCalm(true);
    tab.app.course.follow();
    await tab.visit(url);
    return tab;
  }

  get url() {
    return this.app.now.link();
  }

  async do(work) {
    this.app.course.touch();
    await work(this.app);
    do await nextSlice();
    while (this.app.store.state.story.isJudging || this.caption?.told.ahead === "sought");
  }

  visit(url) {
    return this.do(({ commands }) => commands.open(url, { isCalm: true, reusesBranch: true }));
  }

  seek(tick) {
    return this.do(({ commands }) => commands.seek({ tick, step: 0 }));
  }

  get caption() {
    return this.app.store.state.story.caption;
  }

  /** @param {number} answer the index to choose at a decision */
  async finishStory(answer) {
    for (let presses = 0; !isAtEnd(this.caption); presses += 1) {
      assert.ok(presses < 200, this.url);
      const { step, told } = this.caption;
      const story = branchOf(this.app.store.state).telling;
      const [invited] = told.isWaiting ? story.cards[told.number - 1].invites : (told.outcome?.invites ?? []);
      const isDecision = step === "card" && story.alternatives?.some(({ card }) => card === told.number);
      if (invited) await this.do(({ audience }) => audience.perform(invited.act));
      else if (isDecision) await this.do(({ audience }) => audience.decide(told.number, answer));
      else if (step === "outcome") await this.seek(this.app.store.state.run.shown.tick + 100);
      else await this.do(({ audience }) => audience.skip());
    }
  }

  async chooseRightFix() {
    await this.do(() => this.lesson.showStep(true));
    await this.do(() => this.lesson.choose(this.lesson.story.lesson.choices.find(({ is_right: isRight }) => isRight)));
  }

  async skipTo(phase) {
    await this.do(() => this.lesson.skip());
    assert.equal(this.lesson.phase, phase);
  }

  /** Presses Next lesson. @returns the ids of what is done */
  async moveOn() {
    await this.do(({ course }) => course.moveOn(undefined));
    this.app.store.route.showRun();
    return [...savedProgress.stored().keys()];
  }
}

/** @returns a tab in which the replay on the right fix is about to start */
async function fixedLesson() {
  const tab = await Tab.open("challenge=fix-fsync");
  await tab.do(() => tab.lesson.showMe());
  await tab.skipTo("broken");
  await tab.chooseRightFix();
  return tab;
}

test("a friend's fix counts only once the visitor has chosen it", async () => {
  const friend = await fixedLesson();
  const replaying = friend.url;
  await friend.skipTo("done");
  assert.deepEqual(await friend.moveOn(), ["fix-fsync"]);

  openBrowser();
  const tab = await Tab.open("challenge=fix-fsync");
  await tab.visit(friend.url);
  assert.equal(tab.lesson.phase, "done");
  assert.deepEqual(await tab.moveOn(), [], "pasted over the visitor's own attempt");
  await tab.do(() => tab.lesson.check(tab.lesson.fix.setup));
  await tab.skipTo("done");
  assert.deepEqual(await tab.moveOn(), [], "Watch again");
  const reloaded = await Tab.open(replaying);
  await reloaded.skipTo("done");
  assert.deepEqual(await reloaded.moveOn(), [], "played from before its end");
  await reloaded.chooseRightFix();
  await reloaded.skipTo("done");
  assert.deepEqual(await reloaded.moveOn(), ["fix-fsync"]);
});

test("the visitor's own fix counts after a reload, and after a reset only if that is undone", async () => {
  const tab = await Tab.open((await fixedLesson()).url);
  await tab.skipTo("done");
  assert.deepEqual([...savedProgress.stored().keys()], ["fix-fsync"]);
  savedProgress.reset();
  const undo = tab.app.course.forgetWork();
  assert.deepEqual(await tab.moveOn(), []);
  undo();
  assert.deepEqual(await tab.moveOn(), ["fix-fsync"]);
});

test("a challenge counts only with the visitor's own moves, also after a reload", async () => {
  const solution = `${CHALLENGE}&replicas=5&act=101.${CUT}`;
  const tab = await Tab.open(`${solution}&at=2000`);
  await tab.seek(150);
  await tab.seek(2000);
  assert.deepEqual(await tab.moveOn(), [], "rewound and played");
  await tab.do(({ commands }) => commands.act("crash.4"));
  assert.deepEqual(await tab.moveOn(), [], "with a further move");

  await tab.seek(100);
  await tab.do(({ commands }) => commands.act(CUT));
  assert.match(tab.url, /act=101\.cut\.04-123&/, "the same move at the same tick");
  const reloaded = await Tab.open(tab.url);
  await reloaded.seek(2000);
  assert.deepEqual(savedProgress.stored(), new Map([["two-primaries", 1]]));
});

test("with storage blocked, the visitor's own moves count", async () => {
  globalThis.localStorage = undefined;
  const tab = await Tab.open(CHALLENGE);
  await tab.do(({ commands }) => commands.act(CUT));
  await tab.seek(2000);
  assert.deepEqual(await tab.moveOn(), ["two-primaries"]);
  savedProgress.reset();
});

sweep("a story counts with either answer, and not from a friend's URL of its end", async () => {
  for (const id of sized(["rescue", "what-to-report"], [...LESSONS, ...SLOWER_START, ...DEEPER].filter(named))) {
    const start = `v=1&story=${id}`;
    let end;
    for (const answer of [0, 1]) {
      openBrowser();
      const friend = await Tab.open(start);
      await friend.finishStory(answer);
      assert.deepEqual([...savedProgress.stored().keys()], [id]);
      end = friend.url;
    }

    openBrowser();
    const tab = await Tab.open(start);
    await tab.visit(mergeLink(end, { at: tickIn(end) + 50, hash: null }));
    assert.ok(isAtEnd(tab.caption), id);
    assert.deepEqual(await tab.moveOn(), [], id);
    await tab.do(({ audience }) => audience.back());
    await tab.seek(tickIn(end) + 50);
    assert.deepEqual(await tab.moveOn(), [], `${id}, one step back`);
    await tab.do(({ audience }) => audience.again());
    await tab.finishStory(0);
    assert.deepEqual(await tab.moveOn(), [id]);
  }
});

test("a story that played by itself counts on Next lesson, also after a reload", async () => {
  const tab = await Tab.open("v=1&story=rolling-bug");
  await tab.app.commands.seek({ tick: 9000, step: 0 });
  assert.equal(savedProgress.stored().size, 0);
  const reloaded = await Tab.open(tab.url);
  assert.deepEqual(await reloaded.moveOn(), ["rolling-bug"]);
});

test("a story does not count with a friend's action, also if it opens before its end", async () => {
  const friend = await Tab.open("v=1&story=rescue");
  await friend.finishStory(0);
  openBrowser();
  const tab = await Tab.open(mergeLink(friend.url, { at: 0, hash: null }));
  await tab.seek(tickIn(friend.url));
  assert.ok(isAtEnd(tab.caption));
  assert.deepEqual(await tab.moveOn(), []);
});
