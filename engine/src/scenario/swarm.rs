//! The profile that draws everything: cluster, clients, network, crashes, load, knobs. Each value has
//! a small stream of its own under the swarm seed, named by its place in [`Draw`], so that a value
//! that joins later moves none of those before it. Must never know who overrides what it drew.

use super::faults::{ClockFaults, DiskFaults, Faults, Profile};
use super::network::{NetworkOptions, PartitionMode, PartitionSymmetry};
use super::plane::Plane;
use super::values::{Cluster, Values, Workload};
use crate::prng::{Purpose, Rng, Seeds};
use crate::vsr::io::Durability;
use crate::vsr::knobs::{Knobs, SLOTS_PER_PIPELINE};

/// What is drawn. Append only: the number is the key of the stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
enum Draw {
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
    Mesh = 46,
    Durability = 47,
    Haste = 48,
    Shell = 49,
    Survivors = 50,
    SyncFail = 51,
    ReadFail = 52,
    DiskFull = 53,
    FewSessions = 54,
    Jitter = 55,
    Hurry = 56,
    FewReplicas = 57,
    CrashStability = 58,
    RestartStability = 59,
    Ruin = 60,
    ManyCrashes = 61,
    ManyRestarts = 62,
    OftenReplicated = 63,
    Plane = 64,
    Aim = 65,
    ViewChangeCrash = 66,
    Hold = 67,
    Isolate = 68,
    IsolateLonger = 69,
    IsolatePause = 70,
    Sort = 71,
    SortOften = 72,
    Ordered = 73,
    SnapshotRot = 74,
    SuperblockRot = 75,
}

const _: () = assert!(
    Draw::Replicas as u64 == 0 && Draw::Load as u64 == 18 && Draw::Survivors as u64 == 50,
    "append only: a value that is drawn under another number moves every swarm seed"
);

/// Fewest slots that a Run may name.
const SLOTS_MIN: u32 = 16;

/// Draws below one swarm seed.
struct Lots(u64);

impl Lots {
    fn rng(&self, draw: Draw) -> Rng {
        Rng::keyed(self.0, Purpose::Swarm, [draw as u64, 0])
    }

    fn between(&self, draw: Draw, low: u32, high: u32) -> u32 {
        self.rng(draw).between(low, high)
    }

    /// A rate up to `high` tenths of a percent.
    fn tenths(&self, draw: Draw, low: u32, high: u32) -> u32 {
        self.between(draw, low, high) * 1_000
    }

    fn one_of<T: Copy, const N: usize>(&self, draw: Draw, all: [T; N]) -> T {
        let count = u32::try_from(N).unwrap_or(u32::MAX);
        all[self.rng(draw).below(count) as usize]
    }

    fn small(&self, draw: Draw, low: u8, high: u8) -> u8 {
        let value = self.between(draw, u32::from(low), u32::from(high));
        u8::try_from(value).unwrap_or(high)
    }
}

impl Profile {
    /// The network values of this profile; `swarm` draws them from the seed.
    #[must_use]
    pub fn network(self, seed: u64) -> NetworkOptions {
        match self {
            Self::None => NetworkOptions::none(),
            Self::Light => NetworkOptions::light(),
            Self::Heavy => NetworkOptions::heavy(),
            Self::Swarm | Self::Swarm2 | Self::Swarm3 => network(seed),
        }
    }
}

/// The network values that `swarm` draws for a seed.
fn network(seed: u64) -> NetworkOptions {
    let lots = Lots(Seeds::derive(seed).swarm);
    let delay_min_ticks = lots.between(Draw::DelayMin, 1, 3);
    let partition_mode = lots.one_of(
        Draw::PartitionMode,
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
        | PartitionMode::IsolateSingle => lots.tenths(Draw::Partition, 0, 30),
    };
    let symmetries = [PartitionSymmetry::Symmetric, PartitionSymmetry::Asymmetric];
    NetworkOptions {
        delay_min_ticks,
        delay_mean_ticks: lots.between(Draw::DelayMean, delay_min_ticks, 10),
        loss_per_million: lots.between(Draw::Loss, 0, 15) * 10_000,
        replay_per_million: lots.between(Draw::Replay, 0, 5) * 10_000,
        link_capacity: lots.between(Draw::Capacity, 8, 64),
        partition_per_million,
        unpartition_per_million: lots.between(Draw::Unpartition, 1, 10) * 10_000,
        partition_stability_ticks: lots.between(Draw::PartitionStability, 20, 80),
        unpartition_stability_ticks: lots.between(Draw::UnpartitionStability, 0, 60),
        partition_mode,
        partition_symmetry: lots.one_of(Draw::PartitionSymmetry, symmetries),
        clog_per_million: lots.tenths(Draw::Clog, 0, 15),
        clog_mean_ticks: lots.between(Draw::ClogMean, 0, 40),
        hold_per_million: 0,
        hold_all_per_million: 0,
        ordered: false,
    }
}

