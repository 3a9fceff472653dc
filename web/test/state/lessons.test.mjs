/** The “Break it, fix it, check it” lessons, played through the page's state with random waits and random moves. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { readCard } from "../../pure/focus/card.js";
import { logsOf } from "../../pure/focus/logs.js";
import { mergeLink, tickOf } from "../../pure/link.js";
import { nextSlice } from "../../sim/replay.js";
import { dist } from "../../tools/server.mjs";
import { builtInChallenges } from "../../tools/story-files.mjs";
import "../sim/node-engine.mjs";
import { sized, sweep, test } from "../soak.mjs";

// The bundler defines this for the page.
const challenges = `data:application/json;base64,${await readFile(`${dist}challenges.json`, "base64")}`;
globalThis.STORIES = { opening: {}, index: [], files: { challenges } };
const { makeParts } = await import("../../state/parts.js");
const { Lesson } = await import("../../state/challenge/lesson.js");
const { lessonResult } = await import("../../state/challenge/lesson-result.js");

const LESSONS = (await builtInChallenges(dist)).filter(({ lesson }) => lesson);
const RIGHT_RULES = {
  commit: { "rule-commit": "acks.gt.replicas.div.2" },
  "new-request": { "rule-new-request": "request.gt.last" },
  log: { "rule-log": "view.then.length" },
};

const entriesOf = ({ log, pinned }) => [...log, ...pinned];
const has = (replica, { checksum }) => entriesOf(replica).some((entry) => entry.checksum === checksum && entry.label);
const words = ({ data }) => data.writes.filter(({ text }) => text !== null);
const acked = (frame) => words(frame).filter(({ state }) => state === "acknowledged" || state === "lost");
const running = ({ replicas }) => replicas.filter(({ up }) => up);
const primaries = (frame) => running(frame).filter(({ id, view, status }) => status === "normal" && view % 3 === id);
const isLost = (frame) => words(frame).some(({ state }) => state === "lost");

/** What the drawn frame must show while a part is ticked, by its label. The judge never reads a frame. */
const EVIDENCE = {
  "A write is acknowledged": (frame) => acked(frame).length > 0,
  "Acknowledged, but on one replica only": (frame) => acked(frame).some((write) => running(frame).filter((it) => has(it, write)).length < 2),
  "A view change (a new primary) loses it": (frame) => isLost(frame) && frame.replicas.some(({ view }) => view > 0),
  "Your client sends a payment": (frame) => words(frame).length > 0,
  "It commits, but no reply arrives": (frame) => words(frame).some(({ state, entry }) => state === "pending" && entry),
  "The same request is executed again": ({ violations }) => violations.some(({ property }) => property === "I5"),
  "Two replicas act as primary": (frame) => primaries(frame).length > 1,
  "A write commits without the old primary": (frame) => acked(frame).some((write) => primaries(frame).some((it) => !has(it, write))),
  "A read misses that write": ({ violations }) => violations.some(({ property }) => property === "I6"),
  "Two replicas execute different writes as one op": ({ violations }) => violations.some(({ property }) => property === "I1"),
  "Acknowledged, but on no disk": (frame) => acked(frame).some((write) => running(frame).every((it) => !has(it, write) || it.writes_pending > 0)),
  "The cluster forgets it": isLost,
  "R0 reaches view 2 or later": ({ replicas }) => replicas[0].view >= 2,
  "The chosen log lacks “plum”": (frame) => words(frame).some(({ text, state }) => text === "plum" && state === "lost"),
};

/** One visit to a lesson, with a PRNG of its own. */
class Visit {
  app = makeParts().app;
  lesson = new Lesson(this.app);

  constructor(seed) {
    this.random = seed * 7919;
  }

  below(limit) {
    this.random = (this.random * 48_271) % 2_147_483_647;
    return this.random % limit;
  }

  get state() {
    return this.app.store.state;
  }

  /** Waits for the work, and for the judge. */
  async after(work) {
    await work;
    while (this.state.story.isJudging) await nextSlice();
  }

  wait(ticks) {
    return this.after(this.app.commands.seek({ tick: this.state.run.shown.tick + ticks, step: 0 }));
  }

  /** Opens a lesson's URL with other settings or actions. By default, these are the actions of Show me. */
  async openWith(id, changes = {}) {
    const { link, lesson } = LESSONS.find(({ name }) => name === id);
    const url = `${mergeLink(link, { act: lesson.attack, ...changes })}&challenge=${id}`;
    await this.after(this.app.commands.open(url, { isCalm: true, isGiven: true }));
  }

