/** The story editor's session: generated stories, errors and warnings, and epochs. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { sendAction } from "../../pure/data.js";
import { sentencesOf, withoutFullStop } from "../../pure/editor/generated.js";
import { valueIn } from "../../pure/link.js";
import { marksAt } from "../../pure/story/card-marks.js";
import { playbackSetting } from "../../pure/story/playback.js";
import { violatedProperties } from "../../pure/violations.js";
import { Engine } from "../../sim/engine.js";
import { nextSlice } from "../../sim/replay.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { sized, sweep, test } from "../soak.mjs";
import { WAITING_STORY } from "./sample-stories.mjs";
import { Visitor } from "./visitor.mjs";

const { EditorSession, drafts } = await import("../../state/editor/session.js");
const { branchOf } = await import("../../state/store.js");

const CARD = "## One\n\n    50.crash.0\n";
const QUICK = "load=0.2&retry=30&delay-min=2&delay-mean=2&heartbeat=6&heartbeat-wait=18&view-change-wait=60";

const engine = await Engine.make();
const read = (path) => readFile(new URL(path, import.meta.url), "utf8");

/** Node's own localStorage needs a file. */
const storage = Object.create({
  getItem: (key) => storage[key] ?? null,
  setItem: (key, value) => Object.assign(storage, { [key]: value }),
  removeItem: (key) => delete storage[key],
});
Object.defineProperty(globalThis, "localStorage", { value: storage });

/** An editor beside a run. Its preview is off, so the run stays. */
class Author {
  static async open(link = "v=1&at=1") {
    const author = new Author();
    author.visitor = await Visitor.open(link);
    author.session = new EditorSession(author.visitor.app, () => {});
    return author;
  }

  /** @returns {Promise<string[]>} the problems of the open draft, once it has been checked */
  async problems() {
    assert.ok(this.session.draft, this.session.warning);
    while (!this.session.isChecked) await nextSlice();
    const describe = ({ line, isWarning, message }) => `${line}${isWarning ? ", warning" : ""}: ${message}`;
    return this.session.problems.map(describe);
  }

  async write(markdown) {
    await this.session.create(markdown);
    return this.problems();
  }

  /** Make a story from this run, or Add my actions. @returns {Promise<string>} its Markdown */
  async makeStory() {
    await this.session.start({ kind: "run", branch: branchOf(this.visitor.state) });
    assert.deepEqual([await this.problems(), this.session.warning], [[], ""]);
    return this.session.draft.text;
  }

  /** @returns {Promise<string>} the text after Update captions */
  async updateCaptions() {
    const markdown = this.session.withFreshCaptions();
    assert.deepEqual(await this.write(markdown), []);
    return markdown;
  }
}

sweep("a generated story reproduces its run", async () => {
  const outcome = (link, ticks) => {
    const sim = engine.start(link);
    sim.advanceTicks(ticks);
    const { schedule_hash, replicas, clients, violations } = sim.frame();
    return { schedule_hash, replicas, clients, violations: violatedProperties(violations).map(({ first }) => first) };
  };
  const message = "<b>*a*</b> [x](heal) `_` &amp; 😀 #";
  const many = Array.from({ length: 300 }, (_, index) => `${index * 3 + 1}.${index % 2 ? "heal" : "cut.0-12"}`);
  for (const [keys, caption] of [
    ["seed=3&faults=swarm&at=900", /swarm/],
    [`act=${many.join("_")}&at=1000`, / 898\.heal/],
    ["faults=heavy&mutations=M01&act=100.cut.0-12_110.send.c0.hello_120.restart.1&at=1500", /\(M01\)/],
    ["story=a3&act=90.end-story_90.crash.1&at=200.1", /- \[x\] R1.*90\.crash\.1/s],
    ["clients=2&do=0.warm.3_a5.crash.0&act=20.cut.2-01_90.pick.1.2&at=400", /20\.cut\.2-01/],
    [`load=0&act=50.${sendAction(0, message)}&at=100`, /50\.send/],
  ].slice(sized(-3, 0))) {
    const tick = Number(/at=(\d+)/.exec(keys)[1]);
    const author = await Author.open(`v=1&${keys}`);
    assert.match(await author.makeStory(), caption);
    assert.ok(author.session.playable.story.cards.length <= 24, keys);
    assert.deepEqual(outcome(author.session.playable.story.link, tick), outcome(`v=1&${keys}`, tick), keys);
  }
});

test("a story ends where its cards can wait no longer, and says so", async () => {
  for (const [actions, end] of [
    ["", "1000.00"],
    ["&act=300.crash.0", "1003.00"],
  ]) {
    const author = await Author.open(`v=1&replicas=1&load=0${actions}&at=100500`);
    await author.session.start({ kind: "run", branch: branchOf(author.visitor.state) });
    assert.deepEqual(await author.problems(), []);
    assert.match(author.session.warning, new RegExp(`first ${end} s of 1005.00 s, because a card can wait`));
  }
  const late = await Author.open("v=1&replicas=1&load=0&act=100200.crash.0&at=100500");
  assert.match(await late.makeStory(), /100200\.crash\.0/);
});

