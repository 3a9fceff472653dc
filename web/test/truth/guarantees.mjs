/** Checks that no sentence asserts what a disabled rule or unsafe quorums have removed, and checks the events and the account. */

import { statusLine } from "../../pure/stage/status-line.js";
import { firstEvent, groupOf, holdFaults, isDisturbed, replan, watch } from "./future.mjs";

/** The rules that shrink a quorum, unless it is one replica already. */
const SMALL_QUORUMS = { M01: "replication", M02: "view_change" };
const EVENTS_CHECKED = 1500;
const NO_VIEW_TICKS = 3000;

const idsIn = (text) => (text.match(/(?<=R)\d/g) ?? []).map(Number);
const disabledRules = (frame) => frame.mutations.filter(({ on }) => on).map(({ id }) => id);
const hasUnsafeQuorums = ({ quorums, membership }) => quorums.replication + quorums.view_change <= membership.members.length;

/** Whether a disabled rule, unsafe quorums or a fault outside the model has removed a guarantee. */
export function isUnsafe(run) {
  const frame = run.frame();
  return disabledRules(frame).length > 0 || hasUnsafeQuorums(frame) || run.account().some(({ topic }) => topic === "unsafe");
}

export function checkGuarantees({ frame, split, labels, text }, run, copy, judge) {
  const line = statusLine(frame)?.text ?? "";
  if (line.includes("always overlap")) {
    judge("quorums that “always overlap” do", !hasUnsafeQuorums(frame) && !disabledRules(frame).some((id) => frame.quorums[SMALL_QUORUMS[id]] > 1));
  }
  const running = frame.replicas.filter(({ up }) => up).length;
  if (/has a quorum/.test(text)) judge("a quorum has its configured size", running >= frame.quorums.replication);
  for (const [index, { hasQuorum }] of labels.entries()) {
    if (!hasQuorum) continue;
    const size = [...split.sides[index], split.bridge].filter((node) => /^\d$/.test(node ?? "")).length;
    judge("a quorum has its configured size", size >= frame.quorums.replication || frame.outlooks.some((it) => it.running > size));
  }
  if (text.includes("no view can start")) {
    const ahead = copy();
    replan(ahead, holdFaults(frame));
    const isCutShort = watch(ahead, frame, { ticks: NO_VIEW_TICKS }, (later) => isDisturbed(frame, later));
    if (!isCutShort) judge("“no view can start” starts none", firstEvent(ahead, frame, /^started view/) === null);
  }
  checkCommits(run, frame, judge);
  checkAccount(run.account(), frame, judge);
}

/** A backup that a commit or an abdication names must have got an ack to the primary since that last changed its view. */
function checkCommits(run, frame, judge) {
  const rows = run.events(Math.max(0, frame.next_event - EVENTS_CHECKED), EVENTS_CHECKED).filter(({ group }) => group === groupOf(frame));
  const ackers = new Map();
  for (const { text, replica, kind, fate, from, to, op } of rows) {
    if (text.startsWith("began a view change")) ackers.set(replica, new Set([replica]));
    if (kind === "PrepareOk" && fate === "delivered") ackers.get(Number(to))?.add(Number(from));
    const [, short, quorum] = /^timed out waiting .*(?:acked by|count on) (.*), and the quorum is (\d)/.exec(text) ?? [];
    if (short) {
      const isHeard = text.includes("count on") || idsIn(short).every((id) => ackers.get(replica)?.has(id) ?? true);
      judge("an abdication names too few acks", isHeard && idsIn(short).length < Number(quorum), text);
    }
    const [, only, names] = /^committed op \d+: acked (only )?by (.*?)(?:;|, although)/.exec(text) ?? [];
    if (!names || !ackers.has(replica)) continue;
    const isCounted = idsIn(names).every((id) => ackers.get(replica).has(id));
    // The frame has only the quorums of the present members.
    const isMarked = op <= Math.max(0, ...frame.membership.handovers) || Boolean(only) === idsIn(names).length < frame.quorums.replication;
    judge("a commit names the acks that it counted", isCounted && isMarked, text);
  }
}

function checkAccount(lines, frame, judge) {
  const about = (wanted) => lines.filter(({ topic }) => topic === wanted).map(({ text }) => text);
  judge("the account lists every active fault", about("fault").length === frame.active_faults.length);
  if (frame.totals.acked_ops_lost > 0) judge("the account leads with a loss", lines[0].topic === "lost");
  for (const text of about("lagging")) {
    const [, id, group, newest] = /^R(\d) has the log of (\S+) only up to op \d+ of (\d+)/.exec(text) ?? [];
    if (group !== frame.group) continue;
    const isBehind = frame.replicas[id].commit_min < Number(newest) && frame.replicas.some(({ commit_min: op }) => op === Number(newest));
    judge("a lagging replica is behind", isBehind, text);
  }
}
