//! Checks that a test triggers every reason that a replica can report for ignoring a message,
//! refusing a request or ending a log merge. The matches are exhaustive, so a new reason does not
//! compile until it is listed here.

use std::collections::BTreeSet;
use std::rc::Rc;

use crate::ids::{Checksum, Incarnation, Op, Process, ReplicaId, View};
use crate::protocol::entry::Header;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, MergeOutcome, RequestDropped};
use crate::protocol::io::Input;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{DoViewChange, Frame, Message, Rejection, StartView};
use crate::protocol::testing::{
    Cluster, SMALL_WAL, chain_after, cluster_with_lagging_backup, entry_after, request,
};

const IGNORED: [&str; 26] = [
    "older-view",
    "newer-view",
    "not-from-primary",
    "not-primary",
    "wrong-status",
    "foreign",
    "gap",
    "broken-chain",
    "other-identity",
    "duplicate",
    "stale-ack",
    "nothing-new",
    "other-incarnation",
    "recovering-not-pulled",
    "not-durable-yet",
    "already-chosen",
    "nothing-to-serve",
    "journal-full",
    "contained",
    "state-unasked",
    "other-part",
    "target-gone",
    "no-witness",
    "rebuild-unasked",
    "rebuild-unsure",
    "other-roster",
];

fn ignore_reason_name(reason: Ignored) -> &'static str {
    match reason {
        Ignored::OlderView { .. } => IGNORED[0],
        Ignored::NewerView { .. } => IGNORED[1],
        Ignored::NotFromPrimary => IGNORED[2],
        Ignored::NotPrimary { .. } => IGNORED[3],
        Ignored::WrongStatus { .. } => IGNORED[4],
        Ignored::Foreign => IGNORED[5],
        Ignored::Gap { .. } => IGNORED[6],
        Ignored::BrokenChain { .. } => IGNORED[7],
        Ignored::OtherIdentity { .. } => IGNORED[8],
        Ignored::Duplicate { .. } => IGNORED[9],
        Ignored::StaleAck { .. } => IGNORED[10],
        Ignored::NothingNew { .. } => IGNORED[11],
        Ignored::OtherIncarnation { .. } => IGNORED[12],
        Ignored::RecoveringNotPulled => IGNORED[13],
        Ignored::NotDurableYet => IGNORED[14],
        Ignored::AlreadyChosen => IGNORED[15],
        Ignored::NothingToServe => IGNORED[16],
        Ignored::JournalFull { .. } => IGNORED[17],
        Ignored::Contained { .. } => IGNORED[18],
        Ignored::StateUnasked => IGNORED[19],
        Ignored::OtherPart { .. } => IGNORED[20],
        Ignored::TargetGone => IGNORED[21],
        Ignored::NoWitness => IGNORED[22],
        Ignored::RebuildUnasked => IGNORED[23],
        Ignored::RebuildUnsure { .. } => IGNORED[24],
        Ignored::OtherRoster { .. } => IGNORED[25],
        Ignored::OtherConfiguration { .. } | Ignored::NotMember { .. } => "tested in membership/",
    }
}

const DROPPED: [&str; 4] = ["not-primary", "pipeline-full", "journal-full", "in-flight"];

fn drop_reason_name(reason: RequestDropped) -> &'static str {
    match reason {
        RequestDropped::NotPrimary { .. } => DROPPED[0],
        RequestDropped::PipelineFull { .. } => DROPPED[1],
        RequestDropped::JournalFull { .. } => DROPPED[2],
        RequestDropped::InFlight { .. } => DROPPED[3],
        RequestDropped::Sealed { .. } => "tested in membership/",
        RequestDropped::NumberMissing => "only with a mutation",
    }
}

const REJECTED: [&str; 4] = [
    "no-session",
    "session-too-old",
    "request-too-old",
    "number-reused",
];

fn rejection_name(reason: Rejection) -> &'static str {
    match reason {
        Rejection::NoSession => REJECTED[0],
        Rejection::SessionTooOld => REJECTED[1],
        Rejection::RequestTooOld => REJECTED[2],
        Rejection::NumberReused => REJECTED[3],
        Rejection::NotLoggedIn | Rejection::SessionOfAnother => {
            "reported by the shard, not by the replica"
        }
    }
}

const MERGED: [&str; 7] = [
    "awaiting-votes",
    "awaiting-copy",
    "undecidable",
    "chosen",
    "awaiting-trust",
    "chosen-at-risk",
    "awaiting-rest",
];

