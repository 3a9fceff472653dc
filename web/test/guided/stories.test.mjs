/** Stories and challenges through the page's state layer: card order and timing, forks, outcomes and verdicts. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { mergeLink, tickOf } from "../../pure/link.js";
import { progressAt } from "../../pure/story/challenge.js";
import { cardInMotion } from "../../pure/story/playback.js";
import { Engine } from "../../sim/engine.js";
import { sized, sweep, test } from "../soak.mjs";
import { named, openPage } from "../state/node-page.mjs";
import { each, randomOf } from "../story/random-reader.mjs";
import { QUIZ_STORY, WAITING_STORY } from "./sample-stories.mjs";
import { Visitor } from "./visitor.mjs";

const MOVING = { isCalm: false };
const COVER = "The next primary knows least";
const FIRST_CARD = "Two of three hold the write";
const QUIZ = "Replica 0 dies";
const OPENING = "Can a crash lose your write?";
const QUESTION = "Crash R0: is “hi” lost?";

const onAll = (action) => each(action).join("_");
const verdictOf = ({ state }) => progressAt(state.story.ruling, state.run.shown).verdict;
const roleOf = ({ up, status, view, id }) => (up && status === "normal" ? [view % 3 === id ? "primary" : "backup", view] : null);

async function openAtCard(link, card) {
  const visitor = await Visitor.open(link);
  await visitor.after(visitor.audience.showCard(card));
  return visitor;
}

async function assertLastOutcome(visitor, title, text) {
  await visitor.skipOutcomes();
  assert.equal(visitor.title, title);
  assert.ok(visitor.caption.text.includes(text), visitor.caption.text);
}

test("an author's story plays from its first card to its end without input", async () => {
  const visitor = await Visitor.open(QUIZ_STORY, MOVING);
  assert.deepEqual([visitor.title, visitor.tick], [COVER, 0]);
  await visitor.waitForCard(FIRST_CARD);
  const { tick } = visitor;
  await visitor.wait(2000);
  assert.equal(visitor.tick, tick, "time holds at a card");
  await visitor.waitForCard(QUIZ);
  assert.ok((await visitor.waitForCard("The promise holds")) > 10_000, "a question waits for an answer");
  assert.deepEqual(roleOf(visitor.replica(1)), ["primary", 1]);
  const end = visitor.tick;
  await visitor.wait(20_000);
  assert.deepEqual([visitor.tick, visitor.caption.step], [end, "end"]);
});

test("Back, and Back to the story after a fork, return to the run as it was at the card", async () => {
  const visitor = await openAtCard(QUIZ_STORY, 1);
  const { audience, commands, hash } = visitor;
  await visitor.next();
  await visitor.waitForCard(QUIZ);
  assert.equal(visitor.replica(0).up, false);
  await visitor.after(audience.back());
  assert.deepEqual([visitor.title, visitor.hash], [FIRST_CARD, hash]);
  assert.deepEqual(roleOf(visitor.replica(0)), ["primary", 0]);

  await visitor.after(commands.act("crash.2"));
  assert.equal(visitor.title, "You left the story.");
  await visitor.after(commands.stepTicks(100));
  await visitor.after(audience.comeBack());
  assert.deepEqual([visitor.title, visitor.hash], [FIRST_CARD, hash]);
  await visitor.next();
  await visitor.waitForCard(QUIZ);
  assert.deepEqual(roleOf(visitor.replica(2)), ["backup", 0]);
});

test("a real bug is narrated past its violation, card by card, and leads back to the correct run", async () => {
  const visitor = await Visitor.open("v=1&story=rolling&mutations=M38");
  assert.equal(visitor.title, "With rule M38 disabled");
  for (const title of [
    "R0 returns 40 ops behind",
    "R0 repeats the first chunk",
    "The second restart",
    "The third restart",
    "R0 cannot take over",
    "R1 takes over",
    "How Iggy differed",
  ]) {
    await visitor.next();
    if (title !== "How Iggy differed") await visitor.next();
    await visitor.waitUntil(() => !visitor.isPlaying);
    assert.equal(visitor.title, title);
  }
  assert.equal(visitor.replica(2).up, false);
  await visitor.after(visitor.audience.mend());
  assert.equal(visitor.title, "Rolling restart: each replica must catch up in time");
});

test("a card that waits for the reader does not advance by itself", async () => {
  const visitor = await Visitor.open(WAITING_STORY, MOVING);
  await visitor.waitForCard("Your turn");
  const { tick } = visitor;
  await visitor.wait(20_000);
  assert.deepEqual([visitor.title, visitor.tick], ["Your turn", tick]);
});

test("a lesson that opens from a URL plays up to its quiz, and does not reveal the answer", async () => {
  const visitor = await Visitor.open("v=1&story=rolling-bug", MOVING);
  await visitor.waitUntil(() => visitor.caption.told.answers.length > 0);
  await visitor.wait(60_000);
  const { answers, chosen, restMs } = visitor.caption.told;
  assert.deepEqual([answers.length > 0, chosen, restMs, visitor.isPlaying], [true, null, null, false]);
});

test("the URL of an answer that ends the script opens its cards", async () => {
  const acts = ["58.end-story", onAll("1059.crash"), onAll("1109.restart"), "1809.read-back.c0"];
  const visitor = await Visitor.open(`v=1&story=pull-the-plug&act=${acts.join("_")}&at=1059`);
  assert.equal(visitor.title, "The power cut erases “plum”");
});

test("the tool that does what a card's button offers goes on with the story", async () => {
  const visitor = await Visitor.open("v=1&story=view-change-lesson&at=115");
  const { tools } = visitor.app;
  await visitor.after(tools.heal());
  assert.match(JSON.stringify(visitor.state.notices), /There is nothing to heal\./);
  tools.arm("crash");
  await visitor.after(tools.pickNode("0"));
  await visitor.waitForCard("The rings are timers");
  assert.deepEqual(visitor.acts, []);
});

test("the opening asks within 15 seconds, waits, and leaves time to read each step of the rescue", async () => {
  const visitor = await Visitor.open("", MOVING);
  /** @returns {Promise<Map<string, number>>} the second in which each title was first seen */
  const watch = async (seconds) => {
    const firstSeen = new Map();
    for (let second = 0; second < seconds; second += 1) {
      const { title } = cardInMotion(visitor.caption, named("rescue")) ?? visitor.caption;
      if (!firstSeen.has(title)) firstSeen.set(title, second);
      await visitor.wait(1000);
    }
    return firstSeen;
  };
  const before = await watch(20);
  assert.deepEqual([...before.keys()], [OPENING, "You write “hi”", "Two of three is enough", QUESTION]);
  assert.ok(before.get(QUESTION) <= 15, [...before].join("; "));
  await visitor.after(visitor.audience.predict({ text: "Lost", act: "crash.0" }));
  assert.deepEqual(visitor.acts, ["28.crash.0"]);
  const after = await watch(22);
  const steps = ["R0 is down", "R1 must first hear from a majority", "R2 is in both majorities", "It survived"];
  assert.deepEqual([...after.keys()], steps);
  const [down, hears, learns, survived] = after.values();
  assert.ok(hears - down >= 3 && learns - hears >= 3 && survived - learns >= 4, [...after].join("; "));
  assert.equal(visitor.caption.told.prediction, "Lost");
});

