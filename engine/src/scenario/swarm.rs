//! Swarm testing: derives the cluster size, faults, workload and timeouts from the seed.
//!
//! Each parameter has its own PRNG stream, keyed by its number in [`Parameter`], so adding a parameter
//! does not change the others.

use vsr::io::Durability;
use vsr::knobs::{Knobs, SLOTS_PER_PIPELINE};

use super::faults::{ClockFaults, DiskFaults, Faults, PageCacheFaults, Profile};
use super::network::{NetworkOptions, PartitionMode, PartitionSymmetry};
use super::plane::Plane;
use super::values::{Cluster, Values, Workload};
use crate::prng::{Purpose, Rng, Seeds};

/// A randomized swarm parameter. Append only, because its number is the key of its PRNG stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
enum Parameter {
    Replicas = 0,
    Clients = 1,
    DelayMin = 2,
    DelayMean = 3,
    Loss = 4,
    Replay = 5,
    Capacity = 6,
    Partition = 7,
    Unpartition = 8,
    PartitionStability = 9,
    UnpartitionStability = 10,
    PartitionMode = 11,
    PartitionSymmetry = 12,
    Clog = 13,
    ClogMean = 14,
    Crash = 15,
    Restart = 16,
    CrashPrimary = 17,
    Load = 18,
    Retry = 19,
    Heartbeat = 20,
    HeartbeatWait = 21,
    ViewChangeWait = 22,
    VoteResend = 23,
    VoteExpiry = 24,
    PrepareResend = 25,
    Abdicate = 26,
    Probe = 27,
    ProbeAttempts = 28,
    RepairRetry = 29,
    RepairChunk = 30,
    Pipeline = 31,
    Sessions = 32,
    Tear = 33,
    Rot = 34,
    Misdirect = 35,
    Slow = 36,
    ClockOffset = 37,
    ClockDrift = 38,
    Partitions = 39,
    SlotsPerPipeline = 40,
    StateChunk = 41,
    AckQuorumRatio = 42,
    Retention = 43,
    Shards = 44,
    Wipe = 45,
    ShardChannelCapacity = 46,
    Durability = 47,
    TimeoutDivisor = 48,
    Shell = 49,
    Survivors = 50,
    SyncFail = 51,
    ReadFail = 52,
    DiskFull = 53,
    FewSessions = 54,
    Jitter = 55,
    SmallFastCluster = 56,
    FewReplicas = 57,
    CrashStability = 58,
    RestartStability = 59,
    WorstCaseCrashes = 60,
    ManyCrashes = 61,
    ManyRestarts = 62,
    OftenReplicated = 63,
    Plane = 64,
    TargetViewChanges = 65,
    ViewChangeCrash = 66,
    Hold = 67,
    Isolate = 68,
    IsolateLonger = 69,
    IsolatePause = 70,
    HoldByType = 71,
    HoldByTypeRate = 72,
    Ordered = 73,
    SnapshotRot = 74,
    SuperblockRot = 75,
    Kill = 76,
    SecondStop = 77,
    PartialWriteback = 78,
    Hang = 79,
}

const _: () = assert!(
    Parameter::Replicas as u64 == 0
        && Parameter::Load as u64 == 18
        && Parameter::Survivors as u64 == 50,
    "append only: a value that is drawn under another number moves every swarm seed"
);

/// The minimum number of WAL slots in a valid run.
const SLOTS_MIN: u32 = 16;

/// Generates the random parameters of one swarm configuration from its seed.
struct SwarmRng(u64);

impl SwarmRng {
    fn rng(&self, parameter: Parameter) -> Rng {
        Rng::keyed(self.0, Purpose::Swarm, [parameter as u64, 0])
    }

    fn between(&self, parameter: Parameter, low: u32, high: u32) -> u32 {
        self.rng(parameter).between(low, high)
    }

    /// Picks a rate of `low..=high` tenths of a percent, and returns it in ppm.
    fn per_mille_rate(&self, parameter: Parameter, low: u32, high: u32) -> u32 {
        self.between(parameter, low, high) * 1_000
    }

    fn one_of<T: Copy, const N: usize>(&self, parameter: Parameter, all: [T; N]) -> T {
        let count = u32::try_from(N).unwrap_or(u32::MAX);
        all[self.rng(parameter).below(count) as usize]
    }

    fn between_u8(&self, parameter: Parameter, low: u8, high: u8) -> u8 {
        let value = self.between(parameter, u32::from(low), u32::from(high));
        u8::try_from(value).unwrap_or(high)
    }
}