/// Writes every drawn value over the others.
pub(super) fn draw_into(values: &mut Values, profile: Profile, seed: u64) {
    let lots = Lots(Seeds::derive(seed).swarm);
    values.cluster = Cluster {
        replicas: lots.small(Draw::Replicas, 1, 9),
        clients: lots.small(Draw::Clients, 1, 8),
        partitions: lots.one_of(Draw::Partitions, [1, 1, 1, 2, 3]),
    };
    values.faults = Faults {
        profile,
        network: network(seed),
        crash_per_million: lots.tenths(Draw::Crash, 0, 20),
        restart_per_million: lots.tenths(Draw::Restart, 5, 100),
        crash_primary: lots.one_of(Draw::CrashPrimary, [false, true]),
        // Some runs may lose all replicas at once: what only disks remember is all there is then.
        min_survivors: lots.one_of(Draw::Survivors, [None, None, None, Some(0)]),
        disk: disk(&lots, profile),
        clock: ClockFaults {
            offset_max_ms: lots.one_of(Draw::ClockOffset, [0, 0, 100, 10_000, 3_600_000]),
            drift_max_ppm: lots.one_of(Draw::ClockDrift, [0, 0, 50, 500, 10_000]),
        },
        ..Faults::none()
    };
    values.workload = Workload {
        load_per_million: lots.one_of(
            Draw::Load,
            [5_000, 10_000, 20_000, 50_000, 100_000, 300_000, 1_000_000],
        ),
        retry_ticks: lots.between(Draw::Retry, 100, 300),
        ack_quorum_ratio_per_million: lots.between(Draw::AckQuorumRatio, 0, 4) * 250_000,
        retention: lots.one_of(Draw::Retention, [8, 32, 128, 128, 512]),
        durability: lots.one_of(Draw::Durability, {
            use Durability::{Persisted, Replicated};
            [
                Persisted, Persisted, Persisted, Persisted, Persisted, Replicated,
            ]
        }),
        shell: lots.one_of(Draw::Shell, [false, false, false, true]),
        ..values.workload
    };
    values.knobs = knobs(&lots, lots.one_of(Draw::Haste, [1, 1, 2, 4]));
    if profile != Profile::Swarm {
        values.knobs.jitter = lots.one_of(Draw::Jitter, [true, true, true, false]);
        // Fewer than clients in some runs: who asks seldom loses its session to the others.
        let few = lots.between(Draw::FewSessions, 1, 24);
        values.knobs.sessions_max = if few <= 8 {
            few
        } else {
            values.knobs.sessions_max
        };
        values.workload.plane = lots.one_of(Draw::Plane, {
            use Plane::{Lifecycle, Metadata, Partition, Uniform};
            [
                Partition, Partition, Partition, Partition, Partition, Lifecycle, Metadata, Uniform,
            ]
        });
    }
    if profile != Profile::Swarm && lots.one_of(Draw::Hurry, [true, true, true, false]) {
        hurry(values, &lots);
    }
    values.shards.count = lots.one_of(Draw::Shards, [1, 1, 2, 3, 4]);
    values.shards.channel_frames_max = lots.one_of(Draw::Mesh, [2, 8, 64, 1_024]);
    if profile == Profile::Swarm3 {
        let Faults { network, disk, .. } = &mut values.faults;
        network.ordered = lots.one_of(Draw::Ordered, [false, false, true]);
        disk.snapshot_rot_per_million = lots.one_of(Draw::SnapshotRot, [0, 0, 2_000, 20_000]);
        disk.superblock_rot_per_million = lots.one_of(Draw::SuperblockRot, [0, 0, 2_000, 20_000]);
    }
}

/// The highest chance of a crash where all replicas may be down at once: above it many runs commit nothing.
const RUINOUS_CRASH_PER_MILLION: u32 = 10_000;

