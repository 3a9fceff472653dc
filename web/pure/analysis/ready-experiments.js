/** The built-in experiments. `test/experiment/ready.test.mjs` checks each `answer` and `reading` against the measured results. */

import { pairsOf, runOf } from "../link.js";

/** @typedef {import("./experiment.js").ExperimentRequest} ExperimentRequest */
/**
 * @typedef {object} ReadyExperiment
 * @property {string} name
 * @property {string} title
 * @property {string} hook
 * @property {string[]} tags
 * @property {ExperimentRequest} request
 * @property {string} answer the better variant and its cost
 * @property {string} reading why
 */

/** @type {ReadyExperiment[]} */
export const READY_EXPERIMENTS = [
  {
    name: "heartbeat",
    title: "Heartbeat timeout under latency spikes",
    hook: "A short timeout notices a crash sooner, but mistakes a late heartbeat for one. Which should you choose?",
    tags: ["timeout", "heartbeat", "latency spike", "jitter", "failure detection", "failover"],
    request: {
      base: "v=1&seed=211&delay-mean=1&load=0.05&retry=100&heartbeat=5&regions=3&retry-to=all&region-jitter=2&region-spike=0.2&region-spike-max=30&act=3000.crash.0",
      vary: "heartbeat-wait=120ms,400ms,1.2s,5s",
      seeds: "60",
      ticks: "40s",
    },
    answer:
      "Of the four timeouts tried, 400 ms is the shortest that causes no needless view change. Clients fail over in 1.4 s, against 2.3 s and 5.8 s with the longer ones. " +
      "120 ms is hardly faster (1.3 s), and causes six needless view changes per run.",
    reading:
      "A round trip between regions takes about 120 ms, and a latency spike delays heartbeats by up to 300 ms. " +
      "A timeout of one round trip mistakes spikes for a crash, and clients must then find the new primary. " +
      "A longer timeout changes view only for the real crash, but every client waits it out.",
  },
  {
    name: "cluster-size",
    title: "Cluster size: 3, 5 or 7 replicas",
    hook: "Does a larger cluster take longer to replace its primary?",
    tags: ["failover", "cluster size", "client retry", "view change"],
    request: { base: "v=1&seed=211&act=300.crash.0", vary: "replicas=3,5,7", seeds: "200", ticks: "" },
    answer:
      "Only because of the client's retry order: 8.5 s with 3 replicas, 12.5 s with 5 and 16.5 s with 7. A client that retries on all replicas waits 6.3 s in each.",
    reading:
      "The new view starts about 4.8 s after the crash in every cluster, so the difference is all client retry. " +
      "The client tries one replica every 2 s. In most runs it asks the new primary too early, and has to go round the whole cluster again. " +
      "With the default quorums, 5 and 7 replicas both survive losing the primary and one backup, but not the primary and two.",
  },
  {
    name: "quorums",
    title: "Flexible quorums",
    hook: "Commit with fewer acks, and pay at the next view change. What if you do not pay?",
    tags: ["quorum", "flexible paxos", "network partition", "split brain", "latency"],
    request: {
      base: "v=1&seed=211&replicas=5&clients=2&delay-mean=6&load=0.05&retry=100&retry-to=all&act=500.cut.04c0-123c1_1500.heal",
      vary: "replication-quorum/view-change-quorum=3/3,2/4,4/2,2/2",
      seeds: "60",
      ticks: "25s",
    },
    answer:
      "Of the three safe pairs tried, replication quorum 2 with view change quorum 4 does best in this partition: 79% available, with the lowest latency. " +
      "The cost is that replacing a primary takes four of the five replicas. 2 with 2 is unsafe, and loses acknowledged ops.",
    reading:
      "For 10 s, a network partition leaves the primary with one backup and one of the two clients. " +
      "With 3 and 3, the larger side takes over after 5 s. With 2 and 4, the primary carries on, and the other side cannot replace it. " +
      "With 4 and 2, neither side can commit until the network heals. With 2 and 2, both sides commit, which only looks more available.",
  },
  {
    name: "regions",
    title: "Two regions or three",
    hook: "What does a third region cost, and what does it buy when one region fails?",
    tags: ["region", "data center", "latency", "availability", "failover"],
    request: { base: "v=1&seed=211&delay-mean=1&load=0.05&regions=2&retry-to=all&act=1000.fail-region.a", vary: "regions=2,3", seeds: "100", ticks: "" },
    answer:
      "Three regions survive the loss of one, after an outage of about 6 s. Two regions never recover. The cost of three is normal latency: 240 ms against 90 ms.",
    reading:
      "Regions are 40 ms apart. With two, region A holds the client and a whole quorum, so commits stay local, and nothing can replace A. " +
      "With three, every commit crosses to another region and back. Local hops and disk operations take at least 10 ms here, so real local commits would be much faster.",
  },
  {
    name: "durability",
    title: "Durability: persisted or replicated",
    hook: "Acking from memory saves an fsync. What does it cost when every replica loses power?",
    tags: ["durability", "fsync", "data loss", "latency", "power failure"],
    request: {
      base: "v=1&seed=211&delay-mean=1&load=0.5&retry=50&act=300.crash.0_300.crash.1_300.crash.2_320.restart.0_320.restart.1_320.restart.2",
      vary: "durability=persisted,replicated",
      seeds: "100",
      ticks: "",
    },
    answer:
      "Persisted loses nothing when all replicas lose power. Replicated loses an acknowledged op in 5 of 100 runs. The cost of persisted is normal latency: 80 ms against 40 ms.",
    reading:
      "Both latencies come from the simulator's floor of 10 ms: four network hops, plus four disk operations for persisted. Real hardware gives another ratio. " +
      "No invariant is violated, because replicated does not promise to survive the loss of every copy.",
  },
  {
    name: "members",
    title: "The pause of a change of members",
    hook: "How long do clients wait when you replace one, two or all three members?",
    tags: ["membership", "reconfiguration", "state transfer", "spare", "availability"],
    request: {
      base: "v=1&seed=211&replicas=6&delay-mean=1&load=0.5&retry=50&state-chunk=16&retry-to=all&members=013&act=2000.members.012",
      vary: "members=013,034,345",
      seeds: "40",
      ticks: "25s",
    },
    answer:
      "Replacing one member of three pauses clients for up to 0.8 s in these runs, which is too short to count as an outage. Replacing two at once typically takes 0.8 s, and all three 1.2 s. " +
      "No acknowledged op is lost.",
    reading:
      "Each variant starts with other members, and changes to R0, R1 and R2. The Failover row times the pause, from the handover to the next reply. " +
      "If two members stay, they are a quorum, and go on after one view change. " +
      "Otherwise the quorum needs a new member, so clients also wait for its state transfer. " +
      "Chunks of 16 bytes stand in for a large state here. With the default of 256 bytes, no variant has an outage.",
  },
  {
    name: "step-down",
    title: "Crash the primary, or step down first",
    hook: "You have to restart the primary's machine. What do you gain by asking it to step down first?",
    tags: ["step down", "leadership transfer", "planned maintenance", "failover", "timeout"],
    request: {
      base: "v=1&seed=211&delay-mean=1&load=0.5&retry=50&retry-to=all&act=300.step-down.0_400.crash.0",
      vary: "omit=none,step-down;heartbeat-wait=1s,2s,5s",
      seeds: "40",
      ticks: "10s",
    },
    answer:
      "After a step-down, clients fail over in 0.3 s, whatever the heartbeat timeout. " + "After the same crash without it, they need 1.2 s, 2.2 s and 5.2 s.",
    reading:
      "The primary steps down at 3 s, and its machine crashes at 4 s. Either way there is one view change. " +
      "A step-down starts it as soon as a successor has responded, so the first three variants hardly differ. " +
      "After a crash alone, the backups first wait out their heartbeat timeout.",
  },
];

/**
 * @param {ExperimentRequest} request
 * @returns {ReadyExperiment | undefined} the built-in experiment that equals this request, so that its `reading` applies
 */
export function findReady(request) {
  const keyOf = (/** @type {ExperimentRequest} */ { base, vary, seeds, ticks, threshold }) =>
    [pairsOf(runOf(base)).sort(), vary, seeds, ticks, threshold].join("|").replaceAll(" ", "");
  return READY_EXPERIMENTS.find((ready) => keyOf(ready.request) === keyOf(request));
}