impl Profile {
    /// Returns the profile's network settings. Swarm profiles derive them from the seed.
    #[must_use]
    pub(crate) fn network(self, seed: u64) -> NetworkOptions {
        match self {
            Self::None => NetworkOptions::none(),
            Self::Chaos => NetworkOptions {
                ordered: true,
                ..NetworkOptions::none()
            },
            Self::Light => NetworkOptions::light(),
            Self::Heavy => NetworkOptions::heavy(),
            Self::Swarm | Self::Swarm2 | Self::Swarm3 | Self::Swarm4 => draw_network(seed),
        }
    }

    pub(crate) fn page_cache_faults(self, seed: u64) -> PageCacheFaults {
        if self != Self::Swarm4 {
            return PageCacheFaults::default();
        }
        let rng = SwarmRng(Seeds::derive(seed).swarm);
        let share = |parameter| rng.one_of(parameter, [0, 500_000, 500_000, 900_000]);
        PageCacheFaults {
            kill_per_million: share(Parameter::Kill),
            second_stop_per_million: rng.one_of(Parameter::SecondStop, [0, 100_000, 300_000]),
            partial_writeback_per_million: share(Parameter::PartialWriteback),
            hang_per_million: share(Parameter::Hang),
        }
    }
}

/// Derives a swarm profile's network settings from the seed.
fn draw_network(seed: u64) -> NetworkOptions {
    let rng = SwarmRng(Seeds::derive(seed).swarm);
    let delay_min_ticks = rng.between(Parameter::DelayMin, 1, 3);
    let partition_mode = rng.one_of(
        Parameter::PartitionMode,
        [
            PartitionMode::None,
            PartitionMode::UniformSize,
            PartitionMode::UniformPartition,
            PartitionMode::IsolateSingle,
        ],
    );
    let partition_per_million = match partition_mode {
        PartitionMode::None => 0,
        PartitionMode::UniformSize
        | PartitionMode::UniformPartition
        | PartitionMode::IsolateSingle => rng.per_mille_rate(Parameter::Partition, 0, 30),
    };
    let symmetries = [PartitionSymmetry::Symmetric, PartitionSymmetry::Asymmetric];
    NetworkOptions {
        delay_min_ticks,
        delay_mean_ticks: rng.between(Parameter::DelayMean, delay_min_ticks, 10),
        loss_per_million: rng.between(Parameter::Loss, 0, 15) * 10_000,
        replay_per_million: rng.between(Parameter::Replay, 0, 5) * 10_000,
        link_capacity: rng.between(Parameter::Capacity, 8, 64),
        partition_per_million,
        unpartition_per_million: rng.between(Parameter::Unpartition, 1, 10) * 10_000,
        partition_stability_ticks: rng.between(Parameter::PartitionStability, 20, 80),
        unpartition_stability_ticks: rng.between(Parameter::UnpartitionStability, 0, 60),
        partition_mode,
        partition_symmetry: rng.one_of(Parameter::PartitionSymmetry, symmetries),
        clog_per_million: rng.per_mille_rate(Parameter::Clog, 0, 15),
        clog_mean_ticks: rng.between(Parameter::ClogMean, 0, 40),
        hold_per_million: 0,
        hold_all_per_million: 0,
        ordered: false,
    }
}

