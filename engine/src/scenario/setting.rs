//! The table of all settings: fault rates, network parameters, and protocol timeouts and limits. A
//! setting has the same name in URLs (`loss=0.02`) and in scripts (`set.loss.20000`).

use serde::Serialize;

use super::network::PartitionMode;
use super::problem::{Problem, parse_u32};
use super::rate::{MILLION, Rate, millionths_to_text, parse_probability_ppm, parse_rate};
use super::regions::{latencies_text, parse_latencies, parse_placement, placement_text};
use super::script::skew::{DRIFT_PPM_MAX, OFFSET_MS_MAX};
use super::setting_value::{
    AsNumber, DURABILITIES, NO_YES, PARTITION_MODES, PARTITION_SYMMETRIES, PLANES, QUORUMS,
    SURVIVORS,
};
use super::suggest;
use super::values::Values;
use crate::deployment::Latencies;
use crate::error::InputError;
use crate::ids::SHARDS_MAX;
use crate::machine::RETENTION_MAX;
use crate::machine::codec::BATCH_MAX;

/// The text syntax of a setting's value. All values are `u32` internally.
enum Syntax {
    /// A probability in ppm, written as a decimal in URLs and as an integer in actions.
    Rate,
    /// An integer within inclusive bounds.
    Number(u32, u32),
    /// One of these keywords. The value is the keyword's index.
    Word(&'static [&'static str]),
    /// A number of regions, or a letter for each replica or client.
    Placement,
    /// The ticks between any two regions, or between each pair.
    Latencies,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Flag {
    /// The setting cannot change during a run. WAL rings, tables, clocks and shards are created
    /// once at the start, and checkpoint positions and retention must be the same on every replica.
    FixedAtStart,
    /// The setting injects random faults that can also be written as script actions. Packet loss,
    /// duplication, latency and torn writes do not count: they are drawn per packet or write, and
    /// so recur unchanged in a scripted run.
    InjectsFaults,
}

/// Maximum timeout, low enough to stay reasonable after backoff doubles it up to 16 times.
const TIMEOUT_TICKS_MAX: u32 = 100_000;

/// Defines [`Setting`]. Each row has the variant, the URL key, the field of [`Values`], the value
/// syntax, optional flags, and the description from docs/links.md. A part after `+` gives the unit
/// or the keywords, which a control shows by itself.
macro_rules! settings {
    ($(
        $setting:ident $key:literal $($field:ident).+: $syntax:ident $(($($bound:expr),+))? $([$($flag:ident),+])?
        $meaning:literal $(+ $values:literal)?;
    )+) => {
        /// A fault rate, timeout or limit. Probabilities are in ppm.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum Setting {
            $(#[doc = concat!($meaning $(, $values)?)] $setting,)+
        }

        impl Setting {
            /// All settings, in the order that URLs list them.
            pub const EVERY: &[Self] = &[$(Self::$setting),+];

            /// Returns the setting's name in URLs and scripts.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$setting => $key,)+ }
            }

            /// Returns a short description of the setting.
            #[must_use]
            pub fn meaning(self) -> &'static str {
                match self { $(Self::$setting => concat!($meaning $(, $values)?),)+ }
            }

            /// Returns the description without the unit or keywords.
            pub(crate) fn summary(self) -> &'static str {
                let length = match self { $(Self::$setting => $meaning.len(),)+ };
                &self.meaning()[..length]
            }

            fn syntax(self) -> Syntax {
                match self { $(Self::$setting => Syntax::$syntax $(($($bound),+))?,)+ }
            }

            fn flags(self) -> &'static [Flag] {
                match self { $(Self::$setting => &[$($(Flag::$flag),+)?],)+ }
            }

            /// Returns the setting's value in `values`.
            #[must_use]
            pub fn read(self, values: &Values) -> u32 {
                match self { $(Self::$setting => values.$($field).+.to_number(),)+ }
            }

            fn put(self, value: u32, values: &mut Values) {
                match self { $(Self::$setting => values.$($field).+ = AsNumber::from_number(value),)+ }
            }
        }
    };
}