/// Makes a run small and quick. What breaks in a view change takes few replicas and many view changes, crashes
/// and restarts: with three of them and short timers a second of work sees many times as many.
fn hurry(values: &mut Values, lots: &Lots) {
    const TIMES: u32 = 8;
    values.cluster.replicas = lots.one_of(Draw::FewReplicas, [3, 3, 3, 3, 4, 5]);
    values.cluster.clients = values.cluster.clients.min(3);
    let faults = &mut values.faults;
    faults.network.delay_min_ticks = 1;
    faults.network.delay_mean_ticks = faults.network.delay_mean_ticks.min(3);
    faults.crash_per_million = lots.tenths(Draw::ManyCrashes, 0, 50);
    faults.restart_per_million = lots.tenths(Draw::ManyRestarts, 50, 300);
    faults.crash_stability_ticks = lots.one_of(Draw::CrashStability, [0, 0, 10, 50]);
    faults.restart_stability_ticks = lots.one_of(Draw::RestartStability, [0, 20, 50, 100]);
    if lots.one_of(Draw::Ruin, [true, false]) {
        // Each of these alone leaves enough to go on with. What only shows where all come together would
        // never be met if each had dice of its own.
        faults.min_survivors = Some(0);
        faults.crash_primary = true;
        faults.crash_per_million = RUINOUS_CRASH_PER_MILLION;
        faults.disk.tear_per_million = 1_000_000;
        faults.disk.rot_per_million = 20_000;
    }
    if lots.one_of(Draw::Aim, [true, false]) {
        aim(faults, lots);
    }
    if faults.min_survivors == Some(0) {
        let crash = &mut faults.crash_per_million;
        *crash = (*crash).min(RUINOUS_CRASH_PER_MILLION);
    }
    let workload = &mut values.workload;
    if lots.one_of(Draw::OftenReplicated, [true, false, false]) {
        workload.durability = Durability::Replicated;
    }
    workload.load_per_million = workload.load_per_million.max(100_000);
    workload.retry_ticks = workload.retry_ticks.div_ceil(TIMES);
    let sessions_max = values.knobs.sessions_max;
    values.knobs = Knobs {
        sessions_max,
        jitter: values.knobs.jitter,
        ..knobs(lots, TIMES)
    };
    if lots.one_of(Draw::Sort, [true, false, false]) {
        sort_messages(&mut values.faults, lots);
    } else if lots.one_of(Draw::Isolate, [true, true, false]) {
        isolate(values, lots);
    }
}

/// Cuts one replica off after the other, each for as long as the others need to notice and to go on without it.
/// Logs come apart where a primary works on alone while others start a view, and worst where the next one is cut off
/// as soon as it leads. That takes replicas that live.
fn isolate(values: &mut Values, lots: &Lots) {
    let faults = &mut values.faults;
    faults.crash_per_million = faults.crash_per_million.min(2_000);
    let longer = lots.one_of(Draw::IsolateLonger, [5, 30, 100]);
    let (per_million, pause_ticks) = lots.one_of(
        Draw::IsolatePause,
        [(30_000, 50), (100_000, 10), (500_000, 1)],
    );
    let network = &mut faults.network;
    network.partition_mode = PartitionMode::IsolateSingle;
    network.partition_per_million = per_million;
    network.partition_stability_ticks = values.knobs.heartbeat_wait_ticks + longer;
    network.unpartition_per_million = 100_000;
    network.unpartition_stability_ticks = pause_ticks;
}

/// Has the network sort messages by their type, and does little else: a log is lost where some replicas learn of a new
/// view and others of a new entry, and only a cluster that gets something done has anything to lose.
fn sort_messages(faults: &mut Faults, lots: &Lots) {
    faults.crash_per_million = faults.crash_per_million.min(1_000);
    faults.view_change_crash_per_million = 0;
    let network = &mut faults.network;
    network.loss_per_million = network.loss_per_million.min(10_000);
    network.hold_all_per_million = lots.one_of(Draw::SortOften, [5_000, 10_000, 20_000]);
}

