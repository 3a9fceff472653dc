/** One short visit in Firefox and one in WebKit, whose compilers differ from Chromium's. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { BUILT_EPOCHS, epochTest, test } from "../../test/soak.mjs";
import { serve } from "../../tools/server.mjs";
import { replayer } from "../person.mjs";
import { FIREFOX, WEBKIT } from "./launchers.mjs";
import { Visitor } from "./visitor.mjs";

const site = await serve();
after(() => site.close());

const ARROW_LEFT = "\uE012";
const HEADING = "h1, h2, h3";
const replica = (id, state = "") => new RegExp(`^Replica ${id}, ${state}`);

async function readTheOpening(visitor) {
  await visitor.open(site.url);
  await visitor.sees(/^Crash R0: is “hi” lost/, HEADING);
}

async function makeFaultsAndRewind(visitor) {
  await visitor.open(`${site.url}#v=1&seed=7&replicas=5&at=2000`);
  const start = await visitor.restsAt(2000);
  await visitor.press("Crash", replica(0, "primary"));
  await visitor.press("Partition", replica(0), replica(1), "Apply partition");
  await visitor.sees(replica(1, ".*no quorum"));
  await visitor.press("Clog", replica(2), replica(3));
  await visitor.until(() => document.querySelector("vsr-app").link.includes(".clog."));
  const end = await visitor.restsAt(2001, 3000);
  assert.match(end.link, /crash\.0_\d+\.cut\.01-234_\d+\.clog\.2to3/);
  // A press on a mark would only open its card.
  await visitor.click(await visitor.sees("10 s", "[role=slider] text"));
  const rewound = await visitor.restsAt(1, 1999);
  const replay = await replayer();
  for (const { hash, link } of [start, end, rewound]) assert.equal(hash, replay(link), link);
  assert.equal(rewound.checkpoints[0], 0, "the page found its checkpoints damaged, and dropped them");
}

async function pauseAfterAClick(visitor) {
  await visitor.open(`${site.url}#v=1&seed=7&at=200`);
  await visitor.restsAt(200);
  await visitor.press("Send");
  for (const button of ["Pause", "Play"]) {
    await visitor.type(" ");
    await visitor.sees(button);
  }
  const { link } = await visitor.restsAt(201, 100_000);
  assert.equal(link.match(/\.send\./g).length, 1, link);
}

async function findABug(visitor) {
  await visitor.open(`${site.url}?bug=early-reply&first=1`);
  await visitor.sees(/^\d+ of [\d ]+ clusters? lost an acknowledged write/, HEADING);
  await visitor.sees(/Shrunk: \d+ faults? (is|are) enough/, "p");
}

async function watchAFigure(visitor) {
  // In a taller window the article's search loads too, which can starve this figure for minutes on two cores.
  await visitor.resize(520);
  await visitor.open(`${site.url}simulation.html#await`);
  await visitor.sees(/^R0 crashes. Both its tasks are dropped/, `p, ${HEADING}`);
  await visitor.sees(/was awaiting fsync/, "text");
}

for (const browser of [FIREFOX, WEBKIT]) {
  test(`${browser.name}: the opening, a crash, a partition, a clog, a rewind, Space, a search and a figure`, { skip: browser.skip }, async (t) => {
    const visitor = await Visitor.start(browser, t);
    await readTheOpening(visitor);
    await makeFaultsAndRewind(visitor);
    await pauseAfterAClick(visitor);
    await findABug(visitor);
    await watchAFigure(visitor);
  });
}

// Epoch 1 does not compress its checkpoints.
const epochs = BUILT_EPOCHS.filter((epoch) => epoch > 1);
epochTest(epochs, "an earlier epoch rewinds to the same hash in Firefox", async (t) => {
  if (FIREFOX.skip) return t.skip(FIREFOX.skip);
  const visitor = await Visitor.start(FIREFOX, t);
  for (const epoch of epochs) {
    const page = `${site.url}v/${epoch}/#`;
    await visitor.open(`${page}v=1&seed=7&faults=light&at=2000`);
    const start = await visitor.restsAt(2000);
    await visitor.type(ARROW_LEFT);
    await visitor.until((link) => document.querySelector("vsr-app").link !== link, start.link);
    const { tick, hash, link } = await visitor.restsAt(1, 2000);
    await visitor.open(page + link);
    const replayed = await visitor.restsAt(tick);
    assert.equal(hash, replayed.hash, `epoch ${epoch}`);
  }
});