  /** What each replica's tiles say under their word, in the lesson's picture. */
  get statuses() {
    const { frame } = this.state.run;
    const card = readCard({ story: this.lesson.story, card: 0 }, null, frame);
    return logsOf(frame, [], card, card.ops).map(({ tiles }) => tiles.map(({ status }) => status).join());
  }

  async skipTo(phase) {
    await this.after(this.lesson.skip());
    assert.equal(this.lesson.phase, phase, this.app.now.link());
  }

  /** The attack on screen does no harm with the right fix, also after the lesson has stopped looking. */
  async checkFix() {
    const { story } = this.lesson;
    const rule = story.marked.find(({ write }) => write)?.write.rule;
    const choice = story.lesson.choices.find(({ is_right: isRight }) => isRight);
    await this.after(this.lesson.showStep(true));
    assert.equal(this.lesson.phase, "fixing");
    await this.after(this.lesson.check(choice?.setup ?? mergeLink(story.link, { mutations: null, ...RIGHT_RULES[rule] })));
    assert.equal(lessonResult(this.state).isDone, false);
    await this.skipTo("done");
    assert.deepEqual(lessonResult(this.state), { id: story.name, isDone: !rule, rules: {} }, "a rule needs its check");
    await this.wait(1500);
    assert.deepEqual([this.state.run.frame.violations, isLost(this.state.run.frame)], [[], false], this.app.now.link());
  }

  randomMove() {
    const { app, lesson } = this;
    const [replica, client] = [this.below(3), `c${this.below(this.state.run.frame.client_count)}`];
    const others = "012".replace(replica, "");
    const byTool = {
      crash: `crash.${replica}`,
      restart: `restart.${replica}`,
      hang: `hang.${replica}`,
      partition: `${this.below(3) ? "cut" : "join"}.${replica}${this.below(2) ? client : ""}-${others}`,
      "one-way": `mute.${replica}-${this.below(2) ? client : others[0]}`,
      clog: `clog.${replica}to${others[this.below(2)]}.0`,
      send: `send.${client}.w${this.below(100)}`,
      read: `read-back.${client}`,
    };
    const { tools } = lesson.story.challenge;
    const moves = [
      ...tools.map((tool) => () => (tool === "heal" ? app.tools.heal() : app.commands.act(byTool[tool]))),
      ...movesOf(lesson.story).map(
        ({ actions }) =>
          () =>
            app.commands.act(...actions),
      ),
      () => lesson.skip(),
      () => lesson.undo(),
      () => app.commands.seek({ tick: this.below(this.state.run.shown.tick + 1), step: 0 }),
    ];
    return this.after(moves[this.below(moves.length)]());
  }
}

/** The lesson's own attack, with the least wait before each move. */
function movesOf({ lesson }) {
  const acts = lesson.attack.split("_");
  const ticks = [...new Set(acts.map(tickOf))];
  return ticks.map((tick, index) => ({
    pause: tick - (ticks[index - 1] ?? tick),
    actions: acts.filter((act) => tickOf(act) === tick).map((act) => act.replace(/^\d+\./, "")),
  }));
}

test("a lesson says why a part lost its check mark, and what the red mark is", async () => {
  const visit = new Visit(1);
  const { app, lesson } = visit;
  await visit.after(app.audience.openChallenge("fix-fsync"));
  for (const action of ["send.c0.pear", "crash.0", "crash.1"]) {
    await visit.after(app.commands.act(action));
    await visit.wait(50);
    assert.equal(lesson.setback, "");
  }
  await visit.after(app.commands.act(...visit.state.run.frame.heal));
  await visit.wait(100);
  assert.match(lesson.setback, /^“Acknowledged, but on no disk” is no longer true\. .*red mark/);
  await visit.after(lesson.undo());
  assert.equal(lesson.setback, "");
});

test("the ops that a lesson marks keep their tiles after later writes", async () => {
  const visit = new Visit(1);
  await visit.after(visit.app.audience.openChallenge("fix-log"));
  await visit.after(visit.lesson.showMe());
  await visit.skipTo("broken");
  await visit.checkFix();
  const { frame } = visit.state.run;
  assert.equal(frame.replicas[0].head, 9);
  assert.deepEqual(readCard({ story: visit.lesson.story, card: 0 }, null, frame).ops, [8, 7]);
});

