//! The settings of a run of `sweep --all`. A strategy starts from those that suit its faults. Then
//! each group of settings is drawn again by chance, independently of the strategy and of the others.

use vsr::ids::CLIENTS_MAX;
use vsr::io::Durability;
use vsr::knobs::SLOTS_PER_PIPELINE;

use crate::fuzz::actions::{Sampler, Strategy, draw_load};
use crate::regions::{Latencies, Placement, Region};
use crate::scenario::{MILLION, Plane, Profile, Run, Setting, Values};

/// The weights of 1 to 9 replicas. Small clusters reach more states per CPU second, and only a single
/// replica has no peer to mask a write that it lost.
const SIZE_WEIGHTS: [u32; 9] = [14, 8, 24, 14, 20, 7, 6, 3, 4];

/// A request, an fsync and a response within one region.
const ROUND_TRIP_TICKS: u32 = 10;

fn with_profile(seed: u64, profile: Profile) -> Run {
    let mut run = Run {
        seed,
        ..Run::default()
    };
    run.set_profile(profile);
    run
}

fn set(run: &mut Run, values: &[(Setting, u32)]) {
    for &(setting, value) in values {
        setting.write(value, run);
    }
}

pub(super) fn swarm(seed: u64) -> Run {
    with_profile(seed, Profile::Swarm4)
}

/// Every replica crashes at about the same time after its restart, with writes in flight.
pub(super) fn power_cut(seed: u64) -> Run {
    let sampler = &mut Sampler::for_aim(seed);
    let mut run = staged(seed);
    run.set_profile(sampler.one_of([Profile::None, Profile::Light]));
    run.cluster.clients = 4;
    run.workload.durability = Durability::Replicated;
    run.faults.min_survivors = Some(0);
    let values = [
        (Setting::Load, sampler.one_of([100_000, MILLION])),
        (Setting::Retry, 30),
        (Setting::CrashPrimary, 1),
        (Setting::Crash, 500_000),
        (Setting::Restart, MILLION),
        (Setting::CrashStability, 20),
        (Setting::RestartStability, sampler.one_of([150, 250, 600])),
        (Setting::Slow, 20_000),
        (Setting::Rot, sampler.one_of([0, 10_000])),
        (Setting::Wipe, sampler.one_of([0, 2_000])),
    ];
    set(&mut run, &values);
    run
}

/// Short timeouts, no background load, and a WAL that a little load fills.
pub(super) fn staged(seed: u64) -> Run {
    let mut run = Strategy::ViewChange.initial_run(seed);
    let sampler = &mut Sampler::for_aim(seed);
    run.knobs.journal_slots = sampler.one_of([16, 32]);
    run.knobs.pipeline_max = sampler.one_of([2, 4, 4]);
    run.faults.disk.tear_per_million = sampler.one_of([0, 500_000, MILLION]);
    run
}

/// Any load on any pipeline, whatever the faults are.
pub(super) fn general(seed: u64) -> Run {
    let mut run = staged(seed);
    let sampler = &mut Sampler::for_settings(!seed);
    run.cluster.replicas = sampler.one_of([2, 3, 3, 3, 3, 3, 4, 5]);
    run.cluster.clients = sampler.one_of([1, 2, 3, 4, 8]);
    run.knobs.vote_expiry_ticks = 30;
    run.workload.load_per_million = draw_load(sampler);
    run.workload.retry_ticks = sampler.one_of([15, 30, 30, 150]);
    run.workload.durability = sampler.one_of([Durability::Persisted, Durability::Replicated]);
    run.knobs.journal_slots = sampler.one_of([16, 16, 32]);
    run.knobs.pipeline_max = sampler.one_of([1, 2, 4, 5]);
    run.knobs.state_chunk_bytes = sampler.one_of([256, 4_096, 4_096]);
    run
}

