//! Derives from the run's timeouts how long convergence may take, and whether it can be expected.

use vsr::ids::Process;

use crate::oracle::{ActiveFaults, Deadlines, ShortTimeout};
use crate::scenario::{Setting, Values};
use crate::sim::client_pool::ClientPool;
use crate::sim::cluster::Cluster;
use crate::sim::settings;

/// View change timeouts allowed for convergence. The timeout backs off to 16 times its length, and
/// every replica may have to take a turn as primary.
const TIMEOUTS_BASE: u64 = 40;
const TIMEOUTS_PER_REPLICA: u64 = 20;
/// How often the slowest other timer may expire per replica: a client tries each replica twice.
const ATTEMPTS_PER_REPLICA: u64 = 2;
/// Round trips allowed per replica, for the messages of its view change and of catching up.
const ROUND_TRIPS_PER_REPLICA: u64 = 20;
/// Mean round trips allowed per repair request, which waits for the slowest packet of its response.
const ROUND_TRIPS_PER_REPAIR: u64 = 2;
/// Round trips allowed per request that a client has queued: to the primary, to its backups and to their disks.
const ROUND_TRIPS_PER_REQUEST: u64 = 3;

/// The longest convergence bound that is simulated. The settings allow billions of ticks.
const BOUND_TICKS_MAX: u64 = 1_000_000;
/// How long a cluster whose timeouts are too short to converge runs before they are reset.
const TRIAL_TICKS: u64 = 5_000;

/// How long a healed core may take to converge.
pub(super) fn convergence_ticks(cluster: &Cluster, clients: &ClientPool) -> u64 {
    if unusable_timeouts(cluster).is_some() {
        return TRIAL_TICKS;
    }
    let queued = |&group| clients.all.iter().map(|it| it.queued(group) as u64).sum();
    let requests: u64 = cluster.groups.iter().map(queued).max().unwrap_or(0);
    let backlog =
        ROUND_TRIPS_PER_REPAIR * repair_requests(cluster) + ROUND_TRIPS_PER_REQUEST * requests;
    convergence_bound(cluster, backlog) + leftover_ticks(cluster)
}

/// How long timers and disk operations from before the healing may still take.
pub(super) fn leftover_ticks(cluster: &Cluster) -> u64 {
    let delays = cluster.replica_ids().map(|replica| {
        let disk = cluster.disk(replica);
        cluster.old_timer_ticks(replica).max(disk.slow_ticks_left())
    });
    delays.max().unwrap_or(0)
}

/// The repair requests that the replica furthest behind must send, one after another. A state transfer covers
/// whatever does not fit in its WAL.
fn repair_requests(cluster: &Cluster) -> u64 {
    let knobs = &cluster.run.knobs;
    let lags = cluster.members.chunks(cluster.nodes.len()).map(|members| {
        // A replica that is still booting reports no head.
        let on_disk = cluster
            .storages(members[0].group)
            .flat_map(|it| it.prepares());
        let heads = members.iter().map(|it| it.head.0);
        let head = heads
            .chain(on_disk.map(|it| it.header.op.0))
            .max()
            .unwrap_or(0);
        head - members
            .iter()
            .map(|it| it.commit_min.0)
            .fold(head, u64::min)
    });
    let lag = lags.max().unwrap_or(0).min(u64::from(knobs.journal_slots));
    lag / u64::from(knobs.repair_chunk_max.max(1))
}

fn convergence_bound(cluster: &Cluster, backlog_round_trips: u64) -> u64 {
    let (knobs, replicas) = (&cluster.run.knobs, u64::from(cluster.run.cluster.replicas));
    let views =
        (TIMEOUTS_BASE + TIMEOUTS_PER_REPLICA * replicas) * u64::from(knobs.view_change_wait_ticks);
    let slowest = knobs
        .timer_ticks_max()
        .max(u64::from(cluster.run.workload.retry_ticks));
    let round_trip = Deadlines::new(cluster.pace()).round_trip();
    let messages = (ROUND_TRIPS_PER_REPLICA * replicas + backlog_round_trips) * round_trip;
    views.max(slowest * ATTEMPTS_PER_REPLICA * (replicas + 1) + messages)
}

/// Returns a timeout that is too short for the farthest two replicas. Distant clients do not matter.
pub(super) fn short_timeout(cluster: &Cluster) -> Option<ShortTimeout> {
    let (regions, timing) = (cluster.run.regions, cluster.pace());
    let replicas = || cluster.replica_ids().map(Process::Replica);
    let latencies =
        replicas().flat_map(|from| replicas().map(move |to| regions.latency_ticks(from, to)));
    let local = timing.delay_mean_ticks - cluster.network.region_latency_max();
    let delay = local + u32::from(latencies.max().unwrap_or(0));
    Deadlines::new(timing).with_delay(delay).short_timeout()
}

/// Explains why the timeouts do not guarantee convergence even on a healed network, if they do not.
pub(super) fn unusable_timeouts(cluster: &Cluster) -> Option<String> {
    if let Some(reason) = livelock_reason(cluster) {
        return Some(reason);
    }
    let bound = convergence_bound(cluster, 0);
    (bound > BOUND_TICKS_MAX)
        .then(|| format!("with these timeouts, the deadline would be {bound} ticks away"))
}

/// Explains why timers fire too often for the network, if they do.
pub(super) fn livelock_reason(cluster: &Cluster) -> Option<String> {
    short_timeout(cluster)
        .map(|it| it.to_string())
        .or_else(|| saturated_link(cluster))
}

/// One replica can be the primary of every group. If its heartbeats alone fill a link, every other packet
/// evicts one, and few survive the trip.
fn saturated_link(cluster: &Cluster) -> Option<String> {
    let (groups, interval) = (
        cluster.groups.len() as u64,
        cluster.run.knobs.heartbeat_ticks,
    );
    let capacity = cluster.run.faults.network.link_capacity;
    let latency = 1 + u64::from(cluster.network.region_latency_max());
    let is_saturated = groups * latency >= u64::from(capacity) * u64::from(interval);
    (is_saturated && cluster.nodes.len() > 1).then(|| {
        format!("with heartbeat={interval}, the heartbeats of all groups can fill a link of capacity={capacity}")
    })
}

/// Restores the default timeouts if those of the run prevent convergence, and the default link capacity if
/// even they fill a link.
pub(crate) fn reset_if_unusable(cluster: &mut Cluster, clients: &mut ClientPool) {
    if unusable_timeouts(cluster).is_none() {
        return;
    }
    let defaults = Values::default();
    let timeouts = Setting::timeouts();
    for setting in timeouts.chain([Setting::ProbeAttempts]) {
        setting.write(setting.read(&defaults), &mut cluster.run);
    }
    if saturated_link(cluster).is_some() {
        Setting::Capacity.write(Setting::Capacity.read(&defaults), &mut cluster.run);
        cluster.raise_link_limit();
    }
    cluster.timeouts_changed = Some(cluster.tick);
    settings::apply(cluster, clients);
}