test("a lesson's Partition tool puts the second client with the majority", async () => {
  const visit = new Visit(1);
  await visit.after(visit.app.audience.openChallenge("fix-read"));
  visit.app.tools.arm("partition");
  assert.deepEqual(visit.state.selection.tool.draft.sides, [[], ["0", "1", "2", "c1"]]);
});

test("the picture marks every copy of a lost write", async () => {
  const visit = new Visit(1);
  await visit.openWith("fix-commit");
  await visit.skipTo("broken");
  assert.deepEqual(visit.statuses, ["left out", "empty", "empty"]);
  await visit.openWith("fix-fsync");
  await visit.skipTo("broken");
  assert.deepEqual(visit.statuses, ["not on disk", "not on disk", "not on disk"]);
});

test("however “plum” is lost, the longest log is R0's, and its ops date from view 0", async () => {
  const rejoin = "830.join.0c0c1-12c2";
  for (const restarts of ["810.restart.1", "810.restart.2", "810.restart.1_820.restart.2"]) {
    const visit = new Visit(1);
    await visit.openWith("fix-log", { act: `${restarts}_${rejoin}` });
    await visit.skipTo("broken");
    const { op, view } = visit.state.run.frame.replicas[0].log.at(-1);
    assert.deepEqual({ op, view }, { op: 8, view: 0 }, restarts);
    await visit.checkFix();
  }
});

test("the fixes to choose from are alike in length, and the right one changes its place", () => {
  const quizzes = LESSONS.map(({ lesson }) => lesson.choices).filter((choices) => choices.length > 0);
  for (const choices of quizzes) {
    const lengths = choices.map(({ text }) => text.split(" ").length);
    assert.ok(Math.max(...lengths) - Math.min(...lengths) <= 2, `${choices[0].text}: ${lengths}`);
  }
  const places = quizzes.map((choices) => choices.findIndex(({ is_right: isRight }) => isRight));
  assert.deepEqual(places.sort(), [0, 1, 2]);
});

test("each wrong answer ends in what happened, without the name of the disabled rule", async () => {
  const visit = new Visit(1);
  for (const { name, lesson } of LESSONS) {
    for (const { text, setup } of lesson.choices.filter(({ is_right: isRight }) => !isRight)) {
      await visit.openWith(name);
      await visit.after(visit.lesson.check(setup));
      await visit.skipTo("still-broken");
      assert.equal(visit.lesson.fix.choice, text);
      const { is_harm: isHarm, setup: preface, steps } = await visit.lesson.whatHappened(() => true);
      assert.ok(isHarm && steps.at(-1).sentences.some(({ kind }) => kind === "harm"), text);
      assert.doesNotMatch([...preface, ...steps.map((step) => step.text)].join(" "), /\bM\d\d/, text);
    }
  }
});

test("settings that no answer has are a fix, which is never the right one", async () => {
  const cases = [
    // The first five were answers in earlier releases.
    ["fix-read", { "heartbeat-wait": 200 }, "still-broken"],
    ["fix-read", { heartbeat: 20 }, "still-broken"],
    ["fix-fsync", { "heartbeat-wait": 200 }, "still-broken"],
    ["seed-144", { heartbeat: 20 }, "still-broken"],
    ["seed-144", { "repair-retry": 20 }, "still-broken"],
    ["fix-read", { "rule-commit": "acks.eq.replicas" }, "unlisted"],
    ["fix-commit", { mutations: null }, "unlisted"],
    ["fix-commit", { mutations: null, ...RIGHT_RULES.log }, "unlisted"],
    ["fix-commit", { mutations: null, ...RIGHT_RULES.commit, ...RIGHT_RULES.log }, "unlisted"],
    ["fix-commit", { mutations: null, ...RIGHT_RULES.commit, retry: 50 }, "unlisted"],
  ];
  const visit = new Visit(1);
  for (const [id, changes, phase] of cases) {
    await visit.openWith(id, changes);
    await visit.skipTo(phase);
    assert.deepEqual([visit.lesson.fix.kind, lessonResult(visit.state).isDone], ["other", false]);
  }
  const noFixes = [{ seed: 7 }, { replicas: 5 }, { clients: 3 }, { faults: "light" }, { do: "0.warm.1" }];
  for (const changes of [...noFixes, { heartbeat: 20, act: "110.crash.1" }]) {
    await visit.openWith("fix-read", changes);
    assert.equal(visit.lesson.fix, null, JSON.stringify(changes));
  }
});

