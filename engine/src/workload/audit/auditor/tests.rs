//! The auditor reports wrong replies and accepts correct ones.

use std::rc::Rc;

use vsr::ids::{GROUP_PARTITION_0, Incarnation, Process, ReplicaId, Tick, View};
use vsr::io::StateMachine;
use vsr::machine::codec::{Answer, Command, send_messages};
use vsr::machine::{Partition, RETENTION_DEFAULT};
use vsr::message::{Frame, Message, Rejection};

use super::*;

const C0: ClientId = ClientId(0);
const C1: ClientId = ClientId(1);

/// A correct single-replica partition, whose entries and replies tests can tamper with.
struct Fixture {
    auditor: Auditor,
    partition: Partition,
    op: u64,
}

impl Fixture {
    /// Clients 0 and 1 have sessions 1 and 2.
    fn new() -> Self {
        Self::with_retention(RETENTION_DEFAULT)
    }

    fn with_retention(retention: u32) -> Self {
        let mut fixture = Self {
            auditor: Auditor::for_partition(8, retention),
            partition: Partition::new(retention),
            op: 0,
        };
        for client in [C0, C1] {
            let reply = fixture.register(client);
            fixture.auditor.on_replied(client, &reply);
        }
        fixture
    }

    fn session(client: ClientId) -> u64 {
        u64::from(client.0) + 1
    }

    fn prepare(&mut self, client: ClientId, session: u64, request: u64, body: Rc<[u8]>) -> Prepare {
        self.op += 1;
        let is_register = request == 0;
        let header = Header {
            op: Op(self.op),
            view: View(0),
            client,
            session: Op(session),
            request: RequestNumber(request),
            operation: if is_register {
                Operation::Register
            } else {
                Operation::Machine
            },
            body_checksum: checksum_bytes(&body),
            ..Header::root(GROUP_PARTITION_0)
        };
        Prepare {
            header: Rc::new(header.with_checksum()),
            body,
        }
    }

    fn reply_to(prepare: &Prepare, session: Op, result: Rc<[u8]>) -> Reply {
        Reply {
            client: prepare.header.client,
            session,
            request: prepare.header.request,
            op: prepare.header.op,
            checksum: prepare.header.checksum,
            result,
        }
    }

    fn register(&mut self, client: ClientId) -> Reply {
        let prepare = self.prepare(client, self.op, 0, Rc::from([]));
        self.auditor.on_committed(&prepare, true);
        Self::reply_to(&prepare, prepare.header.op, Rc::from([]))
    }

    fn request(&mut self, client: ClientId, request: u64, body: &[u8]) {
        let session = Op(Self::session(client));
        let request = RequestNumber(request);
        self.auditor
            .on_requested(client, session, request, checksum_bytes(body));
    }

    fn execute(&mut self, client: ClientId, request: u64, body: &Rc<[u8]>) -> Reply {
        let session = Self::session(client);
        let prepare = self.prepare(client, session, request, Rc::clone(body));
        let result = self.partition.apply(&prepare);
        self.auditor.on_committed(&prepare, true);
        Self::reply_to(&prepare, Op(session), result)
    }

    /// Sends and executes a request. Returns the correct reply without showing it to the auditor.
    fn request_and_execute(&mut self, client: ClientId, request: u64, body: &Rc<[u8]>) -> Reply {
        self.request(client, request, body);
        self.execute(client, request, body)
    }

    fn deliver_reply(&mut self, reply: &Reply) {
        self.auditor.on_replied(reply.client, reply);
    }

    fn check_contents(&mut self, executed: u64, messages: &[(u64, &[u8])]) {
        let messages = messages.iter().copied();
        self.auditor
            .check_contents(ReplicaId(2), Op(executed), messages);
    }

    fn take_violations(&mut self) -> Vec<AuditInvariant> {
        let findings = self.auditor.take_findings();
        findings.into_iter().map(|found| found.property).collect()
    }
}

fn with_result(reply: &Reply, answer: Answer<'_>) -> Reply {
    Reply {
        client: reply.client,
        session: reply.session,
        request: reply.request,
        op: reply.op,
        checksum: reply.checksum,
        result: answer.encode(),
    }
}

fn send(text: &str) -> Rc<[u8]> {
    send_messages(&[text.as_bytes()])
}

