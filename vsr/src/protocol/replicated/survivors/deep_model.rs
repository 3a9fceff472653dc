//! Exhaustive model of several view changes in a row in a `replicated` group (`docs/replicated.md`).
//!
//! Three real replicas go through one round per view. Each view starts without one backup, so its log can replace an
//! entry of the view before it, or restore one that that view replaced. The model tracks the committed entries that
//! have a copy left, from the disks and memories alone. Every later view must contain them, and the healed cluster
//! must execute them.
//!
//! Each view has 60 choices: which backup misses it, how far it gets, and which partition or crashes end it.
//! `cargo test -p vsr --lib deep_model -- --ignored` plays all histories of three views, and some of eight.

use std::rc::Rc;

use crate::ids::{Checksum, Op, View};
use crate::protocol::entry::Prepare;
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::Message;
use crate::protocol::status::Status;
use crate::protocol::superblock::Durability;
use crate::protocol::testing::Cluster;
use crate::protocol::testing::choices::{Choices, REPLICAS, SHORT_TIMEOUTS, TICKS_MAX};

const KNOBS: Knobs = Knobs {
    vote_resend_ticks: 2,
    // The vote that pulls a replica into a view must not also help to end it during a slow repair.
    vote_expiry_ticks: 8,
    ..SHORT_TIMEOUTS
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Primary,
    Backup,
    /// The backup that misses the view.
    Absent,
}

use Role::{Absent, Backup, Primary};

/// What a view achieves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Work {
    /// No backup learns of the view. The primary writes one op to its own disk.
    Uncommitted,
    /// The backup adopts the log, and the view ends before any repair.
    CutShort,
    /// The backup catches up. Then one op per element is committed from memory, and reaches that disk or none.
    Commit(&'static [Option<Role>]),
}

const WORK: &[Work] = &[
    Work::Uncommitted,
    Work::CutShort,
    Work::Commit(&[]),
    Work::Commit(&[None, None]),
    Work::Commit(&[Some(Backup), None]),
    Work::Commit(&[None, Some(Primary)]),
];

/// How a view ends.
#[derive(Clone, Copy, Debug)]
struct End {
    crashed: &'static [Role],
    /// Whether the next view is persisted first, which moves each superblock's suffix to its commit point.
    after_votes: bool,
}

const fn end(crashed: &'static [Role], after_votes: bool) -> End {
    End {
        crashed,
        after_votes,
    }
}

/// The first is a network partition without a crash.
const ENDS: &[End] = &[
    end(&[], false),
    end(&[Primary], false),
    end(&[Primary, Backup], false),
    end(&[Primary, Backup], true),
    end(&[Primary, Backup, Absent], true),
];

/// The choices of one round.
#[derive(Clone, Copy)]
struct Round {
    work: &'static [Work],
    ends: &'static [End],
    /// Whether the writes of repair and of earlier views complete before the view's own ops.
    flushes: &'static [bool],
}

const FULL: Round = Round {
    work: WORK,
    ends: ENDS,
    flushes: &[true],
};

struct History<'a> {
    choices: &'a mut Choices,
    cluster: Cluster,
    /// The committed entries that must survive, from op 1.
    required: Vec<Checksum>,
    /// The replica in each role.
    roles: [u8; 3],
    /// Every entry that any view prepared, to recognise one that is restored.
    prepared: Vec<Rc<Prepare>>,
    seen: Seen,
}

/// What a set of histories has reached, to show that the model is not vacuous.
#[derive(Clone, Copy, Debug, Default)]
struct Seen {
    histories: u32,
    /// Crashes that destroyed a committed op.
    losses: u32,
    /// Those after which a committed op was required, although a later view had prepared another entry there.
    losses_above_a_restored_op: u32,
}