test("under reduced motion the opening stays at its cover", async () => {
  const visitor = await Visitor.open("");
  await visitor.wait(20_000);
  assert.deepEqual([visitor.title, visitor.tick], [OPENING, 0]);
});

test("the opening's answer follows a share URL, a rewind and an undo", async () => {
  const visitor = await openAtCard("", 3);
  const { audience, commands } = visitor;
  await visitor.after(audience.perform("crash.0"));
  await assertLastOutcome(visitor, "It survived", "always share a replica.");
  assert.deepEqual(roleOf(visitor.replica(1)), ["primary", 1]);
  const friend = await Visitor.open(visitor.link);
  await assertLastOutcome(friend, "It survived", "always share a replica.");
  assert.equal(friend.hash, visitor.hash);

  await visitor.after(commands.stepTicks(-100));
  assert.equal(visitor.title, OPENING);
  await visitor.after(commands.stepTicks(100));
  assert.equal(visitor.title, "It survived");
  await visitor.after(commands.undo());
  assert.equal(visitor.title, QUESTION);
});

test("two crashes, a restart, a partition and a crashed backup each get their own answer", async () => {
  const visitor = await openAtCard("", 3);
  const { audience, commands } = visitor;
  const tryAgain = async () => {
    await visitor.after(audience.comeBack());
    assert.equal(visitor.title, QUESTION);
  };
  for (const action of ["crash.0", "crash.1"]) await visitor.after(commands.act(action));
  const stalled = "“hi” is still on R0 and R2. Crashes and partitions can only stall";
  await assertLastOutcome(visitor, "Stalled, but not lost", stalled);
  await visitor.after(visitor.app.tools.heal());
  await assertLastOutcome(visitor, "It survived", "“hi”");

  await tryAgain();
  await visitor.after(commands.act("cut.0-12"));
  await assertLastOutcome(visitor, "It survived", "“hi”");
  assert.deepEqual(
    [0, 1].map((id) => roleOf(visitor.replica(id)).join()),
    ["primary,0", "primary,1"],
  );

  await tryAgain();
  await visitor.after(commands.act("crash.2"));
  await assertLastOutcome(visitor, "It is safe so far", "R0 is primary and has a quorum.");
});

