/** The URLs that Share offers, what they open, and what Undo offers for a run that came in a URL. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isLocal, parseFolder, parseSiteAddress } from "../../pure/share/address.js";
import { DEEPER, LESSONS, SLOWER_START } from "../../pure/story/course.js";
import { openPage, stories } from "../state/node-page.mjs";

globalThis.location = new URL("https://example.org/vsr/index.html");
const { puzzleUrl, shownPuzzle } = await import("../../browser/puzzle.js");
const { showRoute } = await import("../../browser/view-query.js");
const { shareUrl } = await import("../../browser/share-url.js");

const HOW = { isCalm: true, isGiven: true };

test("Share uses a preview page until the run is changed", async () => {
  const app = await openPage("v=1");
  for (const [run, page] of Object.entries({
    "story=a5&at=100": "story/a5.html",
    "challenge=failover": "challenge/failover.html",
    "story=a5&seed=8": "index.html",
    "story=a5&mutations=M01": "index.html",
    "story=a5&act=5.crash.2&at=10": "index.html",
    "challenge=failover&act=60.crash.0&at=70": "index.html",
    "seed=211": "index.html",
  })) {
    const isOpen = await app.commands.open(`v=1&${run}`, HOW);
    assert.deepEqual([isOpen, new URL(shareUrl(app)).pathname], [true, `/vsr/${page}`], run);
  }
});

test("in a story of the course, Share gives its start, whatever the reader has answered or done", async () => {
  const app = await openPage("v=1");
  const shared = () => puzzleUrl(shownPuzzle(app.store.state));
  const ids = [...LESSONS, ...SLOWER_START, ...DEEPER];
  for (const story of stories.filter(({ name }) => ids.includes(name))) {
    const start = `https://example.org/vsr/story/${story.name}.html#${story.link}`;
    const [{ answers, invites }] = story.cards;
    const asksAtOnce = answers.length > 0 || invites.length > 1 || story.questions[0]?.card === 1;
    assert.ok(!asksAtOnce, `the link preview of ${story.name} shows its second card, which would be an answer`);
    await app.commands.open(story.link, HOW);
    const [alternative] = story.alternatives ?? [];
    if (alternative) await app.audience.decide(alternative.card, alternative.answer);
    else await app.commands.open(`${story.link}&act=5.crash.2&at=10`, HOW);
    assert.match(app.now.link(), /act=/);
    app.audience.resume();
    assert.equal(shared(), start);
    if (!story.broken) continue;
    await app.audience.breakIt();
    assert.equal(shared(), start);
  }
  app.audience.openInFreePlay();
  assert.equal(shownPuzzle(app.store.state), null, "free play shares its run");
  await app.commands.open("v=1&story=a5", HOW);
  assert.equal(shownPuzzle(app.store.state), null, "a story outside the course is no puzzle");
});

test("in the finale, Share gives the review's seed without the guess, the edits or the last run", async (t) => {
  const app = await openPage("challenge=failover&act=60.crash.0&at=70");
  globalThis.history = { state: null };
  t.after(() => delete globalThis.history);
  showRoute(app, new URLSearchParams({ rule: "all", review: "7", guess: "commit", expr: "acks > 1" }), true);
  assert.match(shareUrl(app), /guess=commit&expr=acks/);
  assert.equal(puzzleUrl(shownPuzzle(app.store.state)), "https://example.org/vsr/index.html?rule=all&review=7");
});

test("a link to a place inside a tick is verified there", async () => {
  const sender = await openPage("v=1&seed=7&load=0.2&delay-min=2&delay-mean=2&heartbeat=6&at=204");
  const links = new Set([sender.now.link()]);
  for (let step = 0; step < 3; step += 1) {
    await sender.commands.stepEvent();
    links.add(sender.now.link());
  }
  assert.equal(links.size, 4);
  const link = sender.now.link();
  assert.match(link, /at=\d+\.\d+/);
  const recipient = await openPage(link);
  assert.deepEqual([recipient.store.state.run.proof?.is, recipient.now.link()], ["verified", link]);
});

test("Undo names the last action of a URL with its time, and returns to the tick before it", async () => {
  const { commands, now } = await openPage("v=1&act=100.crash.2_250.cut.0-1&at=300");
  assert.equal(commands.undoable?.words, "partition R0 from R1 at 2.50 s");
  await commands.undo();
  const keys = new URLSearchParams(now.link());
  assert.deepEqual([keys.get("act"), Number.parseInt(keys.get("at"), 10)], ["100.crash.2", 249]);
});

test("local and public addresses are told apart, however they are typed", () => {
  for (const name of ["localhost:8080", "127.0.0.1", "[::1]:81", "0.0.0.0", "192.168.1.4", "172.20.0.1", "10.1.1.1", "laptop", "mac.local", "a.localhost"])
    assert.ok(isLocal(`http://${name}/`), name);
  for (const name of ["example.org", "10.example.org", "172.32.0.1", "[2001:db8::1]", "local.example.org"]) assert.ok(!isLocal(`http://${name}/`), name);
  for (const text of [
    "example.org/vsr",
    " <HTTPS://Example.org/vsr/> ",
    "https://example.org/vsr/index.html#v=1",
    "https://me:secret@example.org/vsr/story/a1.html?x",
  ])
    assert.equal(parseSiteAddress(text), "https://example.org/vsr/", text);
  for (const text of ["/vsr", "/vsr/embed.js", "/.//vsr/"]) assert.equal(parseSiteAddress(text), "/vsr/", text);
  for (const text of ["", "//example.org", "/a b", "./vsr", "javascript:alert(1)", "ftp://example.org", "https:/example.org", "a b"])
    assert.equal(parseSiteAddress(text), null, text);
});

test("a folder of the author's site is a path from its root or a URL, and never a relative path", () => {
  assert.deepEqual(["/posters", " /blog/vsr/embed.js", "cdn.example.org/img"].map(parseFolder), ["/posters/", "/blog/vsr/", "https://cdn.example.org/img/"]);
  for (const text of ["", "vsr", "images/", "./images/", "../vsr/", "my posters"]) assert.equal(parseFolder(text), null, text);
});
