//! Tests of adopting a StartView (protocol section 5).

use std::rc::Rc;

use crate::ids::{Incarnation, Op, View};
use crate::vsr::entry::Header;
use crate::vsr::events::reason::Ignored;
use crate::vsr::kind::MessageKind;
use crate::vsr::log::SlotState;
use crate::vsr::message::{Message, StartView};
use crate::vsr::status::Status;
use crate::vsr::testing::{Cluster, chain_after, entry_after, request};

const WAIT: u64 = 500;

/// Three replicas with ops 1 to 1 + `writes` committed everywhere.
fn three(writes: u64) -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.warm(writes);
    cluster
}

fn start_view(commit_max: u64, suffix: &[Rc<Header>]) -> Message {
    Message::StartView(Rc::new(StartView {
        commit_max: Op(commit_max),
        suffix: suffix.to_vec(),
        answers: Incarnation(0),
        checkpoint: Op(0),
    }))
}

fn header_at(cluster: &Cluster, r: u8, op: u64) -> Rc<Header> {
    Rc::clone(cluster.at(r).log().header(Op(op)).expect("is known"))
}

/// Headers of new ops after a replica's head, prepared in `view`.
fn headers_after(cluster: &Cluster, r: u8, op: u64, view: u32, length: u64) -> Vec<Rc<Header>> {
    let chain = chain_after(&header_at(cluster, r, op), view, length);
    chain
        .iter()
        .map(|prepare| Rc::clone(&prepare.header))
        .collect()
}

fn is_led_by(r: u8) -> impl Fn(&Cluster) -> bool {
    move |cluster| cluster.leader() == Some(r)
}

#[test]
fn adopting_keeps_what_the_suffix_names_and_makes_holes_of_what_it_contradicts() {
    let mut cluster = three(2);
    cluster.isolate(2);
    let ours = headers_after(&cluster, 2, 3, 0, 2);
    for prepare in chain_after(&header_at(&cluster, 2, 3), 0, 2) {
        let commit_max = Op(3);
        cluster.inject(
            0,
            2,
            0,
            Message::Prepare {
                prepare,
                commit_max,
            },
        );
    }
    cluster.settle();
    let other = entry_after(&ours[0], 1, "other");
    let suffix = [
        header_at(&cluster, 2, 3),
        Rc::clone(&ours[0]),
        Rc::clone(&other.header),
    ];
    cluster.inject(1, 2, 1, start_view(3, &suffix));
    let log = cluster.at(2).log();
    assert_eq!(log.state(Op(4)), SlotState::Held { synced: true });
    assert_eq!(log.state(Op(5)), SlotState::Known);
    assert_eq!(log.identity(Op(5)), Some(other.header.checksum));
    cluster.settle();
    let disk = cluster.disk_superblock(2);
    assert_eq!((disk.view, disk.log_view), (View(1), View(1)));
    assert_eq!(disk.suffix.as_ref(), suffix);
    assert_eq!(
        cluster.acks_sent(2).last(),
        Some(&4),
        "what it holds synced"
    );
}

#[test]
fn adopting_drops_older_leftovers_above_the_head() {
    let mut cluster = three(1);
    for prepare in chain_after(&header_at(&cluster, 2, 2), 0, 3) {
        let commit_max = Op(2);
        cluster.inject(
            0,
            2,
            0,
            Message::Prepare {
                prepare,
                commit_max,
            },
        );
    }
    assert_eq!(cluster.at(2).log().head(), Op(5));
    let suffix = [header_at(&cluster, 2, 2)];
    cluster.inject(1, 2, 1, start_view(2, &suffix));
    assert_eq!(cluster.at(2).log().head(), Op(2));
}

#[test]
fn what_is_not_proven_is_never_executed() {
    // Story a15: the old primary's private prepare lies below the suffix it adopts.
    let mut cluster = three(1);
    cluster.isolate(0);
    let stale = cluster.write(0, 0);
    assert!(cluster.run_until(3 * WAIT, is_led_by(1)));
    cluster.open(1, 4);
    for number in 1..=3 {
        cluster.ask(1, &request(4, Op(3), number, "new"));
        cluster.settle();
    }
    cluster.run(50);
    assert_eq!(cluster.at(1).commit_max(), Op(6));
    let suffix = [header_at(&cluster, 1, 6)];
    cluster.inject(1, 0, 1, start_view(6, &suffix));
    cluster.settle();
    let held = cluster.at(0).log().prepare(Op(3)).is_some();
    assert!(held, "still there, but nothing vouches for it");
    assert_eq!(cluster.at(0).commit_max(), Op(6));
    assert_eq!(cluster.at(0).commit_min(), Op(2));
    cluster.heal();
    cluster.run(300);
    assert_eq!(cluster.at(0).commit_min(), Op(6));
    assert_eq!(cluster.replies(&stale), 0);
    cluster.assert_one_log();
}

