/** Checks what an outage's facts say of voters and roles, against the trace rows of its group. */

import { MOMENT_TICKS, replicasIn } from "./what-happened/witness.mjs";

/** One fact can have the votes of a whole moment. */
const tells = ({ tick, text }, vote) =>
  tick <= vote.tick && vote.tick <= tick + MOMENT_TICKS && replicasIn(/^(.*) voted /.exec(text)?.[1] ?? "").includes(vote.replica);

/** @returns {{ checked: number, wrong: string[] }} for each view change that votes began, whether the facts before it have the votes of a quorum that was counted */
export function wrongVoters(facts, rows) {
  const wrong = [];
  let checked = 0;
  for (const [index, { tick, text }] of facts.entries()) {
    const [counter, view] = /^R(\d) began the change to view (\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
    if (view === undefined || facts.slice(0, index).some((fact) => fact.text.endsWith("are not listed"))) continue;
    const earlier = rows.filter((row) => row.tick <= tick);
    const entered = earlier.findLast((row) => row.replica === counter && new RegExp(`view change.* view ${view}\\b`).test(row.text));
    const quorum = Number(/the quorum is (\d)/.exec(entered?.text)?.[1]);
    const isToLeave = (row) => new RegExp(`leave view ${view - 1}\\b`).test(row.text);
    const isCounted = (id) => id === counter || earlier.some((row) => row.replica === counter && row.text.startsWith(`counted R${id}`) && isToLeave(row));
    const votes = earlier.filter((row) => row.text.startsWith("voted") && isToLeave(row));
    const isTold = (vote) => facts.slice(0, index).some((fact) => tells(fact, vote));
    const lastVotes = new Map(votes.map((vote) => [vote.replica, vote]));
    const voters = [...lastVotes.values()].filter((vote) => isTold(vote) && isCounted(vote.replica));
    checked += 1;
    if (!(voters.length >= quorum)) wrong.push(`the facts have ${voters.length} of the ${quorum} voters for view ${view}`);
  }
  return { checked, wrong };
}

/** @returns {{ checked: number, wrong: string[] }} for each fault of the primary, whether its replica was primary as the tick began */
export function wrongRoles(facts, rows, replicaCount) {
  const claims = facts.filter(({ text }) => /^R\d, the primary,/.test(text));
  const isTrue = ({ tick, text }) => {
    const newest = (pattern) => Math.max(0, ...rows.filter((row) => row.tick < tick).flatMap(({ text }) => pattern.exec(text)?.slice(1).map(Number) ?? []));
    const started = newest(/^started view (\d+)/);
    const entered = newest(/^began a view change.*? to view (\d+)/);
    return entered <= started && text.startsWith(`R${started % replicaCount},`);
  };
  return { checked: claims.length, wrong: claims.filter((claim) => !isTrue(claim)).map(({ tick, text }) => `a wrong role at tick ${tick}: ${text}`) };
}
