/** The runs on which sequences start, and the inputs that a visitor has in each. */

import { makeParts, named } from "../state/node-page.mjs";
import "./scheduler.mjs";
import { enterFragment, openTab } from "./tab.mjs";
import { Address } from "../../browser/address.js";
import { Lesson } from "../../state/challenge/lesson.js";
import { EditorSession } from "../../state/editor/session.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { addSpares, restartWith } from "../../state/resize.js";
import { keepBranches } from "../../state/run/stored-branches.js";

const at = (tick) => ({ tick, step: 0 });
const paste = (text) => (page) => page.commands.open(text, { isCalm: true, isGiven: true });

/** Goes on from the shown position. */
const step = (send) => ({ send, isMove: true });
/** Goes to a position, which makes the moves before it pointless. */
const goTo = (send) => ({ send, isMove: true, supersedesMoves: true });
/** Is never left out. */
const edit = (send) => ({ send });
/** An edit that opens a variant of the shown run, and so cancels the download of an earlier open. */
const rerun = (send) => ({ send, opensVariant: true });
/** Of several in a row from the same control, only the last must count. */
const drag = (control, send) => ({ ...rerun(send), control });
/** Takes effect when the check of the text ends. */
const inEditor = (control, send) => ({ send, control, isInEditor: true });
const open = (send) => ({ send, isOpen: true, supersedesMoves: true });
/** An open that shows an error. It cancels the download of an earlier one, and nothing else. */
const rejected = (send) => ({ send, isOpen: true });

function dragThrough(drag, ticks) {
  for (const tick of ticks) drag?.move(tick);
  return drag;
}

const COMMON = {
  "seek far": goTo(({ commands }) => commands.seek(at(900))),
  "seek to 50": goTo(({ commands }) => commands.seek(at(50))),
  "return to live": goTo(({ commands }) => commands.returnToLive()),
  "step one event": step(({ commands }) => commands.stepEvent()),
  "step back": step(({ commands }) => commands.stepEventBack()),
  "step one tick": step(({ commands }) => commands.stepTicks(1)),
  "play or pause": step(({ commands }) => commands.togglePlay()),
  "crash R1": edit(({ commands }) => commands.act("crash.1")),
  "refused action": edit(({ commands }) => commands.act("crash.8")),
  heal: edit(({ tools }) => tools.heal()),
  undo: edit(({ commands }) => commands.undo()),
  redo: edit(({ commands }) => commands.redo()),
  "paste a URL": open(paste("v=1&seed=2&load=0&at=400")),
  "paste a bad URL": rejected(paste("v=1&replicas=99")),
};

const NAVIGATION = {
  "paste an old URL": open(paste("v=1&seed=4&load=0&epoch=3&at=20")),
  "enter a URL": open(() => enterFragment("v=1&seed=3&load=0&act=30.crash.0&at=300")),
  "enter another URL": open(() => enterFragment("v=1&seed=5&load=0&at=20")),
};

const CARDS = {
  next: edit(({ audience }) => audience.goOn()),
  back: step(({ audience }) => audience.back()),
  "skip ahead to a card": step(({ audience }) => audience.skip()),
  "card 1": goTo(({ audience }) => audience.showCard(1)),
  "card 4": goTo(({ audience }) => audience.showCard(4)),
  replay: goTo(({ audience }) => audience.again()),
  "close the story": edit(({ audience }) => audience.dismiss()),
  "open a story": open(({ audience }) => audience.open(named("one-write"))),
};

const story = (tick, text) => `# Draft\n\nSettings: \`seed=1&load=0\`\n\n## A\n\n    ${tick}.crash.2\n\n${text}\n\n## B\n\n    400.restart.2\n\nIt is back.\n`;
const LINE_OF = { firstCard: 6, secondCard: 12 };
const DECISION = named("late-prepare").alternatives[0];