settings! {
    Crash "crash" faults.crash_per_million: Rate [InjectsFaults]
        "crash probability per replica per tick";
    Restart "restart" faults.restart_per_million: Rate [InjectsFaults]
        "restart probability per crashed replica per tick";
    CrashPrimary "crash-primary" faults.crash_primary: Word(NO_YES)
        "whether random crashes can hit the primary";
    MinSurvivors "min-survivors" faults.min_survivors: Word(SURVIVORS)
        "minimum number of replicas that random crashes leave running";
    Loss "loss" faults.network.loss_per_million: Rate
        "packet loss probability";
    Replay "replay" faults.network.replay_per_million: Rate
        "packet duplication probability";
    DelayMin "delay-min" faults.network.delay_min_ticks: Number(1, 10_000)
        "minimum network latency" + ", in ticks";
    DelayMean "delay-mean" faults.network.delay_mean_ticks: Number(1, 10_000)
        "mean network latency" + ", in ticks";
    // At least 2, or the second of two consecutive packets would always evict the first.
    Capacity "capacity" faults.network.link_capacity: Number(2, 1_024)
        "maximum packets in flight per link";
    Partition "partition" faults.network.partition_per_million: Rate [InjectsFaults]
        "probability per tick that a network partition starts";
    Unpartition "unpartition" faults.network.unpartition_per_million: Rate
        "probability per tick that a network partition heals";
    PartitionStability "partition-stability" faults.network.partition_stability_ticks: Number(0, TIMEOUT_TICKS_MAX)
        "minimum duration of a network partition" + ", in ticks";
    UnpartitionStability "unpartition-stability" faults.network.unpartition_stability_ticks: Number(0, TIMEOUT_TICKS_MAX)
        "minimum time between network partitions" + ", in ticks";
    PartitionMode "partition-mode" faults.network.partition_mode: Word(PARTITION_MODES)
        "how a network partition's sides are chosen" + ": `uniform-size`, `uniform-partition`, `isolate-single`";
    PartitionSymmetry "partition-symmetry" faults.network.partition_symmetry: Word(PARTITION_SYMMETRIES)
        "whether network partitions block both directions or only one";
    Clog "clog" faults.network.clog_per_million: Rate [InjectsFaults]
        "clog probability per link per tick";
    ClogMean "clog-mean" faults.network.clog_mean_ticks: Number(0, TIMEOUT_TICKS_MAX)
        "mean clog duration" + ", in ticks";
    Load "load" workload.load_per_million: Rate
        "probability per tick that an idle client sends a request";
    Retry "retry" workload.retry_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "client timeout before it resends a request" + ", in ticks";
    Heartbeat "heartbeat" knobs.heartbeat_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "heartbeat interval" + ", in ticks";
    HeartbeatWait "heartbeat-wait" knobs.heartbeat_wait_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "heartbeat timeout before a backup votes for a view change" + ", in ticks";
    ViewChangeWait "view-change-wait" knobs.view_change_wait_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "view change timeout" + ", in ticks";
    VoteResend "vote-resend" knobs.vote_resend_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "resend interval for view change votes" + ", in ticks";
    VoteExpiry "vote-expiry" knobs.vote_expiry_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "lifetime of a view change vote" + ", in ticks";
    PrepareResend "prepare-resend" knobs.prepare_resend_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "initial resend interval for Prepares" + ", in ticks";
    Abdicate "abdicate" knobs.abdicate_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "time without a commit before the primary abdicates" + ", in ticks";
    Probe "probe" knobs.probe_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "interval between a recovering replica's probes for the current view" + ", in ticks";
    ProbeAttempts "probe-attempts" knobs.probe_attempts_max: Number(1, 1_000)
        "unanswered probes before a recovering replica votes for a view change";
    RepairRetry "repair-retry" knobs.repair_retry_ticks: Number(1, TIMEOUT_TICKS_MAX)
        "repair request timeout" + ", in ticks";
    RepairChunk "repair-chunk" knobs.repair_chunk_max: Number(1, 1_024)
        "maximum ops per repair request";
    Pipeline "pipeline" knobs.pipeline_max: Number(1, 64) [FixedAtStart]
        "maximum ops waiting for a quorum";
    Slots "slots" knobs.journal_slots: Number(16, 1 << 20) [FixedAtStart]
        "number of WAL slots, at least three times the pipeline";
    Sessions "sessions" knobs.sessions_max: Number(1, 1_024) [FixedAtStart]
        "maximum client sessions per group; the least recently used is evicted";
    Tear "tear" faults.disk.tear_per_million: Rate
        "probability that a crash tears a write that was not fsynced";
    Rot "rot" faults.disk.rot_per_million: Rate [InjectsFaults]
        "probability that a written block is corrupted (bit rot)";
    Misdirect "misdirect" faults.disk.misdirect_per_million: Rate [InjectsFaults]
        "probability that a prepare is written to the wrong WAL slot";
    Lie "lie" faults.disk.lie_per_million: Rate [InjectsFaults]
        "probability per tick that a disk starts ignoring fsync";
    Slow "slow" faults.disk.slow_per_million: Rate [InjectsFaults]
        "probability per tick that a disk becomes temporarily slow";
    Atlas "atlas" faults.disk.atlas: Word(NO_YES)
        "whether the fault atlas limits disk faults to recoverable ones";
    ClockOffsetMax "clock-offset-max" faults.clock.offset_max_ms: Number(0, OFFSET_MS_MAX) [FixedAtStart, InjectsFaults]
        "maximum clock offset, in milliseconds";
    ClockDriftMax "clock-drift-max" faults.clock.drift_max_ppm: Number(0, DRIFT_PPM_MAX) [FixedAtStart, InjectsFaults]
        "maximum clock drift, in ppm";
    Plane "plane" workload.plane: Word(PLANES)
        "request mix" + ": `partition`, `metadata`, `mixed`, `uniform`, `lifecycle`, `consumer`, `producer`";
    AckQuorumRatio "ack-quorum-ratio" workload.ack_quorum_ratio_per_million: Rate
        "fraction of new topics with persisted durability";
    Shell "shell" workload.shell: Word(&["0", "1"]) [FixedAtStart]
        "whether clients log in";
    Retention "retention" workload.retention: Number(1, RETENTION_MAX) [FixedAtStart]
        "messages retained per topic partition";
    StateChunk "state-chunk" knobs.state_chunk_bytes: Number(16, 65_536)
        "state transfer chunk size, in bytes";
    Shards "shards" shards.count: Number(1, SHARDS_MAX as u32) [FixedAtStart]
        "shards per replica, 1 to 4";
    Mesh "mesh" shards.channel_frames_max: Number(1, 8_192) [FixedAtStart]
        "maximum frames queued for one shard";
    Wipe "wipe" faults.disk.wipe_per_million: Rate [InjectsFaults]
        "probability per tick that a crashed replica's disk is wiped";
    Durability "durability" workload.durability: Word(DURABILITIES) [FixedAtStart]
        "whether the first topic acks after fsync or from memory" + ": `persisted`, `replicated`";
    ClusterCrash "cluster-crash" faults.cluster_crash_per_million: Rate [InjectsFaults]
        "probability per tick of one crash in the whole cluster";
    ClusterRestart "cluster-restart" faults.cluster_restart_per_million: Rate [InjectsFaults]
        "probability per tick of one restart in the whole cluster";
    OffsetQuorum "offset-quorum" workload.offset_quorum_ratio_per_million: Rate
        "fraction of consumer offsets stored through the log; the rest stay in the primary's memory";
    SyncFail "sync-fail" faults.disk.sync_fail_per_million: Rate [InjectsFaults]
        "probability per tick that a disk's next fsync fails";
    ReadFail "read-fail" faults.disk.read_fail_per_million: Rate [InjectsFaults]
        "probability per tick that a disk's next read fails";
    DiskFull "disk-full" faults.disk.full_per_million: Rate [InjectsFaults]
        "probability per tick that a disk becomes temporarily full";
    Serial "serial" workload.serial: Word(NO_YES)
        "whether a client has at most one request in flight across all groups";
    Jitter "jitter" knobs.jitter: Word(NO_YES)
        "whether retries add random jitter";
    Batch "batch" workload.batch: Number(0, BATCH_MAX)
        "messages per write; 0 picks 1 to 4 at random";
    CrashStability "crash-stability" faults.crash_stability_ticks: Number(0, TIMEOUT_TICKS_MAX)
        "minimum downtime after a random crash" + ", in ticks";
    RestartStability "restart-stability" faults.restart_stability_ticks: Number(0, TIMEOUT_TICKS_MAX)
        "minimum uptime between a restart and a random crash" + ", in ticks";
    Hold "hold" faults.network.hold_per_million: Rate [InjectsFaults]
        "probability per tick that a replica link starts holding one message type, or releases all";
    ViewChangeCrash "view-change-crash" faults.view_change_crash_per_million: Rate [InjectsFaults]
        "probability per tick, while a view is new, of a burst that crashes each replica with probability \
         0.5";
    HoldAll "hold-all" faults.network.hold_all_per_million: Rate [InjectsFaults]
        "probability per tick that all replica links pick new message types to hold";
    Ordered "ordered" faults.network.ordered: Word(NO_YES)
        "whether each link delivers packets in the order they were sent, like TCP";
    SnapshotRot "snapshot-rot" faults.disk.snapshot_rot_per_million: Rate [InjectsFaults]
        "probability per tick that a snapshot of a crashed replica is corrupted";
    SuperblockRot "superblock-rot" faults.disk.superblock_rot_per_million: Rate [InjectsFaults]
        "probability per tick that a superblock copy of a crashed replica is corrupted";
    ReplicationQuorum "replication-quorum" mutations.deployment.replication_quorum: Word(QUORUMS) [FixedAtStart]
        "acks needed to commit an op" + ": `auto`, or 1 to the number of replicas";
    ViewChangeQuorum "view-change-quorum" mutations.deployment.view_change_quorum: Word(QUORUMS) [FixedAtStart]
        "votes and logs needed for a view change" + ": `auto`, or 1 to the number of replicas";
    Regions "regions" mutations.deployment.replica_regions: Placement [FixedAtStart]
        "regions of the replicas" + ": `1`, `2` or `3` regions in turn, or a letter for each, such as `aabbc`";
    ClientRegions "client-regions" mutations.deployment.client_regions: Placement [FixedAtStart]
        "regions of the clients" + ": `1`, `2` or `3` regions in turn, or a letter for each, such as `bc`";
    RegionLatency "region-latency" mutations.deployment.region_latency: Latencies [FixedAtStart]
        "one-way latency added between regions" + ", in ticks: one value, or three for A-B, A-C and B-C, such as `4-7-10`";
    RetryTo "retry-to" mutations.deployment.retries_to_all: Word(&["next", "all"])
        "replicas to which a client resends a request" + ": `next`, `all`";
}

