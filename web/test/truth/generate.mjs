/** Generates a run from a seed, with the settings and verbs that visitors have, and the moments at which to check it. */

const QUICK =
  "heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=10&abdicate=120&probe=20&repair-retry=20&retry=30";
const KINDS = [
  "Prepare",
  "PrepareOk",
  "Commit",
  "StartViewChange",
  "DoViewChange",
  "StartView",
  "Prepare-Commit",
  "RequestPrepares",
  "Request",
  "Reply",
  "all",
];
const SETTINGS = [
  "shell=1",
  "shards=2",
  "serial=yes",
  "plane=mixed",
  "plane=lifecycle",
  "plane=consumer&offset-quorum=0.5",
  "pipeline=2&slots=16",
  "sessions=1",
  "capacity=2",
  "replay=0.1",
  "delay-min=10&delay-mean=30",
  "disk-full=0.002",
  "sync-fail=0.002&read-fail=0.002",
  "slow=0.002&rot=0.002&tear=0.5",
  "hold=0.01",
  "partition=0.005&unpartition=0.002&partition-mode=uniform-size&partition-symmetry=asymmetric",
];

/** The mulberry32 generator. @param {number} seed */
export function randomOf(seed) {
  let state = Math.imul(seed, 0x9e3779b1);
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/**
 * @param {number} seed
 * @param {object} engine inputs that come from the engine
 * @param {string[]} engine.mutations
 * @param {{ id: string, replicas: number, clients: number, questions: number }[]} engine.stories
 * @param {(link: string, tick: number) => Promise<string[]>} engine.packetsAt the names of the packets in flight
 * @returns {Promise<{ link: string, moments: { tick: number, step: number, group?: string }[] }>}
 */
export async function generate(seed, { mutations, stories, packetsAt }) {
  const random = randomOf(seed);
  const below = (/** @type {number} */ limit) => Math.floor(random() * limit);
  /** @type {<T>(items: T[]) => T} */
  const pick = (items) => items[below(items.length)];
  // Only a story with outcomes goes on narrating after the reader has acted.
  const hasOutcomes = seed % 10 === 0;
  const story = random() < 0.05 || hasOutcomes ? pick(stories.filter(({ questions }) => !hasOutcomes || questions > 0)) : null;
  const replicas = story?.replicas ?? pick([1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7, pick([8, 9])]);
  const clients = story?.clients ?? pick([1, 1, 1, 2, 2, pick([3, 4, 4, 8])]);
  const profile = pick([
    ...Array(13).fill("none"),
    "light",
    "light",
    "light",
    "heavy",
    "heavy",
    "heavy",
    "chaos",
    pick(["swarm", "swarm-2", "swarm-3", "swarm-4"]),
  ]);
  const keys = [story ? `v=1&story=${story.id}` : `v=1&seed=${seed}&replicas=${replicas}&clients=${clients}&faults=${profile}`];
  const maybe = (/** @type {number} */ chance, /** @type {string} */ key) => random() < chance && keys.push(key);
  if (!story && !profile.startsWith("swarm")) {
    maybe(0.6, `load=${pick([0, 0.005, 0.1, 0.1, 0.3, 1])}`);
    maybe(0.35, QUICK);
    maybe(0.3, "ordered=yes");
    maybe(0.08, "crash=0.002&restart=0.005&crash-primary=yes");
    maybe(0.05, "loss=0.1");
    maybe(0.1, `partitions=${pick([2, 2, 3])}`);
    maybe(0.2, pick(SETTINGS));
  }
  if (!story) maybe(0.2, "durability=replicated");
  const changesMembers = !story && replicas > 2 && seed % 10 === 5;
  const members = changesMembers ? replicas - below(3) : replicas;
  if (members < replicas) keys.push(`members=${"012345678".slice(0, members)}`);
  if (!story) {
    const [toCommit, toElect] = [1 + below(members), 1 + below(members)];
    // One quorum alone implies the smallest other that is safe. A pair may be unsafe.
    maybe(0.2, pick([`replication-quorum=${toCommit}`, `view-change-quorum=${toElect}`, `replication-quorum=${toCommit}&view-change-quorum=${toElect}`]));
    maybe(0.15, `regions=${pick([2, 3, "aab"])}&client-regions=${pick([1, 2, 3])}&region-latency=${pick([4, 4, "4-7-10", 40])}`);
    maybe(0.15, "retry-to=all");
  }
  const rule = pick(seed % 8 === 0 ? ["M01", "M02"] : mutations);
  if (!hasOutcomes) maybe(0.3, `mutations=${rule}`);
  const group = () => (random() < 0.1 ? "meta" : keys.some((key) => key.startsWith("partitions")) ? pick(["g0", "g1"]) : "g0");
  const client = () => `c${below(clients)}`;

  const replica = () => (random() < 0.35 ? 0 : below(replicas));
  const shuffled = () =>
    Array.from({ length: replicas }, (_, id) => ({ id, rank: random() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ id }) => String(id));
  const sides = (/** @type {number} */ bridges) => {
    const order = shuffled().slice(bridges);
    const size = 1 + below(order.length - 1);
    const [left, right] = random() < 0.25 ? ["c0", clients > 1 && random() < 0.6 ? "c1" : ""] : ["", ""];
    return `${order.slice(0, size).join("")}${left}-${order.slice(size).join("")}${right}`;
  };
  const ends = () => {
    const [from, to] = shuffled();
    return replicas === 1 || random() < 0.15
      ? pick([
          [`c${below(clients)}`, from],
          [from, `c${below(clients)}`],
        ])
      : [from, to];
  };
  const links = () => (replicas > 2 && random() < 0.4 ? sides(0).replace("-", "to") : ends().join("to"));
  const onLinks = (/** @type {string} */ verb, /** @type {string | number} */ value) => {
    const [a, b] = ends();
    return random() < 0.4 ? [`${verb}.${a}to${b}.${value}`, `${verb}.${b}to${a}.${value}`] : [`${verb}.${links()}.${value}`];
  };
  const some = (/** @type {(id: string) => string} */ act) =>
    shuffled()
      .slice(0, 1 + below(replicas))
      .map(act);
  const cut = () => [`cut.${replicas > 1 ? sides(0) : "0-c0"}`];
  const crash = () => [`crash.${replica()}`];
  /** Each returns actions in order. A number between them is a pause in ticks. @type {((id: number) => (string | number)[])[]} */
  const moves = [
    crash,
    crash,
    cut,
    cut,
    cut,
    () => (replicas > 3 ? [`cut.${sides(1)}`] : cut()),
    () => [`mute.${replicas > 1 ? sides(0) : "0-c0"}`],
    () => [`${pick(["cut", "mute", "join"])}.${ends().join("-")}`],
    () => onLinks("clog", pick([0, 30, 300, 1000])),
    () => onLinks("delay", pick([0, 20, 100, "300.exact"])),
    () => onLinks(pick(["filter", "hold"]), pick(KINDS)),
    () => [`${pick(["filter", "hold"])}.${links()}.Prepare.op${2 + below(12)}`],
    () => [`${pick(["filter", "hold"])}.${links()}.${pick(KINDS)}.${group()}`],
    () => [pick(["drop.PACKET", "dup.PACKET", "deliver.PACKET", "delay-packet.PACKET.30", "delay-packet.PACKET.300", "delay-packet.PACKET.3000"])],
    (id) => [`pause.${id}`],
    (id) => [`${pick(["crash", "kill"])}.${id}`, 1 + below(300), `restart.${id}`],
    (id) => [`crash.${id}`, 5, `wipe.${id}`, 1 + below(100), `restart.${id}`],
    (id) => [`kill.${id}`],
    () =>
      pick([
        ["fail-region.a"],
        ["fail-region.a", 1 + below(300), "fail-region.a.off"],
        [`fail-region.${replicas > 2 && keys.some((key) => key.startsWith("regions")) ? "b" : "a"}`],
      ]),
    (id) => [`${pick(["tear", "partial-writeback", "lie"])}.${id}`, below(60), `crash.${id}`, 1 + below(50), `restart.${id}`],
    (id) => [`crash.${id}`, 1, `corrupt.${id}.op${1 + below(10)}.${pick(["prepare", "header", "both"])}`, 5, `restart.${id}`],
    (id) => [`crash.${id}`, 1, `${pick(["corrupt-snapshot", "wipe"])}.${id}`, 5, `boot.${id}.${Math.min(9, replicas + below(2))}`],
    (id) => [
      `crash.${id}`,
      1,
      pick([`punch.${id}.op${1 + below(6)}`, `misdirect.${id}.op${1 + below(3)}.op${4 + below(3)}`, `corrupt-superblock.${id}.${below(4)}`]),
      5,
      `restart.${id}`,
    ],
    (id) => [pick([`corrupt.${id}.op${1 + below(10)}.both`, `corrupt-snapshot.${id}`])],
    () => [...some((id) => `crash.${id}`), 1 + below(50), ...some((id) => `restart.${id}`)],
    // A full disk matters only once a checkpoint is due.
    () => ["load.500000", ...some((id) => `fill.${id}`), 400],
    () => [
      "load.500000",
      ...shuffled()
        .slice(1)
        .map((id) => `fill.${id}`),
      400,
    ],
    (id) => [`fill.${id}`],
    (id) => [`hang.${id}`],
    () => some((id) => `hang.${id}`),
    (id) => [`hang.${id}`, below(pick([2, 700])), `${pick(["kill", "crash"])}.${replica()}`],
    (id) => [`slow.${id}.${pick([20, 200, 1000])}`],
    (id) => [pick([`fail-sync.${id}`, `fail-read.${id}`, `lie.${id}`, `skew.${id}.500`, `tear.${id}`, `disarm.${id}`])],
    (id) => [pick(["heal", `restart.${id}`, `resume.${id}`, `fill.${id}.off`, `hang.${id}.off`, `release.${links()}`])],
    (id) => [
      pick([
        `write.${client()}.to${id}`,
        `read.${client()}`,
        `read-back.${client()}`,
        `read-local.${client()}.to${id}`,
        `create.${client()}`,
        `delete.${client()}`,
      ]),
    ],
    () => [pick(["set.heartbeat-wait.100", "set.retry.50", "set.retry-to.all", "set.loss.200000", `mutate.${pick(mutations)}`, "luck.5", "settle"])],
    () => [pick(["write.c0.queued", "send.c0.hello", "profile.heavy", "profile.none", "load.100000"])],
  ];

  /** @type {string[]} */
  const acts = [];
  const link = () => [...keys, ...(acts.length > 0 ? [`act=${acts.join("_")}`] : [])].join("&");
  const ticks = [];
  let tick = 20 + below(hasOutcomes ? 40 : 200);
  if (hasOutcomes) {
    const removal = pick([[], [`mutate.${rule}`], [`mutate.${rule}`], some((id) => `lie.${id}`), ["corrupt.0.op2.both", "corrupt.2.op2.both"]]);
    acts.push(...removal.map((act) => `${1 + below(tick)}.${act}`).sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10)));
    if (random() < 0.5) acts.push(`${tick}.crash.0`);
  }
  const change = () => [random() < 0.2 ? `step-down.${replica()}` : `members.${some(String).sort().join("")}`];
  for (let count = 1 + below(5); count > 0; count -= 1) {
    for (const step of (changesMembers && random() < 0.4 ? change : pick(moves))(replica())) {
      if (typeof step === "number") tick += step;
      else if (!step.includes("PACKET")) acts.push(`${tick}.${step}`);
      else acts.push(`${tick}.${step.replace("PACKET", pick(await packetsAt(link(), tick - 1)) ?? "c0to0.1")}`);
    }
    ticks.push(tick);
    tick += below(pick([2, 30, 400]));
  }
  const first = pick(ticks) + below(pick([1, 20, 600]));
  const last = Math.max(first, tick) + 1 + below(pick([300, 800, 2500]));
  // After a user action the page is in the middle of a tick, so test that too.
  return {
    link: link(),
    moments: [
      { tick: first, step: pick([0, 0, 1]), group: group() },
      { tick: last, step: 0, group: group() },
    ],
  };
}
