//! One row per setting. URLs, scripts, `--set`, Compare, the fuzzers and the page's controls all follow from it.

use serde::Serialize;
use vsr::ids::SHARDS_MAX;
use vsr::machine::RETENTION_MAX;
use vsr::machine::codec::BATCH_MAX;

use super::{Flag, Syntax, Topic};
use crate::scenario::script::skew::{DRIFT_PPM_MAX, OFFSET_MS_MAX};
use crate::scenario::setting_value::{
    AsNumber, DURABILITIES, NO_YES, PARTITION_MODES, PARTITION_SYMMETRIES, PLANES, QUORUMS,
    SURVIVORS,
};
use crate::scenario::values::Values;

/// Maximum timeout, low enough to stay reasonable after backoff doubles it up to 16 times.
const TIMEOUT_TICKS_MAX: u32 = 100_000;

macro_rules! unit {
    (Ticks) => {
        ", in ticks"
    };
    ($other:ident) => {
        ""
    };
}

/// Defines [`Setting`]. A row's first line has the variant, the URL key, the field of [`Values`], the value
/// syntax and optional flags. Its second has the topic, the label, the end of the page's slider, and the
/// description. A part after `+` gives the keywords, which a control shows by itself.
macro_rules! settings {
    ($(
        $setting:ident $key:literal $($field:ident).+: $syntax:ident $(($($bound:expr),+))? $([$($flag:ident),+])?
        $topic:ident $label:literal $(to $slider:literal)?: $meaning:literal $(+ $values:literal)?;
    )+) => {
        /// A fault rate, timeout or limit. Probabilities are in ppm.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum Setting {
            $(#[doc = concat!($meaning, unit!($syntax) $(, $values)?)] $setting,)+
        }

        impl Setting {
            /// All settings, in the order that URLs list them.
            pub(crate) const ALL: &[Self] = &[$(Self::$setting),+];

            /// Returns the setting's name in URLs and scripts.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$setting => $key,)+ }
            }

            /// Returns a short description of the setting.
            #[must_use]
            pub(crate) fn meaning(self) -> &'static str {
                match self { $(Self::$setting => concat!($meaning, unit!($syntax) $(, $values)?),)+ }
            }

            /// Returns the description without the unit or keywords.
            pub(crate) fn summary(self) -> &'static str {
                let length = match self { $(Self::$setting => $meaning.len(),)+ };
                &self.meaning()[..length]
            }

            pub(crate) fn topic(self) -> Topic {
                match self { $(Self::$setting => Topic::$topic,)+ }
            }

            pub(crate) fn label(self) -> &'static str {
                match self { $(Self::$setting => $label,)+ }
            }

            /// The end of the useful range, if the page shows less than the valid one.
            pub(crate) fn slider_max(self) -> Option<u32> {
                match self { $(Self::$setting => None$(.or(Some($slider)))?,)+ }
            }

            pub(crate) fn syntax(self) -> Syntax {
                match self { $(Self::$setting => Syntax::$syntax $(($($bound),+))?,)+ }
            }

            pub(super) fn flags(self) -> &'static [Flag] {
                match self { $(Self::$setting => &[$($(Flag::$flag),+)?],)+ }
            }

            /// Returns the setting's value in `values`.
            #[must_use]
            pub fn read(self, values: &Values) -> u32 {
                match self { $(Self::$setting => values.$($field).+.to_number(),)+ }
            }

            pub(super) fn put(self, value: u32, values: &mut Values) {
                match self { $(Self::$setting => values.$($field).+ = AsNumber::from_number(value),)+ }
            }
        }
    };
}