#[test]
fn an_old_start_view_does_not_rewind_a_replica() {
    let mut cluster = three(1);
    cluster.inject(1, 2, 3, Message::StartViewChange);
    cluster.settle();
    let view = cluster.at(2).view();
    let suffix = [header_at(&cluster, 2, 1)];
    cluster.inject(1, 2, 1, start_view(1, &suffix));
    assert_eq!(cluster.at(2).view(), view);
    assert_eq!(cluster.at(2).log().head(), Op(2));
    let older = Ignored::OlderView {
        view: View(1),
        ours: view,
    };
    assert_eq!(cluster.ignored(2).last(), Some(&older));
}

#[test]
fn a_followers_word_on_its_views_log_is_as_good_as_its_primarys_but_not_to_that_primary() {
    let mut cluster = three(1);
    let suffix = [header_at(&cluster, 2, 2)];
    cluster.inject(0, 1, 1, start_view(2, &suffix));
    assert_eq!(cluster.at(1).view(), View(0));
    assert_eq!(cluster.ignored(1), [Ignored::NotFromPrimary]);
    cluster.inject(0, 2, 1, start_view(2, &suffix));
    assert_eq!(cluster.at(2).view(), View(1));
    assert_eq!(cluster.at(2).status(), Status::Normal);
}

#[test]
fn a_start_view_of_a_view_followed_already_is_taken_only_if_its_head_is_higher() {
    let mut cluster = three(2);
    let suffix = [header_at(&cluster, 2, 1), header_at(&cluster, 2, 2)];
    cluster.inject(0, 2, 0, start_view(1, &suffix));
    assert_eq!(cluster.at(2).log().head(), Op(3));
    let nothing = Ignored::NothingNew {
        head: Op(2),
        ours: Op(3),
    };
    assert_eq!(cluster.ignored(2), [nothing]);
    let mut longer = vec![header_at(&cluster, 2, 3)];
    longer.extend(headers_after(&cluster, 2, 3, 0, 1));
    cluster.inject(0, 2, 0, start_view(3, &longer));
    assert_eq!(cluster.at(2).log().head(), Op(4));
    assert_eq!(cluster.at(2).status(), Status::Normal);
}

#[test]
fn a_late_start_view_below_a_commit_point_heard_since_breaks_no_rule() {
    // The backup lags at op 2, asks, hears that op 5 is committed, and only then gets an answer that
    // was sent when the head was 3.
    let mut cluster = three(1);
    cluster.isolate(2);
    for _ in 0..3 {
        cluster.write(0, 0);
        cluster.settle();
    }
    let suffix = [header_at(&cluster, 0, 2), header_at(&cluster, 0, 3)];
    cluster.inject(0, 2, 0, Message::Commit { commit_max: Op(5) });
    assert_eq!(cluster.at(2).commit_max(), Op(5));
    cluster.inject(0, 2, 0, start_view(2, &suffix));
    assert!(!cluster.at(2).is_halted());
    cluster.heal();
    cluster.run(300);
    assert_eq!(cluster.at(2).commit_min(), Op(5));
}

#[test]
fn an_adopter_acks_every_op_of_the_suffix_that_it_holds_synced() {
    // M54: it knows more committed than the new primary, which needs those acks to get there.
    let mut cluster = three(0);
    for _ in 0..4 {
        cluster.write(0, 0);
        cluster.settle();
    }
    assert_eq!(cluster.at(0).commit_max(), Op(5));
    assert_eq!(
        cluster.at(1).commit_max(),
        Op(4),
        "its heartbeat is still to come"
    );
    cluster.isolate(0);
    assert!(cluster.run_until(3 * WAIT, |cluster| cluster.at(1).log_view() == View(1)));
    let suffix: Vec<_> = (1..=5).map(|op| header_at(&cluster, 1, op)).collect();
    let before = cluster.acks_sent(0).len();
    cluster.inject(1, 0, 1, start_view(1, &suffix));
    cluster.settle();
    assert!(cluster.acks_sent(0)[before..].ends_with(&[2, 3, 4, 5]));
}

// Whom the primary does not reach.

#[test]
fn whoever_does_not_hear_the_primary_keeps_up_through_those_who_do() {
    let mut cluster = three(1);
    cluster.mute(0, 2);
    for _ in 0..3 {
        cluster.write(0, 0);
        cluster.settle();
    }
    cluster.run(WAIT);
    assert_eq!(
        cluster.at(2).log().head(),
        Op(2),
        "it waits for the primary"
    );
    cluster.run(WAIT);
    assert_eq!(cluster.at(2).commit_min(), Op(5));
    assert_eq!(cluster.leader(), Some(0), "1 hears it and stays");
    assert_eq!(cluster.at(2).view(), View(0));
    cluster.assert_one_log();
}

