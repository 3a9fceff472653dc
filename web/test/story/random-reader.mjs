/** What a reader who acts at random does to a cluster of three replicas. */

export const FIRST_READER = Number(process.env.VSR_FIRST_READER ?? 1);
export const ALL = [0, 1, 2];
export const each = (verb, ids = ALL) => ids.map((id) => `${verb}.${id}`);

/** Each returns the actions of one tick, given the replicas in a random order. */
export const FAULTS = [
  ([a]) => [`crash.${a}`],
  () => ["crash.0"],
  ([a, b]) => each("crash", [a, b]),
  () => each("crash"),
  ([a]) => [`kill.${a}`],
  ([a]) => [`restart.${a}`],
  () => each("restart"),
  ([a, b, c]) => [`cut.${a}-${b}${c}`],
  ([a, b, c]) => [`mute.${a}-${b}${c}`],
  ([a, b]) => [`clog.${a}to${b}.0`],
  ([a, b, c]) => [`filter.${b}${c}to${a}.Prepare-RepairPrepare`],
  ([a]) => [`pause.${a}`],
  () => ["heal", ...each("restart"), ...each("resume")],
  ([a]) => [`crash.${a}`, `wipe.${a}`],
  () => [...each("crash"), ...each("wipe")],
  () => each("lie"),
  ([a]) => [`corrupt.${a}.op2.both`],
];

/** @returns {(below: number) => number} */
export function randomOf(seed) {
  let state = Math.imul(seed, 0x9e3779b1) >>> 1 || 1;
  return (below) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % below;
  };
}

export function randomOrder(random) {
  const first = random(3);
  const offsets = random(2) === 0 ? [0, 1, 2] : [0, 2, 1];
  return offsets.map((offset) => (first + offset) % 3);
}