/** @returns {string[]} a card's title and sentences */
const statementsOf = ({ title, text }) => [title, ...sentencesOf(text).map(withoutFullStop)];
const TWO_WRITES = "v=1&seed=2&clients=2&act=150.send.c0.eggs_300.cut.0c0-12c1_340.send.c0.milk_1500.heal";

function hashAt(link, ticks) {
  const sim = engine.start(link);
  sim.advanceTicks(ticks);
  return sim.frame().hash;
}

test("a story has each of the engine's sentences once it has happened, and its run has the same hash", async () => {
  for (const [link, end] of [
    [TWO_WRITES, 2000],
    ["v=1&load=0&mutations=M01&act=100.cut.0c0-12_110.send.c0.hello_900.heal", 1000],
    ["v=1&replicas=4&members=012&act=100.send.c0.hi_200.members.013", 500],
    ["v=1&seed=1", 50],
  ]) {
    const author = await Author.open(`${link}&at=${end}`);
    const markdown = await author.makeStory();
    const { story, ticks } = author.session.playable;
    const { headline, steps } = await whatHappenedIn(link, end);
    assert.equal(story.title, headline);
    for (const { text, until, kind } of steps.flatMap((step) => step.sentences)) {
      const step = steps.find(({ tick }) => tick >= until);
      const start = text.split(" ").slice(0, 4).join(" ").replace(/\.$/, "");
      const isThere = (card, index) => {
        const isOnTime = ticks[index + 1] >= until && ticks[index + 1] <= step.tick + 1;
        return isOnTime && `${card.title}. ${card.text}`.includes(start);
      };
      assert.ok(story.cards.some(isThere), `${kind}: ${text}\n${markdown}`);
    }
    assert.equal(hashAt(story.link, end), hashAt(link, end), link);
    assert.doesNotMatch(markdown, /null|undefined|NaN|view \d{5}/);
    assert.equal(/expect-violation-I4/.test(markdown), link.includes("M01"));
  }
});

test("every typed write is followed to its reply, even past the run's end, and the picture follows it", async () => {
  const author = await Author.open(`${TWO_WRITES}&at=1501`);
  await author.makeStory();
  const { story } = author.session.playable;
  for (const [id, word] of ["eggs", "milk"].entries()) {
    const { steps, request } = await whatHappenedIn(TWO_WRITES, 2000, { question: `write.${id}` });
    const reply = steps.flatMap((step) => step.sentences).find(({ kind, tick }) => kind === "reply" && tick === request.until);
    const wanted = withoutFullStop(sentencesOf(reply.text)[0]);
    const cards = story.cards.flatMap((card, index) => (statementsOf(card).includes(wanted) ? index + 1 : []));
    assert.equal(cards.length, 1, wanted);
    assert.equal(marksAt(story, cards[0]).writes[0], word);
  }
});

test("the cards of a write show its topic partition, even if that is deleted later", async () => {
  const author = await Author.open("v=1&load=0&act=20.create.c0_200.send.c0.milk.g1_400.delete.c0&at=900");
  await author.makeStory();
  const { story } = author.session.playable;
  const card = story.cards.findIndex((_, index) => marksAt(story, index + 1).ops.length > 0) + 1;
  assert.equal(playbackSetting(story, "group", card), "g1");
});

test("a typed write stays text in a story, whatever it looks like", async () => {
  for (const message of ["<b>*a*</b> [x](heal) `_` #", "Hi. Wait: reader. Goal: x", "a” b. “c <!-- d", "a b c d e f g h i j k l m n o p q r s t u v w x y z"]) {
    const author = await Author.open(`v=1&load=0&act=50.${sendAction(0, message)}&at=100`);
    await author.makeStory();
    const { title, cards, challenge_fields, formatted = [] } = author.session.playable.story;
    assert.equal(title, (await whatHappenedIn(author.visitor.link, 100)).headline);
    assert.ok(
      cards.some((card) => `${card.title} ${card.text}`.includes(message.slice(0, 15))),
      message,
    );
    assert.deepEqual([cards.flatMap((card) => card.invites), formatted, Boolean(challenge_fields)], [[], [], false]);
  }
});

