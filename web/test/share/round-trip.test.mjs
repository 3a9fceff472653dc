/**
 * Every URL and file that the page writes opens again, with the same actions, hash and text, also at the size limits.
 * `VSR_RUNS=500` tries that many cases from a fresh seed, and `VSR_SEED` and `VSR_PATH` replay a failure.
 */

import { openPage } from "../state/node-page.mjs";
import { openTab } from "../orderings/tab.mjs";
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { actForHost } from "../../browser/embed/act.js";
import { textOfFile } from "../../browser/given.js";
import { shareUrl } from "../../browser/share-url.js";
import { openFiles } from "../../panels/editor/files.js";
import { sendAction } from "../../pure/data.js";
import { actsOf, runOf, tickOf } from "../../pure/link.js";
import { withNote } from "../../pure/share/note.js";
import { STORY_BYTES_MAX } from "../../pure/story/url.js";
import { currentEpoch } from "../../state/editor/epoch.js";
import { EditorSession } from "../../state/editor/session.js";
import { addSpares } from "../../state/resize.js";
import { branchOf } from "../../state/store.js";
import { sized, sweep, test } from "../soak.mjs";

const { VSR_SEED, VSR_PATH, VSR_RUNS } = process.env;
const LINK_BYTES_MAX = 16 * 1024;
/** The longest run that can still be followed by any `at`, `epoch` and `hash`. */
const RUN_BYTES_MAX = LINK_BYTES_MAX - 64;
const SETTINGS = "v=1&seed=1&load=0.05";

openTab("");

/** @param {number} bytes @returns {string} a link of exactly that length, whose actions are over by tick 10 */
function linkOfLength(bytes) {
  const start = `${SETTINGS}&act=1.heal`;
  const [count, rest] = [Math.floor((bytes - start.length) / 7), (bytes - start.length) % 7];
  return start + "_1.heal".repeat(count - rest) + "_10.heal".repeat(rest);
}

/** @returns {Promise<string>} a valid story of exactly that size, which hardly compresses */
async function storyOfSize({ bytes, seed }) {
  const start = "# Long ü\n\nSettings: `seed=1&load=0.05`\n\n## A\n\n    5.crash.2\n\nIt is down.\n\n<!-- ";
  const end = " -->\n";
  const numRuns = bytes - Buffer.byteLength(start + end);
  const codes = await fc.sample(fc.noBias(fc.integer({ min: 63, max: 126 })), { numRuns, seed });
  const text = start + codes.map((code) => String.fromCharCode(code)).join("") + end;
  assert.equal(Buffer.byteLength(text), bytes);
  return text;
}

async function openAt(source, tick) {
  const app = await openPage(source);
  assert.equal(app.store.state.notices.broken?.text, undefined);
  await app.commands.seek({ tick, step: 0 });
  return app;
}

const shownOf = ({ store: { state } }) => ({
  acts: branchOf(state).acts,
  shown: state.run.shown,
  hash: state.run.frame.hash,
  story: branchOf(state).telling?.words,
});

async function assertReopens(app, note = "") {
  const url = withNote(shareUrl(app), note);
  const file = await textOfFile(new File([`${url}\n`], "run.txt"), app.store);
  for (const text of [app.now.link(), file]) {
    const opened = await openPage(text);
    assert.equal(opened.store.state.notices.broken?.text, undefined);
    assert.deepEqual(shownOf(opened), shownOf(app));
    assert.equal(opened.store.state.run.proof.is, "verified");
    if (text === file) assert.equal(opened.store.state.senderNote, note);
  }
}

const warningsOf = ({ store }) => store.state.notices.shown.map(({ text }) => text).join("\n");
const edit = (work) => (app) => app.commands.send("edit", work);
const nextTick = ({ state }) => state.run.shown.tick + 1;

/** Each adds 11 bytes to the link at tick 20, and returns the refusal that it does not show itself. */
const WAYS_TO_ACT = {
  "a tool": ({ commands }) => commands.act("crash.0"),
  "a named action": ({ commands }) => commands.actAs("pause", "pause.0"),
  "a whole tick": ({ commands }) => commands.actAndFinishTick("crash.0"),
  "an inserted action": edit(async ({ store, actions }) => {
    await actions.insert(`${nextTick(store)}.luck.12`, "reseed");
  }),
  "a continuation": edit(async ({ store, actions }) => {
    const { id, acts } = branchOf(store.state);
    const { shown } = store.state.run;
    const more = [...acts, `${nextTick(store)}.crash.1`].sort((a, b) => tickOf(a) - tickOf(b));
    await actions.continueWith({ parent: id, at: shown, acts: more, name: "search" }, shown);
  }),
  "an embed's host": edit((controls) => actForHost(controls, "crash.0")),
  "an embed's timed script": edit((controls) => actForHost(controls, "a9.crash.0")),
};

for (const [name, act] of Object.entries(WAYS_TO_ACT)) {
  test(`${name} fills the URL to its last byte, and is refused one byte later`, async () => {
    const fitting = await openAt(linkOfLength(RUN_BYTES_MAX - 11), 20);
    await act(fitting);
    assert.equal(runOf(fitting.now.link()).length, RUN_BYTES_MAX);

    const full = await openAt(linkOfLength(RUN_BYTES_MAX - 10), 20);
    const before = [full.now.link(), full.store.state.run.branches, full.commands.undoable];
    const refusal = (await act(full)) || warningsOf(full);
    assert.equal(refusal, "Action rejected: the run's URL is full (16 KiB). Undo an action, or start a new run.");
    assert.deepEqual([full.now.link(), full.store.state.run.branches, full.commands.undoable], before);
  });
}