/// Overwrites `values` with the settings that a swarm profile derives from the seed.
pub(super) fn draw_into(values: &mut Values, profile: Profile, seed: u64) {
    let rng = SwarmRng(Seeds::derive(seed).swarm);
    values.cluster = Cluster {
        replicas: rng.between_u8(Parameter::Replicas, 1, 9),
        clients: rng.between_u8(Parameter::Clients, 1, 8),
        partitions: rng.one_of(Parameter::Partitions, [1, 1, 1, 2, 3]),
    };
    values.faults = Faults {
        profile,
        network: draw_network(seed),
        crash_per_million: rng.per_mille_rate(Parameter::Crash, 0, 20),
        restart_per_million: rng.per_mille_rate(Parameter::Restart, 5, 100),
        crash_primary: rng.one_of(Parameter::CrashPrimary, [false, true]),
        // Some runs let all replicas crash at once, so that only durable state survives.
        min_survivors: rng.one_of(Parameter::Survivors, [None, None, None, Some(0)]),
        disk: draw_disk_faults(&rng, profile),
        clock: ClockFaults {
            offset_max_ms: rng.one_of(Parameter::ClockOffset, [0, 0, 100, 10_000, 3_600_000]),
            drift_max_ppm: rng.one_of(Parameter::ClockDrift, [0, 0, 50, 500, 10_000]),
        },
        ..Faults::none()
    };
    values.workload = Workload {
        load_per_million: rng.one_of(
            Parameter::Load,
            [5_000, 10_000, 20_000, 50_000, 100_000, 300_000, 1_000_000],
        ),
        retry_ticks: rng.between(Parameter::Retry, 100, 300),
        ack_quorum_ratio_per_million: rng.between(Parameter::AckQuorumRatio, 0, 4) * 250_000,
        retention: rng.one_of(Parameter::Retention, [8, 32, 128, 128, 512]),
        durability: rng.one_of(Parameter::Durability, {
            use Durability::{Persisted, Replicated};
            [
                Persisted, Persisted, Persisted, Persisted, Persisted, Replicated,
            ]
        }),
        shell: rng.one_of(Parameter::Shell, [false, false, false, true]),
        ..values.workload
    };
    values.knobs = draw_knobs(&rng, rng.one_of(Parameter::TimeoutDivisor, [1, 1, 2, 4]));
    if profile != Profile::Swarm {
        values.knobs.jitter = rng.one_of(Parameter::Jitter, [true, true, true, false]);
        // Some runs have fewer session slots than clients, so that idle clients are evicted.
        let few = rng.between(Parameter::FewSessions, 1, 24);
        values.knobs.sessions_max = if few <= 8 {
            few
        } else {
            values.knobs.sessions_max
        };
        values.workload.plane = rng.one_of(Parameter::Plane, {
            use Plane::{Lifecycle, Metadata, Partition, Uniform};
            [
                Partition, Partition, Partition, Partition, Partition, Lifecycle, Metadata, Uniform,
            ]
        });
    }
    if profile != Profile::Swarm
        && rng.one_of(Parameter::SmallFastCluster, [true, true, true, false])
    {
        make_small_and_fast(values, &rng);
    }
    values.shards.count = rng.one_of(Parameter::Shards, [1, 1, 2, 3, 4]);
    values.shards.channel_frames_max =
        rng.one_of(Parameter::ShardChannelCapacity, [2, 8, 64, 1_024]);
    if matches!(profile, Profile::Swarm3 | Profile::Swarm4) {
        let Faults { network, disk, .. } = &mut values.faults;
        network.ordered = rng.one_of(Parameter::Ordered, [false, false, true]);
        disk.snapshot_rot_per_million = rng.one_of(Parameter::SnapshotRot, [0, 0, 2_000, 20_000]);
        disk.superblock_rot_per_million =
            rng.one_of(Parameter::SuperblockRot, [0, 0, 2_000, 20_000]);
    }
}

/// Maximum crash rate when all replicas may be down at once. Above it, many runs commit nothing.
const WORST_CASE_CRASH_PER_MILLION: u32 = 10_000;

/// Makes the cluster small and its timeouts short. View change bugs need few replicas but many view
/// changes, crashes and restarts, and such a run produces many times more of them per CPU second.
fn make_small_and_fast(values: &mut Values, rng: &SwarmRng) {
    const TIMEOUT_DIVISOR: u32 = 8;
    values.cluster.replicas = rng.one_of(Parameter::FewReplicas, [3, 3, 3, 3, 4, 5]);
    values.cluster.clients = values.cluster.clients.min(3);
    let faults = &mut values.faults;
    faults.network.delay_min_ticks = 1;
    faults.network.delay_mean_ticks = faults.network.delay_mean_ticks.min(3);
    faults.crash_per_million = rng.per_mille_rate(Parameter::ManyCrashes, 0, 50);
    faults.restart_per_million = rng.per_mille_rate(Parameter::ManyRestarts, 50, 300);
    faults.crash_stability_ticks = rng.one_of(Parameter::CrashStability, [0, 0, 10, 50]);
    faults.restart_stability_ticks = rng.one_of(Parameter::RestartStability, [0, 20, 50, 100]);
    if rng.one_of(Parameter::WorstCaseCrashes, [true, false]) {
        // Some bugs need all these faults at once, which independent choices would rarely give.
        faults.min_survivors = Some(0);
        faults.crash_primary = true;
        faults.crash_per_million = WORST_CASE_CRASH_PER_MILLION;
        faults.disk.tear_per_million = 1_000_000;
        faults.disk.rot_per_million = 20_000;
    }
    if rng.one_of(Parameter::TargetViewChanges, [true, false]) {
        target_view_changes(faults, rng);
    }
    if faults.min_survivors == Some(0) {
        let crash = &mut faults.crash_per_million;
        *crash = (*crash).min(WORST_CASE_CRASH_PER_MILLION);
    }
    let workload = &mut values.workload;
    if rng.one_of(Parameter::OftenReplicated, [true, false, false]) {
        workload.durability = Durability::Replicated;
    }
    workload.load_per_million = workload.load_per_million.max(100_000);
    workload.retry_ticks = workload.retry_ticks.div_ceil(TIMEOUT_DIVISOR);
    let sessions_max = values.knobs.sessions_max;
    values.knobs = Knobs {
        sessions_max,
        jitter: values.knobs.jitter,
        ..draw_knobs(rng, TIMEOUT_DIVISOR)
    };
    if rng.one_of(Parameter::HoldByType, [true, false, false]) {
        hold_messages_by_type(&mut values.faults, rng);
    } else if rng.one_of(Parameter::Isolate, [true, true, false]) {
        isolate_replicas_in_turn(values, rng);
    }
}

