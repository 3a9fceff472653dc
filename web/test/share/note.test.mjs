/** The sender's note: its encoding, and the run that it stays with. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { cleanNote, noteIn, withNote } from "../../pure/share/note.js";
import { queryForm } from "../../pure/share/url-forms.js";

const RUN = "v=1&seed=7&act=20.crash.0&at=40";
const urlWith = (note, run = RUN) => withNote(`https://vsr.test/?view=messages#${run}`, note);
const paste = (app, text) => app.commands.open(text, { isCalm: true, isGiven: true });

test("a note in any language survives a URL, which has no character that Markdown or a chat reads", async () => {
  const app = await openPage(RUN);
  const marked = 'Why (not) *this*, _that_ or ~~`x`~~? It\'s "odd" -- see [a](b)!';
  for (const note of [marked, "50% & a+b = #1.", "主节点崩溃了 👩‍👩‍👧 🇺🇦", "چرا R0 می‌میرد؟"]) {
    const url = urlWith(note);
    assert.match(url, /^https:\/\/vsr\.test\/\?view=messages#v=1&seed=7&act=20\.crash\.0&at=40&note=[A-Za-z\d%]+$/);
    assert.equal(noteIn(new URL(queryForm(url)).search), note);
    await paste(app, `See [the run](${url.replaceAll("&", "&amp;")}).`);
    assert.equal(app.store.state.senderNote, note);
    assert.equal(withNote(url, ""), `https://vsr.test/?view=messages#${RUN}`);
  }
});

test("a note is one line of text, however it was encoded", () => {
  assert.equal(cleanNote(" a\r\nb\tc\x1b[2J\x9b\x07\u202ed\u2067\ud800 "), "a b c[2Jd\ufffd");
  assert.equal(noteIn("?note=a+b%2Bc"), "a b+c");
  assert.equal(noteIn("?note=100%+%zz%E4%B8"), "100% %zz\ufffd");
});

test("a note changes no hash, even if it quotes another run", async () => {
  const note = "Compare #v=1&seed=9&at=5&text=x, #challenge=failover and workload-fuzz --seed 3";
  const plain = await openPage(RUN);
  assert.equal(plain.store.state.senderNote, "");
  for (const url of [urlWith(note), queryForm(urlWith(note))]) {
    const noted = await openPage(url);
    assert.equal(noted.store.state.senderNote, note);
    assert.equal(noted.now.link(), plain.now.link());
  }
});

test("a note holds while the sender's actions are shown, and only then", async () => {
  const app = await openPage(urlWith("Look"));
  const note = () => app.store.state.senderNote;
  await app.commands.seek({ tick: 10, step: 0 });
  await app.commands.seek({ tick: 90, step: 0 });
  assert.equal(note(), "Look");
  await app.commands.act("crash.1");
  assert.equal(note(), "");
  await app.commands.undo();
  assert.equal(note(), "Look");
  await paste(app, urlWith("Other", "v=1&seed=nonsense"));
  assert.equal(note(), "Look", "bad input changes nothing");
  await app.commands.send("rerun", ({ runs }) => runs.start({ seed: 8 }, { isPaused: true }));
  assert.equal(note(), "");
  await paste(app, urlWith("Again"));
  assert.equal(note(), "Again");
  await paste(app, RUN);
  assert.equal(note(), "");
});

test("a note of over 280 characters is refused, and its run opens", async () => {
  const app = await openPage(urlWith("🙂".repeat(280)));
  assert.equal(app.store.state.senderNote, "🙂".repeat(280));
  assert.equal(app.store.state.notices.refusedNote, null);
  await paste(app, urlWith("x".repeat(281), "v=1&seed=8&at=30"));
  const { senderNote, notices, run } = app.store.state;
  assert.deepEqual([senderNote, notices.refusedNote, run.shown.tick], ["", "x".repeat(281), 30]);
});