/// Some runs also have frequent random crashes and disk faults, so that several meet within one handover.
pub(super) fn members(seed: u64) -> Run {
    let mut run = general(seed);
    let sampler = &mut Sampler::for_aim(!seed);
    if sampler.percent(70) {
        return run;
    }
    let choices = [
        (Setting::Crash, [2_000, 5_000, 10_000]),
        (Setting::Restart, [50_000, 200_000, 200_000]),
        (Setting::Wipe, [20_000, 100_000, 400_000]),
        (Setting::Rot, [0, 400_000, 400_000]),
        (Setting::SnapshotRot, [0, 0, 50_000]),
        (Setting::Misdirect, [0, 0, 20_000]),
        (Setting::SyncFail, [0, 0, 2_000]),
        (Setting::DiskFull, [0, 0, 1_000]),
        (Setting::Slow, [0, 0, 2_000]),
    ];
    for (setting, rates) in choices {
        setting.write(sampler.one_of(rates), &mut run);
    }
    let values = [
        (Setting::CrashPrimary, 1),
        (Setting::CrashStability, 2),
        (Setting::RestartStability, 10),
    ];
    set(&mut run, &values);
    run.faults.min_survivors = sampler.one_of([None, Some(0)]);
    run
}

pub(super) fn competing_logs(seed: u64) -> Run {
    let mut run = staged(seed);
    // With fewer replicas, any entry that a backup has acked is committed.
    run.cluster.replicas = 5;
    // A retry would commit the request before two views can compete for its op.
    run.workload.retry_ticks = 400;
    run
}

/// Mostly a group that can lose ops, with snapshots of few chunks.
pub(super) fn late_messages(seed: u64) -> Run {
    let mut run = staged(seed);
    run.knobs.state_chunk_bytes = 4_096;
    run.workload.durability = Durability::Replicated;
    run
}

/// Frequent checkpoints, and a primary that keeps its view while a backup cannot repair.
pub(super) fn catch_up(seed: u64) -> Run {
    let mut run = staged(seed);
    (run.knobs.journal_slots, run.knobs.pipeline_max) = (16, 4);
    run.knobs.abdicate_ticks = 500;
    run.workload.retry_ticks = 100;
    if Sampler::for_aim(!seed).percent(30) {
        run.workload.durability = Durability::Replicated;
    }
    run
}

/// A group that acks from memory, with a WAL that holds many ops which are not yet on disk.
pub(super) fn lost_sessions(seed: u64) -> Run {
    let mut run = staged(seed);
    run.workload.durability = Durability::Replicated;
    run.cluster.clients = Sampler::for_aim(!seed).one_of([2, 3, 4]);
    run.workload.retry_ticks = 30;
    run.knobs.journal_slots = 32;
    run
}

/// Clients change accounts at a fixed rate per tick, so this needs many clients and many cheap ticks. Meanwhile the
/// load deletes the users and tokens that they are logged in with.
pub(super) fn logins(seed: u64) -> Run {
    let sampler = &mut Sampler::for_aim(seed);
    // Short timeouts spend most of the packet budget on heartbeats, so few runs have them.
    let mut run = match sampler.percent(10) {
        true => staged(seed),
        false => with_profile(
            seed,
            sampler.one_of([Profile::None, Profile::None, Profile::Light]),
        ),
    };
    run.cluster.replicas = sampler.one_of([1, 2, 3]);
    run.cluster.clients = CLIENTS_MAX;
    run.workload.shell = true;
    run.workload.plane = sampler.one_of([Plane::Metadata, Plane::Uniform]);
    let values = [
        (Setting::Load, 20_000),
        (Setting::Crash, sampler.one_of([0, 0, 300])),
        (Setting::CrashPrimary, 1),
        (Setting::Restart, 20_000),
    ];
    set(&mut run, &values);
    run
}

/// Consumers that mostly keep their offsets in the primary's memory, which a crash now and then erases.
pub(super) fn offsets(seed: u64) -> Run {
    let sampler = &mut Sampler::for_aim(seed);
    let mut run = staged(seed);
    run.set_profile(sampler.one_of([Profile::None, Profile::Light]));
    run.cluster.replicas = sampler.one_of([1, 2, 3]);
    run.cluster.clients = sampler.one_of([2, 4]);
    run.workload.plane = sampler.one_of([Plane::Partition, Plane::Consumer]);
    let values = [
        (Setting::Load, sampler.one_of([100_000, MILLION])),
        (Setting::OffsetQuorum, sampler.one_of([0, 0, 200_000])),
        (Setting::Retry, 30),
        (Setting::Crash, sampler.one_of([0, 0, 1_000])),
        (Setting::CrashPrimary, 1),
        (Setting::Restart, 20_000),
    ];
    set(&mut run, &values);
    run
}

