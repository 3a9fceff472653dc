//! Tests of changing the members, in the stepped cluster.

use super::{Obstacle, Wish};
use crate::ids::{ClientId, Op, ReplicaId, View};
use crate::protocol::Deployment;
use crate::protocol::events::reason::{Ignored, RequestDropped};
use crate::protocol::io::Input;
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::Message;
use crate::protocol::mutation::{Mutations, Rules};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::sessions::Sessions;
use crate::protocol::superblock::Durability;
use crate::protocol::testing::Cluster;
use crate::protocol::testing::choices::{SHORT_TIMEOUTS, TICKS_MAX};

pub(super) const MACHINES: u8 = 5;

pub(super) fn set(ids: &[u8]) -> ReplicaSet {
    ids.iter().copied().map(ReplicaId).collect()
}

/// Five machines, of which R0 to R2 are members, with a session and one write.
pub(super) fn cluster_with(durability: Durability, mutations: Mutations) -> Cluster {
    cluster_of(&[0, 1, 2], durability, mutations)
}

pub(super) fn cluster_of(members: &[u8], durability: Durability, mutations: Mutations) -> Cluster {
    cluster_by_rules(
        members,
        durability,
        Rules {
            mutations,
            ..Rules::default()
        },
    )
}

pub(super) fn cluster_by_rules(
    members: &[u8],
    durability: Durability,
    mut rules: Rules,
) -> Cluster {
    rules.deployment.members = set(members).bits().into();
    rules.knobs = Knobs {
        state_chunk_bytes: 4_096,
        ..SHORT_TIMEOUTS
    };
    let mut cluster = Cluster::with_rules(MACHINES, rules, durability);
    cluster.open_session(0, 0);
    cluster.write(0, 0);
    cluster.run(4);
    cluster
}

fn cluster() -> Cluster {
    cluster_with(Durability::Persisted, Mutations::NONE)
}

/// Tells every running machine that configuration 2 should have these members.
pub(super) fn want(cluster: &mut Cluster, members: &[u8]) {
    let wish = Wish {
        view: View::pack(2, set(members).bits()),
        ..Wish::default()
    };
    (0..MACHINES).for_each(|r| cluster.input(r, Input::Wish { wish }));
}

fn configurations(cluster: &Cluster) -> Vec<u8> {
    (0..MACHINES)
        .map(|r| cluster.replica(r).view().configuration())
        .collect()
}

#[test]
fn a_packed_view_names_its_members_and_its_primary() {
    let base = View::pack(2, set(&[1, 3, 8]).bits());
    let views = [0, 1, 2, 3].map(|count| View(base.0 + count));
    assert_eq!(views.map(|it| it.primary(9).0), [1, 3, 8, 1]);
    assert_eq!(
        (views[3].base(), views[3].members(9)),
        (base, set(&[1, 3, 8]))
    );
    assert_eq!(views[2].to_string(), "2 of configuration 2");
    assert_eq!(View(View::pack(1, 0b111).0 + 7).to_string(), "7");
    assert!(View(View::pack(1, 0x1ff).0 + 65_535) < View::pack(2, 1));
    assert!(View(base.0 + 65_535).is_last() && !View(65_535).is_last());
}

#[test]
fn a_change_that_cannot_be_made_is_refused_with_its_reason() {
    let two_and_two = Deployment {
        replication_quorum: 2,
        view_change_quorum: 2,
        ..Deployment::default()
    };
    let first = View::pack(1, 0b111);
    let refusal = |view, ids: &[u8]| {
        two_and_two
            .next_configuration(view, set(ids), 5)
            .unwrap_err()
    };
    assert_eq!(
        refusal(first, &[0, 1, 2]),
        "the members are already R0, R1 and R2"
    );
    assert_eq!(refusal(first, &[]), "a cluster needs at least one member");
    assert_eq!(refusal(first, &[0, 5]), "there is no machine R5");
    assert!(
        refusal(first, &[0, 1, 2, 3]).starts_with("the quorums would be unsafe: with 4 replicas")
    );
    assert_eq!(
        refusal(View::pack(31, 0b111), &[0]),
        "the members can change at most 30 times"
    );
}

#[test]
fn the_last_view_of_a_configuration_halts_instead_of_overflowing() {
    let halts = std::panic::catch_unwind(|| {
        let mut cluster = cluster();
        let last = View::pack(1, 0b111).0 + 65_535;
        cluster.inject(1, 0, last, Message::StartViewChange);
        cluster.inject(2, 0, last, Message::StartViewChange);
    });
    assert!(
        halts
            .unwrap_err()
            .downcast_ref::<String>()
            .unwrap()
            .contains("view 65,536")
    );
}

