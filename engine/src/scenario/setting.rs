//! Every single value of a run that a person can turn, one row each, under one name in links (`loss=0.02`)
//! and in the script (`set.loss.20000`): rates, network values, knobs of the protocol. Must never know what
//! a value does.

use serde::Serialize;

use super::as_number::{
    AsNumber, DURABILITIES, NO_YES, PARTITION_MODES, PARTITION_SYMMETRIES, PLANES, SURVIVORS,
};
use super::network::PartitionMode;
use super::problem::{Problem, number_u32, shown};
use super::rate::{MILLION, Rate, millionths_to_text, parse_millionths, parse_rate};
use super::script::skew::{DRIFT_PPM_MAX, OFFSET_MS_MAX};
use super::suggest;
use super::values::Values;
use crate::error::InputError;
use crate::ids::SHARDS_MAX;
use crate::machine::RETENTION_MAX;
use crate::machine::codec::BATCH_MAX;

/// How a value is written. All are `u32` inside.
enum Form {
    /// Millionths: a decimal in links, an integer in actions.
    Rate,
    /// A whole number within bounds.
    Number(u32, u32),
    /// One of these words; the value is its place.
    Word(&'static [&'static str]),
}

/// What is peculiar to some settings.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mark {
    /// It cannot change while the run goes on. Rings and tables are sized once, at the start, when clocks are
    /// drawn, too, and shards made; checkpoints stand at the same ops on every replica; what a partition keeps
    /// must be equal on every replica.
    AtStart,
    /// Its dice inject faults that a script has acts for. Loss, copies, delays and torn writes are drawn for
    /// each packet and write instead, and fall the same in a script.
    Injects,
}

/// Waits double up to 16 times, and what doubles must stay a sane number of ticks.
const TICKS_HIGH: u32 = 100_000;

/// A row: the name in this code, the key in links, the value of the run that it turns, how that is written,
/// what is peculiar to it, and what it means, as docs/links.md has it.
macro_rules! settings {
    ($(
        $setting:ident $key:literal $($field:ident).+: $form:ident $(($($bound:expr),+))? $([$($mark:ident),+])?
        $meaning:literal;
    )+) => {
        /// A fault rate, timeout or limit. Probabilities are in ppm.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum Setting {
            $(#[doc = $meaning] $setting,)+
        }

        impl Setting {
            /// All settings, in the order of links.
            pub const ALL: [Self; [$($key),+].len()] = [$(Self::$setting),+];

            /// The name, as links and scripts spell it.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$setting => $key,)+ }
            }

            /// What it means, in a few words.
            #[must_use]
            pub fn meaning(self) -> &'static str {
                match self { $(Self::$setting => $meaning,)+ }
            }

            fn form(self) -> Form {
                match self { $(Self::$setting => Form::$form $(($($bound),+))?,)+ }
            }

            fn marks(self) -> &'static [Mark] {
                match self { $(Self::$setting => &[$($(Mark::$mark),+)?],)+ }
            }

            /// The value in a run.
            #[must_use]
            pub fn read(self, values: &Values) -> u32 {
                match self { $(Self::$setting => values.$($field).+.to_number(),)+ }
            }

            fn put(self, value: u32, values: &mut Values) {
                match self { $(Self::$setting => values.$($field).+ = AsNumber::of_number(value),)+ }
            }
        }
    };
}

