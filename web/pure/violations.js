/** Groups invariant violations by invariant, and finds the ops that they affect. */

import { groupNameOf, isShown } from "./groups.js";

/**
 * @param {import("./types.js").Frame} frame
 * @param {number} replica
 * @returns {Set<number>} the ops at which this replica is involved in a violation
 */
export function brokenOps(frame, replica) {
  const { group, groups } = frame;
  const violations = markedViolations(frame);
  const isHere = (/** @type {import("./types.js").Violation} */ violation) =>
    violation.op !== null && violation.replicas.includes(replica) && isShown({ group: groupNameOf(groups, violation.group) }, { group });
  return new Set(violations.filter(isHere).map(({ op }) => op ?? 0));
}

/**
 * One bug often violates an invariant repeatedly, so this keeps the first violation of each, and a count. Within a tick, violations that a
 * client can observe come first.
 * @template {{ property: string, tick: number, felt: boolean }} V
 * @param {V[]} violations in the order in which they were found
 * @returns {{ property: string, first: V, count: number }[]} one entry per invariant
 */
export function violatedProperties(violations) {
  /** @type {Map<string, { property: string, first: V, count: number }>} */
  const found = new Map();
  for (const violation of violations) {
    const known = found.get(violation.property);
    if (known) known.count += 1;
    else found.set(violation.property, { property: violation.property, first: violation, count: 1 });
  }
  return [...found.values()].sort((a, b) => a.first.tick - b.first.tick || Number(b.first.felt) - Number(a.first.felt));
}

/**
 * The verdict keeps every violation. The marks on replicas and ops go once the disabled rules that had an effect are all enabled again.
 * @param {import("./types.js").Frame} frame
 */
export function markedViolations({ violations, mutations, written_rules }) {
  if (written_rules) return violations;
  const isFixed = violations.length > 0 && mutations.some(({ hits }) => hits > 0) && !mutations.some(({ on }) => on);
  return isFixed ? [] : violations;
}