#[test]
fn wrong_reply_to_any_command_is_detected() {
    let commands = [
        Command::StoreOffset {
            consumer: 0,
            offset: 0,
        },
        Command::GetOffset { consumer: 0 },
        Command::DeleteOffset { consumer: 0 },
        Command::Poll { from: 0, count: 4 },
    ];
    let wrong_replies = [
        Answer::Sent { first: 7, count: 1 },
        Answer::Sent { first: 0, count: 9 },
        Answer::Offset(Some(99)),
        Answer::Refused(vsr::machine::Refusal::UnknownConsumer),
        Answer::Refused(vsr::machine::Refusal::Undecodable),
    ];
    for command in commands {
        for wrong_reply in wrong_replies {
            let mut fixture = Fixture::new();
            let reply = fixture.request_and_execute(C0, 1, &send("a"));
            fixture.deliver_reply(&reply);
            let reply = fixture.request_and_execute(C0, 2, &command.encode());
            let refused = matches!(wrong_reply, Answer::Refused(_));
            if refused && reply.result == wrong_reply.encode() {
                continue;
            }
            fixture.deliver_reply(&with_result(&reply, wrong_reply));
            assert_eq!(
                fixture.take_violations(),
                [AuditInvariant::I6],
                "{command:?} {wrong_reply:?}"
            );
        }
    }
}

#[test]
fn malformed_reply_is_detected() {
    let mut fixture = Fixture::new();
    let mut reply = fixture.request_and_execute(C0, 1, &send("a"));
    reply.result = Rc::from([250, 1]);
    fixture.deliver_reply(&reply);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
}

#[test]
fn altered_message_in_a_poll_is_detected() {
    let poll = Command::Poll { from: 0, count: 4 }.encode();
    let mut fixture = Fixture::new();
    for (request, text) in [(1, "a"), (2, "b")] {
        let reply = fixture.request_and_execute(C0, request, &send(text));
        fixture.deliver_reply(&reply);
    }
    let correct = fixture.request_and_execute(C1, 1, &poll);
    let altered: Vec<u8> = correct
        .result
        .iter()
        .map(|byte| if *byte == b'b' { b'x' } else { *byte })
        .collect();
    let altered = Reply {
        result: altered.into(),
        ..correct
    };
    fixture.deliver_reply(&altered);
    let findings = fixture.auditor.take_findings();
    assert_eq!(findings.len(), 1);
    assert_eq!(findings[0].property, AuditInvariant::I6);
    assert_eq!(findings[0].client, Some(C1));
    assert!(
        findings[0].text.contains("offset 1"),
        "{}",
        findings[0].text
    );
    assert!(findings[0].text.contains('x'), "{}", findings[0].text);
}

#[test]
fn read_missing_acknowledged_messages_is_detected() {
    let poll = Command::Poll { from: 0, count: 4 }.encode();
    let mut fixture = Fixture::new();
    let before = fixture.partition.clone();
    let reply = fixture.request_and_execute(C0, 1, &send("a"));
    fixture.deliver_reply(&reply);
    fixture.partition = before;
    let stale = fixture.request_and_execute(C1, 1, &poll);
    fixture.deliver_reply(&stale);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
}

#[test]
fn replica_must_hold_exactly_the_retained_messages() {
    let poll = Command::Poll { from: 0, count: 9 }.encode();
    let mut fixture = Fixture::with_retention(2);
    let early = fixture.request_and_execute(C1, 1, &poll);
    for request in 1..=6 {
        let reply = fixture.request_and_execute(C0, request, &send(&format!("m{request}")));
        fixture.deliver_reply(&reply);
    }
    fixture.deliver_reply(&early);
    let reply = fixture.request_and_execute(C1, 2, &poll);
    fixture.deliver_reply(&reply);
    assert_eq!(fixture.take_violations(), []);
    let executed = fixture.auditor.executed();
    for (messages, expected) in [
        (&[(4, b"m5".as_slice()), (5, b"m6")][..], None),
        (&[(4, b"m5"), (5, b"other")], Some(AuditInvariant::I9)),
        (&[(5, b"m6")], Some(AuditInvariant::I9)),
        (
            &[(3, b"m4"), (4, b"m5"), (5, b"m6")],
            Some(AuditInvariant::I9),
        ),
        (&[(3, b"m4"), (4, b"m5")], Some(AuditInvariant::I4)),
    ] {
        fixture.check_contents(executed.0, messages);
        assert_eq!(
            fixture.take_violations(),
            Vec::from_iter(expected),
            "{messages:?}"
        );
    }
    // A lagging replica holds older messages. Those that the model has discarded are not checked.
    fixture.check_contents(4, &[(2, b"m3"), (3, b"m4")]);
    fixture.check_contents(3, &[(0, b"forgotten"), (1, b"forgotten")]);
    assert_eq!(fixture.take_violations(), []);
    fixture.check_contents(4, &[(2, b"other"), (3, b"m4")]);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I9]);
}