settings! {
    Crash "crash" faults.crash_per_million: Rate [InjectsFaults]
        Crashes "Crash rate" to 50_000: "crash probability per replica per tick";
    Restart "restart" faults.restart_per_million: Rate [InjectsFaults]
        Crashes "Restart rate" to 200_000: "restart probability per crashed replica per tick";
    CrashPrimary "crash-primary" faults.crash_primary: Word(NO_YES)
        Crashes "Crash the primary too": "whether random crashes can hit the primary";
    MinSurvivors "min-survivors" faults.min_survivors: Word(SURVIVORS)
        Crashes "Minimum survivors": "minimum number of replicas that random crashes leave running";
    Loss "loss" faults.network.loss_per_million: Rate
        Network "Packet loss" to 500_000: "packet loss probability";
    Replay "replay" faults.network.replay_per_million: Rate
        Network "Duplication" to 500_000: "packet duplication probability";
    DelayMin "delay-min" faults.network.delay_min_ticks: Ticks(1, 10_000)
        Network "Minimum latency" to 50: "minimum network latency";
    DelayMean "delay-mean" faults.network.delay_mean_ticks: Ticks(1, 10_000)
        Network "Mean latency" to 100: "mean network latency";
    // At least 2, or the second of two consecutive packets would always evict the first.
    Capacity "capacity" faults.network.link_capacity: Number(2, 1_024) [OfSimulator]
        Network "Link capacity" to 128: "maximum packets in flight per link, not counting clogged ones";
    Partition "partition" faults.network.partition_per_million: Rate [InjectsFaults]
        Partitions "Partition rate" to 50_000: "probability per tick that a network partition starts";
    Unpartition "unpartition" faults.network.unpartition_per_million: Rate
        Partitions "Heal rate" to 200_000: "probability per tick that a network partition heals";
    PartitionStability "partition-stability" faults.network.partition_stability_ticks: Ticks(0, TIMEOUT_TICKS_MAX)
        Partitions "Minimum duration" to 500: "minimum duration of a network partition";
    UnpartitionStability "unpartition-stability" faults.network.unpartition_stability_ticks: Ticks(0, TIMEOUT_TICKS_MAX)
        Partitions "Minimum interval" to 500: "minimum time between network partitions";
    PartitionMode "partition-mode" faults.network.partition_mode: Word(PARTITION_MODES)
        Partitions "Partition mode": "how a network partition's sides are chosen" + ": `uniform-size`, `uniform-partition`, `isolate-single`";
    PartitionSymmetry "partition-symmetry" faults.network.partition_symmetry: Word(PARTITION_SYMMETRIES)
        Partitions "Direction": "whether network partitions block both directions or only one";
    Clog "clog" faults.network.clog_per_million: Rate [InjectsFaults]
        Network "Clog rate" to 50_000: "clog probability per link per tick";
    ClogMean "clog-mean" faults.network.clog_mean_ticks: Ticks(0, TIMEOUT_TICKS_MAX)
        Network "Clog duration" to 1_000: "mean clog duration";
    Load "load" workload.load_per_million: Rate
        Workload "Request rate" to 300_000: "probability per tick that an idle client sends a request";
    Retry "retry" workload.retry_ticks: Ticks(1, TIMEOUT_TICKS_MAX) [OfClients]
        Timeouts "Client timeout" to 1_000: "client timeout before it resends a request";
    Heartbeat "heartbeat" knobs.heartbeat_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Heartbeat interval" to 200: "heartbeat interval";
    HeartbeatWait "heartbeat-wait" knobs.heartbeat_wait_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Heartbeat timeout" to 2_000: "heartbeat timeout before a backup votes for a view change";
    ViewChangeWait "view-change-wait" knobs.view_change_wait_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "View change timeout" to 2_000: "view change timeout";
    VoteResend "vote-resend" knobs.vote_resend_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Vote resend" to 500: "resend interval for view change votes";
    VoteExpiry "vote-expiry" knobs.vote_expiry_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Vote expiry" to 2_000: "lifetime of a view change vote";
    PrepareResend "prepare-resend" knobs.prepare_resend_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Prepare resend" to 500: "initial resend interval for Prepares";
    Abdicate "abdicate" knobs.abdicate_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Abdication timeout" to 4_000: "time without a commit before the primary abdicates";
    Probe "probe" knobs.probe_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Probe interval" to 500: "interval between a recovering replica's probes for the current view";
    ProbeAttempts "probe-attempts" knobs.probe_attempts_max: Number(1, 1_000)
        Timeouts "Probe attempts" to 50: "unanswered probes before a recovering replica votes for a view change";
    RepairRetry "repair-retry" knobs.repair_retry_ticks: Ticks(1, TIMEOUT_TICKS_MAX)
        Timeouts "Repair timeout" to 500: "repair request timeout";
    RepairChunk "repair-chunk" knobs.repair_chunk_max: Number(1, 1_024)
        Limits "Repair batch" to 128: "maximum ops per repair request";
    Pipeline "pipeline" knobs.pipeline_max: Number(1, 64) [FixedAtStart]
        Limits "Pipeline": "maximum ops waiting for a quorum";
    Slots "slots" knobs.journal_slots: Number(16, 1 << 20) [FixedAtStart]
        Limits "WAL slots": "number of WAL slots, at least three times the pipeline";
    Sessions "sessions" knobs.sessions_max: Number(1, 1_024) [FixedAtStart]
        Limits "Sessions": "maximum client sessions per group; the least recently used is evicted";
    Tear "tear" faults.disk.tear_per_million: Rate
        Disks "Torn writes": "probability that a crash tears a write that was not fsynced";
    Rot "rot" faults.disk.rot_per_million: Rate [InjectsFaults]
        Disks "Corruption" to 200_000: "probability that a written block is corrupted (bit rot)";
    Misdirect "misdirect" faults.disk.misdirect_per_million: Rate [InjectsFaults]
        Disks "Misdirected writes" to 200_000: "probability that a prepare is written to the wrong WAL slot";
    Lie "lie" faults.disk.lie_per_million: Rate [InjectsFaults]
        Disks "Ignored fsync" to 20_000: "probability per tick that a disk starts ignoring fsync";
    Slow "slow" faults.disk.slow_per_million: Rate [InjectsFaults]
        Disks "Slow disk" to 20_000: "probability per tick that a disk becomes temporarily slow";
    Atlas "atlas" faults.disk.atlas: Word(NO_YES)
        Disks "Fault atlas": "whether the fault atlas limits disk faults to recoverable ones";
    ClockOffsetMax "clock-offset-max" faults.clock.offset_max_ms: Number(0, OFFSET_MS_MAX) [FixedAtStart, InjectsFaults]
        Clocks "Clock offset (ms)": "maximum clock offset, in milliseconds";
    ClockDriftMax "clock-drift-max" faults.clock.drift_max_ppm: Number(0, DRIFT_PPM_MAX) [FixedAtStart, InjectsFaults]
        Clocks "Clock drift (ppm)": "maximum clock drift, in ppm";
    Plane "plane" workload.plane: Word(PLANES)
        Workload "Request mix": "which kinds of request the clients send" + ": `partition`, `metadata`, `mixed`, `uniform`, `lifecycle`, `consumer`, `producer`";
    AckQuorumRatio "ack-quorum-ratio" workload.ack_quorum_ratio_per_million: Rate [OfSimulator]
        Workload "Persisted topics": "fraction of new topics with persisted durability";
    Shell "shell" workload.shell: Word(&["0", "1"]) [FixedAtStart, OfSimulator]
        Workload "Clients log in": "whether clients log in";
    Retention "retention" workload.retention: Number(1, RETENTION_MAX) [FixedAtStart]
        Limits "Retention": "messages retained per topic partition";
    StateChunk "state-chunk" knobs.state_chunk_bytes: Number(16, 65_536)
        Limits "Snapshot chunk" to 4_096: "state transfer chunk size, in bytes";
    Shards "shards" shards.count: Number(1, SHARDS_MAX as u32) [FixedAtStart]
        Limits "Shards": "shards per replica, 1 to 4";
    Mesh "mesh" shards.channel_frames_max: Number(1, 8_192) [FixedAtStart]
        Limits "Shard queue": "maximum frames queued for one shard";
    Wipe "wipe" faults.disk.wipe_per_million: Rate [InjectsFaults]
        Disks "Wiped disk" to 20_000: "probability per tick that a crashed replica's disk is wiped";
    Durability "durability" workload.durability: Word(DURABILITIES) [FixedAtStart, OfReplicas]
        Workload "Durability": "whether the first topic acks after fsync or from memory" + ": `persisted`, `replicated`";
    ClusterCrash "cluster-crash" faults.cluster_crash_per_million: Rate [InjectsFaults]
        Crashes "Cluster crash rate" to 50_000: "probability per tick of one crash in the whole cluster";
    ClusterRestart "cluster-restart" faults.cluster_restart_per_million: Rate [InjectsFaults]
        Crashes "Cluster restart rate" to 200_000: "probability per tick of one restart in the whole cluster";
    OffsetQuorum "offset-quorum" workload.offset_quorum_ratio_per_million: Rate [OfSimulator]
        Workload "Replicated offsets": "fraction of consumer offsets stored through the log; the rest stay in the primary's memory";
    SyncFail "sync-fail" faults.disk.sync_fail_per_million: Rate [InjectsFaults]
        Disks "Failed fsync" to 20_000: "probability per tick that a disk's next fsync fails";
    ReadFail "read-fail" faults.disk.read_fail_per_million: Rate [InjectsFaults]
        Disks "Failed read" to 200_000: "probability per tick that a disk's next read fails";
    DiskFull "disk-full" faults.disk.full_per_million: Rate [InjectsFaults]
        Disks "Full disk" to 20_000: "probability per tick that a disk becomes temporarily full";
    Serial "serial" workload.serial: Word(NO_YES)
        Workload "Serial clients": "whether a client has at most one request in flight across all groups";
    Jitter "jitter" knobs.jitter: Word(NO_YES)
        Timeouts "Jitter": "whether retries add random jitter";
    Batch "batch" workload.batch: Number(0, BATCH_MAX)
        Workload "Batch size": "messages per write; 0 picks 1 to 4 at random";
    CrashStability "crash-stability" faults.crash_stability_ticks: Ticks(0, TIMEOUT_TICKS_MAX)
        Crashes "Minimum downtime" to 1_000: "minimum downtime after a random crash";
    RestartStability "restart-stability" faults.restart_stability_ticks: Ticks(0, TIMEOUT_TICKS_MAX)
        Crashes "Minimum uptime" to 1_000: "minimum uptime between a restart and a random crash";
    Hold "hold" faults.network.hold_per_million: Rate [InjectsFaults]
        Network "Hold on one link" to 50_000: "probability per tick that a replica link starts holding one message type, or releases all";
    ViewChangeCrash "view-change-crash" faults.view_change_crash_per_million: Rate [InjectsFaults]
        Crashes "Crash bursts" to 200_000: "probability per tick, while a view is new, of a burst that crashes each replica with probability \
         0.5";
    HoldAll "hold-all" faults.network.hold_all_per_million: Rate [InjectsFaults]
        Network "Hold on all links" to 50_000: "probability per tick that all replica links pick new message types to hold";
    Ordered "ordered" faults.network.ordered: Word(NO_YES)
        Network "Ordered links": "whether each link delivers packets in the order they were sent, like TCP";
    SnapshotRot "snapshot-rot" faults.disk.snapshot_rot_per_million: Rate [InjectsFaults]
        Disks "Corrupt snapshot" to 20_000: "probability per tick that a snapshot of a crashed replica is corrupted";
    SuperblockRot "superblock-rot" faults.disk.superblock_rot_per_million: Rate [InjectsFaults]
        Disks "Corrupt superblock" to 20_000: "probability per tick that a superblock copy of a crashed replica is corrupted";
    ReplicationQuorum "replication-quorum" deployment.replication_quorum: Word(QUORUMS) [FixedAtStart, OfReplicas]
        Deployment "Replication quorum": "acks needed to commit an op" + ": `auto`, or 1 to the number of replicas";
    ViewChangeQuorum "view-change-quorum" deployment.view_change_quorum: Word(QUORUMS) [FixedAtStart, OfReplicas]
        Deployment "View change quorum": "votes and logs needed for a view change" + ": `auto`, or 1 to the number of replicas";
    Regions "regions" regions.replicas: Placement [FixedAtStart]
        Deployment "Regions": "regions of the replicas" + ": `1`, `2` or `3` regions in turn, or a letter for each, such as `aabbc`";
    ClientRegions "client-regions" regions.clients: Placement [FixedAtStart]
        Deployment "Client regions": "regions of the clients" + ": `1`, `2` or `3` regions in turn, or a letter for each, such as `bc`";
    RegionLatency "region-latency" regions.latency: Latencies [FixedAtStart]
        Deployment "Region latency": "one-way latency added between regions" + ", in ticks: one value, or three for A-B, A-C and B-C, such as `4-7-10`";
    RetryTo "retry-to" workload.retries_to_all: Word(&["next", "all"])
        Deployment "Clients retry on": "replicas to which a client resends a request" + ": `next`, `all`";
    RegionJitter "region-jitter" regions.delays.jitter_ticks: Ticks(0, 100)
        Network "Region jitter" to 20: "maximum random delay of a packet between regions";
    RegionSpike "region-spike" regions.delays.spike_per_million: Rate
        Network "Region spike rate" to 500_000: "probability per second that a region has a latency spike";
    RegionSpikeMax "region-spike-max" regions.delays.spike_ticks_max: Ticks(1, 100)
        Network "Region spike delay": "maximum delay that a latency spike adds between regions";
    Members "members" deployment.members: Replicas [FixedAtStart, OfReplicas]
        Deployment "Members": "machines that start as members; the others are spares" + ": `all`, or their ids, such as `012`";
    OwnClient "own-client" workload.has_own_client: Word(NO_YES) [FixedAtStart]
        Deployment "Your own client": "whether C0 sends only your requests, and no background load";
    WhenFull "when-full" workload.refuses_when_full: Word(&["discard", "refuse"]) [FixedAtStart, OfReplicas]
        Deployment "When retention is full": "what a full topic partition does with a write that is not typed"
        + ": `discard` its oldest messages, or `refuse` the write";
}
