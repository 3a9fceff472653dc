/** Checks what an outage's facts say of voters and roles, against the trace rows of its group. */

const idsIn = (text) => [...text.matchAll(/R(\d)/g)].map(([, id]) => Number(id));

/** Facts that name several voters give them one time. */
const TOGETHER_TICKS = 15;

/** @returns {{ checked: number, wrong: string[] }} for each view change that votes began, whether one fact names a quorum that was counted */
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
    const lastVoteOf = (id) => earlier.findLast((row) => row.replica === id && row.text.startsWith("voted") && isToLeave(row));
    const isCounted = (id) => id === counter || earlier.some((row) => row.replica === counter && row.text.startsWith(`counted R${id}`) && isToLeave(row));
    const namesQuorum = (fact) => {
      const [names, reason] = fact.text.split(": ");
      const hasVoted = (id) => {
        const vote = lastVoteOf(id);
        if (!vote || vote.tick > fact.tick) return false;
        return names.includes("after") || (fact.tick - vote.tick <= TOGETHER_TICKS && vote.text.endsWith(reason));
      };
      const voters = new Set(idsIn(names));
      return names.includes("voted") && voters.size >= quorum && [...voters].every((id) => hasVoted(id) && isCounted(id));
    };
    checked += 1;
    if (!facts.slice(0, index).some(namesQuorum)) wrong.push(`no fact names the ${quorum} voters for view ${view}`);
  }
  return { checked, wrong };
}

/** @returns {{ checked: number, wrong: string[] }} for each fault with a role, whether its replica had that role as the tick began */
export function wrongRoles(facts, rows, replicaCount) {
  const claims = facts.flatMap((fact) => {
    const [, id, role] = /R(\d) \((primary|next primary)\)/.exec(fact.text) ?? [];
    return role ? [{ ...fact, id: Number(id), role }] : [];
  });
  const isTrue = ({ tick, id, role }) => {
    const newest = (pattern) => Math.max(0, ...rows.filter((row) => row.tick < tick).flatMap(({ text }) => pattern.exec(text)?.slice(1).map(Number) ?? []));
    const started = newest(/^started view (\d+)/);
    const entered = newest(/^began a view change.*? to view (\d+)/);
    if (role === "primary") return entered <= started && started % replicaCount === id;
    return Math.max(entered, started + 1) % replicaCount === id;
  };
  return { checked: claims.length, wrong: claims.filter((claim) => !isTrue(claim)).map(({ tick, text }) => `a wrong role at tick ${tick}: ${text}`) };
}