test("a lesson keeps its attempt while others are open, until it is finished or started over", async () => {
  const visit = new Visit(1);
  const { app, lesson } = visit;
  app.places.follow();
  const leaveAndReturn = async () => {
    await visit.after(app.course.open("fix-retry"));
    assert.deepEqual([lesson.story.name, lesson.moves], ["fix-retry", []]);
    await visit.after(app.course.open("fix-fsync"));
    return [lesson.phase, lesson.moves.length];
  };
  await visit.after(app.course.open("fix-fsync"));
  await visit.after(app.commands.act("send.c0.pear"));
  await visit.wait(50);
  assert.deepEqual(await leaveAndReturn(), ["attacking", 1]);
  await visit.after(lesson.startOver());
  assert.deepEqual(await leaveAndReturn(), ["attacking", 0]);
  await visit.after(lesson.showMe());
  await visit.skipTo("broken");
  assert.deepEqual(await leaveAndReturn(), ["broken", 4]);
  await visit.after(lesson.showStep(true));
  assert.deepEqual(await leaveAndReturn(), ["fixing", 4]);
  await visit.after(lesson.check(lesson.story.lesson.choices.find(({ is_right: isRight }) => !isRight).setup));
  await visit.skipTo("still-broken");
  assert.deepEqual(await leaveAndReturn(), ["still-broken", 4]);
  await visit.checkFix();
  assert.deepEqual(await leaveAndReturn(), ["attacking", 0]);
});

test("forgotten attempts open at their start, unless they are restored", async () => {
  const visit = new Visit(1);
  const { app, lesson } = visit;
  app.places.follow();
  const movesAfter = async (change) => {
    await visit.after(app.course.open("fix-fsync"));
    await visit.after(app.commands.act("send.c0.pear"));
    await visit.wait(50);
    app.course.show();
    change();
    await visit.after(app.course.open("fix-retry"));
    await visit.after(app.course.open("fix-fsync"));
    return lesson.moves.length;
  };
  const forget = () => {
    const restore = app.places.forget(["fix-fsync"]);
    assert.equal(app.places.lastStory, null);
    return restore;
  };
  assert.equal(await movesAfter(forget), 0);
  assert.equal(await movesAfter(() => forget()()), 1);
  assert.equal(await movesAfter(() => app.places.forget(["fix-read"])), 2);
});

for (const story of LESSONS) {
  sweep(`${story.name}: the attack works after any waits, and fails on the fix`, async () => {
    for (let seed = 1; seed <= sized(1, 20); seed += 1) {
      const visit = new Visit(seed);
      await visit.after(visit.app.audience.openChallenge(story.name));
      assert.equal(visit.lesson.parts.filter(({ label }) => label).length, 1);
      for (const { pause, actions } of movesOf(story)) {
        await visit.wait(pause + visit.below(visit.below(2) ? 100 : 2000));
        await visit.after(visit.app.commands.act(...actions));
      }
      await visit.skipTo("broken");
      assert.ok(visit.lesson.parts.every(({ isMet }) => isMet));
      await visit.checkFix();
    }
  });

  sweep(`${story.name}: random moves tick no false part, and Show me still works`, async (context) => {
    let successes = 0;
    for (let seed = 1; seed <= sized(2, 200); seed += 1) {
      const visit = new Visit(seed);
      const { app, lesson } = visit;
      await visit.after(app.audience.openChallenge(story.name));
      for (let moves = 2 + visit.below(7); moves > 0 && lesson.phase === "attacking"; moves -= 1) {
        await visit.randomMove();
        await visit.wait(visit.below(visit.below(2) ? 30 : 700));
        if (lesson.phase === "broken") await visit.skipTo("broken");
        // After the goal, the earlier parts tell what led to it.
        const present = lesson.parts.slice(lesson.phase === "broken" ? -1 : 0).filter(({ isMet }) => isMet);
        for (const { label } of present) assert.ok(EVIDENCE[label](visit.state.run.frame), `${label}: ${app.now.link()}`);
      }
      assert.notEqual(lesson.phase, "refused", app.now.link());
      if (lesson.willSucceed) {
        successes += 1;
        await visit.skipTo("broken");
        await visit.checkFix();
      }
      await visit.after(lesson.showMe());
      await visit.skipTo("broken");
    }
    context.diagnostic(`${successes} random attacks succeeded`);
  });
}