#[test]
fn real_time_order_violation_is_detected() {
    let mut fixture = Fixture::new();
    let premature = Reply {
        client: C1,
        session: Op(2),
        request: RequestNumber(1),
        op: Op(4),
        checksum: Checksum(0),
        result: Answer::Stored.encode(),
    };
    fixture.deliver_reply(&premature);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I4]);
    let reply = fixture.request_and_execute(C0, 1, &send("a"));
    assert_eq!(reply.op, Op(3));
    fixture.deliver_reply(&reply);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
}

#[test]
fn concurrent_requests_may_be_answered_in_any_order() {
    let mut fixture = Fixture::new();
    let (a, b) = (send("a"), send("b"));
    fixture.request(C0, 1, &a);
    fixture.request(C1, 1, &b);
    let first = fixture.execute(C0, 1, &a);
    let second = fixture.execute(C1, 1, &b);
    fixture.deliver_reply(&second);
    fixture.deliver_reply(&first);
    assert_eq!(fixture.take_violations(), []);
}

#[test]
fn reply_before_execution_is_detected() {
    let mut fixture = Fixture::new();
    let body = send("a");
    fixture.request(C0, 1, &body);
    let prepare = fixture.prepare(C0, 1, 1, Rc::clone(&body));
    let result = fixture.partition.apply(&prepare);
    fixture.deliver_reply(&Fixture::reply_to(&prepare, Op(1), result));
    assert_eq!(fixture.take_violations(), [AuditInvariant::I4]);
    fixture.auditor.on_committed(&prepare, true);
    assert_eq!(fixture.take_violations(), [], "one bug is reported once");
    assert!(fixture.auditor.in_flight.is_empty());
}

#[test]
fn reply_with_wrong_op_or_checksum_is_detected() {
    for other_op in [false, true] {
        let mut fixture = Fixture::new();
        let first = fixture.request_and_execute(C0, 1, &send("a"));
        let second = fixture.request_and_execute(C1, 1, &send("b"));
        let mixed = Reply {
            op: if other_op { second.op } else { first.op },
            checksum: second.checksum,
            ..first
        };
        fixture.deliver_reply(&mixed);
        assert_eq!(
            fixture.take_violations(),
            [AuditInvariant::I6],
            "{other_op}"
        );
    }
}

#[test]
fn unsolicited_reply_is_detected() {
    let mut fixture = Fixture::new();
    let reply = fixture.request_and_execute(C0, 1, &send("a"));
    fixture.deliver_reply(&reply);
    assert_eq!(fixture.take_violations(), []);
    fixture.deliver_reply(&reply);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
}

#[test]
fn unreplicated_offset_reply_must_match_its_request() {
    let note = |offset| Command::NoteOffset {
        consumer: 1,
        offset,
    };
    let noted = |consumer, offset| Answer::Noted { consumer, offset };
    for (request, answer, is_right) in [
        (note(0), noted(1, Some(0)), true),
        (note(0), noted(1, Some(1)), false),
        (note(0), noted(2, Some(0)), false),
        (note(9), noted(1, Some(9)), false),
        (
            Command::GetNotedOffset { consumer: 1 },
            noted(1, None),
            true,
        ),
        (
            Command::GetNotedOffset { consumer: 1 },
            noted(1, Some(0)),
            true,
        ),
        (
            Command::GetNotedOffset { consumer: 1 },
            noted(0, None),
            false,
        ),
        (Command::GetOffset { consumer: 1 }, noted(1, None), false),
    ] {
        let mut fixture = Fixture::new();
        let sent = fixture.request_and_execute(C0, 1, &send("one"));
        fixture.deliver_reply(&sent);
        fixture.request(C0, 2, &request.encode());
        let mut reply = with_result(&sent, answer);
        (reply.request, reply.op) = (RequestNumber(2), Op(0));
        fixture.deliver_reply(&reply);
        let expected = if is_right {
            vec![]
        } else {
            vec![AuditInvariant::I6]
        };
        assert_eq!(
            fixture.take_violations(),
            expected,
            "{request:?} {answer:?}"
        );
        assert!(fixture.auditor.is_memory_bounded());
    }
}

