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
const hasSameHash = ({ picture }) => [/hash (\w+)\..* again: .*same hash \1/.test(picture)];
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
  "what-to-report": {
    "“sage” reaches only one backup": ({ of, words, flies }) => [of("commit_min") === "2 2 2", words(3) === "sage - sage", flies("PrepareOk", /2>0/)],
    "1. Vote": ({ flies, of }) => [flies("StartViewChange", /2>1/), of("view") === "- 0 1"],
    "2. Report: what do you send?": ({ of, first }) => [of("commit_max") === "- 2 2", !first("DoViewChange")],
    "3. Start": ({ flies, of, words }) => [flies("StartView", /1>2/), of("head") === "- 3 3", words(3) === "sage - sage"],
    "C0 reads both writes": ({ frame, repairs }) => [frame.data.read.texts.join() === "mint,sage", repairs(1).includes(3)],
  },
  "restart-lesson": {
    "R2 crashes, and falls behind": ({ of }) => [/^[23] [23] -$/.test(of("commit_min"))],
    "R2 restarts. What next?": ({ replicas: [, , it], first }) => [it.status === "recovering", it.head === 1, it.view === 0, !first("RequestStartView")],
    "It asks for the view": ({ flies }) => [/2>0/, /2>1/].map((it) => flies("RequestStartView", it)),
    "The primary answers": ({ flies }) => [flies("StartView", /0>2/)],
    "Repair fills the gap": ({ flies, replicas }) => [flies("RepairPrepare", /0>2/), replicas[2].status === "normal"],
    "Read the disk, ask, repair": ({ drawn, of }) => [drawn === "RequestStartView StartView RequestPrepares RepairPrepare", /^(\d) \1 \1$/.test(of("head"))],
  },
  "your-seed": {
    "Pick a number": noClaim,
    "The simulator takes over": noClaim,
    "Your seed made this run": ({ picture, frame }) => [picture.startsWith(`Seed ${frame.seed}:`), picture.includes(frame.hash.slice(0, 8))],
    "The same seed, the same run": hasSameHash,
    "Another seed, another run": ({ picture, frame }) => [picture.includes("same hash") === (`${frame.seed}` === "2")],
    "Your seed broke no invariant": ({ frame }) => [frame.violations.length === 0],
  },
  "fuzz-it": {
    "This cluster looks healthy": ({ isDisabled, of }) => [isDisabled("M06"), of("head") === "2 2 2"],
    "Would a rerun differ?": ({ of, frame }) => [of("commit_min") === "- 2 2", frame.violations.length === 0],
    "The same seed, the same run": hasSameHash,
    "How many runs will fail?": ({ frame }) => [frame.violations.length === 0],
    "Fuzz: try seed after seed": noClaim,
    "Shrink: keep only what matters": noClaim,
    "The same seeds, with the fix": ({ frame }) => [frame.mutations.every(({ on }) => !on)],
  },
  "rolling-bug": {
    "R0 is killed, and restarts": ({ of }) => [of("commit_min") === "0 6 6", of("head") === "4 6 6"],
    "R0 never catches up. Why?": ({ of, repairs }) => [of("head") === "6 6 6", loops(repairs(0))],
    "R0 fetches the same four ops forever": ({ of, repairs }) => [of("commit_min") === "0 6 6", loops(repairs(0))],
    "R1 restarts into the same loop": ({ of, repairs }) => [of("commit_min") === "0 0 8", loops(repairs(1))],
    "C0 reads, and gets nothing": ({ replicas }) => [replicas[0].commit_min === 0, replicas[0].log_view === 3],
    // Both wrong answers would start above R0's gap.
    "Where should repair start?": ({ replicas: [r0, , r2], words }) => [r2.held === 8, r0.held === 4, r0.commit_max === 8, words(8).startsWith("yuzu")],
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