/// Little load or none, so that nothing but the protocol's own timers ends a wait.
pub(super) fn outage(seed: u64) -> Run {
    let mut run = staged(seed);
    let sampler = &mut Sampler::for_settings(seed);
    run.cluster.clients = sampler.one_of([1, 2, 3]);
    run.workload.load_per_million = sampler.one_of([0, 0, 0, 20_000]);
    run.workload.retry_ticks = 30;
    run.knobs.heartbeat_ticks = 15;
    run.knobs.heartbeat_wait_ticks = 60;
    // A quick abdication would hide a primary that stops committing on a healthy network.
    run.knobs.abdicate_ticks = sampler.one_of([125, 500, 500]);
    run.knobs.view_change_wait_ticks = 60;
    match sampler.uniform(0..=9) {
        // A view starts only after the timeout has backed off.
        0 => (run.knobs.view_change_wait_ticks, run.knobs.abdicate_ticks) = (3, 125),
        // A state transfer takes longer than a checkpoint interval.
        1 => {
            (
                run.knobs.state_chunk_bytes,
                run.knobs.repair_chunk_max,
                run.cluster.clients,
            ) = (16, 2, 3)
        }
        _ => {}
    }
    run
}

/// Draws one group of settings.
type Draw = fn(&mut Run, &mut Sampler);

/// Each group, with the chance in percent that it replaces what the strategy chose.
const DRAWS: [(u32, Draw); 10] = [
    (35, draw_quorums),
    (55, draw_durability),
    (25, draw_timeouts),
    (20, draw_regions),
    (25, draw_retries),
    (30, draw_wal),
    (25, draw_workload),
    (15, draw_network),
    (15, draw_sessions),
    (15, draw_host),
];

/// `resize_percent` is the chance of a cluster of any size.
pub(super) fn vary(
    run: &mut Run,
    replicas: Option<u8>,
    resize_percent: u32,
    sampler: &mut Sampler,
) {
    let size = (1..).nth(sampler.weighted(&SIZE_WEIGHTS));
    if let Some(size) = replicas.or(size.filter(|_| sampler.percent(resize_percent))) {
        run.cluster.replicas = size;
        let survivors = &mut run.faults.min_survivors;
        *survivors = survivors.map(|it| it.min(size));
    }
    for (percent, draw) in DRAWS {
        if sampler.percent(percent) {
            draw(run, sampler);
        }
    }
    // A login can race a change of credentials only if the background load changes users.
    if run.workload.shell && sampler.percent(50) {
        run.workload.plane = Plane::Metadata;
        run.workload.load_per_million = run.workload.load_per_million.max(20_000);
    }
}

/// Any pair of quorums that intersect, usually in exactly one replica.
fn draw_quorums(run: &mut Run, sampler: &mut Sampler) {
    let replicas = u32::from(run.cluster.replicas);
    let replication = sampler.uniform(1..=replicas);
    let smallest = replicas - replication + 1;
    let any = sampler.uniform(smallest..=replicas);
    // Zero derives one quorum from the other.
    let (replication, view_change) =
        sampler.one_of([(replication, 0), (0, smallest), (replication, any)]);
    Setting::ReplicationQuorum.write(replication, run);
    Setting::ViewChangeQuorum.write(view_change, run);
}

fn draw_durability(run: &mut Run, sampler: &mut Sampler) {
    run.workload.durability = sampler.one_of([Durability::Persisted, Durability::Replicated]);
    run.workload.ack_quorum_ratio_per_million = sampler.one_of([0, 500_000, MILLION]);
}

/// Changes the proportions between the timeouts, and sometimes their scale.
fn draw_timeouts(run: &mut Run, sampler: &mut Sampler) {
    let scale = sampler.one_of([1, 1, 2, 8]);
    for setting in Setting::timeouts() {
        let halves = scale * sampler.one_of([1, 2, 2, 4]);
        let ticks = (setting.read(run) * halves).div_ceil(2);
        setting.write(ticks.min(2 * setting.read(&Values::default())), run);
    }
    let knobs = &mut run.knobs;
    let heartbeats = 2 * knobs.heartbeat_ticks + ROUND_TRIP_TICKS;
    knobs.heartbeat_wait_ticks = knobs.heartbeat_wait_ticks.max(heartbeats);
    knobs.vote_expiry_ticks = knobs.vote_expiry_ticks.max(2 * knobs.vote_resend_ticks);
    knobs.probe_attempts_max = sampler.uniform(1..=8);
    knobs.jitter = sampler.percent(70);
}

