/** The built-in experiments. `test/experiment/ready.test.mjs` checks each `reading` against the measured results. */

import { pairsOf, runOf } from "../link.js";

/** @typedef {import("./experiment.js").ExperimentRequest} ExperimentRequest */
/** @typedef {{ name: string, title: string, hook: string, tags: string[], request: ExperimentRequest, reading: string }} ReadyExperiment */

/** @type {ReadyExperiment[]} */
export const READY_EXPERIMENTS = [
  {
    name: "heartbeat",
    title: "Heartbeat timeout under packet loss",
    hook: "A short timeout notices a crash sooner, but mistakes a lost heartbeat for one. Which should you choose?",
    tags: ["timeout", "heartbeat", "packet loss", "failure detection", "failover"],
    request: { base: "v=1&seed=211&loss=0.1&retry=30&act=3000.crash.0", vary: "heartbeat-wait=600ms,1.2s,2.5s,5s", seeds: "100", ticks: "" },
    reading:
      "The primary sends a heartbeat every 500 ms, and 10% of packets are lost. Failover takes about as long as the timeout, plus a second or so. " +
      "At 600 ms, one lost heartbeat makes a backup vote, so a run has about three view changes where the crash needs one. " +
      "At 1.2 s the needless ones are almost gone, and the median failover is less than half a second slower.",
  },
  {
    name: "cluster-size",
    title: "Cluster size: 3, 5 or 7 replicas",
    hook: "Does a larger cluster take longer to replace its primary?",
    tags: ["failover", "cluster size", "client retry", "view change"],
    request: { base: "v=1&seed=211&act=300.crash.0", vary: "replicas=3,5,7", seeds: "200", ticks: "" },
    reading:
      "The new view starts about 5 s after the crash in every cluster. Yet the median failover grows by about 4 s with every two replicas, and the difference is all client retry. " +
      "The client tries one replica every 2 s. In most runs it asks the new primary too early, and has to go round the whole cluster again.",
  },
  {
    name: "quorums",
    title: "Flexible quorums",
    hook: "Commit with fewer acks, and pay at the next view change. What if you do not pay?",
    tags: ["quorum", "flexible paxos", "network partition", "split brain", "latency"],
    request: {
      base: "v=1&seed=211&replicas=5&clients=2&delay-mean=6&load=0.05&retry=100&retry-to=all&act=500.cut.04c0-123c1_1500.heal",
      vary: "replication-quorum/view-change-quorum=3/3,2/4,4/2,2/2",
      seeds: "100",
      ticks: "",
    },
    reading:
      "For 10 s, a network partition leaves the primary with one of its four backups. The smaller the replication quorum, the lower the median latency. " +
      "With 3 and 3, the larger side takes over. With 2 and 4, the primary carries on, and the other side cannot replace it. " +
      "With 4 and 2, neither side can commit a new request until the network heals. With 2 and 2, both sides commit, and most runs lose acknowledged ops.",
  },
  {
    name: "regions",
    title: "Two regions or three",
    hook: "What does a third region cost, and what does it buy when one region fails?",
    tags: ["region", "data center", "latency", "availability", "failover"],
    request: { base: "v=1&seed=211&delay-mean=1&load=0.05&regions=2&retry-to=all&act=1000.fail-region.a", vary: "regions=2,3", seeds: "100", ticks: "" },
    reading:
      "Regions are 40 ms apart, and the client and the primary are in region A. With two regions, A holds a quorum by itself, and median latency is about half of that with three. " +
      "But when A fails, no run recovers. With three regions every commit crosses a region, and every run fails over, in about 6 s.",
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
    reading:
      "Acking from memory halves the median latency on this fast network. When all three replicas lose power at once, replicated loses an acknowledged op in some runs, " +
      "and persisted in none. No invariant is violated, because replicated does not promise to survive the loss of every copy.",
  },
];

/**
 * @param {ExperimentRequest} request
 * @returns {ReadyExperiment | undefined} the built-in experiment that equals this request, so that its `reading` applies
 */
export function findReady(request) {
  const keyOf = (/** @type {ExperimentRequest} */ { base, vary, seeds, ticks }) =>
    [pairsOf(runOf(base)).sort(), vary, seeds, ticks].join("|").replaceAll(" ", "");
  return READY_EXPERIMENTS.find((ready) => keyOf(ready.request) === keyOf(request));
}
