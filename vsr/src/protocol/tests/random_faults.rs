//! Random partitions, packet loss, crashes and slow disks, after which the healed cluster must
//! converge. A tiny WAL makes checkpoints, state transfers and forfeited views frequent.

use std::collections::BTreeMap;

use crate::ids::{Checksum, Op};
use crate::prng::Rng;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::Message;
use crate::protocol::status::Status;
use crate::protocol::testing::{Cluster, SMALL_WAL};

const PURPOSE: u64 = 14;

const CLIENTS: u8 = 3;
const SEEDS: u64 = 300;

struct FaultyCluster {
    cluster: Cluster,
    rng: Rng,
    registered_clients: Vec<u8>,
}

impl FaultyCluster {
    fn new(seed: u64) -> Self {
        let mut rng = Rng::keyed(seed, PURPOSE, [0, 0]);
        let count = u8::try_from(rng.between(2, 5)).unwrap();
        let pipeline_max = rng.between(1, 3);
        let knobs = Knobs {
            pipeline_max,
            journal_slots: pipeline_max * rng.between(3, 5),
            repair_chunk_max: rng.between(1, 4),
            state_chunk_bytes: rng.between(8, 64),
            ..SMALL_WAL
        };
        Self {
            cluster: Cluster::with_knobs(count, knobs),
            rng,
            registered_clients: Vec::new(),
        }
    }

    fn random_replica(&mut self) -> u8 {
        let count = u32::from(self.cluster.replica_count());
        u8::try_from(self.rng.below(count)).unwrap()
    }

    /// Sends the primary a write from a random client, or a registration if it has no session.
    fn send_random_request(&mut self) {
        let Some(primary) = self.cluster.primary() else {
            return;
        };
        let client = u8::try_from(self.rng.below(u32::from(CLIENTS))).unwrap();
        if self.registered_clients.contains(&client) {
            self.cluster.write(primary, client);
        } else if self.cluster.try_open_session(primary, client) {
            self.registered_clients.push(client);
        }
    }

    fn inject_random_fault(&mut self) {
        let (a, b) = (self.random_replica(), self.random_replica());
        match self.rng.below(14) {
            0 if a != b => self.cluster.cut(a, b),
            1 if a != b => self.cluster.cut_one_way(a, b),
            2 if a != b => {
                let kinds = MessageKind::ALL;
                let kind = kinds[self.rng.below(u32::try_from(kinds.len()).unwrap()) as usize];
                self.cluster.block(a, b, kind);
            }
            3 => self.cluster.isolate(a),
            4 | 5 => self.cluster.heal(),
            6 if self.cluster.is_up(a) => self.cluster.crash(a),
            7 | 8 if !self.cluster.is_up(a) => self.cluster.restart(a),
            9 | 10 => self.cluster.slow_disk(a),
            11 => self.cluster.fast_disk(a),
            12 if a != b => self.cluster.hold(a, b),
            13 => self.cluster.drop_in_flight(),
            _ => {}
        }
    }

    fn step(&mut self) {
        for _ in 0..self.rng.below(4) {
            self.send_random_request();
            if self.rng.below(3) == 0 {
                self.cluster.run_until_idle();
            }
        }
        for r in 0..self.cluster.replica_count() {
            for _ in 0..self.rng.below(4) {
                let pick = self.rng.below(64);
                self.cluster.finish_any(r, pick);
            }
        }
        let ticks = [1, 5, 30, 200, 700][self.rng.below(5) as usize];
        self.cluster.run(ticks);
    }

    fn run_with_faults(&mut self, steps: u32) {
        for _ in 0..steps {
            if self.rng.below(2) == 0 {
                self.inject_random_fault();
            }
            self.step();
        }
    }

    /// Crashes, wipes and restarts a random replica, unless one is still being rebuilt.
    fn wipe_random_replica(&mut self) {
        let r = self.random_replica();
        let is_intact = |other: u8| {
            let cluster = &self.cluster;
            cluster.is_disk_intact(other)
                && (!cluster.is_up(other) || cluster.replica(other).status() != Status::Rebuilding)
        };
        if (0..self.cluster.replica_count()).all(is_intact) {
            if self.cluster.is_up(r) {
                self.cluster.crash(r);
            }
            self.cluster.wipe(r);
            self.cluster.restart(r);
        }
    }

    fn heal_and_converge(&mut self) -> bool {
        self.cluster.heal();
        for r in 0..self.cluster.replica_count() {
            self.cluster.fast_disk(r);
            if !self.cluster.is_up(r) {
                self.cluster.restart(r);
            }
        }
        self.cluster.run_until(60_000, has_converged)
    }
}