export const SCENES = {
  "free play": {
    link: "v=1&seed=1&load=0&act=101.crash.2&at=200",
    setUp: (page) => editorOf(page).prepare(),
    inputs: {
      ...COMMON,
      ...NAVIGATION,
      "insert an action": edit(({ commands }) => commands.send("edit", ({ actions }) => actions.insert("150.luck.1", "reseed"))),
      "drag a new fault": edit((page) => dragThrough(editorOf(page).add("cut.0-12", 60), [80, 90])?.release()),
      "first branch": { ...goTo(({ commands }) => commands.switchBranch(1)), isSwitch: true },
      "new seed": rerun(({ commands }) => commands.send("rerun", (controls) => restartWith(controls, { seed: 7 }))),
      "add a spare": rerun(({ commands }) => commands.send("rerun", (controls) => addSpares(controls, 1))),
    },
  },
  "edited fault": {
    link: "v=1&seed=1&load=0&act=101.crash.2_150.restart.2&at=200",
    setUp: (page) => editorOf(page).open("101.crash.2"),
    inputs: {
      ...COMMON,
      "type a start": edit((page) => editorOf(page).set("move", 40)),
      "type a length": edit((page) => editorOf(page).set("length", 70)),
      "drag the end": edit((page) => dragThrough(editorOf(page).drag("end"), [160, 190])?.release()),
      "cancel a drag": edit((page) => dragThrough(editorOf(page).drag("move"), [20, 30])?.cancel()),
      "repeat the fault": edit((page) => void editorOf(page).repeat({ times: 2, every: 300, inTurn: true })),
      "remove the fault": edit((page) => editorOf(page).remove()),
    },
  },
  reloaded: {
    link: "v=1&seed=1&load=0&act=51.crash.0&at=60",
    /** Leaves a story as branch 1, and two versions of the run as branches 2 and 3. */
    async beforeReload({ commands }) {
      await commands.open("v=1&seed=1&load=0&act=101.crash.2&at=200", { isCalm: true, isGiven: true });
      await commands.seek(at(50));
      await commands.actAndFinishTick("crash.0");
    },
    inputs: {
      ...COMMON,
      ...NAVIGATION,
      "stored story": { ...goTo(({ commands }) => commands.switchBranch(1)), isSwitch: true },
      "stored branch": { ...goTo(({ commands }) => commands.switchBranch(2)), isSwitch: true },
    },
  },
  "shared run": {
    link: "v=1&seed=1&load=0&act=101.crash.2_300.restart.2&at=50",
    async setUp(page) {
      page.steps = (await page.whatHappened.current()).steps;
      page.sharedLink = page.store.state.whatHappened.sharedLink;
    },
    inputs: {
      ...COMMON,
      ...NAVIGATION,
      "press a step": goTo(({ commands, steps }) => commands.seek(at(steps.at(-1).tick))),
      watch: goTo(({ commands, steps, sharedLink }) => commands.watch(steps, sharedLink)),
    },
  },
  lesson: {
    link: named("view-change-lesson").link,
    inputs: {
      ...COMMON,
      ...NAVIGATION,
      ...CARDS,
      "slider to 3 s": drag("slider", ({ audience }) => audience.replayWith(2, { "heartbeat-wait": "300" })),
      "slider to 2 s": drag("slider", ({ audience }) => audience.replayWith(2, { "heartbeat-wait": "200" })),
    },
  },
  decision: {
    link: named("late-prepare").link,
    setUp: ({ audience }) => audience.showCard(DECISION.card),
    inputs: {
      ...COMMON,
      ...CARDS,
      answer: rerun(({ audience }) => audience.decide(DECISION.card, DECISION.answer)),
      "ask again": rerun(({ audience }) => audience.decide(DECISION.card, null)),
    },
  },
  challenge: {
    link: "challenge=fix-commit",
    inputs: {
      ...COMMON,
      "skip ahead": edit((page) => new Lesson(page).skip()),
      "undo the move": rerun((page) => new Lesson(page).undo()),
      "start over": rerun((page) => new Lesson(page).startOver()),
    },
  },
  editor: {
    link: "v=1&seed=1&load=0&at=10",
    setUp(page) {
      page.store.route.openEditor({ kind: "new" });
      page.editor = new EditorSession(page, () => {});
      return page.editor.create(story(100, "It is down."));
    },
    inputs: {
      ...COMMON,
      next: CARDS.next,
      back: CARDS.back,
      "type a caption": inEditor("text", ({ editor }) => editor.edit(story(100, "R2 is down."))),
      "type an action": inEditor("text", ({ editor }) => editor.edit(story(200, "It is down."))),
      "type an error": inEditor("text", ({ editor }) => editor.edit(story("x", "It is down."))),
      "cursor to card 1": inEditor("cursor", ({ editor }) => editor.moveTo(LINE_OF.firstCard)),
      "cursor to card 2": inEditor("cursor", ({ editor }) => editor.moveTo(LINE_OF.secondCard)),
    },
  },
};

/** @returns {Promise<object>} the `app` of a new tab, once the scene's run is shown */
export async function loadScene({ link, beforeReload }) {
  const items = new Map();
  const storage = { getItem: (key) => items.get(key), setItem: (key, value) => items.set(key, value) };
  if (beforeReload) {
    const { app } = makeParts();
    openTab("");
    const stop = keepBranches(app, () => storage, "test");
    await app.commands.open(named("one-write").link, { isCalm: true });
    await beforeReload(app);
    stop();
  }
  return loadPage(link, storage);
}

/** Loads the page at a URL, as `app.js` does. */
function loadPage(link, storage) {
  openTab(link);
  const { app } = makeParts();
  keepBranches(app, () => storage, "test");
  app.places.follow();
  return new Promise((resolve) => new Address(app).follow(() => resolve(app)));
}