#[test]
fn a_spare_gets_no_message_and_redirects_clients() {
    let mut cluster = cluster();
    cluster.run(100);
    assert!(cluster.sent.iter().all(|it| it.0 < 3 && it.1 < 3));
    cluster.write(3, 0);
    let redirect = (3, ClientId(0), Message::PONG);
    assert_eq!(cluster.client_messages.last(), Some(&redirect));
    cluster.inject(3, 1, View::pack(1, 0b111).0, Message::StartViewChange);
    assert_eq!(
        cluster.ignore_reasons(1).last(),
        Some(&Ignored::NotMember {
            spare: ReplicaId(3)
        })
    );
}

#[test]
fn a_primary_that_stays_starts_the_next_configuration_without_a_timeout() {
    let mut cluster = cluster();
    want(&mut cluster, &[0, 1, 3]);
    cluster.run_until_idle();
    assert_eq!(configurations(&cluster), [2, 2, 2, 2, 1]);
    assert_eq!(cluster.primary(), Some(0));
    assert!(cluster.replica(2).is_spare());
    assert_eq!(cluster.finished_transfers(3), [3]);
    let request = cluster.write(0, 0);
    cluster.run(4);
    assert_eq!(cluster.reply_count(&request), 1, "the session survives");
    assert_eq!(cluster.applied(3), [Op(2), Op(4)]);
    assert_eq!(cluster.applied(2), [Op(2)]);
}

#[test]
fn a_change_waits_for_an_added_machine_and_clients_are_served_meanwhile() {
    let mut cluster = cluster();
    cluster.crash(3);
    want(&mut cluster, &[0, 1, 3]);
    let request = cluster.write(0, 0);
    cluster.run(100);
    assert_eq!(cluster.reply_count(&request), 1);
    assert_eq!(
        cluster.replica(0).change_obstacle(),
        Some(Obstacle::Silent(set(&[3])))
    );
    cluster.restart(3);
    assert!(cluster.run_until(TICKS_MAX, |it| configurations(it) == [2, 2, 2, 2, 1]));
}

#[test]
fn no_request_is_prepared_after_the_handover() {
    let mut cluster = cluster();
    cluster.block(1, 0, MessageKind::PrepareOk);
    cluster.block(2, 0, MessageKind::PrepareOk);
    want(&mut cluster, &[2, 3, 4]);
    cluster.run_until_idle();
    cluster.write(0, 0);
    assert_eq!(
        cluster.queued_requests(),
        [(0, 0, RequestDropped::Sealed { op: Op(3) })]
    );
    assert_eq!(configurations(&cluster), [1; 5]);
}

#[test]
fn the_old_members_finish_a_handover_whose_only_source_has_died() {
    let mut cluster = cluster();
    want(&mut cluster, &[0, 3, 4]);
    for turn in 0.. {
        assert!(cluster.step(turn));
        if cluster.replica(0).is_sealed() {
            break;
        }
    }
    for to in 1..MACHINES {
        cluster.block(0, to, MessageKind::Commit);
        cluster.block(0, to, MessageKind::StateChunk);
    }
    cluster.run(10);
    assert_eq!(configurations(&cluster), [2, 1, 1, 1, 1]);
    assert!((1..MACHINES).all(|r| cluster.replica(r).is_joining()));
    let other = Ignored::OtherConfiguration { theirs: 2, ours: 1 };
    assert!(cluster.ignore_reasons(3).contains(&other));
    cluster.crash(0);
    assert!(cluster.run_until(TICKS_MAX, |it| it.primary() >= Some(3)));
}

#[test]
fn a_snapshot_keeps_the_handovers() {
    let mut cluster = cluster();
    want(&mut cluster, &[0, 1, 3]);
    cluster.run_until_idle();
    let bytes = cluster.replica(3).sessions().encode();
    assert_eq!(bytes, cluster.replica(0).sessions().encode());
    assert!(Sessions::new(8).decode(&bytes[..bytes.len() - 1]).is_err());
    let members = |op| {
        cluster
            .replica(3)
            .configuration_at(Op(op))
            .members(MACHINES)
    };
    assert_eq!([members(2), members(3)], [set(&[0, 1, 2]), set(&[0, 1, 3])]);
}

#[test]
fn a_primary_steps_down_without_a_timeout_and_a_backup_does_not() {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(1);
    cluster.input(2, Input::StepDown);
    cluster.run_until_idle();
    assert_eq!(cluster.primary(), Some(0));
    cluster.input(0, Input::StepDown);
    cluster.run_until_idle();
    assert_eq!(cluster.primary(), Some(1));
}
