/** Checks that the statements on one screen agree with each other, and that each outage is the sum of its parts. */

import { verdictOf } from "../../pure/verdict.js";

const sum = (numbers) => numbers.reduce((all, each) => all + each, 0);

export function checkScreen({ frame, text, tone, labels }, caption, run, judge) {
  if (frame.violations.length > 0) return;
  const card = caption?.step === "outcome" && frame.group === "g0" ? `${caption.title}: ${caption.text}` : "";
  const verdict = verdictOf(frame);
  const account = run.account();
  const about = (wanted) => account.filter(({ topic }) => topic === wanted).map((line) => line.text);
  const screen = `${verdict.label}; ${card}`;

  const saysLost = /You lost it/.test(card) || /intact copy/.test(text) || about("lost").length > 0 || frame.data.writes.some(({ state }) => state === "lost");
  if (saysLost || verdict.state === "lost")
    judge("the verdict, the card and the account agree on a loss", verdict.state === "lost" && about("lost").length > 0, screen);
  if (/No quorum|evicting each other|Every snapshot/.test(text)) judge("a hopeless stall is not under “Invariants hold”", verdict.state !== "holds", screen);
  if (tone === "ok") judge("a healthy group is not under “Safe, may stall”", verdict.label !== "Safe, may stall", screen);
  const lacksPrimary =
    /no primary is serving|Stalled, but|Without a quorum/.test(card) || /No quorum|no view can start|Timeout:|Votes:|DoViewChange:|Merge:/.test(text);
  const hasPrimary = /has a quorum/.test(card + text) || labels.some(({ detail }) => detail === "can commit");
  if (lacksPrimary || hasPrimary) judge("the card, the labels and the status line agree on a primary", lacksPrimary !== hasPrimary, screen);
  if (frame.diagnosis.is_stalled) judge("the account repeats the status line", text.startsWith(about("stall")[0]?.replace(/^.*?ticks\. /, "")), screen);
  if (lacksPrimary) judge("a group without a primary is not shown as healthy", tone !== "ok", screen);

  for (const { ticks, parts, text: reason } of run.series().worst_outages) {
    judge("an outage's parts add up to its length", sum(parts.map(([, each]) => each)) === ticks, reason);
  }
}
