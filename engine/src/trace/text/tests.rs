//! Text snapshots of messages, packets, actions and client events. Update with `UPDATE_EXPECT=1`.

use std::rc::Rc;

use expect_test::{Expect, expect};
use vsr::ids::{Checksum, GROUP_PARTITION_0, Incarnation, RequestNumber};
use vsr::io::Timer;
use vsr::message::{
    DoViewChange, Header, Operation, Prepare, Rejection, Reply, Request, StartView,
};

use super::*;
use crate::scenario::Action;
use crate::trace::{Recorder, Recording};

pub(in crate::trace) const CHECKSUM: Checksum = Checksum(7);

fn header(operation: Operation) -> Header {
    Header {
        op: Op(7),
        request: RequestNumber(3),
        session: Op(1),
        operation,
        ..Header::root(GROUP_PARTITION_0)
    }
}

pub(in crate::trace) fn prepare(operation: Operation) -> Rc<Prepare> {
    Rc::new(Prepare {
        header: header(operation).into(),
        body: Rc::from([]),
    })
}

fn reply() -> Rc<Reply> {
    Rc::new(Reply {
        client: ClientId(0),
        session: Op(1),
        request: RequestNumber(3),
        op: Op(7),
        checksum: CHECKSUM,
        result: Rc::from([]),
    })
}

fn request(operation: Operation) -> Message {
    Message::Request(Rc::new(Request {
        client: ClientId(0),
        session: Op(1),
        request: RequestNumber(3),
        operation,
        body_checksum: CHECKSUM,
        body: Rc::from([]),
    }))
}

pub(in crate::trace) fn protocol_event(replica: u8, note: ProtocolEvent) -> EventKind {
    EventKind::Noted {
        replica: ReplicaId(replica),
        group: GROUP_PARTITION_0,
        note,
    }
}

pub(in crate::trace) fn sent(
    from: Process,
    to: Process,
    packet: u64,
    message: Message,
) -> EventKind {
    EventKind::Sent {
        frame: Rc::new(Frame {
            group: GROUP_PARTITION_0,
            from,
            to,
            replica_count: 3,
            view: View(1),
            incarnation: Incarnation(1),
            message,
        }),
        packet,
        due: Tick(103),
        cause: 0,
        copy: false,
    }
}

/// Records the events at tick 100, and compares their class, subject and text with the snapshot.
pub(in crate::trace) fn assert_rows(kinds: Vec<EventKind>, expected: &Expect) {
    let mut recorder = Recorder::new(Recording::Everything, 1_000);
    recorder.set_position(Tick(100), 0);
    for kind in kinds {
        recorder.push(kind);
    }
    let mut listed = String::new();
    for row in recorder.rows(0, 1_000, 3) {
        let who = match (row.replica, row.client) {
            (Some(replica), _) => format!("{replica} "),
            (None, Some(client)) => format!("client {client} "),
            (None, None) => String::new(),
        };
        let big = if row.big { " (big)" } else { "" };
        listed += &format!("{:?}{big} | {who}{}\n", row.class, row.text);
    }
    expected.assert_eq(&listed);
}

const R0: Process = Process::Replica(ReplicaId(0));
const R1: Process = Process::Replica(ReplicaId(1));
const C0: Process = Process::Client(ClientId(0));