fn draw_regions(run: &mut Run, sampler: &mut Sampler) {
    for setting in [Setting::Regions, Setting::ClientRegions] {
        let pattern = [(); 5].map(|()| sampler.one_of(Region::ALL));
        let [one, any] = [&pattern[..1], &pattern].map(|it| Placement::of(it).0);
        setting.write(sampler.one_of([one, 2, 3, any]), run);
    }
    let most: u8 = sampler.one_of([1, 2, 4, 10, 25]);
    let pairs = [most, sampler.one_of([1, most]), most.div_ceil(2)];
    let latencies = Latencies::of(sampler.one_of([[most; 3], pairs]));
    Setting::RegionLatency.write(latencies.0, run);
    // Timeouts below the round trip allow little but view changes, so few runs keep them.
    if sampler.percent(95) {
        let round_trip = ROUND_TRIP_TICKS + 2 * u32::from(most);
        let factor = (2 * round_trip).div_ceil(run.knobs.heartbeat_wait_ticks);
        for setting in Setting::timeouts() {
            setting.write(setting.read(run) * factor, run);
        }
    }
}

/// Includes timeouts far below the round trip, so that copies of a request outlive its reply.
fn draw_retries(run: &mut Run, sampler: &mut Sampler) {
    let most = sampler.one_of([8, 30, 100, 400]);
    run.workload.retry_ticks = sampler.uniform(most / 4..=most);
    Setting::RetryTo.write(sampler.uniform(0..=1), run);
}

fn draw_wal(run: &mut Run, sampler: &mut Sampler) {
    let knobs = &mut run.knobs;
    knobs.journal_slots = sampler.one_of([16, 16, 17, 24, 32, 50, 128, 1_024]);
    let most = (knobs.journal_slots / SLOTS_PER_PIPELINE).min(32);
    knobs.pipeline_max = sampler.log_uniform(1..=most);
    knobs.repair_chunk_max = sampler.one_of([1, 2, 8, 64]);
    knobs.state_chunk_bytes = sampler.one_of([64, 256, 4_096]);
    run.workload.retention = sampler.one_of([8, 32, 128]);
}

fn draw_workload(run: &mut Run, sampler: &mut Sampler) {
    run.cluster.partitions = sampler.one_of([1, 1, 1, 2, 3]);
    let workload = &mut run.workload;
    workload.plane = sampler.one_of(Plane::ALL);
    // Only background load follows the plane.
    let load = sampler.one_of([0, 5_000, 20_000]);
    workload.load_per_million = workload.load_per_million.max(load);
    workload.offset_quorum_ratio_per_million = sampler.one_of([500_000, MILLION]);
}

fn draw_network(run: &mut Run, sampler: &mut Sampler) {
    let network = &mut run.faults.network;
    network.delay_mean_ticks = network.delay_min_ticks + sampler.uniform(0..=2);
    network.loss_per_million = sampler.one_of([0, 0, 10_000, 50_000]);
    network.replay_per_million = sampler.one_of([0, 20_000, 100_000]);
    network.ordered = sampler.percent(30);
}

/// Often fewer sessions than clients, so that some are evicted.
fn draw_sessions(run: &mut Run, sampler: &mut Sampler) {
    let clients = u32::from(run.cluster.clients);
    run.knobs.sessions_max = sampler.uniform(clients.div_ceil(2)..=clients);
    run.workload.serial = sampler.percent(30);
    run.workload.shell = sampler.percent(20);
}

/// A session that stays idle while other clients send the load.
pub(super) fn draw_own_client(run: &mut Run, sampler: &mut Sampler) {
    if run.cluster.clients > 1 && sampler.percent(20) {
        Setting::OwnClient.write(1, run);
    }
}

fn draw_host(run: &mut Run, sampler: &mut Sampler) {
    run.shards.count = sampler.one_of([1, 2, 3, 4]);
    run.shards.channel_frames_max = sampler.one_of([8, 64, 1_024]);
    run.faults.clock.offset_max_ms = sampler.one_of([0, 100, 3_600_000]);
    run.faults.clock.drift_max_ppm = sampler.one_of([0, 10_000]);
}