settings! {
    Crash "crash" faults.crash_per_million: Rate [Injects]
        "crash probability per replica per tick";
    Restart "restart" faults.restart_per_million: Rate [Injects]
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
        "minimum network latency, in ticks";
    DelayMean "delay-mean" faults.network.delay_mean_ticks: Number(1, 10_000)
        "mean network latency, in ticks";
    // A full link lets go of an earlier packet for the next. With room for one, whoever sends two in a row
    // never gets the first across.
    Capacity "capacity" faults.network.link_capacity: Number(2, 1_024)
        "maximum packets in flight per link";
    Partition "partition" faults.network.partition_per_million: Rate [Injects]
        "probability per tick that a network partition starts";
    Unpartition "unpartition" faults.network.unpartition_per_million: Rate
        "probability per tick that a network partition heals";
    PartitionStability "partition-stability" faults.network.partition_stability_ticks: Number(0, TICKS_HIGH)
        "minimum duration of a network partition, in ticks";
    UnpartitionStability "unpartition-stability" faults.network.unpartition_stability_ticks: Number(0, TICKS_HIGH)
        "minimum time between network partitions, in ticks";
    PartitionMode "partition-mode" faults.network.partition_mode: Word(PARTITION_MODES)
        "how a network partition's sides are chosen: `uniform-size`, `uniform-partition`, `isolate-single`";
    PartitionSymmetry "partition-symmetry" faults.network.partition_symmetry: Word(PARTITION_SYMMETRIES)
        "whether network partitions block both directions or only one";
    Clog "clog" faults.network.clog_per_million: Rate [Injects]
        "clog probability per link per tick";
    ClogMean "clog-mean" faults.network.clog_mean_ticks: Number(0, TICKS_HIGH)
        "mean clog duration, in ticks";
    Load "load" workload.load_per_million: Rate
        "probability per tick that an idle client sends a request";
    Retry "retry" workload.retry_ticks: Number(1, TICKS_HIGH)
        "client timeout before it retries on the next replica, in ticks";
    Heartbeat "heartbeat" knobs.heartbeat_ticks: Number(1, TICKS_HIGH)
        "heartbeat interval, in ticks";
    HeartbeatWait "heartbeat-wait" knobs.heartbeat_wait_ticks: Number(1, TICKS_HIGH)
        "heartbeat timeout before a backup votes for a view change, in ticks";
    ViewChangeWait "view-change-wait" knobs.view_change_wait_ticks: Number(1, TICKS_HIGH)
        "view change timeout, in ticks";
    VoteResend "vote-resend" knobs.vote_resend_ticks: Number(1, TICKS_HIGH)
        "resend interval for view change votes, in ticks";
    VoteExpiry "vote-expiry" knobs.vote_expiry_ticks: Number(1, TICKS_HIGH)
        "lifetime of a view change vote, in ticks";
    PrepareResend "prepare-resend" knobs.prepare_resend_ticks: Number(1, TICKS_HIGH)
        "initial resend interval for Prepares, in ticks";
    Abdicate "abdicate" knobs.abdicate_ticks: Number(1, TICKS_HIGH)
        "time without a commit before the primary abdicates, in ticks";
    Probe "probe" knobs.probe_ticks: Number(1, TICKS_HIGH)
        "interval between a recovering replica's probes for the current view, in ticks";
    ProbeAttempts "probe-attempts" knobs.probe_attempts_max: Number(1, 1_000)
        "unanswered probes before a recovering replica votes for a view change";
    RepairRetry "repair-retry" knobs.repair_retry_ticks: Number(1, TICKS_HIGH)
        "repair request timeout, in ticks";
    RepairChunk "repair-chunk" knobs.repair_chunk_max: Number(1, 1_024)
        "maximum ops per repair request";
    Pipeline "pipeline" knobs.pipeline_max: Number(1, 64) [AtStart]
        "maximum ops waiting for a quorum";
    Slots "slots" knobs.journal_slots: Number(16, 1 << 20) [AtStart]
        "number of WAL slots, at least three times the pipeline";
    Sessions "sessions" knobs.sessions_max: Number(1, 1_024) [AtStart]
        "maximum client sessions per group; the least recently used is evicted";
    Tear "tear" faults.disk.tear_per_million: Rate
        "probability that a crash tears a write that was not fsynced";
    Rot "rot" faults.disk.rot_per_million: Rate [Injects]
        "probability that a written block is corrupted (bit rot)";
    Misdirect "misdirect" faults.disk.misdirect_per_million: Rate [Injects]
        "probability that a prepare is written to the wrong WAL slot";
    Lie "lie" faults.disk.lie_per_million: Rate [Injects]
        "probability per tick that a disk starts ignoring fsync";
    Slow "slow" faults.disk.slow_per_million: Rate [Injects]
        "probability per tick that a disk becomes temporarily slow";
    Atlas "atlas" faults.disk.atlas: Word(NO_YES)
        "whether the fault atlas limits disk faults to recoverable ones";
    ClockOffsetMax "clock-offset-max" faults.clock.offset_max_ms: Number(0, OFFSET_MS_MAX) [AtStart, Injects]
        "maximum clock offset, in milliseconds";
    ClockDriftMax "clock-drift-max" faults.clock.drift_max_ppm: Number(0, DRIFT_PPM_MAX) [AtStart, Injects]
        "maximum clock drift, in ppm";
    Plane "plane" workload.plane: Word(PLANES)
        "request mix: `partition`, `metadata`, `mixed`, `uniform`, `lifecycle`, `consumer`, `producer`";
    AckQuorumRatio "ack-quorum-ratio" workload.ack_quorum_ratio_per_million: Rate
        "fraction of new topics with persisted durability";
    Shell "shell" workload.shell: Word(&["0", "1"]) [AtStart]
        "whether clients log in";
    Retention "retention" workload.retention: Number(1, RETENTION_MAX) [AtStart]
        "messages retained per topic partition";
    StateChunk "state-chunk" knobs.state_chunk_bytes: Number(16, 65_536)
        "state transfer chunk size, in bytes";
    Shards "shards" shards.count: Number(1, SHARDS_MAX as u32) [AtStart]
        "shards per replica, 1 to 4";
    Mesh "mesh" shards.channel_frames_max: Number(1, 8_192) [AtStart]
        "maximum frames queued for one shard";
    Wipe "wipe" faults.disk.wipe_per_million: Rate [Injects]
        "probability per tick that a crashed replica's disk is wiped";
    Durability "durability" workload.durability: Word(DURABILITIES) [AtStart]
        "whether the first topic acks after fsync or from memory: `persisted`, `replicated`";
    ClusterCrash "cluster-crash" faults.cluster_crash_per_million: Rate [Injects]
        "probability per tick of one crash in the whole cluster";
    ClusterRestart "cluster-restart" faults.cluster_restart_per_million: Rate [Injects]
        "probability per tick of one restart in the whole cluster";
    OffsetQuorum "offset-quorum" workload.offset_quorum_ratio_per_million: Rate
        "fraction of consumer offsets stored through the log; the rest stay in the primary's memory";
    SyncFail "sync-fail" faults.disk.sync_fail_per_million: Rate [Injects]
        "probability per tick that a disk's next fsync fails";
    ReadFail "read-fail" faults.disk.read_fail_per_million: Rate [Injects]
        "probability per tick that a disk's next read fails";
    DiskFull "disk-full" faults.disk.full_per_million: Rate [Injects]
        "probability per tick that a disk becomes temporarily full";
    Serial "serial" workload.serial: Word(NO_YES)
        "whether a client has at most one request in flight across all groups";
    Jitter "jitter" knobs.jitter: Word(NO_YES)
        "whether retries add random jitter";
    Batch "batch" workload.batch: Number(0, BATCH_MAX)
        "messages per write; 0 picks 1 to 4 at random";
    CrashStability "crash-stability" faults.crash_stability_ticks: Number(0, TICKS_HIGH)
        "minimum downtime after a random crash, in ticks";
    RestartStability "restart-stability" faults.restart_stability_ticks: Number(0, TICKS_HIGH)
        "minimum uptime between a restart and a random crash, in ticks";
    Hold "hold" faults.network.hold_per_million: Rate [Injects]
        "probability per tick that a replica link starts holding one message type, or releases all";
    ViewChangeCrash "view-change-crash" faults.view_change_crash_per_million: Rate [Injects]
        "probability per tick, while a view is new, of a burst that crashes each replica with probability \
         0.5";
    HoldAll "hold-all" faults.network.hold_all_per_million: Rate [Injects]
        "probability per tick that all replica links pick new message types to hold";
    Ordered "ordered" faults.network.ordered: Word(NO_YES)
        "whether each link delivers packets in the order they were sent, like TCP";
    SnapshotRot "snapshot-rot" faults.disk.snapshot_rot_per_million: Rate [Injects]
        "probability per tick that a snapshot of a crashed replica is corrupted";
    SuperblockRot "superblock-rot" faults.disk.superblock_rot_per_million: Rate [Injects]
        "probability per tick that a superblock copy of a crashed replica is corrupted";
}