test("an edit of the script makes generated captions stale, and updating keeps what the author wrote", async () => {
  const author = await Author.open("v=1&seed=1&act=200.crash.2&at=1200");
  const ofBackup = await author.makeStory();
  const ofPrimary = await (await Author.open("v=1&seed=1&act=200.crash.0&at=1200")).makeStory();
  const statements = async (markdown) => {
    assert.deepEqual(await author.write(markdown), []);
    const { story } = author.session.playable;
    return [story.title, ...story.cards.flatMap(statementsOf)];
  };
  for (const [before, edit, after] of [
    [ofBackup, ["crash.2", "crash.0"], ofPrimary],
    [ofPrimary, ["crash.0", "crash.2"], ofBackup],
  ]) {
    const warnings = await author.write(before.replace(...edit));
    assert.ok(warnings.length > 1 && warnings.every((warning) => /warning: stale caption/.test(warning)), `${warnings}`);
    assert.deepEqual(await statements(await author.updateCaptions()), await statements(after));
  }

  const { steps } = await whatHappenedIn("v=1&seed=1&act=200.crash.0", 1200);
  const start = steps.flatMap((step) => step.sentences).find(({ kind }) => kind === "view-start");
  const wait = `Wait: tick ${start.until}`;
  assert.equal((await author.write(ofPrimary.replace(wait, `Wait: tick ${start.until - 2}`))).length, 1, "a card that comes too early");
  const title = withoutFullStop(sentencesOf(start.text)[0]);
  const mine = ofPrimary.replace(`## ${title}`, "## R1 is in charge").replace(wait, `${wait}\n\nMy own sentence.`);
  const warnings = await author.write(mine.replace("crash.0", "crash.2"));
  assert.doesNotMatch(warnings.join("\n"), /in charge|My own/);
  assert.match(await author.updateCaptions(), /## R1 is in charge\n\nWait: tick \d+\n\nMy own sentence\./);

  assert.match((await author.write(ofBackup.replace("seed=1", "seed=1&replicas=5")))[0], /^1, warning: stale caption/);
  assert.match(await author.updateCaptions(), /^5 replicas/m);
});

test("stories that ab60278 generated have no false warnings, until an edit makes their captions untrue", async () => {
  const stories = JSON.parse(await read("../../e2e/data/generated-stories-ab60278.json"));
  const author = await Author.open();
  // That version marked every quotation of a caption as a write, also the name of a disabled rule.
  const needless = (await author.write(stories.rule)).map((warning) => warning.split(": ")[1]);
  assert.deepEqual(needless, Array(2).fill("the marked write commit only with a quorum is never sent"));
  stories.rule = stories.rule.replaceAll("“commit only with a quorum”, ", "");
  for (const markdown of Object.values(stories)) assert.deepEqual(await author.write(markdown), []);
  const withWaits = (markdown) => markdown.replace(/ {4}(\d+)\.expect-.*/g, "Wait: tick $1");
  for (const [name, from, to, ...expected] of [
    ["crashrestart", /\.(crash|restart)\.0/g, ".$1.2", "View change: R1 takes over", "Crash R0", "Restart R0", "R0 rejoins"],
    ["partition", "send.c0.eggs", "send.c0.ham", "C0 sends “eggs”", "“eggs” is acknowledged", "C0 read “eggs”, “tea”, “milk”."],
    ["rule", "&mutations=M01", "", "An acknowledged write is lost", "“hello” is acknowledged", "Invariant I0 is violated"],
    ["members", "200.members.013", "200.heal", "View change: R0 takes over"],
  ]) {
    const warnings = await author.write(withWaits(stories[name]).replace(from, to));
    const stale = warnings.map((warning) => warning.split("this run: ")[1]);
    for (const statement of expected) assert.ok(stale.includes(statement), `${statement} in ${stale}`);
    await author.updateCaptions();
  }
});

test("errors and warnings name their line", async () => {
  const author = await Author.open();
  const withScript = (script) => `# Mine\n\n## One\n\n    ${script}\n`;
  const badButtons = WAITING_STORY.replace("(crash.0)", "(crash.2)").replace("(crash.0_", "(restart.0_");
  const harmless = (await read("../../../engine/stories/two-logs.md")).replace("6 ticks before", "before");
  for (const [markdown, ...problems] of [
    [withScript("heal\n    crsh.0"), /^6: .*crash/m],
    [withScript("restart.0\n    heal"), /^5: .*already running/m],
    [withScript("never-r0-down\n    crash.0\n    a9.heal"), /^5: .*violating/m],
    [withScript("heal\n    expect-view-3.20"), /^6: .*timed out/m],
    [`# Long\n\n${CARD}\n${"word ".repeat(31)}\n`, /^3, warning: a card of 31 words/m],
    ["# Task\n\nGoal: `new-view`\n\nBudget: 1 action\n\nTols: partition\n", /^7: .*misspelled/m],
    [badButtons, /\[Crash one\]: no outcome holds within 2000 ticks/, /\[Crash two\]: Action rejected/],
    [harmless, /this wrong answer has violated no invariant/],
  ]) {
    const found = (await author.write(markdown)).join("\n");
    for (const problem of problems) assert.match(found, problem);
  }
});

test("adding an action keeps the header, and captions are flagged once they are stale", async () => {
  const author = await Author.open(`v=1&seed=7&${QUICK}&act=30.crash.0_31.send.c0.hello&at=200`);
  const header = ["# My *failover*", "Why R1 takes over. <!-- check this -->", "Tags: mine, failover", "Source: [A paper](https://example.org/paper)\n\n"].join(
    "\n\n",
  );
  const generated = await author.makeStory();
  const mine = generated.replace(/^.*?(?=Settings)/s, header).replace(/^Marks:/m, "My own sentence.\n\n$&");
  const addAction = async (markdown) => {
    const other = await Author.open(markdown);
    const { visitor } = other;
    await visitor.after(visitor.audience.showCard(visitor.caption.told.count));
    await visitor.after(visitor.commands.act("send.c0.again"));
    return other.makeStory();
  };
  const extended = await addAction(mine);
  assert.ok(extended.startsWith(mine.slice(0, mine.indexOf("## "))), extended);
  assert.match(extended, /31\.send.*My own sentence.*\d+\.send/s);
  assert.match(
    await addAction(`${mine}\n---\n\nLevel: advanced\n`),
    /^# My \*failover\*\n\nWhy R1.*Level: advanced.*Tags: mine, failover.*example.org\/paper.*30\.crash\.0/s,
  );

  const reseeded = await author.write(mine.replace("seed=7", "seed=8").replace("load=0.2", "load=0.05"));
  assert.match(reseeded.join("\n"), /^\d+, warning: stale caption, which does not match this run/m);
  assert.match(await author.updateCaptions(), /My own sentence\./);

  assert.equal((await author.write("# R0 crashes\n\n## Crash R0\n\n    100.crash.2\n\nMine. R0 is down.\n")).length, 2);
  assert.match(await author.updateCaptions(), /^# (?!R0 crashes).*\n## R2 [^\n]*\n\n {4}100\.crash\.2\n\nMine\./s);

  const marked = await author.write("# T\n\n## Crash R0\n\n    100.crash.2\n\nR0 is down.\n\nMarks: R0\n");
  assert.match(marked[0], /stale caption/);
  assert.match(await author.updateCaptions(), /^Marks: R2\b/m);
});

test("a download states its epoch, in the form that its settings have", async () => {
  const author = await Author.open();
  for (const form of [
    "# T\n\n«Settings: `epoch=N`\n\n»",
    "# T\n\nThe leader epoch: 7 and settings matter.\n\nSettings: `seed=2&load=0.5«&epoch=N»`\n\n",
    "# T\n\nSettings: seed=2«&epoch=N», load=0 (quiet)\n\n",
    "# T\n\nSettings:\n\n«- epoch: N\n»- seed: 2\n\n",
    "---\ntitle: T\nsettings:\n«  epoch: N\n»  seed: 2\n---\n\n",
    '+++\ntitle = "T"\n[settings]\n«epoch = N\n»seed = 2\n+++\n\n',
    "«\n<!-- epoch=N -->\n»",
  ]) {
    const whole = form.startsWith("«") ? `No title yet\n${form}` : form + CARD;
    await author.write(whole.replace(/«.*»/s, ""));
    assert.equal(await author.session.fileText(), whole.replace(/«(.*)N(.*)»/s, `$1${engine.epoch}$2`));
  }
});

test("a challenge of an earlier epoch has no errors", async () => {
  const author = await Author.open();
  assert.deepEqual(await author.write("# Old task\n\nSettings: `epoch=2`\n\nGoal: `new-view`\n\nTools: crash\n"), []);
  assert.equal(valueIn(author.session.playable.story.link, "epoch"), String(engine.epoch));
});

test("drafts stored by 74866c6 open whole, as epoch 3", async () => {
  // All of localStorage, captured after editing four stories on that release's site.
  const stored = JSON.parse(await read("../../e2e/data/local-storage-74866c6.json"));
  Object.assign(storage, stored);
  const author = await Author.open();
  const { session } = author;
  assert.equal(Object.keys(stored).length, 4);
  for (const [key, value] of Object.entries(stored)) {
    const markdown = JSON.parse(value).text;
    session.open(drafts.list().find(({ id }) => key === `vsr-draft:${id}`));
    await author.problems();
    assert.deepEqual([session.draft.text, session.otherEpoch.draft], [markdown, 3]);
    const parts = (await session.fileText()).split(/&epoch=3|Settings: `epoch=3`\n\n/);
    assert.deepEqual([parts.length, parts.join("")], [2, markdown]);
    session.edit(`${markdown}!`);
    const saved = JSON.parse(storage[key]);
    assert.deepEqual([saved.text, saved.epoch], [`${markdown}!`, 3]);
  }
  session.open(null);
});
