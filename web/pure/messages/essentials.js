/** Reduces a recording to what its decisions counted, for a figure that hides minor messages. */

/** @import { Mark } from "./subject.js" */
/** @import { Recording } from "./types.js" */

/** @param {Recording} run @param {number} end a tick @returns {Recording} its view changes, and the write of its last reply */
export function essentialsOf(run, end) {
  const replies = run.waits.filter(({ kind, until }) => kind === "reply" && until !== null && until <= end);
  const reply = replies.sort((a, b) => (a.until ?? 0) - (b.until ?? 0)).at(-1);
  const merge = run.decisions.findLast(({ kind }) => kind === "merge");
  if (!reply && !merge) return run;
  const opening = run.decisions.find(({ topic }) => topic === "view-change");
  const requests = run.breakdowns.get(reply?.event ?? -1)?.requests ?? [];
  /** @param {Mark} mark @param {number} tick */
  const belongs = ({ topic, op }, tick) => topic === "view-change" || (op === reply?.op && tick >= (merge?.tick ?? 0));
  const arrows = run.arrows.filter((arrow) => {
    if (merge && arrow.from !== merge.lane && arrow.to !== merge.lane) return false;
    if (merge && arrow.kind === "StartViewChange" && arrow.to !== merge.lane) return false;
    if (arrow.kind === "Request") return arrow.effect === "counted" && requests.includes(arrow.key);
    if (merge && arrow.topic !== "view-change" && arrow.kind !== "Reply") return false;
    return arrow.effect === "counted" && belongs(arrow, arrow.sent);
  });
  return {
    ...run,
    arrows,
    waits: run.waits.filter((wait) => wait === reply || (belongs(wait, wait.from) && (!merge || wait.kind === "timeout"))),
    decisions: run.decisions.filter((decision) => {
      if (decision.kind === "violation") return true;
      return merge ? decision === merge || decision === opening : belongs(decision, decision.tick);
    }),
  };
}
