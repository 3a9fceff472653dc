/** An author's edited steps, when the run or the followed write changes. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultSteps } from "../../pure/figure/ranges.js";
import { proposedSentence } from "../../pure/figure/steps.js";
import { FigureDraft } from "../../state/editor/figure-draft.js";

const always = () => true;

/** @returns a draft of the cluster view, whose first step has a typed sentence */
async function editedDraft(app) {
  const draft = new FigureDraft(0);
  draft.edits.options.show = "cluster";
  await draft.record(app, always);
  draft.setSteps(draft.steps.with(0, { ...draft.steps[0], sentence: "Mine" }));
  return draft;
}

test("a proposed sentence goes once a later action makes it untrue, and a typed one stays", async () => {
  const link = "v=1&load=0&act=20.crash.1_20.crash.2_30.send.c0.milk";
  const draft = await editedDraft(await openPage(`${link}&at=40`));
  const [ticks, unanswered] = [draft.steps.map(({ tick }) => tick), draft.steps.at(-1).proposed];
  assert.equal(draft.recording.happened.request.is_answered, false);
  await draft.record(await openPage(`${link}_60.restart.1&at=70`), always);
  assert.equal(draft.recording.happened.request.is_answered, true);
  assert.notEqual(proposedSentence(draft.recording, draft.steps.at(-1)), unanswered);
  assert.deepEqual([draft.steps.map(({ tick }) => tick), draft.steps[0].sentence], [ticks, "Mine"]);
});

test("following another write proposes its steps beside the typed ones", async () => {
  const app = await openPage("v=1&load=0&act=100.send.c0.one_300.send.c0.two&at=400");
  const draft = await editedDraft(app);
  const [typed] = draft.steps;
  draft.follow(draft.recording.answer.subject === "write.0" ? "write.1" : "write.0");
  await draft.record(app, always);
  const proposed = draft.steps.filter(({ sentence }) => !sentence);
  assert.deepEqual(proposed, defaultSteps(draft.recording, "cluster"));
  assert.equal(draft.steps.find(({ sentence }) => sentence).tick, typed.tick);
});

/** @returns what Share makes of a run after What I see, and the words of its poster */
async function adopted(link, show, ticks) {
  const app = await openPage(link);
  const draft = await editedDraft(app);
  draft.adopt({ show, steps: ticks.map((tick) => ({ tick, sentence: "" })) });
  await draft.record(app, always);
  const made = await draft.make({}, app.copies.open);
  made.poster.options.set("width", "680");
  const { from, to, steps, hide } = Object.fromEntries(made.query);
  return { options: { from, to, steps, hide }, svg: await draft.poster(made, "") };
}

test("What I see keeps a tick or a range, hides nothing, and has all of it on its poster", async () => {
  const link = "v=1&load=0&act=60.send.c0.hi_300.crash.0&at=2900";
  const plain = { steps: undefined, hide: undefined };
  for (const tick of [0, 815]) {
    const { options } = await adopted(link, "cluster", [tick]);
    assert.deepEqual(options, { from: `${tick}`, to: `${tick}`, ...plain });
  }
  const messages = await adopted(link, "messages", [50, 2800]);
  assert.deepEqual(messages.options, { from: "50", to: "2800", ...plain });
  assert.match(messages.svg, /StartView/);
  const { svg } = await adopted(link, "executor", [100, 150]);
  for (const tick of [100, 150]) assert.match(svg, new RegExp(`>(tick )?${tick}<`));
});
