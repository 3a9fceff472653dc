/** The glossary behind the tooltips. */

const HEARTBEAT_TIMEOUT = "How long a backup waits without hearing from the primary before it votes for a view change.";
const VIEW_CHANGE_TIMEOUT = "How long a view change may take before the replicas try the next view.";

/** Tooltip definitions, by term. @type {Record<string, string>} */
export const GLOSSARY = {
  view: "A numbered period with one primary, like a term in Raft. When the primary fails, the replicas move to the next view.",
  primary: "The replica that orders requests in a view (the leader, in Raft). Its index is the view number modulo the replica count.",
  backup: "A replica that stores and acknowledges the primary’s Prepares (a follower, in Raft).",
  op: "A position in the log, starting at 1. All replicas must commit the same entry at the same op.",
  log: "The ordered list of operations that the replicas agree on.",
  head: "The highest op in a replica’s log, committed or not.",
  held: "The op up to which the replica has full entries, not just headers.",
  commit: "An op is committed once a replication quorum has it on disk. After that it must never be lost or changed.",
  checkpoint: "A snapshot of the state machine at some op. WAL slots before it can be reused.",
  prepare: "The message in which the primary replicates an op, and the log entry it carries.",
  quorum: "The number of replicas needed to commit an op or to change view. The two quorums must intersect, so that a new view sees every committed op.",
  heartbeat: "A periodic Commit message that tells the backups that the primary is alive.",
  "heartbeat timeout": HEARTBEAT_TIMEOUT,
  "heartbeat wait": HEARTBEAT_TIMEOUT,
  "view change": "VSR’s leader election: replicas vote to leave the view, send their logs to the next primary, and adopt the log it selects.",
  "view change timeout": VIEW_CHANGE_TIMEOUT,
  "view-change wait": VIEW_CHANGE_TIMEOUT,
  log_view: "The last view whose log this replica adopted. A view change prefers the highest log_view over the longest log.",
  nack: "A replica’s statement in a view change that it never acked an op. A quorum of nacks proves that the op was not committed.",
  recovering: "The replica restarted from disk and must learn the current view before it takes part.",
  rebuilding: "The replica’s disk was wiped. It cannot vote or ack until it has copied the log from its peers.",
  incarnation:
    "Increases each time this replica starts, and jumps to a new million after a disk wipe. It lets the replica ignore responses meant for it before a restart.",
  login:
    "A client authenticates to a replica with a password or access token. The login lasts until the replica restarts, the user is deleted or the token expires.",
  session: "Tracks a client’s request numbers, so that a retried request executes only once.",
  journal: "The write-ahead log (WAL): a ring of slots on disk that are reused after a checkpoint.",
  hash: "A fingerprint of every event so far. The same run has the same hash on every platform.",
  clog: "A clogged link queues its packets and delivers them together when the clog ends.",
  cut: "A cut link drops every packet until it is healed.",
  filter: "The link drops messages of the selected types and delivers the rest.",
  hold: "The link queues messages of the selected types until they are released.",
  seed: "The PRNG seed for all randomness in the run. The same seed gives the same run.",
  tick: "One step of simulated time: 10 ms.",
  superblock: "A replica’s durable metadata (view, log_view, commit number), stored in four copies. It needs two matching copies to start.",
  "page cache": "The kernel’s copy of written data that may not be on disk yet. It survives the death of a process, but not a power cut.",
  fsync: "Waits until earlier writes have moved from the page cache to the disk.",
  "power cut": "What Crash does: the replica loses its memory and every write that was not fsynced.",
  "kill -9": "Ends the process at once. The machine keeps running, so unsynced writes survive in the page cache.",
  "partial writeback": "At a power cut, some unsynced writes have reached the disk and others have not, in any order.",
  "hung disk": "A disk on which no fsync or read completes, and which reports no error.",
  damaged: "The entry cannot be read: it is corrupt, torn, erased or overwritten by a misdirected write. The replica repairs it from its peers.",
  "fault atlas": "Limits random disk faults to what the cluster can repair. It does not limit faults that you inject.",
  group: "A consensus group with its own log, views and primary. There is one for metadata and one per topic partition.",
  metadata: "The consensus group that stores streams, topics, topic partitions and users.",
  partition: "A topic partition: the consensus group that stores part of a topic’s messages.",
  "network partition": "A fault that splits the cluster into sides that cannot reach each other, in one or both directions.",
  shard: "A part of a replica with its own inbox and message pump. Each group runs on one shard.",
  mutation: "A protocol rule that is disabled on purpose, to show why it is needed and which invariant catches the bug.",
  invariant: "A safety or liveness condition that the simulator checks throughout the run.",
  pipeline: "The maximum number of uncommitted ops that a primary has in flight.",
  digest: "A checksum of the state machine. Replicas at the same commit number must have the same digest.",
};

/** The section that explains each glossary term. Other terms are in the protocol's table of terms. */
const TERM_SECTIONS = {
  "protocol.html#2-durable-state": ["journal", "superblock"],
  "protocol.html#3-normal-operation": ["primary", "backup", "commit", "heartbeat", "pipeline"],
  "protocol.html#4-starting-a-view-change": ["view", "view change"],
  "protocol.html#6-crash-recovery": ["recovering", "rebuilding"],
  "protocol.html#7-repair-checkpoints-and-state-transfer": ["checkpoint"],
  "protocol.html#8-client-sessions": ["session"],
  "protocol.html#10-timeouts-and-limits": ["heartbeat timeout", "heartbeat wait", "view change timeout", "view-change wait"],
  "glossary.html#runs": ["hash", "seed", "tick"],
  "glossary.html#the-simulated-system": ["clog", "cut", "filter", "hold", "network partition", "shard"],
  "faults.html#simulated": ["login"],
  "faults.html#kill-and-the-page-cache": ["page cache", "fsync", "power cut", "kill -9"],
  "faults.html#partial-writeback": ["partial writeback"],
  "faults.html#hung-disk": ["hung disk"],
  "faults.html#disk-faults": ["damaged", "fault atlas"],
  "rules.html": ["mutation"],
  "invariants.html": ["invariant", "digest"],
};

/** @param {string} term */
export const termUrl = (term) => `docs/${Object.entries(TERM_SECTIONS).find(([, terms]) => terms.includes(term))?.[0] ?? "protocol.html#1-terms"}`;