fn merge_outcome_name(outcome: MergeOutcome) -> &'static str {
    match outcome {
        MergeOutcome::AwaitingVotes { .. } => MERGED[0],
        MergeOutcome::AwaitingCopy { .. } => MERGED[1],
        MergeOutcome::Undecidable { .. } => MERGED[2],
        MergeOutcome::Chosen { .. } => MERGED[3],
        MergeOutcome::AwaitingTrust { .. } => MERGED[4],
        MergeOutcome::ChosenAtRisk { .. } => MERGED[5],
        MergeOutcome::AwaitingRest { .. } => MERGED[6],
    }
}

fn name_set(names: &[&'static str]) -> BTreeSet<&'static str> {
    names.iter().copied().collect()
}

fn three_replicas() -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.warm_up(2);
    cluster
}

fn header_at(cluster: &Cluster, r: u8, op: u64) -> Rc<Header> {
    Rc::clone(
        cluster
            .replica(r)
            .log()
            .header(Op(op))
            .expect("the header is in the log"),
    )
}

/// Builds a StartView addressed to the receiver's first incarnation.
fn start_view(commit_max: u64, suffix: &[Rc<Header>]) -> Message {
    Message::StartView(Rc::new(StartView {
        commit_max: Op(commit_max),
        suffix: suffix.to_vec(),
        answers: Incarnation(1),
        checkpoint: Op(0),
    }))
}

fn prepare_message(prepare: Rc<crate::protocol::message::Prepare>) -> Message {
    let commit_max = Op(0);
    Message::Prepare {
        prepare,
        commit_max,
    }
}

/// Sends a backup the messages that it must ignore, and returns its reasons.
fn ignored_by_backup() -> Vec<Ignored> {
    let mut cluster = three_replicas();
    let head = header_at(&cluster, 1, 3);
    let held = Rc::clone(cluster.replica(1).log().prepare(Op(3)).unwrap());
    let chain = chain_after(&head, 0, 2);
    let fork = entry_after(&header_at(&cluster, 1, 2), 0, "fork");
    let unlinked = chain_after(&fork.header, 0, 1).remove(0);
    let commit_max = Op(0);
    for (from, view, message) in [
        (0, 3, Message::Commit { commit_max }),
        (2, 0, Message::Commit { commit_max }),
        (0, 0, prepare_message(Rc::clone(&chain[1]))),
        (0, 0, prepare_message(unlinked)),
        (0, 0, prepare_message(fork)),
        (0, 0, prepare_message(held)),
        (0, 0, start_view(3, &[head])),
        (
            2,
            0,
            Message::RequestStartView {
                recovering: false,
                anyone: false,
            },
        ),
        (
            0,
            0,
            Message::RequestPrepares {
                from: Op(9),
                to: Op(9),
            },
        ),
        (1, 0, Message::StartViewChange),
    ] {
        cluster.inject(from, 1, view, message);
    }
    cluster.inject(2, 1, 2, Message::StartViewChange);
    cluster.inject(0, 1, 0, Message::Commit { commit_max });
    cluster.ignore_reasons(1)
}

/// Returns the reasons why a primary, a primary-elect and a recovering replica ignore messages.
fn ignored_by_primary_or_recovering_replica() -> Vec<Ignored> {
    let mut cluster = three_replicas();
    let (op, checksum) = (Op(9), Checksum(1));
    cluster.inject(1, 0, 0, Message::PrepareOk { op, checksum });
    cluster.crash(2);
    cluster.isolate(2);
    cluster.restart(2);
    cluster.run_until_idle();
    cluster.inject(1, 2, 4, Message::StartViewChange);
    let head = header_at(&cluster, 0, 3);
    cluster.inject(0, 2, 0, start_view(3, &[head]));
    cluster.inject(0, 2, 0, Message::Commit { commit_max: Op(0) });
    cluster.crash(0);
    cluster.heal();
    cluster.slow_disk(1);
    let elected = |cluster: &Cluster| cluster.replica(1).view() == View(1);
    assert!(cluster.run_until(3_000, elected));
    cluster.finish_superblock(1);
    cluster.run_until_idle();
    cluster.run(200);
    cluster.fast_disk(1);
    let log = Rc::new(DoViewChange {
        log_view: View(0),
        commit_max: Op(0),
        head: Op(0),
        entries: Vec::new(),
        uncertain: false,
        trusted: true,
        rebuilding: false,
        inventory: None,
        checkpoint: Op(0),
        lives: Default::default(),
    });
    let view = cluster.replica(1).view().0;
    cluster.inject(2, 1, view, Message::DoViewChange(log));
    [
        cluster.ignore_reasons(0),
        cluster.ignore_reasons(1),
        cluster.ignore_reasons(2),
    ]
    .concat()
}

/// Returns the ignore reasons of a backup whose WAL fills up because its checkpoint write is slow.
fn ignored_with_full_journal() -> Vec<Ignored> {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.slow_disk(1);
    for _ in 0..6 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    assert_eq!(cluster.replica(1).log().head(), Op(6));
    cluster.ignore_reasons(1)
}

/// Returns the ignore reasons for unsolicited, mismatched and outdated state transfer messages.
fn ignored_during_state_transfer() -> Vec<Ignored> {
    let mut cluster = cluster_with_lagging_backup(SMALL_WAL);
    cluster.block(0, 2, MessageKind::StateChunk);
    cluster.block(1, 2, MessageKind::StateChunk);
    assert!(cluster.run_until(200, |cluster| {
        cluster.replica(2).transfer_progress().is_some()
    }));
    let snapshot = cluster.replica(0).durable().checkpoint.snapshot;
    let bytes: Rc<[u8]> = Rc::from(*b"something else");
    for (snapshot, index) in [(snapshot, 0), (Checksum(7), 0)] {
        let bytes = Rc::clone(&bytes);
        let message = Message::StateChunk {
            snapshot,
            index,
            bytes,
        };
        cluster.inject(0, 2, 0, message);
    }
    let message = Message::RequestStateChunk {
        snapshot: Checksum(7),
        chunk_bytes: 8,
        first: 0,
        count: 1,
    };
    cluster.inject(2, 0, 0, message);
    let old = entry_after(&Header::root(crate::ids::GROUP_PARTITION_0), 0, "old");
    cluster.inject(0, 1, 0, prepare_message(old));
    [
        cluster.ignore_reasons(0),
        cluster.ignore_reasons(1),
        cluster.ignore_reasons(2),
    ]
    .concat()
}

/// Returns the ignore reasons of two wiped replicas. They cannot respond to each other's
/// RequestRebuild, and the third replica's response is not enough.
fn ignored_while_rebuilding() -> Vec<Ignored> {
    let mut cluster = three_replicas();
    for r in [1, 2] {
        cluster.crash(r);
        cluster.wipe(r);
        cluster.restart(r);
    }
    cluster.run(300);
    let unsolicited = Message::RebuildAnswer {
        answers: Incarnation(9),
        leads: false,
        lives: Rc::default(),
    };
    cluster.inject(0, 1, 0, unsolicited);
    [cluster.ignore_reasons(1), cluster.ignore_reasons(2)].concat()
}

/// Returns the ignore reason for a message from a replica with another cluster size.
fn ignored_for_other_cluster_size() -> Vec<Ignored> {
    let mut cluster = three_replicas();
    cluster.input(
        1,
        Input::Frame(Frame {
            group: crate::ids::GROUP_PARTITION_0,
            from: Process::Replica(ReplicaId(2)),
            to: Process::Replica(ReplicaId(1)),
            replica_count: 5,
            view: View(9),
            incarnation: Incarnation(2),
            message: Message::StartViewChange,
        }),
    );
    assert_eq!(
        cluster.replica(1).view(),
        View(0),
        "the message does not change the view"
    );
    cluster.ignore_reasons(1)
}

#[test]
fn every_reason_to_ignore_a_message_is_triggered() {
    let seen: BTreeSet<&str> = ignored_by_backup()
        .into_iter()
        .chain(ignored_by_primary_or_recovering_replica())
        .chain(ignored_with_full_journal())
        .chain(ignored_during_state_transfer())
        .chain(ignored_while_rebuilding())
        .chain(ignored_for_other_cluster_size())
        .map(ignore_reason_name)
        .collect();
    assert_eq!(seen, name_set(&IGNORED));
}

#[test]
fn every_reason_to_drop_a_request_is_triggered() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.send_request(1, &request(0, Op(1), 1, "to a backup"));
    cluster.isolate(0);
    let first = cluster.write(0, 0);
    cluster.send_request(0, &first);
    // A full pipeline or WAL drops only a request that its client's next one has overtaken.
    let overtake = |cluster: &mut Cluster| {
        let older = cluster.write(0, 0);
        cluster.write(0, 0);
        cluster.send_request(0, &older);
    };
    cluster.write(0, 0);
    overtake(&mut cluster);
    cluster.heal();
    cluster.run(500);
    cluster.slow_disk(0);
    for _ in 0..7 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    overtake(&mut cluster);
    let seen: BTreeSet<&str> = cluster
        .request_drop_reasons()
        .into_iter()
        .map(drop_reason_name)
        .collect();
    assert_eq!(seen, name_set(&DROPPED));
}