impl Setting {
    /// The settings up to `superblock-rot`. The array's length is part of the released API.
    #[deprecated = "use `Setting::all`"]
    pub const ALL: [Self; 67] = *Self::EVERY.first_chunk().expect("no setting is removed");

    /// Iterates over [`Self::EVERY`].
    pub fn all() -> impl Iterator<Item = Self> + Clone {
        Self::EVERY.iter().copied()
    }

    /// Whether the setting is part of the run's deployment, which only `sweep --all` draws at random.
    pub(crate) fn is_deployment(self) -> bool {
        matches!(
            self,
            Self::ReplicationQuorum
                | Self::ViewChangeQuorum
                | Self::Regions
                | Self::ClientRegions
                | Self::RegionLatency
                | Self::RetryTo
        )
    }

    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::all().find(|setting| setting.name() == name)
    }

    /// The timeouts and intervals of replicas and clients.
    pub(crate) const TIMEOUTS: [Self; 10] = [
        Self::Retry,
        Self::Heartbeat,
        Self::HeartbeatWait,
        Self::ViewChangeWait,
        Self::VoteResend,
        Self::VoteExpiry,
        Self::PrepareResend,
        Self::Abdicate,
        Self::Probe,
        Self::RepairRetry,
    ];

    pub(crate) fn is_probability(self) -> bool {
        matches!(self.syntax(), Syntax::Rate)
    }

    /// The valid values, apart from those that encode a list.
    pub(crate) fn range(self) -> std::ops::RangeInclusive<u32> {
        match self.syntax() {
            Syntax::Rate => 0..=MILLION,
            Syntax::Number(low, high) => low..=high,
            Syntax::Word(words) => 0..=u32::try_from(words.len()).unwrap_or(0).saturating_sub(1),
            Syntax::Placement => 1..=3,
            Syntax::Latencies => 0..=Latencies::TICKS_MAX.into(),
        }
    }

    #[must_use]
    pub fn changes_while_running(self) -> bool {
        !self.flags().contains(&Flag::FixedAtStart)
    }

    /// Whether the setting injects random faults that can also be written as actions.
    #[must_use]
    pub fn injects_faults(self) -> bool {
        self.flags().contains(&Flag::InjectsFaults)
    }

    /// Writes the value. Enabling network partitions also picks a partition mode if there is none.
    pub fn write(self, value: u32, values: &mut Values) {
        self.put(value, values);
        let network = &mut values.faults.network;
        if self == Self::Partition && value > 0 && network.partition_mode == PartitionMode::None {
            network.partition_mode = PartitionMode::UniformSize;
        }
    }

    pub(crate) fn check(self, value: u32) -> Result<(), Problem> {
        let (low, high) = self.range().into_inner();
        let is_list = matches!(self.syntax(), Syntax::Placement | Syntax::Latencies);
        if (low..=high).contains(&value)
            || is_list && self.parse_for_url(&self.text_for_link(value)) == Ok(value)
        {
            return Ok(());
        }
        let expected = format!("a whole number from {low} to {high}");
        Err(Problem::new(value.to_string(), expected))
    }

    /// Parses a value in URL syntax, where a rate is a decimal probability.
    pub(crate) fn parse_for_url(self, text: &str) -> Result<u32, Problem> {
        match self.syntax() {
            Syntax::Rate => parse_probability_ppm(text),
            Syntax::Number(low, high) => parse_u32(text, low, high),
            Syntax::Word(words) => parse_word(words, text),
            Syntax::Placement => parse_placement(text),
            Syntax::Latencies => parse_latencies(text),
        }
    }

    /// Parses a value in URL syntax. `what` names the input in errors. Probabilities are rounded to whole
    /// ppm; see [`Self::rounded`].
    ///
    /// # Errors
    /// If the text is not a valid value for this setting.
    pub fn value_from_text(self, what: &str, text: &str) -> Result<u32, InputError> {
        let value = match self.syntax() {
            Syntax::Rate => Rate::parse(text).map(|rate| rate.per_million),
            _ => self.parse_for_url(text),
        };
        value.map_err(|problem| problem.at(what))
    }

    /// Returns the rounded value if `text` is a probability finer than 1 ppm.
    #[must_use]
    pub fn rounded(self, text: &str) -> Option<String> {
        let rate = Rate::parse(text).ok()?;
        let is_rounded = matches!(self.syntax(), Syntax::Rate) && !rate.is_exact;
        is_rounded.then(|| millionths_to_text(rate.per_million))
    }

    /// Parses a value in script syntax, where a rate is an integer in ppm.
    pub(crate) fn parse_for_action(self, text: &str) -> Result<u32, Problem> {
        match self.syntax() {
            Syntax::Rate => parse_rate(text),
            _ => self.parse_for_url(text),
        }
    }

    /// Formats a value in URL syntax.
    #[must_use]
    pub fn text_for_link(self, value: u32) -> String {
        match self.syntax() {
            Syntax::Rate => millionths_to_text(value),
            Syntax::Number(..) => value.to_string(),
            Syntax::Word(words) => word_at(words, value),
            Syntax::Placement => placement_text(value),
            Syntax::Latencies => latencies_text(value),
        }
    }

    /// Formats a value in script syntax.
    #[must_use]
    pub fn text_for_action(self, value: u32) -> String {
        match self.syntax() {
            Syntax::Rate => value.to_string(),
            _ => self.text_for_link(value),
        }
    }
}

fn parse_word(words: &[&'static str], text: &str) -> Result<u32, Problem> {
    words
        .iter()
        .position(|&word| word == text)
        .and_then(|index| u32::try_from(index).ok())
        .ok_or_else(|| {
            let all = format!("one of {}", words.join(", "));
            Problem::invalid(text, suggest::closest_or(text, words.iter().copied(), all))
        })
}

fn word_at(words: &[&str], value: u32) -> String {
    usize::try_from(value)
        .ok()
        .and_then(|index| words.get(index))
        .map_or_else(|| value.to_string(), |&word| word.to_owned())
}