#[test]
fn double_execution_is_detected() {
    let mut fixture = Fixture::new();
    let body = send("pay");
    let reply = fixture.request_and_execute(C0, 1, &body);
    fixture.execute(C0, 1, &body);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I5]);
    fixture.deliver_reply(&reply);
    assert_eq!(fixture.take_violations(), [], "one bug is reported once");
}

#[test]
fn skipping_a_duplicate_entry_is_allowed() {
    let mut fixture = Fixture::new();
    let body = send("pay");
    let reply = fixture.request_and_execute(C0, 1, &body);
    let repeated = fixture.prepare(C0, 1, 1, body);
    fixture.auditor.on_committed(&repeated, false);
    fixture.deliver_reply(&reply);
    assert_eq!(fixture.take_violations(), []);
    assert_eq!(fixture.auditor.partition_summary().next_offset, 1);
}

#[test]
fn execution_in_an_expired_session_is_detected() {
    let mut fixture = Fixture::new();
    let body = send("late");
    fixture.request(C0, 1, &body);
    fixture.register(C0);
    fixture.execute(C0, 1, &body);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I5]);
}

#[test]
fn skipping_a_valid_request_is_detected() {
    let mut fixture = Fixture::new();
    let body = send("ignored");
    fixture.request(C0, 1, &body);
    let prepare = fixture.prepare(C0, 1, 1, body);
    fixture.auditor.on_committed(&prepare, false);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I5]);
}

#[test]
fn full_session_table_evicts_the_least_recently_used() {
    let mut fixture = Fixture::new();
    fixture.auditor.sessions = Sessions::new(2);
    fixture.register(C0);
    fixture.register(C1);
    let (session_0, session_1) = (3, 4);
    let body = send("a");
    let checksum = checksum_bytes(&body);
    fixture
        .auditor
        .on_requested(C0, Op(session_0), RequestNumber(1), checksum);
    let prepare = fixture.prepare(C0, session_0, 1, Rc::clone(&body));
    fixture.auditor.on_committed(&prepare, true);
    fixture.register(ClientId(2));
    let late = fixture.prepare(C1, session_1, 1, Rc::clone(&body));
    fixture.auditor.on_committed(&late, false);
    let repeated = fixture.prepare(C0, session_0, 1, body);
    fixture.auditor.on_committed(&repeated, false);
    assert_eq!(fixture.take_violations(), []);
    let late = fixture.prepare(C1, session_1, 2, send("b"));
    fixture.auditor.on_committed(&late, true);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I5]);
}

#[test]
fn forged_or_altered_entry_is_detected() {
    let mut fixture = Fixture::new();
    fixture.execute(C0, 1, &send("forged"));
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
    fixture.request(C0, 2, &send("a"));
    fixture.execute(C0, 2, &send("b"));
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
}

#[test]
fn write_from_a_lost_session_may_or_may_not_execute() {
    for executed in [false, true] {
        let mut fixture = Fixture::new();
        let body = send("maybe");
        fixture.request(C0, 1, &body);
        fixture.auditor.on_session_lost(C0);
        if executed {
            fixture.execute(C0, 1, &body);
        }
        let reply = fixture.register(C0);
        fixture.deliver_reply(&reply);
        assert_eq!(fixture.take_violations(), []);
        assert!(fixture.auditor.in_flight.is_empty());
    }
}

#[test]
fn session_without_a_registration_is_detected() {
    let mut fixture = Fixture::new();
    let correct = fixture.register(C0);
    fixture.deliver_reply(&correct);
    assert_eq!(fixture.take_violations(), []);
    let of_another = Reply {
        session: Op(2),
        op: Op(2),
        ..correct
    };
    fixture.deliver_reply(&of_another);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
}

#[test]
fn repeated_registration_must_return_the_open_session() {
    let violations = |previous, effect, session| {
        let mut fixture = Fixture::new();
        let entry = fixture.prepare(C0, previous, 0, Rc::from([]));
        fixture.auditor.on_committed(&entry, effect);
        fixture.deliver_reply(&Fixture::reply_to(&entry, Op(session), Rc::from([])));
        fixture.take_violations()
    };
    assert_eq!(violations(0, false, 1), []);
    assert_eq!(violations(1, true, 3), []);
    assert_eq!(violations(0, true, 3), [AuditInvariant::I5]);
    assert_eq!(violations(1, false, 3), [AuditInvariant::I5]);
    assert_eq!(violations(0, false, 3), [AuditInvariant::I6]);
}

