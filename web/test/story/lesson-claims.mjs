/** What each card of the lessons with controls claims about its run, by its title, and what its picture must show. */

import assert from "node:assert/strict";
import { KINDS } from "../../pure/message-kinds.js";

function factsOf(sim, picture) {
  const frame = sim.frame();
  const { replicas } = frame;
  const packets = sim.packets(frame.groups).filter(({ group }) => group !== "meta");
  const { arrows } = sim.sequence(0, frame.tick, true);
  const each = (read) => replicas.map(read).join(" ");
  return {
    frame,
    replicas,
    arrows,
    picture,
    of: (key) => each((replica) => (replica.up ? replica[key] : "-")),
    isDisabled: (rule) => frame.mutations.some(({ id, on }) => on && id === rule),
    words: (op) => each(({ log }) => log.find((entry) => entry.op === op)?.label?.text ?? "-"),
    lastOpViews: each(({ log }) => log.at(-1)?.view),
    flies: (name, link) => packets.some(({ kind, from, to }) => KINDS[kind] === name && link.test(`${from}>${to}`)),
    drawn: picture?.match(/\w+(?= at )/g)?.join(" "),
    first: (name) => arrows.find(({ kind }) => kind === name),
    repairs: (id) => arrows.filter(({ kind, to }) => kind === "RepairPrepare" && to === `${id}`).map(({ op }) => op),
  };
}

const loops = (ops) => ops.length >= 12 && Math.max(...ops) === 4;
/** For definitions, and for the fuzzer's cards, which the browser tests check. */
const noClaim = () => [];

