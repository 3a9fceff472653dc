/** What each sentence of `split-it` and `clog-it` claims, in terms of a frame and the event log. */

import assert from "node:assert/strict";

const ALL = [0, 1, 2];
const BACKUPS = [1, 2];

/** Instructions, questions and definitions. */
const NO_CLAIM = new RegExp(
  [
    "^(Press|Now press|Write|Keep experimenting|To write on|Give each|Cut off|Clog the link)",
    "^(A partition splits|A clog holds|Moving to the next view)",
    "\\?$",
  ].join("|"),
);

/** @returns {[RegExp, (...groups: string[]) => unknown][]} */
function claimsOf({ replicas, links, data, diagnosis, active_faults: faults }, events) {
  const link = (from, to) => links.find((each) => each.from === `${from}` && each.to === `${to}`);
  const isOpen = (from, to) => [link(from, to), link(to, from)].every(({ cut, clogged }) => !cut && !clogged);
  const isCut = (from, others) => others.every((to) => link(from, to).cut && link(to, from).cut);
  const isClogged = (to) => link(0, to).clogged && link(to, 0).clogged;
  const write = (word) => data.writes.findLast(({ text }) => text === word);
  const isAcked = (word) => write(word).state === "acknowledged";
  const isPending = (word) => write(word).state === "pending";
  const entry = (id, word) => replicas[id].log.find(({ label }) => label?.text === word);
  const holders = (word) => ALL.filter((id) => entry(id, word)).join("");
  const leads = (id, view) => replicas[id].up && replicas[id].primary && replicas[id].view === Number(view);
  const follows = (id, view) => replicas[id].status === "normal" && !replicas[id].primary && replicas[id].view === view;
  const did = (id, pattern) => events.some(({ replica, text }) => replica === id && pattern.test(text));
  const hasTruncated = (word) => did(0, /^truncated op \d+ from view 0/) && entry(0, word)?.view !== 0;
  const isRetried = (word) => write(word).attempts > 1;
  const lost = data.writes.filter(({ state }) => state === "lost");
  const logs = replicas.map(({ log }) => log.map(({ checksum }) => checksum).join());
  return [
    [/^You lost a write/, () => lost.length > 0],
    [/^“(\w+)” was acknowledged as op (\d+)/, (word, op) => lost.some((it) => it.text === word && `${it.op}` === op)],
    [/^The cluster has stalled|^Nothing can commit/, () => diagnosis.phase === "no-quorum"],
    [/^No primary is serving/, () => diagnosis.quorum.length === 0],
    [/^No fault is left/, () => faults.length === 0 && replicas.every(({ up }) => up)],
    [/^R(\d) has a majority/, (id) => replicas[id].primary && diagnosis.quorum.length >= 2],
    [/^It is primary of view (\d+), despite/, (view) => leads(view % 3, view) && faults.length > 0],
    [/^R(\d) is primary of view (\d+)/, leads],
    [/^R0 is still in view 0|^R0 still acts as primary/, () => leads(0, 0)],
    [/^C(\d) writes “(\w+)”/, (id, word) => isPending(word) && write(word).client === Number(id)],
    [/all three logs agree/i, () => new Set(logs).size === 1],
    [/^The partition is gone/, () => links.every(({ from, to }) => isOpen(from, to))],
    [/^R0 is cut off from|^They hear nothing|no copy gets through/, () => isCut(0, BACKUPS)],
    [/^No message crosses/, () => isCut(0, [1, 2, "c1"])],
    [/C0 can still reach R0|^It can reach only R0/, () => isOpen("c0", 0) && isCut("c0", BACKUPS)],
    [/^It is on the side with two/, () => isCut("c1", [0]) && isOpen("c1", 1) && isOpen("c1", 2)],
    [/^R0 cannot commit|^R0 stored it|^One of three/, () => holders("pear") === "0" && isPending("pear")],
    [/^R1 and R2 move on/, () => replicas[1].view > 0 && BACKUPS.every((id) => did(id, /^voted to leave/))],
    [/^Now there are two primaries|replaced the primary/, () => leads(0, 0) && leads(1, 1)],
    [/they started view 1|are now in view 1/, () => leads(1, 1) && follows(2, 1)],
    [/^Only the majority|^R1 and R2 both stored/, () => isAcked("plum") && holders("plum") === "12"],
    [/R0 holds “pear” instead/, () => entry(0, "pear").op === write("plum").op],
    [/^R0 truncates “pear”|drops the op/, () => hasTruncated("pear")],
    [/^R0 (?:joins|has joined) view 1|^R0 is now a backup/, () => follows(0, 1)],
    [/^C0 never got a reply|^C0 is still waiting|has no reply yet|^With no reply/, () => isPending("pear")],
    [/^C0 retries “pear”/, () => isRetried("pear")],
    [/^This time it reached/, () => leads(1, 1) && entry(1, "pear").view === 1],
    [/^This time it commits/, () => isAcked("pear")],
    [/^Both writes are committed/, () => ["pear", "plum"].every((word) => isAcked(word) && holders(word) === "012")],
    [/^C0's retry made “pear” op (\d+)/, (op) => isRetried("pear") && entry(0, "pear").op === Number(op)],
    [/lost nothing|did no harm/, () => lost.length === 0],
    [/^R1 cannot hear R0|^Anything sent on this link/, () => isClogged(1)],
    [/^R0 can still reach R2/, () => isOpen(0, 2)],
    [/^One clog stops nothing/, () => isClogged(1) && isOpen(0, 2) && leads(0, 0)],
    [/so “pear” is committed/, () => isAcked("pear") && entry(0, "pear") && entry(2, "pear")],
    [/^Both links are|neither backup can|cannot pass|^No heartbeat gets|^Two clogs/, () => BACKUPS.every(isClogged)],
    [/R0 is running/, () => replicas[0].up],
    [/^“plum” is stuck on R0|no backup has it/, () => holders("plum") === "0" && isPending("plum")],
    [/^The backups start a view/, () => BACKUPS.every((id) => replicas[id].status === "view-change")],
    [/^R1 is taking over/, () => replicas[1].view === 1],
    [/messages are still queued/, () => BACKUPS.every((id) => link(0, id).waiting > 0)],
    [/messages are refused|^They come/, () => BACKUPS.every((id) => did(id, /^ignored R0's Prepare: view 0 is older/))],
    [/^Neither stores “plum”/, () => !BACKUPS.some((id) => entry(id, "plum"))],
    [/^It truncated its own “plum”|R0 truncates it/, () => hasTruncated("plum")],
    [/retry committed “plum” in view 1/, () => isRetried("plum") && isAcked("plum") && entry(1, "plum").view === 1],
  ];
}

/** Fails on a false sentence, and on one that no claim covers. */
export function checkSentences({ title, text }, frame, events) {
  const claims = claimsOf(frame, events);
  for (const sentence of [title, ...text.split(/(?<=[.?]) /)]) {
    const made = claims.filter(([pattern]) => pattern.test(sentence));
    assert.ok(made.length > 0 || NO_CLAIM.test(sentence), `unchecked: ${sentence}`);
    for (const [pattern, isTrue] of made) assert.ok(isTrue(...pattern.exec(sentence).slice(1)), `false: ${sentence}`);
  }
}
