/**
 * The opening's answers are true. A reader acts at random, and each sentence is compared with the replicas' logs, the view change table
 * and a later read. `VSR_READERS=1000` tries more readers, and `VSR_FIRST_READER` others.
 */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { OPENING_ID } from "../../pure/story/library.js";
import { fillOutcome } from "../../pure/story/outcomes.js";
import { countWords } from "../../pure/story/playback.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { ALL, each, FAULTS, FIRST_READER, randomOf, randomOrder } from "./random-reader.mjs";

const glue = await import(`data:text/javascript;base64,${await readFile(`${dist}sim-wasm.js`, "base64")}`);
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

const stories = await builtInStories(dist);
const storyOf = (id) => stories.find(({ name }) => name === id);
const READERS = Number(process.env.VSR_READERS ?? sized(40, 200));
/** The story's title and the buttons take the rest of a card's 40 words. */
const WORDS_MAX = 26;
const IDLE_TITLES = ["Nothing has failed yet", "Crash R0: is “hi” lost?"];
/** The two stories have different titles for the same claim. */
const kindOf = (title) =>
  ({ "You lost it": "It is lost", "Stalled, but not lost": "Not lost, but stalled" })[title] ?? title.replace(/^\S+ (?=is in both)/, "It ");
const MOVES = [...FAULTS, () => ["send.c0.again"]];

const replicasIn = (text) => [...text.matchAll(/R(\d)/g)].map(([, id]) => Number(id));
/** The replicas whose log, or disk while they are down, has the write's body. */
const holdersOf = (replicas, { checksum }) => ALL.filter((id) => replicas[id].log.some((entry) => entry.checksum === checksum && entry.label !== null));

/** @returns {string} the title of the outcome, after checking its text against the run */
function checkAnswer(run, question, acts, holdersAtMerge) {
  const chosen = run.outcome(question.conditions, 0);
  assert.ok(chosen, "an outcome holds");
  const { title: heading, text } = fillOutcome(question, chosen);
  const title = kindOf(heading);
  assert.ok(countWords(`${heading} ${text}`) <= WORDS_MAX && !text.includes("{"), text);
  const { data, replicas, diagnosis, totals } = run.frame();
  if (title === "R0 is down") {
    assert.equal(replicas.map(({ up }) => up).join(), "false,true,true");
    return title;
  }
  if (title === "R1 must first hear from a majority") {
    assert.deepEqual([replicas[0].up, replicas[1].status, replicas[1].view], [false, "view-change", 1]);
    return title;
  }
  const named = data.writes.filter((write) => `${heading} ${text}`.includes(`“${write.text}”`));
  const op = Number(/op (\d+)/.exec(text)?.[1]);
  const write = op ? named.findLast((it) => it.op === op) : named.at(-1);
  if (title === "There is no write to lose") {
    assert.ok([undefined, "unknown"].includes(data.writes.at(-1)?.state), title);
    return title;
  }
  assert.ok(write, text);
  if (title.startsWith("It is not acknowledged")) {
    assert.equal(write.state, "pending");
    return title;
  }
  const holders = holdersOf(replicas, write);
  if (title === "It is lost") {
    assert.ok(write.state === "lost" || holders.length === 0, `${text} It is on ${holders}.`);
    assert.equal(Number(/(\d+) disk wipe/.exec(text)?.[1] ?? 0), totals.wipes, text);
    assert.equal(
      text.includes("ignored fsyncs"),
      acts.some((act) => act.startsWith("lie.")),
      text,
    );
    return title;
  }
  assert.equal(write.state, "acknowledged", text);
  const copies = /is (?:still )?on ((?:R\d|, | and )+)/.exec(text)?.[1];
  if (copies) assert.deepEqual(replicasIn(copies), holders, text);
  const primary = (/R(\d) is primary/.exec(text) ?? /New primary R(\d)/.exec(text))?.[1];
  if (primary) assert.ok(replicas[primary].primary && replicas[primary].up, text);
  if (title === "Not lost, but stalled") assert.equal(diagnosis.phase, "no-quorum");
  if (title === "It is in both majorities" || text.includes("Two majorities")) {
    const before = holdersAtMerge(diagnosis.view, write);
    const { winner } = run.view_change(diagnosis.view).merge;
    assert.ok(!before.includes(diagnosis.primary) && before.includes(winner), `${text} Before the merge it was on ${before}.`);
    if (title === "It is in both majorities") {
      const { commits, view_change: change } = run.frame().counted;
      assert.deepEqual([diagnosis.primary, replicasIn(heading)[0]], [1, winner], text);
      assert.ok(commits.find((commit) => commit.op === write.op).from.includes(winner) && change.from.includes(winner), text);
    }
  }
  if (title === "It survived") {
    assert.ok(diagnosis.view > 0 && holders.includes(diagnosis.primary), text);
    const winner = /^R(\d) had/.exec(text)?.[1];
    if (winner) assert.equal(run.view_change(diagnosis.view).merge.winner, Number(winner), text);
    if (winner) assert.ok(holdersAtMerge(diagnosis.view, write).includes(Number(winner)), text);
  }
  return title;
}