test("a visitor who acts before the question, or long after it, gets an answer too", async () => {
  const early = await Visitor.open("");
  await early.after(early.commands.act("crash.0"));
  assert.equal(early.title, "There is no write to lose");
  await early.after(early.audience.perform(early.caption.told.outcome.invites[0].act));
  await assertLastOutcome(early, "It is safe so far", "“hi” is on R1 and R2. R1 is primary");

  const late = await Visitor.open("v=1&story=rescue&at=150");
  assert.equal(late.caption.text, "While you waited, R1 caught up. “hi” is now on R0, R1 and R2.");
  await late.after(late.audience.perform("crash.0"));
  await assertLastOutcome(late, "It survived", "R1 is primary, and “hi” is on R0, R1 and R2.");
});

test("a URL that opens before its actions offers to watch them, and adds none", async () => {
  for (const [story, crash, tick] of [
    ["survive", "53.crash.0", 33],
    ["rescue", "28.crash.0", 27],
  ]) {
    const visitor = await Visitor.open(`v=1&seed=211&story=${story}&act=${crash}&at=${tick}`);
    assert.ok(visitor.caption.told.isWaiting && visitor.caption.told.isReplay, story);
    await visitor.next();
    await visitor.waitUntil(() => !visitor.replica(0).up);
    assert.deepEqual(visitor.acts, [crash]);
  }
});

test("URLs of the earlier openings show the answer of their run", async () => {
  const ignoredFsyncs = `${onAll("13.lie")}_${onAll("30.crash")}_${onAll("40.restart")}`;
  for (const [keys, title, text] of [
    [`story=survive&act=${onAll("30.crash")}_${onAll("31.wipe")}&at=40`, "It is lost", "did not outlive 3 disk wipes."],
    [`story=survive&act=${ignoredFsyncs}&at=600`, "It is lost", "did not outlive ignored fsyncs on R0, R1 and R2."],
  ]) {
    await assertLastOutcome(await Visitor.open(`v=1&${keys}`), title, text);
  }
  const visitor = await Visitor.open("v=1&seed=211&story=opening&act=138.send.c0.hi_234.crash.1_418.read-back.c0&at=511");
  assert.equal(visitor.title, "It survived");
  assert.match(visitor.caption.text, /^R0 had “hi” \(op 6\), and its/);
});

/** @returns a check that the shown card, if any, is at the tick that another engine finds for it */
async function cardChecker(name) {
  const { link, stops, cards } = named(name);
  const sim = (await Engine.make()).start(link);
  sim.setCardStops(stops);
  const ticks = cards.map((_, index) => {
    while (sim.cardsReached() <= index) sim.advanceTicks(1);
    return sim.tick();
  });
  return ({ title, tick, acts }) => {
    const index = cards.findIndex((card) => card.title === title);
    if (index < 0) return false;
    const earlierActs = acts.filter((act) => tickOf(act) <= tick);
    assert.deepEqual([tick, earlierActs], [ticks[index], []], `“${title}” at tick ${tick}`);
    return true;
  };
}