#[test]
fn describes_messages() {
    let vote = Rc::new(DoViewChange {
        log_view: View(0),
        commit_max: Op(5),
        head: Op(7),
        entries: Vec::new(),
        uncertain: false,
        trusted: true,
        rebuilding: false,
        inventory: None,
        checkpoint: Op(0),
        lives: Default::default(),
    });
    let start = Rc::new(StartView {
        commit_max: Op(5),
        suffix: Vec::new(),
        answers: Incarnation(0),
        checkpoint: Op(0),
    });
    let evict = |request| Message::Eviction {
        session: Op(1),
        request: RequestNumber(request),
        rejection: Rejection::NoSession,
    };
    let mut kinds = vec![
        sent(C0, R1, 1, request(Operation::Register)),
        sent(C0, R1, 2, request(Operation::Machine)),
        sent(R1, C0, 1, Message::Reply(reply())),
        sent(R1, C0, 2, evict(3)),
        sent(R1, C0, 3, evict(0)),
    ];
    let between = [
        Message::Prepare {
            prepare: prepare(Operation::Machine),
            commit_max: Op(6),
        },
        Message::PrepareOk {
            op: Op(7),
            checksum: CHECKSUM,
        },
        Message::Commit { commit_max: Op(6) },
        Message::StartViewChange,
        Message::DoViewChange(vote),
        Message::StartView(start),
        Message::RequestStartView {
            recovering: true,
            anyone: false,
        },
        Message::RequestStartView {
            recovering: false,
            anyone: false,
        },
        Message::RequestPrepares {
            from: Op(3),
            to: Op(9),
        },
        Message::RepairPrepare {
            prepare: prepare(Operation::Machine),
        },
        Message::RepairDone {
            from: Op(3),
            through: Op(3),
            evicted: None,
        },
    ];
    kinds.extend(
        (1..)
            .zip(between)
            .map(|(n, message)| sent(R0, R1, n, message)),
    );
    assert_rows(
        kinds,
        &expect![[r#"
            Packet | client 0 sent to R1: Request for a session (due in 3 ticks)
            Packet | client 0 sent to R1: Request #3 (due in 3 ticks)
            Packet | 1 sent to C0: Reply for op 7 (due in 3 ticks)
            Packet | 1 sent to C0: Eviction for request #3 (the client has no session) (due in 3 ticks)
            Packet | 1 sent to C0: Eviction for session registration (the client has no session) (due in 3 ticks)
            Packet | 0 sent to R1: Prepare for op 7 (due in 3 ticks)
            Packet | 0 sent to R1: PrepareOk for op 7 (due in 3 ticks)
            Packet | 0 sent to R1: Commit up to op 6 (heartbeat) (due in 3 ticks)
            Packet | 0 sent to R1: StartViewChange to leave view 1 (due in 3 ticks)
            Packet | 0 sent to R1: DoViewChange for view 1 (log_view 0, head op 7) (due in 3 ticks)
            Packet | 0 sent to R1: StartView for view 1 (head op 5) (due in 3 ticks)
            Packet | 0 sent to R1: RequestStartView from view 1, recovering (due in 3 ticks)
            Packet | 0 sent to R1: RequestStartView from view 1 (due in 3 ticks)
            Packet | 0 sent to R1: RequestPrepares for ops 3 to 9 (due in 3 ticks)
            Packet | 0 sent to R1: RepairPrepare for op 7 (due in 3 ticks)
            Packet | 0 sent to R1: RepairDone for op 3 (due in 3 ticks)
        "#]],
    );
}

#[test]
fn describes_every_packet_outcome() {
    let outcomes = [
        PacketOutcome::Delivered,
        PacketOutcome::Lost,
        PacketOutcome::Cut,
        PacketOutcome::Partitioned,
        PacketOutcome::Filtered,
        PacketOutcome::Evicted,
        PacketOutcome::TargetDown,
        PacketOutcome::Dropped,
        PacketOutcome::InboxFull,
    ];
    let ack = Message::PrepareOk {
        op: Op(7),
        checksum: CHECKSUM,
    };
    let mut kinds = vec![sent(R0, R1, 57, ack)];
    kinds.extend(outcomes.map(|fate| EventKind::Ended {
        group: GROUP_PARTITION_0,
        from: R0,
        to: R1,
        packet: 57,
        kind: MessageKind::PrepareOk,
        fate,
    }));
    kinds.push(EventKind::Ended {
        group: GROUP_PARTITION_0,
        from: R1,
        to: C0,
        packet: 4,
        kind: MessageKind::Reply,
        fate: PacketOutcome::Delivered,
    });
    assert_rows(
        kinds,
        &expect![[r#"
            Packet | 0 sent to R1: PrepareOk for op 7 (due in 3 ticks)
            Packet | 1 received from R0: PrepareOk for op 7
            Packet | 0 could not deliver PrepareOk for op 7 to R1: random packet loss
            Packet | 0 could not deliver PrepareOk for op 7 to R1: the link is cut
            Packet | 0 could not deliver PrepareOk for op 7 to R1: random network partition
            Packet | 0 could not deliver PrepareOk for op 7 to R1: its message type is filtered
            Packet | 0 could not deliver PrepareOk for op 7 to R1: the link's queue overflowed
            Packet | 0 could not deliver PrepareOk for op 7 to R1: R1 is down
            Packet | 0 could not deliver PrepareOk for op 7 to R1: dropped by a drop action
            Packet | 0 could not deliver PrepareOk for op 7 to R1: R1's inbox is full
            Packet | client 0 received from R1: Reply
        "#]],
    );
}

#[test]
fn row_of_a_rejected_action_includes_the_reason() {
    let act = SourcedAction {
        action: Action::from_text("crash.2").unwrap(),
        by: Actor::Person,
    };
    let because = Rc::from("2 is down already");
    let mut recorder = Recorder::new(Recording::Everything, 8);
    recorder.push(EventKind::Skipped(Box::new(RejectedAction {
        act,
        because,
    })));
    let row = &recorder.rows(0, 1, 3)[0];
    assert_eq!(row.by, Some(Actor::Person));
    assert_eq!(row.refused.as_deref(), Some("2 is down already"));
}

#[test]
fn describes_actions_crashes_and_client_events() {
    let act = |text: &str, by| SourcedAction {
        action: Action::from_text(text).unwrap(),
        by,
    };
    let requested = |session, attempts| EventKind::Requested {
        group: GROUP_PARTITION_0,
        client: ClientId(0),
        to: ReplicaId(1),
        session: Op(session),
        request: RequestNumber(3),
        attempts,
        body_checksum: CHECKSUM,
    };
    let crashed = |writes_lost, writes_torn| EventKind::Crashed {
        replica: ReplicaId(2),
        writes_lost,
        writes_torn,
    };
    let stopped = |writes_lost| EventKind::Stopped {
        replica: ReplicaId(2),
        writes_lost,
        wait_ticks: 100,
    };
    let kinds = vec![
        EventKind::Acted(Box::new(act("crash.2", Actor::Person))),
        EventKind::Acted(Box::new(act("cut.01-2", Actor::Story))),
        EventKind::Acted(Box::new(act("clog.0to2.200", Actor::Nemesis))),
        EventKind::Acted(Box::new(act("heal", Actor::Settle))),
        EventKind::Skipped(Box::new(RejectedAction {
            act: act("crash.2", Actor::Person),
            because: Rc::from("2 is down already"),
        })),
        crashed(0, 0),
        crashed(1, 0),
        crashed(2, 1),
        stopped(0),
        stopped(2),
        EventKind::Restarted {
            replica: ReplicaId(2),
            incarnation: Incarnation(2),
        },
        requested(0, 0),
        requested(1, 0),
        requested(1, 2),
        EventKind::Replied {
            group: GROUP_PARTITION_0,
            client: ClientId(0),
            reply: reply(),
            view: View(1),
            latency_ticks: 12,
        },
        EventKind::SessionLost {
            group: GROUP_PARTITION_0,
            client: ClientId(0),
        },
    ];
    assert_rows(
        kinds,
        &expect![[r#"
            Fault | action: crash R2
            Fault (big) | story: partition R0 and R1 from R2
            Fault | fault injection: clog the link from R0 to R2 for 2 s
            Fault (big) | quiesce phase: heal the network
            Fault | action: crash R2; rejected: 2 is down already
            Fault (big) | 2 crashed with no disk writes in flight
            Fault (big) | 2 crashed and lost 1 disk write that was not fsynced
            Fault (big) | 2 crashed and lost 2 disk writes that were not fsynced; 1 write was torn
            Fault (big) | 2 exited; its supervisor restarts it in 100 ticks
            Fault (big) | 2 exited; its supervisor restarts it in 100 ticks; 2 writes not yet on disk are lost
            Fault (big) | 2 restarted (boot 2)
            Client | client 0 requested a session from R1
            Client | client 0 sent request #3 to R1
            Client | client 0 resent request #3 to R1 (attempt 3)
            Client | client 0 got the reply to request #3 after 12 ticks: acknowledged as op 7 in view 1
            Client | client 0 lost its session; the outcome of any request in flight is unknown
        "#]],
    );
}

#[test]
fn commit_description_ignores_acks_from_other_groups() {
    let counted = |group: u64, from, have| EventKind::Noted {
        replica: ReplicaId(0),
        group: GroupId(group),
        note: ProtocolEvent::AckCounted {
            op: Op(4),
            from: ReplicaId(from),
            have,
            need: 2,
        },
    };
    let mut recorder = Recorder::default();
    recorder.push(counted(1, 0, 1));
    recorder.push(counted(2, 2, 1));
    recorder.push(counted(1, 1, 2));
    recorder.push(protocol_event(
        0,
        ProtocolEvent::CommitAdvanced { commit_max: Op(4) },
    ));
    let row = recorder.rows(3, 1, 3).remove(0);
    assert_eq!(
        row.text,
        "committed op 4: acked by R0 and R1; two of three is a quorum"
    );
    assert_eq!(row.group, Some(GroupId(1)));
    assert!(row.to_string().contains(" g0 "), "{row}");
}

#[test]
fn packet_row_includes_link_cause_view_and_op() {
    let mut recorder = Recorder::default();
    recorder.push(protocol_event(
        0,
        ProtocolEvent::TimerFired {
            timer: Timer::Heartbeat,
            ticks: 0,
        },
    ));
    recorder.push(sent(R0, R1, 57, Message::Commit { commit_max: Op(6) }));
    recorder.push(EventKind::Ended {
        group: GROUP_PARTITION_0,
        from: R0,
        to: R1,
        packet: 57,
        kind: MessageKind::Commit,
        fate: PacketOutcome::Lost,
    });
    let row = recorder.rows(2, 1, 3).remove(0);
    assert_eq!(row.packet.as_deref(), Some("0to1.57"));
    assert_eq!(
        (row.from.as_deref(), row.to.as_deref()),
        (Some("0"), Some("1"))
    );
    assert_eq!(
        (row.kind, row.fate),
        (Some(MessageKind::Commit), Some(PacketOutcome::Lost))
    );
    assert_eq!(
        (row.cause, row.view, row.op),
        (Some(0), Some(View(1)), Some(Op(6)))
    );
}

fn event_texts(url: &str, ticks: u32) -> Vec<String> {
    let rows = crate::testing::simulate(url, ticks).event_log(0, usize::MAX);
    rows.into_iter().map(|it| it.text).collect()
}

#[test]
fn events_say_what_was_read_and_when_an_op_was_stamped() {
    let url = "v=1&load=0&act=1.skew.0.5000_10.send.c0.hi_100.read-back.c0_200.read-local.c0.to2";
    let texts = event_texts(url, 300);
    for part in [
        "it read “hi”",
        "a local read of its state at op 3: “hi”",
        "timestamp 00:00:05.",
    ] {
        assert!(texts.iter().any(|it| it.contains(part)), "{part}");
    }
}

#[test]
fn a_commit_does_not_name_the_acks_of_an_earlier_view() {
    let url = "v=1&seed=2&clients=3&load=0.25&heartbeat=7&probe=13&pipeline=4&slots=16&mutations=M01\
        &act=306.crash.2_479.slow.0.7_515.crash.0_516.crash.1_517.restart.0_519.restart.2";
    let texts = event_texts(url, 1_191);
    let restart = texts
        .iter()
        .rposition(|it| it.starts_with("restarted"))
        .unwrap();
    let commits = Vec::from_iter(
        texts[restart..]
            .iter()
            .filter(|it| it.starts_with("committed op")),
    );
    assert!(!commits.is_empty());
    for text in commits {
        assert!(
            text.contains("acked only by") && !text.contains("R1"),
            "{text}"
        );
    }
}