test("a stored URL with no room for its position replays whole, and its new URL opens", async () => {
  const stored = linkOfLength(LINK_BYTES_MAX);
  const app = await openAt(stored, 20);
  await app.commands.seek({ tick: 5, step: 0 });
  await app.commands.seek({ tick: 30, step: 0 });
  assert.deepEqual(actsOf(app.now.link()), actsOf(stored));
  await assertReopens(app);
});

const tick = fc.integer({ min: 1, max: 60 });
const ACTIONS = ["heal", "restart.0", "cut.0-12", "set.loss.200000", "load.500000", "mutate.M01", "profile.heavy"];
const input = fc.oneof(
  fc.record({ way: fc.constantFrom(...Object.keys(WAYS_TO_ACT)) }),
  fc.record({ action: fc.constantFrom(...ACTIONS) }),
  fc.record({ action: fc.string({ unit: "grapheme", minLength: 1, maxLength: 4 }).map((text) => sendAction(0, text)) }),
  fc.record({ tick }),
  fc.record({ command: fc.constantFrom("undo", "redo", "stepEvent") }),
  fc.record({ spares: fc.constant(1) }),
);

function send(app, { way, action, tick, command, spares }) {
  if (way) return WAYS_TO_ACT[way](app);
  if (action) return app.commands.act(action);
  if (tick) return app.commands.seek({ tick, step: 0 });
  if (command) return app.commands[command]();
  return app.commands.send("rerun", (controls) => addSpares(controls, spares));
}

const nearLimit = (bytes) => fc.integer({ min: 0, max: 120 }).map((less) => bytes - less);
const story = fc.record({ bytes: fc.oneof(nearLimit(STORY_BYTES_MAX), fc.constant(200)), seed: fc.nat() });
const start = fc.oneof(
  { arbitrary: fc.record({ link: fc.constantFrom(SETTINGS, "v=1&seed=7&faults=chaos", "v=1&story=a3") }), weight: 1 },
  { arbitrary: fc.record({ bytes: nearLimit(LINK_BYTES_MAX) }), weight: 3 },
  { arbitrary: fc.record({ story }), weight: 1 },
);

function check(t, property, short, full) {
  const seed = Number(VSR_SEED ?? (VSR_RUNS ? Date.now() % 2 ** 31 : 1));
  t.diagnostic(`seed ${seed}`);
  const numRuns = Number(VSR_RUNS ?? sized(short, full));
  return fc.assert(property, { numRuns, seed, path: VSR_PATH, includeErrorInReport: true });
}

sweep("the address, Share's URL and the run file open the run that is shown", async (t) => {
  const note = fc.constantFrom("", "Why 100% loss? #v=1&seed=2", "日本語");
  const inputs = fc.array(input, { minLength: 3, maxLength: 10 });
  let refused = 0;
  const property = fc.asyncProperty(start, inputs, note, async (from, inputs, note) => {
    const source = from.story ? await storyOfSize(from.story) : (from.link ?? linkOfLength(from.bytes));
    const app = await openAt(source, 20);
    for (const each of inputs) {
      await send(app, each);
      if (warningsOf(app).includes("URL is full")) refused += 1;
    }
    await assertReopens(app, note);
  });
  await check(t, property, 12, 200);
  t.diagnostic(`${refused} inputs at a full URL`);
  if (!VSR_PATH) assert.ok(refused > 0, "no run reached the limit");
});

/** @returns {Promise<string>} the file that the editor's Download saves */
async function download(app, text) {
  const session = new EditorSession(app, () => {});
  session.draft = { id: "1", text, savedAt: 0, epoch: await currentEpoch() };
  return session.fileText();
}

/** @returns {Promise<string | undefined>} the draft that the editor makes of a file */
async function draftFrom(app, file) {
  let draft;
  const create = (text) => {
    draft = text;
  };
  await openFiles([new File([file], "story.md")], { create }, app);
  return draft;
}

const withoutEpoch = (text) => text?.replace(/&epoch=\d+|\n*<!-- epoch=\d+ -->/, "").trimEnd();

sweep("a story's file opens in the editor and plays in the page", async (t) => {
  const app = await openPage(SETTINGS);
  const assertOpens = async (size) => {
    const text = await storyOfSize(size);
    const file = await download(app, text);
    assert.equal(withoutEpoch(file), withoutEpoch(text));
    assert.equal(await draftFrom(app, file), file);
    assert.equal(shownOf(await openAt(file, 20)).story, file);
  };
  await assertOpens({ bytes: STORY_BYTES_MAX, seed: 1 });
  await check(t, fc.asyncProperty(story, assertOpens), 3, 30);
});

test("the file of a draft that is no valid story opens as that draft", async () => {
  const app = await openPage(SETTINGS);
  for (const text of ["", "Notes on #v=1&seed=2", "\x01\x02\x03", "# Huge\n".repeat(50_000)]) {
    assert.equal(withoutEpoch(await draftFrom(app, await download(app, text))), text.trimEnd(), text.slice(0, 20));
  }
});