/// Spares its faults for the moments that matter. A log is lost by one crash after a vote and another before the
/// next view is known, or by a message that comes a view late; crashes at any time mostly hit replicas that have
/// nothing to lose.
fn aim(faults: &mut Faults, lots: &Lots) {
    faults.min_survivors = Some(0);
    faults.crash_primary = true;
    faults.crash_per_million = faults.crash_per_million.min(3_000);
    faults.view_change_crash_per_million = lots.one_of(Draw::ViewChangeCrash, [20_000, 50_000]);
    faults.network.hold_per_million = lots.one_of(Draw::Hold, [0, 30_000]);
}

/// What disks do wrong, within what a cluster must recover from; no lies.
fn disk(lots: &Lots, profile: Profile) -> DiskFaults {
    let since_2 = |draw, rates: [u32; 3]| match profile {
        Profile::Swarm2 | Profile::Swarm3 => lots.one_of(draw, rates),
        Profile::None | Profile::Light | Profile::Heavy | Profile::Swarm => 0,
    };
    DiskFaults {
        tear_per_million: lots.one_of(Draw::Tear, [0, 200_000, 1_000_000]),
        rot_per_million: lots.one_of(Draw::Rot, [0, 0, 2_000, 20_000]),
        misdirect_per_million: lots.one_of(Draw::Misdirect, [0, 0, 2_000, 20_000]),
        slow_per_million: lots.one_of(Draw::Slow, [0, 0, 500]),
        wipe_per_million: lots.one_of(Draw::Wipe, [0, 0, 500]),
        sync_fail_per_million: since_2(Draw::SyncFail, [0, 0, 500]),
        read_fail_per_million: since_2(Draw::ReadFail, [0, 0, 2_000]),
        full_per_million: since_2(Draw::DiskFull, [0, 0, 500]),
        ..DiskFaults::default()
    }
}

/// Timers shorter and longer than usual, in the proportions that protocol section 10 asks for; some runs
/// have all of them several times as short, since what breaks in view changes needs many of them.
fn knobs(lots: &Lots, haste: u32) -> Knobs {
    let ticks = |draw, low, high| lots.between(draw, low, high).div_ceil(haste);
    let heartbeat_ticks = ticks(Draw::Heartbeat, 20, 80);
    let vote_resend_ticks = ticks(Draw::VoteResend, 20, 80);
    let pipeline_max = lots.one_of(Draw::Pipeline, [1, 2, 4, 8, 16, 32]);
    let pipelines = lots.one_of(Draw::SlotsPerPipeline, [3, 4, 4, 8, 32]);
    Knobs {
        heartbeat_ticks,
        heartbeat_wait_ticks: heartbeat_ticks * lots.between(Draw::HeartbeatWait, 5, 12),
        view_change_wait_ticks: ticks(Draw::ViewChangeWait, 300, 700),
        vote_resend_ticks,
        vote_expiry_ticks: vote_resend_ticks * lots.between(Draw::VoteExpiry, 5, 12),
        prepare_resend_ticks: ticks(Draw::PrepareResend, 15, 50),
        abdicate_ticks: ticks(Draw::Abdicate, 500, 1_500),
        probe_ticks: ticks(Draw::Probe, 50, 150),
        probe_attempts_max: lots.between(Draw::ProbeAttempts, 3, 8),
        repair_retry_ticks: ticks(Draw::RepairRetry, 50, 150),
        repair_chunk_max: lots.one_of(Draw::RepairChunk, [1, 2, 4, 8, 16, 64, 128]),
        pipeline_max,
        journal_slots: (pipeline_max * pipelines).max(SLOTS_MIN),
        state_chunk_bytes: lots.one_of(Draw::StateChunk, [32, 128, 256, 1_024]),
        jitter: true,
        sessions_max: lots.between(Draw::Sessions, 8, 64),
    }
}

/// Brings drawn values in line with those that somebody gave in place of others: a given minimum
/// lifts the mean that was drawn, and so on. What contradicts itself as given stays, to be refused.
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
    make_room(
        (&mut knobs.heartbeat_wait_ticks, was.heartbeat_wait_ticks),
        (&mut knobs.heartbeat_ticks, was.heartbeat_ticks),
    );
    make_room(
        (&mut knobs.vote_expiry_ticks, was.vote_expiry_ticks),
        (&mut knobs.vote_resend_ticks, was.vote_resend_ticks),
    );
}

/// Keeps one timer longer than another: the one that still is as it was drawn gives way.
fn make_room((longer, longer_was): (&mut u32, u32), (shorter, shorter_was): (&mut u32, u32)) {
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
