//! Derives from the run's timeouts how long convergence may take, and whether it can be expected.

use crate::oracle::{ActiveFaults, Deadlines};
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

/// The longest convergence bound that is simulated. The settings allow billions of ticks.
const BOUND_TICKS_MAX: u64 = 1_000_000;
/// How long a cluster whose timeouts are too short to converge runs before they are reset.
const TRIAL_TICKS: u64 = 5_000;

/// How long a healed core may take to converge.
pub(super) fn convergence_ticks(cluster: &Cluster) -> u64 {
    if unusable_timeouts(cluster).is_some() {
        return TRIAL_TICKS;
    }
    let delays = cluster.replica_ids().map(|replica| {
        let disk = cluster.disk(replica);
        cluster.old_timer_ticks(replica).max(disk.slow_ticks_left())
    });
    convergence_bound(cluster) + delays.max().unwrap_or(0)
}

fn convergence_bound(cluster: &Cluster) -> u64 {
    let (knobs, replicas) = (&cluster.run.knobs, u64::from(cluster.run.cluster.replicas));
    let views =
        (TIMEOUTS_BASE + TIMEOUTS_PER_REPLICA * replicas) * u64::from(knobs.view_change_wait_ticks);
    let slowest = knobs
        .timer_ticks_max()
        .max(u64::from(cluster.run.workload.retry_ticks));
    // Clients that retry in lockstep arrive together, and the primary admits a pipeline per round.
    let rounds = u64::from(cluster.run.cluster.clients).div_ceil(u64::from(knobs.pipeline_max));
    let queueing =
        rounds.saturating_sub(1) * replicas * u64::from(cluster.run.workload.retry_ticks);
    views.max(slowest * ATTEMPTS_PER_REPLICA * (replicas + 1) + queueing)
}

/// Explains why the timeouts do not guarantee convergence even on a healed network, if they do not.
pub(super) fn unusable_timeouts(cluster: &Cluster) -> Option<String> {
    if let Some(timeout) = Deadlines::new(cluster.pace()).short_timeout() {
        return Some(timeout.to_string());
    }
    let bound = convergence_bound(cluster);
    (bound > BOUND_TICKS_MAX)
        .then(|| format!("with these timeouts, recovery may take {bound} ticks"))
}

/// Restores the default timeouts if those of the run prevent convergence.
pub(crate) fn reset_if_unusable(cluster: &mut Cluster, clients: &mut ClientPool) {
    if unusable_timeouts(cluster).is_none() {
        return;
    }
    let defaults = Values::default();
    let timeouts = Setting::TIMEOUTS.into_iter();
    for setting in timeouts.chain([Setting::ProbeAttempts]) {
        setting.write(setting.read(&defaults), &mut cluster.run);
    }
    cluster.timeouts_changed = Some(cluster.tick);
    settings::apply(cluster, clients);
}
