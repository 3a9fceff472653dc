//! Random partitions, packet loss, crashes and slow disks, after which the healed cluster must
//! converge. A tiny WAL makes checkpoints, state transfers and forfeited views frequent.

use std::collections::BTreeMap;

use crate::ids::{Checksum, Op};
use crate::prng::{Purpose, Rng};
use crate::vsr::events::note::Note;
use crate::vsr::events::state_note::StateNote;
use crate::vsr::kind::MessageKind;
use crate::vsr::knobs::Knobs;
use crate::vsr::message::Message;
use crate::vsr::status::Status;
use crate::vsr::testing::{Cluster, SMALL};

const CLIENTS: u8 = 3;
const SEEDS: u64 = 300;

struct Storm {
    cluster: Cluster,
    rng: Rng,
    open: Vec<u8>,
}

impl Storm {
    fn new(seed: u64) -> Self {
        let mut rng = Rng::keyed(seed, Purpose::Pick, [0, 0]);
        let count = u8::try_from(rng.between(2, 5)).unwrap();
        let pipeline_max = rng.between(1, 3);
        let knobs = Knobs {
            pipeline_max,
            journal_slots: pipeline_max * rng.between(3, 5),
            repair_chunk_max: rng.between(1, 4),
            state_chunk_bytes: rng.between(8, 64),
            ..SMALL
        };
        Self {
            cluster: Cluster::with_knobs(count, knobs),
            rng,
            open: Vec::new(),
        }
    }

    fn replica(&mut self) -> u8 {
        let count = u32::from(self.cluster.count());
        u8::try_from(self.rng.below(count)).unwrap()
    }

    /// Sends the primary a write from a random client, or registers that client if it has no
    /// session.
    fn ask(&mut self) {
        let Some(primary) = self.cluster.leader() else {
            return;
        };
        let client = u8::try_from(self.rng.below(u32::from(CLIENTS))).unwrap();
        if self.open.contains(&client) {
            self.cluster.write(primary, client);
        } else if self.cluster.try_open(primary, client) {
            self.open.push(client);
        }
    }

    fn disturb(&mut self) {
        let (a, b) = (self.replica(), self.replica());
        match self.rng.below(14) {
            0 if a != b => self.cluster.cut(a, b),
            1 if a != b => self.cluster.mute(a, b),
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
            13 => self.cluster.lose_all(),
            _ => {}
        }
    }

    fn step(&mut self) {
        for _ in 0..self.rng.below(4) {
            self.ask();
            if self.rng.below(3) == 0 {
                self.cluster.settle();
            }
        }
        for r in 0..self.cluster.count() {
            for _ in 0..self.rng.below(4) {
                let pick = self.rng.below(64);
                self.cluster.finish_any(r, pick);
            }
        }
        let ticks = [1, 5, 30, 200, 700][self.rng.below(5) as usize];
        self.cluster.run(ticks);
    }

    fn rage(&mut self, steps: u32) {
        for _ in 0..steps {
            if self.rng.below(2) == 0 {
                self.disturb();
            }
            self.step();
        }
    }

    /// Crashes a random replica, wipes its disk and restarts it. Does nothing while an earlier wipe
    /// is still being rebuilt.
    fn wipe_one(&mut self) {
        let r = self.replica();
        let is_intact = |other: u8| {
            let cluster = &self.cluster;
            cluster.is_whole(other)
                && (!cluster.is_up(other) || cluster.at(other).status() != Status::Rebuilding)
        };
        if (0..self.cluster.count()).all(is_intact) {
            if self.cluster.is_up(r) {
                self.cluster.crash(r);
            }
            self.cluster.wipe(r);
            self.cluster.restart(r);
        }
    }

    fn calm(&mut self) -> bool {
        self.cluster.heal();
        for r in 0..self.cluster.count() {
            self.cluster.fast_disk(r);
            if !self.cluster.is_up(r) {
                self.cluster.restart(r);
            }
        }
        self.cluster.run_until(60_000, is_one)
    }
}

fn is_one(cluster: &Cluster) -> bool {
    let first = cluster.at(0);
    let same = |r: u8| {
        let replica = cluster.at(r);
        replica.status() == Status::Normal
            && replica.view() == first.view()
            && replica.log().head() == first.log().head()
            && replica.commit_min() == replica.log().head()
    };
    (0..cluster.count()).all(same)
}

fn describe(cluster: &Cluster) -> String {
    let line = |r: u8| {
        let replica = cluster.at(r);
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
            replica.needs_state(),
        )
    };
    (0..cluster.count()).map(line).collect()
}

#[test]
fn healed_cluster_converges_after_random_faults() {
    let mut checkpoints = 0;
    let mut transfers = 0;
    let mut forfeits = 0;
    for seed in 0..SEEDS {
        let mut faulty = Storm::new(seed);
        faulty.rage(60);
        let converged = faulty.calm();
        let cluster = &faulty.cluster;
        cluster.assert_one_log();
        assert!(converged, "seed {seed}:\n{}", describe(cluster));
        for r in 0..cluster.count() {
            let slots = faulty.cluster.slots();
            assert!(cluster.at(r).log().len() <= slots, "seed {seed}");
        }
        for (_, note) in &cluster.notes {
            match note {
                Note::State(StateNote::Checkpointed { .. }) => checkpoints += 1,
                Note::State(StateNote::TransferFinished { .. }) => transfers += 1,
                Note::Forfeited { .. } => forfeits += 1,
                _ => {}
            }
        }
    }
    let counts = [checkpoints, transfers, forfeits];
    assert!(counts.iter().all(|&times| times > 0), "{counts:?}");
}

/// Returns the op and header checksum of every reply that was sent to a client.
fn told(cluster: &Cluster) -> Vec<(Op, Checksum)> {
    let replies = cluster.told.iter();
    let ops = replies.filter_map(|(_, _, message)| match message {
        Message::Reply(reply) => Some((reply.op, reply.checksum)),
        _ => None,
    });
    ops.collect()
}

#[test]
fn successive_disk_wipes_lose_no_acknowledged_op() {
    let (mut wipes, mut rebuilt) = (0, 0);
    for seed in 0..SEEDS {
        let mut faulty = Storm::new(seed);
        let count = [3, 5, 7, 9][usize::try_from(seed % 4).unwrap()];
        faulty.cluster = Cluster::with_knobs(count, faulty.cluster.knobs().clone());
        for _ in 0..8 {
            faulty.rage(8);
            faulty.wipe_one();
        }
        let converged = faulty.calm();
        let cluster = &faulty.cluster;
        cluster.assert_one_log();
        assert!(converged, "seed {seed}:\n{}", describe(cluster));
        let executed: BTreeMap<Op, Checksum> = cluster.executed();
        for (op, checksum) in told(cluster) {
            assert_eq!(executed.get(&op), Some(&checksum), "seed {seed}, op {op}");
            assert!(cluster.at(0).commit_min() >= op, "seed {seed}, op {op}");
        }
        for (_, note) in &cluster.notes {
            match note {
                Note::RebuildBegan { .. } => wipes += 1,
                Note::Rebuilt { .. } => rebuilt += 1,
                _ => {}
            }
        }
    }
    assert!(wipes > 500 && rebuilt > 500, "{wipes} {rebuilt}");
}
