//! Exhaustive model of data loss in a `replicated` group (`docs/replicated.md`).
//!
//! It runs three real replicas through every history of two rounds. In a round, two replicas ack ops
//! from memory, each op reaches one disk or none, and replicas crash. A view change follows. The
//! model then works out which ops have a copy left, from the disks and memories alone, and requires the
//! new view's log to be exactly the longest prefix of those.
//!
//! In the first round, both ackers of three ops crash. The third replica lags, and stays up, crashes or
//! is wiped. In the second, a backup misses the view, which acks at most one op before its primary
//! crashes with any of the backups.

use crate::ids::Checksum;
use crate::protocol::Replica;
use crate::protocol::kind::MessageKind;
use crate::protocol::status::Status;
use crate::protocol::superblock::Durability;
use crate::protocol::testing::Cluster;
use crate::protocol::testing::choices::{Choices, REPLICAS, SHORT_TIMEOUTS, TICKS_MAX};

struct History<'a> {
    choices: &'a mut Choices,
    cluster: Cluster,
    /// The acknowledged ops that still have to survive, from op 1.
    acked: Vec<Checksum>,
    /// The number of ops lost in each round.
    lost: Vec<usize>,
}

impl History<'_> {
    /// Plays one history, and returns the number of ops lost in each round.
    fn play(choices: &mut Choices) -> Vec<usize> {
        let mut cluster = Cluster::with_durability(3, SHORT_TIMEOUTS, Durability::Replicated);
        cluster.warm_up(0);
        let acked = vec![cluster.last_reply(0).unwrap().checksum];
        let mut history = History {
            choices,
            cluster,
            acked,
            lost: Vec::new(),
        };
        history.first_round();
        history.second_round();
        history.lost
    }

    /// Three ops are committed while a third replica lags. It may learn from a StartView that ops
    /// which it lacks are committed. It then stays up, crashes too, or is wiped.
    fn first_round(&mut self) {
        let third = self.choices.pick(&[1, 2]);
        self.commit(0, third, 3);
        let crashed = self
            .choices
            .pick(&[&[0, 3 - third][..], &REPLICAS])
            .to_vec();
        let is_wiped = crashed.contains(&third) && self.choices.pick(&[false, true]);
        if !is_wiped && self.choices.pick(&[false, true]) {
            self.cluster.run(8);
            if self
                .cluster
                .pending_writes(third)
                .contains(&"superblock".to_owned())
            {
                self.cluster.finish_superblock(third);
            }
        }
        self.crash(&crashed, is_wiped.then_some(third));
    }

    /// Either interrupts the view change before any repair, or completes it without one backup and
    /// commits one more op. Then crashes the primary, and maybe others, to force a second view
    /// change.
    fn second_round(&mut self) {
        let is_cut_short = self.choices.pick(&[false, true]);
        let kind = if is_cut_short {
            MessageKind::RepairPrepare
        } else {
            MessageKind::StartView
        };
        for (from, to) in REPLICAS
            .into_iter()
            .flat_map(|from| REPLICAS.map(|to| (from, to)))
        {
            self.cluster.block(from, to, kind);
        }
        let primary = self.await_new_log();
        let backup = (primary + self.choices.pick(&[1, 2])) % 3;
        if !is_cut_short {
            let third = 3 - primary - backup;
            self.cluster.heal();
            self.cluster.block(primary, third, MessageKind::StartView);
            self.cluster.block(backup, third, MessageKind::StartView);
            let is_ready = |it: &Cluster| {
                [primary, backup]
                    .iter()
                    .all(|&r| has_executed(it.replica(r), &self.acked))
            };
            assert!(
                self.cluster.run_until(TICKS_MAX, is_ready),
                "{:?}",
                self.choices.path
            );
            self.commit(primary, third, 1);
        }
        let crashed = self
            .choices
            .pick(&[&[primary][..], &[primary, backup], &REPLICAS])
            .to_vec();
        self.crash(&crashed, None);
        let is_done = |it: &Cluster| {
            REPLICAS
                .iter()
                .all(|&r| has_executed(it.replica(r), &self.acked))
        };
        let converged = self.cluster.run_until(TICKS_MAX, is_done);
        assert!(
            converged,
            "wrong log or a stall after {:?}",
            self.choices.path
        );
    }

    /// Commits `ops` ops on the primary and one backup. Each reaches one disk or none. The third replica
    /// receives only the Prepares up to the last one that reaches its disk.
    fn commit(&mut self, primary: u8, third: u8, ops: usize) {
        let in_view =
            self.cluster.replica(third).log_view() == self.cluster.replica(primary).view();
        let mut options = vec![None, Some(primary), Some(3 - primary - third)];
        options.extend(in_view.then_some(Some(third)));
        let disks: Vec<_> = (0..ops).map(|_| self.choices.pick(&options)).collect();
        for r in REPLICAS {
            self.cluster.slow_disk(r);
            self.cluster.block(r, third, MessageKind::RepairPrepare);
        }
        for (index, &disk) in disks.iter().enumerate() {
            if !disks[index..].contains(&Some(third)) {
                self.cluster.block(primary, third, MessageKind::Prepare);
            }
            let request = self.cluster.write(primary, 0);
            self.cluster.run_until_idle();
            assert_eq!(
                self.cluster.reply_count(&request),
                1,
                "{:?}",
                self.choices.path
            );
            self.acked
                .push(self.cluster.last_reply(0).unwrap().checksum);
            if let Some(r) = disk {
                self.cluster.finish_op(r, self.acked.len() as u64);
            }
        }
    }

    /// Crashes and restarts replicas, and shortens `acked` to what has a copy left.
    fn crash(&mut self, crashed: &[u8], wiped: Option<u8>) {
        self.cluster.drop_in_flight();
        crashed.iter().for_each(|&r| self.cluster.crash(r));
        wiped.into_iter().for_each(|r| self.cluster.wipe(r));
        let copies = self.cluster.copies();
        let surviving = self
            .acked
            .iter()
            .take_while(|it| copies.contains(it))
            .count();
        self.lost.push(self.acked.split_off(surviving).len());
        self.cluster.heal();
        REPLICAS.into_iter().for_each(|r| self.cluster.fast_disk(r));
        crashed.iter().for_each(|&r| self.cluster.restart(r));
    }

    /// Runs until a primary has chosen a new log, checks that log, and returns the primary.
    fn await_new_log(&mut self) -> u8 {
        let log_views = REPLICAS.map(|r| self.cluster.replica(r).log_view());
        let new_primary = |cluster: &Cluster| {
            REPLICAS.into_iter().find(|&r| {
                let replica = cluster.replica(r);
                replica.is_primary() && log_views.iter().all(|&old| old < replica.log_view())
            })
        };
        let started = self
            .cluster
            .run_until(TICKS_MAX, |it| new_primary(it).is_some());
        assert!(started, "no view starts after {:?}", self.choices.path);
        let primary = new_primary(&self.cluster).unwrap();
        let log = self.cluster.replica(primary).log();
        assert_eq!(
            (log.head().0, log.identity(log.head())),
            (self.acked.len() as u64, self.acked.last().copied()),
            "wrong log after {:?}",
            self.choices.path
        );
        primary
    }
}

/// Whether a replica is in normal status, and has executed exactly the entries `acked`.
fn has_executed(replica: &Replica, acked: &[Checksum]) -> bool {
    let log = replica.log();
    replica.status() == Status::Normal
        && replica.commit_min() == log.head()
        && log.identity(log.head()) == acked.last().copied()
}

#[test]
fn log_is_truncated_at_the_first_op_without_a_copy_in_sampled_histories() {
    let losses = Vec::from_iter((0..300).map(|seed| History::play(&mut Choices::random(seed))));
    for first in 0..=3 {
        assert!(losses.iter().any(|lost| lost[0] == first), "{first}");
    }
}

#[test]
#[ignore = "soak"]
fn soak_log_is_truncated_exactly_at_the_first_op_without_a_copy() {
    let mut choices = Choices::default();
    let mut losses = vec![History::play(&mut choices)];
    while choices.advance() {
        losses.push(History::play(&mut choices));
    }
    for first in 0..=3 {
        for second in 0..=1 {
            assert!(losses.contains(&vec![first, second]), "{first}, {second}");
        }
    }
    assert_eq!(losses.len(), 15_360, "docs/replicated.md gives this number");
}
