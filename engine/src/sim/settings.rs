//! Applies changed settings and seeds to the running network, disks, clients and replicas.

use vsr::ids::ReplicaId;
use vsr::shard::boot::jitter;

use crate::prng::{Seeds, Stream};
use crate::scenario::Setting;
use crate::sim::client_pool::ClientPool;
use crate::sim::cluster::Cluster;
use crate::sim::disk::faults::DiskFaultRates;

pub(super) fn set(cluster: &mut Cluster, clients: &mut ClientPool, setting: Setting, value: u32) {
    if setting.is_timeout() {
        cluster.timeouts_changed = Some(cluster.tick);
        if setting.read(&cluster.run) != value {
            cluster.record_mut().oracles.timeouts_changed(cluster.tick);
        }
    }
    cluster.remember_random_faults();
    setting.write(value, &mut cluster.run);
    apply(cluster, clients);
}

/// Propagates the settings in `cluster.run` to every component that has a copy of them.
pub(super) fn apply(cluster: &mut Cluster, clients: &mut ClientPool) {
    cluster.network.set_options(cluster.run.faults.network);
    cluster
        .network
        .set_region_delays(cluster.run.regions.delays);
    apply_disk_fault_rates(cluster);
    clients.apply_settings(&cluster.run);
    for replica in cluster.replica_ids() {
        if let Some(boot) = &cluster.node(replica).boot {
            *boot.rules.borrow_mut() = cluster.run.replica_rules();
        }
        for hosted in cluster.node(replica).host.all() {
            let replica = &mut hosted.group().borrow_mut().replica;
            replica.set_knobs(cluster.run.knobs.clone());
            replica.set_mutations(cluster.run.mutations);
        }
    }
}

pub(super) fn apply_disk_fault_rates(cluster: &Cluster) {
    let faults = &cluster.run.faults.disk;
    let rates = DiskFaultRates {
        tear_per_million: faults.tear_per_million,
        rot_per_million: faults.rot_per_million,
        misdirect_per_million: faults.misdirect_per_million,
    };
    for replica in cluster.replica_ids() {
        cluster.disk(replica).set_fault_rates(rates);
    }
}

/// Releases randomly held messages once random holds are switched off, since nothing else would.
pub(super) fn end_disabled_holds(cluster: &mut Cluster) {
    let network = &cluster.run.faults.network;
    if network.hold_per_million == 0 && network.hold_all_per_million == 0 {
        cluster.network.end_holds();
    }
}

/// Reseeds one PRNG stream. Packets already in flight keep their delivery times.
pub(super) fn reseed(cluster: &mut Cluster, clients: &mut ClientPool, salt: u32, stream: Stream) {
    let mut reseeded = Seeds::derive(cluster.run.seed).reseeded(salt);
    let seed = *reseeded.stream_mut(stream);
    *cluster.seeds.stream_mut(stream) = seed;
    let replicas = cluster.replica_ids();
    match stream {
        Stream::Network => cluster.network.set_seed(seed),
        Stream::Workload => clients.generator.set_seed(seed),
        Stream::Executor => cluster.scheduler.set_seed(seed),
        Stream::Disk => replicas.for_each(|replica| cluster.disk(replica).set_seed(seed)),
        Stream::Jitter => replicas.for_each(|replica| reseed_jitter(cluster, replica)),
        // These streams read `cluster.seeds` on every use.
        Stream::EntryShard | Stream::Faults | Stream::Clock => {}
    }
}

/// Reseeds packet delays, disks, task order and backoff. The load and the injection of random faults keep their draws.
pub(super) fn reseed_timing(cluster: &mut Cluster, clients: &mut ClientPool, salt: u32) {
    let seeds = cluster.seeds.reseeded(salt);
    cluster.network.delay_salt = seeds.network;
    for replica in cluster.replica_ids() {
        cluster.disk(replica).set_seed(seeds.disk);
    }
    for stream in [Stream::Executor, Stream::EntryShard, Stream::Jitter] {
        reseed(cluster, clients, salt, stream);
    }
}

/// A running replica has its own jitter PRNG in each group, so each must be replaced.
fn reseed_jitter(cluster: &Cluster, replica: ReplicaId) {
    let node = cluster.node(replica);
    let Some(boot) = &node.boot else {
        return;
    };
    boot.jitter_seed.set(cluster.seeds.jitter);
    for hosted in node.host.all() {
        let state = &mut hosted.group().borrow_mut().replica;
        state.set_jitter(jitter(cluster.seeds.jitter, state.config(), boot.life));
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{recorded_protocol_events, simulate, simulation_from_url};
    use vsr::events::protocol::ProtocolEvent;
    use vsr::ids::Tick;
    use vsr::timeout::Timer;

    const RUN: &str =
        "v=1&seed=7&clients=3&load=0.2&faults=heavy&cluster-crash=0.01&cluster-restart=0.02";

    fn hashes(url: &str) -> [u64; 2] {
        let mut sim = simulation_from_url(url);
        [500, 500].map(|ticks| {
            sim.advance_ticks(ticks);
            sim.hash()
        })
    }

    #[test]
    fn reseeding_changes_only_later_ticks() {
        let with = |salt: u32| hashes(&format!("{RUN}&act=501.luck.{salt}"));
        let plain = hashes(RUN);
        let (one, other) = (with(1), with(2));
        assert_eq!([one[0], other[0]], [plain[0]; 2]);
        assert_ne!(one[1], other[1]);
        assert_eq!(with(1), one, "reseeding is deterministic");
    }

    #[test]
    fn reseeding_changes_the_jitter_of_running_replicas() {
        // The backoff between resends of an unacked Prepare is the only randomness left.
        let resends = |salt: u32| -> Vec<Tick> {
            let actions = format!("90.filter.0to12.Prepare_98.luck.{salt}_99.write.c0");
            let url = format!("v=1&seed=7&delay-mean=1&load=0&do=0.warm.1&act={actions}");
            let run = simulate(&url, 500);
            let events = recorded_protocol_events(&run).into_iter();
            events
                .filter_map(|it| match it.note {
                    ProtocolEvent::TimerFired {
                        timer: Timer::PrepareResend,
                        ..
                    } => Some(it.tick),
                    _ => None,
                })
                .collect()
        };
        assert!(resends(1).len() > 1);
        assert_ne!(resends(1), resends(2));
    }
}