#[test]
fn a_follower_tells_its_log_only_where_the_primary_did_not_answer() {
    let mut cluster = three(1);
    cluster.crash(2);
    cluster.restart(2);
    cluster.settle();
    assert_eq!(cluster.count_sent(1, MessageKind::StartView), 0);
    cluster.crash(2);
    cluster.mute(0, 2);
    cluster.restart(2);
    cluster.run(150);
    assert_eq!(cluster.count_sent(1, MessageKind::StartView), 1);
    assert_eq!(cluster.at(2).status(), Status::Normal);
}

/// Op 3 is committed by 0 and 2, and 1 only knows that. 2 is down, and 0 does not reach it any more.
fn with_an_op_that_only_the_restarted_one_has(mut cluster: Cluster) -> Cluster {
    cluster.warm(1);
    cluster.block(0, 1, MessageKind::Prepare);
    cluster.block(0, 1, MessageKind::StartView);
    let asked = cluster.write(0, 0);
    cluster.run(60);
    assert_eq!(cluster.replies(&asked), 1);
    assert_eq!(cluster.at(1).log().head(), Op(2));
    cluster.crash(2);
    cluster.mute(0, 2);
    cluster
}

#[test]
fn a_log_that_is_passed_on_holds_all_that_it_calls_committed() {
    let cluster = with_an_op_that_only_the_restarted_one_has(Cluster::new(3));
    assert_eq!(cluster.at(1).commit_max, Op(3), "it has heard of it");
    let start = cluster.at(1).start_view(Incarnation(0));
    assert_eq!((start.head(), start.commit_max), (Op(2), Op(2)));
}

#[test]
fn a_restarted_follower_loses_nothing_to_one_that_has_less() {
    let cluster = with_an_op_that_only_the_restarted_one_has(Cluster::new(3));
    let mut cluster = cluster;
    cluster.restart(2);
    cluster.run(150);
    assert_eq!(cluster.at(2).status(), Status::Normal);
    assert_eq!(cluster.at(2).log().head(), Op(3), "it had acked that");
    cluster.run(300);
    assert_eq!(cluster.at(1).commit_min(), Op(3), "which it passes on");
    cluster.crash(0);
    assert!(cluster.run_until(3 * WAIT, |cluster| cluster.leader() == Some(1)));
    assert_eq!(cluster.at(1).log().head(), Op(3));
    cluster.assert_one_log();
}

/// 0 goes down, and 1 and 2 decide nothing without it: op 3 was committed, and 1 never had it. `knows` says
/// whether 2 has its primary's word by then.
fn survives_only_with_its_primary(mut cluster: Cluster, knows: fn(&Cluster) -> bool) {
    cluster.run(350);
    assert_eq!(cluster.at(2).status(), Status::Normal);
    assert_eq!(cluster.at(2).log().head(), Op(2));
    assert!(!knows(&cluster));
    cluster.crash(0);
    cluster.run(5 * WAIT);
    assert_eq!(cluster.leader(), None);
    cluster.heal();
    cluster.restart(0);
    assert!(cluster.run_until(20 * WAIT, |cluster| cluster.leader().is_some()));
    cluster.run(WAIT);
    for r in 0..3 {
        assert_eq!(cluster.at(r).commit_min(), Op(3), "at replica {r}");
    }
    assert!(knows(&cluster));
    cluster.assert_one_log();
}

#[test]
fn who_cannot_read_what_it_may_have_acked_follows_and_denies_nothing() {
    let cluster = with_an_op_that_only_the_restarted_one_has(Cluster::new(3));
    let mut cluster = cluster;
    cluster.damage(2, 3);
    cluster.restart(2);
    survives_only_with_its_primary(cluster, |cluster| !cluster.at(2).awaits_word);
}

#[test]
fn who_acknowledged_from_memory_follows_and_denies_nothing() {
    let cluster = with_an_op_that_only_the_restarted_one_has(Cluster::replicated(3));
    let mut cluster = cluster;
    cluster.damage(2, 3);
    cluster.restart(2);
    survives_only_with_its_primary(cluster, |cluster| cluster.at(2).is_trusted());
}

#[test]
fn its_primarys_word_comes_as_soon_as_they_hear_each_other() {
    let cluster = with_an_op_that_only_the_restarted_one_has(Cluster::replicated(3));
    let mut cluster = cluster;
    cluster.restart(2);
    cluster.run(350);
    assert_eq!(cluster.at(2).status(), Status::Normal);
    assert!(!cluster.at(2).is_trusted());
    cluster.heal();
    cluster.run(150);
    assert!(cluster.at(2).is_trusted());
}

#[test]
fn a_follower_that_knows_less_than_is_committed_here_is_not_followed() {
    let mut cluster = three(3);
    let suffix = [header_at(&cluster, 2, 2)];
    cluster.inject(0, 2, 1, start_view(2, &suffix));
    let nothing = Ignored::NothingNew {
        head: Op(2),
        ours: Op(4),
    };
    assert_eq!(cluster.ignored(2), [nothing]);
    assert_eq!(cluster.at(2).view(), View(0));
}