impl Setting {
    /// The setting of a name, or nothing.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|setting| setting.name() == name)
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

    /// The values that it accepts.
    pub(crate) fn range(self) -> std::ops::RangeInclusive<u32> {
        match self.form() {
            Form::Rate => 0..=MILLION,
            Form::Number(low, high) => low..=high,
            Form::Word(words) => 0..=u32::try_from(words.len()).unwrap_or(0).saturating_sub(1),
        }
    }

    /// Whether it may change while the run goes on.
    #[must_use]
    pub fn changes_while_running(self) -> bool {
        !self.marks().contains(&Mark::AtStart)
    }

    /// Whether it injects random faults that can also be written as actions.
    #[must_use]
    pub fn injects_faults(self) -> bool {
        self.marks().contains(&Mark::Injects)
    }

    /// Changes the value in a run. A partition rate without a mode means partitions of any size, as
    /// the rate alone would do nothing.
    pub fn write(self, value: u32, values: &mut Values) {
        self.put(value, values);
        let network = &mut values.faults.network;
        if self == Self::Partition && value > 0 && network.partition_mode == PartitionMode::None {
            network.partition_mode = PartitionMode::UniformSize;
        }
    }

    /// Whether a value lies within the bounds of its setting.
    pub(crate) fn check(self, value: u32) -> Result<(), Problem> {
        let (low, high) = self.range().into_inner();
        if (low..=high).contains(&value) {
            return Ok(());
        }
        let expected = format!("a whole number from {low} to {high}");
        Err(Problem::new(value.to_string(), expected))
    }