impl History<'_> {
    fn play(choices: &mut Choices, rounds: &[Round], seen: Seen) -> Seen {
        let mut cluster = Cluster::with_durability(3, KNOBS, Durability::Replicated);
        cluster.warm_up(0);
        REPLICAS.into_iter().for_each(|r| cluster.slow_disk(r));
        let required = vec![cluster.last_reply(0).unwrap().checksum];
        let (roles, prepared) = (REPLICAS, Vec::new());
        let mut history = History {
            choices,
            cluster,
            required,
            roles,
            prepared,
            seen,
        };
        let mut view = 0;
        for &round in rounds {
            history.play_round(view, round);
            view = history.next_view();
        }
        history.converge();
        history.seen.histories += 1;
        history.seen
    }

    fn replica(&self, role: Role) -> u8 {
        self.roles[role as usize]
    }

    fn next_view(&self) -> u32 {
        let views = REPLICAS.map(|r| self.cluster.replica(r).view().0);
        views.into_iter().max().unwrap() + 1
    }

    fn play_round(&mut self, view: u32, round: Round) {
        let primary = View(view).primary(3).0;
        let backup = (primary + self.choices.pick(&[1, 2])) % 3;
        self.roles = [primary, backup, 3 - primary - backup];
        let work = self.choices.pick(round.work);
        self.filter_links(work);
        if view > 0 {
            self.change_view(view);
        }
        let disks = match work {
            Work::Uncommitted => Some(&[Some(Primary)][..]),
            Work::CutShort => None,
            Work::Commit(disks) => Some(disks),
        };
        if let Some(disks) = disks {
            self.await_repair(|it| it.replica(primary).accepts_requests());
            self.assert_has_required(primary);
            if self.choices.pick(round.flushes) {
                self.cluster.finish_prepares(primary);
                self.cluster.finish_prepares(backup);
            }
            if work != Work::Uncommitted {
                let head = self.cluster.replica(primary).log().head();
                self.await_repair(|it| it.replica(backup).log().held_through() >= head);
            }
            disks.iter().for_each(|&disk| self.write(disk));
            self.run_while(|_| true, KNOBS.heartbeat_ticks);
            let leader = self.cluster.replica(primary);
            let is_committed = leader.commit_min() == leader.log().head();
            assert_eq!(
                is_committed,
                work != Work::Uncommitted,
                "{:?}",
                self.choices.path
            );
        }
        self.require_executed_ops();
        let end = self.choices.pick(round.ends);
        self.end_view(view, end);
    }

    /// Keeps the absent replica out of the view, although it serves repair. Only the model starts view changes.
    fn filter_links(&mut self, work: Work) {
        use MessageKind::{
            Commit, DoViewChange, Prepare, RepairPrepare, StartView, StartViewChange,
        };
        let absent = self.replica(Absent);
        self.cluster.heal();
        for (from, to) in REPLICAS
            .into_iter()
            .flat_map(|from| REPLICAS.map(|to| (from, to)))
        {
            let mut kinds = vec![StartViewChange];
            if from == absent || to == absent {
                kinds.extend([DoViewChange, StartView, Prepare, Commit]);
            }
            match work {
                Work::Uncommitted => kinds.extend([StartView, Prepare]),
                Work::CutShort => kinds.push(RepairPrepare),
                Work::Commit(_) => {}
            }
            kinds
                .into_iter()
                .for_each(|kind| self.cluster.block(from, to, kind));
        }
    }

    /// Runs for at most `ticks` ticks. Superblock writes complete, and WAL writes stay pending.
    fn run_while(&mut self, condition: impl Fn(&Cluster) -> bool, ticks: u32) {
        self.settle();
        for _ in 0..ticks {
            if !condition(&self.cluster) {
                return;
            }
            self.cluster.tick(1);
            self.settle();
        }
    }

    fn settle(&mut self) {
        self.cluster.run_until_idle();
        while REPLICAS
            .map(|r| self.cluster.finish_all_but_prepares(r))
            .contains(&true)
        {
            self.cluster.run_until_idle();
        }
    }

    fn pull_into(&mut self, view: u32, r: u8) {
        self.cluster
            .inject((r + 1) % 3, r, view, Message::StartViewChange);
    }

    /// Changes to `view` with two logs, or with all three if the merge needs them.
    fn change_view(&mut self, view: u32) {
        let [primary, backup, absent] = self.roles;
        self.run_while(
            |it| REPLICAS.iter().any(|&r| !it.replica(r).can_vote()),
            100,
        );
        self.pull_into(view, primary);
        self.pull_into(view, backup);
        let is_waiting = |it: &Cluster| it.replica(primary).log_view() < View(view);
        self.run_while(is_waiting, 2 * KNOBS.vote_resend_ticks);
        if is_waiting(&self.cluster) {
            self.pull_into(view, absent);
            self.settle();
            self.cluster
                .deliver_last_sent(absent, primary, MessageKind::DoViewChange);
            self.settle();
        }
        let leader = self.cluster.replica(primary);
        assert_eq!(
            leader.log_view(),
            View(view),
            "no view starts: {:?}",
            self.choices.path
        );
        let head = leader.log().head().0;
        assert!(
            head >= self.required.len() as u64,
            "a committed op is truncated: {:?}",
            self.choices.path
        );
    }

    /// Runs until `is_done`. Bodies are served from disk, so pending writes complete if repair needs them.
    fn await_repair(&mut self, is_done: impl Fn(&Cluster) -> bool) {
        for r in self.roles {
            if !is_done(&self.cluster) {
                self.cluster.finish_prepares(r);
                self.run_while(|it| !is_done(it), 8);
            }
        }
        self.run_while(|it| !is_done(it), 200);
        assert!(
            is_done(&self.cluster),
            "repair stalls: {:?}",
            self.choices.path
        );
    }

    fn assert_has_required(&self, r: u8) {
        let log = self.cluster.replica(r).log();
        let has = (1..)
            .zip(&self.required)
            .all(|(op, &it)| log.identity(Op(op)) == Some(it));
        assert!(
            has,
            "a committed op is lost or replaced: {:?}",
            self.choices.path
        );
    }

    fn write(&mut self, disk: Option<Role>) {
        let primary = self.replica(Primary);
        self.cluster.write(primary, 0);
        self.run_while(|_| true, 2 * KNOBS.repair_retry_ticks);
        let log = self.cluster.replica(primary).log();
        let op = log.head();
        self.prepared.extend(log.prepare(op).cloned());
        if let Some(r) = disk.map(|role| self.replica(role)) {
            while self
                .cluster
                .pending_writes(r)
                .contains(&format!("prepare {op}"))
            {
                self.cluster.finish_op(r, op.0);
            }
        }
    }

    fn require_executed_ops(&mut self) {
        let primary = self.replica(Primary);
        let leader = self.cluster.replica(primary);
        if leader.accepts_requests() {
            self.assert_has_required(primary);
            let executed = self.required.len() as u64 + 1..=leader.commit_min().0;
            self.required
                .extend(executed.filter_map(|op| leader.log().identity(Op(op))));
        }
    }

    /// Crashes and restarts replicas, and shortens `required` to what has a copy left.
    fn end_view(&mut self, view: u32, end: End) {
        let crashed = Vec::from_iter(end.crashed.iter().map(|&role| self.replica(role)));
        if end.after_votes {
            for role in [Primary, Backup] {
                self.pull_into(view + 1, self.replica(role));
                self.cluster.finish_all_but_prepares(self.replica(role));
            }
        }
        self.cluster.drop_in_flight();
        crashed.iter().for_each(|&r| self.cluster.crash(r));
        let copies = self.cluster.copies();
        let surviving = self
            .required
            .iter()
            .take_while(|it| copies.contains(it))
            .count();
        if surviving < self.required.len() {
            self.required.truncate(surviving);
            self.seen.losses += 1;
            self.seen.losses_above_a_restored_op += u32::from(self.requires_a_restored_op());
        }
        crashed.iter().for_each(|&r| self.cluster.restart(r));
    }

    fn requires_a_restored_op(&self) -> bool {
        let headers = || self.prepared.iter().map(|it| &it.header);
        let mut required = headers().filter(|it| self.required.contains(&it.checksum));
        required.any(|it| headers().any(|other| other.op == it.op && other.view > it.view))
    }

    fn converge(&mut self) {
        self.cluster.heal();
        // The last view ends like the others.
        self.pull_into(self.next_view(), self.replica(Absent));
        REPLICAS.into_iter().for_each(|r| self.cluster.fast_disk(r));
        let is_done = |it: &Cluster| {
            REPLICAS.iter().all(|&r| {
                let (replica, first) = (it.replica(r), it.replica(0));
                replica.status() == Status::Normal
                    && replica.view() == first.view()
                    && replica.commit_min() == replica.log().head()
                    && replica.commit_min() == first.commit_min()
            })
        };
        let has_converged = self.cluster.run_until(TICKS_MAX, is_done);
        assert!(
            has_converged,
            "the healed cluster stalls: {:?}",
            self.choices.path
        );
        REPLICAS
            .into_iter()
            .for_each(|r| self.assert_has_required(r));
    }
}

