//! Each step is a violation on a disk that lacks its prerequisite, and passes on one that has it.

use vsr::events::protocol::AckDurability;
use vsr::message::{Header, StartView, Vote};
use vsr::mutation::{Mutation, Mutations};

use super::*;
use crate::oracle::testing::{FakeCluster, chain, do_view_change, fork, formatted};
use crate::trace::EventKind;

const NEW: Incarnation = Incarnation(1);

fn violations(mut world: FakeCluster) -> Vec<String> {
    world.tick();
    world
        .violations()
        .iter()
        .map(|it| it.text.clone())
        .collect()
}

/// Plays `steps` with and without their prerequisite.
#[track_caller]
fn assert_required(text: &str, steps: impl Fn(&mut FakeCluster, bool)) {
    for is_met in [false, true] {
        let mut world = formatted(2);
        steps(&mut world, is_met);
        let found = violations(world);
        assert_eq!(found.len(), usize::from(!is_met), "{found:?}");
        assert!(found.iter().all(|it| it.contains(text)), "{found:?}");
    }
}

/// Wipes a replica, and rebuilds it in view 0 after its peer has responded from `peer_view`.
fn rebuild(world: &mut FakeCluster, replica: u8, peer_view: u32) {
    world.oracles.disk_wiped(ReplicaId(replica));
    world.send(replica, 0, Message::RequestRebuild);
    for superblock in &mut world.logs.superblocks {
        superblock.lives[usize::from(replica)] = NEW;
    }
    let answer = Message::RebuildAnswer {
        answers: NEW,
        leads: true,
        lives: Rc::default(),
    };
    world.send(1 - replica, peer_view, answer);
    world.protocol_event(
        replica,
        ProtocolEvent::Rebuilt {
            view: View(0),
            head: Op(0),
        },
    );
}

#[test]
fn message_needs_its_state_in_the_superblock() {
    assert_required("R1 acted in view 1", |world, is_met| {
        world.logs.superblocks[1].log_view = View(is_met.into());
        world.send(1, 1, Message::Commit { commit_max: Op(0) });
    });
    assert_required("R1 sent a StartViewChange", |world, is_met| {
        rebuild(world, 1, 0);
        world.logs.superblocks[1].rebuilding = !is_met;
        world.send(1, 0, Message::StartViewChange);
    });
    assert_required("R1 sent a DoViewChange", |world, is_met| {
        world.logs.superblocks[1].view = View(is_met.into());
        world.send(1, 1, Message::DoViewChange(do_view_change(0, &[], false)));
    });
    assert_required("R1 probed", |world, is_met| {
        world.logs.superblocks[1].incarnation = Incarnation(is_met.into());
        world.send(
            1,
            0,
            Message::RequestStartView {
                recovering: true,
                anyone: false,
            },
        );
    });
    assert_required("R1 reported the commit of op 1", |world, is_met| {
        world.logs.superblocks[1].commit_max = Op(is_met.into());
        world.send(
            1,
            0,
            Message::CommitSynced {
                synced: Op(1),
                stable: Op(0),
            },
        );
    });
    assert_required("R0 responded to R1", |world, is_met| {
        rebuild(world, 1, 0);
        world.logs.superblocks[0].lives[1] = Incarnation(is_met.into());
    });
}

#[test]
fn rebuild_needs_a_confirmed_view_and_the_committed_ops() {
    assert_required("confirmed view 0", |world, is_met| {
        rebuild(world, 1, (!is_met).into())
    });
    assert_required("fsynced op 2, which was committed", |world, is_met| {
        world.execute_everywhere(3);
        rebuild(world, 1, 0);
        if !is_met {
            world.logs.remove(1, 2);
        }
    });
}

#[test]
fn rebuilt_replicas_and_new_primaries_must_know_of_earlier_rebuilds() {
    for is_wiped in [false, true] {
        assert_required("rebuilt peer", |world, is_met| {
            rebuild(world, 0, 0);
            world.tick();
            match is_wiped {
                true => rebuild(world, 1, 0),
                false => world.start_view(1, &[], 0),
            }
            world.logs.superblocks[1].lives[0] = Incarnation(is_met.into());
        });
    }
}

