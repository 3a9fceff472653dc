/** What happened follows the shown run, looks ahead only in a shared one, and costs nothing unless it is asked for. */

import { makeParts, openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { Engine } from "../../sim/engine.js";
import { endOf } from "../../state/scale.js";
import { WHOLE_RUN } from "../../state/what-happened/narrator.js";
import { isStillTrue, runLink, stepTicks } from "../../state/what-happened/shown.js";
import { at, MILK, OWN_CLIENT } from "./runs.mjs";

/** Resolves once the answer on screen passes a check. */
function answered({ store }, check = () => true) {
  return new Promise((resolve) => {
    const look = () => {
      const { answer } = store.state.whatHappened;
      if (answer?.link !== runLink(store.state) || !check(answer)) return;
      leave();
      resolve(answer);
    };
    const leave = store.subscribe(look);
    look();
  });
}

const countReplays = (context) => context.mock.method(Engine.prototype, "whatHappened").mock;
const kindsOf = ({ steps }) => steps.flatMap(({ sentences }) => sentences.map(({ kind }) => kind));

test("nothing is replayed until somebody asks, and asking changes no hash", async (context) => {
  const replays = countReplays(context);
  const app = await openPage(`${MILK}&at=700`);
  await app.commands.seek(at(923));
  assert.equal(replays.callCount(), 0);
  const { hash } = app.store.state.run.frame;
  assert.ok(kindsOf(await app.whatHappened.current()).includes("reply"));
  assert.equal(app.store.state.run.frame.hash, hash);
  assert.equal(app.store.state.whatHappened.answer, null, "nothing is on screen");
  await app.commands.act("crash.2");
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.equal(replays.callCount(), 1);
});

test("a shared run is told beyond its position, and the timeline reaches its last step", async () => {
  const app = await openPage(`${MILK}&at=100`);
  app.whatHappened.follow(WHOLE_RUN);
  const { result } = await answered(app);
  assert.ok(result.until > 797);
  assert.equal(endOf(app.store.state), result.steps.at(-1).tick);
  assert.equal(app.store.state.run.shown.tick, 100);
});

test("one's own run is told as far as it was played, by one replay, also after a rewind", async (context) => {
  const replays = countReplays(context);
  const app = await openPage(`${OWN_CLIENT}&at=200`);
  await app.commands.act("crash.0");
  app.whatHappened.follow(WHOLE_RUN);
  assert.equal((await answered(app)).result.until, 201);
  await app.commands.seek(at(1300));
  const { result } = await answered(app, (answer) => answer.result.until === 1300);
  assert.ok(kindsOf(result).includes("view-start"));
  await app.commands.seek(at(50));
  assert.equal(await app.whatHappened.current(), result);
  assert.equal(replays.callCount(), 1);
});

test("an action and Undo start it again, and the last answer stays until the next", async () => {
  const app = await openPage(`${MILK}&at=923`);
  app.whatHappened.follow(WHOLE_RUN);
  const first = await answered(app);
  const seen = new Set();
  app.store.subscribe(({ whatHappened }) => seen.add(whatHappened.answer));
  await app.commands.seek(at(700));
  await app.commands.act("crash.2");
  // On a fast machine, the next answer is already there.
  assert.deepEqual(stepTicks({ ...app.store.state, whatHappened: { answer: first } }), [], "the timeline has no steps of another run");
  assert.notDeepEqual((await answered(app)).result, first.result);
  await app.commands.undo();
  assert.deepEqual((await answered(app)).result.steps, first.result.steps);
  assert.ok(!seen.has(null));
});

test("an answer is still true after later actions, but not after a change of its past or of the run", async () => {
  const app = await openPage(`${OWN_CLIENT}&at=100`);
  await app.commands.actAndFinishTick("crash.0");
  await app.commands.seek(at(900));
  const stop = app.whatHappened.follow(WHOLE_RUN);
  const answer = await answered(app, ({ result }) => result.until === 900);
  const holds = (kept = answer) => isStillTrue(kept, app.store.state);
  await app.commands.act("restart.0");
  assert.ok(holds());
  const ofOpenTick = await answered(app);
  stop();
  await app.commands.act("crash.2");
  assert.ok(holds() && holds(ofOpenTick), "another action joins the open tick");
  await app.commands.undo();
  await app.commands.undo();
  assert.ok(holds() && !holds(ofOpenTick), "Undo");
  await app.commands.seek(at(899));
  await app.commands.act("crash.2");
  assert.ok(!holds(), "an action in its last tick");
  await app.commands.open(`${OWN_CLIENT}&seed=2&act=101.crash.0&at=900`, { isCalm: true });
  assert.ok(!holds(), "another seed");
});

test("the subject on top is answered, and a caller gets the whole run meanwhile", async (context) => {
  const replays = countReplays(context);
  const app = await openPage(`${MILK}&at=923`);
  const stopTab = app.whatHappened.follow(WHOLE_RUN);
  const whole = await answered(app);
  const [outage] = app.now.strip(0, 923, 100).outages;
  const { id: group } = app.store.state.run.frame.groups.find(({ name }) => name === "g0");
  const subject = { question: `outage.${outage.from}`, group };
  const stopCard = app.whatHappened.follow(subject);
  const card = await answered(app, (answer) => answer.subject === subject);
  assert.equal(card.error, "");
  assert.deepEqual((await app.whatHappened.current()).steps, whole.result.steps);
  assert.equal(app.store.state.whatHappened.answer.subject, subject);
  stopCard();
  await answered(app, (answer) => answer.subject === WHOLE_RUN);
  assert.equal(replays.callCount(), 1);
  stopTab();
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.notDeepEqual(stepTicks(app.store.state), [], "a shared run's steps stay on the timeline");
});

test("a caller gets the run that has replaced the one that it asked about", async () => {
  const { app } = makeParts();
  const asked = app.whatHappened.current();
  await app.commands.open(`${OWN_CLIENT}&at=40`, { isCalm: true });
  assert.equal((await asked).until, 40);
  await app.commands.seek(at(20_000));
  const long = app.whatHappened.current();
  await app.commands.open(`${OWN_CLIENT}&seed=2&at=60`, { isCalm: true });
  assert.equal((await long).until, 60);
});

test("a question that the engine refuses is reported once", async (context) => {
  const replays = countReplays(context);
  const app = await openPage(`${OWN_CLIENT}&at=40`);
  app.whatHappened.follow({ question: "nonsense", group: 0 });
  const { result, error } = await answered(app);
  assert.equal(result, null);
  assert.notEqual(error, "");
  await app.commands.seek(at(80));
  assert.equal(replays.callCount(), 1);
});

test("a more important subject is offered, and shown only once it is accepted", async () => {
  const app = await openPage(`${OWN_CLIENT}&mutations=M25&at=199`);
  await app.commands.actAndFinishTick("cut.0c0-12");
  await app.commands.actAndFinishTick("send.c0.fig");
  await app.commands.seek(at(400));
  app.whatHappened.follow(WHOLE_RUN);
  const { subject } = (await answered(app)).result;
  await app.commands.seek(at(1500));
  const { result } = await answered(app, (answer) => answer.result.until === 1500);
  assert.equal(result.subject, subject);
  app.whatHappened.chooseAgain();
  const accepted = await answered(app, (answer) => answer.result !== result);
  assert.equal(accepted.result.subject, result.offer.subject);
  assert.equal(accepted.result.offer, null);
});
