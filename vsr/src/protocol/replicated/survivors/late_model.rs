//! Exhaustive model of a late message across a loss, with checkpoints and state transfer.
//!
//! Three real replicas checkpoint every second op. A backup lags by more than a WAL. The primary commits up to three
//! ops that reach only its own disk, and the lagging backup begins a state transfer. That disk is then wiped while the
//! other backup loses power. Each distinct message from before the loss is delivered again, at each stage of the
//! recovery. No replica may ever hold a lost op in its state, and the group must go on to converge on the new writes.

use crate::ids::{Checksum, View};
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::Message;
use crate::protocol::mutation::Mutation;
use crate::protocol::status::Status;
use crate::protocol::superblock::Durability;
use crate::protocol::testing::Cluster;
use crate::protocol::testing::choices::{Choices, REPLICAS, SHORT_TIMEOUTS, TICKS_MAX};

const KNOBS: Knobs = Knobs {
    journal_slots: 6,
    pipeline_max: 2,
    state_chunk_bytes: 4_096,
    ..SHORT_TIMEOUTS
};

type Sent = (u8, u8, View, Message);

struct History {
    cluster: Cluster,
    lagging: u8,
    /// The messages that were sent since the last op that every disk but the lagging one has.
    old: Vec<Sent>,
    lost: Vec<Checksum>,
    last_acked: Checksum,
}

/// The stages of the recovery. The late message follows one of them. Before the first, in which the backups leave
/// view 0, the old snapshot would rightly save the ops.
const STAGES: [fn(&mut History) -> bool; 5] = [
    |it| {
        it.cluster.run_until(TICKS_MAX, |it| {
            REPLICAS[1..]
                .iter()
                .all(|&r| it.replica(r).view() > View(0))
        })
    },
    |it| {
        it.reconnect(&[MessageKind::StateTransferTarget]);
        it.cluster.run_until(TICKS_MAX, |cluster| {
            REPLICAS
                .iter()
                .all(|&r| cluster.replica(r).status() == Status::Normal)
        })
    },
    |it| it.write(1),
    |it| it.write(6),
    |it| {
        it.reconnect(&[]);
        it.converge()
    },
];

impl History {
    fn up_to_the_loss(choices: &mut Choices) -> Self {
        let lagging = choices.pick(&[1, 2]);
        let other = 3 - lagging;
        let mut cluster = Cluster::with_durability(3, KNOBS, Durability::Replicated);
        cluster.warm_up(0);
        cluster.isolate(lagging);
        let mut it = Self {
            cluster,
            lagging,
            old: Vec::new(),
            lost: Vec::new(),
            last_acked: Checksum(0),
        };
        assert!(it.write(8));
        it.cluster.clear_history();
        it.cluster.slow_disk(other);
        for _ in 0..choices.pick(&[1, 2, 3]) {
            assert!(it.write(1));
            it.lost.push(it.last_acked);
        }
        it.reconnect(&[MessageKind::StateChunk, MessageKind::Prepare]);
        it.cluster.run(20);
        assert!(it.cluster.replica(lagging).transfer_progress().is_some());
        for sent in &it.cluster.sent {
            if !it.old.contains(sent) {
                it.old.push(sent.clone());
            }
        }

        it.cluster.drop_in_flight();
        let crashed = choices.pick(&[&[0, other][..], &REPLICAS]).to_vec();
        crashed.iter().for_each(|&r| it.cluster.crash(r));
        it.cluster.wipe(0);
        it.cluster.fast_disk(other);
        it.reconnect(&[MessageKind::StateTransferTarget]);
        it.cluster.block(1, 2, MessageKind::DoViewChange);
        it.cluster.block(2, 1, MessageKind::DoViewChange);
        crashed.iter().for_each(|&r| it.cluster.restart(r));
        it.cluster.run_until_idle();
        it
    }

    /// Heals the network, except that it drops these kinds on their way to the lagging backup.
    fn reconnect(&mut self, dropped: &[MessageKind]) {
        self.cluster.heal();
        for from in REPLICAS {
            dropped
                .iter()
                .for_each(|&kind| self.cluster.block(from, self.lagging, kind));
        }
    }

    fn write(&mut self, count: usize) -> bool {
        (0..count).all(|_| {
            let Some(primary) = self.cluster.primary() else {
                return false;
            };
            let request = self.cluster.write(primary, 0);
            let is_acked = self
                .cluster
                .run_until(TICKS_MAX, |it| it.reply_count(&request) > 0);
            self.last_acked = self.cluster.last_reply(0).unwrap().checksum;
            is_acked
        })
    }

    fn last_executed(cluster: &Cluster) -> [Option<Checksum>; 3] {
        REPLICAS.map(|r| {
            cluster
                .replica(r)
                .log()
                .identity(cluster.replica(r).commit_min())
        })
    }

    fn converge(&mut self) -> bool {
        let expected = [Some(self.last_acked); 3];
        self.cluster
            .run_until(TICKS_MAX, |it| Self::last_executed(it) == expected)
    }

    /// Delivers an old message, and then the old chunks, which only count after their offer.
    fn deliver_late(&mut self, late: &Sent) {
        let chunks = self
            .old
            .iter()
            .filter(|it| it.3.kind() == MessageKind::StateChunk);
        for (from, to, view, message) in [late].into_iter().chain(chunks) {
            self.cluster.inject(*from, *to, view.0, message.clone());
        }
        self.cluster.run(4);
    }

    fn has_lost_state(&self) -> bool {
        Self::last_executed(&self.cluster)
            .iter()
            .flatten()
            .any(|it| self.lost.contains(it))
    }

    /// Plays one history. Returns the kind of its late message, and whether the lost ops stayed lost.
    fn play(choices: &mut Choices, disabled: Option<Mutation>) -> (MessageKind, bool) {
        let mut it = Self::up_to_the_loss(choices);
        it.cluster.set_mutations(disabled.into_iter().collect());
        let late = it.old[choices.pick(&Vec::from_iter(0..it.old.len()))].clone();
        let after = choices.pick(&[0, 1, 2, 3, 4]);
        let holds = STAGES.iter().enumerate().all(|(index, stage)| {
            let is_reached = stage(&mut it);
            if index == after {
                it.deliver_late(&late);
            }
            is_reached && !it.has_lost_state()
        });
        (late.3.kind(), holds && it.write(1) && it.converge())
    }
}

#[test]
fn no_late_message_revives_a_lost_history() {
    let (mut choices, mut kinds, mut histories) = (Choices::default(), Vec::new(), 0);
    loop {
        let (kind, holds) = History::play(&mut choices, None);
        assert!(holds, "a late {kind:?} after {:?}", choices.path);
        kinds.push(kind);
        histories += 1;
        if !choices.advance() {
            break;
        }
    }
    use MessageKind::*;
    for kind in [
        Prepare,
        PrepareOk,
        Commit,
        StartView,
        RequestStateTransfer,
        StateTransferTarget,
        StateChunk,
    ] {
        assert!(kinds.contains(&kind), "{kind:?}");
    }
    assert!(histories > 1_000, "{histories}");
}

#[test]
fn without_the_gate_a_late_offer_does() {
    let mut choices = Choices::default();
    while History::play(&mut choices, Some(Mutation::AcceptOtherHistory)).1 {
        assert!(choices.advance());
    }
}