    /// Reads the form of links: rates are probabilities.
    pub(crate) fn parse_for_link(self, text: &str) -> Result<u32, Problem> {
        match self.form() {
            Form::Rate => parse_millionths(text),
            Form::Number(low, high) => number_u32(text, low, high),
            Form::Word(words) => parse_word(words, text),
        }
    }

    /// Parses a value in URL syntax. `what` names the input in errors. Probabilities are rounded to whole
    /// ppm; see [`Self::rounded`].
    ///
    /// # Errors
    /// If the text is not a valid value for this setting.
    pub fn value_from_text(self, what: &str, text: &str) -> Result<u32, InputError> {
        let value = match self.form() {
            Form::Rate => Rate::parse(text).map(|rate| rate.per_million),
            _ => self.parse_for_link(text),
        };
        value.map_err(|problem| problem.at(what))
    }

    /// The rounded value, if the text is a probability finer than 1 ppm.
    #[must_use]
    pub fn rounded(self, text: &str) -> Option<String> {
        let rate = Rate::parse(text).ok()?;
        let is_rounded = matches!(self.form(), Form::Rate) && !rate.is_exact;
        is_rounded.then(|| millionths_to_text(rate.per_million))
    }

    /// Reads the form of actions: rates are integers per million.
    pub(crate) fn parse_for_action(self, text: &str) -> Result<u32, Problem> {
        match self.form() {
            Form::Rate => parse_rate(text),
            Form::Number(low, high) => number_u32(text, low, high),
            Form::Word(words) => parse_word(words, text),
        }
    }

    /// A value as links write it.
    #[must_use]
    pub fn text_for_link(self, value: u32) -> String {
        match self.form() {
            Form::Rate => millionths_to_text(value),
            Form::Number(..) => value.to_string(),
            Form::Word(words) => word_at(words, value),
        }
    }

    /// A value as actions write it.
    #[must_use]
    pub fn text_for_action(self, value: u32) -> String {
        match self.form() {
            Form::Rate | Form::Number(..) => value.to_string(),
            Form::Word(words) => word_at(words, value),
        }
    }
}

fn parse_word(words: &[&'static str], text: &str) -> Result<u32, Problem> {
    words
        .iter()
        .position(|&word| word == text)
        .and_then(|place| u32::try_from(place).ok())
        .ok_or_else(|| {
            let all = format!("one of {}", words.join(", "));
            Problem::new(
                shown(text),
                suggest::expected(text, words.iter().copied(), all),
            )
        })
}

fn word_at(words: &[&str], value: u32) -> String {
    usize::try_from(value)
        .ok()
        .and_then(|place| words.get(place))
        .map_or_else(|| value.to_string(), |&word| word.to_owned())
}