fn play_all(rounds: &[Round]) -> Seen {
    let mut choices = Choices::default();
    let mut seen = History::play(&mut choices, rounds, Seen::default());
    while choices.advance() {
        seen = History::play(&mut choices, rounds, seen);
    }
    assert!(seen.losses_above_a_restored_op > 0, "{seen:?}");
    seen
}

/// Plays random histories of eight views, in which repair may also stay in memory.
fn play_random(histories: u64) {
    let rounds = [Round {
        flushes: &[true, false],
        ..FULL
    }; 8];
    let play = |seen, seed| History::play(&mut Choices::random(seed), &rounds, seen);
    let seen = (0..histories).fold(Seen::default(), play);
    assert!(seen.losses > 0, "{seen:?}");
}

#[test]
fn committed_ops_survive_random_histories_of_eight_views() {
    play_random(200);
}

#[test]
#[ignore = "soak"]
fn soak_committed_ops_survive_two_partitions_and_a_crash() {
    let partition = Round {
        work: &WORK[..4],
        ends: &ENDS[..1],
        ..FULL
    };
    let seen = play_all(&[partition, partition, FULL]);
    assert_eq!(
        seen.histories, 3_840,
        "docs/replicated.md gives this number"
    );
}

#[test]
#[ignore = "soak"]
fn soak_committed_ops_survive_every_history_of_three_view_changes() {
    let seen = play_all(&[FULL; 3]);
    assert_eq!(
        seen.histories, 216_000,
        "docs/replicated.md gives this number"
    );
    play_random(20_000);
}

/// The primary first asks a replica that lacks the op, and repairs for longer than the heartbeat timeout.
#[test]
fn a_slow_repair_does_not_end_the_view() {
    let indexes = "00141401010000210101401151103";
    let rounds = [Round {
        flushes: &[true, false],
        ..FULL
    }; 8];
    let mut choices = Choices::default();
    choices.path = Vec::from_iter(indexes.bytes().map(|it| (usize::from(it - b'0'), 0)));
    assert_eq!(
        History::play(&mut choices, &rounds, Seen::default()).histories,
        1
    );
}