/// Isolates one replica after another, each for long enough that the others detect it and continue
/// without it.
///
/// Logs diverge when an isolated primary keeps working while the others start a new view, most of
/// all if the next primary is isolated right after taking over. Crashes are kept rare, since this
/// needs running replicas.
fn isolate_replicas_in_turn(values: &mut Values, rng: &SwarmRng) {
    let faults = &mut values.faults;
    faults.crash_per_million = faults.crash_per_million.min(2_000);
    let longer = rng.one_of(Parameter::IsolateLonger, [5, 30, 100]);
    let (per_million, pause_ticks) = rng.one_of(
        Parameter::IsolatePause,
        [(30_000, 50), (100_000, 10), (500_000, 1)],
    );
    let network = &mut faults.network;
    network.partition_mode = PartitionMode::IsolateSingle;
    network.partition_per_million = per_million;
    network.partition_stability_ticks = values.knobs.heartbeat_wait_ticks + longer;
    network.unpartition_per_million = 100_000;
    network.unpartition_stability_ticks = pause_ticks;
}

/// Makes the network hold back messages by type, and keeps other faults rare. Ops get lost when
/// some replicas learn of a new view while others learn of a new op, and only a cluster that makes
/// progress has ops to lose.
fn hold_messages_by_type(faults: &mut Faults, rng: &SwarmRng) {
    faults.crash_per_million = faults.crash_per_million.min(1_000);
    faults.view_change_crash_per_million = 0;
    let network = &mut faults.network;
    network.loss_per_million = network.loss_per_million.min(10_000);
    network.hold_all_per_million = rng.one_of(Parameter::HoldByTypeRate, [5_000, 10_000, 20_000]);
}

/// Concentrates faults around view changes. Ops get lost through one crash after a vote and another
/// before the next view is known, or through a message that arrives a view late. Crashes at random
/// times mostly hit replicas with no state at risk.
fn target_view_changes(faults: &mut Faults, rng: &SwarmRng) {
    faults.min_survivors = Some(0);
    faults.crash_primary = true;
    faults.crash_per_million = faults.crash_per_million.min(3_000);
    faults.view_change_crash_per_million = rng.one_of(Parameter::ViewChangeCrash, [20_000, 50_000]);
    faults.network.hold_per_million = rng.one_of(Parameter::Hold, [0, 30_000]);
}

/// Picks rates of disk faults that the cluster must recover from. Disks never ignore fsync.
fn draw_disk_faults(rng: &SwarmRng, profile: Profile) -> DiskFaults {
    let since_2 = |parameter, rates: [u32; 3]| match profile {
        Profile::Swarm2 | Profile::Swarm3 | Profile::Swarm4 => rng.one_of(parameter, rates),
        Profile::None | Profile::Light | Profile::Heavy | Profile::Swarm | Profile::Chaos => 0,
    };
    DiskFaults {
        tear_per_million: rng.one_of(Parameter::Tear, [0, 200_000, 1_000_000]),
        rot_per_million: rng.one_of(Parameter::Rot, [0, 0, 2_000, 20_000]),
        misdirect_per_million: rng.one_of(Parameter::Misdirect, [0, 0, 2_000, 20_000]),
        slow_per_million: rng.one_of(Parameter::Slow, [0, 0, 500]),
        wipe_per_million: rng.one_of(Parameter::Wipe, [0, 0, 500]),
        sync_fail_per_million: since_2(Parameter::SyncFail, [0, 0, 500]),
        read_fail_per_million: since_2(Parameter::ReadFail, [0, 0, 2_000]),
        full_per_million: since_2(Parameter::DiskFull, [0, 0, 500]),
        ..DiskFaults::default()
    }
}