#[test]
fn late_reply_to_an_old_registration_is_allowed() {
    let mut fixture = Fixture::new();
    let mut first = fixture.register(C0);
    for _ in 0..2 * REGISTERS_MAX {
        fixture.register(C0);
    }
    fixture.deliver_reply(&first);
    assert_eq!(fixture.take_violations(), []);
    first.session = Op(1_000);
    fixture.deliver_reply(&first);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
}

#[test]
fn skipped_op_is_detected_and_stops_reply_checks() {
    let mut fixture = Fixture::new();
    fixture.op += 1;
    let reply = fixture.request_and_execute(C0, 1, &send("a"));
    assert_eq!(fixture.take_violations(), [AuditInvariant::I10]);
    fixture.deliver_reply(&with_result(&reply, Answer::Stored));
    assert_eq!(fixture.take_violations(), []);
}

#[test]
fn only_the_first_execution_of_an_op_updates_the_model() {
    let mut fixture = Fixture::new();
    let body = send("a");
    fixture.request(C0, 1, &body);
    let prepare = fixture.prepare(C0, 1, 1, body);
    for _ in 0..3 {
        fixture.auditor.on_committed(&prepare, true);
    }
    assert_eq!(fixture.take_violations(), []);
    assert_eq!(fixture.auditor.partition_summary().next_offset, 1);
}

#[test]
fn replica_with_diverged_messages_is_detected() {
    let mut fixture = Fixture::new();
    for (request, text) in [(1, "a"), (2, "b")] {
        let reply = fixture.request_and_execute(C0, request, &send(text));
        fixture.deliver_reply(&reply);
    }
    fixture.request_and_execute(C0, 3, &send("c"));
    let (a, b, c) = (
        (0, b"a".as_slice()),
        (1, b"b".as_slice()),
        (2, b"c".as_slice()),
    );
    fixture.check_contents(5, &[a, b, c]);
    fixture.check_contents(4, &[a, b]);
    fixture.check_contents(3, &[a]);
    assert_eq!(fixture.take_violations(), []);
    fixture.check_contents(5, &[a, b]);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I9]);
    fixture.check_contents(5, &[a]);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I4]);
    fixture.check_contents(5, &[a, (1, b"x"), c]);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I9]);
    fixture.check_contents(5, &[]);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I4]);
}

#[test]
fn findings_buffer_is_bounded() {
    let mut fixture = Fixture::new();
    for n in 0..500 {
        fixture.execute(C0, n + 1, &send("forged"));
    }
    assert_eq!(fixture.take_violations().len(), FINDINGS_MAX);
    assert!(fixture.take_violations().is_empty());
}

#[test]
fn observe_dispatches_events_to_the_auditor() {
    let mut fixture = Fixture::new();
    let body = send("a");
    let requested = |attempts| EventKind::Requested {
        group: vsr::ids::GROUP_PARTITION_0,
        client: C0,
        to: ReplicaId(0),
        session: Op(1),
        request: RequestNumber(1),
        attempts,
        body_checksum: checksum_bytes(&body),
    };
    fixture.auditor.observe(&requested(0));
    let prepare = Rc::new(fixture.prepare(C0, 1, 1, Rc::clone(&body)));
    let result = fixture.partition.apply(&prepare);
    fixture.auditor.observe(&EventKind::Noted {
        replica: ReplicaId(1),
        group: GROUP_PARTITION_0,
        note: ProtocolEvent::Executed {
            prepare: Rc::clone(&prepare),
            effect: true,
            digest: Checksum(0),
        },
    });
    fixture.auditor.observe(&requested(1));
    let replied = EventKind::Replied {
        group: vsr::ids::GROUP_PARTITION_0,
        client: C0,
        reply: Rc::new(Fixture::reply_to(&prepare, Op(1), result)),
        view: View(0),
        latency_ticks: 3,
    };
    fixture.auditor.observe(&replied);
    assert_eq!(fixture.take_violations(), []);
    assert_eq!(fixture.auditor.acknowledged(), Op(3));
    fixture.auditor.observe(&replied);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
    fixture.auditor.observe(&requested(0));
    let lost = EventKind::SessionLost {
        client: C0,
        group: vsr::ids::GROUP_PARTITION_0,
    };
    fixture.auditor.observe(&lost);
    assert!(
        fixture
            .auditor
            .in_flight
            .values()
            .all(|sent| sent.abandoned)
    );
}