/** Plays on, and checks what the answer implies. */
function checkFuture(run, title) {
  const { data, totals } = run.frame();
  if (title === "Not lost, but stalled") {
    // Acks that are in flight may still arrive.
    run.advance_ticks(30);
    const before = run.frame().totals.replies;
    run.advance_ticks(300);
    assert.equal(run.frame().totals.replies, before, "nothing commits without a quorum");
  }
  if (!["It survived", "It is safe so far", "It is lost"].includes(title)) return;
  run.plan([...["heal", ...each("restart"), ...each("resume")].map((act) => `${run.tick() + 1}.${act}`), `${run.tick() + 200}.read-back.c0`].join("_"));
  run.advance_ticks(900);
  const { texts } = run.frame().data.read;
  if (title !== "It is lost") assert.ok(texts?.includes(data.writes.at(-1).text) ?? totals.wipes + totals.disk_faults > 0, `the read returned ${texts}`);
  else assert.ok((texts?.length ?? 0) < data.writes.length, `the read returned ${texts}`);
}

for (const id of [OPENING_ID, "survive"]) sweep(`every answer of ${id} is true, whatever the reader does`, (context) => checkReaders(id, context));

function checkReaders(id, context) {
  const { link, questions } = storyOf(id);
  const seen = new Map();
  for (let reader = FIRST_READER; reader < FIRST_READER + READERS; reader += 1) {
    const random = randomOf(reader);
    const run = new glue.Playground(link);
    const acts = [];
    /** Replays the run to the tick before the view's merge, when no replica has fetched anything for it. */
    const holdersAtMerge = (view, write) => {
      const { tick } = run.events(0, 30_000).find((row) => row.group !== 0 && row.text.startsWith(`merged the logs for view ${view}:`));
      const replay = new glue.Playground(run.link());
      replay.advance_ticks(tick - 1);
      const holders = holdersOf(replay.frame().replicas, write);
      replay.free();
      return holders;
    };
    try {
      // The question is asked at tick 27.
      // Every eighth reader answers the question, and is looked at while the new primary fetches the write.
      const isPrompt = reader % 8 === 0;
      run.advance_ticks(isPrompt ? 27 : random(3) === 0 ? random(27) : 27 + random(40));
      let title = "";
      for (let moves = 1 + random(4); moves > 0; moves -= 1) {
        const order = randomOrder(random);
        const move = [...(acts.length === 0 ? ["end-story"] : []), ...(isPrompt && acts.length === 0 ? ["crash.0"] : MOVES[random(MOVES.length)](order))];
        run.plan(move.map((act) => `${run.tick() + 1}.${act}`).join("_"));
        acts.push(...move);
        for (const ticks of [1 + random(20), ...(isPrompt ? [12, 12] : []), random(120)]) {
          run.advance_ticks(ticks);
          title = checkAnswer(run, questions[0], acts, holdersAtMerge);
          seen.set(title, (seen.get(title) ?? 0) + 1);
        }
      }
      checkFuture(run, title);
    } catch (error) {
      throw new Error(`reader ${reader}, ${run.link()}: ${error.message}`, { cause: error });
    }
    run.free();
  }
  context.diagnostic([...seen].map(([title, count]) => `${title}: ${count}`).join("; "));
  const reachable = questions[0].outcomes.map(({ title }) => title).filter((title) => !IDLE_TITLES.includes(title));
  assert.deepEqual(new Set(seen.keys()), new Set(reachable.map(kindOf)));
}

test("a value gets a capital at the start of a paragraph, and is never searched for placeholders", () => {
  const spans = ["{op}", " is ", "{op}"].map((text) => ({ text, styles: [], url: null }));
  const outcomes = [{ title: "{write}", text: "Kept.\n{op} is {op}", formatted: [{ card: 1, spans }], marked: {} }];
  const values = Object.entries({ write: "“{op}”", op: "op 2" });
  const { title, text, formatted } = fillOutcome({ outcomes }, { index: 0, values });
  assert.deepEqual([title, text, formatted[0].spans.map((span) => span.text).join("")], ["“{op}”", "Kept.\nOp 2 is op 2", "Op 2 is op 2"]);
});

test("the view change tables of the story for Raft users show what its cards say", () => {
  const { link, stops, cards } = storyOf("raft");
  const run = new glue.Playground(link);
  run.set_card_stops(stops);
  const verdictAt = (title, view, op) => {
    while (run.cards_reached() <= cards.findIndex((card) => card.title.startsWith(title))) run.advance_ticks(1);
    const { ops, rows, merge, primary } = run.view_change(view);
    const column = ops.indexOf(op);
    return { primary, votes: rows.map(({ cells }) => cells[column]?.vote ?? null), nacks: merge.verdicts[column].nacks };
  };
  assert.deepEqual(run.frame().quorums, { replication: 2, view_change: 3, nack: 3 });
  assert.deepEqual(verdictAt("Difference 3", 1, 3), { primary: 1, votes: [null, "nack", "present", "nack"], nacks: 2 });
  assert.deepEqual(verdictAt("Difference 4", 2, 4), { primary: 2, votes: ["nack", "abstain", "nack", null], nacks: 2 });
  assert.deepEqual(verdictAt("Three nacks", 2, 4), { primary: 2, votes: ["nack", "abstain", "nack", "nack"], nacks: 3 });
  run.free();
});