/// Picks timeouts and limits in the proportions that protocol section 10 requires. Timeouts are
/// divided by `timeout_divisor`, since view change bugs need many view changes.
fn draw_knobs(rng: &SwarmRng, timeout_divisor: u32) -> Knobs {
    let ticks = |parameter, low, high| rng.between(parameter, low, high).div_ceil(timeout_divisor);
    let heartbeat_ticks = ticks(Parameter::Heartbeat, 20, 80);
    let vote_resend_ticks = ticks(Parameter::VoteResend, 20, 80);
    let pipeline_max = rng.one_of(Parameter::Pipeline, [1, 2, 4, 8, 16, 32]);
    let pipelines = rng.one_of(Parameter::SlotsPerPipeline, [3, 4, 4, 8, 32]);
    Knobs {
        heartbeat_ticks,
        heartbeat_wait_ticks: heartbeat_ticks * rng.between(Parameter::HeartbeatWait, 5, 12),
        view_change_wait_ticks: ticks(Parameter::ViewChangeWait, 300, 700),
        vote_resend_ticks,
        vote_expiry_ticks: vote_resend_ticks * rng.between(Parameter::VoteExpiry, 5, 12),
        prepare_resend_ticks: ticks(Parameter::PrepareResend, 15, 50),
        abdicate_ticks: ticks(Parameter::Abdicate, 500, 1_500),
        probe_ticks: ticks(Parameter::Probe, 50, 150),
        probe_attempts_max: rng.between(Parameter::ProbeAttempts, 3, 8),
        repair_retry_ticks: ticks(Parameter::RepairRetry, 50, 150),
        repair_chunk_max: rng.one_of(Parameter::RepairChunk, [1, 2, 4, 8, 16, 64, 128]),
        pipeline_max,
        journal_slots: (pipeline_max * pipelines).max(SLOTS_MIN),
        state_chunk_bytes: rng.one_of(Parameter::StateChunk, [32, 128, 256, 1_024]),
        jitter: true,
        sessions_max: rng.between(Parameter::Sessions, 8, 64),
    }
}

/// Adjusts random settings to fit explicit ones: for example, an explicit minimum latency raises
/// the random mean. Conflicts between two explicit settings are left for validation to reject.
pub(super) fn reconcile(values: &mut Values, drawn: &Values) {
    let replicas = values.cluster.replicas;
    if replicas == drawn.cluster.replicas {
        let survivors = &mut values.faults.min_survivors;
        *survivors = survivors.map(|survivors| survivors.min(replicas));
    }
    let (network, was) = (&mut values.faults.network, &drawn.faults.network);
    if network.delay_mean_ticks < network.delay_min_ticks {
        if network.delay_mean_ticks == was.delay_mean_ticks {
            network.delay_mean_ticks = network.delay_min_ticks;
        } else if network.delay_min_ticks == was.delay_min_ticks {
            network.delay_min_ticks = network.delay_mean_ticks;
        }
    }
    if network.partition_mode == PartitionMode::None
        && network.partition_per_million == was.partition_per_million
    {
        network.partition_per_million = 0;
    }
    let (knobs, was) = (&mut values.knobs, &drawn.knobs);
    let slots_min = SLOTS_PER_PIPELINE * knobs.pipeline_max;
    if knobs.journal_slots < slots_min {
        if knobs.journal_slots == was.journal_slots {
            knobs.journal_slots = slots_min.max(SLOTS_MIN);
        } else if knobs.pipeline_max == was.pipeline_max {
            knobs.pipeline_max = (knobs.journal_slots / SLOTS_PER_PIPELINE).max(1);
        }
    }
    keep_timeouts_ordered(
        (&mut knobs.heartbeat_wait_ticks, was.heartbeat_wait_ticks),
        (&mut knobs.heartbeat_ticks, was.heartbeat_ticks),
    );
    keep_timeouts_ordered(
        (&mut knobs.vote_expiry_ticks, was.vote_expiry_ticks),
        (&mut knobs.vote_resend_ticks, was.vote_resend_ticks),
    );
}

/// Keeps one timeout above another by adjusting the one that the user did not set. Each pair is
/// (current value, value that the swarm profile picked).
fn keep_timeouts_ordered(
    (longer, longer_was): (&mut u32, u32),
    (shorter, shorter_was): (&mut u32, u32),
) {
    if *longer > *shorter {
        return;
    }
    if *longer == longer_was {
        *longer = shorter.saturating_mul(5).min(100_000);
    } else if *shorter == shorter_was {
        *shorter = longer.saturating_sub(1).max(1);
    }
}

#[cfg(test)]
mod tests;