fn has_converged(cluster: &Cluster) -> bool {
    let first = cluster.replica(0);
    let same = |r: u8| {
        let replica = cluster.replica(r);
        replica.status() == Status::Normal
            && replica.view() == first.view()
            && replica.log().head() == first.log().head()
            && replica.commit_min() == replica.log().head()
    };
    (0..cluster.replica_count()).all(same)
}

fn describe(cluster: &Cluster) -> String {
    let line = |r: u8| {
        let replica = cluster.replica(r);
        format!(
            "{r}: {:?} view {} log_view {} floor {} held {} head {} executed {} of {} checkpoint {} needs state {}\n",
            replica.status(),
            replica.view(),
            replica.log_view(),
            replica.log().floor(),
            replica.log().held_through(),
            replica.log().head(),
            replica.commit_min(),
            replica.commit_max(),
            replica.checkpoint(),
            replica.needs_snapshot(),
        )
    };
    (0..cluster.replica_count()).map(line).collect()
}

#[test]
fn healed_cluster_converges_after_random_faults() {
    check_convergence(SEEDS / 4);
}

#[test]
fn ci_healed_cluster_converges_after_random_faults() {
    check_convergence(SEEDS);
}

fn check_convergence(seeds: u64) {
    let mut checkpoints = 0;
    let mut transfers = 0;
    let mut forfeits = 0;
    for seed in 0..seeds {
        let mut faulty = FaultyCluster::new(seed);
        faulty.run_with_faults(60);
        let converged = faulty.heal_and_converge();
        let cluster = &faulty.cluster;
        cluster.assert_replicas_agree();
        assert!(converged, "seed {seed}:\n{}", describe(cluster));
        for r in 0..cluster.replica_count() {
            let slots = faulty.cluster.slots();
            assert!(cluster.replica(r).log().len() <= slots, "seed {seed}");
        }
        for (_, note) in &cluster.events {
            match note {
                ProtocolEvent::State(SnapshotEvent::Checkpointed { .. }) => checkpoints += 1,
                ProtocolEvent::State(SnapshotEvent::TransferFinished { .. }) => transfers += 1,
                ProtocolEvent::Forfeited { .. } => forfeits += 1,
                _ => {}
            }
        }
    }
    let counts = [checkpoints, transfers, forfeits];
    assert!(counts.iter().all(|&times| times > 0), "{counts:?}");
}

/// Returns the op and header checksum of every reply that was sent to a client.
fn acknowledged_ops(cluster: &Cluster) -> Vec<(Op, Checksum)> {
    let replies = cluster.client_messages.iter();
    let ops = replies.filter_map(|(_, _, message)| match message {
        Message::Reply(reply) => Some((reply.op, reply.checksum)),
        _ => None,
    });
    ops.collect()
}

#[test]
fn successive_disk_wipes_lose_no_acknowledged_op() {
    check_wipes(SEEDS / 10);
}

#[test]
#[ignore = "soak"]
fn soak_successive_disk_wipes_lose_no_acknowledged_op() {
    check_wipes(SEEDS);
}

fn check_wipes(seeds: u64) {
    let (mut wipes, mut rebuilt) = (0, 0);
    for seed in 0..seeds {
        let mut faulty = FaultyCluster::new(seed);
        let count = [3, 5, 7, 9][usize::try_from(seed % 4).unwrap()];
        faulty.cluster = Cluster::with_knobs(count, faulty.cluster.knobs().clone());
        for _ in 0..8 {
            faulty.run_with_faults(8);
            faulty.wipe_random_replica();
        }
        let converged = faulty.heal_and_converge();
        let cluster = &faulty.cluster;
        cluster.assert_replicas_agree();
        assert!(converged, "seed {seed}:\n{}", describe(cluster));
        let executed: BTreeMap<Op, Checksum> = cluster.executed();
        for (op, checksum) in acknowledged_ops(cluster) {
            assert_eq!(executed.get(&op), Some(&checksum), "seed {seed}, op {op}");
            assert!(
                cluster.replica(0).commit_min() >= op,
                "seed {seed}, op {op}"
            );
        }
        for (_, note) in &cluster.events {
            match note {
                ProtocolEvent::RebuildBegan { .. } => wipes += 1,
                ProtocolEvent::Rebuilt { .. } => rebuilt += 1,
                _ => {}
            }
        }
    }
    let least = seeds * 5 / 3;
    assert!(wipes > least && rebuilt > least, "{wipes} {rebuilt}");
}
