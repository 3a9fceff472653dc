/** What the rows of Settings do to a run, and the poll on which the Tasks level opens. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { actsOf, valueIn } from "../../pure/link.js";
import { rowsOf } from "../../pure/settings/rows.js";
import { openPage } from "../state/node-page.mjs";

const { PollStepper } = await import("../../state/analysis/poll-stepper.js");
const { Edits } = await import("../../state/settings/edits.js");
const { linkShown } = await import("../../state/store.js");

const linkOf = (app) => linkShown(app.store.state);
const rowsIn = (app) => rowsOf({ frame: app.store.state.run.frame, settings: app.now.catalog().settings });

/** Types a value into the row with this label, and applies it. */
async function enter(app, label, text) {
  const edits = new Edits(app, () => {});
  edits.rows = rowsIn(app);
  const row = edits.rows.find((each) => each.label === label);
  edits.type(row, text);
  await (row.isLive ? edits.apply(row) : edits.start());
  assert.deepEqual([...edits.errors], []);
}

test("each disk fault rate is set by an action", async () => {
  const app = await openPage("v=1&seed=7&load=0&at=204");
  for (const [label, key] of Object.entries({
    "Torn writes": "tear",
    Corruption: "rot",
    "Misdirected writes": "misdirect",
    "Ignored fsync": "lie",
    "Slow disk": "slow",
    "Full disk": "disk-full",
    "Failed fsync": "sync-fail",
    "Failed read": "read-fail",
  })) {
    await enter(app, label, "2%");
    assert.equal(actsOf(linkOf(app)).at(-1), `205.set.${key}.20000`);
  }
});

test("a new run keeps the chosen request mix, which can then change again", async () => {
  const app = await openPage("v=1&seed=7&partitions=2&at=204");
  await enter(app, "Request mix", "metadata");
  await enter(app, "Seed", "8");
  const started = linkOf(app);
  assert.deepEqual([valueIn(started, "seed"), valueIn(started, "plane")], ["8", "metadata"]);
  assert.equal(app.store.state.run.shown.tick, 0);
  await app.commands.stepTicks(300);
  await enter(app, "Request mix", "mixed");
  assert.deepEqual(actsOf(linkOf(app)), ["301.set.plane.mixed"]);
});

test("the rows of a swarm run have the partitions and shards that it drew", async () => {
  const run = "v=1&seed=7&faults=swarm&plane=metadata";
  const { Playground } = await engine("controls");
  const { groups, shards } = new Playground(run).frame();
  const rows = rowsIn(await openPage(`${run}&at=2000`));
  const shown = (label) => rows.find((row) => row.label === label).value;
  assert.deepEqual([shown("Topic partitions"), shown("Shards")], [`${groups.length - 1}`, `${shards.count}`]);
});

test("Tasks opens on the poll behind a decision or a message, and otherwise on the nearest poll", async () => {
  const failover = "v=1&seed=4&act=200.crash.0_900.restart.0&at=730";
  const openTasks = async (link, target) => {
    const app = await openPage(link);
    app.store.selection.select(target);
    const listener = () => {};
    const stepper = PollStepper.join(app, listener);
    await stepper.open(null);
    const { traced, entry } = stepper.selected;
    stepper.leave(listener);
    const { poll, target: card } = app.store.state.selection;
    const polls = traced.entries.filter((each) => each.poll).length;
    return { title: `Tick ${traced.tick}, poll ${entry.poll.number} of ${polls}`, replica: poll.replica, card: card.kind };
  };
  const decision = await openTasks(failover, { kind: "replicas", ids: [1], event: 290 });
  assert.deepEqual(decision, { title: "Tick 710, poll 2 of 3", replica: 1, card: "poll" });
  const message = await openTasks(failover, { kind: "packet", key: "1to2.6" });
  assert.deepEqual(message, { title: "Tick 710, poll 1 of 3", replica: 2, card: "poll" });
  const nearest = await openTasks("v=1&load=0&at=140", { kind: "none" });
  assert.match(nearest.title, /^Tick 1[01]\d, poll 1 of/);
});