const CLAIMS = {
  "one-write": {
    "Every replica has the same log": ({ of, words }) => [of("commit_min") === "2 2 2", words(2) === "fig fig fig"],
    "Request: C0 asks the primary": ({ flies }) => [flies("Request", /c0>0/)],
    "Prepare: R0 copies it to the backups": ({ flies, words }) => [flies("Prepare", /0>1/) && flies("Prepare", /0>2/), words(3) === "pear - -"],
    "PrepareOk: “it is on my disk”": ({ flies, of }) => [flies("PrepareOk", />0/), of("commit_max") === "2 2 2"],
    "Reply: “pear” is committed": ({ flies, of }) => [flies("Reply", /0>c0/), of("commit_max") === "3 2 2"],
    "Commit: the backups find out": ({ arrows, of }) => [
      arrows.some(({ kind, op, ended }) => kind === "Commit" && op === 3 && ended === null),
      of("commit_max") === "3 2 2",
    ],
    "“pear” is committed everywhere": ({ of }) => [of("commit_min") === "3 3 3"],
    "A write takes four trips": ({ drawn }) => [drawn === "Request Prepare PrepareOk Reply Commit"],
  },
  "view-change-lesson": {
    "The view decides the primary": ({ of }) => [of("view") === "0 0 0", of("commit_min") === "2 2 2"],
    "The rings are timers": ({ of, first }) => [of("view") === "- 0 0", !first("StartViewChange")],
    "1. StartViewChange: vote": ({ flies, of }) => [flies("StartViewChange", /2>1|1>2/), of("view") === "- 0 0"],
    "2. DoViewChange: report": ({ flies, of }) => [flies("DoViewChange", /2>1/), of("view") === "- 1 1"],
    "3. StartView: start": ({ flies, of }) => [flies("StartView", /1>2/), of("log_view") === "- 1 0"],
    "A log has a view of its own": ({ of, replicas }) => [of("log_view") === "- 1 1", replicas[0].log_view === 0],
    "An op keeps the view that wrote it": ({ lastOpViews }) => [lastOpViews === "0 0 0"],
    "The first op of view 1": ({ lastOpViews, words }) => [lastOpViews === "0 1 1", words(3) === "- plum plum"],
    "Vote, report, start": ({ drawn, first }) => [
      drawn === "StartViewChange DoViewChange StartView",
      first("StartView").sent - first("StartViewChange").sent < 40,
    ],
  },
  "restart-lesson": {
    "Every replica has op 1 on disk": ({ of }) => [of("head") === "1 1 1", of("writes_pending") === "0 0 0"],
    "R2 falls behind": ({ of }) => [/^[23] [23] -$/.test(of("commit_min"))],
    "1. Read the disk": ({ replicas: [, , it] }) => [it.status === "recovering", it.head === 1, it.view === 0],
    "2. RequestStartView: ask for the view": ({ flies }) => [/2>0/, /2>1/].map((it) => flies("RequestStartView", it)),
    "StartView: the primary answers": ({ flies }) => [flies("StartView", /0>2/)],
    "3. RequestPrepares: catch up": ({ flies, replicas }) => [flies("RequestPrepares", /2>0/), replicas[2].status === "normal"],
    "RepairPrepare: R0 sends the missing ops": ({ flies }) => [flies("RepairPrepare", /0>2/)],
    "R2 has caught up": ({ of }) => [/^(\d) \1 \1$/.test(of("commit_min")), of("head") === of("commit_min")],
    "Read the disk, ask, catch up": ({ drawn }) => [drawn === "RequestStartView StartView RequestPrepares RepairPrepare"],
  },
  "your-seed": {
    "Pick a number": noClaim,
    "The simulator takes over": noClaim,
    "Your seed made this run": ({ picture, frame }) => [picture.startsWith(`Seed ${frame.seed}:`), picture.includes(frame.hash.slice(0, 8))],
    "The same seed, the same run": ({ picture }) => [/hash (\w+)\..* again: .*same hash \1/.test(picture)],
    "Another seed, another run": ({ picture, frame }) => [picture.includes("same hash") === (`${frame.seed}` === "2")],
    "Your seed broke no invariant": ({ frame }) => [frame.violations.length === 0],
  },
  "fuzz-it": {
    "This cluster looks healthy": ({ isDisabled, of }) => [isDisabled("M06"), of("head") === "2 2 2"],
    "The test passes": ({ of, frame }) => [of("commit_min") === "- 2 2", frame.violations.length === 0],
    "Fuzz: try seed after seed": noClaim,
    "Shrink: keep only what matters": noClaim,
    "The shrunk run, step by step": noClaim,
    "The same seeds, with the fix": ({ frame }) => [frame.mutations.every(({ on }) => !on)],
  },
  "rolling-bug": {
    "Restart one replica at a time": ({ of }) => [of("commit_min") === "4 4 4"],
    "R0 misses two writes": ({ of }) => [of("commit_min") === "- 6 6"],
    "R0 restarts with nothing executed": ({ of }) => [of("commit_min") === "0 6 6", of("head") === "4 6 6"],
    "R0 fetches the same four ops forever": ({ of, repairs }) => [of("commit_min") === "0 6 6", loops(repairs(0))],
    "Writes still commit": ({ of }) => [of("commit_min") === "0 - 8"],
    "R1 restarts into the same loop": ({ of, repairs }) => [of("commit_min") === "0 0 8", loops(repairs(1))],
    "No running replica has executed an op": ({ of }) => [of("commit_min") === "0 0 -"],
    "C0 reads, and gets nothing": ({ replicas }) => [replicas[0].commit_min === 0, replicas[0].log_view === 3],
    "How do you end the loop?": ({ replicas: [r0, , r2] }) => [r2.held === 8, r2.log_view === 3, r0.status !== "normal"],
    "R0 and R1 catch up": ({ of }) => [of("commit_min") === "8 8 8"],
    "C0 reads all seven writes": ({ replicas }) => [replicas[0].commit_min === 8],
  },
};

export const LESSON_IDS = Object.keys(CLAIMS);

/** Fails on a false card, and on one that no claim covers. `picture` is the text of what replaces the cluster. */
export function checkCard(id, title, sim, picture) {
  const claims = CLAIMS[id][title];
  assert.ok(claims, `unchecked: ${title}`);
  const index = claims(factsOf(sim, picture)).findIndex((holds) => !holds);
  assert.equal(index, -1, `claim ${index + 1} of “${title}” is false in ${sim.link()}`);
}