#[test]
fn every_rejection_is_triggered_and_sent_to_the_client() {
    let mut cluster = three_replicas();
    for _ in 0..6 {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    let old = Op(1);
    cluster.send_request(0, &request(0, old, 8, "another body"));
    cluster.send_request(0, &request(0, old, 1, "write 1"));
    cluster.send_request(0, &request(5, old, 1, "of nobody"));
    cluster.open_session(0, 0);
    cluster.send_request(0, &request(0, old, 9, "of an older session"));
    let seen: BTreeSet<&str> = cluster
        .rejections()
        .into_iter()
        .map(rejection_name)
        .collect();
    assert_eq!(seen, name_set(&REJECTED));
    let evictions = cluster
        .client_messages
        .iter()
        .filter_map(|(_, _, message)| match message {
            Message::Eviction { rejection, .. } => Some(rejection_name(*rejection)),
            _ => None,
        });
    assert_eq!(evictions.collect::<BTreeSet<&str>>(), name_set(&REJECTED));
}

/// Sends R1, the primary of view 1, two DoViewChanges with op 4's header but an unreadable body.
fn merge_of_damaged_logs() -> Cluster {
    use crate::protocol::message::{DvcEntry, Vote};
    let mut cluster = three_replicas();
    cluster.isolate(1);
    cluster.inject(2, 1, 1, Message::StartViewChange);
    cluster.run_until_idle();
    let lost = chain_after(&header_at(&cluster, 1, 3), 0, 1);
    let entries = [header_at(&cluster, 1, 3), Rc::clone(&lost[0].header)];
    let votes = [Vote::Present, Vote::Abstain];
    let listed = entries.iter().zip(votes).map(|(header, vote)| DvcEntry {
        op: header.op,
        header: Some(Rc::clone(header)),
        vote,
    });
    let damaged = Rc::new(DoViewChange {
        log_view: View(0),
        commit_max: Op(3),
        head: Op(4),
        entries: listed.collect(),
        uncertain: false,
        trusted: true,
        rebuilding: false,
        inventory: None,
        checkpoint: Op(0),
        lives: Default::default(),
    });
    for from in [2, 0] {
        cluster.inject(from, 1, 1, Message::DoViewChange(Rc::clone(&damaged)));
    }
    cluster
}

#[test]
fn every_log_merge_outcome_is_triggered() {
    let stuck = merge_of_damaged_logs();
    let mut primary_crashed = three_replicas();
    primary_crashed.crash(0);
    primary_crashed.run(1_000);
    let mut two_restarted = Cluster::replicated(3);
    two_restarted.warm_up(1);
    for r in [0, 1] {
        two_restarted.crash(r);
        two_restarted.restart(r);
    }
    two_restarted.run(1_500);
    let mut prepares_blocked = three_replicas();
    prepares_blocked.block_heartbeats_and_prepares(0);
    prepares_blocked.write(0, 0);
    prepares_blocked.run(5_000);
    let clusters = [stuck, primary_crashed, two_restarted, prepares_blocked].into_iter();
    let notes = clusters.flat_map(|cluster| cluster.events);
    let seen: BTreeSet<&str> = notes
        .filter_map(|(_, note)| match note {
            ProtocolEvent::Merged { outcome, .. } => Some(merge_outcome_name(outcome)),
            _ => None,
        })
        .collect();
    assert_eq!(seen, name_set(&MERGED));
}

#[test]
fn message_with_wrong_group_sender_or_receiver_is_ignored() {
    let mut cluster = three_replicas();
    let frame = |from: Process, to: Process, group: u64, message: Message| Frame {
        group: crate::ids::GroupId(group),
        from,
        to,
        replica_count: 3,
        view: View(9),
        incarnation: Incarnation(1),
        message,
    };
    let replica = |r: u8| Process::Replica(ReplicaId(r));
    let vote = Message::StartViewChange;
    let client = Process::Client(crate::ids::ClientId(0));
    let client_request = Message::Request(request(0, Op(1), 5, "from a replica"));
    for foreign in [
        frame(replica(2), replica(1), 77, vote.clone()),
        frame(replica(2), replica(0), 1, vote.clone()),
        frame(replica(7), replica(1), 1, vote.clone()),
        frame(replica(1), replica(1), 1, vote.clone()),
        frame(client, replica(1), 1, vote),
        frame(replica(2), replica(1), 1, client_request),
    ] {
        cluster.input(1, Input::Frame(foreign));
    }
    assert_eq!(cluster.ignore_reasons(1), [Ignored::Foreign; 6]);
    assert_eq!(cluster.replica(1).view(), View(0));
}

#[test]
fn message_kind_names_are_unique() {
    let names: BTreeSet<&str> = MessageKind::ALL.iter().map(|kind| kind.name()).collect();
    assert_eq!(names.len(), MessageKind::ALL.len());
}