/// Whether the auditor accepts a rejection that is sent to C0.
fn may_reject(fixture: &mut Fixture, request: u64, rejection: Rejection) -> bool {
    let frame = Rc::new(Frame {
        group: GROUP_PARTITION_0,
        from: Process::Replica(ReplicaId(0)),
        to: Process::Client(C0),
        replica_count: 1,
        view: View(0),
        incarnation: Incarnation(1),
        message: Message::Eviction {
            session: Op(1),
            request: RequestNumber(request),
            rejection,
        },
    });
    is_accepted(
        fixture,
        &EventKind::Sent {
            frame,
            packet: 1,
            due: Tick(0),
            cause: 0,
            copy: false,
        },
    )
}

fn is_accepted(fixture: &mut Fixture, event: &EventKind) -> bool {
    assert!(Auditor::is_relevant(event));
    fixture.auditor.observe(event);
    fixture.take_violations().is_empty()
}

#[test]
fn session_may_be_rejected_only_for_the_way_it_ended() {
    let reasons = |fixture: &mut Fixture| {
        [Rejection::NoSession, Rejection::SessionTooOld].map(|it| may_reject(fixture, 1, it))
    };
    assert_eq!(reasons(&mut Fixture::new()), [false, false]);
    let mut replaced = Fixture::new();
    replaced.register(C0);
    assert_eq!(reasons(&mut replaced), [false, true]);
    let mut evicted = Fixture::new();
    for client in 2..=8 {
        evicted.register(ClientId(client));
    }
    assert_eq!(reasons(&mut evicted), [true, false]);
}

#[test]
fn only_the_least_recently_used_session_may_be_evicted() {
    let mut fixture = Fixture::new();
    fixture.request_and_execute(C0, 1, &send("a"));
    for client in 2..=8 {
        fixture.register(ClientId(client));
    }
    let accepted = [C0, C1].map(|client| {
        let session = Op(Fixture::session(client));
        let note = ProtocolEvent::SessionEvicted { client, session };
        let (replica, group) = (ReplicaId(0), GROUP_PARTITION_0);
        is_accepted(
            &mut fixture,
            &EventKind::Noted {
                replica,
                group,
                note,
            },
        )
    });
    assert_eq!(accepted, [false, true]);
}

#[test]
fn request_may_be_rejected_only_if_its_reply_is_gone_or_its_number_was_reused() {
    let mut fixture = Fixture::new();
    for request in 1..=6 {
        fixture.request_and_execute(C0, request, &send("a"));
    }
    let too_old = [1, 2, 7].map(|it| may_reject(&mut fixture, it, Rejection::RequestTooOld));
    assert_eq!(too_old, [true, false, false]);
    assert!(!may_reject(&mut fixture, 6, Rejection::NumberReused));
    fixture.request(C0, 6, &send("b"));
    assert!(may_reject(&mut fixture, 6, Rejection::NumberReused));
}

#[test]
fn audit_continues_against_the_log_that_survives_a_loss() {
    let mut fixture = Fixture::new();
    fixture.auditor.enable_rollback();
    let kept = fixture.request_and_execute(C0, 1, &send("kept"));
    fixture.deliver_reply(&kept);
    let lost = fixture.request_and_execute(C0, 2, &send("lost"));
    fixture.deliver_reply(&lost);
    let delayed = fixture.request_and_execute(C1, 1, &send("lost too"));
    fixture.auditor.roll_back(View(1), Op(3));
    fixture.auditor.observe(&EventKind::Replied {
        group: GROUP_PARTITION_0,
        client: C1,
        reply: Rc::new(delayed),
        view: View(0),
        latency_ticks: 3,
    });
    fixture.check_contents(3, &[(0, b"kept")]);
    assert_eq!(fixture.take_violations(), []);

    // The fixture's partition still has the lost messages, so it assigns the wrong offset.
    fixture.op = 3;
    let wrong = fixture.request_and_execute(C0, 3, &send("next"));
    fixture.deliver_reply(&wrong);
    assert_eq!(fixture.take_violations(), [AuditInvariant::I6]);
    let next = fixture.request_and_execute(C0, 4, &send("last"));
    let (first, count) = (2, 1);
    fixture.deliver_reply(&with_result(&next, Answer::Sent { first, count }));
    assert_eq!(fixture.take_violations(), []);
}