fn ack(world: &mut FakeCluster, header: &Header) {
    let acked = ProtocolEvent::Acked {
        op: header.op,
        checksum: header.checksum,
        to: ReplicaId(0),
        backing: AckDurability::Disk,
    };
    world.protocol_event(1, acked);
}

#[test]
fn ack_needs_that_entry_in_the_wal() {
    let entry = &chain(1)[0];
    assert_required("R1 acked op 1 before", |world, is_met| {
        world
            .logs
            .put(1, &if is_met { entry.clone() } else { fork(entry) });
        ack(world, entry);
    });
}

#[test]
fn acked_and_committed_op_is_not_nacked() {
    for nack in [&[Vote::Present][..], &[Vote::Present, Vote::Nack]] {
        assert_required("R1 nacked committed op 2", |world, is_met| {
            world.execute_everywhere(2);
            ack(world, &chain(2)[1]);
            world.logs.superblocks[1].view = View(1);
            let votes = if is_met {
                &[Vote::Present, Vote::Abstain]
            } else {
                nack
            };
            world.send(1, 1, Message::DoViewChange(do_view_change(0, votes, false)));
        });
    }
}

#[test]
fn reported_log_has_only_the_entries_of_its_view() {
    let start_view_1 = |world: &mut FakeCluster| {
        world.start_view(1, &chain(1), 0);
        world.logs.superblocks[0].view = View(2);
        world.logs.superblocks[0].log_view = View(1);
    };
    assert_required("an entry of view 1 at op 1", |world, is_met| {
        start_view_1(world);
        let vote = do_view_change(1, &[Vote::Present], !is_met);
        world.send(0, 2, Message::DoViewChange(vote));
    });
    assert_required("an entry of view 0 at op 2", |world, is_met| {
        start_view_1(world);
        let start = StartView {
            commit_max: Op(0),
            suffix: chain(if is_met { 1 } else { 2 })
                .into_iter()
                .map(Rc::new)
                .collect(),
            answers: NEW,
            checkpoint: Op(0),
        };
        world.send(0, 1, Message::StartView(Rc::new(start)));
    });
}

#[test]
fn checkpoint_needs_a_synced_snapshot() {
    assert_required("the snapshot of op 8", |world, is_met| {
        world.logs.is_disk_unused = !is_met;
        let written = SnapshotEvent::SnapshotWritten {
            op: Op(8),
            place: 0,
        };
        world.protocol_event(1, ProtocolEvent::State(written));
    });
}

#[test]
fn nacks_need_the_whole_log() {
    assert_required("the log up to op 1", |world, is_met| {
        world.execute_everywhere(1);
        world.members[1].held = Op(is_met.into());
        world.protocol_event(1, ProtocolEvent::TrustRegained { head: Op(1) });
    });
}

#[test]
fn new_group_needs_its_creation_on_a_quorum() {
    assert_required("R0 opened a topic partition", |world, is_met| {
        let group = GroupId(1 << 8 | 1);
        world.members.iter_mut().for_each(|it| it.group = group);
        world.logs.superblocks[0].commit_max = Op(1);
        world.logs.superblocks[1].commit_max = Op(is_met.into());
        let note = ProtocolEvent::Hosting(HostEvent::Created);
        world.event(EventKind::Noted {
            replica: ReplicaId(0),
            group,
            note,
        });
    });
}

#[test]
fn disabled_rule_ends_the_checks() {
    let mut world = formatted(2);
    let mutations = Mutations::default().with(Mutation::SkipLogViewPersist, true);
    world.oracles = crate::oracle::Oracles::new(
        world.config,
        &vsr::mutation::Rules {
            mutations,
            ..Default::default()
        },
    );
    world.send(1, 1, Message::Commit { commit_max: Op(0) });
    assert!(violations(world).is_empty());
}