const WATCHED_SECONDS = sized(60, 300);

sweep(`no card is untrue while somebody does nothing for ${WATCHED_SECONDS} s`, async () => {
  const visitor = await Visitor.open("v=1&story=opening", MOVING);
  const checkCard = await cardChecker("opening");
  let cards = 0;
  for (let seconds = 0; seconds < WATCHED_SECONDS; seconds += 2) {
    await visitor.wait(2000);
    cards += Number(checkCard(visitor));
  }
  assert.ok(cards > sized(3, 20), `a card was shown in ${cards} checks`);
});

sweep("no card is untrue while somebody gives random commands", async () => {
  const visitor = await Visitor.open("v=1&story=a5", MOVING);
  const { audience, commands } = visitor;
  const checkCard = await cardChecker("a5");
  const random = randomOf(7);
  const onCard = [() => audience.goOn(), () => audience.back(), () => audience.comeBack(), () => audience.again()];
  const elsewhere = [
    () => commands.togglePlay(),
    () => commands.stepEvent(),
    () => commands.stepTicks(random(41) - 20),
    () => commands.act(`crash.${random(3)}`),
    () => commands.undo(),
    () => visitor.app.tools.heal(),
  ];
  let cards = 0;
  for (let press = 0; press < sized(30, 300); press += 1) {
    // Every other command is the card's own, so that the story is found again, and left again.
    const choices = press % 2 === 0 ? onCard : elsewhere;
    await visitor.after(choices[random(choices.length)]());
    cards += Number(checkCard(visitor));
    await visitor.wait(3000);
    cards += Number(checkCard(visitor));
  }
  assert.ok(cards > 5, `a card was shown in ${cards} checks`);
});

test("a challenge pauses at its verdict, which follows a rewind and a changed URL", async () => {
  const visitor = await Visitor.open("challenge=failover");
  await visitor.after(visitor.commands.act("crash.0"));
  await visitor.after(visitor.commands.togglePlay());
  await visitor.waitUntil(() => !visitor.isPlaying);
  assert.equal(verdictOf(visitor).reason, `Goal reached at ${(visitor.tick / 100).toFixed(2)} s with 1 action.`);
  const solution = visitor.link;
  await visitor.after(visitor.commands.stepTicks(-100));
  assert.equal(verdictOf(visitor), null);
  for (const [link, reason] of [
    [solution, /^Goal reached/],
    [mergeLink(solution, { seed: 5 }), /changes the challenge's seed/],
    [solution.replace("crash.0", "pause.0"), /not allowed: pause R0/],
  ]) {
    assert.match(verdictOf(await Visitor.open(link)).reason, reason);
  }
});

test("a challenge plays through a violation on the way to its goal, and pauses at the verdict", async () => {
  const builtIn = await readFile(new URL("../../../engine/challenges/stale-read.md", import.meta.url), "utf8");
  // The hold puts the verdict well after the violation.
  const visitor = await Visitor.open(builtIn.replace("Tools:", "Hold: 2 s\n\nTools:"));
  const { commands } = visitor;
  for (const action of ["cut.0-12", "send.c0.a"]) await visitor.after(commands.act(action));
  await visitor.after(commands.stepTicks(1000));
  await visitor.after(commands.act("read-back.c1"));
  await visitor.after(commands.togglePlay());
  await visitor.waitUntil(() => !visitor.isPlaying);
  const verdict = verdictOf(visitor);
  assert.deepEqual([verdict?.outcome, verdict?.tick], ["solved", visitor.tick]);
  assert.ok(visitor.state.run.frame.violations[0].tick < visitor.tick - 100);
});

test("a URL opens at its card's group, also if the lookahead finds several cards in one time slice", async () => {
  const { store, commands } = await openPage("v=1&seed=1&at=1");
  // The clock stops at the first card, so that the second and third are found in the same slice.
  let time = 0;
  performance.now = () => (time += store.state.run.frame.group === "meta" ? 0 : 1);
  await commands.open("v=1&story=a17&at=1271", { isCalm: true }).finally(() => delete performance.now);
  assert.deepEqual([store.state.story.caption.told.number, store.state.run.frame.group], [3, "meta"]);
});
